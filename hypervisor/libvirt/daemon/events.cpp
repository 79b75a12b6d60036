#include "hypervisor/libvirt/daemon/events.hpp"

#include <array>
#include <thread>

#include "hypervisor/libvirt/daemon/domain.hpp"

namespace dwcp::libvirt {
namespace {

// libvirt has one event loop per process, which cannot be unregistered. Every later connection relies on it for
// keepalives, so it runs until the process ends.
void start_event_loop() {
  static const bool started = [] {
    if (virEventRegisterDefaultImpl() < 0) return false;
    std::thread([] {
      while (virEventRunDefaultImpl() == 0) {
      }
    }).detach();
    return true;
  }();
  if (!started) throw Error(Errc::hypervisor_failed, "libvirt's event loop cannot be started");
}

// Each kind of event has its own signature, but only the domain is of interest.
template <class Result, class... Details>
struct EventHandler {
  static Result call(virConnectPtr, virDomainPtr domain, Details..., void* listener) {
    std::array<char, VIR_UUID_STRING_BUFLEN> uuid{};
    virDomainGetUUIDString(domain, uuid.data());
    (*static_cast<DomainEvents::Listener*>(listener))(VmId(domain_name(domain)), uuid.data());
    return Result();
  }
  static virConnectDomainEventGenericCallback generic() {
    return reinterpret_cast<virConnectDomainEventGenericCallback>(reinterpret_cast<void (*)()>(&call));
  }
};

}  // namespace

DomainEvents::DomainEvents(const std::string& uri, const Listener& listener) {
  start_event_loop();
  connection_ = open_connection(uri);
  using Text = const char*;
  const std::array kinds{
      std::pair(VIR_DOMAIN_EVENT_ID_LIFECYCLE, EventHandler<int, int, int>::generic()),
      std::pair(VIR_DOMAIN_EVENT_ID_DEVICE_ADDED, EventHandler<void, Text>::generic()),
      std::pair(VIR_DOMAIN_EVENT_ID_DEVICE_REMOVED, EventHandler<void, Text>::generic()),
      std::pair(VIR_DOMAIN_EVENT_ID_TRAY_CHANGE, EventHandler<void, Text, int>::generic()),
      std::pair(VIR_DOMAIN_EVENT_ID_BLOCK_JOB_2, EventHandler<void, Text, int, int>::generic()),
  };
  const auto release = [](void* copy) { delete static_cast<Listener*>(copy); };
  for (const auto& [kind, handler] : kinds) {
    auto copy = std::make_unique<Listener>(listener);
    const int callback =
        virConnectDomainEventRegisterAny(connection_.get(), nullptr, kind, handler, copy.get(), release);
    if (callback < 0) {
      const DaemonError error = last_error();
      unsubscribe();
      require(error, "subscribing to libvirt's events");
    }
    std::ignore = copy.release();  // libvirt owns it now
    callbacks_.push_back(callback);
  }
}

DomainEvents::~DomainEvents() { unsubscribe(); }

void DomainEvents::unsubscribe() {
  for (const int callback : callbacks_) virConnectDomainEventDeregisterAny(connection_.get(), callback);
}

bool DomainEvents::is_alive() const { return virConnectIsAlive(connection_.get()) == 1; }

}  // namespace dwcp::libvirt
