// Plays a scenario's events: which migrations they come to when their time has come, and which of them may begin. The
// same in simulated and live worlds.
#pragma once

#include <deque>
#include <functional>

#include "engine/platform/record.hpp"
#include "scenarios/runner/experiment.hpp"
#include "scenarios/runner/movements.hpp"

namespace dwcp::scenarios {

class Player {
 public:
  // What it needs of the world.
  class World {
   public:
    virtual ~World() = default;
    virtual Duration now() const = 0;  // since the beginning
    virtual void at(Duration time, std::function<void()> then) = 0;
    // Whether the host's agent takes migrations.
    virtual bool is_ready(const std::string& host) const = 0;
    // Asks the agent of `from`. The event outlives the run.
    virtual void migrate(std::size_t attempt, const std::string& from, const MigrateEvent& event) = 0;
    // Asks all agents: whoever moves it rolls back.
    virtual void cancel(const std::string& vm) = 0;
    virtual void try_path(const TryPathEvent& event) = 0;
    virtual void record(std::string_view name, platform::Fields fields) = 0;
  };

  // All outlive this.
  Player(const Scenario& scenario, std::uint64_t seed, Experiment& experiment, World& world);

  // Once: every event in its time.
  void begin();
  // Migrations that wait for an agent begin, where it is ready.
  void begin_waiting();
  // What is over makes room for others. To be called now and then.
  void notice_ends();

  // Something will still be asked for, of VMs that are judged.
  bool is_busy() const;
  bool is_waiting() const { return !waiting_.empty(); }
  // The run is over: what never began is told.
  void conclude(Duration now);

 private:
  struct Evacuation {
    unsigned at_once = 1;
    bool each_host = false;  // `at_once` is of each host that gives VMs away
    std::deque<Movements::Step> next = {};
    std::multimap<std::string, const MigrateEvent*> under_way = {};  // by the host that each leaves
    unsigned wave = 1;
  };
  Movements::Leaves told_to_leave(std::optional<Duration> by);
  bool has_turn(const Evacuation& evacuation, const MigrateEvent& move) const;
  void begin_wave(Evacuation& evacuation);

  void play(const MigrateEvent& event) { waiting_.push_back(&event); }
  void play(const CancelEvent& event) { world_.cancel(event.vm); }
  void play(const EvacuateEvent& event);
  void play(const ChurnEvent& event);
  void play(const RecallEvent& event);
  void play(const RebalanceEvent& event) { carry_out(event.at_once, movements_.of(event)); }
  void play(const PlanEvent& event) { carry_out(event.at_once, movements_.of(event, told_to_leave(event.by)), true); }
  void play(const TryPathEvent& event) { world_.try_path(event); }
  void carry_out(unsigned at_once, std::vector<Movements::Step> steps, bool each_host = false);

  void at(Duration time, std::function<void()> then);
  void ask(const MigrateEvent* event);
  void go_on_evacuating();
  // A migration that no event names.
  const MigrateEvent* made(MigrateEvent event) { return &made_.emplace_back(std::move(event)); }

  const Scenario& scenario_;
  Experiment& experiment_;
  World& world_;
  Movements movements_;
  std::size_t pending_ = 0;  // times that are to come
  std::vector<const MigrateEvent*> waiting_;
  std::deque<MigrateEvent> made_;
  std::vector<Evacuation> evacuations_;
  std::set<std::string> asked_for_;       // VMs of evacuations and churn that are under way
  std::size_t first_open_ = 0;            // all attempts before it are over
  std::set<const ChurnEvent*> churning_;  // that have moved a VM
};

}  // namespace dwcp::scenarios
