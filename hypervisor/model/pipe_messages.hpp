// What the hypervisors of two modelled hosts say to each other over the port's pipes: messages with a kind and a body.
#pragma once

#include <optional>

#include "engine/migration/hypervisor.hpp"

namespace dwcp::model {

enum class Purpose : std::uint8_t {
  disks = 1,   // blocks of disks that travel; back come receipts
  pages = 2,   // of post-copy: memory in turn, and the devices in its midst
  urgent = 3,  // of post-copy: requests of the destination, and the pages that answer them
};

enum class Saying : std::uint8_t {
  hello = 1,          // shows the pipe to the other side
  block = 2,          // disk, block, number of the write that it holds; then its contents
  receipt = 3,        // asks for one, and is one: all before it was written
  disks_end = 4,      // nothing more comes; with a receipt, too
  pages = 5,          // of each its frame, and its bytes unless it is zero
  devices = 6,        // which pages are still to come, and the devices' state
  wanted = 7,         // frames that the guest waits for
  missing = 8,        // after a break: which pages the destination has not got
  complete = 9,       // the last page has come
  extent = 10,        // with filler: ranges of frames that post-copy still owed
  block_extent = 11,  // with filler: several blocks without their contents, and a request for a receipt
  digests = 12,       // blocks and their digests; in the answer, those that the replica had
  lookup = 13,        // disk, offset and a cache::Query; in the answer, a cache::Reply
  fill = 14,          // the blocks that the oldest lookup lacks
};

struct PipeMessage {
  Saying saying{};
  ByteVector body;
};

// In one write.
Task<void> say(migration::Pipe& pipe, Saying saying, ByteSpan body = {});
// A message that `size` of filler follows. hear() returns it when all of that has arrived.
Task<void> say_with_filler(migration::Pipe& pipe, Saying saying, ByteSpan body, Bytes size);
// Nothing at the pipe's end. Throws Error(protocol_error) when that comes within a message, or for a body that is
// longer than `body_max`.
Task<std::optional<PipeMessage>> hear(migration::Pipe& pipe, std::size_t body_max);

// A bitmap of a guest's frames, one bit for each, low bits first.
ByteVector encode_bits(const std::vector<std::uint64_t>& bits);
// Nothing unless it is as long as `words`.
std::optional<std::vector<std::uint64_t>> decode_bits(ByteSpan bytes, std::size_t words);

}  // namespace dwcp::model
