#include "scenarios/format/iperf_trace.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

namespace dwcp::scenarios {
namespace {

using IperfJson = nlohmann::json;

constexpr double iperf_seconds_max = 1e8, iperf_bits_max = 1e13;

std::string at_line(std::size_t line) { return "line " + std::to_string(line) + ": "; }

std::size_t line_of(const std::string& text, std::size_t byte) {
  const auto end = text.begin() + static_cast<std::ptrdiff_t>(std::min(byte, text.size()));
  return static_cast<std::size_t>(std::count(text.begin(), end, '\n')) + 1;
}

// The sum over an interval's streams; nothing where it is none.
const IperfJson* sum_of(const IperfJson& interval) {
  if (!interval.is_object()) return nullptr;
  const auto sum = interval.find("sum");
  const bool whole = sum != interval.end() && sum->is_object() && sum->contains("start") &&
                     (*sum)["start"].is_number() && sum->contains("bits_per_second") &&
                     (*sum)["bits_per_second"].is_number();
  return whole ? &*sum : nullptr;
}

}  // namespace

Result<RateTrace> read_iperf_trace(const std::string& text, BitRate least) {
  const auto wrong = [](std::size_t line, const std::string& what) {
    return Failure(Errc::bad_value, at_line(line) + what);
  };
  IperfJson intervals = IperfJson::array();
  std::size_t begin = 0;
  try {
    // One document, or one in each line.
    const std::size_t first = std::min(text.find_first_not_of(" \t\n"), text.size());
    const std::size_t first_end = std::min(text.find('\n', first), text.size());
    if (text.substr(first, first_end - first).find("\"event\"") == std::string::npos) {
      const IperfJson whole = IperfJson::parse(text);
      if (!whole.is_object() || !whole.contains("intervals") || !whole["intervals"].is_array())
        return wrong(1, "JSON without 'intervals'; expected the output of iperf3 --json");
      intervals = whole["intervals"];
    } else {
      for (std::size_t end = 0; begin < text.size(); begin = end + 1) {
        end = std::min(text.find('\n', begin), text.size());
        const std::string line = text.substr(begin, end - begin);
        if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
        const IperfJson event = IperfJson::parse(line);
        if (event.is_object() && event.value("event", IperfJson()) == "interval" && event.contains("data"))
          intervals.push_back(event["data"]);
      }
    }
  } catch (const IperfJson::parse_error& error) {
    return wrong(line_of(text, begin + (error.byte > 0 ? error.byte - 1 : 0)), "invalid JSON");
  } catch (const IperfJson::out_of_range& error) {
    return wrong(line_of(text, begin), std::string("the JSON from here on has too large a number: ") + error.what());
  }
  RateTrace trace{{}, true, true, "iperf3 measurements"};
  double usual = 0;  // seconds of the first interval
  for (const IperfJson& interval : intervals) {
    const IperfJson* const sum = sum_of(interval);
    if (!sum) return wrong(1, "an interval without a 'sum' that has 'start' and 'bits_per_second'");
    if (sum->contains("omitted") && (*sum)["omitted"] == true) continue;
    const double lasted =
        sum->contains("seconds") && (*sum)["seconds"].is_number() ? (*sum)["seconds"].get<double>() : 0;
    if (usual == 0) usual = lasted;
    if (&interval == &intervals.back() && lasted < usual / 2) continue;
    const double start = (*sum)["start"].get<double>(), rate = (*sum)["bits_per_second"].get<double>();
    const bool ascends =
        trace.samples.empty() ||
        Duration(std::llround(std::clamp(start, 0.0, iperf_seconds_max) * 1e9)) > trace.samples.back().at;
    if (!(start >= 0 && start <= iperf_seconds_max && rate >= 0 && rate <= iperf_bits_max) || !ascends)
      return wrong(1, "expected intervals with ascending 'start' and rates from 0 to 10 Tbit/s");
    if (trace.samples.size() == trace_samples_max)
      return wrong(1, "more than " + std::to_string(trace_samples_max) + " samples");
    trace.samples.push_back({Duration(std::llround(start * 1e9)),
                             std::max(least, BitRate(static_cast<std::uint64_t>(std::llround(rate))))});
  }
  if (trace.samples.empty()) return Failure(Errc::bad_value, "there is no sample");
  return trace;
}

}  // namespace dwcp::scenarios
