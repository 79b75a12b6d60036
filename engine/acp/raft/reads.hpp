// Reads that wait for a majority to say that no other leader has taken over since they came.
#pragma once

#include <deque>
#include <vector>

#include "engine/acp/raft/core.hpp"

namespace dwcp::acp::raft {

// Of one member. As a leader it asks the majority, in rounds that the heartbeats carry; as a follower it asks the
// leader. All that came since the last round share one.
class Reads {
 public:
  // Numbers go on from `first`, which no earlier life of this member used: an old answer must fit no new question.
  explicit Reads(std::uint64_t first) : last_round_(first >> 1), last_question_(first >> 1) {}

  struct Asked {
    MemberId by;  // this member itself, or another
    std::uint64_t id;
  };

  std::size_t size() const { return waiting_.size() + in_rounds_ + in_questions_; }
  void add(Asked asked) { waiting_.push_back(asked); }
  bool waiting() const { return !waiting_.empty(); }

  // A leader's: those that wait may be read at `commit` once a majority has answered the round that is returned.
  std::uint64_t begin_round(Index commit);
  std::uint64_t round() const { return last_round_; }
  struct Ready {
    Asked asked;
    Index index;
  };
  std::vector<Ready> confirmed(std::uint64_t round);

  // A follower's: the number under which the leader is asked for all that wait.
  std::uint64_t begin_question();
  std::vector<std::uint64_t> answered(std::uint64_t question);
  // An unanswered question is repeated every `interval` calls, and fails after `attempts_max` intervals.
  static constexpr unsigned attempts_max = 8;
  struct Overdue {
    std::vector<std::uint64_t> repeat;  // question numbers
    std::vector<std::uint64_t> failed;  // read ids
  };
  Overdue tick(unsigned interval);

  // The leader is another one: nothing that was asked holds. This member's own.
  std::vector<std::uint64_t> abandon(MemberId self);

 private:
  struct Round {
    std::uint64_t number;
    Index index;
    std::vector<Asked> asked;
  };
  struct Question {
    std::uint64_t number;
    unsigned age = 0;
    std::vector<std::uint64_t> ids;
  };

  std::vector<Asked> waiting_;
  std::deque<Round> rounds_;
  std::deque<Question> questions_;
  std::size_t in_rounds_ = 0, in_questions_ = 0;
  std::uint64_t last_round_, last_question_;
};

}  // namespace dwcp::acp::raft
