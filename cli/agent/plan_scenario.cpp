#include "cli/agent/plan_scenario.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <vector>

#include "engine/base/units.hpp"
#include "engine/node/forecasts/past_moves.hpp"

namespace dwcp::cli {
namespace {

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
std::string text_at(const LiveJson& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}
std::uint64_t whole_at(const LiveJson& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_number_integer() && *found >= 0 ? found->get<std::uint64_t>() : 0;
}
double number_at(const LiveJson& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_number() ? found->get<double>() : 0;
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
std::optional<LastMove> seen_in(const LiveJson& migration, std::uint64_t memory) {
  const auto report = migration.find("report");
  if (report == migration.end() || !report->is_object() || !report->contains("classes")) return {};
  double zero = 0, all = 0, made = 0;
  for (const auto& [name, bytes] : report->at("classes").items()) {
    if (name != "zero" && name != "raw" && name != "lz4" && name != "zstd") continue;
    if (name == "zero") zero = number_at(bytes, "bytes_in");
    all += number_at(bytes, "bytes_in");
    made += number_at(bytes, "bytes_out");
  }
  if (all <= 0) return {};
  LastMove move{text_at(migration, "guest"), text_at(migration, "ended_at"), {zero / all, made / all}};
  const std::uint64_t read = whole_at(*report, "bytes_guest"), rounds = whole_at(*report, "rounds");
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

class ScenarioText {
 public:
  explicit ScenarioText(const LiveCluster& live) : live_(live) {
    for (const LiveJson& host : live.state.at("hosts")) {
      const std::string name = text_at(host, "name");
      hosts_[name] = &host;
      guests_on_[name] = 0;
    }
    for (const LiveJson& guest : live.state.at("guests")) {
      if (text_at(guest, "state") == "off" || !hosts_.contains(text_at(guest, "host"))) continue;
      guests_.push_back(&guest);
      sizes_[text_at(guest, "uuid")] = memory_of(guest);
      guests_on_[text_at(guest, "host")] += memory_of(guest);
      ++named_[text_at(guest, "name")];
    }
    for (const LiveJson& migration : live.state.value("migrations", LiveJson::array())) {
      const auto size = sizes_.find(text_at(migration, "uuid"));
      const auto shown = size == sizes_.end() ? std::nullopt : seen_in(migration, size->second);
      if (!shown) continue;
      for (LastMove* last : {&last_moves_[size->first], &last_of_kind_[node::kind_of(shown->guest)]})
        if (shown->ended_at >= last->ended_at) *last = *shown;
    }
  }

  std::string render() {
    const std::string subject = text_at(live_.plan, "subject"), kind = text_at(live_.plan, "kind");
    line("# " + LiveJson(kind + " " + subject).dump(-1, ' ', true, LiveJson::error_handler_t::replace) +
         " as it was planned at " + text_at(live_.plan, "asked_at") + ". Simulate it with dwcp run.");
    if (const std::string forecast = text_at(live_.plan, "forecast"); !forecast.empty())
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
  static std::uint64_t memory_of(const LiveJson& guest) {
    return std::max(guest_page, (whole_at(guest, "memory_bytes") + guest_page - 1) / guest_page * guest_page);
  }

  // Several hosts may have guests of one name.
  std::string key_of(const LiveJson& guest) const {
    const std::string name = text_at(guest, "name");
    return named_.at(name) == 1 ? name : name + "@" + text_at(guest, "host");
  }

  std::uint64_t total_memory() const {
    std::uint64_t all = 0;
    for (const auto& [uuid, bytes] : sizes_) all += bytes;
    return all;
  }

  void write_rules() {
    std::string rules;
    for (const LiveJson& rule : live_.rules) rules += (rules.empty() ? "" : ", ") + quoted_text(text_at(rule, "rule"));
    if (!rules.empty() || live_.plan.contains("rollout")) line("cluster: {rules: [" + rules + "]}");
  }

  // Each site has a switch, to which its hosts' lines go.
  std::string switch_of(const std::string& host) const {
    const std::string site = text_at(*hosts_.at(host), "site");
    return site.empty() ? "network" : "network of " + site;
  }

  struct Line {
    double rate_bps = 0, rtt_s = 0, loss = 0;
    void learn(const LiveJson& path) {
      const double rtt = number_at(path, "rtt_s");
      rate_bps = std::max(rate_bps, number_at(path, "rate_bps"));
      if (rtt > 0) rtt_s = rtt_s > 0 ? std::min(rtt_s, rtt) : rtt;
      if (const double lost = number_at(path, "loss"); lost <= lines_lose_most) loss = std::max(loss, lost);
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
      if (const std::string site = text_at(*host, "site"); !site.empty()) sites.insert(site);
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
    for (const std::string part : {"setup", "switchover"})
      if (const double takes = hypervisors_take((part + "_s").c_str()); takes > 0)
        hypervisor += ", " + part + ": " + time_text(takes);
    for (const auto& [name, host] : hosts_) {
      std::string words = "    " + quoted_text(name) + ": {memory: " +
                          bytes_text(std::max(guest_page, whole_at(*host, "memory_free_bytes") + guests_on_.at(name)));
      if (const auto cores = whole_at(*host, "processors"); cores > 0)
        words += ", cores: " + std::to_string(std::min<std::uint64_t>(cores, 1024));
      for (const char* place : {"site", "rack"})
        if (const std::string its = text_at(*host, place); !its.empty())
          words += std::string(", ") + place + ": " + quoted_text(its);
      if (const auto has = host->find("has"); has != host->end() && has->is_array() && !has->empty())
        words += ", has: " + has->dump(-1, ' ', true, LiveJson::error_handler_t::replace);
      line(words + hypervisor + "}");
    }
    line("  switches: " + list(switches));
    line("  links:");
    std::map<std::string, Line> ports;
    std::map<std::pair<std::string, std::string>, Line> between;
    for (const LiveJson& path : live_.state.at("paths")) {
      const std::string from = text_at(path, "from"), to = text_at(path, "to");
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
    for (const LiveJson* guest : guests_) {
      const std::string uuid = text_at(*guest, "uuid");
      std::string words = "  " + quoted_text(key_of(*guest)) + ": {host: " + quoted_text(text_at(*guest, "host")) +
                          ", memory: " + bytes_text(memory_of(*guest)) +
                          ", vcpus: " + std::to_string(std::clamp<std::uint64_t>(whole_at(*guest, "vcpus"), 1, 1024));
      if (key_of(*guest) != text_at(*guest, "name")) words += ", name: " + quoted_text(text_at(*guest, "name"));
      const LastMove* const last = last_move_of(*guest);
      const LiveJson& forecast = forecast_of(uuid);
      const bool is_foretold = number_at(forecast, "memory_shrinks_to") > 0;
      if (is_foretold)
        words += ", content: " +
                 content_text({number_at(forecast, "memory_blank"), number_at(forecast, "memory_shrinks_to")});
      else if (last)
        words += ", content: " + content_text(last->holds);
      if (const double writes = number_at(forecast, "writes_bps"); writes >= 1) {
        // Where no move has shown it, that may be anywhere.
        const std::uint64_t again = last ? last->again / guest_page * guest_page : 0;
        words += ", dirty: {pattern: constant, rate: " + rate_text(writes) +
                 ", working_set: " + bytes_text(again > 0 ? std::min(again, memory_of(*guest)) : memory_of(*guest)) +
                 "}";
      }
      std::string assumed;
      if (!is_foretold && !last) assumed = "  # no similar guest has migrated yet: the content is assumed";
      if (!forecast.value("writes_bps", LiveJson()).is_number()) assumed = "  # the dirty rate was not measured";
      line(words + "}" + (goes(uuid) ? assumed : ""));
    }
  }

  // An empty one where there is none.
  const LiveJson& forecast_of(const std::string& uuid) const {
    static const LiveJson none = LiveJson::object();
    const auto found = live_.forecasts.find(uuid);
    return found == live_.forecasts.end() || !found->second.is_object() ? none : found->second;
  }
  // Hosts of one cluster are alike in that, as a rule: the middle one of all that are known. 0: none is.
  double hypervisors_take(const char* key) const {
    std::vector<double> all;
    for (const auto& [uuid, forecast] : live_.forecasts) all.push_back(number_at(forecast, key));
    std::ranges::sort(all);
    return all.empty() ? 0 : all[all.size() / 2];
  }
  // Its own, or that of a guest named alike.
  const LastMove* last_move_of(const LiveJson& guest) const {
    if (const auto own = last_moves_.find(text_at(guest, "uuid")); own != last_moves_.end()) return &own->second;
    const auto other = last_of_kind_.find(node::kind_of(text_at(guest, "name")));
    return other == last_of_kind_.end() || other->first.empty() ? nullptr : &other->second;
  }
  bool goes(const std::string& uuid) const {
    return std::ranges::any_of(live_.plan.at("moves"),
                               [&](const LiveJson& move) { return text_at(move, "uuid") == uuid; });
  }

  void write_plan() {
    std::map<std::string, std::string> keys;
    for (const LiveJson* guest : guests_) keys[text_at(*guest, "uuid")] = key_of(*guest);
    line("\nevents:");
    line("  - at: " + time_text(begins_s));
    if (LiveJson event = live_.plan.value("rollout", LiveJson()); !event.is_null()) {
      if (const auto key = keys.find(text_at(event, "trial_vm")); key != keys.end()) event["trial_vm"] = key->second;
      return line("    rollout: " + event.dump(-1, ' ', true, LiveJson::error_handler_t::replace) +
                  "  # the release is assumed");
    }
    line("    plan:");
    if (live_.within_s > 0) line("      by: " + time_text(live_.within_s + begins_s));
    line("      moves:");
    for (const LiveJson& move : live_.plan.at("moves"))
      if (const auto key = keys.find(text_at(move, "uuid")); key != keys.end())
        line("        - {vm: " + quoted_text(key->second) + ", to: " + quoted_text(text_at(move, "to")) +
             ", wave: " + std::to_string(std::max<std::uint64_t>(1, whole_at(move, "wave"))) + "}");
  }

  const LiveCluster& live_;
  std::map<std::string, const LiveJson*> hosts_;
  std::map<std::string, std::uint64_t> guests_on_;  // their memory, by host
  std::vector<const LiveJson*> guests_;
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
