#include "engine/migration/memory_sample.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <numbers>

#include "engine/hde/codec.hpp"

namespace dwcp::migration {
namespace {

constexpr std::uint64_t sampled_one_in = 8, runs_most = 256, runs_least = 16;
constexpr std::size_t changed_least = 3;  // pages
constexpr Bytes thorough_from = MiB(2);
constexpr double of_nine_in_ten = 1.645, at_least_unseen = 1.36;  // of a Poisson distribution: 0 seen, 3 may be

bool is_blank(ByteSpan page) {
  return page.front() == std::byte{0} && std::memcmp(page.data(), page.data() + 1, page.size() - 1) == 0;
}

// As on lines that are slow enough for bytes to matter. A small sample is too far off for the codec to.
hde::Codec codec_for(std::size_t size) { return size >= thorough_from.value ? hde::Codec::zstd9 : hde::Codec::zstd3; }

double packed_size(hde::Codec codec, const ByteVector& bytes) {
  return bytes.empty() ? 0 : static_cast<double>(hde::compressed_size(codec, bytes).value);
}

// From the spread of the runs' own sizes. One more run, which does not shrink, stands for what the sample has missed.
double sampling_error(const MemorySample& sample, std::size_t runs) {
  double sum = 1, squares = 1;
  for (std::size_t i = 0; i < runs; ++i) {
    const ByteSpan run(&sample.before[i * MemorySample::run.value], MemorySample::run.value);
    const double share =
        static_cast<double>(hde::compressed_size(hde::Codec::zstd1, run).value) / MemorySample::run.value;
    sum += share;
    squares += share * share;
  }
  const auto count = static_cast<double>(runs + 1);
  const double mean = sum / count;
  return of_nine_in_ten * std::sqrt(std::max(0.0, squares / count - mean * mean) / count) / mean;
}

// Each page that was written travels as what has changed of it, or whole.
void take_changes(const MemorySample& sample, MemoryHolds& holds) {
  ByteVector pages, changes;
  holds.compared = static_cast<unsigned>(std::min(sample.before.size(), sample.after.size()) / MemorySample::run.value);
  const std::size_t both = holds.compared * MemorySample::run.value;
  for (std::size_t at = 0; at < both; at += page_size.value) {
    const ByteSpan before(&sample.before[at], page_size.value), after(&sample.after[at], page_size.value);
    if (std::ranges::equal(before, after)) continue;
    pages.insert(pages.end(), after.begin(), after.end());
    for (std::size_t i = 0; i < after.size(); ++i) changes.push_back(before[i] == after[i] ? std::byte{0} : after[i]);
  }
  if (pages.empty()) return;
  holds.written = static_cast<double>(pages.size()) / static_cast<double>(both);
  if (pages.size() < changed_least * page_size.value) return;
  const hde::Codec codec = codec_for(pages.size());
  holds.again = std::min(packed_size(codec, pages), packed_size(codec, changes)) / static_cast<double>(pages.size());
}

}  // namespace

unsigned MemorySample::runs_of(Bytes memory) {
  const std::uint64_t all = memory.value / run.value;
  return static_cast<unsigned>(std::min(all, std::clamp(all / sampled_one_in, runs_least, runs_most)));
}

// Multiples of the golden section leave no large gap (the three-distance theorem).
Bytes MemorySample::place_of(unsigned number, Bytes memory) {
  const double share = std::fmod(0.5 + number * std::numbers::phi, 1.0);
  return run * static_cast<std::uint64_t>(share * static_cast<double>(memory.value / run.value));
}

std::optional<MemoryHolds> holds_of(const MemorySample& sample) {
  const std::size_t runs = sample.before.size() / MemorySample::run.value, size = runs * MemorySample::run.value;
  if (runs < runs_least) return {};
  ByteVector contents;
  for (std::size_t at = 0; at < size; at += page_size.value)
    if (const ByteSpan page(&sample.before[at], page_size.value); !is_blank(page))
      contents.insert(contents.end(), page.begin(), page.end());
  MemoryHolds holds;
  holds.blank = 1 - static_cast<double>(contents.size()) / static_cast<double>(size);
  // As if half a run that was missed did not shrink at all.
  holds.shrinks =
      std::max(packed_size(codec_for(size), contents) / static_cast<double>(size), 0.5 / static_cast<double>(runs));
  holds.off = 1 + sampling_error(sample, runs);
  take_changes(sample, holds);
  return holds;
}

GuestWrites writes_by_sample(double changed, Bytes stands_for, Duration lasts) {
  const auto rate = [&](double places) {
    const double bytes = std::max(0.0, places) * static_cast<double>(stands_for.value);
    return rate_of(Bytes(static_cast<std::uint64_t>(bytes)), lasts);
  };
  return {.rate = rate(changed),
          .least = rate(changed - of_nine_in_ten * std::sqrt(changed)),
          .most = rate(changed + at_least_unseen + of_nine_in_ten * std::sqrt(changed + 1))};
}

WorkList work_for(const MemorySample& sample) {
  return {hde::compress_work(codec_for(sample.before.size()), sample.before.size()),
          hde::compress_work(hde::Codec::zstd1, sample.before.size())};
}

}  // namespace dwcp::migration
