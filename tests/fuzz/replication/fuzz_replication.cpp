// libFuzzer target: any bytes as a replication message, a replica index or a batch.
#include "engine/hde/encoder.hpp"
#include "engine/replication/replica_files.hpp"
#include "engine/replication/zero_ranges.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::replication {
namespace {

template <class T>
void check_round_trip(ByteSpan bytes) {
  const auto value = deserialize<T>(bytes);
  if (value && serialize(deserialize<T>(serialize(*value)).value()) != serialize(*value)) std::abort();
}

void check_batch(ByteSpan bytes) {
  const Bytes disk_size(3 * block_size + 512);
  WorkList work;
  const auto writes = decode_batch(Slice::copy_of(bytes), disk_size, work);
  if (!writes) return;
  std::uint64_t end = 0;
  for (const DiskWrite& write : *writes) {
    if (write.extent.offset < std::exchange(end, write.extent.end()) || end > disk_size.value) std::abort();
    if (!write.data.empty() && write.data.size() != write.extent.length) std::abort();
  }
}

void check_zero_ranges(ByteSpan bytes) {
  const Manifest manifest{VmId("web"), "uuid", {{"vda", GiB(1)}}};
  try {
    for (const Extent& extent : parse_zero_ranges(bytes, manifest).extents)
      if (extent.offset > GiB(1).value || extent.length > GiB(1).value - extent.offset) std::abort();
  } catch (const Error& error) {
    if (error.code() != Errc::protocol_error) std::abort();
  }
}

std::vector<ByteVector> examples() {
  const Slice block = Slice::adopt(ByteVector(block_size, std::byte{7}));
  const std::vector<hde::PageIn> pages{{{0, PageIndex(2)}, Version(1), block.bytes()},
                                       {{0, PageIndex(3)}, Version(1), block.bytes()}};
  hde::Encoder encoder({.history = hde::History::once});
  FieldWriter batch;
  for (const Slice& part : hde::Encoder::encode(encoder.plan(block, pages), hde::Codec::lz4).payload)
    batch.put_bytes(part.bytes());
  return {batch.take(), serialize(ZeroRanges{"vda", {{0, block_size}}}),
          serialize(Manifest{VmId("web"), "uuid", {{"vda", GiB(1), "raw"}}}), encode_index({"uuid"})};
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const ByteSpan bytes = std::as_bytes(std::span(data, size));
  check_round_trip<Manifest>(bytes);
  check_round_trip<ReplicaHead>(bytes);
  check_round_trip<DigestWindow>(bytes);
  if (const auto index = decode_index(bytes);
      index && encode_index(decode_index(encode_index(*index)).value()) != encode_index(*index))
    std::abort();
  check_batch(bytes);
  check_zero_ranges(bytes);
  return 0;
}

}  // namespace dwcp::replication
