#include "engine/migration/wire/extent_chunks.hpp"

#include <algorithm>
#include "engine/migration/page_sample.hpp"
#include "engine/migration/pipes/pipe_chunks.hpp"
#include "engine/migration/source/pipeline/sender_limits.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::migration {
namespace {

// Of one page that is looked up: its key and address, and its key's and proof's cost in plain hashes.
constexpr Bytes lookup_query_size{12};
constexpr std::uint64_t lookup_hashes = 4;

Bytes scaled(Bytes of_sample, const ExtentPart& part) { return of_sample * part.pages / part.sample->pages(); }

void add_scaled(WorkList& sum, const WorkList& of_sample, const ExtentPart& part) {
  for (const Work& work : of_sample) {
    auto same =
        std::ranges::find_if(sum, [&](const Work& one) { return one.kind == work.kind && one.level == work.level; });
    if (same == sum.end()) same = sum.insert(same, {work.kind, work.level, Bytes(0)});
    same->input += scaled(work.input, part);
  }
}

// Rounds cumulatively, so that the classes add up to the part's pages.
void add_scaled(hde::ClassStats& sum, const hde::ClassStats& of_sample, const ExtentPart& part) {
  std::uint64_t seen = 0, assigned = 0;
  for (std::size_t i = 0; i < hde::page_class_count; ++i) {
    seen += of_sample.by_class[i].pages;
    const std::uint64_t pages = (seen * part.pages + part.sample->pages() / 2) / part.sample->pages() - assigned;
    assigned += pages;
    sum.by_class[i].pages += pages;
    sum.by_class[i].in += page_size * pages;
    sum.by_class[i].out += scaled(of_sample.by_class[i].out, part);
  }
  sum.overhead += scaled(of_sample.overhead, part);
  sum.matched += scaled(of_sample.matched, part);
}

// The simulator runs equal parts of a job in parallel, as separate batches would run.
WorkList in_batches(WorkList work, Bytes memory) {
  constexpr std::uint64_t parts_max = 16;  // a chunk lists at most 255 items of work
  const std::uint64_t count =
      std::clamp<std::uint64_t>((memory + bulk_batch / 2).value / bulk_batch.value, 1, parts_max);
  for (Work& item : work) item.input = item.input / count;
  WorkList parts;
  for (std::uint64_t part = 0; part < count; ++part) parts.insert(parts.end(), work.begin(), work.end());
  return parts;
}

hde::Encoded encode_extents(const Batch& batch, hde::Codec codec, bool windowed) {
  hde::Encoded result;
  result.id = batch.id;
  ExtentWork there;
  Bytes given{0};
  for (const ExtentPart& part : batch.extents) {
    const PageSample::Encoding& sample = part.sample->encoding(codec, windowed, part.as_delta);
    add_scaled(result.stats, sample.encoded.stats, part);
    add_scaled(result.work, sample.encoded.work, part);
    add_scaled(there.unpack, sample.unpack, part);
    add_scaled(there.apply, sample.apply, part);
    result.whole_in += scaled(sample.encoded.whole_in, part);
    result.whole_out += scaled(sample.encoded.whole_out, part);
    given += scaled(Bytes(sample.encoded.whole.size()), part);
  }
  if (const Bytes on_disk = page_size * batch.extents_on_disk; on_disk > Bytes(0)) {
    result.stats[hde::PageClass::disk] = {batch.extents_on_disk, on_disk, lookup_query_size * batch.extents_on_disk};
    result.work.push_back({WorkKind::hash, 0, on_disk * lookup_hashes});
    there.unpack.push_back({WorkKind::hash, 0, on_disk * lookup_hashes});
    there.apply.push_back({WorkKind::copy, 0, on_disk});
  }
  result.work = in_batches(std::move(result.work), batch.memory());
  there.unpack = in_batches(std::move(there.unpack), batch.memory());
  FieldWriter out;
  for (const WorkList* list : {&there.unpack, &there.apply}) {
    out.put(static_cast<std::uint8_t>(list->size()));
    for (const Work& work : *list)
      out.put(static_cast<std::uint8_t>(work.kind)).put(static_cast<std::uint32_t>(work.input.value));
  }
  const Bytes header(out.size());
  result.size = std::max(header, result.stats.bytes_out());
  result.payload = {Slice::adopt(out.take()), platform::filler(result.size - header)};
  result.whole = platform::filler(given);
  return result;
}

}  // namespace

PlannedBatch plan_extents(const Batch& batch, bool windowed) {
  PlannedBatch planned{.id = batch.id, .sample = batch.extents.front().sample};
  for (const ExtentPart& part : batch.extents) {
    const PageSample::Encoding& sample = part.sample->encoding(hde::Codec::zstd1, windowed, part.as_delta);
    planned.in_full += scaled(sample.in_full, part);
    planned.searched += scaled(sample.searched, part);
    planned.matched += scaled(sample.matched, part);
  }
  planned.encode = [batch, windowed](hde::Codec codec) { return encode_extents(batch, codec, windowed); };
  return planned;
}

ExtentWork parse_extent_chunk(ByteSpan chunk) {
  FieldReader in(chunk);
  ExtentWork work;
  for (WorkList* list : {&work.unpack, &work.apply})
    for (auto count = in.get<std::uint8_t>(); count > 0; --count) {
      const auto kind = static_cast<WorkKind>(in.get<std::uint8_t>());
      list->push_back({kind, 0, Bytes(in.get<std::uint32_t>())});
      if (!in.ok() || kind > WorkKind::zstd_decode)
        throw Error(Errc::protocol_error, "a chunk of extents is malformed");
    }
  return work;
}

WorkList in_segments(Work work) {
  const std::uint64_t count = std::max<std::uint64_t>(1, work.input.value / PipePiece::size_max.value);
  work.input = work.input / count;
  WorkList parts(count, work);
  return parts;
}

}  // namespace dwcp::migration
