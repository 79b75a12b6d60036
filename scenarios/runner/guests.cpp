#include "scenarios/runner/guests.hpp"

#include <map>

#include "engine/base/random.hpp"
#include "hypervisor/model/image.hpp"
#include "hypervisor/model/sample_library.hpp"
#include "scenarios/format/fidelity.hpp"
#include "scenarios/format/replicated_vms.hpp"

namespace dwcp::scenarios {
namespace {

model::DirtyProfile profile_of(const Dirtying& dirty) {
  return {.pattern = static_cast<model::DirtyPattern>(dirty.pattern),  // the same words in the same order
          .rate = dirty.rate,
          .working_set = dirty.working_set,
          .period = dirty.period,
          .burst = dirty.burst.value,
          .exponent = dirty.exponent};
}
static_assert(static_cast<int>(DirtyPattern::trace) == static_cast<int>(model::DirtyPattern::trace) &&
              static_cast<int>(DirtyPattern::zipf) == static_cast<int>(model::DirtyPattern::zipf) &&
              static_cast<int>(DirtyPattern::constant) == static_cast<int>(model::DirtyPattern::constant) &&
              static_cast<int>(DirtyPattern::bursty) == static_cast<int>(model::DirtyPattern::bursty));

// By Aged; docs/disk-lookups.md has the measurements.
model::CacheProfile cache_profile(Aged workload) {
  constexpr std::array<model::CacheProfile, 5> profiles{{{0, 0}, {0.82, 0}, {0.76, 0}, {0.55, 0.25}, {0.28, 0}}};
  return profiles.at(static_cast<std::size_t>(workload));
}

template <class T>
T value_for(const std::string& vm, Result<T> result) {
  if (!result) throw Error(Errc::bad_scenario, "VM '" + vm + "': " + result.error().message());
  return std::move(*result);
}

}  // namespace

model::Catalogue make_catalogue(const Scenario& scenario, std::uint64_t seed) {
  model::Catalogue catalogue;
  const auto samples = is_fleet(scenario) ? std::make_shared<model::SampleLibrary>() : nullptr;
  std::map<std::filesystem::path, std::shared_ptr<const model::DirtyTrace>> traces;  // of many guests, held once
  for (const auto& [name, vm] : scenario.vms) {
    model::GuestConfig config;
    config.memory = vm.memory;
    config.vcpus = vm.vcpus;
    const Content content = initial_content(vm);
    config.content = {content.zero.value, content.repetitive.value, content.low_entropy.value, content.random.value};
    if (vm.image) config.image = value_for(name, model::map_image(scenario.file.parent_path() / *vm.image));
    config.changed = vm.dirty.changed.value;
    if (const auto& mix = vm.dirty.writes)
      config.writes = model::WriteMix{mix->text.value, mix->counters.value, mix->random.value, mix->freed.value};
    config.dirty = profile_of(vm.dirty);
    if (vm.dirty.trace) {
      const auto file = scenario.file.parent_path() / *vm.dirty.trace;
      auto& trace = traces[file];
      if (!trace) trace = std::make_shared<model::DirtyTrace>(value_for(name, model::DirtyTrace::load(file)));
      config.dirty.trace = trace;
    }
    config.samples = samples;
    config.cached = {vm.page_cache.value, vm.buffer_pool.value};
    if (!config.cached.exists()) config.cached = cache_profile(vm.aged);
    config.seed = Random(seed, "guest." + name)();
    config.name = vm.name.value_or("");
    config.disks = modelled_disks(vm);
    catalogue.emplace(VmId(name), value_for(name, model::Blueprint::make(std::move(config))));
  }
  return catalogue;
}

model::HostOptions guest_host_options(const Scenario& scenario, const std::string& host, std::uint64_t seed,
                                      std::shared_ptr<model::Storage> shared) {
  // The firmware's and the screen's blocks come on top of the memory that a scenario speaks of.
  constexpr Bytes blocks_beside_ram = MiB(64);
  const auto guests = scenario.vms.size();
  const Host& its = scenario.topology.hosts.at(host);
  model::HostOptions options{.memory = its.memory + blocks_beside_ram * guests,
                             .seed = Random(seed, "host." + host)(),
                             .shared = std::move(shared)};
  options.processors = its.cores;
  options.workers = its.max_workers;
  options.reported_memory = its.memory;
  if (its.setup) options.setup_time = *its.setup;
  if (its.switchover) options.load_time = *its.switchover;
  return options;
}

GuestIds::GuestIds(const model::Catalogue& catalogue) {
  for (const auto& [listed, blueprint] : catalogue) {
    uuid[listed.text] = model::uuid_of(listed, *blueprint);
    vm[uuid[listed.text]] = listed.text;
  }
}

std::string storage_domain(const Topology& topology, const std::string& host) {
  const Host& its = topology.hosts.at(host);
  if (topology.shared_storage == StorageScope::rack) return its.site + "/" + its.rack;
  return topology.shared_storage == StorageScope::site ? its.site : "";
}

VmId name_of(const Scenario& scenario, const std::string& vm) {
  const auto found = scenario.vms.find(vm);
  return VmId(found == scenario.vms.end() ? vm : found->second.name.value_or(vm));
}

std::vector<std::uint64_t> wrong_pages(const VmId& vm, const model::GuestHost& source,
                                       const model::GuestHost& destination) {
  std::vector<std::uint64_t> pages;
  // A source that lost its power after the decision has nothing to compare with: what came is judged alone.
  const bool lost = source.state(vm) == migration::GuestState::absent;
  const auto frames = lost ? destination.report(vm).wrong_pages : destination.differences(vm, source);
  for (const model::Frame frame : frames) pages.push_back(frame.value);
  return pages;
}

}  // namespace dwcp::scenarios
