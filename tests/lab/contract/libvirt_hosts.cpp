// The contract's hosts, on hypervisor/libvirt. The tests run on the source; the destination's port is in a process
// there.
//
//   test_lab_contract serve SOCKET                           on the destination
//   test_lab_contract [GTEST_OPTION...] SOCKET LIBVIRT_URI   on the source; the URI is the destination's
#include <gtest/gtest.h>
#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>

#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <future>
#include <iostream>

#include "hypervisor/libvirt/hypervisor.hpp"
#include "tests/lab/contract/remote_port.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/hypervisor/contract/hosts.hpp"

namespace dwcp::contract {
namespace {

// As tests/lab/migration/bare.py defines a guest, and after an edit.
constexpr std::string_view original_memory = "<memory unit='KiB'>131072<", edited_memory = "<memory unit='KiB'>262144<";

struct Destination {
  std::string socket, uri;
};
Destination& destination_arguments() {
  static Destination arguments;
  return arguments;
}

void check_call(bool succeeded, const std::string& call) {
  if (!succeeded) throw Error(Errc::hypervisor_failed, call + ": " + virGetLastErrorMessage());
}

State domain_state(virDomainPtr domain) {
  int state = VIR_DOMAIN_NOSTATE;
  if (domain == nullptr || virDomainGetState(domain, &state, nullptr, 0) < 0) {
    check_call(virGetLastErrorCode() == VIR_ERR_NO_DOMAIN, "domstate");
    return State::undefined;
  }
  if (state == VIR_DOMAIN_RUNNING) return State::running;
  return state == VIR_DOMAIN_PAUSED ? State::paused : State::off;
}

std::string inactive_xml(virDomainPtr domain) {
  const std::unique_ptr<char, void (*)(void*)> xml(virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_INACTIVE), std::free);
  check_call(xml != nullptr, "dumpxml");
  return xml.get();
}

void double_memory(virDomainPtr domain) {
  std::string xml = inactive_xml(domain);
  xml.replace(xml.find(original_memory), original_memory.size(), edited_memory);
  virDomainPtr defined = virDomainDefineXML(virDomainGetConnect(domain), xml.c_str());
  check_call(defined != nullptr, "define");
  virDomainFree(defined);
}

class LibvirtHost final : public Host {
 public:
  LibvirtHost(platform::Platform& platform, const std::string& uri, std::unique_ptr<migration::Hypervisor> port)
      : platform_(platform), connection_(virConnectOpen(uri.c_str()), virConnectClose), port_(std::move(port)) {
    check_call(connection_ != nullptr, "connecting to " + uri);
  }

  migration::Hypervisor& port() override { return *port_; }

  Task<void> start(VmId vm) override {
    return with_domain(vm, [](virDomainPtr domain) { check_call(virDomainCreate(domain) == 0, "start"); });
  }
  Task<void> suspend(VmId vm) override {
    return with_domain(vm, [](virDomainPtr domain) { check_call(virDomainSuspend(domain) == 0, "suspend"); });
  }
  Task<void> resume(VmId vm) override {
    return with_domain(vm, [](virDomainPtr domain) {
      const bool resumed = virDomainResume(domain) == 0;
      check_call(resumed || std::string_view(virGetLastErrorMessage()).ends_with("already running"), "resume");
    });
  }
  Task<void> edit(VmId vm) override { return with_domain(vm, double_memory); }
  Task<void> destroy(VmId vm) override {
    return with_domain(vm, [](virDomainPtr domain) { check_call(virDomainDestroy(domain) == 0, "destroy"); });
  }

  Task<State> state(VmId vm) override {
    State state = State::undefined;
    const Action look = [&state](virDomainPtr domain) { state = domain_state(domain); };
    co_await with_domain(vm, look);
    co_return state;
  }
  Task<bool> is_edited(VmId vm) override {
    std::string xml;
    const Action dump = [&xml](virDomainPtr domain) { xml = inactive_xml(domain); };
    co_await with_domain(vm, dump);
    co_return xml.find(edited_memory) != std::string::npos;
  }

 private:
  using Action = std::function<void(virDomainPtr)>;

  // On a thread of its own, because the call may wait for a migration that this thread serves. The domain is null if
  // the lookup fails.
  Task<void> with_domain(VmId vm, Action action) {
    const std::function<void()> call = [&] {
      const std::unique_ptr<virDomain, int (*)(virDomainPtr)> domain(
          virDomainLookupByName(connection_.get(), vm.text.c_str()), virDomainFree);
      action(domain.get());
    };
    std::future<void> done = std::async(std::launch::async, call);
    while (done.wait_for(Duration(0)) != std::future_status::ready)
      co_await platform::sleep_for(platform_, std::chrono::milliseconds(5));
    done.get();
  }

  platform::Platform& platform_;
  std::unique_ptr<virConnect, int (*)(virConnectPtr)> connection_;
  std::unique_ptr<migration::Hypervisor> port_;
};

void serve_destination(const std::string& socket) {
  const platform::native::TemporaryFolder folder;
  platform::native::NativePlatform platform({.root = folder.path(), .lanes = 2, .compute_threads = 2});
  const auto port = libvirt::connect(platform, {});
  asio::signal_set stop(platform.control(), SIGTERM);
  stop.async_wait([&platform](const ErrorCode& error, int /*signal*/) {
    if (!error) platform.stop();
  });
  try {
    platform.run(serve_port(platform, *port, socket));
  } catch (const boost::system::system_error& error) {
    if (error.code() != asio::error::operation_aborted) throw;
  }
}

}  // namespace

Hosts make_hosts(platform::native::NativePlatform& platform) {
  const libvirt::Config config;
  const Destination& remote = destination_arguments();
  auto port = libvirt::connect(platform, config);  // first: it may have to set up libvirt's event loop
  virSetErrorFunc(nullptr, [](void* /*context*/, virErrorPtr /*error*/) {});  // errors are thrown
  return {std::make_unique<LibvirtHost>(platform, config.uri, std::move(port)),
          std::make_unique<LibvirtHost>(platform, remote.uri, connect_remote_port(platform, remote.socket)),
          std::chrono::seconds(1)};
}

}  // namespace dwcp::contract

int main(int argc, char** argv) try {
  ::testing::InitGoogleTest(&argc, argv);
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (arguments.size() != 2) {
    std::cerr << "usage: see tests/lab/contract/README.md\n";
    return 2;
  }
  std::signal(SIGPIPE, SIG_IGN);  // NOLINT(cert-err33-c): it cannot fail for this signal
  if (arguments[0] == "serve") {
    dwcp::contract::serve_destination(arguments[1]);
    return 0;
  }
  dwcp::contract::destination_arguments() = {arguments[0], arguments[1]};
  return RUN_ALL_TESTS();
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
