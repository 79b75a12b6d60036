#include "engine/acp/raft/reads.hpp"

#include <algorithm>

namespace dwcp::acp::raft {

std::uint64_t Reads::begin_round(Index commit) {
  in_rounds_ += waiting_.size();
  rounds_.push_back({++last_round_, commit, std::exchange(waiting_, {})});
  return last_round_;
}

std::vector<Reads::Ready> Reads::confirmed(std::uint64_t round) {
  std::vector<Ready> ready;
  for (; !rounds_.empty() && rounds_.front().number <= round; rounds_.pop_front()) {
    for (const Asked& asked : rounds_.front().asked) ready.push_back({asked, rounds_.front().index});
    in_rounds_ -= rounds_.front().asked.size();
  }
  return ready;
}

std::uint64_t Reads::begin_question() {
  Question question{.number = ++last_question_, .ids = {}};
  for (const Asked& asked : std::exchange(waiting_, {})) question.ids.push_back(asked.id);
  in_questions_ += question.ids.size();
  questions_.push_back(std::move(question));
  return last_question_;
}

std::vector<std::uint64_t> Reads::answered(std::uint64_t question) {
  const auto found = std::ranges::find(questions_, question, &Question::number);
  if (found == questions_.end()) return {};
  std::vector<std::uint64_t> ids = std::move(found->ids);
  in_questions_ -= ids.size();
  questions_.erase(found);
  return ids;
}

Reads::Overdue Reads::tick(unsigned interval) {
  Overdue overdue;
  for (Question& question : questions_) ++question.age;
  while (!questions_.empty() && questions_.front().age >= attempts_max * interval)
    overdue.failed.append_range(answered(questions_.front().number));
  for (const Question& question : questions_)
    if (question.age % interval == 0) overdue.repeat.push_back(question.number);
  return overdue;
}

std::vector<std::uint64_t> Reads::abandon(MemberId self) {
  std::vector<std::uint64_t> ids;
  const auto give_up = [&](const std::vector<Asked>& list) {
    for (const Asked& asked : list)
      if (asked.by == self) ids.push_back(asked.id);
  };
  give_up(waiting_);
  for (const Round& round : rounds_) give_up(round.asked);
  for (const Question& question : questions_) ids.insert(ids.end(), question.ids.begin(), question.ids.end());
  waiting_.clear();
  rounds_.clear();
  questions_.clear();
  in_rounds_ = in_questions_ = 0;
  return ids;
}

}  // namespace dwcp::acp::raft
