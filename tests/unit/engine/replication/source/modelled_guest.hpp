// A modelled host with one idle guest, whose disk a test writes directly.
#pragma once

#include "engine/replication/source.hpp"
#include "hypervisor/model/host.hpp"
#include "hypervisor/model/replica_image.hpp"

namespace dwcp::replication::source_tests {

using namespace std::chrono_literals;

struct DiskMeter final : model::DiskWorld {
  Duration begin(model::ImageOperation operation, Bytes size, Bytes) override {
    if (operation != model::ImageOperation::read || size == Bytes(0)) return {};
    read += size;
    if (on_next_read) std::exchange(on_next_read, nullptr)();
    return read_time;
  }
  bool watches(const VmId&) const override { return false; }
  void written(const VmId&, TimePoint, std::uint64_t) override {}
  void flushed(const VmId&, std::uint64_t digest) override { replica_digest = digest; }
  void promoted(const VmId&, std::uint64_t) override {}
  void drill_booted(const VmId&, std::uint64_t) override {}

  Bytes read{0};
  Duration read_time{0};
  std::function<void()> on_next_read;
  std::uint64_t replica_digest = 0;
};

// Its disk has 128 blocks of 64 KiB, and data in the first 64.
struct ModelledHost {
  static model::DiskConfig disk_config() { return {.size = MiB(8), .shared = true, .filled = 0.5}; }

  explicit ModelledHost(platform::Platform& platform)
      : catalogue{{vm, model::Blueprint::make({.memory = MiB(1), .disks = {disk_config()}}).value()}},
        host(catalogue, {.shared = storage, .disk_world = meter}, [&platform] { return platform.now(); }),
        port(host.attach(platform)) {}

  Replicating& hypervisor() const { return dynamic_cast<Replicating&>(*port); }
  std::string uuid() const { return model::uuid_of(vm, *catalogue.at(vm)); }
  model::DiskImage& disk() const { return *storage->begin()->second; }
  std::uint64_t digest() const { return model::digest_of("vda", disk().holds()); }
  // Number 0 trims the blocks.
  void write(std::size_t first, std::size_t count, std::uint32_t number) const {
    for (std::size_t block = first; block < first + count; ++block) disk().write(block, number);
  }

  const VmId vm{"web"};
  const std::shared_ptr<model::Storage> storage = std::make_shared<model::Storage>();
  const std::shared_ptr<DiskMeter> meter = std::make_shared<DiskMeter>();
  const model::Catalogue catalogue;
  model::GuestHost host;
  std::unique_ptr<migration::Hypervisor> port;
};

}  // namespace dwcp::replication::source_tests
