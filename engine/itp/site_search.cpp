#include "engine/itp/site_search.hpp"

#include <numeric>

#include "engine/itp/search.hpp"

namespace dwcp::itp {
namespace {

constexpr std::uint64_t steps_per_choice = 40, steps_per_item_max = 1'000;
constexpr std::uint64_t steps_per_fleet_max = 4'000'000;  // shared between the sites
// A migration costs these percentages of the guest's memory and of the median guest's.
constexpr Amount own_size_percent = 40, median_size_percent = 10;
constexpr Amount drain_weight = 4;

class FleetRules final : public Constraints {
 public:
  FleetRules(const Fleet& fleet, const SiteLoad& site, Occupancy now)
      : fleet_(fleet), site_(site), now_(std::move(now)), traits_(site.items.size()) {
    for (std::size_t item = 0; item < traits_.size(); ++item) {
      const std::vector<Index>& guests = site.items[item].guests;
      const auto is_member = [&](Index guest) { return std::ranges::binary_search(guests, guest); };
      Traits& traits = traits_[item];
      for (const Index guest : guests) {
        traits.vcpus = std::max(traits.vcpus, fleet.guests[guest].vcpus);
        for (const auto& [of, number] : now_.rules_of(guest)) {
          const Rule& rule = fleet.rules[number];
          traits.has_rules = true;
          if (rule.kind == Rule::Kind::together && !std::ranges::all_of(rule.guests, is_member))
            traits.confined_to = std::min(traits.confined_to, rule.level);
        }
      }
    }
  }

  bool allows(Index item, Index to) override {
    if (to == site_.items[item].host) return true;
    const Traits& traits = traits_[item];
    const Index host = site_.hosts[to].index;
    if (!site_.hosts[to].accepts || fleet_.hosts[host].processors < traits.vcpus) return false;
    if (!traits.has_rules) return true;
    const std::vector<Index>& guests = site_.items[item].guests;
    const Index before = now_.target(guests.front());
    if (now_.domain(traits.confined_to, host) != now_.domain(traits.confined_to, before)) return false;
    bool allowed = true;
    for (const Index guest : guests) {
      allowed = allowed && !Occupancy::Obstacles(now_, guest).ask_rules(host);
      if (allowed) redirect(guest, host);
    }
    for (const Index guest : guests) redirect(guest, before);
    return allowed;
  }

  void moved(Index item, Index to) override {
    if (!traits_[item].has_rules) return;
    for (const Index guest : site_.items[item].guests) redirect(guest, site_.hosts[to].index);
  }

 private:
  struct Traits {
    unsigned vcpus = 0;  // of the largest guest
    bool has_rules = false;
    Level confined_to = Level::site;  // by affinity to guests of other hosts
  };

  void redirect(Index guest, Index host) {
    if (now_.target(guest) == host) return;
    if (now_.target(guest) != now_.at(guest)) now_.withdraw(guest);
    if (host != now_.at(guest)) now_.enter(guest, host);
  }

  const Fleet& fleet_;
  const SiteLoad& site_;
  Occupancy now_;
  std::vector<Traits> traits_;
};

}  // namespace

SiteSearch::SiteSearch(const Fleet& fleet, const SiteLoad& site, Placing& placing)
    : fleet_(fleet), site_(site), placing_(placing) {
  constexpr double bytes_max = 1e15;
  const auto bytes = [=](double value) { return static_cast<Amount>(std::min(value, bytes_max)); };
  Column& memory = add_column({.transient = true}, [&](const Usage& usage) { return bytes(usage.memory); });
  memory.capacity = held(memory);
  for (std::size_t host = 0; host < site.hosts.size(); ++host)
    memory.capacity[host] += bytes(static_cast<double>(placing.now().free(site.hosts[host].index).value));

  for (const SiteLoad::Item& item : site.items) prices_.push_back(site.scaled(&Usage::memory, item.usage.memory));
  std::vector<Amount> sorted = prices_;
  std::ranges::sort(sorted);
  const Amount median = sorted[(sorted.size() - 1) / 2];
  for (Amount& price : prices_) price = 1 + (own_size_percent * price + median_size_percent * median) / 100;
}

// Without a limit or a cost on any host.
SiteSearch::Column& SiteSearch::add_column(Resource resource, const std::function<Amount(const Usage&)>& need) {
  Column& column = columns_.emplace_back(Column{resource});
  for (const SiteLoad::Item& item : site_.items) column.needs.push_back(need(item.usage));
  column.capacity.assign(site_.hosts.size(), std::reduce(column.needs.begin(), column.needs.end()));
  column.threshold = column.capacity;
  return column;
}

std::vector<Amount> SiteSearch::held(const Column& column) const {
  std::vector<Amount> sums(site_.hosts.size(), 0);
  for (std::size_t item = 0; item < site_.items.size(); ++item) sums[site_.items[item].host] += column.needs[item];
  return sums;
}

bool SiteSearch::penalise(Dimension dimension, double share, Amount weight) {
  Column& column =
      add_column({.weight = weight}, [&](const Usage& usage) { return site_.scaled(dimension, usage.*dimension); });
  column.threshold = held(column);
  bool has_source = false, has_destination = false;
  for (std::size_t row = 0; row < site_.hosts.size(); ++row) {
    const SiteLoad::Host& host = site_.hosts[row];
    const Amount headroom = site_.scaled(dimension, share * host.size.*dimension - host.used.*dimension);
    has_source = has_source || (headroom < 0 && column.threshold[row] > 0);
    has_destination = has_destination || (headroom > 0 && host.accepts);
    column.threshold[row] = std::max<Amount>(0, column.threshold[row] + headroom);
  }
  return has_source && has_destination;
}

void SiteSearch::limit(Dimension dimension, double share) {
  // KiB and 1/1024 CPUs: unlike scaled(), these units keep an exact fit exact.
  const auto units = [&](double value) {
    return static_cast<Amount>(dimension == &Usage::memory ? value / 1024 : value * 1024);
  };
  Column& column = add_column({}, [&](const Usage& usage) { return units(usage.*dimension); });
  column.capacity = held(column);
  for (std::size_t row = 0; row < site_.hosts.size(); ++row) {
    const SiteLoad::Host& host = site_.hosts[row];
    column.capacity[row] += units(std::max(0.0, share * host.size.*dimension - host.used.*dimension));
  }
}

void SiteSearch::drain(const std::vector<Index>& hosts) {
  Column& column = add_column({.weight = drain_weight}, [&](const Usage& usage) {
    return 1 + site_.scaled(&Usage::memory, usage.memory) + site_.scaled(&Usage::vcpus, usage.vcpus) / 4;
  });
  for (const Index host : hosts) column.threshold[host] = 0;
  for (std::size_t item = 0; item < prices_.size(); ++item)
    if (column.threshold[site_.items[item].host] == 0) prices_[item] = 0;
}

Model SiteSearch::model() const {
  Model model;
  for (const Column& column : columns_) model.resources.push_back(column.resource);
  model.host_zone.assign(site_.hosts.size(), 0);
  model.host_site = model.host_zone;
  for (std::size_t host = 0; host < site_.hosts.size(); ++host)
    for (const Column& column : columns_) {
      model.capacity.push_back(column.capacity[host]);
      model.threshold.push_back(column.threshold[host]);
    }
  model.groups.resize(site_.items.size());
  for (Index item = 0; item < site_.items.size(); ++item) {
    model.guest_group.push_back(item);
    model.origin.push_back(site_.items[item].host);
    for (const Column& column : columns_) model.needs.push_back(column.needs[item]);
  }
  model.price = prices_;
  model.price_weight = 1;
  return model;
}

Places SiteSearch::solve() {
  const std::uint64_t steps_per_item =
      std::min({steps_per_choice * site_.hosts.size(), steps_per_item_max, steps_per_fleet_max / fleet_.guests.size()});
  FleetRules rules(fleet_, site_, placing_.now());
  return search(model(), Random(1), steps_per_item * site_.items.size(), rules).places;
}

bool SiteSearch::apply(const Places& places) {
  const std::size_t before = placing_.hops().size();
  for (std::size_t item = 0; item < places.size(); ++item)
    if (places[item] != site_.items[item].host) placing_.hop(site_.items[item].guests, site_.hosts[places[item]].index);
  return placing_.hops().size() > before;
}

}  // namespace dwcp::itp
