// What Prometheus asks for: this host's figures as text (exposition format 0.0.4).
#pragma once

#include <array>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "engine/node/state/finding.hpp"
#include "engine/node/view/cluster.hpp"

namespace dwcp::api {

// Of the operating system's process; where there is none nothing is said.
struct ProcessFigures {
  double start_time_s = 0;  // since 1970
  Bytes resident{0};
  Duration processor_time{0};
};
using LookAtProcess = std::function<ProcessFigures()>;

// How many values were at most so large; limits ascend.
class Histogram {
 public:
  explicit Histogram(std::vector<double> limits) : limits_(std::move(limits)), counts_(limits_.size() + 1) {}
  void add(double value);
  // Lines of the metric `name`.
  std::string text(const std::string& name) const;

 private:
  std::vector<double> limits_;
  std::vector<std::uint64_t> counts_;  // the last: larger than all limits
  double sum_ = 0;
};

class Metrics {
 public:
  // The node outlives it.
  explicit Metrics(node::Node& node);
  ~Metrics();
  Metrics(const Metrics&) = delete;
  Metrics& operator=(const Metrics&) = delete;

  void count_request(unsigned status) { ++requests_[status]; }
  // `here`: this host's part; `whole`: what is known of all.
  std::string text(const node::ClusterState& here, const node::ClusterState& whole,
                   const ProcessFigures* process) const;
  std::string health_text(const node::Findings& findings) const;

 private:
  void add(const node::Job& ended);

  node::Node& node_;
  const std::shared_ptr<node::JobBoard> jobs_;
  node::JobSubscription watch_;
  std::map<std::string_view, std::uint64_t> outcomes_;
  std::map<unsigned, std::uint64_t> requests_;
  Histogram durations_, downtimes_;
  std::uint64_t wire_bytes_ = 0, guest_bytes_ = 0;
};

}  // namespace dwcp::api
