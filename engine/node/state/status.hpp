// What a node reports of its own host.
#pragma once

#include "engine/node/state/job.hpp"

namespace dwcp::node {

struct GuestStatus {
  VmId vm;
  migration::GuestInfo info;
  std::string note;       // when it is not plainly this host's: who owns it by the journal, and what is waited for
  bool restarts = false;  // it fails over if this host is permanently lost
  std::string tie = {};   // why it could not, at present; empty: it could
};

struct Status {
  static constexpr std::size_t guests_max = 1024;  // that are shown

  std::string node, cluster, version;
  Duration uptime{0};
  platform::StageTimes processor_times;  // since the agent's start, by what it was spent on
  bool ready = false;                    // has recovered, and takes migrations
  std::vector<GuestStatus> guests;
  std::size_t guests_left_off = 0;
  std::string guests_unknown;  // why they could not be asked for; empty: they could
  std::vector<JobPtr> jobs;
  std::vector<VmId> incoming;
  struct HandOver {
    migration::HandOver what;
    std::string peer;  // its name, or an endpoint; empty of an incoming one
    std::string text;  // what is waited for
  };
  std::vector<HandOver> unsettled;
  struct Path {
    std::string peer;
    std::optional<mode::Mode> mode;  // none: not known yet
    bool insisted = false;           // by the configuration
    std::uint64_t epoch = 0;         // rises with each change of the mode
    Duration rtt{0};
    BitRate rate{0};            // payload
    bool rate_is_least = true;  // the path may carry more
    double loss = 0;            // of the segments, of late
    std::string text;           // why
  };
  std::vector<Path> paths = {};              // to peers that guests went to
  std::vector<GuestStatus> guests_off = {};  // that are defined here
  migration::HostResources resources = {};
  std::string closed = {};  // why this host takes no guests; empty: it does
};

}  // namespace dwcp::node
