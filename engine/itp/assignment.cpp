#include "engine/itp/assignment.hpp"

#include <algorithm>

namespace dwcp::itp {
namespace {

constexpr Pair nothing{0, 0};
constexpr double relation_price = 0.03;  // at first, in guests

std::size_t pairs_for(const Model& model) { return (model.resources.size() + model.balances.size() + 1) / 2; }

double& lane(Pair* row, std::size_t i) { return reinterpret_cast<double*>(row)[i]; }

// Some write a number without end for what has no limit.
double countable(Amount amount) { return static_cast<double>(std::min(amount, Amount{1} << 52)); }

}  // namespace

Assignment::Assignment(const Model& model)
    : model_(model),
      pairs_(pairs_for(model)),
      nobody_(static_cast<Index>(model.guests())),
      group_weight_(static_cast<double>(model.group_weight)),
      relations_(model),
      places_(model.origin),
      home_(model.origin),
      needs_((model.guests() + 1) * pairs_, nothing),
      rows_(model.hosts() * 3 * pairs_, nothing),
      weights_(pairs_, nothing),
      usual_price_(pairs_, nothing),
      at_home_(pairs_, Pair{1, 1}),
      away_(pairs_, Pair{1, 1}),
      host_cost_(model.hosts(), 0),
      price_(model.guests(), 0),
      is_short_(model.hosts(), false),
      moved_(model.groups.size(), 0),
      groups_with_(model.guests() + 2, 0) {
  home_.push_back(~Index{0});  // nobody's
  groups_with_[0] = static_cast<Index>(model.groups.size());
  fill_hosts();
  fill_guests();
  for (Index host = 0; host < model.hosts(); ++host) settle(host);
  sum_up();
  each_ = std::max(cost_, 1.0) / static_cast<double>(model.guests());
}

// A balance asks for max(0, target × free one − free other): linear in what guests need, so it is one more lane,
// without a limit of its own.
void Assignment::fill_hosts() {
  const std::size_t resources = model_.resources.size();
  for (std::size_t r = 0; r < resources; ++r) {
    lane(weights_.data(), r) = static_cast<double>(model_.resources[r].weight);
    if (model_.resources[r].transient) lane(at_home_.data(), r) = 0;
  }
  for (std::size_t i = 0; i < model_.balances.size(); ++i)
    lane(weights_.data(), resources + i) = static_cast<double>(model_.balances[i].weight);
  for (Index host = 0; host < model_.hosts(); ++host) {
    const Amount* capacity = &model_.capacity[host * resources];
    const Row row = row_of(host);
    for (std::size_t r = 0; r < resources; ++r) {
      lane(row.left, r) = countable(capacity[r]);
      lane(row.above, r) = -static_cast<double>(model_.threshold[host * resources + r]);
    }
    for (std::size_t i = 0; i < model_.balances.size(); ++i) {
      const Balance& b = model_.balances[i];
      lane(row.left, resources + i) = never;
      lane(row.above, resources + i) = static_cast<double>(b.target * capacity[b.one] - capacity[b.other]);
    }
  }
}

void Assignment::fill_guests() {
  const std::size_t resources = model_.resources.size();
  std::vector<double> all(resources, 1);
  double load = 1;
  for (Index guest = 0; guest < model_.guests(); ++guest) {
    const Amount* need = &model_.needs[guest * resources];
    Pair* needs = &needs_[guest * pairs_];
    for (std::size_t r = 0; r < resources; ++r) {
      lane(needs, r) = static_cast<double>(need[r]);
      all[r] += lane(needs, r);
      load += lane(needs, r) * lane(weights_.data(), r);
    }
    for (std::size_t i = 0; i < model_.balances.size(); ++i) {
      const Balance& b = model_.balances[i];
      lane(needs, resources + i) = static_cast<double>(need[b.other] - b.target * need[b.one]);
    }
    const Row row = row_of(places_[guest]);
    for (std::size_t i = 0; i < pairs_; ++i) {
      row.left[i] -= needs[i];
      row.above[i] += needs[i];
    }
  }
  for (std::size_t r = 0; r < resources; ++r)
    lane(usual_price_.data(), r) = load / static_cast<double>(resources) / all[r];
}

// A guest that comes back to its origin still occupies there what is transient, and one that goes from it still does.
double Assignment::cost_with(Index host, Index comes, Index goes) const {
  const Pair *left = &rows_[host * 3 * pairs_], *above = left + pairs_, *price = above + pairs_;
  const Pair *in = needs_of(comes), *in_share = share_of(comes, host);
  const Pair *out = needs_of(goes), *out_share = share_of(goes, host);
  Pair sum = nothing;
  for (std::size_t i = 0; i < pairs_; ++i) {
    const Pair load = above[i] + in[i] - out[i];
    const Pair lack = in[i] * in_share[i] - out[i] * out_share[i] - left[i];
    sum += weights_[i] * (load > nothing ? load : nothing) + price[i] * (lack > nothing ? lack : nothing);
  }
  return sum[0] + sum[1];
}

// After its row has changed.
void Assignment::settle(Index host) {
  host_cost_[host] = cost_with(host, nobody_, nobody_);
  auto lacks = nothing < nothing;
  for (std::size_t i = 0; i < pairs_; ++i) lacks |= row_of(host).left[i] < nothing;
  const bool is_short = (lacks[0] | lacks[1]) != 0;
  short_hosts_ += std::size_t{is_short} - std::size_t{is_short_[host]};
  is_short_[host] = is_short;
}

void Assignment::price_host(Index host, double more, double less, double least) {
  const Row row = row_of(host);
  for (std::size_t i = 0; i < pairs_; ++i) {
    const Pair next = row.left[i] < nothing ? row.price[i] * more : row.price[i] * less;
    const Pair from = usual_price_[i] * least, to = usual_price_[i] * forbidden;
    row.price[i] = next < from ? from : next > to ? to : next;
  }
  settle(host);
}

void Assignment::price_broken(double times) {
  for (Index host = 0; host < model_.hosts(); ++host) price_host(host, 0, 0, times);
  const double price = times * relation_price * each_;
  relations_.price_again(0, price, price);
  sum_up();
}

void Assignment::price_room_again(double more, double less) {
  for (Index host = 0; host < model_.hosts(); ++host) price_host(host, more, less, usual);
  sum_up();
}

void Assignment::price_relations_again(double more) {
  relations_.price_again(more, relation_price * each_, forbidden * relation_price * each_);
  sum_up();
}

void Assignment::return_to(const Places& places) {
  for (Index guest = 0; guest < places.size(); ++guest) {
    const Index from = places_[guest], to = places[guest];
    if (from == to) continue;
    relations_.go(model_.guest_group[guest], from, to);
    place(guest, to);
  }
  relations_.find_all(places);
  for (Index host = 0; host < model_.hosts(); ++host) settle(host);
  sum_up();
}

// From its parts: what is added and taken away while it searches is rounded.
void Assignment::sum_up() {
  cost_ = group_weight_ * moved_most_ + relations_.price();
  for (const double cost : host_cost_) cost_ += cost;
  for (const double price : price_) cost_ += price;
}

double Assignment::price_at(Index guest, Index host) const {
  const Index home = home_[guest];
  if (host == home) return 0;
  if (model_.distance_weight == 0) return static_cast<double>(model_.price_weight * model_.price[guest]);
  return static_cast<double>(model_.price_weight * model_.price[guest] +
                             model_.distance_weight * model_.distance[home * model_.hosts() + host]);
}

double Assignment::most_moved_with(Index one, int one_more, Index other, int other_more) const {
  if (one == other) {
    one_more += other_more;
    other_more = 0;
  }
  if (one_more == 0 && other_more == 0) return moved_most_;
  const Index most = moved_most_;
  const auto after = [&](Index group, int more) { return static_cast<Index>(static_cast<int>(moved_[group]) + more); };
  Index largest = after(one, one_more);
  Index at_most = groups_with_[most] - Index{moved_[one] == most};
  if (one != other) {
    largest = std::max(largest, after(other, other_more));
    at_most -= Index{moved_[other] == most};
  }
  if (at_most > 0) return std::max(largest, most);
  // Whoever had most has at most two fewer now: between, there may be others.
  if (most > 0 && largest < most - 1 && groups_with_[most - 1] > 0) return most - 1;
  return largest;
}

void Assignment::note_moved(Index group, int more) {
  if (more == 0) return;
  --groups_with_[moved_[group]];
  moved_[group] += static_cast<Index>(more);
  ++groups_with_[moved_[group]];
  moved_most_ = std::max(moved_most_, moved_[group]);
  while (moved_most_ > 0 && groups_with_[moved_most_] == 0) --moved_most_;
}

double Assignment::change_by_move(Index guest, Index to, double most) const {
  const Index from = places_[guest], group = model_.guest_group[guest];
  if (relations_.is_on(group, to)) return never;
  double change = cost_with(to, guest, nobody_) - host_cost_[to] + cost_with(from, nobody_, guest) - host_cost_[from];
  change -= price_[guest];
  // Only where something is broken may relations give anything back. Then all that may still come off is that one fewer
  // has moved in the group of which most have.
  if (relations_.broken() == 0 && change - group_weight_ > most) return never;
  change += relations_.change_by_go(group, from, to);
  if (change - group_weight_ > most) return never;
  change += price_at(guest, to);
  if (group_weight_ > 0)
    change += group_weight_ * (most_moved_with(group, moves_more(guest, to), group, 0) - moved_most_);
  return change <= most ? change : never;
}

double Assignment::change_by_swap(Index one, Index other, double most) {
  const Index here = places_[one], there = places_[other];
  const Index group = model_.guest_group[one], other_group = model_.guest_group[other];
  if (group != other_group && (relations_.is_on(group, there) || relations_.is_on(other_group, here))) return never;
  double change = cost_with(there, one, other) - host_cost_[there] + cost_with(here, other, one) - host_cost_[here];
  change -= price_[one] + price_[other];
  if (relations_.broken() == 0 && change - 2 * group_weight_ > most) return never;
  change += relations_.change_by_swap(group, here, other_group, there);
  if (change - 2 * group_weight_ > most) return never;
  change += price_at(one, there) + price_at(other, here);
  if (group_weight_ > 0)
    change += group_weight_ *
              (most_moved_with(group, moves_more(one, there), other_group, moves_more(other, here)) - moved_most_);
  return change <= most ? change : never;
}

void Assignment::place(Index guest, Index to) {
  const Index from = places_[guest];
  const Pair* needs = needs_of(guest);
  const Row old_row = row_of(from), row = row_of(to);
  const Pair *old_share = share_of(guest, from), *share = share_of(guest, to);
  for (std::size_t i = 0; i < pairs_; ++i) {
    old_row.left[i] += needs[i] * old_share[i];
    old_row.above[i] -= needs[i];
    row.left[i] -= needs[i] * share[i];
    row.above[i] += needs[i];
  }
  note_moved(model_.guest_group[guest], moves_more(guest, to));
  price_[guest] = price_at(guest, to);
  places_[guest] = to;
}

void Assignment::move(Index guest, Index to, double change) {
  const Index from = places_[guest];
  relations_.go(model_.guest_group[guest], from, to);
  place(guest, to);
  settle(from);
  settle(to);
  cost_ += change;
}

void Assignment::swap(Index one, Index other, double change) {
  const Index here = places_[one], there = places_[other];
  const Index group = model_.guest_group[one], other_group = model_.guest_group[other];
  if (group != other_group) {
    relations_.go(group, here, there);
    relations_.go(other_group, there, here);
  }
  place(one, there);
  place(other, here);
  settle(here);
  settle(there);
  cost_ += change;
}

}  // namespace dwcp::itp
