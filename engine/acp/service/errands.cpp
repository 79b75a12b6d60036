// What is to be decided or read, from users here and from other hosts, until it is answered. Commands have identities:
// whoever is not sure whether one was decided sends it again.
#include <algorithm>

#include "engine/acp/service/inside.hpp"

namespace dwcp::acp {
namespace {

constexpr double smoothing = 0.1;

struct Waiter {
  Waiter(platform::Platform& platform) : answered(platform, platform.control()) {}
  platform::Event answered;
  std::optional<Outcome> outcome;
};

}  // namespace

std::uint64_t Service::Inside::add(ErrandHere errand) {
  const std::uint64_t id = ++last_id;
  errands.emplace(id, std::move(errand));
  waiting.push_back(id);
  stir();
  return id;
}

Task<Outcome> Service::Inside::ask(bool reads_only, Slice entry) {
  if (errands.size() >= errands_max)
    throw Error(Errc::out_of_budget, std::to_string(errands_max) + " registry requests are pending on host '" +
                                         config.self.text + "'; try again later");
  const auto waiter = std::make_shared<Waiter>(platform);
  const TimePoint asked = platform.now();
  ErrandHere errand;
  errand.reads = reads_only;
  errand.entry = std::move(entry);
  errand.until = asked + config.patience;
  errand.answer = [waiter](Outcome outcome) {
    waiter->outcome = std::move(outcome);
    waiter->answered.notify_all();
  };
  const std::uint64_t id = add(std::move(errand));
  const auto forget = std::shared_ptr<void>(nullptr, [weak = weak_from_this(), id](void*) {
    if (const auto self = weak.lock()) self->errands.erase(id);
  });
  while (!waiter->outcome) co_await waiter->answered.wait();
  Outcome outcome = std::move(*waiter->outcome);
  if (outcome.decided && !reads_only) {
    const Duration took = platform.now() - asked;
    commit = commit == Duration(0) ? took : from_seconds(to_seconds(commit) + smoothing * to_seconds(took - commit));
  }
  co_return outcome;
}

void Service::Inside::finish(std::uint64_t id, Outcome outcome) {
  const auto it = errands.find(id);
  if (it == errands.end()) return;
  const auto answer = std::move(it->second.answer);
  errands.erase(it);
  answer(std::move(outcome));
}

void Service::Inside::again(std::uint64_t id) {
  const auto it = errands.find(id);
  if (it == errands.end()) return;
  it->second.with = {};
  later.push_back(id);
}

void Service::Inside::again_of(const std::function<bool(const ErrandHere&)>& which) {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, errand] : errands)
    if (which(errand)) ids.push_back(id);
  std::ranges::sort(ids);  // as they came
  for (const std::uint64_t id : ids) {
    errands.at(id).with = {};
    waiting.push_back(id);
  }
}

void Service::Inside::take_back_placed() {
  for (const auto& [index, what] : std::exchange(placed, {}))
    if (errands.contains(what.second)) waiting.push_back(what.second);
  for (const auto& [index, id] : std::exchange(reads, {}))
    if (errands.contains(id)) waiting.push_back(id);
  stir();
}

// ---- to whom

void Service::Inside::route() {
  if (waiting.empty()) return;
  const std::vector<std::uint64_t> ids = std::exchange(waiting, {});
  std::vector<std::uint64_t> ours;
  const NodeId to = core ? host_of(core->leader()) : whom_to_ask();
  for (const std::uint64_t id : ids) {
    const auto it = errands.find(id);
    if (it == errands.end()) continue;
    ErrandHere& errand = it->second;
    if (core && errand.reads) {
      core->read(id);
    } else if (is_leader()) {
      ours.push_back(id);
    } else if (errand.last_hop) {
      finish(id, {});
    } else if (!to.text.empty() && to != config.self &&
               (errand.reads ? lines.send(to, Question{id})
                             : lines.send(to, Errand{id, core.has_value(), errand.entry}))) {
      errand.with = to;
    } else {
      later.push_back(id);
    }
  }
  if (!ours.empty()) place(std::move(ours));
}

void Service::Inside::place(std::vector<std::uint64_t> ids) {
  std::vector<Slice> commands;
  commands.reserve(ids.size());
  for (const std::uint64_t id : ids) commands.push_back(errands.at(id).entry);
  const auto place = core->propose(std::move(commands));
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (place)
      placed[place->first + raft::Index(i)] = {place->term, ids[i]};
    else
      later.push_back(ids[i]);
  }
}

// ---- reading

void Service::Inside::read_answered(const raft::ReadAnswer& answer) {
  if (!answer.index) return again(answer.id);
  reads.emplace(*answer.index, answer.id);
  decided_up_to(state.index());
}

void Service::Inside::decided_up_to(raft::Index index) {
  while (!reads.empty() && reads.begin()->first <= index) {
    const std::uint64_t id = reads.begin()->second;
    reads.erase(reads.begin());
    finish(id, {.decided = true, .index = index});
  }
}

void Service::Inside::expire() {
  const TimePoint now = platform.now();
  std::vector<std::uint64_t> over;
  for (const auto& [id, errand] : errands)
    if (errand.until <= now) over.push_back(id);
  std::ranges::sort(over);
  for (const std::uint64_t id : over) finish(id, {});
}

}  // namespace dwcp::acp
