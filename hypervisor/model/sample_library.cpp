#include "hypervisor/model/sample_library.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

namespace dwcp::model {
namespace {

constexpr std::size_t first_pass_sample = 500, image_sample = 992, rewritten_sample = 100;  // pages
constexpr std::size_t image_run = 4;  // adjacent pages compress together
constexpr double negligible_share = 0.01;

// Two steps per doubling.
double coarse(double value) { return value > 0 ? std::exp2(std::round(2 * std::log2(value)) / 2) : 0; }

// A low-discrepancy sequence in three dimensions (Kronecker's, with the powers of the root of x^4 = x + 1): small
// samples get the right shares, which random draws would not.
double spread(std::size_t index, std::size_t dimension) {
  constexpr std::array steps{0.8191725134, 0.6710436067, 0.5497004779};
  return std::fmod(0.5 + static_cast<double>(index) * steps.at(dimension), 1.0);
}

// What a guest wrote before its migration.
struct WriteHistory {
  double share = 0;                // of the pages, that are in the working set
  double mean = 0;                 // writes to each of those
  double exponent = 0, pages = 1;  // of Zipf's distribution

  std::uint32_t version(std::size_t index) const {
    const double place = spread(index, 1);
    if (place >= share) return 0;
    // The sum over all ranks, by the midpoint rule.
    const double power = 1 - exponent;
    const double sum = std::abs(power) < 1e-9 ? std::log(2 * pages + 1)
                                              : (std::pow(pages + 0.5, power) - std::pow(0.5, power)) / power;
    const double expected = std::min(mean * pages * std::pow(1 + place / share * pages, -exponent) / sum, 200.0);
    std::uint32_t count = 0;  // a quantile of Poisson's distribution
    for (double term = std::exp(-expected), left = spread(index, 2) - term; left > 0 && term > 0; left -= term)
      term *= expected / ++count;
    return count;
  }
};

Frame sample_frame(const Blueprint& guest, std::size_t index, std::size_t count, Frame previous) {
  if (!guest.config().image.empty())
    return Frame((index - index % image_run) * guest.ram_frames() / count + index % image_run);
  const ContentProfile& shares = guest.config().content;
  const double place = spread(index, 0) * (shares.zero + shares.repetitive + shares.low_entropy + shares.random);
  const auto wanted = static_cast<ContentClass>((place >= shares.zero) + (place >= shares.zero + shares.repetitive) +
                                                (place >= shares.zero + shares.repetitive + shares.low_entropy));
  Frame frame = previous + Frame(1);
  const auto fits = [&] { return guest.content().class_of(frame) == wanted && !guest.content().is_cached(frame); };
  for (int tries = 0; tries < 10'000 && !fits(); ++tries) ++frame;
  return frame;
}

migration::PageSample make_sample(const Blueprint& guest, const WriteHistory& history, unsigned writes) {
  const std::size_t count = writes > 0                     ? rewritten_sample
                            : guest.config().image.empty() ? first_pass_sample
                                                           : image_sample;
  ByteVector pages(count * page_size.value), bases(writes > 0 ? pages.size() : 0);
  Frame frame(0);
  for (std::size_t i = 0; i < count; ++i) {
    frame = sample_frame(guest, i, count, frame);
    const std::uint32_t version = history.version(i);
    guest.content().generate(frame, version + writes, PageBytes(&pages[i * page_size.value], page_size.value));
    if (writes > 0) guest.content().generate(frame, version, PageBytes(&bases[i * page_size.value], page_size.value));
  }
  return {std::move(pages), std::move(bases)};
}

}  // namespace

migration::PageSample& SampleLibrary::find_cached(const Blueprint& guest) {
  if (cached_) return *cached_;
  ByteVector pages(rewritten_sample * page_size.value);
  Frame frame(0);
  for (std::size_t at = 0; at < pages.size(); at += page_size.value, ++frame) {
    for (int tries = 0; tries < 10'000 && !guest.content().is_cached(frame); ++tries) ++frame;
    guest.content().generate(frame, 0, PageBytes(&pages[at], page_size.value));
  }
  return cached_.emplace(std::move(pages), ByteVector());
}

migration::PageSample& SampleLibrary::find(const Blueprint& guest, Duration uptime, unsigned writes) {
  const GuestConfig& config = guest.config();
  const DirtyProfile& dirty = config.dirty;
  const double working_set = static_cast<double>(std::clamp(dirty.working_set, page_size, config.memory).value);
  const double saturated = std::ceil(1 / config.changed);  // writes that replace a whole page
  WriteHistory history;
  if (dirty.pattern != DirtyPattern::none && !dirty.trace) {
    history.share = writes > 0 ? 1 : coarse(working_set / static_cast<double>(config.memory.value));
    history.mean =
        coarse(std::min(to_seconds(uptime) * static_cast<double>(dirty.rate.value) / 8 / working_set, 100 * saturated));
    if (writes > 0) history.mean = std::bit_floor(static_cast<unsigned>(history.mean));
    if (dirty.pattern == DirtyPattern::zipf) {
      history.exponent = dirty.exponent;
      history.pages = static_cast<double>(std::bit_ceil(static_cast<std::uint64_t>(working_set) / page_size.value));
    }
    if (history.share * std::min(history.mean, 1.0) < negligible_share) history = {};
  }
  writes = static_cast<unsigned>(std::min(std::round(coarse(writes)), saturated));
  const WriteMix mix = config.writes.value_or(WriteMix());
  const std::pair<const void*, std::vector<double>> key(
      config.image.bytes().data(), {config.content.zero, config.content.repetitive, config.content.random,
                                    config.changed, mix.text, mix.counters, mix.random, mix.freed, history.share,
                                    history.mean, history.exponent, history.pages, static_cast<double>(writes)});
  auto found = samples_.find(key);
  if (found == samples_.end()) found = samples_.emplace(key, make_sample(guest, history, writes)).first;
  return found->second;
}

}  // namespace dwcp::model
