#include "engine/acp/raft/disk.hpp"

#include <algorithm>
#include <iterator>

#include "engine/base/assert.hpp"

namespace dwcp::acp::raft {

std::uint64_t Disk::give(Given write) {
  writes_.push_back(std::move(write));
  return first_number_ + writes_.size() - 1;
}

void Disk::hold(std::vector<Message> messages) {
  DWCP_ASSERT(!writes_.empty(), first_number_, messages.size());
  std::vector<Message>& held = writes_.back().held;
  held.insert(held.end(), std::make_move_iterator(messages.begin()), std::make_move_iterator(messages.end()));
}

void Disk::finish(std::uint64_t write, std::vector<Message>& messages) {
  if (write < first_number_ || write - first_number_ >= writes_.size()) return;
  writes_[write - first_number_].finished = true;
  for (; !writes_.empty() && writes_.front().finished; ++first_number_) {
    Given& first = writes_.front();
    last_ = first.last;
    term_ = first.term;
    std::ranges::move(first.held, std::back_inserter(messages));
    writes_.pop_front();
  }
}

Index Disk::durable(Index unwritten) const {
  Index upto = std::min(last_, unwritten - Index(1));
  for (const Given& write : writes_) upto = std::min(upto, write.first - Index(1));
  return upto;
}

}  // namespace dwcp::acp::raft
