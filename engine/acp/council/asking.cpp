// What users want decided or read. Each attempt is an entry of its own, so that the answer is of a place in the log
// that comes after the question; the command in it has an identity, and counts once.
#include <algorithm>

#include "engine/acp/council/inside.hpp"

namespace dwcp::acp {
namespace {

constexpr double smoothing = 0.1;

}  // namespace

void Council::Inside::add(std::shared_ptr<Errand> errand) {
  errand->attempt = ++last_attempt;
  errand->entry = Slice::adopt(vouchers.give(errand->attempt, config.self, errand->order.bytes()));
  waiting.push_back(errand->attempt);
  errands.emplace(errand->attempt, std::move(errand));
  stir();
}

Task<Answer> Council::Inside::ask(ByteVector order, std::string what) {
  if (errands.size() >= errands_max)
    throw Error(Errc::out_of_budget, std::to_string(errands_max) + " registry requests are pending on host '" +
                                         config.self.text + "'; try again later");
  const auto errand = std::make_shared<Errand>(platform);
  errand->order = Slice::adopt(std::move(order));
  const TimePoint asked = platform.now();
  add(errand);
  const auto forget = std::shared_ptr<void>(nullptr, [weak = weak_from_this(), errand](void*) {
    if (const auto inside = weak.lock()) inside->errands.erase(errand->attempt);
  });
  while (!errand->answer)
    if (!co_await errand->changed.wait_until(asked + config.patience) && !errand->answer)
      throw Error(Errc::timed_out, why_unknown(what));
  const Duration took = platform.now() - asked;
  commit = commit == Duration(0) ? took : from_seconds(to_seconds(commit) + smoothing * to_seconds(took - commit));
  co_return *errand->answer;
}

void Council::Inside::give() {
  if (waiting.empty()) return;
  std::vector<Slice> entries;
  std::vector<std::uint64_t> later;
  for (const std::uint64_t attempt : std::exchange(waiting, {})) {
    const auto found = errands.find(attempt);
    if (found == errands.end()) continue;
    if (!core)
      entries.push_back(found->second->entry);
    else if (!core->propose(found->second->entry))
      later.push_back(attempt);
  }
  waiting.insert(waiting.begin(), later.begin(), later.end());
  if (!entries.empty()) ask_voters(std::move(entries));
}

// Whoever had them may have kept them to himself.
void Council::Inside::give_again() {
  waiting.clear();
  for (const auto& [attempt, errand] : errands) waiting.push_back(attempt);
}

// What became of them cannot be seen any more: it is in a state that came as a whole.
void Council::Inside::try_anew() {
  waiting.clear();
  for (auto& [attempt, errand] : std::exchange(errands, {})) add(std::move(errand));
}

void Council::Inside::answered(const Slice& entry, const Answer& answer) {
  FieldReader in(entry.bytes());
  const auto found = errands.find(in.get<std::uint64_t>());
  if (!in.ok() || found == errands.end() || !std::ranges::equal(found->second->entry.bytes(), entry.bytes())) return;
  found->second->answer = answer;
  found->second->changed.notify_all();
}

}  // namespace dwcp::acp
