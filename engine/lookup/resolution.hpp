// Makes pages and an answer from a query and the disk blocks that the index names for it. Pure.
#pragma once

#include <deque>
#include <unordered_map>

#include "engine/lookup/messages.hpp"
#include "engine/lookup/sorted_run.hpp"

namespace dwcp::lookup {

// What could be read.
struct Blocks {
  std::unordered_map<Location, ByteSpan> at;
  std::vector<Slice> buffers;
};

struct LocalPage {
  hde::PageKey address;
  Hash128 hash;
  ByteSpan content;
  bool is_base = false;  // a delta will complete it
};

// The pages are to be applied before the answer is sent.
struct Resolution {
  Answer answer;
  Version version{0};
  std::vector<LocalPage> pages = {};
  // They hold the pages' contents.
  std::shared_ptr<const Blocks> blocks = {};
  std::shared_ptr<std::deque<ByteVector>> composed = {};
};

// What the index is asked for. The other two take its reply.
std::vector<Key> keys_to_find(const Query& query);
std::vector<Location> blocks_to_read(const Query& query, std::span<const Location> found);
Resolution resolve(const Query& query, std::span<const Location> found, std::shared_ptr<const Blocks> blocks);
// As if the first page had come from a block with the same short hashes and other contents.
void simulate_collision(const Query& query, Resolution& resolution);

}  // namespace dwcp::lookup
