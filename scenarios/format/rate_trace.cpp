#include "scenarios/format/rate_trace.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <fstream>
#include <sstream>

#include "engine/base/plain_blanks.hpp"
#include "engine/base/plain_text.hpp"
#include "scenarios/format/iperf_trace.hpp"
#include "scenarios/format/number_table.hpp"
#include "scenarios/format/trace_columns.hpp"
#include "scenarios/format/trace_samples.hpp"

namespace dwcp::scenarios {
namespace {

// Mahimahi's packets, and the time over which their rate is taken.
constexpr std::uint64_t packet_bits = 1500 * 8;
constexpr std::uint64_t bin_ms = 100;

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view blanks = " \t\r";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

// One whole number a line, two lines at least. A line of any other kind: nothing.
std::optional<Result<RateTrace>> read_mahimahi(std::string_view text, BitRate least) {
  std::vector<std::uint64_t> bins;  // packets of each bin_ms
  std::uint64_t last = 0, packets = 0;
  std::optional<Failure> wrong;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view whole = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(whole.size() + 1, text.size()));
    const std::string_view line = without_blanks(whole.substr(0, whole.find('#')));
    if (line.empty()) continue;
    std::uint64_t at = 0;
    const auto [end, error] = std::from_chars(line.data(), line.data() + line.size(), at);
    if (error != std::errc{} || end != line.data() + line.size()) return std::nullopt;
    ++packets;
    if (wrong) continue;
    if (at < last) wrong = wrong_sample(number, "packet times must not decrease");
    if (at / bin_ms >= trace_samples_max)
      wrong = wrong_sample(number, "more than " + std::to_string(trace_samples_max * bin_ms / 1000) + " s");
    if (wrong) continue;
    last = at;
    bins.resize(std::max<std::size_t>(bins.size(), at / bin_ms + 1));
    ++bins[at / bin_ms];
  }
  if (packets < 2) return std::nullopt;
  if (wrong) return Result<RateTrace>(*wrong);
  // It begins anew with the last packet's time: the last bin is as long as what is left of it.
  if (bins.size() > 1 && last % bin_ms == 0) {
    bins[bins.size() - 2] += bins.back();
    bins.pop_back();
  }
  RateTrace trace;
  trace.time_said = trace.rate_said = true;
  trace.taken = "Mahimahi's packet times";
  for (std::size_t i = 0; i < bins.size(); ++i) {
    const std::uint64_t begin = i * bin_ms, end = i + 1 == bins.size() && last > begin ? last : begin + bin_ms;
    const BitRate rate(bins[i] * packet_bits * 1000 / std::max<std::uint64_t>(end - begin, 1));
    trace.samples.push_back({Duration(std::chrono::milliseconds(begin)), std::max(least, rate)});
  }
  return Result<RateTrace>(std::move(trace));
}

// Six numbers: time since the epoch, two of the position, the distance, bytes, and the milliseconds in which they came.
std::optional<Result<RateTrace>> read_hsdpa(std::string_view text, const TraceWishes& wishes) {
  constexpr std::size_t columns = 6;
  if (!wishes.rate_column.empty()) return std::nullopt;
  auto table = NumberTable::of(text, "expected six numbers, as in the previous lines");
  if (!table || !table->header().empty() || table->first().cells.size() != columns) return std::nullopt;
  TraceSamples samples(wishes);
  NumberReader numbers;
  for (const std::string& cell : table->first().cells)
    if (!numbers.read(cell)) return std::nullopt;
  double began_ms = 0, bytes = 0;
  while (true) {
    const auto row = table->next();
    if (!row) return Result<RateTrace>(row.error());
    if (row->line == 0) break;
    const auto came = numbers.read(row->cells[4]), lasted_ms = numbers.read(row->cells[5]);
    if (!came || !lasted_ms || !(*came >= 0 && *lasted_ms >= 0))
      return Result<RateTrace>(
          wrong_sample(row->line, "expected non-negative bytes in column 5 and milliseconds in column 6, got '" +
                                      row->cells[4] + "' and '" + row->cells[5] + "'"));
    bytes += *came;
    if (*lasted_ms == 0) continue;  // it belongs to the next
    if (auto added = samples.add(row->line, began_ms / 1e3, bytes * 8 / *lasted_ms / 1e3); !added)
      return Result<RateTrace>(added.error());
    began_ms += *lasted_ms;
    bytes = 0;
  }
  RateTrace trace{samples.take(), true, true, "bytes per interval in milliseconds"};
  if (trace.samples.empty()) return Result<RateTrace>(Failure(Errc::bad_value, "there is no sample"));
  return Result<RateTrace>(std::move(trace));
}

double median_of(std::vector<double> values) {
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::ranges::nth_element(values, middle);
  return *middle;
}

// Other lines may begin with a bracket: "[12:00:01] 5.3".
bool is_json(std::string_view text) {
  constexpr std::string_view any_blanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(any_blanks), text.size()));
  if (!text.starts_with('[')) return text.starts_with('{');
  const std::size_t next = text.find_first_not_of(any_blanks, 1);
  return next != std::string_view::npos && (text[next] == '{' || text[next] == ']');
}

}  // namespace

Result<RateTrace> read_rate_trace(std::string_view bytes, const TraceWishes& wishes) {
  const std::string text = with_plain_blanks(plain_text(bytes));
  if (is_json(text)) return read_iperf_trace(text, wishes.least);
  const bool has_times = wishes.every == Duration(0);
  if (has_times && wishes.rate_column.empty())
    if (auto packets = read_mahimahi(text, wishes.least)) return std::move(*packets);
  if (auto hsdpa = read_hsdpa(text, wishes)) return std::move(*hsdpa);
  return read_trace_columns(text, wishes);
}

// Steps of 100 s and more are taken for seconds where they are whole minutes, as measurements over hours have.
std::optional<std::string> doubts_about(const RateTrace& trace, BitRate line) {
  std::vector<double> steps, rates;
  for (std::size_t i = 0; i < trace.samples.size(); ++i) {
    if (i > 0) steps.push_back(to_seconds(trace.samples[i].at - trace.samples[i - 1].at));
    rates.push_back(static_cast<double>(trace.samples[i].rate.value) / 1e6);
  }
  const double step = steps.empty() ? 0 : median_of(steps), rate = median_of(rates);
  const double carries = static_cast<double>(line.value) / 1e6;
  const bool milliseconds = !trace.time_said && step >= 100 && std::fmod(step, 60) != 0;
  const bool kilobits = !trace.rate_said && rate > carries && (rate >= 1000 || rate > 10 * carries);
  if (!milliseconds && !kilobits) return std::nullopt;
  std::string question;
  if (milliseconds) question = "times are " + figure(step) + " apart: are they milliseconds?";
  if (kilobits)
    question += (milliseconds ? " And rates" : "rates") + (" are about " + figure(rate)) + " on a link of " +
                to_string(line) + ": are they kbit/s?";
  const std::string told = std::string(milliseconds ? "ms" : "s") + " " + (kilobits ? "kbit/s" : "Mbit/s");
  return question + " If so, add the header line '" + told + "'; otherwise add 's Mbit/s'";
}

Result<std::vector<RateSample>> parse_rate_trace(std::string_view text) {
  auto trace = read_rate_trace(text);
  if (!trace) return trace.error();
  return std::move(trace->samples);
}

Result<RateTrace> load_rate_trace(const std::filesystem::path& file, std::optional<BitRate> line) {
  std::ifstream in(file, std::ios::binary);
  std::ostringstream text;
  // An empty file is read, too: inserting nothing is no failure of reading.
  if (!in || (in.peek() != std::ifstream::traits_type::eof() && !(text << in.rdbuf())) || in.bad())
    return Failure(Errc::storage_failed, "'" + file.string() + "' cannot be read");
  auto trace = read_rate_trace(text.view());
  if (!trace) return Failure(Errc::bad_value, "'" + file.string() + "', " + trace.error().detail);
  if (line)
    if (const auto doubts = doubts_about(*trace, *line))
      return Failure(Errc::bad_value, "'" + file.string() + "': " + *doubts);
  return trace;
}

Duration length_of(const std::vector<RateSample>& trace) {
  const Duration last =
      trace.size() > 1 ? trace.back().at - trace[trace.size() - 2].at : Duration(std::chrono::seconds(1));
  return trace.back().at + last;
}

}  // namespace dwcp::scenarios
