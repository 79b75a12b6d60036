#include "engine/node/registry/etcd_watch.hpp"

#include "engine/acp/etcd/etcd.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration ask_every = std::chrono::seconds(5), ask_again = std::chrono::seconds(1);

}  // namespace

Task<void> EtcdWatch::run() {
  silent_since_ = platform_.now();
  for (TimePoint alarms_due;;) {
    const TimePoint asked = platform_.now();
    try {
      co_await etcd_->refresh();
      took_ = platform_.now() - asked;
      silent_since_.reset();
      trouble_.clear();
    } catch (const Error& error) {
      if (!silent_since_) silent_since_ = asked;
      trouble_ = error.detail();
    }
    if (asked >= alarms_due) {
      alarms_due = asked + std::chrono::minutes(1);
      co_await check_alarms();
    }
    co_await platform::sleep_for(platform_, silent_since_ ? ask_again : ask_every);
  }
}

Task<void> EtcdWatch::check_alarms() {
  auto* const server = dynamic_cast<acp::Etcd*>(etcd_.get());
  if (!server || silent_since_) co_return;
  try {
    alarms_ = co_await platform::with_deadline(platform_, ask_again, "etcd's alarms", server->alarms());
  } catch (const Error& error) {
    platform_.record("acp.etcd_alarms_unknown", {{"reason", error.detail()}});
  }
}

acp::ServiceStatus EtcdWatch::status() const {
  acp::ServiceStatus status;
  status.part = acp::Part::asks;
  status.leader = NodeId("etcd");
  status.protocol = "etcd";
  status.decided = etcd_->known().revision().value;
  status.no_majority_since = silent_since_;
  status.commit = took_;
  status.trouble = trouble_.empty() ? alarms_ : trouble_;
  return status;
}

}  // namespace dwcp::node
