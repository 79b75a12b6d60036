// What a bucket or its server returns, and the files and URLs that name it.
#include "agent/buckets/credentials.hpp"
#include "agent/buckets/replies.hpp"
#include "engine/archive/format.hpp"
#include "engine/archive/url.hpp"
#include "engine/base/assert.hpp"
#include "tests/fuzz/examples.hpp"

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  using namespace dwcp::archive;
  dwcp::fuzz::write_examples_if_asked(*argc, *argv, [] {
    Point point;
    point.catalog.push_back({1});
    return std::vector{serialize(point), serialize(Segment(segment_chunks)), extension_of(point)};
  });
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace dwcp;
  using namespace dwcp::archive;
  const ByteSpan bytes = std::as_bytes(std::span(data, size));
  const std::string_view text = as_text(bytes);
  if (const auto point = parse_point(bytes)) DWCP_ASSERT(serialize(*point).size() == size, size);
  if (const auto segment = parse_segment(bytes)) DWCP_ASSERT(std::ranges::equal(serialize(*segment), bytes), size);
  if (const auto url = parse_url(text)) DWCP_ASSERT(parse_url(url->text).value().prefix == url->prefix, url->text);
  if (const Sequence sequence = sequence_in(text)) DWCP_ASSERT(text.starts_with(name_of(sequence)), sequence);
  if (const auto header = parse_header(text); header && header->version <= format_version)
    DWCP_ASSERT(to_text(*header) == text, size);
  Point plain;
  plain.catalog.push_back({1});
  if (const auto point = parse_point(serialize(plain), bytes); point && size > 0)
    DWCP_ASSERT(std::ranges::equal(extension_of(*point), bytes), size);
  DWCP_ASSERT(!unwrap_key(Key(), bytes), size);
  static_cast<void>(parse_key(text));
  static_cast<void>(agent::buckets::parse_credentials(text, "input"));
  agent::buckets::parse_listing(bytes);
  agent::buckets::parse_versions(bytes);
  agent::buckets::parse_error(bytes);

  static const Cipher cipher(Key(), "guest");
  const ByteSpan name = as_bytes("name");
  const ByteVector sealed = cipher.seal(bytes, name, Salt());
  DWCP_ASSERT(cipher.open(sealed, name, size) == ByteVector(bytes.begin(), bytes.end()), size);
  DWCP_ASSERT(!cipher.open(sealed, as_bytes("other"), size), size);
  cipher.open(bytes, name, chunk_size);
  DWCP_ASSERT(!open_point(cipher, "name", bytes), size);
  const ByteVector object = seal_point(cipher, "name", plain, bytes, Salt());
  DWCP_ASSERT(std::ranges::equal(wrapped_key_in(object), bytes) && open_point(cipher, "name", object), size);
  return 0;
}
