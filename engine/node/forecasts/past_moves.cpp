#include "engine/node/forecasts/past_moves.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace dwcp::node {
namespace {

constexpr double own_off = 1.3;   // what a guest holds changes from one move to the next
constexpr double kind_off = 1.6;  // and differs from one guest to another
constexpr double share_least = 0.002;

}  // namespace

std::optional<PastMove> shown_by(const hde::ClassStats& classes, Bytes memory) {
  using hde::PageClass;
  Bytes first_read{0}, first_sent{0}, again_read{0}, again_sent{0};
  for (std::size_t i = 0; i < hde::page_class_count; ++i) {
    const auto kind = static_cast<PageClass>(i);
    if (kind == PageClass::disk) continue;
    const bool again = kind == PageClass::unchanged || kind == PageClass::delta;
    (again ? again_read : first_read) += classes[kind].in;
    (again ? again_sent : first_sent) += classes[kind].out;
  }
  const Bytes zeros = classes[PageClass::zero].in, found = classes[PageClass::disk].in, encoded = first_read - zeros;
  const double on_disk =
      found > Bytes(0) ? static_cast<double>(found.value) / static_cast<double>((found + encoded).value) : 0;
  first_read += found;
  first_sent =
      on_disk < 1 ? Bytes(static_cast<std::uint64_t>(static_cast<double>(first_sent.value) / (1 - on_disk))) : found;
  // Whole pages beyond all of its memory had been written since, and are taken to shrink as the others did.
  if (memory > zeros && first_read > memory) {
    const Bytes more = first_read - memory;
    const Bytes sent(
        static_cast<std::uint64_t>(static_cast<double>(first_sent.value) * static_cast<double>(more.value) /
                                   static_cast<double>((first_read - zeros).value)));
    first_read -= more;
    first_sent -= sent;
    again_read += more;
    again_sent += sent;
  }
  const auto shrinks = pba::shrinks_of(first_read, first_sent, again_read, again_sent);
  if (!shrinks) return {};
  PastMove move;
  move.shrinks = *shrinks;
  move.blank = static_cast<double>(zeros.value) / static_cast<double>(first_read.value);
  move.on_disk = on_disk;
  return move;
}

std::string kind_of(const std::string& guest) {
  const std::size_t end = guest.find_last_not_of("0123456789");
  return guest.substr(0, end == std::string::npos ? 0 : end + 1);
}

bool PastMoves::knows(const std::string& uuid, const std::string& id) const {
  const auto found = last_.find(uuid);
  return found != last_.end() && found->second.id == id;
}

void PastMoves::learn(PastMove move) {
  const auto known = last_.find(move.uuid);
  if (known != last_.end() && known->second.ended_at >= move.ended_at) return;
  last_[move.uuid] = std::move(move);
  if (last_.size() <= guests_max) return;
  last_.erase(std::ranges::min_element(last_, {}, [](const auto& entry) { return entry.second.ended_at; }));
}

std::optional<PastMoves::Known> PastMoves::of(const std::string& guest, const std::string& uuid) const {
  if (const auto own = last_.find(uuid); own != last_.end())
    return Known{own->second.shrinks, own_off, own->second.blank, "as in its last migration", own->second.on_disk};
  const std::string kind = kind_of(guest);
  if (kind.empty()) return {};
  // Shares are compared by their ratios: so are their means.
  double first = 0, again = 0, blank = 0, least = 1, most = 0;
  unsigned count = 0;
  for (const auto& [other, move] : last_) {
    if (kind_of(move.guest) != kind) continue;
    ++count;
    first += std::log(std::max(move.shrinks.first, share_least));
    again += std::log(std::max(move.shrinks.again, share_least));
    blank += move.blank;
    least = std::min(least, std::max(move.shrinks.first, share_least));
    most = std::max(most, move.shrinks.first);
  }
  if (count == 0) return {};
  const double off = std::max(kind_off, most / least);
  return Known{{std::exp(first / count), std::exp(again / count)},
               off,
               blank / count,
               "based on " + std::to_string(count) + (count == 1 ? " other guest named '" : " other guests named '") +
                   kind + "...'"};
}

}  // namespace dwcp::node
