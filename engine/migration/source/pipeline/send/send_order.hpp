// Keeps batches in order while they are encoded in parallel. Only the next one is woken, because on a host with many
// CPUs over a hundred wait.
#pragma once

#include <map>
#include "engine/hde/page.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::migration {

class SendOrder {
 public:
  explicit SendOrder(platform::Platform& platform) : platform_(platform) {}

  // Batch numbers ascend.
  void add(hde::BatchId batch) { turns_.try_emplace(batch, platform_, platform_.control()); }
  // These two do nothing for a batch that was not added.
  Task<void> wait_for_turn(hde::BatchId batch) {
    while (turns_.contains(batch) && turns_.begin()->first != batch) co_await turns_.at(batch).wait();
  }
  void sent(hde::BatchId batch) {
    if (turns_.erase(batch) > 0 && !turns_.empty()) turns_.begin()->second.notify_all();
  }

 private:
  platform::Platform& platform_;
  std::map<hde::BatchId, platform::Event> turns_;
};

}  // namespace dwcp::migration
