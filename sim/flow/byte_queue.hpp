// Bytes that wait in order. They are copied when they come and when they are read, and nowhere in between.
#pragma once

#include <algorithm>
#include <deque>
#include <vector>

#include "engine/base/bytes.hpp"

namespace dwcp::sim::flow {

class ByteQueue {
 public:
  std::size_t size() const { return size_; }
  void clear() {
    blocks_.clear();
    size_ = 0;
  }

  void push(Slice block) {
    if (block.empty()) return;
    size_ += block.size();
    blocks_.push_back(std::move(block));
  }

  // Precondition: wanted <= size().
  std::vector<Slice> take(std::size_t wanted) {
    std::vector<Slice> taken;
    while (wanted > 0) {
      taken.push_back(take_of_first(wanted));
      wanted -= taken.back().size();
    }
    return taken;
  }
  // As many as there are, at most `wanted`.
  std::size_t copy(std::byte* to, std::size_t wanted) {
    std::size_t done = 0;
    while (done < wanted && size_ > 0) {
      const std::size_t count = std::min(wanted - done, blocks_.front().size());
      std::copy_n(blocks_.front().bytes().data(), count, to + done);
      remove_prefix(count);
      done += count;
    }
    return done;
  }

 private:
  Slice take_of_first(std::size_t most) {
    const std::size_t count = std::min(most, blocks_.front().size());
    Slice taken = blocks_.front().sub(0, count);
    remove_prefix(count);
    return taken;
  }
  // Precondition: length <= that of the first block.
  void remove_prefix(std::size_t length) {
    blocks_.front().remove_prefix(length);
    if (blocks_.front().empty()) blocks_.pop_front();
    size_ -= length;
  }

  std::deque<Slice> blocks_;  // none is empty
  std::size_t size_ = 0;
};

}  // namespace dwcp::sim::flow
