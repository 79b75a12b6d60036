// ns-3's event list, in the same order as its default.
#pragma once

#include <ns3/map-scheduler.h>

#include <algorithm>
#include <deque>

namespace dwcp::sim {

// Every turn of a process is an event without delay. Such events arrive in order, so they bypass the tree of timers.
class EventQueue final : public ns3::MapScheduler {
 public:
  static ns3::TypeId type() {
    static const ns3::TypeId id =
        ns3::TypeId("dwcp::EventQueue").SetParent<MapScheduler>().AddConstructor<EventQueue>();
    return id;
  }

  void Insert(const Event& event) override {
    if (event.key.m_ts == now_ && (due_.empty() || due_.back().key < event.key))
      due_.push_back(event);
    else
      MapScheduler::Insert(event);
  }

  bool IsEmpty() const override { return due_.empty() && MapScheduler::IsEmpty(); }
  Event PeekNext() const override { return next_is_due() ? due_.front() : MapScheduler::PeekNext(); }

  Event RemoveNext() override {
    const bool is_due = next_is_due();
    const Event event = is_due ? due_.front() : MapScheduler::RemoveNext();
    if (is_due) due_.pop_front();
    now_ = event.key.m_ts;
    return event;
  }

  void Remove(const Event& event) override {
    const auto found = std::lower_bound(due_.begin(), due_.end(), event);
    if (found != due_.end() && found->key == event.key)
      due_.erase(found);
    else
      MapScheduler::Remove(event);
  }

 private:
  bool next_is_due() const {
    return !due_.empty() && (MapScheduler::IsEmpty() || due_.front().key < MapScheduler::PeekNext().key);
  }

  std::deque<Event> due_;
  std::uint64_t now_ = 0;
};

}  // namespace dwcp::sim
