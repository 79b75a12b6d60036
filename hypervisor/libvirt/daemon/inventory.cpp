#include "hypervisor/libvirt/daemon/inventory.hpp"

#include <set>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/statistics.hpp"

namespace dwcp::libvirt {
namespace {

// A start or a migration holds the job. The persistent definition of such a domain names no further local disk: it has
// just been copied to the live one, or was checked by this host.
bool is_in_transit(virDomainPtr domain) {
  const DomainState state = read_state(domain);
  if (state.is_paused_for(VIR_DOMAIN_PAUSED_STARTING_UP)) return true;
  if (state.state == VIR_DOMAIN_SHUTOFF) return !is_persistent(domain);
  return may_be_migrating(state) && (is_job_taken(domain) || is_migrating_in(domain));
}

}  // namespace

Inventory::Inventory(std::string uri) : uri_(std::move(uri)), cache_(std::make_shared<Cache>()) {}

Inventory::~Inventory() { set_listener(nullptr); }

void Inventory::set_listener(std::function<void(const VmId&)> listener) {
  const std::lock_guard lock(cache_->mutex);
  cache_->listener = std::move(listener);
}

void Inventory::subscribe() {
  std::shared_ptr<DomainEvents> events;
  {
    const std::lock_guard lock(cache_->mutex);
    events = events_;
  }
  if (uri_.empty() || (events && events->is_alive())) return;
  events = std::make_shared<DomainEvents>(uri_, [cache = cache_](const VmId& vm, const std::string& uuid) {
    const std::lock_guard lock(cache->mutex);
    cache->entries[uuid].changed_at = ++cache->changes;
    if (cache->listener) cache->listener(vm);
  });
  const std::lock_guard lock(cache_->mutex);
  events_.swap(events);  // the former one is closed after the mutex is released
  cache_->subscribed_at = ++cache_->changes;
}

std::vector<Domain> Inventory::list(virConnectPtr connection) {
  subscribe();
  std::vector<Domain> all = list_domains(connection, 0);
  std::set<std::string> uuids;
  for (const Domain& domain : all) uuids.insert(uuid_of(domain.get()));
  const std::lock_guard lock(cache_->mutex);
  std::erase_if(cache_->entries, [&](const auto& entry) { return !uuids.contains(entry.first); });
  return all;
}

Inventory::Cached Inventory::cached(virDomainPtr domain) const {
  const std::string uuid = uuid_of(domain);
  const unsigned id = domain_id(domain);
  const std::lock_guard lock(cache_->mutex);
  const auto found = cache_->entries.find(uuid);
  if (found == cache_->entries.end()) return {};
  const Entry& entry = found->second;
  return {entry.definitions,
          events_ && entry.id == id && entry.read_at > std::max(entry.changed_at, cache_->subscribed_at)};
}

// Empty if the domain no longer exists.
std::vector<std::string> Inventory::read(virDomainPtr domain) {
  std::uint64_t began = 0;
  {
    const std::lock_guard lock(cache_->mutex);
    began = ++cache_->changes;
  }
  std::vector<std::string> definitions;
  try {
    definitions.push_back(read_xml(domain, 0));
    if (is_active(domain) && is_persistent(domain)) definitions.push_back(read_xml(domain, VIR_DOMAIN_XML_INACTIVE));
  } catch (const Error&) {
    if (read_state(domain).state == VIR_DOMAIN_NOSTATE) return {};
    throw;
  }
  const std::string uuid = uuid_of(domain);
  const unsigned id = domain_id(domain);
  const std::lock_guard lock(cache_->mutex);
  if (Entry& entry = cache_->entries[uuid]; began > entry.read_at) entry = {definitions, id, began, entry.changed_at};
  return definitions;
}

std::vector<KnownDomain> Inventory::domains(virConnectPtr connection, Freshness freshness) {
  std::vector<KnownDomain> all;
  for (const Domain& owner : list(connection)) {
    virDomain* const domain = owner.get();
    Cached last = cached(domain);
    KnownDomain known{domain_name(domain), std::move(last.definitions), {}};
    if (freshness == Freshness::current || !last.is_unchanged) {
      // An occupied domain may have a hung QEMU. If it has changed since it was read, there is no choice but to wait.
      if (is_in_transit(domain) || (last.is_unchanged && is_job_taken(domain)))
        known.disk_paths = disk_paths(domain);
      else
        known.definitions = read(domain);
    }
    all.push_back(std::move(known));
  }
  return all;
}

void Inventory::refresh(virConnectPtr connection) {
  for (const Domain& owner : list(connection)) {
    virDomain* const domain = owner.get();
    if (!cached(domain).is_unchanged && !is_in_transit(domain) && !is_job_taken(domain)) read(domain);
  }
}

}  // namespace dwcp::libvirt
