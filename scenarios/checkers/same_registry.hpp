// Hosts of a cluster that have heard of equally many decisions have heard of the same ones.
#pragma once

#include <map>

#include "engine/acp/core/registry.hpp"
#include "engine/base/checksum.hpp"
#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

class SameRegistry final : public Checker {
 public:
  std::string_view name() const override { return "same_registry"; }
  // What the host knows now.
  void on_registry(Duration time, const std::string& host, const acp::Registry& known);
  // A restored or recovered voter may rewrite history. From then on the hosts only have to agree again in time.
  void allow_rewrite() { may_rewrite_ = true; }

 private:
  static constexpr std::size_t remembered_max = 4096;
  struct Seen {
    Hash128 contents;
    std::string host;
  };
  std::map<acp::Revision, Seen> seen_;          // as the first host had it
  std::map<std::string, acp::Revision> known_;  // by host: it was looked at

  void check_convergence(Duration time, const std::string& host, const acp::Registry& known);
  struct Current {
    acp::Revision revision;
    Hash128 contents = {};
    Duration since{0}, checked{0};
  };
  bool may_rewrite_ = false;
  std::map<std::string, Current> current_;
};

}  // namespace dwcp::scenarios
