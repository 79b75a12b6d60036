#include "engine/node/ha/start_plan.hpp"

#include <algorithm>

#include "engine/itp/plan.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/state/guest_rules.hpp"

namespace dwcp::node {
namespace {

using itp::Index;

constexpr Index nowhere = 0;  // where guests are that run nowhere: a host that nobody goes to

// The fleet as the registry has it. Guests that are not protected count for rules, and for processors.
struct Starts {
  itp::Fleet fleet;
  std::vector<std::string> guests;  // by row; empty: not one of the registry's
  std::map<std::string, Index, std::less<>> rows, hosts;

  Starts(const acp::Registry& known, const RestartBook& book, const HostBook& told) {
    // Names of no people's: no host shares that site, or rack.
    fleet.hosts.push_back({.name = "no host", .site = "\1", .rack = "\1", .objection = "is none"});
    for (const auto& [name, record] : told.hosts()) add(known, record);
    for (const auto& [id, record] : book.guests()) {
      const acp::Guest* guest = known.guest(id);
      if (guest && guest->restart && record.wanted) add(known, book, told, *guest, record);
    }
    for (const GuestRule& rule : rules_in(known)) add(book, told, rule);
  }

 private:
  void add(const acp::Registry& known, const HostRecord& record) {
    hosts[record.host.text] = static_cast<Index>(fleet.hosts.size());
    itp::FleetHost host{.name = record.host.text,
                        .site = record.place.site,
                        .rack = record.place.rack,
                        .has = record.place.has,
                        .objection = known.is_dead(record.host) ? "is dead"
                                     : record.takes_guests      ? ""
                                                                : "takes no guests"};
    if (record.memory.value > 0) host.memory = record.memory, host.free = record.room;
    host.processors = record.processors;
    fleet.hosts.push_back(std::move(host));
    if (record.vcpus > 0) add_row({}, {.name = "", .host = hosts[record.host.text], .vcpus = record.vcpus});
  }

  Index add_row(std::string id, itp::FleetGuest guest) {
    guest.may_move = guest.host == nowhere;
    fleet.guests.push_back(std::move(guest));
    guests.push_back(std::move(id));
    return static_cast<Index>(guests.size() - 1);
  }

  void add(const acp::Registry& known, const RestartBook& book, const HostBook& told, const acp::Guest& guest,
           const RestartRecord& record) {
    const auto at = hosts.find(guest.owner.text);
    const bool homeless = is_homeless(known, book, guest);
    if (!homeless && at == hosts.end()) return;  // of a host that says nothing
    itp::FleetGuest row{.name = record.vm.text,
                        .host = homeless ? nowhere : at->second,
                        .memory = record.memory,
                        .vcpus = record.vcpus};
    if (const HostRecord* before = told.find(guest.owner); homeless && before) row.site = before->place.site;
    if (!homeless)
      if (auto& free = fleet.hosts[at->second].free) *free -= std::min(*free, record.memory);
    rows[guest.id] = add_row(guest.id, std::move(row));
    const Refusals* said = book.refusals(guest.id);
    if (homeless && said && !said->hosts.empty()) keep_from(rows[guest.id], *said);
  }

  // A rule by which the guest stays on the hosts that have not tried.
  void keep_from(Index row, const Refusals& said) {
    const std::string others = "\1" + std::to_string(row);
    for (itp::FleetHost& host : fleet.hosts)
      if (!said.has(NodeId(host.name))) host.has.push_back(others);
    fleet.rules.push_back(
        {.kind = itp::Rule::Kind::keep, .guests = {row}, .place = others, .text = "not where it was tried"});
  }

  void add(const RestartBook& book, const HostBook& told, const GuestRule& rule) {
    itp::RuleWords words = itp::parse_rule(rule.text);
    for (const auto& [id, row] : rows)
      if (words.means(book.find(id)->vm.text, id)) words.rule.guests.push_back(row);
    const std::uint32_t mark = checksum_of_rule(rule.text);
    for (const auto& [name, record] : told.hosts()) {
      const auto others = record.in_rules.find(mark);
      if (others == record.in_rules.end() || fleet.hosts[hosts.at(name)].objection == "is dead") continue;
      for (unsigned count = others->second; count > 0; --count)
        words.rule.guests.push_back(add_row({}, {.name = "others", .host = hosts.at(name)}));
    }
    fleet.rules.push_back(std::move(words.rule));
  }
};

}  // namespace

bool is_homeless(const acp::Registry& known, const RestartBook& book, const acp::Guest& guest) {
  return known.is_dead(guest.owner) || book.is_given_back(guest);
}

StartPlan plan_starts(const acp::Registry& known, const RestartBook& book, const HostBook& hosts) {
  StartPlan plan;
  if (hosts.hosts().empty()) return plan;
  const Starts starts(known, book, hosts);
  const itp::FleetPlan found = itp::empty(starts.fleet, {nowhere});
  for (const itp::Move& move : found.moves)
    plan[starts.guests[move.guest]] = {NodeId(starts.fleet.hosts[move.to].name), {}};
  for (const itp::Stay& stay : found.stay) plan[starts.guests[stay.guest]] = {{}, stay.why};
  return plan;
}

std::string rule_against(const acp::Registry& known, const RestartBook& book, const HostBook& hosts,
                         const std::string& guest, const NodeId& host) {
  Starts starts(known, book, hosts);
  const auto row = starts.rows.find(guest);
  const auto at = starts.hosts.find(host.text);
  const acp::Guest* own = known.guest(guest);
  if (row == starts.rows.end() || at == starts.hosts.end() || !own) return {};
  const auto counts = [&](Index other) {
    const std::string& id = starts.guests[other];
    if (other == row->second || id.empty()) return true;
    const acp::Guest* one = known.guest(id);
    const bool runs = book.find(id)->epoch == one->epoch;
    return !is_homeless(known, book, *one) && (runs || one->changed < own->changed || own->owner != host);
  };
  itp::Fleet& fleet = starts.fleet;
  fleet.guests[row->second].host = nowhere;
  fleet.hosts[at->second].objection.clear();  // whether there is room is not asked
  fleet.hosts[at->second].memory = fleet.hosts[at->second].free = fleet.guests[row->second].memory + Bytes(1);
  fleet.hosts[at->second].processors = std::max(1U, fleet.guests[row->second].vcpus);
  const std::vector<itp::Rule> rules = std::exchange(fleet.rules, {});
  for (const itp::Rule& rule : rules) {
    if (std::ranges::find(rule.guests, row->second) == rule.guests.end()) continue;
    fleet.rules = {rule};
    std::erase_if(fleet.rules.front().guests, [&](Index other) { return !counts(other); });
    if (!itp::takes(fleet, row->second, at->second)) return rule.text;
  }
  return {};
}

}  // namespace dwcp::node
