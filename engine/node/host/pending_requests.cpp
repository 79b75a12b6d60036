#include "engine/node/host/pending_requests.hpp"

namespace dwcp::node {

void PendingRequests::Ticket::require_wanted(const Order& order, TimePoint now) const {
  const std::string not_started = "the migration of VM '" + order.vm.text + "' was not started";
  if (*is_cancelled) throw Error(Errc::cancelled, not_started + ", because it was cancelled");
  if (order.accept_by && now > *order.accept_by)
    throw Error(Errc::timed_out, not_started + ", because its hypervisor answered too late; check libvirtd, and retry");
}

PendingRequests::Ticket PendingRequests::add(const VmId& vm) {
  std::erase_if(cancelled_, [](const auto& entry) { return entry.second.expired(); });
  std::shared_ptr<bool> flag = cancelled_[vm].lock();
  if (!flag) cancelled_[vm] = flag = std::make_shared<bool>(false);
  return {flag};
}

bool PendingRequests::cancel(const VmId& vm) {
  const auto entry = cancelled_.extract(vm);
  const std::shared_ptr<bool> flag = entry.empty() ? nullptr : entry.mapped().lock();
  if (flag) *flag = true;
  return flag != nullptr;
}

}  // namespace dwcp::node
