#include "scenarios/capacity/capacity_text.hpp"

#include "engine/base/printable.hpp"

namespace dwcp::capacity {
namespace {

using reports::Ink;
using reports::pad_left;
using reports::pad_right;

constexpr std::size_t hosts_shown_max = 10, clusters_shown_max = 30;

std::string counted(std::size_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

class CapacityView {
 public:
  CapacityView(const Capacity& capacity, const reports::Style& style) : capacity_(capacity), style_(style) {}

  std::string render() {
    text_ = "\n";
    line((capacity_.passed() ? "✓ " : "✗ ") + capacity_answer(capacity_), capacity_.passed() ? Ink::good : Ink::bad);
    if (const std::string caveat = capacity_caveat(capacity_); !caveat.empty()) line(caveat, Ink::bold);
    patch_round();
    clusters();
    hosts();
    if (!capacity_.assumptions.empty()) text_ += "\n";
    for (const std::string& assumption : capacity_.assumptions) line(assumption, Ink::dim);
    return text_ + "\n";
  }

 private:
  void line(const std::string& text, Ink ink = Ink::plain, const std::string& margin = "  ") {
    for (const std::string& part : reports::wrap(printable(text), style_.width - 2 - margin.size()))
      text_ += margin + paint(style_, ink, part) + "\n";
  }

  std::string name_cell(const std::string& name) const {
    const std::size_t width = std::clamp<std::size_t>(style_.width, 78, 100) - 58;
    return "  " + pad_right(reports::cut(printable(name), width - 1), width);
  }

  std::string verdict_cell(std::optional<bool> verdict) const {
    return pad_left(verdict ? paint(style_, *verdict ? Ink::good : Ink::bad, *verdict ? "yes" : "no") : "–", 11);
  }

  void patch_round() {
    const auto parallel = capacity_.patch_round(true), serial = capacity_.patch_round(false);
    if (!parallel || !serial) return;
    line("A patch round takes " + to_string(*parallel) + ", with " + to_string(capacity_.options.maintenance) +
         " of maintenance per host" +
         (capacity_.clusters.size() > 1 ? " and all clusters at once; " + to_string(*serial) + " one after the other."
                                        : "."));
  }

  void clusters() {
    std::vector<ClusterCapacity> all = capacity_.clusters;
    std::ranges::stable_sort(all, {}, &ClusterCapacity::can_lose_host);
    text_ += "\n" +
             paint(style_, Ink::dim,
                   name_cell("cluster") + pad_left("hosts", 6) + pad_left("VMs", 7) + pad_left("used", 8) +
                       pad_left("any host", 11) + pad_left("any rack", 11) + pad_left("patch round", 13)) +
             "\n";
    for (const ClusterCapacity& one : std::span(all).first(std::min(all.size(), clusters_shown_max))) {
      const std::uint64_t percent = 100 * (one.used.value >> 10) / std::max<std::uint64_t>(one.memory.value >> 10, 1);
      text_ += name_cell(one.name) + pad_left(std::to_string(one.hosts), 6) + pad_left(std::to_string(one.vms), 7) +
               pad_left(std::to_string(percent) + " %", 8) + verdict_cell(one.can_lose_host) +
               verdict_cell(one.can_lose_rack) + pad_left(one.patch_round ? to_string(*one.patch_round) : "–", 13) +
               "\n";
      if (!one.missing.empty()) line(one.missing, Ink::plain, "    ");
      if (one.hosts_to_add > 0U)
        line("add " + counted(*one.hosts_to_add, "host") + " like its largest", Ink::bold, "    ");
    }
    if (all.size() > clusters_shown_max) line("and " + counted(all.size() - clusters_shown_max, "more cluster"));
  }

  void hosts() {
    std::vector<const HostDrain*> slowest;
    for (const HostDrain& host : capacity_.hosts)
      if (host.problem.empty() && host.vms > 0) slowest.push_back(&host);
    if (slowest.empty()) return;
    std::ranges::stable_sort(slowest, std::greater(), [](const HostDrain* host) { return host->time.likely; });
    text_ += "\n" +
             paint(style_, Ink::dim,
                   name_cell("slowest hosts") + pad_left("drain", 10) + pad_left("range", 23) +
                       pad_left("simulated", 11) + "  limit") +
             "\n";
    for (const HostDrain* host : std::span(slowest).first(std::min(slowest.size(), hosts_shown_max))) {
      const std::string time = pad_left(to_string(host->time.likely), 10);
      const bool is_simulated = host->simulated && host->simulated->problem.empty();
      text_ += name_cell(host->name) + paint(style_, capacity_.passes(*host) ? Ink::plain : Ink::bad, time) +
               pad_left(to_string(host->time.least) + " to " + to_string(host->time.most), 23) +
               pad_left(is_simulated ? to_string(host->simulated->time) : "", 11) + "  " + host->limit + "\n";
      if (host->simulated && !is_simulated) line("in the simulation: " + host->simulated->problem, Ink::bad, "    ");
    }
  }

  const Capacity& capacity_;
  const reports::Style& style_;
  std::string text_;
};

}  // namespace

std::string capacity_answer(const Capacity& capacity) {
  std::size_t stuck = 0, late = 0;
  Duration slowest{0};
  for (const HostDrain& host : capacity.hosts) {
    const bool is_stuck = !host.problem.empty() || (host.simulated && !host.simulated->problem.empty());
    stuck += is_stuck ? 1 : 0;
    late += !is_stuck && !capacity.passes(host) ? 1 : 0;
    if (!is_stuck) slowest = std::max(slowest, host.simulated ? host.simulated->time : host.time.likely);
  }
  const std::string all = counted(capacity.hosts.size(), "host");
  std::string text = stuck > 0 ? std::to_string(stuck) + " of " + all + " cannot be drained"
                               : "All " + all + " can be drained, the slowest in " + to_string(slowest);
  if (late > 0)
    text += "; " + std::to_string(late) + " would take longer than " + to_string(*capacity.options.deadline);
  const auto unproven = static_cast<std::size_t>(std::ranges::count_if(
      capacity.clusters, [](const ClusterCapacity& cluster) { return !cluster.can_lose_rack.value_or(false); }));
  if (capacity.options.requires_racks && unproven > 0)
    text += "; " + counted(unproven, "cluster") + " cannot lose a rack";
  return text;
}

std::string capacity_caveat(const Capacity& capacity) {
  const auto is_host_memory = [](const std::string& one) { return one.contains("of host memory"); };
  return std::ranges::any_of(capacity.assumptions, is_host_memory)
             ? "The input lacks the memory of hosts, so this rests on an assumption; add it, or pass --host-memory."
             : "";
}

std::string capacity_text(const Capacity& capacity, const reports::Style& style) {
  return CapacityView(capacity, style).render();
}

}  // namespace dwcp::capacity
