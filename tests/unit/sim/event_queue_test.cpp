#include "sim/event_queue.hpp"

#include <gtest/gtest.h>

#include <set>

#include "engine/base/random.hpp"

namespace dwcp::sim {
namespace {

TEST(EventQueue, OrdersByTimeAndInsertionDespiteRemovals) {
  const auto queue = ns3::CreateObject<EventQueue>();
  std::set<ns3::Scheduler::Event> expected;
  Random random(1, "events");
  std::uint64_t now = 0;
  for (std::uint32_t id = 0; id < 50'000; ++id) {
    const auto action = random.below(8);
    if (expected.empty() || action < 4) {
      const ns3::Scheduler::Event event{nullptr, {now + random.below(3), id, 0}};
      queue->Insert(event);
      expected.insert(event);
    } else if (action == 4) {
      const auto removed = std::next(expected.begin(), static_cast<std::ptrdiff_t>(random.below(expected.size())));
      queue->Remove(*removed);
      expected.erase(removed);
    } else {
      const auto next = expected.extract(expected.begin()).value().key;
      ASSERT_EQ(queue->PeekNext().key.m_uid, next.m_uid);
      ASSERT_EQ(queue->RemoveNext().key.m_uid, next.m_uid);
      now = next.m_ts;
    }
    ASSERT_EQ(queue->IsEmpty(), expected.empty());
  }
}

}  // namespace
}  // namespace dwcp::sim
