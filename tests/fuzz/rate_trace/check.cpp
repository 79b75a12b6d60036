#include "tests/fuzz/rate_trace/check.hpp"

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "engine/base/plain_text.hpp"
#include "scenarios/format/rate_trace.hpp"
#include "tests/fuzz/trace_text.hpp"
#include "tests/paths.hpp"

namespace dwcp::fuzz {
namespace {

using scenarios::RateSample;
using scenarios::traced_rate_min;

using Samples = std::vector<RateSample>;

// Up to here a time in nanoseconds survives being written as seconds and read as a double.
constexpr Duration exact_until{std::int64_t{1} << 50};

std::string as_text_file(const Samples& samples) {
  std::string text;
  for (const RateSample& sample : samples) {
    char line[80];
    std::snprintf(line, sizeof line, "%.9f %.6f\n", static_cast<double>(sample.at.count()) / 1e9,
                  static_cast<double>(sample.rate.value) / 1e6);
    text += line;
  }
  return text;
}

// A few packet times can describe a million samples, which take too long to write and parse for one input.
Samples thinned(const Samples& samples) {
  Samples few;
  for (std::size_t i = 0; i < samples.size(); i += 1 + samples.size() / 4096) few.push_back(samples[i]);
  return few;
}

std::string check_samples(const Samples& samples) {
  if (samples.empty() || samples.size() > scenarios::trace_samples_max)
    return std::to_string(samples.size()) + " samples";
  for (std::size_t i = 0; i < samples.size(); ++i) {
    if (samples[i].at < Duration(0)) return "a time before the begin";
    if (i > 0 && samples[i].at <= samples[i - 1].at) return "times that do not ascend";
    if (samples[i].rate < traced_rate_min) return "a rate below the least, " + to_string(samples[i].rate);
  }
  if (scenarios::length_of(samples) <= samples.back().at) return "a last sample that does not last";
  return {};
}

}  // namespace

std::string check_rate_trace(ByteSpan bytes) {
  const std::string text = plain_text(as_text(bytes));
  const auto samples = scenarios::parse_rate_trace(as_text(bytes));
  const auto blanked = scenarios::parse_rate_trace(with_other_blanks(text));
  if (samples.has_value() != blanked.has_value()) return "blanks decide whether it is taken";
  if (!samples) {
    const std::string& why = samples.error().detail;
    return names_the_line(why, text, "there is no sample") ? "" : "refused without its line: '" + why + "'";
  }
  if (*samples != *blanked) return "blanks make a difference";
  if (std::string wrong = check_samples(*samples); !wrong.empty()) return wrong;
  if (samples->back().at > exact_until) return {};
  const Samples written = thinned(*samples);
  const auto again = scenarios::parse_rate_trace(as_text_file(written));
  return again && *again == written ? "" : "the round trip changes the trace";
}

std::vector<ByteVector> rate_trace_examples() {
  constexpr std::size_t lines_max = 20;
  std::vector<std::string> texts{
      "0 1\n0.5 0\r\n\n1e0\t1e7\n",
      "3 1",
      "  0.0\t 2.29  \n1.01 0\n99999999.5 0.000001",
      "0\n0\n3\n105\n230\n",
      "t;Mbit/s\r\n0;1,5\r\n1;2,25\r\n",
      "ms,kbit/s\n0,800\n1000,900\n",
      "2024-01-31 23:59:59 1.5\n2024-02-01 00:00:00 2.25\n",
      "Time,Mbps\n1/31/2024 11:59:59 PM,1.5\n2/1/2024 12:00:00 AM,2.25\n",
      "Timestamp,Net,DL_bitrate,RTT\n2019.12.16_13.40.04,A,1500,-\n2019.12.16_13.40.05,A,-,\n",
      "1289406399 549692 59.851754 10.781778 248069 1008\n1289406400 550772 59.8 10.7 191698 1080\n",
      R"({"intervals": [{"sum": {"start": 0, "bits_per_second": 1e6}}]})"};
  for (const char* name : {"dsl-evening.log", "train-4g.log"}) {
    std::ifstream file(std::filesystem::path(source_path("scenarios/common/traces")) / name);
    std::string line, text;
    for (std::size_t number = 0; number < lines_max && std::getline(file, line); ++number) text += line + "\n";
    if (text.empty()) std::abort();
    texts.push_back(text);
  }
  std::vector<ByteVector> all;
  for (const std::string& text : texts) all.emplace_back(as_bytes(text).begin(), as_bytes(text).end());
  return all;
}

}  // namespace dwcp::fuzz
