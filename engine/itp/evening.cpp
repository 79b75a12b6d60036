#include "engine/itp/evening.hpp"

#include "engine/itp/packing.hpp"
#include "engine/itp/plan.hpp"
#include "engine/itp/site_search.hpp"

namespace dwcp::itp {
namespace {

constexpr unsigned others_for_rules = 2;      // that go for others, where a rule is to be kept again
constexpr unsigned balancing_passes_max = 3;  // each can use the memory that the previous one frees
// Shares of a host's size: the tolerated distance from the site's mean, and the start of overload.
constexpr double memory_tolerance = 0.05, cpu_tolerance = 0.1, overload_from = 0.9;
constexpr Amount overload_weight = 4;

class Evening {
 public:
  explicit Evening(const Fleet& fleet)
      : fleet_(fleet), placing_(fleet, Occupancy(fleet), std::vector<bool>(fleet.guests.size(), false)) {}

  std::vector<Hop> balance() {
    for (const Rule& rule : fleet_.rules) keep(rule);
    if (std::ranges::any_of(fleet_.guests, &FleetGuest::replica_seeded))
      for (SiteLoad& site : site_loads(fleet_, placing_)) move_to_replicas(site);
    bool moved = true;
    for (unsigned pass = 0; moved && pass < balancing_passes_max; ++pass) {
      moved = false;
      for (const SiteLoad& site : site_loads(fleet_, placing_)) moved = balance(site) || moved;
    }
    return placing_.hops();
  }

  std::vector<Hop> consolidate() {
    for (const Rule& rule : fleet_.rules) keep(rule);
    for (const SiteLoad& site : site_loads(fleet_, placing_))
      if (site.measured) relieve(site);
    pack(fleet_, placing_);
    return placing_.hops();
  }

 private:
  void keep(const Rule& rule) {
    for (const Index guest : rule.guests) {
      if (!is_broken_by(rule, guest)) continue;
      std::size_t reserved = 0;
      const bool apart = rule.kind == Rule::Kind::apart;
      if (apart) reserved = placing_.reserve(rule.level, placing_.now().at(guest));
      placing_.place(guest, others_for_rules);
      if (apart) placing_.unreserve(reserved);
    }
  }

  bool is_broken_by(const Rule& rule, Index guest) const {
    const Occupancy& now = placing_.now();
    if (rule.kind == Rule::Kind::keep) return !is_at(fleet_.hosts[now.at(guest)], rule.place);
    const auto with_it = std::ranges::count_if(rule.guests, [&](Index other) {
      return now.domain(rule.level, now.target(other)) == now.domain(rule.level, now.at(guest));
    });
    const auto count = static_cast<std::size_t>(with_it);
    return rule.kind == Rule::Kind::apart ? count > rule.most : count < rule.guests.size();
  }

  // These are the cheapest migrations, so they come first where they relieve a host and unbalance none.
  void move_to_replicas(SiteLoad& site) {
    const auto load = [](Usage used, const Usage& size, const Usage& change, double sign) {
      used.add(change, sign);
      return std::max(used.memory / size.memory, used.cpu / size.cpu);
    };
    const double mean = load(site.used, site.size, {}, 0);
    const double tolerance = site.used.memory / site.size.memory >= mean ? memory_tolerance : cpu_tolerance;
    for (const SiteLoad::Item& item : site.items) {
      const Index guest = item.guests.front();
      const FleetGuest& one = fleet_.guests[guest];
      if (!one.replica_seeded || !placing_.is_home(guest) || !placing_.unit_of(guest).empty()) continue;
      SiteLoad::Host& from = site.hosts[item.host];
      const auto to = std::ranges::find_if(site.hosts, [&](const auto& host) { return one.replica == host.index; });
      if (to == site.hosts.end() || placing_.now().obstacle(guest, to->index)) continue;
      if (load(from.used, from.size, {}, 0) <= mean + tolerance ||
          load(from.used, from.size, item.usage, -1) < mean - tolerance ||
          load(to->used, to->size, item.usage, 1) > std::min(mean + memory_tolerance, overload_from))
        continue;
      placing_.hop(item.guests, to->index);
      from.used.add(item.usage, -1);
      to->used.add(item.usage);
    }
  }

  bool balance(const SiteLoad& site) {
    const double memory = site.used.memory / site.size.memory, cpu = site.used.cpu / site.size.cpu;
    const double mean = std::max(memory, cpu);
    SiteSearch search(fleet_, site, placing_);
    // The total is constant, so a cost above the lower edge rewards filling the hosts that are below it.
    bool uneven = memory >= cpu ? search.penalise(&Usage::memory, mean - memory_tolerance, 1)
                                : search.penalise(&Usage::cpu, mean - cpu_tolerance, 1);
    uneven |= search.penalise(&Usage::memory, mean + memory_tolerance, 1);
    uneven |= search.penalise(&Usage::cpu, mean + cpu_tolerance, 1);
    uneven |= search.penalise(&Usage::memory, overload_from, overload_weight);
    if (site.measured) uneven |= search.penalise(&Usage::cpu, overload_from, overload_weight);
    return uneven && search.apply(search.solve());
  }

  void relieve(const SiteLoad& site) {
    SiteSearch search(fleet_, site, placing_);
    search.limit(&Usage::memory, consolidated_memory_max);
    search.limit(&Usage::vcpus, consolidated_vcpus_max);
    search.limit(&Usage::cpu, consolidated_cpu_max);
    if (search.penalise(&Usage::cpu, overload_from, overload_weight)) search.apply(search.solve());
  }

  const Fleet& fleet_;
  Placing placing_;
};

}  // namespace

std::vector<Hop> evened_out(const Fleet& fleet) { return Evening(fleet).balance(); }

std::vector<Hop> consolidated(const Fleet& fleet) { return Evening(fleet).consolidate(); }

}  // namespace dwcp::itp
