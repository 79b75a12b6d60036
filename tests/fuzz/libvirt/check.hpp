// What must hold for any bytes that another host passes off as libvirt's calls, or as the description of a guest;
// shared by the fuzz target and the tests.
#pragma once

#include <string>
#include <vector>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt::testing {

// A frame as libvirt's client writes it: its length, the header, and `arguments`. Big-endian words.
struct FrameFields {
  std::uint32_t program = 0x20008086, version = 1, procedure = 1, type = 0, serial = 1, status = 0;
};
ByteVector rpc_frame(const FrameFields& fields, const std::vector<std::uint32_t>& arguments = {});

// What a client of NBD sends: a request, or an option before those.
constexpr std::uint16_t nbd_write = 1, nbd_trim = 4, nbd_write_zeros = 6, nbd_block_status = 7;  // types
struct NbdFields {
  std::uint16_t flags = 0, type = 0;
  std::uint64_t cookie = 0, from = 0;
  std::uint32_t length = 0;
  bool wide = false;
};
ByteVector nbd_request(const NbdFields& fields);
ByteVector nbd_option(std::uint32_t kind, ByteSpan data = {});
// What a server answers: a simple reply, or a chunk, whose length is that of `data`.
ByteVector nbd_reply(std::uint64_t cookie, std::uint32_t error = 0);
ByteVector nbd_chunk(const NbdFields& fields, ByteSpan data = {});

// A stream of calls, fed in pieces of `piece` bytes: whole frames come out, in order, as with any other pieces; and
// what is not a part of a migration is refused.
std::string check_stream(ByteSpan bytes, std::size_t piece);
// A description: refused with a reason, or within its bounds and the same when it is written and read again.
std::string check_description(ByteSpan bytes);
// What a destination answers on disks, and the first bytes of an image: the same.
std::string check_agreement(ByteSpan bytes);
std::string check_image(ByteSpan bytes);
// A domain's XML: refused with a reason, or read.
std::string check_domain(ByteSpan bytes);

// What writes to a disk: the same requests are found with any pieces, each within what was fed.
std::string check_nbd(ByteSpan bytes, std::size_t piece);
// The same bytes as a client's and as a server's: what passes is the same with any pieces, and only an Error is thrown.
std::string check_write_behind(ByteSpan bytes, std::size_t piece);
// Splitting a mirror loses no byte, and frames are rejected or keep their length when they are written again.
std::string check_difference(ByteSpan bytes, std::size_t piece);

// The first byte chooses one of the four, and the pieces of a stream. Empty when all holds, else what does not.
std::string check_bytes(ByteSpan bytes);

// Good bytes for each, as a corpus.
std::vector<ByteVector> examples();
// A domain as libvirt writes it, with disks, an empty drive, a bridge, a network and a device of the host.
std::string domain_xml();

}  // namespace dwcp::libvirt::testing
