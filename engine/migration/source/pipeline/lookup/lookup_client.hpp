// Sends the source's lookups, and hands each answer to whoever waits for it.
#pragma once

#include <deque>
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
  // Since the last answer, or since the oldest query if that is later.
  Duration silence() const { return waiting_.empty() ? Duration(0) : platform_.now() - heard_; }
  Bytes sent() const { return sent_; }

 private:
  Task<void> send_queries();
  Task<void> receive_answers();

  platform::Platform& platform_;
  const std::shared_ptr<amst::Session> session_;
  platform::Event queued_;
  std::deque<Slice> outbox_;
  std::map<std::uint64_t, OnAnswer> waiting_;
  std::uint64_t last_id_ = 0;
  TimePoint heard_{};
  Bytes sent_{0};
};

}  // namespace dwcp::migration
