// The reader's steps through a side section, all of whose bytes are opaque.
#include "engine/qemu_stream/reader.hpp"

namespace dwcp::qemu_stream {

Result<void> Reader::on_side_instance(ByteSpan token) {
  const auto version = load_be<std::uint32_t>(token.data() + 4);
  if (version != SideSection::version)
    return unsupported("section " + std::to_string(section_id_) + " has version " + std::to_string(version) +
                       "; expected 1");
  opaque(token);
  expect_side(side_sections_.at(section_id_).begin());
  return {};
}

// The mark was held back, because those of RAM are not passed on.
Result<void> Reader::continue_side(ByteSpan id) {
  const auto mark = static_cast<std::byte>(section_);
  opaque(ByteSpan(&mark, 1));
  opaque(id);
  expect_side(side_sections_.at(section_id_).begin());
  return {};
}

void Reader::expect_side(SideSection::Next next) {
  pass(next.skip);
  if (next.need > 0)
    expect(next.need, &Reader::on_side_field);
  else
    expect(5, &Reader::on_side_footer);
}

Result<void> Reader::on_side_field(ByteSpan token) {
  const auto next = side_sections_.at(section_id_).take(token);
  if (!next) return unsupported("section " + std::to_string(section_id_) + " is too large, or has unknown contents");
  opaque(token);
  expect_side(*next);
  return {};
}

Result<void> Reader::on_side_footer(ByteSpan token) {
  if (static_cast<Mark>(token[0]) != Mark::section_footer || load_be<std::uint32_t>(token.data() + 1) != section_id_)
    return unsupported("section " + std::to_string(section_id_) + " does not end where expected");
  opaque(token);
  expect_mark();
  return {};
}

}  // namespace dwcp::qemu_stream
