#include "hypervisor/libvirt/relay/nbd_requests.hpp"

#include <algorithm>

#include "hypervisor/libvirt/relay/nbd_protocol.hpp"

namespace dwcp::libvirt {
namespace {

using nbd::magic_of;
using nbd::option_export_name;
using nbd::option_go;
using nbd::option_header;
using nbd::word;

constexpr std::uint64_t for_ever = ~std::uint64_t{0};

bool names_a_disk(ByteSpan option) {
  const auto kind = load_be<std::uint32_t>(option.data() + 8);
  return kind == option_export_name || kind == option_go;
}
std::uint32_t data_of(ByteSpan option) { return load_be<std::uint32_t>(option.data() + 12); }

}  // namespace

// 0: what is there does not tell.
std::size_t NbdRequests::size_of_piece(ByteSpan begin) const {
  if (!greeted_) return word;
  if (begin.size() < word) return 0;
  switch (magic_of(begin)) {
    case nbd::request_magic:
      return nbd::request_size;
    case nbd::wide_request_magic:
      return nbd::wide_request_size;
    case nbd::option_magic:
      if (begin.size() < option_header) return 0;
      return option_header + (names_a_disk(begin) && data_of(begin) <= piece_max - option_header ? data_of(begin) : 0);
    default:
      return word;
  }
}

void NbdRequests::take_option(ByteSpan piece) {
  const ByteSpan data = piece.subspan(option_header);
  if (data.size() != data_of(piece)) {
    pass_over_ = data_of(piece);
    return;
  }
  if (!names_a_disk(piece)) return;
  if (load_be<std::uint32_t>(piece.data() + 8) == option_export_name) {
    disk_ = as_text(data);
    return;
  }
  if (data.size() < word) return;
  disk_ = as_text(data.subspan(word, std::min<std::size_t>(magic_of(data), data.size() - word)));
}

std::optional<std::size_t> NbdRequests::next_request(ByteSpan bytes, std::size_t& at) {
  for (;;) {
    const auto passed = std::min<std::uint64_t>(pass_over_, bytes.size() - at);
    at += passed;
    if (pass_over_ != for_ever) pass_over_ -= passed;
    const ByteSpan rest = bytes.subspan(at);
    const std::size_t size = size_of_piece(rest);
    if (pass_over_ > 0 || size == 0 || rest.size() < size) return std::nullopt;
    const ByteSpan piece = rest.first(size);
    const std::size_t begin = at;
    at += size;
    if (!greeted_) {
      greeted_ = true;
      continue;
    }
    const std::uint32_t magic = magic_of(piece);
    if (magic == nbd::option_magic) {
      take_option(piece);
      continue;
    }
    if (magic != nbd::request_magic && magic != nbd::wide_request_magic) {
      pass_over_ = for_ever;
      continue;
    }
    pass_over_ = nbd::Request(piece).payload();
    return begin;
  }
}

std::optional<NbdZeros> NbdRequests::next(ByteSpan bytes, std::size_t& at) {
  while (const auto begin = next_request(bytes, at)) {
    const nbd::Request request(bytes.subspan(*begin));
    if (request.type == nbd::write_zeros && !(request.wide && (request.flags & nbd::with_payload) != 0))
      return NbdZeros{*begin, request.from, request.length};
  }
  return std::nullopt;
}

std::string alias_of_export(const std::string& name) {
  constexpr std::string_view prefix = "drive-";
  return name.starts_with(prefix) ? name.substr(prefix.size()) : name;
}

void make_discard(MutableByteSpan bytes, std::size_t at) {
  std::byte* const request = bytes.data() + at;
  const auto flags = load_be<std::uint16_t>(request + nbd::flags_at);
  store_be(request + nbd::flags_at, static_cast<std::uint16_t>(flags & nbd::at_once));
  store_be(request + nbd::type_at, nbd::trim);
}

}  // namespace dwcp::libvirt
