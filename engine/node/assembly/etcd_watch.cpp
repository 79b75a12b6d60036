#include "engine/node/assembly/etcd_watch.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration ask_every = std::chrono::seconds(5), ask_again = std::chrono::seconds(1);

}  // namespace

Task<void> EtcdWatch::run() {
  silent_since_ = platform_.now();
  for (;;) {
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
    co_await platform::sleep_for(platform_, silent_since_ ? ask_again : ask_every);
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
  status.trouble = trouble_;
  return status;
}

}  // namespace dwcp::node
