// libFuzzer target: any bytes as a segment of the content cache, or as a replication lookup.
#include "engine/replication/cache_lookup.hpp"
#include "engine/replication/fields.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::cache {
namespace {

void check_segment(ByteSpan bytes) {
  ByteVector head(bytes.begin(), bytes.end());
  head.resize(blocks_offset);
  const auto segment = parse_segment(head, bytes.size() * block_size);
  if (segment && segment->names.size() > segment_blocks) std::abort();
}

void check_lookup(ByteSpan bytes) {
  replication::Lookup lookup;
  try {
    lookup = replication::parse_lookup(bytes, {VmId("web"), "uuid", {{"vda", MiB(2)}}});
  } catch (const Error&) {
    return;
  }
  for (const replication::Extent& extent : lookup.extents)
    if (extent.offset > MiB(2).value || extent.end() > MiB(2).value) std::abort();
  FieldWriter out;
  put_query(out, lookup.query);
  if (!as_text(bytes).ends_with(as_text(out.take()))) std::abort();
}

std::vector<ByteVector> examples() {
  FieldWriter lookup;
  lookup.put_bytes(replication::serialize(std::string("vda"), std::uint16_t{1}, block_size, std::uint16_t{3}));
  put_query(lookup, {{7, 0, 9}});
  return {lookup.take(), segment_header("cluster")};
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_segment(std::as_bytes(std::span(data, size)));
  check_lookup(std::as_bytes(std::span(data, size)));
  return 0;
}

}  // namespace dwcp::cache
