// What a host knows of its paths and of moves that are over, and what follows from that for a migration. Without I/O of
// its own, so that simulated hosts, which have no node, say the same.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/node/forecasts/egress.hpp"
#include "engine/node/forecasts/past_moves.hpp"
#include "engine/node/forecasts/processing.hpp"
#include "engine/node/state/foretold.hpp"
#include "engine/pba/forecast.hpp"

namespace dwcp::node {

struct GuestSeen {
  migration::GuestInfo info;
  std::optional<migration::GuestWrites> writes = {};  // none: nobody looked
  Bytes disks{0};                                     // that would travel
  std::optional<migration::MemoryHolds> holds = {};   // none: nobody looked
  BitRate writes_at_once{0};                          // pba::MovingGuest::writes_at_once
  std::optional<double> in_index =
      {};  // the share of its nonzero pages that the destination's index has; none: no index
};

struct Way {
  std::string vm;  // its name
  NodeId to;
  migration::Movement movement = migration::Movement::pre_copy;  // Agent::movement_to()
  migration::SwitchoverTakes switchover = {};
  unsigned beside = 0;                      // other moves that share the path meanwhile
  std::optional<Bytes> replica_lacks = {};  // of the disks; none: the destination has no replica
  unsigned cores = 0;                       // of the source
  unsigned others = 0;                      // moves that leave the source meanwhile, to any host
};

// As `agent` would move a guest now. `request.destination_node` is there.
Way way_of(const migration::Agent& agent, const migration::Request& request);

// What follows the guest of its disks.
Bytes travelling(const std::vector<migration::HeldDisk>& disks, const migration::DiskChoice& choice);

// How long it may take, and what is done then, as its owner said.
pba::MovingTerms terms_of(const migration::Policy& policy);

// What a forecast is made of.
struct Inputs {
  pba::MovingGuest guest;
  std::optional<pba::MovingPath> path;  // none: nothing was sent there yet
  migration::Movement movement = migration::Movement::pre_copy;
  std::vector<KnownFrom> made_of;

  // The same terms, for the way it goes.
  pba::MovingTerms terms(pba::MovingTerms terms) const;
  std::optional<pba::MigrationForecast> forecast(const pba::MovingTerms& terms) const;
};

class Foresight {
 public:
  // `past` may be shared with other hosts, which tell one another.
  explicit Foresight(std::shared_ptr<PastMoves> past = std::make_shared<PastMoves>()) : past_(std::move(past)) {}

  Inputs inputs_of(const Way& way, const GuestSeen& guest, TimePoint now) const;

  // Whether a sample of its memory would tell more than is known.
  bool needs_sample(const std::string& uuid) const { return !past_->has_moved(uuid); }

  // ---- what it learns from
  void look(const mode::Paths& paths) { paths_.look(paths); }  // once a second or more often while guests move
  // A migration that is under way to `peer`: until its path has been measured.
  // `is_capped`: by a bandwidth limit, so that it says nothing about this host.
  void look(const NodeId& peer, const migration::Progress& progress, TimePoint now, bool is_capped = false);
  // One from here to `peer` is over.
  void learn(const migration::Report& report, const NodeId& peer, const mode::Paths& paths, TimePoint now);
  // Finds out what the path to `peer` carries: migration::Agent::try_path(), which throws.
  static constexpr Duration path_trial = std::chrono::seconds(3);  // at most
  Task<void> try_path(platform::Platform& platform, migration::Agent& agent, NodeId peer,
                      std::vector<platform::Endpoint> at);
  PastMoves& past() { return *past_; }

 private:
  bool share_egress(pba::MovingPath& path, const NodeId& peer, TimePoint now) const;

  pba::Forecasts paths_;
  std::shared_ptr<PastMoves> past_;
  Processing processing_;
  Egress egress_;
};

// False for a staged migration that only keeps up with its guest.
inline bool is_sending(const migration::Progress& progress) {
  return !progress.staging || progress.staging->state == migration::StagingState::copying;
}

// Whether a migration that began `since` ago is to be forecast now: at its begin; or of a path that nobody knew once it
// has been seen, and a little better a moment later. `said`: so long after its begin it was, if it was.
bool is_time_to_foretell(std::optional<Duration> said, Duration since);

}  // namespace dwcp::node
