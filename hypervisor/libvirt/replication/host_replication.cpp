#include "hypervisor/libvirt/replication/host_replication.hpp"

#include "hypervisor/libvirt/daemon/uris.hpp"
#include "hypervisor/libvirt/failover/failover.hpp"
#include "hypervisor/libvirt/replication/drills.hpp"
#include "hypervisor/libvirt/replication/host_paths.hpp"
#include "hypervisor/libvirt/replication/image_copy.hpp"
#include "hypervisor/libvirt/replication/image_scan.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"
#include "hypervisor/libvirt/replication/preserved.hpp"
#include "hypervisor/libvirt/replication/replica.hpp"
#include "hypervisor/libvirt/replication/snapshots.hpp"
#include "hypervisor/libvirt/replication/spool_storage.hpp"

namespace dwcp::libvirt {

using replicas::Replica;
using replication::Manifest;

struct HostReplication::Parts : replicas::Context {
  using Context::Context;
  replicas::SpoolStorage spool{*this};
  replicas::Snapshots snapshots{*this};
  replicas::Drills drills{*this};
  std::map<std::string, std::vector<std::string>> unchanged_disks;  // by UUID, from its last demotion

  Task<void> change_replica(std::string uuid, std::function<void(Replica&)> change,
                            Replica::Set set = Replica::Set::original) {
    co_await drills.end(uuid);
    const auto call = [&](virConnectPtr connection) {
      Replica replica(connection, *this, uuid, set);
      change(replica);
    };
    co_await with_libvirt(call);
  }
};

HostReplication::HostReplication(platform::Platform& platform, Config config, Failover& failover)
    : failover_(failover) {
  if (config.state.empty()) config.state = config.runtime / "disks";
  make_parts_ = [&platform, config] {
    return std::make_unique<Parts>(platform, config, uri_of_daemon(config.uri, config.socket.string()).value());
  };
}

HostReplication::~HostReplication() = default;

HostReplication::Parts& HostReplication::parts() {
  if (!parts_) parts_ = make_parts_();
  return *parts_;
}

Task<void> HostReplication::recover_replication() {
  Parts& host = parts();
  co_await host.snapshots.recover();
  const auto remove_drills = [&host](virConnectPtr connection) {
    std::vector<std::string> failures;
    for (const std::string& uuid : replicas::replica_uuids(host)) {
      try {
        replicas::remove_drill(connection, host, uuid);
      } catch (const Error& error) {
        failures.push_back(error.detail());
      }
    }
    return failures;
  };
  const std::vector<std::string> failures = co_await host.with_libvirt(remove_drills);
  for (const std::string& failure : failures) host.platform.record("libvirt.not_settled", {{"reason", failure}});
}

platform::Storage& HostReplication::spool_storage() { return parts().spool; }

Task<Bytes> HostReplication::spool_shortfall() { return parts().spool.shortfall(); }

Task<ByteVector> HostReplication::spool_key(Manifest manifest, std::size_t disk) {
  return parts().with_libvirt([&host = parts(), manifest, disk](virConnectPtr connection) {
    const Disk source = replicas::decode_manifest(manifest).disks.at(disk);
    return host.keys.spool_key(manifest.uuid, replicas::matching_passphrase(connection, host, manifest, source));
  });
}

Task<void> HostReplication::check_replicable(VmId vm) {
  return parts().with_libvirt([vm](virConnectPtr connection) { replicas::check_replicable(connection, vm); });
}

Task<std::shared_ptr<replication::Snapshot>> HostReplication::snapshot(VmId vm, replication::SnapshotOptions options) {
  return parts().snapshots.take(std::move(vm), options);
}

MarkCarrier* HostReplication::mark_carrier() { return parts_ ? &parts_->snapshots.mark_carrier() : nullptr; }

Task<bool> HostReplication::is_unchanged(VmId vm, replication::Mark since) {
  return parts().snapshots.is_unchanged(std::move(vm), since);
}

Task<void> HostReplication::stop_tracking(VmId vm) { return parts().snapshots.stop_tracking(std::move(vm)); }

Task<std::shared_ptr<replication::Images>> HostReplication::open_replica(Manifest manifest,
                                                                         std::vector<std::string> required) {
  std::vector<std::shared_ptr<replicas::OpenImage>> images;
  const std::function<void(Replica&)> open = [&](Replica& replica) { images = replica.open(manifest, required); };
  co_await parts().change_replica(manifest.uuid, open);
  co_return std::make_shared<replicas::ImageSet>(parts(), std::move(images));
}

Task<void> HostReplication::demote(Manifest manifest) {
  Parts& host = parts();
  replicas::decode_manifest(manifest);
  std::vector<replicas::Seed> seeds;
  const auto preserve = [&](virConnectPtr connection) {
    Replica replica(connection, host, manifest.uuid);
    replicas::preserve_guest(connection, host, manifest.uuid);
    seeds = replica.find_seeds(manifest);
  };
  host.unchanged_disks.erase(manifest.uuid);
  const auto departed = host.snapshots.mark_carrier().departure_of(manifest.uuid);
  co_await host.with_libvirt(preserve);
  std::vector<std::string> unchanged;
  for (const replicas::Seed& seed : seeds) {
    std::string failure;
    bool is_in_place = false;
    const std::function<void()> fill = [&] {
      try {
        is_in_place = Replica(open_connection(host.calls.uri()).get(), host, manifest.uuid).fill_from(seed, manifest);
      } catch (const std::exception& error) {
        failure = "disk " + seed.disk.target + " is sent in full: " + error.what();
      }
    };
    co_await host.copy_threads.run(fill);
    if (!failure.empty()) host.platform.record("libvirt.seed_failed", {{"vm", manifest.vm.text}, {"reason", failure}});
    // A seed is found by its file name, which may have been that of another disk.
    const auto is_same_disk = [&](const Disk& disk) {
      const auto layout = std::ranges::find(manifest.disks, disk.target, &replication::DiskLayout::name);
      return disk.target == seed.disk.target && disk.path == seed.disk.path && disk.format == seed.disk.format &&
             layout->size == disk.capacity;
    };
    if (is_in_place && departed && std::ranges::any_of(departed->disks, is_same_disk))
      unchanged.push_back(seed.disk.target);
  }
  if (!unchanged.empty()) host.unchanged_disks[manifest.uuid] = std::move(unchanged);
}

Task<void> HostReplication::await_marks(VmId vm) { return parts().snapshots.mark_carrier().await_marks(std::move(vm)); }

replication::Mark HostReplication::departure_mark(const std::string& uuid) {
  const auto departed = parts().snapshots.mark_carrier().departure_of(uuid);
  return departed ? departed->mark : 0;
}

std::vector<std::string> HostReplication::take_unchanged_disks(const std::string& uuid) {
  auto entry = parts().unchanged_disks.extract(uuid);
  return entry ? std::move(entry.mapped()) : std::vector<std::string>();
}

Task<std::string> HostReplication::failover_obstacle(Manifest manifest) {
  return parts().with_libvirt([&host = parts(), manifest](virConnectPtr connection) {
    std::string obstacle = replicas::failover_obstacle(connection, host, manifest);
    if (!obstacle.empty()) return obstacle;
    return replicas::missing_host_path(replicas::Definition(replicas::localize(host, manifest).definition));
  });
}

Task<void> HostReplication::promote(Manifest manifest) {
  return parts().change_replica(manifest.uuid, [manifest](Replica& replica) { replica.promote(manifest); });
}

Task<void> HostReplication::start_defined(VmId vm, std::string uuid) { return failover_.start_local(vm, uuid); }

Task<void> HostReplication::remove_replica(std::string uuid) {
  co_await remove_copy(uuid);
  co_await parts().change_replica(std::move(uuid), &Replica::remove);
}

Task<std::vector<replication::ImageStamp>> HostReplication::stamp_replica(std::string uuid) {
  Parts& host = parts();
  std::vector<replication::ImageStamp> stamps;
  const std::function<void()> stamp = [&] { stamps = replicas::stamp_images(host, uuid); };
  co_await host.with_disks(stamp);
  co_return stamps;
}

replication::ScrubBudget HostReplication::scrub_budget() {
  const ReplicationConfig& config = parts().config.replication;
  return {config.scrub_interval, config.scrub_per_second};
}

Manifest HostReplication::renamed(Manifest point, const VmId& name) {
  return replicas::with_name(std::move(point), name);
}

Task<std::string> HostReplication::copy_obstacle(std::string uuid) {
  Parts& host = parts();
  std::string obstacle;
  const std::function<void()> check = [&] {
    obstacle = replicas::copy_obstacle(host, replicas::load_record(replicas::replica_record(host, uuid)));
  };
  co_await host.with_disks(check);
  co_return obstacle;
}

Task<std::shared_ptr<replication::Images>> HostReplication::copy_replica(Manifest manifest, Duration time_limit) {
  Parts& host = parts();
  const TimePoint began = host.platform.now();
  std::vector<std::pair<replicas::fs::path, replicas::fs::path>> files;
  const auto plan = [&](virConnectPtr connection) {
    Replica original(connection, host, manifest.uuid);
    files = Replica(connection, host, manifest.uuid, Replica::Set::copy).plan_copy(original, manifest);
  };
  co_await host.with_libvirt(plan);
  for (const auto& [from, to] : files) co_await replicas::copy_image_file(host, from, to, began, time_limit);
  std::vector<std::string> required;
  required.reserve(manifest.disks.size());
  for (replication::DiskLayout& disk : manifest.disks) {
    required.push_back(disk.name);
    disk.retired_image.clear();  // the copy has the disk's own name
  }
  std::vector<std::shared_ptr<replicas::OpenImage>> images;
  const std::function<void(Replica&)> open = [&](Replica& copy) { images = copy.open(manifest, required); };
  co_await host.change_replica(manifest.uuid, open, Replica::Set::copy);
  co_return std::make_shared<replicas::ImageSet>(host, std::move(images));
}

Task<void> HostReplication::promote_copy(Manifest manifest) {
  return parts().change_replica(
      manifest.uuid, [manifest](Replica& copy) { copy.promote(manifest); }, Replica::Set::copy);
}

Task<void> HostReplication::remove_copy(std::string uuid) {
  return parts().change_replica(std::move(uuid), &Replica::remove, Replica::Set::copy);
}

Task<void> HostReplication::rename_image(std::string uuid, std::string from, std::string to) {
  return parts().change_replica(std::move(uuid), [from, to](Replica& replica) { replica.rename_image(from, to); });
}

// A drill continues: it has its images open.
Task<void> HostReplication::remove_image(std::string uuid, std::string image) {
  return parts().with_libvirt([&host = parts(), uuid, image](virConnectPtr connection) {
    Replica(connection, host, uuid).remove_image(image);
  });
}

Task<std::vector<replication::PreservedDisks>> HostReplication::preserved() {
  Parts& host = parts();
  std::vector<replication::PreservedDisks> all;
  const std::function<void()> list = [&] { all = replicas::list_preserved(host); };
  co_await host.with_disks(list);
  co_return all;
}

Task<void> HostReplication::discard_preserved(std::string uuid) {
  return parts().with_libvirt(
      [&host = parts(), uuid](virConnectPtr connection) { replicas::discard_preserved(connection, host, uuid); });
}

Task<std::shared_ptr<replication::DrillGuest>> HostReplication::open_drill(Manifest manifest) {
  return parts().drills.open(std::move(manifest));
}

Task<std::shared_ptr<cache::ImageScan>> HostReplication::scan_image(std::string image) {
  Parts& host = parts();
  std::shared_ptr<cache::ImageScan> scan;
  const std::function<void()> open = [&] { scan = replicas::open_scan(host, image); };
  co_await host.with_disks(open);
  co_return scan;
}

Task<std::shared_ptr<replication::Disks>> HostReplication::read_replica(std::string uuid, std::string image,
                                                                        Bytes size) {
  Parts& host = parts();
  std::shared_ptr<replication::Disks> result;
  const auto open = [&](virConnectPtr connection) {
    replicas::ImageRecord record = replicas::load_record(replicas::replica_record(host, uuid));
    const replicas::RecordedImage* found = replicas::find_image(record, image);
    if (found == nullptr || !replicas::is_occupied(found->disk.path)) return;
    const replicas::Image file{found->disk.path, found->disk.format, replicas::passphrase_of(connection, found->disk)};
    const auto opened = std::make_shared<replicas::OpenImage>(host, file, replicas::OpenImage::Mode::read);
    if (opened->client().size() == size) result = std::make_shared<replicas::ImageSet>(host, std::vector{opened});
  };
  co_await host.with_libvirt(open);
  co_return result;
}

replicas::Context& HostReplication::context() { return parts(); }

}  // namespace dwcp::libvirt
