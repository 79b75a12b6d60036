#include "hypervisor/libvirt/replication/mark_handover.hpp"

#include "engine/replication/attempt.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr Duration marks_wait_max = std::chrono::seconds(10), marks_poll_interval = std::chrono::milliseconds(20);
constexpr std::size_t departures_max = 1024;

}  // namespace

Task<bool> MarkHandover::tolerate(VmId vm, Task<void> step) {
  const Failure failure = co_await replication::attempt(std::move(step));
  if (failure.code) context_.platform.record("libvirt.tracking_lost", {{"vm", vm.text}, {"reason", failure.detail}});
  co_return !failure.code;
}

bool MarkHandover::has_marks(const VmId& vm) {
  std::error_code unreadable;
  return fs::exists(marks_flag(context_, vm), unreadable);
}

Task<void> MarkHandover::send_marks(VmId vm, std::shared_ptr<migration::Pipe> pipe) {
  co_await tolerate(vm, send(vm, pipe));
  co_await tolerate(vm, pipe->end());
}

Task<void> MarkHandover::send(VmId vm, std::shared_ptr<migration::Pipe> pipe) {
  const auto departed = std::make_shared<DepartedGuest>();
  const auto read = [this, vm, departed](virConnectPtr connection) {
    return export_marks(connection, context_, vm, *departed);
  };
  const ByteVector bytes = co_await context_.with_libvirt(read);
  std::erase_if(departures_, [&](const DepartedGuest& other) { return other.uuid == departed->uuid; });
  if (departures_.size() >= departures_max) departures_.pop_front();
  departures_.push_back(*departed);
  co_await pipe->write(bytes);
}

std::optional<DepartedGuest> MarkHandover::departure_of(const std::string& uuid) const {
  const auto found = std::ranges::find(departures_, uuid, &DepartedGuest::uuid);
  return found == departures_.end() ? std::nullopt : std::optional(*found);
}

Task<void> MarkHandover::expect_marks(VmId vm) {
  const auto track = [vm](virConnectPtr connection) { begin_arrival_tracking(connection, vm); };
  const bool tracks = co_await tolerate(vm, context_.with_libvirt(track));
  if (tracks) arrivals_[vm] = Arrival::expected;
}

Task<void> MarkHandover::receive_marks(VmId vm, std::shared_ptr<migration::Pipe> pipe) {
  co_await tolerate(vm, receive(vm, std::move(pipe)));
  arrivals_.erase(vm);
}

Task<void> MarkHandover::receive(VmId vm, std::shared_ptr<migration::Pipe> pipe) {
  const auto bytes = std::make_shared<ByteVector>();
  for (Slice part = co_await pipe->take(); !part.empty(); part = co_await pipe->take()) {
    bytes->insert(bytes->end(), part.bytes().begin(), part.bytes().end());
    if (Bytes(bytes->size()) > transferred_marks_max)
      throw Error(Errc::protocol_error, "the source's dirty bitmaps exceed " + to_string(transferred_marks_max));
  }
  if (!arrivals_.contains(vm)) co_return;
  arrivals_[vm] = Arrival::importing;
  const auto add = [this, vm, bytes](virConnectPtr connection) { import_marks(connection, context_, vm, *bytes); };
  co_await context_.with_libvirt(add);
}

Task<void> MarkHandover::await_marks(VmId vm) {
  for (const TimePoint deadline = context_.platform.now() + marks_wait_max; arrivals_.contains(vm);) {
    if (arrivals_.at(vm) == Arrival::expected && context_.platform.now() >= deadline) arrivals_.erase(vm);
    co_await platform::sleep_for(context_.platform, marks_poll_interval);
  }
}

}  // namespace dwcp::libvirt::replicas
