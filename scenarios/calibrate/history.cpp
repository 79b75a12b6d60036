#include "scenarios/calibrate/history.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "engine/base/plain_text.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::calibration {
namespace {

using nlohmann::json;

constexpr unsigned assumed_cores = 8;
constexpr double assumed_port_bps = 10e9, lan_rtt_s = 0.002;
constexpr double link_loss_max =
    0.01;  // more is taken for the migration's own congestion, which the replay causes again
constexpr double time_max_s = 7 * 24 * 3600;
constexpr int nesting_max = 4;
constexpr std::ptrdiff_t history_values_max = 5'000'000;

const json& field(const json& object, const char* key) {
  static const json absent;
  const auto found = object.find(key);
  return found == object.end() ? absent : *found;
}

std::string text_field(const json& object, const char* key) {
  const json& value = field(object, key);
  return value.is_string() ? value.get<std::string>() : "";
}

double number_field(const json& object, const char* key) {
  const json& value = field(object, key);
  return value.is_number() ? std::clamp(value.get<double>(), 0.0, 1e15) : 0;
}

struct Record {
  PastMigration migration;
  std::string began, ended;  // RFC 3339 in UTC, which sorts as text; empty in a bare report
  std::string obstacle;      // why it cannot be replayed
  bool rate_is_least = false, writes_known = true;
};

// The text of mode::Detector::reason(), such as "hybrid: 23.0 ms, at least 125 Mbit/s, 0.1 % lost".
void read_path(const std::string& path, Record& record) {
  PastMigration& migration = record.migration;
  std::istringstream parts(path.substr(path.find(':') + 1));
  for (std::string part; std::getline(parts >> std::ws, part, ',');) {
    const auto strip = [&](std::string_view prefix) {
      const bool found = part.starts_with(prefix);
      if (found) part.erase(0, prefix.size());
      return found;
    };
    strip("as configured; measured ");
    if (strip("at least ")) record.rate_is_least = true;
    if (const auto rtt = parse_duration(part)) migration.rtt_s = to_seconds(*rtt);
    if (const auto rate = parse_bit_rate(part)) migration.rate_bps = static_cast<double>(rate->value);
    double percent = 0;
    if (part.ends_with(" lost")) std::from_chars(part.data(), part.data() + part.size(), percent);
    if (percent > 0 && percent / 100 <= link_loss_max) migration.loss = percent / 100;
  }
}

void read_encoded_guest(const json& report, double sent, bool has_disk, PastMigration& migration) {
  const auto sum = [&](const char* key, std::initializer_list<const char*> classes) {
    double bytes = 0;
    for (const char* name : classes) bytes += number_field(field(field(report, "classes"), name), key);
    return bytes;
  };
  const double whole = sum("bytes_in", {"raw", "lz4", "zstd"}), whole_sent = sum("bytes_out", {"raw", "lz4", "zstd"});
  migration.filled = std::clamp(1 - sum("bytes_in", {"zero"}) / migration.memory_bytes, 0.0, 1.0);
  if (whole > 0) migration.compressed = std::min(1.0, whole_sent / whole);
  if (has_disk)
    migration.disk_bytes = std::max(0.0, sent - whole_sent - sum("bytes_out", {"delta", "disk", "overhead"}));
  const double rewritten = number_field(report, "bytes_guest") - migration.memory_bytes;
  if (rewritten <= 0) return;
  migration.dirty_bps = std::max(migration.dirty_bps, 8 * rewritten / migration.measured.transfer_s);
  migration.working_set_bytes = std::min(rewritten, migration.memory_bytes);
  const double saved = sum("bytes_in", {"unchanged", "delta"}) - sum("bytes_out", {"delta"});
  migration.changed = std::clamp(1 - saved / rewritten, 0.01, 1.0);
}

// The agent does not see the pages of a hypervisor's own stream, so all that it sent counts as incompressible.
void read_opaque_guest(const json& report, double sent, bool has_disk, PastMigration& migration) {
  if (has_disk)
    migration.disk_bytes = std::max(sent - migration.memory_bytes, std::min(number_field(report, "disk_bytes"), sent));
  const double memory_sent = sent - migration.disk_bytes;
  migration.working_set_bytes =
      std::min({migration.dirty_bps / 8 * migration.measured.transfer_s, memory_sent / 2, migration.memory_bytes});
  migration.filled = std::min(1.0, (memory_sent - migration.working_set_bytes) / migration.memory_bytes);
}

std::string obstacle_of(const json& report, const PastMigration& migration) {
  if (text_field(report, "outcome") != "completed") return "did not complete";
  if (field(report, "staging").is_object()) return "was staged";
  if (field(report, "direct") == true) return "used the direct path";
  if (number_field(report, "bandwidth_max_bps") > 0) return "had a bandwidth limit";
  if (field(report, "forced_stop") == true || number_field(report, "switchovers_abandoned") > 0)
    return "had a forced or repeated switchover";
  for (const char* key :
       {"total_time_s", "downtime_s", "bytes_memory", "bytes_wire", "bytes_acknowledged", "goodput_bps"})
    if (number_field(report, key) < 1e-6) return std::string("no positive number in '") + key + "'";
  const Timing& time = migration.measured;
  if (time.total_s > time_max_s || time.transfer_s < 1e-6 || std::max(time.transfer_s, time.downtime_s) > time.total_s)
    return "implausible times";
  if (migration.movement != "pre-copy" && migration.movement != "carried" && migration.movement != "post-copy")
    return "unknown 'movement'";
  return migration.rtt_s > 0 && migration.rtt_s < time.total_s ? "" : "the path was not measured";
}

Record read_record(const json& entry) {
  const json& report = entry.contains("report") ? entry["report"] : entry;
  const json& route = report.is_object() ? report : entry;
  Record record;
  record.began = text_field(entry, "began_at");
  record.ended = text_field(entry, "ended_at");
  PastMigration& migration = record.migration;
  migration.vm = text_field(report, "vm");
  migration.from = text_field(route, "from");
  migration.to = text_field(route, "to");
  migration.movement = text_field(report, "movement");
  const double goodput = std::max(1.0, number_field(report, "goodput_bps"));
  migration.measured = {number_field(report, "total_time_s"), number_field(report, "downtime_s"),
                        8 * number_field(report, "bytes_acknowledged") / goodput};
  read_path(text_field(report, "path"), record);
  record.obstacle = obstacle_of(report, migration);
  if (!record.obstacle.empty()) return record;
  if (migration.rate_bps == 0) record.rate_is_least = true;
  migration.tls = text_field(report, "security").starts_with("TLS");
  migration.downtime_max_s = std::min(time_max_s, number_field(field(report, "forecast"), "downtime_max_s"));
  migration.memory_bytes = number_field(report, "bytes_memory");
  migration.dirty_bps = number_field(report, "dirty_rate_bps");
  const double sent = std::max(0.0, number_field(report, "bytes_wire") - number_field(report, "bytes_resent"));
  migration.rate_bps = std::max({migration.rate_bps, goodput, 8 * sent / migration.measured.total_s});
  const bool has_disk = field(entry, "copy_storage") == true || number_field(report, "disk_bytes") > 0;
  const bool encoded = migration.movement == "pre-copy";
  (encoded ? read_encoded_guest : read_opaque_guest)(report, sent, has_disk, migration);
  record.writes_known = encoded || report.contains("dirty_rate_bps");
  return record;
}

bool overlap(const Record& a, const Record& b) {
  if (a.began.empty() || b.began.empty() || a.ended <= b.began || (!b.ended.empty() && b.ended <= a.began))
    return false;
  const auto involves = [&](const std::string& host) { return host == b.migration.from || host == b.migration.to; };
  return &a != &b && (involves(a.migration.from) || involves(a.migration.to));
}

class HistoryReader {
 public:
  explicit HistoryReader(const HistoryOptions& options) : options_(options) {}

  // Any number of JSON values, as `>>` in a shell collects them.
  void read(const HistoryFile& file) {
    file_ = file.name;
    const std::string text = plain_text(file.bytes);
    // A parsed value takes many times the memory of its text.
    if (std::ranges::count_if(text, [](char c) { return c == ',' || c == '[' || c == '{'; }) > history_values_max)
      reject("there are more than " + std::to_string(history_values_max) + " values");
    std::istringstream stream(text);
    do {
      json value;
      try {
        stream >> value;
      } catch (const json::exception&) {
        stream.clear();
        const auto line =
            1 + std::count(text.begin(), text.begin() + std::max<std::streamoff>(0, stream.tellg()), '\n');
        reject("line " + std::to_string(line) + " is not valid JSON");
      }
      collect(value, 0);
    } while (!(stream >> std::ws).eof());
  }

  History select() {
    // An earlier snapshot may show a migration as running.
    for (auto& [id, record] : unfinished_)
      if (!ended_ids_.contains(id)) records_.push_back(std::move(record));
    std::ranges::stable_sort(records_, {}, &Record::began);
    History history;
    for (auto record = records_.rbegin(); record != records_.rend(); ++record) {
      if (!is_selected(record->migration.from) || !is_selected(record->migration.to))
        ++notes_["skipped: on other hosts than those of --host"];
      else if (!record->obstacle.empty())
        ++notes_["skipped: " + record->obstacle];
      else if (history.migrations.size() == options_.last)
        ++notes_["skipped: older than the last " + std::to_string(options_.last) + " (--last)"];
      else if (std::ranges::any_of(records_, [&](const Record& other) { return overlap(*record, other); }))
        ++notes_["skipped: shared a host with a concurrent migration"];
      else
        history.migrations.push_back(completed(*record));
    }
    std::ranges::reverse(history.migrations);
    for (const auto& [note, count] : notes_)
      history.notes.push_back(std::to_string(count) + (count == 1 ? " migration " : " migrations ") + note);
    return history;
  }

 private:
  struct KnownHost {
    unsigned cores = 0;
    double port_bps = 0;
  };

  [[noreturn]] void reject(const std::string& cause) const {
    throw Error(Errc::bad_value,
                printable(file_) + ": " + cause +
                    "; expected the output of `dwcp status --cluster --json` or `dwcp migrate --json`");
  }

  void collect(const json& value, int depth) {
    if (depth < nesting_max && value.is_array()) {
      for (const json& item : value) collect(item, depth + 1);
    } else if (depth < nesting_max && field(value, "migrations").is_array()) {
      for (const json& host : field(value, "hosts"))
        if (const double cores = number_field(host, "processors"); cores >= 1)
          hosts_[text_field(host, "name")] = {static_cast<unsigned>(std::min(cores, 1024.0)),
                                              number_field(host, "port_bps")};
      collect(value["migrations"], depth + 1);
    } else if (value.contains("to") && (value.contains("outcome") || value.contains("state"))) {
      add(value);
    } else {
      reject(std::string("found a JSON ") + value.type_name() + " that is not a migration");
    }
  }

  void add(const json& entry) {
    Record record = read_record(entry);
    const std::string id = text_field(entry, "id");
    if (!id.empty() && record.ended.empty()) {
      unfinished_[id] = std::move(record);
    } else {
      ended_ids_.insert(id);
      // A bare report has no ID, but its duration is exact to the nanosecond.
      const auto [known, is_new] =
          index_.try_emplace({record.migration.vm, record.migration.measured.total_s}, records_.size());
      if (is_new)
        records_.push_back(std::move(record));
      else if (!record.began.empty())
        records_[known->second] = std::move(record);
    }
    if (records_.size() + unfinished_.size() > history_records_max)
      throw Error(Errc::bad_value, printable(file_) + ": more than " + std::to_string(history_records_max) +
                                       " migrations in all; pass only recent ones");
  }

  bool is_selected(const std::string& host) const {
    return options_.hosts.empty() || std::ranges::contains(options_.hosts, host);
  }

  PastMigration completed(const Record& record) {
    PastMigration migration = record.migration;
    const KnownHost source = hosts_[migration.from], destination = hosts_[migration.to];
    migration.source_cores = options_.cores.value_or(source.cores > 0 ? source.cores : assumed_cores);
    migration.destination_cores = options_.cores.value_or(destination.cores > 0 ? destination.cores : assumed_cores);
    if (!options_.cores && std::min(source.cores, destination.cores) == 0)
      ++notes_["replayed with " + std::to_string(assumed_cores) + " cores per host (--cores)"];
    if (!record.writes_known) ++notes_["replayed with an idle guest: the report has no dirty rate"];
    if (!record.rate_is_least || migration.rtt_s > lan_rtt_s) return migration;
    const double port = options_.port_rate ? static_cast<double>(options_.port_rate->value)
                                           : std::min(source.port_bps, destination.port_bps);
    if (port == 0) ++notes_["did not fill a LAN link, assumed to carry at least 10 Gbit/s (--port-rate)"];
    migration.rate_bps = std::max(migration.rate_bps, payload_share * (port > 0 ? port : assumed_port_bps));
    return migration;
  }

  const HistoryOptions& options_;
  std::string file_;
  std::vector<Record> records_;
  std::map<std::pair<std::string, double>, std::size_t> index_;
  std::map<std::string, Record> unfinished_;
  std::set<std::string> ended_ids_;
  std::map<std::string, KnownHost> hosts_;
  std::map<std::string, unsigned> notes_;
};

}  // namespace

History read_history(const std::vector<HistoryFile>& files, const HistoryOptions& options) {
  HistoryReader reader(options);
  for (const HistoryFile& file : files) reader.read(file);
  return reader.select();
}

}  // namespace dwcp::calibration
