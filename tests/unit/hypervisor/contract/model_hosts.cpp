// The contract's hosts, on hypervisor/model.
#include "engine/platform/deadline.hpp"
#include "hypervisor/model/host.hpp"
#include "tests/unit/hypervisor/contract/hosts.hpp"

namespace dwcp::contract {
namespace {

model::Catalogue contract_guests() {
  model::GuestConfig config{.memory = MiB(1), .device_state = KiB(4)};
  config.dirty = {.pattern = model::DirtyPattern::constant, .rate = BitRate(1'000'000), .working_set = KiB(256)};
  const auto diskless = model::Blueprint::make(config).value();
  config.disks = {{.size = MiB(1)}};
  const auto with_disk = model::Blueprint::make(config).value();
  return {{first, diskless}, {second, diskless}, {source_local, with_disk}, {destination_local, with_disk}};
}

class ModelHost final : public Host {
 public:
  ModelHost(platform::Platform& platform, model::HostOptions options)
      : platform_(platform), host_(contract_guests(), std::move(options), [&platform] { return platform.now(); }) {}

  migration::Hypervisor& port() override { return *port_; }

  Task<void> start(VmId vm) override { co_return host_.boot(vm); }
  Task<void> suspend(VmId vm) override { co_return require(host_.suspend(vm), "suspend", vm); }
  Task<void> edit(VmId vm) override { co_return require(host_.edit(vm), "edit", vm); }
  Task<void> destroy(VmId vm) override { co_return host_.destroy(vm); }
  Task<void> resume(VmId vm) override {
    require(host_.is_running(vm) || host_.resume(vm), "resume", vm);
    const TimePoint deadline = platform_.now() + model::GuestHost::job_wait_max;
    while (!host_.is_running(vm) && platform_.now() < deadline)
      co_await platform::sleep_for(platform_, std::chrono::milliseconds(5));
    require(host_.is_running(vm), "resume", vm);
  }

  Task<State> state(VmId vm) override {
    if (host_.state(vm) != migration::GuestState::absent)
      co_return host_.is_running(vm) ? State::running : State::paused;
    co_return host_.is_shut_off(vm) ? State::off : State::undefined;
  }
  Task<bool> is_edited(VmId vm) override { co_return host_.report(vm).definition > 0; }

 private:
  static void require(bool accepted, const std::string& command, const VmId& vm) {
    if (!accepted) throw Error(Errc::refused, command + " of guest '" + vm.text + "'");
  }

  platform::Platform& platform_;
  model::GuestHost host_;
  std::unique_ptr<migration::Hypervisor> port_ = host_.attach(platform_);
};

}  // namespace

Hosts make_hosts(platform::native::NativePlatform& platform) {
  return {std::make_unique<ModelHost>(platform, model::HostOptions{.seed = 1, .workers = source_workers}),
          std::make_unique<ModelHost>(platform, model::HostOptions{.seed = 2}), std::chrono::milliseconds(50)};
}

}  // namespace dwcp::contract
