#include "engine/ass/core.hpp"

#include <algorithm>

namespace dwcp::ass {
namespace {

using namespace std::chrono_literals;

constexpr Duration contact_every = 333ms;  // three others each second
constexpr std::uint64_t lost_each = 4;     // each so many contacts one goes to whoever was lost
constexpr std::size_t greetings_at_once = 8, places_max = 4096;
constexpr Duration forget_after = 72h;         // a dead host
constexpr Duration forget_spread = 1min;       // what all know of that time differs by less
constexpr Duration whole_each = 2s;            // at most: asking somebody for all that he knows
constexpr Duration much_is_new_for = 20s;      // after our start, and when hosts come back: then all is asked for
constexpr Duration new_life_each = 10s;        // at most, when another agent has our name
constexpr std::size_t served_max = 64 * 1024;  // bytes for one message

platform::Endpoint place_of(const Host& host, unsigned turn) {
  const auto& endpoints = host.record.endpoints;
  if ((turn == 0 && host.at.port != 0) || endpoints.empty()) return host.at;
  return endpoints[turn % endpoints.size()];
}

// A restarted host announces only the addresses at which it has been seen since, and we may reach none of those.
bool is_known_only_elsewhere(const Host& host, const platform::Endpoint& at) {
  return host.at.port == 0 && std::ranges::count(host.record.endpoints, at) == 0;
}

}  // namespace

Core::Core(Guard& guard, std::vector<platform::Endpoint> endpoints, Random random)
    : guard_(guard),
      random_(random),
      hosts_(guard.self(), Random(random_())),
      watch_(hosts_, Random(random_())),
      exchange_(hosts_, guard_, out_),
      own_(hosts_, guard_, std::move(endpoints)) {}

void Core::begin(std::uint32_t life, TimePoint now) {
  own_.begin(life, now);
  next_contact_ = now + random_.between(0ns, contact_every);
  much_is_new_until_ = now + much_is_new_for;
}

void Core::join(std::vector<platform::Endpoint> endpoints) {
  for (const auto& endpoint : endpoints) {
    if (places_.size() >= places_max || std::ranges::find(places_, endpoint, &Place::at) != places_.end()) continue;
    places_.push_back({endpoint});
    if (greetings_.size() < greetings_at_once) greetings_.push_back(endpoint);
  }
}

void Core::leave(TimePoint now) {
  own_.leave();
  own_.renew(now);
  constexpr int told_first = 4;
  for (int i = 0; i < told_first; ++i)
    if (Host* const host = hosts_.any(false)) watch_.look(*host, now);
  make_calls(now);
}

void Core::greeted(const Guard::Admitted& card, const platform::Endpoint& from, TimePoint now) {
  if (const auto place = std::ranges::find(places_, from, &Place::at); place != places_.end()) place->found = card.host;
  if (card.host != guard_.self()) return ask_for_news({card.host, from}, now);
  if (!card.is_latest) outbid(card.life, now);
}

// We spoke in a life before this one, when the clock was ahead; or another agent has our name.
void Core::outbid(std::uint32_t life, TimePoint now) {
  if (life < guard_.life() || now < next_life_) return;
  next_life_ = now + new_life_each;
  own_.begin(life + 1, now);
  hosts_.note({guard_.name(), {}});
}

// Of a host that was not there before: it may know much that we do not. One tells all; the rest comes by and by. The
// answer belongs to no look: it is for what it tells.
void Core::ask_for_news(const Correspondent& to, TimePoint now) {
  const bool all = now >= next_whole_;
  if (all) next_whole_ = now + whole_each;
  Message message;
  message.kind = all ? Kind::ping_all : Kind::ping;
  message.sightings = hosts_.tidings().for_host(to.host, now);
  out_.send(to, std::move(message));
}

void Core::received(const Correspondent& from, const Message& message, TimePoint now) {
  Host* const host = hosts_.find(from.host);
  const bool was_dead = host && host->state == State::dead;
  if (host) host->at = from.at;
  switch (message.kind) {
    case Kind::news:
      break;
    case Kind::ping:
    case Kind::ping_all:
      answer(from, message, now);
      break;
    case Kind::answer:
      if (message.seen_at) own_.seen_at(*message.seen_at);
      watch_.answered(from.host, message.nonce, now);
      if (was_dead && host->state == State::alive) {
        much_is_new_until_ = now + much_is_new_for;
        ask_for_news(from, now);
      }
      break;
    case Kind::look:
      watch_.look_for(from.host, message.nonce, message.about);
      break;
    case Kind::looking:
      watch_.looking(message.about, message.nonce);
      break;
    case Kind::seen:
      watch_.seen(message.about, from.host, message.nonce, now);
      break;
  }
  for (const Sighting& sighting : message.sightings) consider(sighting, from, now);
  std::size_t budget = served_max;
  for (const Want& want : message.wants) exchange_.serve(want, from, budget);
  for (const Piece& piece : message.pieces)
    if (auto delivery = exchange_.arrived(piece, now)) accept(std::move(*delivery), now);
  make_calls(now);
}

void Core::answer(const Correspondent& from, const Message& message, TimePoint now) {
  Message reply;
  reply.kind = Kind::answer;
  reply.nonce = message.nonce;
  reply.seen_at = from.at;
  reply.sightings = hosts_.tidings().for_host(from.host, now);
  out_.send(from, std::move(reply));
  if (message.kind == Kind::ping_all)
    for (const auto& other : hosts_.all())
      out_.add(from, sighting_of(other->key, other->record.stamp, other->state, other->since, now));
  Host* const host = hosts_.find(from.host);
  if (!host) return ask_for_news(from, now);
  if (host->state == State::dead) watch_.look(*host, now);
}

void Core::consider(const Sighting& sighting, const Correspondent& from, TimePoint now) {
  const Tidings& ours = hosts_.tidings();
  if (ours.is_old(sighting)) return;
  if (const Stamp held = ours.stamp_of(sighting.host); held < sighting.stamp) {
    const bool is_forgotten =
        sighting.state == State::dead && std::chrono::seconds(sighting.dead_for_s) > forget_after - forget_spread;
    if (held != Stamp() || !is_forgotten) exchange_.mentioned(sighting, from, now);
  } else if (sighting.host != guard_.self()) {
    watch_.heard(*hosts_.find(sighting.host), sighting.state, from.host, now);
  } else {
    own_.reassure();
  }
}

void Core::accept(Delivery delivery, TimePoint now) {
  if (delivery.told.host == guard_.self()) return outbid(delivery.record.stamp.life, now);
  Host* host = hosts_.find(delivery.told.host);
  const bool is_new = host == nullptr;
  if (is_new) host = hosts_.add(delivery.told.host);
  if (!host) return;
  note_changes(*host, delivery.record);
  if (delivery.record.stamp.life != host->record.stamp.life) host->at = {};
  host->record = std::move(delivery.record);
  host->signed_record = std::move(delivery.signed_record);
  host->sections = std::move(delivery.sections);
  if (is_new) host->since = host->known = now;
  hosts_.tell(*host);
  if (host->record.left) return hosts_.set_state(*host, State::dead, now);
  if (delivery.told.state != State::dead) return watch_.renewed(*host, now);
  if (!is_new) return;
  host->known = now - std::chrono::seconds(delivery.told.dead_for_s);
  hosts_.set_state(*host, State::dead, host->known);
}

void Core::note_changes(const Host& host, const Record& next) {
  if (host.record.endpoints != next.endpoints || host.record.host.empty()) hosts_.note({next.host, {}});
  for (const SectionTitle& title : next.sections)
    if (std::ranges::find(host.record.sections, title) == host.record.sections.end())
      hosts_.note({next.host, title.name});
}

TimePoint Core::due() const { return std::min({next_contact_, watch_.due(), exchange_.due()}); }

void Core::advance(TimePoint now) {
  if (now >= next_contact_) contact(now);
  watch_.advance(now);
  exchange_.advance(now);
  make_calls(now);
}

void Core::contact(TimePoint now) {
  next_contact_ = std::max(next_contact_ + contact_every, now);
  if (guard_.is_outdated()) own_.begin(guard_.life() + 1, now);
  own_.renew(now);
  forget(now);
  Host* const host = hosts_.any(false);
  if (++contacts_ % lost_each == 0 || !host) call_the_lost(now);
  if (host) watch_.look(*host, now);
  if (host && now < much_is_new_until_ && now >= next_whole_) ask_for_news({host->key, place_of(*host, 0)}, now);
}

// Hosts that are dead may have come back, and the places where we were told to join may have somebody by now.
void Core::call_the_lost(TimePoint now) {
  if (Host* const host = hosts_.any(true)) watch_.look(*host, now);
  if (places_.empty()) return;
  const std::size_t first = random_.below(places_.size());
  for (std::size_t i = 0; i < places_.size(); ++i) {
    const Place& place = places_[(first + i) % places_.size()];
    const Host* const host = hosts_.find(place.found);
    if (!host || host->state == State::dead || is_known_only_elsewhere(*host, place.at))
      return greetings_.push_back(place.at);
  }
}

void Core::forget(TimePoint now) {
  const Host& host = *hosts_.all()[contacts_ % hosts_.all().size()];
  if (host.state != State::dead || now - host.since < forget_after) return;
  const HostKey key = host.key;
  hosts_.note({host.record.host, {}});
  hosts_.remove(key);
  guard_.forget(key);
}

void Core::make_calls(TimePoint now) {
  for (const Watch::Call& call : watch_.take_calls()) {
    const Host* const host = hosts_.find(call.to);
    if (!host) continue;
    Message message;
    message.kind = call.kind;
    message.nonce = call.nonce;
    message.about = call.about;
    if (call.kind == Kind::ping || call.kind == Kind::news) message.sightings = hosts_.tidings().for_host(call.to, now);
    out_.send({call.to, place_of(*host, call.turn)}, std::move(message));
  }
}

}  // namespace dwcp::ass
