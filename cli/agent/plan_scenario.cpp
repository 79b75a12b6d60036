#include "cli/agent/plan_scenario.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <sstream>
#include <vector>

#include "engine/base/units.hpp"
#include "engine/node/forecasts/past_moves.hpp"

namespace dwcp::cli {
namespace {

using api::v1::Forecast;
using node::ClusterGuest;
using LiveJson = nlohmann::ordered_json;

constexpr double assumed_rate_bps = 1e9, assumed_rtt_s = 0.0005;
constexpr double with_headers = 1.04;                                   // what a line carries for a path's payload
constexpr std::uint64_t simulated_memory_max = std::uint64_t{1} << 30;  // of all guests; more is made coarser
constexpr std::uint64_t guest_page = 4096;
// More is what streams that fill a short queue do to one another, and the simulated ones will again.
constexpr double lines_lose_most = 0.01;
constexpr double begins_s = 10;        // the hosts have found each other by then
constexpr double lasts_s = 24 * 3600;  // at most

// JSON's texts are YAML's as well.
std::string quoted_text(const std::string& text) {
  return LiveJson(text).dump(-1, ' ', true, LiveJson::error_handler_t::replace);
}
std::string bytes_text(std::uint64_t bytes) {
  constexpr std::uint64_t mebi = 1 << 20;
  return bytes % mebi == 0 ? std::to_string(bytes / mebi) + "MiB" : std::to_string(bytes) + "B";
}
std::string rate_text(double bps) { return std::to_string(std::llround(std::max(1.0, bps))) + "bit/s"; }
// Of ten thousand.
std::string share_text(std::uint64_t share) {
  const std::string cents = std::to_string(share % 100);
  return std::to_string(share / 100) + "." + (cents.size() < 2 ? "0" : "") + cents + "%";
}
std::string time_text(double seconds) {
  const long long us = std::llround(std::max(0.0, seconds) * 1e6);
  return us % 1'000'000 == 0 ? std::to_string(us / 1'000'000) + "s" : std::to_string(us) + "us";
}

// What memory holds, as shares of it.
struct Holds {
  double blank = 0, shrinks = 1;
};

// What a guest's last move showed of its memory.
struct LastMove {
  std::string guest, ended_at;
  Holds holds;
  std::uint64_t again = 0;  // bytes that were sent once more, each round
};

// None: it sent no pages that were encoded.
std::optional<LastMove> seen_in(const node::ClusterMigration& migration, std::uint64_t memory) {
  using hde::PageClass;
  const auto report = fields::try_decode<api::v1::Report>(migration.report);
  if (!report) return {};
  const hde::ClassStats& pages = report->classes.pages;
  double all = 0, made = 0;
  for (const PageClass encoded : {PageClass::zero, PageClass::raw, PageClass::lz4, PageClass::zstd}) {
    all += static_cast<double>(pages[encoded].in.value);
    made += static_cast<double>(pages[encoded].out.value);
  }
  if (all <= 0) return {};
  const auto zero = static_cast<double>(pages[PageClass::zero].in.value);
  LastMove move{migration.guest, migration.ended_at, {zero / all, made / all}};
  const std::uint64_t read = report->bytes_guest.value, rounds = report->rounds;
  move.again =
      (read - std::min(read, memory)) / std::max<std::uint64_t>(1, rounds - std::min<std::uint64_t>(rounds, 1));
  return move;
}

// As scenarios' `content`, of which text shrinks 20 times, data 3 times, and what is random not at all.
std::string content_text(const Holds& holds) {
  constexpr double text_shrinks = 1.0 / 20, data_shrinks = 1.0 / 3;
  const double rest = 1 - std::clamp(holds.blank, 0.0, 1.0), shrinks = rest > 0 ? holds.shrinks / rest : 1;
  const auto share = [&](double of_rest) {
    return static_cast<std::uint64_t>(10'000 * rest * std::clamp(of_rest, 0.0, 1.0));
  };
  const std::uint64_t text = share((data_shrinks - shrinks) / (data_shrinks - text_shrinks));
  const std::uint64_t random = share((shrinks - data_shrinks) / (1 - data_shrinks));
  return "{zero: " + share_text(10'000 - share(1)) + ", repetitive: " + share_text(text) +
         ", low_entropy: " + share_text(share(1) - text - random) + ", random: " + share_text(random) + "}";
}

// A rollout as a scenario's event. Virtual time has no relation to the window, so that is left out.
LiveJson rollout_event(const api::v1::RolloutRequest& request) {
  LiveJson event{{"release", {{"reboot", "2min"}, {"speed", "100%"}, {"breaks", "nothing"}}}};
  std::string stages = request.stages.value_or("");
  std::ranges::replace_if(
      stages, [](char letter) { return letter < '0' || letter > '9'; }, ' ');
  std::istringstream numbers(stages);
  for (unsigned percentage = 0; numbers >> percentage;) event["stages"].push_back(percentage);
  if (!request.hosts.empty()) event["hosts"] = request.hosts;
  if (request.max_slowdown_percent) event["max_slowdown_percent"] = *request.max_slowdown_percent;
  if (request.allow_degraded) event["allow_degraded"] = true;
  if (request.at_once) event["hosts_at_once"] = *request.at_once;
  if (!request.trial_guest.empty()) event["trial_vm"] = request.trial_guest;
  if (request.soak) event["soak"] = std::to_string(to_seconds(*request.soak)) + "s";
  event["rollback"] = !request.rollback_hook.empty();
  return event;
}

class ScenarioText {
 public:
  explicit ScenarioText(const LiveCluster& live) : live_(live) {
    for (const api::v1::Host& host : live.state.hosts) {
      const std::string name = host.name;
      hosts_[name] = &host.figures;
      guests_on_[name] = 0;
    }
    for (const ClusterGuest& guest : live.state.guests) {
      if (guest.state == node::Running::off || !hosts_.contains(guest.host)) continue;
      guests_.push_back(&guest);
      sizes_[guest.uuid] = memory_of(guest);
      guests_on_[guest.host] += memory_of(guest);
      ++named_[guest.name];
    }
    for (const node::ClusterMigration& migration : live.state.migrations) {
      const auto size = sizes_.find(migration.uuid);
      const auto shown = size == sizes_.end() ? std::nullopt : seen_in(migration, size->second);
      if (!shown) continue;
      for (LastMove* last : {&last_moves_[size->first], &last_of_kind_[node::kind_of(shown->guest)]})
        if (shown->ended_at >= last->ended_at) *last = *shown;
    }
  }

  std::string render() {
    const std::string subject = live_.plan.subject, kind = live_.rollout ? "rollout" : fields::word(live_.plan.kind);
    line("# " + LiveJson(kind + " " + subject).dump(-1, ' ', true, LiveJson::error_handler_t::replace) +
         " as it was planned at " + live_.plan.asked_at + ". Simulate it with dwcp run.");
    if (const std::string forecast = live_.plan.forecast; !forecast.empty())
      line("# Forecast: " + quoted_text(forecast));
    std::string name = kind;
    std::erase_if(name, [](char c) { return c < 'a' || c > 'z'; });
    line("name: live/" + name);
    line("about: " + quoted_text(kind + " " + subject));
    line("duration: " + time_text(std::max(lasts_s, 2 * (begins_s + live_.within_s))));
    line(total_memory() > simulated_memory_max ? "fidelity: fleet" : "fidelity: flow");
    write_rules();
    write_topology();
    write_guests();
    write_plan();
    return text_;
  }

 private:
  void line(const std::string& words) { text_ += words + "\n"; }
  static std::uint64_t memory_of(const ClusterGuest& guest) {
    return std::max(guest_page, (guest.memory.value + guest_page - 1) / guest_page * guest_page);
  }

  // Several hosts may have guests of one name.
  std::string key_of(const ClusterGuest& guest) const {
    const std::string name = guest.name;
    return named_.at(name) == 1 ? name : name + "@" + guest.host;
  }

  std::uint64_t total_memory() const {
    std::uint64_t all = 0;
    for (const auto& [uuid, bytes] : sizes_) all += bytes;
    return all;
  }

  void write_rules() {
    std::string rules;
    for (const api::v1::Rule& rule : live_.rules) rules += (rules.empty() ? "" : ", ") + quoted_text(rule.rule);
    if (!rules.empty() || live_.rollout) line("cluster: {rules: [" + rules + "]}");
  }

  // Each site has a switch, to which its hosts' lines go.
  std::string switch_of(const std::string& host) const {
    const std::string site = hosts_.at(host)->place.site;
    return site.empty() ? "network" : "network of " + site;
  }

  struct Line {
    double rate_bps = 0, rtt_s = 0, loss = 0;
    void learn(const node::ClusterPath& path) {
      const double rtt = to_seconds(path.rtt);
      rate_bps = std::max(rate_bps, static_cast<double>(path.rate.value));
      if (rtt > 0) rtt_s = rtt_s > 0 ? std::min(rtt_s, rtt) : rtt;
      if (const double lost = path.loss; lost <= lines_lose_most) loss = std::max(loss, lost);
    }
  };

  // `parts`: of its round trip, into how many lines of one way it falls.
  void write_line(const std::string& one, const std::string& other, const Line& its, double parts) {
    const bool known = its.rate_bps > 0;
    std::string words = "    - {between: [" + quoted_text(one) + ", " + quoted_text(other) +
                        "], rate: " + rate_text(known ? its.rate_bps * with_headers : assumed_rate_bps) +
                        ", delay: " + time_text((its.rtt_s > 0 ? its.rtt_s : assumed_rtt_s) / parts);
    if (its.loss > 0) words += ", loss: " + std::to_string(100 * its.loss) + "%";
    line(words + "}" + (known ? "" : "  # path not measured yet: the rate is assumed"));
  }

  void write_topology() {
    std::set<std::string> sites, switches;
    for (const auto& [name, host] : hosts_) {
      if (const std::string site = host->place.site; !site.empty()) sites.insert(site);
      switches.insert(switch_of(name));
    }
    const auto list = [](const std::set<std::string>& names) {
      std::string all;
      for (const std::string& name : names) all += (all.empty() ? "" : ", ") + quoted_text(name);
      return "[" + all + "]";
    };
    line("\ntopology:");
    if (!sites.empty()) line("  sites: " + list(sites));
    line("  hosts:");
    std::string hypervisor;
    for (const auto& [part, member] : {std::pair("setup", &Forecast::setup), {"switchover", &Forecast::switchover}})
      if (const double takes = hypervisors_take(member); takes > 0)
        hypervisor += std::string(", ") + part + ": " + time_text(takes);
    for (const auto& [name, host] : hosts_) {
      const node::HostPlace& place = host->place;
      std::string words =
          "    " + quoted_text(name) + ": {memory: " +
          bytes_text(std::max(guest_page, host->memory_free.value_or(Bytes(0)).value + guests_on_.at(name)));
      if (host->processors > 0U) words += ", cores: " + std::to_string(std::min(*host->processors, 1024U));
      if (!place.site.empty()) words += ", site: " + quoted_text(place.site);
      if (!place.rack.empty()) words += ", rack: " + quoted_text(place.rack);
      if (!place.has.empty())
        words += ", has: " + LiveJson(place.has).dump(-1, ' ', true, LiveJson::error_handler_t::replace);
      line(words + hypervisor + "}");
    }
    line("  switches: " + list(switches));
    line("  links:");
    std::map<std::string, Line> ports;
    std::map<std::pair<std::string, std::string>, Line> between;
    for (const node::ClusterPath& path : live_.state.paths) {
      const std::string from = path.from, to = path.to;
      if (!hosts_.contains(from) || !hosts_.contains(to)) continue;
      const std::string a = switch_of(from), b = switch_of(to);
      if (a != b) {
        between[std::minmax(a, b)].learn(path);
        continue;
      }
      ports[from].learn(path);
      ports[to].learn(path);
    }
    for (const auto& [name, host] : hosts_) write_line(name, switch_of(name), ports[name], 4);
    for (auto one = switches.begin(); one != switches.end(); ++one)
      for (auto other = std::next(one); other != switches.end(); ++other)
        write_line(*one, *other, between[{*one, *other}], 2);
  }

  void write_guests() {
    line("\nvms:");
    for (const ClusterGuest* guest : guests_) {
      const std::string uuid = guest->uuid;
      std::string words = "  " + quoted_text(key_of(*guest)) + ": {host: " + quoted_text(guest->host) +
                          ", memory: " + bytes_text(memory_of(*guest)) +
                          ", vcpus: " + std::to_string(std::clamp<std::uint64_t>(guest->vcpus, 1, 1024));
      if (key_of(*guest) != guest->name) words += ", name: " + quoted_text(guest->name);
      const LastMove* const last = last_move_of(*guest);
      const Forecast& forecast = forecast_of(uuid);
      const bool is_foretold = forecast.memory_shrinks_to.value_or(0) > 0;
      if (is_foretold)
        words +=
            ", content: " + content_text({forecast.memory_blank.value_or(0), forecast.memory_shrinks_to.value_or(0)});
      else if (last)
        words += ", content: " + content_text(last->holds);
      if (const auto writes = static_cast<double>(forecast.writes.value_or(BitRate(0)).value); writes >= 1) {
        // Where no move has shown it, that may be anywhere.
        const std::uint64_t again = last ? last->again / guest_page * guest_page : 0;
        words += ", dirty: {pattern: constant, rate: " + rate_text(writes) +
                 ", working_set: " + bytes_text(again > 0 ? std::min(again, memory_of(*guest)) : memory_of(*guest)) +
                 "}";
      }
      std::string assumed;
      if (!is_foretold && !last) assumed = "  # no similar guest has migrated yet: the content is assumed";
      if (!forecast.writes) assumed = "  # the dirty rate was not measured";
      line(words + "}" + (goes(uuid) ? assumed : ""));
    }
  }

  // An empty one where there is none.
  const Forecast& forecast_of(const std::string& uuid) const {
    static const Forecast none;
    const auto found = live_.forecasts.find(uuid);
    return found == live_.forecasts.end() ? none : found->second;
  }
  // Hosts of one cluster are alike in that, as a rule: the middle one of all that are known. 0: none is.
  double hypervisors_take(Duration Forecast::*member) const {
    std::vector<double> all;
    for (const auto& [uuid, forecast] : live_.forecasts) all.push_back(to_seconds(forecast.*member));
    std::ranges::sort(all);
    return all.empty() ? 0 : all[all.size() / 2];
  }
  // Its own, or that of a guest named alike.
  const LastMove* last_move_of(const ClusterGuest& guest) const {
    if (const auto own = last_moves_.find(guest.uuid); own != last_moves_.end()) return &own->second;
    const auto other = last_of_kind_.find(node::kind_of(guest.name));
    return other == last_of_kind_.end() || other->first.empty() ? nullptr : &other->second;
  }
  bool goes(const std::string& uuid) const {
    return std::ranges::any_of(live_.plan.moves, [&](const node::PlannedMove& move) { return move.uuid == uuid; });
  }

  void write_plan() {
    std::map<std::string, std::string> keys;
    for (const ClusterGuest* guest : guests_) keys[guest->uuid] = key_of(*guest);
    line("\nevents:");
    line("  - at: " + time_text(begins_s));
    if (auto request = live_.rollout) {
      if (const auto key = keys.find(request->trial_guest); key != keys.end()) request->trial_guest = key->second;
      const LiveJson event = rollout_event(*request);
      return line("    rollout: " + event.dump(-1, ' ', true, LiveJson::error_handler_t::replace) +
                  "  # the release is assumed");
    }
    line("    plan:");
    if (live_.within_s > 0) line("      by: " + time_text(live_.within_s + begins_s));
    line("      moves:");
    for (const node::PlannedMove& move : live_.plan.moves)
      if (const auto key = keys.find(move.uuid); key != keys.end())
        line("        - {vm: " + quoted_text(key->second) + ", to: " + quoted_text(move.to) +
             ", wave: " + std::to_string(std::max<std::uint64_t>(1, move.wave)) + "}");
  }

  const LiveCluster& live_;
  std::map<std::string, const node::HostFigures*> hosts_;
  std::map<std::string, std::uint64_t> guests_on_;  // their memory, by host
  std::vector<const ClusterGuest*> guests_;
  std::map<std::string, unsigned> named_;
  std::map<std::string, std::uint64_t> sizes_;  // by UUID
  std::map<std::string, LastMove> last_of_kind_;
  std::map<std::string, LastMove> last_moves_;  // likewise
  std::string text_;
};

}  // namespace

std::string scenario_of(const LiveCluster& live) { return ScenarioText(live).render(); }
std::string scenario_content(double zero, double compressed) { return content_text({zero, compressed}); }

}  // namespace dwcp::cli
