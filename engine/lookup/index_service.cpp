#include "engine/lookup/index_service.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"

namespace dwcp::lookup {
namespace {

Task<void> scan_to_end(std::shared_ptr<DiskScan> scan) {
  while (!scan->is_done()) co_await scan->step(Disks::read_max);
}

}  // namespace

Task<void> IndexService::check_limits(std::string name, platform::Storage& storage) {
  if (builds_.size() >= builds_max) std::erase_if(builds_, [](const auto& one) { return !one.second.problem.empty(); });
  const std::vector<std::string> files = co_await storage.list(index_directory);
  const bool replaces = co_await storage.exists(name);
  if (builds_.size() >= builds_max)
    throw Error(Errc::out_of_budget, std::to_string(builds_max) + " disk indexes are being built; wait for them");
  if (files.size() >= stored_max && !replaces)
    throw Error(Errc::out_of_budget, "this host has " + std::to_string(stored_max) +
                                         " disk indexes; delete unused ones from '" + index_directory +
                                         "' in its spool directory");
}

Task<IndexStatus> IndexService::handle(VmId vm, std::string uuid, std::shared_ptr<Disks> disks, IndexRequest request) {
  IndexStatus status;
  const std::string name = stored_index_name(uuid, *disks);
  if (name.empty()) co_return status;
  platform::Storage& storage = disks->index_storage();
  status.allocated = allocated_on_shared(*disks);
  const auto is_building = [&] { return builds_.contains(name) && builds_.at(name).problem.empty(); };
  if (request.build && !is_building()) co_await check_limits(name, storage);
  if (request.build && !is_building()) {
    builds_[name] = {};
    scope_.spawn(build(vm, name, disks));
  }
  if (const auto known = builds_.find(name); known != builds_.end()) {
    status.state = is_building() ? IndexState::building : IndexState::failed;
    if (known->second.scan) status.indexed = known->second.scan->scanned();
    status.problem = known->second.problem;
    co_return status;
  }
  const bool exists = co_await storage.exists(name);
  status.state = exists ? IndexState::ready : IndexState::none;
  if (!exists || request.sample.empty()) co_return status;
  const auto index = std::make_shared<BlockIndex>(platform_, storage, 0);
  co_await index->load(name);
  const std::vector<Location> found = co_await index->find(request.sample);
  status.sample_hits = static_cast<std::uint32_t>(std::ssize(found) - std::ranges::count(found, nowhere));
  co_return status;
}

Task<void> IndexService::scan_and_save(std::string name, std::shared_ptr<Disks> disks) {
  const auto index = std::make_shared<BlockIndex>(platform_, disks->index_storage());
  const auto scan = std::make_shared<DiskScan>(platform_, disks, index);
  builds_.at(name).scan = scan;
  std::function<Task<void>(platform::Scope&)> read = [scan](platform::Scope& scope) {
    scope.spawn(scan_to_end(scan));
    return scan_to_end(scan);
  };
  co_await platform::in_scope(platform_, std::move(read));
  co_await index->save(name);
  co_await disks->close();
}

Task<void> IndexService::build(VmId vm, std::string name, std::shared_ptr<Disks> disks) {
  const auto turn = turn_;  // a kill destroys frames in any order
  const auto guard = co_await turn->lock();
  const TimePoint began = platform_.now();
  try {
    co_await scan_and_save(name, disks);
    platform_.record(
        "migration.disks_indexed",
        {{"vm", vm.text}, {"bytes", builds_.at(name).scan->scanned()}, {"took_ns", platform_.now() - began}});
    builds_.erase(name);
    co_return;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    builds_[name] = {nullptr, error.what()};
    platform_.record("migration.lookup_failed", {{"vm", vm.text}, {"reason", error.what()}});
  }
  try {
    co_await disks->index_storage().remove(name + ".new");
  } catch (const Error&) {
    // the next build of this index removes it
  }
}

Task<void> IndexService::discard_after_arrival(std::string uuid, std::shared_ptr<Disks> disks) {
  const std::string name = stored_index_name(uuid, *disks);
  if (name.empty()) co_return;
  co_await platform::sleep_for(platform_, std::chrono::seconds(1));
  try {
    co_await disks->index_storage().remove(name);
  } catch (const Error& error) {
    platform_.record("migration.lookup_failed", {{"reason", error.detail()}});
  }
}

}  // namespace dwcp::lookup
