#include "engine/acp/simplex/chain.hpp"

#include <algorithm>

#include "engine/base/assert.hpp"

namespace dwcp::acp::simplex {
namespace {

std::uint64_t bytes_of(const Block& block) {
  std::uint64_t sum = sizeof(Block);
  for (const Slice& command : block.commands) sum += command.size();
  return sum;
}

}  // namespace

void Chain::append(Link link) {
  // Finalised blocks form one chain.
  DWCP_ASSERT(link.block.parent_height == height_ && link.block.parent == digest_, link.block.height,
              link.block.parent_height, height_);
  height_ = link.block.height;
  digest_ = link.digest;
  links_.push_back(std::move(link));
}

void Chain::restart(Height height, const Digest& digest) {
  links_.clear();
  begin_ = height_ = height;
  digest_ = digest;
}

void Chain::trim(Height height, std::size_t spare) {
  const auto after = std::ranges::find_if(links_, [&](const Link& link) { return link.block.height > height; });
  for (auto drop = after - links_.begin() - static_cast<std::ptrdiff_t>(spare); drop > 0; --drop) {
    begin_ = links_.front().block.height;
    links_.pop_front();
  }
}

const Chain::Link* Chain::at(Height height) const {
  const auto found = std::ranges::lower_bound(links_, height, {}, [](const Link& link) { return link.block.height; });
  return found == links_.end() || found->block.height != height ? nullptr : &*found;
}

void Chain::copy(Height after, std::uint64_t bytes, std::vector<Block>& blocks,
                 std::vector<Certificate>& proofs) const {
  std::uint64_t sum = 0;
  for (auto link = std::ranges::upper_bound(links_, after, {}, [](const Link& l) { return l.block.height; });
       link != links_.end(); ++link) {
    blocks.push_back(link->block);
    sum += bytes_of(link->block);
    if (!link->proof || (sum < bytes && std::next(link) != links_.end())) continue;
    proofs.push_back(*link->proof);
    return;
  }
}

}  // namespace dwcp::acp::simplex
