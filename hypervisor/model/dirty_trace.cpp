#include "hypervisor/model/dirty_trace.hpp"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <sstream>

#include "engine/base/plain_blanks.hpp"
#include "engine/base/plain_text.hpp"

namespace dwcp::model {
namespace {

constexpr double trace_seconds_max = 1e6;

// Whole minutes are taken for seconds, as samples over days have them.
bool looks_like_milliseconds(std::vector<double> times) {
  std::ranges::sort(times);
  times.erase(std::unique(times.begin(), times.end()), times.end());
  std::vector<double> steps;
  for (std::size_t i = 1; i < times.size(); ++i) steps.push_back(times[i] - times[i - 1]);
  if (steps.empty()) return false;
  const auto middle = steps.begin() + static_cast<std::ptrdiff_t>(steps.size() / 2);
  std::ranges::nth_element(steps, middle);
  return *middle >= 100 && std::fmod(*middle, 60) != 0;
}

// Of a calendar: seconds, milliseconds, microseconds or nanoseconds since 1970.
double unit_since_1970(double time) { return time < 1e11 ? 1 : time < 1e14 ? 1e-3 : time < 1e17 ? 1e-6 : 1e-9; }

}  // namespace

Result<DirtyTrace> DirtyTrace::parse(std::string_view bytes) {
  const std::string text = with_plain_blanks(plain_text(bytes));
  TraceLines lines(text);
  DirtyTrace trace;
  std::vector<double> times;
  std::size_t first_line = 0;
  double origin = 0, unit = 1;
  while (true) {
    auto next = lines.next();
    if (!next) return next.error();
    if (!*next) break;
    TraceLines::Line& line = **next;
    if (first_line == 0) {
      first_line = line.number;
      unit = lines.unit().value_or(1);
      if (line.time * unit > trace_seconds_max && line.time >= 1e9) {
        origin = line.time;
        unit = unit_since_1970(origin);
      }
    }
    const double seconds = (line.time - origin) * unit;
    if (!(seconds >= 0 && seconds <= trace_seconds_max))
      return wrong_trace_line(line.number, "expected seconds from 0 to 1000000");
    if (auto added = trace.add_interval(line.number, Duration(std::llround(seconds * 1e9))); !added)
      return added.error();
    times.push_back(line.time);
    if (auto added = trace.add_pages(line); !added) return added.error();
  }
  if (trace.pages_.empty()) return Failure(Errc::bad_value, "no page was ever written");
  if (!lines.unit() && origin == 0 && looks_like_milliseconds(times))
    return wrong_trace_line(first_line,
                            "times are at least 100 s apart: are they milliseconds? Start the file with the line 'ms "
                            "pages' for milliseconds or 's pages' for seconds");
  trace.end_intervals();
  return trace;
}

// Lines of one time, or almost, belong together: tracers write one for each page.
Result<void> DirtyTrace::add_interval(std::size_t line, Duration at) {
  if (!intervals_.empty()) {
    const Duration before = intervals_.back().until;
    if (at < before) return wrong_trace_line(line, "times must not decrease");
    if (at < before + interval_min) return {};
  }
  if (intervals_.size() == intervals_max)
    return wrong_trace_line(line, "more than " + std::to_string(intervals_max) + " intervals");
  intervals_.push_back({at, pages_.size()});
  return {};
}

Result<void> DirtyTrace::add_pages(TraceLines::Line& line) {
  for (std::string_view word = take_page_word(line); !word.empty(); word = take_page_word(line)) {
    const auto range = read_page_range(word);
    if (!range || range->first > page_number_max || range->more > page_number_max - range->first)
      return wrong_trace_line(line.number, "expected pages as numbers below 2^31 or FIRST+MORE");
    if (range->more >= pages_max || pages_.size() + range->more + 1 > pages_max)
      return wrong_trace_line(line.number, "more than " + std::to_string(pages_max) + " pages in total");
    for (std::uint64_t i = 0; i <= range->more; ++i) pages_.push_back(static_cast<std::uint32_t>(range->first + i));
  }
  return {};
}

// Until here each has the time of its line. That is its end; but of a trace whose first is 0 they are the begins, and
// the last interval is as long as the one before.
void DirtyTrace::end_intervals() {
  if (intervals_.front().until >= interval_min) return;
  const std::size_t count = intervals_.size();
  const Duration last = intervals_.back().until;
  const Duration length = count > 1 ? last - intervals_[count - 2].until : Duration(std::chrono::seconds(1));
  for (std::size_t i = 0; i + 1 < count; ++i) intervals_[i].until = intervals_[i + 1].until;
  intervals_.back().until = last + length;
}

Result<DirtyTrace> DirtyTrace::load(const std::filesystem::path& file) {
  if (!std::filesystem::exists(file)) return Failure(Errc::not_found, "'" + file.string() + "' does not exist");
  std::ifstream in(file, std::ios::binary);
  std::ostringstream text;
  // An empty file is read, too: inserting nothing is no failure of reading.
  if (!in || (in.peek() != std::ifstream::traits_type::eof() && !(text << in.rdbuf())) || in.bad())
    return Failure(Errc::storage_failed, "'" + file.string() + "' cannot be read");
  auto trace = parse(text.view());
  if (!trace) return Failure(Errc::bad_value, "'" + file.string() + "', " + trace.error().detail);
  return trace;
}

std::uint64_t DirtyTrace::written_by(Duration guest_time) const {
  const auto times = static_cast<std::uint64_t>(guest_time / length());
  const Duration within = guest_time % length();
  const auto interval = std::ranges::upper_bound(intervals_, within, {}, &Interval::until);
  const bool first = interval == intervals_.begin(), last = std::next(interval) == intervals_.end();
  const Duration begin = first ? Duration(0) : std::prev(interval)->until;
  const std::uint64_t here = (last ? pages_.size() : std::next(interval)->pages_before) - interval->pages_before;
  const double share =
      static_cast<double>((within - begin).count()) / static_cast<double>((interval->until - begin).count());
  return times * pages_.size() + interval->pages_before + static_cast<std::uint64_t>(static_cast<double>(here) * share);
}

}  // namespace dwcp::model
