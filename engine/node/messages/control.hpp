// The messages of the control protocol (docs/agent.md).
#pragma once

#include "engine/node/messages/control_request.hpp"
#include "engine/node/messages/order.hpp"
#include "engine/node/messages/report.hpp"
#include "engine/node/state/status.hpp"

namespace dwcp::node::messages {

// Its fields depend on the verb.
struct ControlCall {
  std::string verb = {};
  Order order = {};  // only `vm`, except for "migrate"
  bool follow = false;
  std::optional<std::uint64_t> id = {}, version = control_version;
  void describe(fields::Table& field);
};

struct ControlJob {
  std::uint64_t id = 0;
  std::string vm = {}, to = {}, movement = {};
  bool copy_storage = false;
  JobState state = JobState::waiting;
  bool cancel_asked = false;
  Duration asked_ago{0};
  std::optional<Duration> running_for = {};
  std::optional<Progress> progress = {};
  std::optional<InitialForecast> forecast = {};
  std::optional<Duration> ended_ago = {};
  std::string report = {};  // a Report
  void describe(fields::Table& field);
};

struct ControlStatus {
  struct Guest {
    std::string vm = {}, state = {};
    Bytes memory{0};
    unsigned vcpus = 0;
    bool owner_here = true;
    std::string note = {};
    bool is_protected = false;
    std::string tie = {};
    void describe(fields::Table& field);
  };
  struct Incoming {
    std::string vm = {};
    void describe(fields::Table& field);
  };
  struct HandOver {
    std::string vm = {};
    Epoch epoch{0};
    std::string direction = {};
    bool decided = false;
    std::string peer = {}, text = {};
    void describe(fields::Table& field);
  };
  struct Path : Status::Path {
    void describe(fields::Table& field);
  };
  struct Replication {
    std::string guest = {}, from = {}, to = {}, state = {}, problem = {};
    std::optional<Duration> lag = {};
    Duration rpo{0};
    bool rpo_missed = false;
    void describe(fields::Table& field);
  };

  std::string node = {}, cluster = {}, version = {};
  Duration uptime{0};
  bool ready = false, takes_guests = true;
  std::vector<std::pair<std::string, Duration>> processor_time = {};  // by stage
  std::vector<Guest> guests = {};
  std::uint64_t guests_left_off = 0;
  std::string guests_unknown = {};
  std::vector<ControlJob> migrations = {};
  std::vector<Incoming> incoming = {};
  std::vector<HandOver> unsettled = {};
  std::vector<Path> paths = {};
  std::vector<Replication> replications = {};
  void describe(fields::Table& field);
};

struct ControlError {
  unsigned code = 0;
  std::string detail = {}, text = {}, kind = {};
  void describe(fields::Table& field);
};

// An answer, or an event if `event` is set. One of the last three is present.
struct ControlReply {
  std::uint64_t version = control_version;
  std::optional<std::uint64_t> id = {};
  bool ok = false;
  std::string event = {};
  std::string status = {}, job = {};  // a ControlStatus and a ControlJob, which commands print as they are
  std::optional<ControlError> error = {};
  void describe(fields::Table& field);
};

}  // namespace dwcp::node::messages
