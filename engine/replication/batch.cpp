#include "engine/replication/batch.hpp"

#include <algorithm>
#include "engine/hde/decoder.hpp"
#include "engine/hde/encoder.hpp"

namespace dwcp::replication {
namespace {

struct BlockSink final : hde::PageSink {
  void page(const hde::PageKey& key, Version, ByteSpan content) override {
    blocks[key.index.value * block_size] = content;
  }
  void zero(const hde::PageKey& key, Version) override { blocks[key.index.value * block_size] = {}; }

  std::map<std::uint64_t, ByteSpan> blocks;  // by offset
};

}  // namespace

Task<Slice> DiskView::read(std::vector<Extent> extents) const {
  std::uint64_t total = 0, present = 0;
  for (Extent& extent : extents) {
    total += extent.length;
    extent.length = std::min(extent.end(), layout.size.value) - std::min(extent.offset, layout.size.value);
    present += extent.length;
  }
  std::erase_if(extents, [](const Extent& extent) { return extent.length == 0; });
  const auto contents = std::make_shared<ByteVector>(present);
  if (present > 0) co_await disks->read(index, std::move(extents), contents);
  contents->resize(total);
  co_return Slice(contents, *contents);
}

Task<Batch> encode_batch(platform::Compute& compute, DiskLayout disk, std::vector<Extent> extents, Slice contents) {
  Batch batch{disk.name};
  std::function<WorkList()> job = [&] {
    std::vector<hde::PageIn> pages;
    for (const Extent& extent : extents)
      for (std::uint64_t at = extent.offset; at < std::min(extent.end(), disk.size.value); at += block_size)
        pages.push_back({{0, PageIndex(at / block_size)},
                         Version(1),
                         contents.bytes().subspan(pages.size() * block_size, block_size)});
    hde::Encoder encoder({.delta_cache_budget = Bytes(0), .retention_budget = Bytes(0), .history = hde::History::once});
    hde::Encoded encoded = hde::Encoder::encode(encoder.plan(contents, pages), hde::Codec::zstd3);
    batch.payload.reserve(encoded.size.value);
    for (const Slice& part : encoded.payload)
      batch.payload.insert(batch.payload.end(), part.bytes().begin(), part.bytes().end());
    return std::move(encoded.work);
  };
  co_await compute.run("replicate", std::move(job));
  co_return batch;
}

Task<Batch> read_batch(platform::Compute& compute, DiskView disk, std::vector<Extent> extents) {
  Slice contents = co_await disk.read(extents);
  co_return co_await encode_batch(compute, disk.layout, std::move(extents), std::move(contents));
}

Result<std::vector<DiskWrite>> decode_batch(Slice payload, Bytes disk_size, WorkList& work) {
  Failure damaged(Errc::checksum_mismatch, "a batch of replicated blocks is damaged");
  hde::Decoder decoder({.history = hde::History::once});
  auto unpacked = decoder.unpack(std::move(payload));
  if (!unpacked || unpacked->pages() > batch_blocks ||
      !decoder.declare_block(0, round_up(disk_size.value, block_size) / block_size))
    return damaged;
  work = unpacked->work();
  BlockSink sink;
  hde::NoBases no_bases;
  const auto report = decoder.apply(std::move(*unpacked), sink, no_bases);
  if (!report || !report->rejected.empty()) return damaged;

  const auto memory = std::make_shared<ByteVector>();
  memory->reserve(sink.blocks.size() * block_size);  // so the slices stay valid
  std::vector<DiskWrite> writes;
  for (const auto& [offset, content] : sink.blocks) {
    if (writes.empty() || writes.back().extent.end() != offset || writes.back().data.empty() != content.empty())
      writes.push_back({{offset, 0}, {}});
    DiskWrite& write = writes.back();
    const std::uint64_t length = std::min(block_size, disk_size.value - offset);
    write.extent.length += length;
    if (content.empty()) continue;
    memory->insert(memory->end(), content.data(), content.data() + length);
    write.data = Slice(memory, ByteSpan(*memory).last(write.extent.length));
  }
  return writes;
}

Task<std::vector<DiskWrite>> decode_batch(platform::Compute& compute, Batch batch, Bytes disk_size) {
  std::vector<DiskWrite> writes;
  std::function<WorkList()> job = [&] {
    WorkList work;
    writes = decode_batch(Slice::adopt(std::move(batch.payload)), disk_size, work).value();
    return work;
  };
  co_await compute.run("replicate", std::move(job));
  co_return writes;
}

}  // namespace dwcp::replication
