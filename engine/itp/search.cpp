#include "engine/itp/search.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "engine/itp/assignment.hpp"
#include "engine/itp/draw.hpp"

namespace dwcp::itp {
namespace {

// Temperatures are in what a guest costs on average at the beginning: when all is free nearly everything is accepted at
// first, and at last next to nothing.
constexpr double hot = 3, mild = 0.3, warm = 0.1, cold = 0.003;
// Shares of the time. At first nothing may be broken. Then hosts may lack room, and become cheaper where they do not,
// until it is to end; groups may be too near or too far for longer. In the last part nothing new may be broken.
constexpr double trial = 0.01, room_until = 0.3, relations_until = 0.5, settled = 0.8;
constexpr double dearer = 1.1, cheaper = 0.98;      // each time that prices change:
constexpr std::uint64_t steps_between_prices = 20;  // for each guest, or
constexpr double share_between_prices = 0.002;      // where there is less time
// For each guest, in the whole time: with fewer what was broken is not mended in the end, and nothing may be.
constexpr double steps_to_be_free = 3'000;
// One slow round is seldom better than the best of some.
constexpr double steps_in_round = 80'000, rounds_most = 8;
constexpr int steps_between_looks = 2'000;

const std::array<double, 4096>& exponential_quantiles() {
  static const auto table = [] {
    std::array<double, 4096> values{};
    for (std::size_t i = 0; i < values.size(); ++i)
      values[i] = -std::log((static_cast<double>(i) + 0.5) / static_cast<double>(values.size()));
    return values;
  }();
  return table;
}

class Annealing {
 public:
  Annealing(const Model& model, Random random, Constraints* constraints = nullptr)
      : model_(model),
        constraints_(constraints),
        random_(random),
        now_(model),
        draw_(model),
        best_(now_.places()),
        best_cost_(now_.cost()),
        each_(std::max(best_cost_, 1.0) / static_cast<double>(model.guests())) {
    changed_.reserve(model.guests() + 2);
  }

  Found run(const Passed& passed) {
    now_.price_broken(Assignment::forbidden);
    cool(passed, trial, cold, cold);
    const double begin = passed(),
                 steps_each = static_cast<double>(steps_) / (begin * static_cast<double>(model_.guests()));
    if (steps_each < steps_to_be_free) {
      cool(passed, 1, warm, cold);
    } else {
      const int rounds = static_cast<int>(std::clamp(steps_each / steps_in_round, 1.0, rounds_most));
      for (int i = 0; i < rounds && begin < 1; ++i) {
        const double from = begin + (1 - begin) * i / rounds, to = begin + (1 - begin) * (i + 1) / rounds;
        anneal(passed, from, to, i % 2 == 0 ? hot : mild);
      }
    }
    const Amount cost = cost_of(model_, best_), before = cost_of(model_, model_.origin);
    return cost < before ? Found{best_, cost, steps_} : Found{model_.origin, before, steps_};
  }

  Found run(std::uint64_t steps) {
    constexpr std::uint64_t looks_least = 100;  // so that a short search cools gradually, too
    batch_ = std::clamp<std::uint64_t>(steps / looks_least, 1, steps_between_looks);
    return run([&] { return static_cast<double>(steps_ + 1) / static_cast<double>(steps + 1); });
  }

 private:
  bool allows(Index guest, Index to) { return !constraints_ || constraints_->allows(guest, to); }

  void moved(Index guest) {
    changed_.push_back(guest);
    if (constraints_) constraints_->moved(guest, now_.places()[guest]);
  }

  void return_to_best() {
    now_.return_to(best_);
    for (Index guest = 0; constraints_ && guest < best_.size(); ++guest) constraints_->moved(guest, best_[guest]);
  }

  // One round, from the best that is known: what is broken gets a price, is mended, and may not be broken again.
  void anneal(const Passed& passed, double begin, double end, double from) {
    return_to_best();
    now_.price_broken(Assignment::usual);
    const double then = from * std::pow(cold / from, settled);
    begin_ = begin;
    length_ = end - begin;
    free_ = true;
    cool(passed, begin + settled * length_, from, then);
    free_ = false;
    const bool mended = now_.is_sound();
    if (!mended) return_to_best();
    now_.price_broken(Assignment::forbidden);
    cool(passed, end, mended ? then : warm, cold);
  }

  // Until that share of the time has passed, or nothing can be better.
  void cool(const Passed& passed, double end, double from, double to) {
    const double begin = passed();
    for (double share = begin; share < end && best_cost_ > 0; share = passed()) {
      temperature_ = each_ * from * std::pow(to / from, std::max(0.0, (share - begin) / (end - begin)));
      if (free_) price(share);
      for (std::uint64_t i = 0; i < batch_; ++i) step();
      steps_ += batch_;
    }
  }

  void price(double share) {
    if (steps_ < price_at_steps_ && share < price_at_share_) return;
    price_at_steps_ = steps_ + steps_between_prices * model_.guests();
    price_at_share_ = share + share_between_prices * length_;
    const double part = (share - begin_) / length_;
    now_.price_room_again(dearer, part < room_until ? cheaper : 1);
    if (part >= relations_until) now_.price_relations_again(dearer);
  }

  // Home is tried often: what is transient stays occupied there while a guest is away, and full hosts would never
  // empty.
  void step() {
    const std::uint64_t bits = random_(), more = random_();
    const auto first = static_cast<std::uint32_t>(bits >> 32), second = static_cast<std::uint32_t>(more >> 32);
    const Index guest = (bits & 16) != 0 ? draw_.large(first) : Draw::any(first, model_.guests());
    const double most = temperature_ * patience_[more % patience_.size()];
    const std::uint64_t kind = bits & 15;
    if (kind < 3) {
      move(guest, model_.origin[guest], most);
    } else if (kind < 8) {
      move(guest, Draw::any(second, model_.hosts()), most);
    } else {
      swap(guest, (bits & 32) != 0 ? draw_.alike(guest, second) : Draw::any(second, model_.guests()), most);
    }
  }

  void move(Index guest, Index to, double most) {
    if (to == now_.places()[guest]) return;
    const double change = now_.change_by_move(guest, to, most);
    if (change == Assignment::never || !allows(guest, to)) return;
    now_.move(guest, to, change);
    moved(guest);
    note();
  }

  void swap(Index one, Index other, double most) {
    if (now_.places()[one] == now_.places()[other]) return;
    const double change = now_.change_by_swap(one, other, most);
    if (change == Assignment::never || !allows(one, now_.places()[other]) || !allows(other, now_.places()[one])) return;
    now_.swap(one, other, change);
    moved(one);
    moved(other);
    note();
  }

  // The best is kept by what has changed since: a copy of everything, each time that one is found, would take longest.
  void note() {
    if (now_.cost() < best_cost_ && now_.is_sound()) {
      best_cost_ = now_.cost();
      if (all_changed_) best_ = now_.places();
      for (const Index guest : changed_) best_[guest] = now_.places()[guest];
      all_changed_ = false;
      changed_.clear();
    } else if (changed_.size() >= model_.guests()) {
      all_changed_ = true;
      changed_.clear();
    }
  }

  const Model& model_;
  Constraints* const constraints_;
  Random random_;
  Assignment now_;
  const Draw draw_;
  Places best_;
  double best_cost_;
  const double each_;
  const std::array<double, 4096>& patience_ =
      exponential_quantiles();  // what is accepted, in temperatures: as often as annealing wants it
  std::vector<Index> changed_;  // since the best
  bool all_changed_ = false;    // more than changed_ says
  double temperature_ = 0;
  std::uint64_t steps_ = 0, price_at_steps_ = 0, batch_ = steps_between_looks;
  double price_at_share_ = 0, begin_ = 0, length_ = 1;  // the latter two of the round, as shares of the time
  bool free_ = false;                                   // what is broken has a price that changes
};

}  // namespace

Found search(const Model& model, Random random, const Passed& passed) {
  if (model.guests() == 0) return {};
  return Annealing(model, random).run(passed);
}

Found search(const Model& model, Random random, std::uint64_t steps, Constraints& constraints) {
  if (model.guests() == 0) return {};
  return Annealing(model, random, &constraints).run(steps);
}

}  // namespace dwcp::itp
