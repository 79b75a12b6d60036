// The messages of network block devices, as far as a relay between client and server must understand them (doc/proto.md
// of the project NetworkBlockDevice/nbd). Big-endian. "Wide" is what the protocol calls extended headers.
#pragma once

#include <cstdint>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt::nbd {

// The first four bytes of each message; only the client's flags, its first, have none.
constexpr std::uint32_t option_magic = 0x49484156;  // of "IHAVEOPT"
constexpr std::uint32_t request_magic = 0x25609513, wide_request_magic = 0x21e41c71;
constexpr std::uint32_t greeting_magic = 0x4e42444d;  // of "NBDMAGIC"
constexpr std::uint32_t option_reply_magic = 0x0003e889;
constexpr std::uint32_t reply_magic = 0x67446698, chunk_magic = 0x668e33ef, wide_chunk_magic = 0x6e8a278c;

constexpr std::size_t word = 4, option_header = 16, request_size = 28, wide_request_size = 32;
constexpr std::size_t greeting_size = 18, option_reply_header = 20;
constexpr std::size_t reply_size = 16, chunk_header = 20, wide_chunk_header = 32;
// Of requests, and of the chunks of replies as far as these have them.
constexpr std::size_t flags_at = 4, type_at = 6, cookie_at = 8, from_at = 16, length_at = 24;

constexpr std::size_t option_at = 8, option_length_at = 12, option_reply_type_at = 12, option_reply_length_at = 16;
constexpr std::uint32_t option_export_name = 1, option_abort = 2, option_start_tls = 5, option_go = 7;
constexpr std::uint32_t option_ack = 1, option_error = 1U << 31;  // a type of reply, and a bit of such types

constexpr std::uint16_t write = 1, flush = 3, trim = 4, cache = 5, write_zeros = 6,
                        block_status = 7;                         // types of requests
constexpr std::uint16_t at_once = 1 << 0, with_payload = 1 << 5;  // their flags; the second of wide ones only
constexpr std::uint16_t last_chunk = 1 << 0;                      // a flag

inline std::uint32_t magic_of(ByteSpan message) { return load_be<std::uint32_t>(message.data()); }

struct Request {
  // Precondition: `bytes` begin with a request's magic, and hold its header.
  explicit Request(ByteSpan bytes)
      : wide(magic_of(bytes) == wide_request_magic),
        flags(load_be<std::uint16_t>(bytes.data() + flags_at)),
        type(load_be<std::uint16_t>(bytes.data() + type_at)),
        cookie(load_be<std::uint64_t>(bytes.data() + cookie_at)),
        from(load_be<std::uint64_t>(bytes.data() + from_at)),
        length(wide ? load_be<std::uint64_t>(bytes.data() + length_at)
                    : load_be<std::uint32_t>(bytes.data() + length_at)) {}

  // How many bytes follow the header.
  std::uint64_t payload() const { return type == write || (wide && (flags & with_payload) != 0) ? length : 0; }

  bool wide;
  std::uint16_t flags, type;
  std::uint64_t cookie, from, length;
};

}  // namespace dwcp::libvirt::nbd
