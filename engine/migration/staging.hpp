// A staged migration copies its guest ahead of time, keeps the copy current, and switches over on request.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/units.hpp"

namespace dwcp::migration {

struct Staging {
  TimePoint expires{};  // applies only while no switchover is scheduled
  std::optional<TimePoint> switchover_at = {};

  bool is_due(TimePoint now) const { return switchover_at && *switchover_at <= now; }
  bool has_expired(TimePoint now) const { return !switchover_at && expires <= now; }
};

//   copying      the first pass
//   catching_up  the first pass is complete, and the rest would take too long
//   ready        the rest is small
//   not_ready    the guest keeps writing faster than the link carries
//   interrupted  the destination does not answer or is busy; staging continues or starts again by itself
//   deferred     nothing is copied before the switchover: the guest is paused, or a hypervisor cannot stage it
//                or has no worker for it
enum class StagingState { copying, catching_up, ready, not_ready, interrupted, deferred };
constexpr std::array staging_state_names{"copying", "catching_up", "ready", "not_ready", "interrupted", "deferred"};
inline std::string name_of(StagingState state) { return staging_state_names.at(static_cast<std::size_t>(state)); }

struct StagingStatus {
  StagingState state = StagingState::copying;
  bool is_active = true;  // the hypervisor is migrating the guest
  std::optional<Duration> switchover_in = {};
  Duration expires_in{0};
  std::string warning = {};  // what staging costs this guest meanwhile
};

inline StagingStatus status_of(const Staging& staging, StagingState state, TimePoint now) {
  StagingStatus status{.state = state, .expires_in = staging.expires - std::min(staging.expires, now)};
  if (staging.switchover_at) status.switchover_in = *staging.switchover_at - std::min(*staging.switchover_at, now);
  return status;
}

// Of a staged migration whose switchover was requested.
struct StagingTotals {
  Duration first_pass{0};  // 0: the request came before its end
  Bytes wire{0};           // until the request
  Duration switchover{0};  // from the request until the guest ran at the destination
};

// Why an attempt of a staged migration failed, if a later one may succeed.
//   connection  the destination was not reached, or was lost
//   fault       anything else that was neither requested nor a policy's verdict
enum class Interruption { none, connection, destination_busy, guest_paused, unsupported, destination_closed, fault };

// The refusal has no code of its own on the wire; all released agents send this text.
inline bool is_maintenance_refusal(std::string_view reason) {
  return reason.find("' is in maintenance mode") != std::string_view::npos;
}

}  // namespace dwcp::migration
