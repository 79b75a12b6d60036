// Whether the etcd that decides can be reached, and how long it takes: found out by asking it every few seconds.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "engine/acp/core/decisions.hpp"
#include "engine/acp/service/status.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::node {

class EtcdWatch {
 public:
  EtcdWatch(platform::Platform& platform, std::shared_ptr<acp::Decisions> etcd)
      : platform_(platform), etcd_(std::move(etcd)) {}
  Task<void> run();
  // Each call is an entry in etcd's log, so run() makes one a minute.
  Task<void> check_alarms();
  // As of a host that asks others, and has none beside it.
  acp::ServiceStatus status() const;

 private:
  platform::Platform& platform_;
  const std::shared_ptr<acp::Decisions> etcd_;
  std::optional<TimePoint> silent_since_ = TimePoint();  // until the first answer
  std::string trouble_;
  std::string alarms_;
  Duration took_{0};
};

}  // namespace dwcp::node
