// Measured or made up: what a link carried, second by second.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "engine/base/error.hpp"
#include "engine/base/units.hpp"

namespace dwcp::scenarios {

struct RateSample {
  Duration at{0};  // since the trace's begin
  BitRate rate{0};
  friend bool operator==(const RateSample&, const RateSample&) = default;
};
static_assert(std::has_unique_object_representations_v<RateSample>);  // its bytes are hashed

// Where a trace says that nothing went through, so much does: a link always has a rate.
constexpr BitRate traced_rate_min{10'000};
constexpr std::size_t trace_samples_max = 1'000'000;

struct RateTrace {
  std::vector<RateSample> samples;  // ascending, one at least
  // Whether the file says in what its times and rates are; else they were taken for seconds and Mbit/s.
  bool time_said = false, rate_said = false;
  std::string taken = {};          // how it was read, in words: "seconds and Mbit/s"
  std::size_t left_out = 0;        // lines without a value
  std::size_t first_left_out = 0;  // the number of the first such line
};

// What a file does not say of itself, or says wrongly.
struct TraceWishes {
  std::string time_column = {}, rate_column = {};  // by name, or by number from 1
  double time_scale = 0, rate_scale = 0;           // to seconds, to bit/s; 0: as the file says
  Duration every{0};                               // of values without times; 0: they must have some
  BitRate least = traced_rate_min;                 // what is less is taken for that
  bool same_times = false;                         // values of one time are their mean, and no error
};

// What people have:
//   seconds and Mbit/s in each line, apart by blanks, semicolons or commas, also with a header that names other units
//     or more columns (number_table.hpp); times may be those of a calendar (calendar_times.hpp)
//   Mahimahi's: a line for each packet of 1500 bytes, with the millisecond at which it may pass
//   six columns of the HSDPA and 4G logs (Riiser et al., van der Hooft et al.): the fifth has the bytes, the sixth the
//     milliseconds in which they came
//   iperf3's JSON (--json, --json-stream)
// Errors: bad_value, naming the line; a trace has a sample at least.
Result<RateTrace> read_rate_trace(std::string_view text, const TraceWishes& wishes = {});
// What makes it look as if times were milliseconds, or rates kbit/s, on a line of that rate, as a question with what to
// write in the file; nothing where it says what they are, or all is plausible.
std::optional<std::string> doubts_about(const RateTrace& trace, BitRate line);

// The samples of these.
Result<std::vector<RateSample>> parse_rate_trace(std::string_view text);
// Errors: storage_failed and those above, naming the file. With the rate of its line doubts are errors, too.
Result<RateTrace> load_rate_trace(const std::filesystem::path& file, std::optional<BitRate> line = {});
// When it begins anew: after the last sample has lasted as long as the one before it (or a second).
Duration length_of(const std::vector<RateSample>& trace);

}  // namespace dwcp::scenarios
