#include "engine/edge/uplink.hpp"

#include <algorithm>

#include "engine/base/backoff.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::edge {
namespace {

constexpr Duration rebalance_interval = std::chrono::hours(1);
constexpr std::size_t dial_backs_max = 64, recent_tokens_max = 256;

}  // namespace

Uplink::Uplink(platform::Platform& platform, const Config& config)
    : platform_(platform),
      config_(config),
      site_(platform, config),
      backlog_(std::make_shared<Backlog>(platform)),
      roster_changed_(platform, platform.control()),
      random_(random_token(platform), "edge.uplink") {
  report_.run = random_token(platform);
}

Task<void> Uplink::run() {
  return platform::in_scope(platform_, [this](platform::Scope& scope) {
    for (std::size_t index = 0; index < slots_.size(); ++index) scope.spawn(keep_connected(index, scope));
    return rebalance();
  });
}

std::vector<std::string> Uplink::gateways() const {
  std::vector<std::string> names;
  for (const Slot& slot : slots_)
    if (slot.link) names.push_back(slot.gateway);
  return names;
}

std::vector<Endpoint> Uplink::paths(const std::string& host) const {
  if (reached_at_.contains(host)) return {reached_at_.at(host)};
  return site_.paths(host);
}

// Empty if the other slot has the only one.
std::string Uplink::next_gateway(std::size_t failures) const {
  std::vector<std::string> unused = site_.core_hosts(true);
  for (const Slot& slot : slots_) std::erase(unused, slot.gateway);
  return unused.empty() ? "" : unused[failures % unused.size()];
}

// A configured address comes first: the core host may not know the address at which its port is forwarded.
Task<LinkPtr> Uplink::dial(std::string core) {
  std::vector<Endpoint> addresses;
  if (config_.seeds.contains(core)) {
    const NodeId seed(core);
    try {
      if (config_.resolve) addresses = co_await config_.resolve(seed);
    } catch (const Error&) {
      // The name service may be down with the uplink; the addresses below may still work.
    }
    if (addresses.empty()) addresses = config_.seeds.at(core);
  }
  for (const Endpoint& at : site_.paths(core))
    if (!std::ranges::contains(addresses, at)) addresses.push_back(at);
  if (reached_at_.contains(core)) std::ranges::rotate(addresses, std::ranges::find(addresses, reached_at_.at(core)));
  LinkPtr link = co_await Link::dial(platform_, config_, core, std::move(addresses));
  reached_at_[core] = link->transport().remote();
  co_return link;
}

Task<void> Uplink::keep_connected(std::size_t index, platform::Scope& scope) {
  Slot& slot = slots_.at(index);
  Backoff backoff(redial_min, redial_max);
  for (std::size_t failures = 0;;) {
    co_await platform::sleep_for(platform_, backoff.next(random_));
    while (next_gateway(failures).empty()) co_await roster_changed_.wait();
    slot.gateway = next_gateway(failures);
    const std::string failure = co_await failure_of(connect(slot, scope));
    last_failure_ = slot.gateway + ": " + failure;
    // An outage of days must not fill the log.
    if (slot.link || failures == 0)
      platform_.record("edge.uplink_lost", {{"gateway", slot.gateway}, {"reason", failure}});
    failures = slot.link ? 0 : failures + 1;
    if (slot.link) backoff.reset();
    slot = {};
    if (gateways().empty()) rotation_ = {};
  }
}

Task<void> Uplink::connect(Slot& slot, platform::Scope& scope) {
  const LinkPtr link = co_await dial(slot.gateway);
  link->post(Hello{advertised(config_.addresses, *link)});
  const Link::Handler handler = [&](Message message) -> Task<void> {
    if (const auto* request = std::get_if<DialBack>(&message)) scope.spawn(answer(*request));
    if (const auto* roster = std::get_if<Roster>(&message)) co_await take_roster(slot, link, *roster);
  };
  co_await link->run(handler);
}

Task<void> Uplink::take_roster(Slot& slot, LinkPtr link, Roster roster) {
  if (!std::exchange(slot.link, link)) {
    link->post(report_);
    platform_.record("edge.uplink_connected", {{"gateway", slot.gateway}});
  }
  if (!roster.rotation.announcement.empty()) rotation_ = roster.rotation;
  // A core host that moves to another address is dialled there from now on.
  for (const CoreHost& core : roster.core)
    if (core.name != slot.gateway && site_.paths(core.name) != endpoints_of(core.addresses))
      reached_at_.erase(core.name);
  const std::string failure = co_await failure_of(site_.update(std::move(roster)));
  if (!failure.empty()) platform_.record("edge.not_stored", {{"reason", failure}});
  roster_changed_.notify_all();
}

// Joins and failures concentrate the links on a few gateways. One link stays up while the other moves.
Task<void> Uplink::rebalance() {
  for (;;) {
    co_await platform::sleep_for(platform_, random_.between(rebalance_interval / 2, rebalance_interval));
    if (gateways().size() < links_wanted) continue;
    std::vector<std::string> preferred = site_.core_hosts(true);
    preferred.resize(links_wanted);
    const auto misplaced =
        std::ranges::find_if(slots_, [&](const Slot& slot) { return !std::ranges::contains(preferred, slot.gateway); });
    if (misplaced != slots_.end()) misplaced->link->fail("moving to a preferred gateway");
  }
}

void Uplink::report_state(ByteVector state) {
  report_.state = std::move(state);
  send_report();
}

void Uplink::report_rotation(std::string stage) {
  report_.rotation_stage = std::move(stage);
  send_report();
}

void Uplink::send_report() {
  ++report_.sequence;
  for (const Slot& slot : slots_)
    if (slot.link) slot.link->post(report_);
}

// Other edge hosts reach this one only if the core has introduced them.
Task<void> Uplink::answer(DialBack request) {
  const bool is_allowed = request.requester.empty() || std::ranges::contains(site_.partners(), request.requester);
  if (!is_allowed || dialling_back_ >= dial_backs_max || std::ranges::contains(recent_tokens_, request.token))
    co_return;
  if (recent_tokens_.size() >= recent_tokens_max) recent_tokens_.pop_front();
  recent_tokens_.push_back(request.token);
  ++dialling_back_;
  const std::string failure = co_await failure_of(dial_back(request));
  --dialling_back_;
  if (!failure.empty()) platform_.record("edge.dial_back_failed", {{"peer", request.core}, {"reason", failure}});
}

Task<void> Uplink::dial_back(DialBack request) {
  const LinkPtr link = co_await dial(request.core);
  const Message attach = Attach{request.token};
  co_await link->write(attach);
  backlog_->add(link->release());
}

// Connections alternate between the gateways, so a retry avoids one that has just failed.
Task<platform::Stream> Uplink::relay_to(Endpoint tunnel) {
  const auto partner = std::ranges::find(site_.partners(), tunnel, tunnel_address);
  if (partner == site_.partners().end())
    throw Error(Errc::unreachable, "the core has ordered no migration to this edge host");
  const Message request = Relay{*partner};
  const std::vector<std::string> relays = gateways();
  if (relays.empty()) throw Error(Errc::unreachable, "this edge host is offline (" + last_failure_ + ")");
  const std::string& relay = relays[relay_turn_++ % relays.size()];
  const LinkPtr link = co_await dial(relay);
  co_await link->request(request);
  co_return link->release();
}

Task<std::string> Uplink::renew_at(std::string core) {
  std::string certificate;
  const auto renew = [&]() -> Task<void> {
    const LinkPtr link = co_await dial(core);
    const Message request = Renew();
    certificate = co_await link->request(request);
  };
  const std::string failure = co_await failure_of(renew());
  if (!failure.empty()) throw Error(Errc::unreachable, failure);
  co_return certificate;
}

}  // namespace dwcp::edge
