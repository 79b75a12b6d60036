// What passes between the runner and a host's agent.
#pragma once

#include "config/document.hpp"
#include "engine/migration/agent.hpp"
#include "reports/foretold.hpp"

namespace dwcp::scenarios {

struct Call {
  // invite: `dwcp cluster invite`. try_path: measures the path to the host `target`.
  enum class Kind { api, invite, try_path };
  std::string method, target, body = {};
  Kind kind = Kind::api;
};

struct Reply {
  unsigned status = 0;  // of HTTP; 0: the agent stopped before it answered
  config::Json body = config::Json::object();

  bool ok() const { return status >= 200 && status < 300; }
  bool is_transient() const { return status == 0 || status >= 500; }
  std::string reason() const { return body.value("detail", "the agent stopped"); }
};

// How a host joins during a run.
struct JoinTicket {
  std::string sponsor, token;
};

// A change of one outgoing migration.
struct MigrationUpdate {
  enum class Step { queued, started, progressed, ended };
  Step step = Step::queued;
  std::string vm, to;  // `vm`: its key in the scenario
  Duration downtime_max{0}, switchover_timeout{0};
  migration::Progress progress = {};
  std::optional<migration::Report> report = {};
  std::optional<reports::Foretold> forecast = {};
  std::string failure = {};  // of one that ended without a report
};

}  // namespace dwcp::scenarios
