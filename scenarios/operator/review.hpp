// If the agents record history, a simulated run ends with `dwcp slo` and `dwcp evidence`.
#pragma once

#include "engine/api/messages/history.hpp"
#include "scenarios/checkers/slo_agrees.hpp"
#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class Review {
 public:
  explicit Review(const Stage& stage);

  void heard(const platform::Record& record);
  // Call this periodically.
  void poll();
  // Call this once the world is at rest, until it returns true.
  bool finish();
  void add_metrics(reports::Result& result) const;

 private:
  std::string best_connected_host() const;
  void take_slo(const history::Slo& report);
  void take_evidence(const evidence::Evidence& bundle);
  void check_timelines(const history::Slo& report);

  Stage stage_;
  Client client_{stage_};
  bool enabled_, started_ = false, finished_ = false;
  Duration next_poll_{0};
  SloAgrees checker_;
  std::map<std::string, double> metrics_;
};

}  // namespace dwcp::scenarios
