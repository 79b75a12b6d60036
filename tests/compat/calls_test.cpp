// Overloads that released headers declare and that the product itself no longer needs.
#include <gmock/gmock.h>

#include "engine/platform/native/rdma/transitions.hpp"
#include "hypervisor/libvirt/restart.hpp"
#include "hypervisor/model/disk_mirror.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/hypervisor/model/pipes.hpp"

namespace dwcp::released_calls {
namespace {

using ::testing::HasSubstr;

class ReleasedCalls : public platform::native::NativeTest {};

std::string definition_with(const std::string& devices) {
  return "<domain type='test'><name>released</name><uuid>6f1d6a0e-52c4-4f0b-9a57-3f1f0c6b7d21</uuid>"
         "<memory unit='MiB'>1</memory><os><type>hvm</type></os><devices>" +
         devices + "</devices></domain>";
}

TEST_F(ReleasedCalls, RestartAGuestThroughLibvirt) {
  run([]() -> Task<void> {
    libvirt::Calls calls("test:///default");
    const VmId vm("released");
    const std::string complete = definition_with("");
    const std::string incomplete = definition_with(
        "<disk type='file' device='disk'><source file='/nonexistent/released.raw'/><target dev='vda'/></disk>");

    const auto objection = co_await libvirt::start_objection(calls, vm, incomplete);
    EXPECT_THAT(objection, ::testing::Optional(HasSubstr("/nonexistent/released.raw")));
    const ErrorCode refusal = co_await platform::native::error_of(libvirt::start_anew(calls, vm, incomplete));
    EXPECT_EQ(refusal, Errc::refused);

    // The test driver has no domain capabilities, so start_anew() cannot start a guest. It accepts a running one.
    const auto start = [complete](virConnectPtr connection) {
      return libvirt::Domain(virDomainCreateXML(connection, complete.c_str(), 0)) != nullptr;
    };
    const bool started = co_await calls.run(start);
    EXPECT_TRUE(started);
    co_await libvirt::start_anew(calls, vm, complete);
    const std::string definition = co_await libvirt::definition_of(calls, vm);
    EXPECT_THAT(definition, HasSubstr("6f1d6a0e-52c4-4f0b-9a57-3f1f0c6b7d21"));
    const auto stop = [vm](virConnectPtr connection) {
      return virDomainDestroy(libvirt::must_find(connection, vm).get()) == 0;
    };
    const bool was_running = co_await calls.run(stop);
    EXPECT_TRUE(was_running);
  });
}

TEST_F(ReleasedCalls, TakeDisksFromASourceThatOffersDigests) {
  const model::DiskConfig disk{.name = "vda", .size = MiB(1), .filled = 0.5, .writes = 2000};
  const auto blueprint = model::Blueprint::make({.memory = MiB(4), .disks = {disk}}).value();
  const std::vector source{std::make_shared<model::DiskImage>(disk.blocks())};
  const std::vector destination{std::make_shared<model::DiskImage>(disk.blocks())};
  const auto guest = std::make_shared<model::Guest>(blueprint, 1, source);
  const auto now = [] { return TimePoint{} + std::chrono::seconds(1); };
  guest->run(TimePoint{});
  guest->pause(now());
  bool ended = false;
  run([&]() -> Task<void> {
    model::PipesBetween pipes(platform_);
    const auto out = pipes.left().open({});
    const auto in = co_await pipes.right().accept();
    const auto mirror = std::make_shared<model::DiskMirror>(platform_, guest, std::vector<std::size_t>{0}, now, out);
    mirror->use_replica();
    std::function<Task<void>(platform::Scope&)> copy = [&](platform::Scope& scope) -> Task<void> {
      scope.spawn(mirror->run());
      scope.spawn(model::take_disks(blueprint, destination, in, [&ended] { ended = true; }));
      co_await mirror->handed_over();
    };
    co_await platform::in_scope(platform_, std::move(copy));
  });
  EXPECT_TRUE(ended);
  EXPECT_THAT(source[0]->holds(), ::testing::Contains(::testing::Gt(0u)));
  EXPECT_EQ(destination[0]->holds(), source[0]->holds());
}

// Calling it needs an RDMA device. The volatile pointer makes the linker resolve it.
TEST_F(ReleasedCalls, ConnectAQueuePairWithoutOptions) {
  namespace rdma = platform::native::rdma;
  int (*const volatile call)(ibv_qp&, const rdma::Place&, const rdma::PairAddress&) = &rdma::to_ready_to_receive;
  EXPECT_TRUE(call != nullptr);
}

}  // namespace
}  // namespace dwcp::released_calls
