#include "scenarios/operator/player.hpp"

namespace dwcp::scenarios {

Player::Player(const Stage& stage, std::uint64_t seed)
    : stage_(stage),
      migrations_(stage, client_, seed),
      progress_(stage.scenario.events.size(), Progress::waiting),
      unfinished_(progress_.size()) {}

void Player::begin() {
  const Done start_events = [this] {
    if (std::exchange(set_up_, true)) return;
    for (std::size_t i = 0; i < progress_.size(); ++i)
      if (stage_.scenario.events[i].after.empty()) schedule(i, stage_.world.now());
  };
  const Done part_done = after_all(2, start_events);
  replication_.set_up(part_done);
  administration_.set_up(part_done);
  if (!set_up_) stage_.world.at(set_up_timeout, start_events);
}

void Player::schedule(std::size_t index, Duration not_before) {
  stage_.world.at(std::max(stage_.scenario.events[index].at, not_before), [this, index] { start(index); });
}

void Player::start(std::size_t index) {
  const Event& event = stage_.scenario.events[index];
  progress_[index] = Progress::running;
  stage_.experiment.requests().started(index, stage_.world.now());
  const Done done = [this, index] { end(index); };
  std::visit(
      [&](const auto& what) {
        if constexpr (requires { migrations_.play(what, event.via, done); })
          migrations_.play(what, event.via, done);
        else if constexpr (requires { plans_.play(what, event.via, done); })
          plans_.play(what, event.via, done);
        else if constexpr (requires { rollouts_.play(what, event.via, done); })
          rollouts_.play(what, event.via, done);
        else if constexpr (requires { status_.play(what, event.via, done); })
          status_.play(what, event.via, done);
        else if constexpr (requires { caches_.play(what, event.via, done); })
          caches_.play(what, event.via, done);
        else if constexpr (requires { replication_.play(what, event.via, done); })
          replication_.play(what, event.via, done);
        else
          administration_.play(what, event.via, done);
      },
      event.what);
}

void Player::end(std::size_t index) {
  const std::vector<Event>& events = stage_.scenario.events;
  progress_[index] = Progress::ended;
  --unfinished_;
  if (events[index].name.empty()) return;
  for (std::size_t i = index + 1; i < events.size(); ++i)
    if (events[i].after == events[index].name) schedule(i, stage_.world.now() + events[i].delay);
}

bool Player::finish() {
  if (!stage_.scenario.cluster) return true;
  if (final_check_ == Progress::waiting) {
    final_check_ = Progress::running;
    stage_.world.at(stage_.world.now(),
                    [this] { status_.play(StatusEvent(), "", [this] { final_check_ = Progress::ended; }); });
  }
  return final_check_ == Progress::ended;
}

void Player::conclude() {
  migrations_.conclude();
  rollouts_.conclude();
  for (std::size_t i = 0; i < progress_.size(); ++i) {
    const Event& event = stage_.scenario.events[i];
    // An event that moves guests is judged by its guests.
    const bool moves =
        event.as<ChurnEvent>() ||
        std::visit([]<class Kind>(const Kind&) { return std::derived_from<Kind, MigrationKeys>; }, event.what);
    if (progress_[i] == Progress::ended || (progress_[i] == Progress::running && moves)) continue;
    stage_.experiment.requests().refused(
        stage_.world.now(), "events." + (event.name.empty() ? std::to_string(i) : event.name) +
                                (progress_[i] == Progress::waiting ? " did not start" : " did not finish") +
                                " before the end of the run");
  }
}

}  // namespace dwcp::scenarios
