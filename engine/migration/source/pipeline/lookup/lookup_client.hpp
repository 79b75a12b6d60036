// Sends the source's lookups, and hands each answer to whoever waits for it.
#pragma once

#include <map>

#include "engine/amst/session.hpp"
#include "engine/lookup/messages.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::migration {

class LookupClient {
 public:
  using OnAnswer = std::function<void(lookup::Answer)>;

  LookupClient(platform::Platform& platform, std::shared_ptr<amst::Session> session)
      : platform_(platform), session_(std::move(session)), queued_(platform, platform.control()) {}

  // Its tasks last until the scope is cancelled.
  void start(platform::Scope& scope);
  void ask(lookup::Query query, OnAnswer on_answer);
  // Answers that are still due are ignored.
  void forget_all();

  std::size_t unanswered() const { return waiting_.size(); }
  // The oldest unanswered query has not reached the destination. On a slow link it waits behind a second of pages.
  bool is_in_transit() const;
  // Since the last answer, or since the oldest query arrived if that is later.
  Duration silence() const;
  Bytes sent() const { return sent_; }

 private:
  struct Pending {
    OnAnswer on_answer;
    Slice unsent;
    std::optional<TimePoint> arrived_at = {};
  };

  Task<void> send_queries();
  Task<void> receive_answers();

  platform::Platform& platform_;
  const std::shared_ptr<amst::Session> session_;
  platform::Event queued_;
  std::map<std::uint64_t, Pending> waiting_;
  std::uint64_t last_id_ = 0;
  TimePoint heard_{};
  Bytes sent_{0};
};

}  // namespace dwcp::migration
