// What passes between the runner and a host's agent.
#pragma once

#include "config/document.hpp"
#include "engine/api/messages/operation.hpp"
#include "engine/migration/agent.hpp"
#include "reports/foretold.hpp"

namespace dwcp::scenarios {

namespace v1 = api::v1;

struct Call : v1::HttpCall {
  // invite: `dwcp cluster invite`, whose reply is the token. try_path: measures the path to the host `target`.
  enum class Kind { api, invite, try_path };

  Call(v1::HttpCall call, Kind call_kind = Kind::api)  // NOLINT(google-explicit-constructor): an operation is a call
      : HttpCall(std::move(call)), kind(call_kind) {}
  Kind kind;
};

struct Reply {
  unsigned status = 0;  // of HTTP; 0: the agent stopped before it answered
  std::string body = {};

  bool ok() const { return status >= 200 && status < 300; }
  bool is_transient() const { return status == 0 || status >= 500; }
  std::string reason(const std::string& if_stopped = "the agent stopped") const {
    const auto problem = fields::try_decode<v1::Problem>(body);
    return problem ? problem->detail : if_stopped;
  }
  // An empty one after a failure.
  template <class Message>
  Message message() const {
    return ok() ? fields::decode_response<Message>(body) : Message{};
  }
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
