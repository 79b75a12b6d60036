#include "engine/migration/page_sample.hpp"

#include <algorithm>
#include "engine/hde/base_cache.hpp"
#include "engine/hde/codec.hpp"

namespace dwcp::migration {
namespace {

constexpr Bytes sample_budget = MiB(16), trial_sample = KiB(256);

class DiscardingSink final : public hde::PageSink {
  void page(const hde::PageKey&, Version, ByteSpan) override {}
  void zero(const hde::PageKey&, Version) override {}
};

std::vector<hde::PageIn> split_pages(const Slice& input, Version version) {
  std::vector<hde::PageIn> pages;
  for (std::size_t at = 0; at < input.size(); at += page_size.value) {
    const ByteSpan page = input.bytes().subspan(at, page_size.value);
    const bool zero = std::ranges::all_of(page, [](std::byte byte) { return byte == std::byte{0}; });
    pages.push_back({{0, PageIndex(pages.size())}, version, zero ? ByteSpan() : page});
  }
  return pages;
}

Bytes by_cached_ratio(std::map<hde::Codec, double>& cache, hde::Codec codec, ByteSpan sample, Bytes size) {
  const auto [ratio, is_new] = cache.try_emplace(codec, 1);
  if (is_new && !sample.empty() && codec != hde::Codec::none)
    ratio->second = static_cast<double>(hde::compressed_size(codec, sample).value) / static_cast<double>(sample.size());
  return Bytes(static_cast<std::uint64_t>(ratio->second * static_cast<double>(size.value)));
}

}  // namespace

PageSample::PageSample(ByteVector pages, ByteVector bases)
    : pages_(Slice::adopt(std::move(pages))), bases_(Slice::adopt(std::move(bases))) {
  for (const hde::PageIn& page : split_pages(pages_, Version(1)))
    content_.insert(content_.end(), page.content.begin(), page.content.end());
}

Bytes PageSample::compressed_size(hde::Codec codec, Bytes content) {
  return by_cached_ratio(ratios_, codec, content_, content);
}

Bytes PageSample::trial_size(hde::Codec codec, Bytes content) {
  const ByteSpan given = encoding(hde::Codec::zstd1, false, false).encoded.whole.bytes();
  return by_cached_ratio(trial_ratios_, codec, given.first(std::min(given.size(), trial_sample.value)), content);
}

const PageSample::Encoding& PageSample::encoding(hde::Codec codec, bool windowed, bool as_delta) {
  const std::tuple key(codec, windowed, as_delta);
  auto found = encodings_.find(key);
  if (found == encodings_.end()) found = encodings_.emplace(key, encode(codec, windowed, as_delta)).first;
  return found->second;
}

PageSample::Encoding PageSample::encode(hde::Codec codec, bool windowed, bool as_delta) const {
  hde::Encoder encoder({.delta_cache_budget = sample_budget, .window_budget = sample_budget});
  hde::Decoder decoder({.window_budget = sample_budget});
  decoder.declare_block(0, pages()).value();
  DiscardingSink sink;
  hde::BaseCache cache(sample_budget, sink);
  const auto send = [&](const Slice& input, Version version, hde::Codec with) {
    hde::Plan plan = encoder.plan(input, split_pages(input, version), windowed);
    Encoding result{{}, plan.in_full(), plan.searched(), plan.matched(), {}, {}};
    result.encoded = hde::Encoder::encode(std::move(plan), with);
    FieldWriter payload;
    for (const Slice& part : std::exchange(result.encoded.payload, {})) payload.put_bytes(part.bytes());
    hde::Unpacked unpacked = decoder.unpack(Slice::adopt(payload.take())).value();
    if (!unpacked.complete()) decoder.complete(unpacked).value();
    result.unpack = unpacked.work();
    result.apply = decoder.apply(std::move(unpacked), cache, cache).value().work;
    encoder.acknowledge(result.encoded.id);
    return result;
  };
  if (as_delta && !bases_.empty()) send(bases_, Version(1), hde::Codec::lz4);
  return send(pages_, Version(2), codec);
}

}  // namespace dwcp::migration
