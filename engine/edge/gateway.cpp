#include "engine/edge/gateway.hpp"

#include <algorithm>

#include "engine/base/backoff.hpp"
#include "engine/edge/site.hpp"
#include "engine/edge/tunnel.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/security/edge_certificate.hpp"

namespace dwcp::edge {
namespace {

constexpr Duration refresh_interval = std::chrono::seconds(1), save_interval = std::chrono::seconds(30);
constexpr Duration report_spacing = std::chrono::milliseconds(100);  // limits the work that one edge host can cause
constexpr Duration feed_redial_max = std::chrono::seconds(5);
constexpr std::size_t stage_size_max = 128;

EdgeHost certified_host(const std::string& pem) {
  const auto certificate = security::read_edge_certificate(pem);
  if (!certificate)
    throw Error(Errc::untrusted, "the edge certificate names no site; join with 'dwcp cluster join --edge'");
  return {certificate->id.name, certificate->site, certificate->id.serial, certificate->id.issued};
}

// A peer that has lost its connection comes back before this side notices.
void replace_link(std::map<std::string, LinkPtr>& links, const LinkPtr& link) {
  if (const LinkPtr old = std::exchange(links[link->peer()], link)) old->fail("the host has connected again");
}

// False if the link has been replaced.
bool remove_link(std::map<std::string, LinkPtr>& links, const LinkPtr& link) {
  const auto found = links.find(link->peer());
  if (found == links.end() || found->second != link) return false;
  links.erase(found);
  return true;
}

}  // namespace

Gateway::Gateway(platform::Platform& platform, const Config& config)
    : platform_(platform),
      config_(config),
      directory_(platform, *config.self->credentials),
      relays_(platform, config.relay_rate),
      in_use_(platform, platform.control()) {}

Task<void> Gateway::run(CoreServices services) {
  services_ = std::move(services);
  return platform::in_scope(platform_, [this](platform::Scope& scope) { return maintain(scope); });
}

Task<void> Gateway::maintain(platform::Scope& scope) {
  while (directory_.entries().empty()) co_await in_use_.wait();
  for (TimePoint next_save;; co_await platform::sleep_for(platform_, refresh_interval)) {
    refresh();
    for (const std::string& host : services_.hosts())
      if (has_published_ && feeding_.insert(host).second) scope.spawn(keep_feed(host));
    if (platform_.now() < next_save) continue;
    next_save = platform_.now() + save_interval;
    const std::string failure = co_await failure_of(directory_.save());
    if (!failure.empty()) platform_.record("edge.not_stored", {{"reason", failure}});
  }
}

bool Gateway::is_core(const std::string& host) const {
  return host == name() || std::ranges::contains(services_.hosts(), host);
}

void Gateway::refresh() {
  Roster roster;
  for (const std::string& host : services_.hosts())
    if (directory_.core.contains(host)) roster.core.push_back(directory_.core.at(host));
  set_revocations(roster, config_.self->credentials->revocations());
  roster.rotation = services_.rotation();
  if (roster == common_) return;
  common_ = std::move(roster);
  directory_.drop_revoked();
  for (const auto& [edge, link] : uplinks_) send_roster(*link);
}

void Gateway::send_roster(Link& uplink) {
  const Directory::Entry* entry = directory_.find(uplink.peer());
  if (entry == nullptr) return uplink.fail("its certificate is revoked");
  Roster roster = common_;
  roster.core.push_back(own_entry(uplink));
  roster.peers = directory_.hosts_of(entry->record.host.site);
  uplink.post(roster);
}

void Gateway::apply(const std::string& gateway, const Update& update) {
  in_use_.notify_all();
  if (!directory_.merge(gateway, update)) return;
  for (const EdgeHost& peer : directory_.hosts_of(update.record.host.site))
    if (peer.name != update.record.host.name && uplinks_.contains(peer.name)) send_roster(*uplinks_.at(peer.name));
}

void Gateway::publish(Record record) {
  has_published_ = true;
  const bool attached = uplinks_.contains(record.host.name);
  const Update update{std::move(record), attached};
  apply(name(), update);
  for (const auto& [host, feed] : feeds_out_) feed->post(update);
}

Task<void> Gateway::enroll(std::string certificate) {
  const EdgeHost host = certified_host(certificate);
  directory_.check_capacity(host);
  publish({host});
  co_await directory_.save();
}

Task<void> Gateway::serve(LinkPtr link) {
  const std::string peer = link->peer();
  std::string failure = "it has too many connections";
  if (++open_links_[peer] <= links_per_edge_max) failure = co_await failure_of(dispatch(link));
  if (--open_links_[peer] == 0) open_links_.erase(peer);
  if (failure.empty()) co_return;
  platform_.record("edge.refused", {{"peer", peer}, {"reason", failure}});
  const Message refusal = Reply{false, failure};
  co_await failure_of(link->write(refusal));
}

// This is all that an edge certificate can ask of a core host, apart from migration sessions.
Task<void> Gateway::dispatch(LinkPtr link) {
  const Message opening = co_await link->read_opening();
  if (!link->is_with_edge()) {
    if (const auto* sender = std::get_if<CoreHost>(&opening)) co_return co_await serve_feed(link, *sender);
  } else if (const auto* hello = std::get_if<Hello>(&opening)) {
    co_return co_await serve_uplink(link, *hello);
  } else if (const auto* relay = std::get_if<Relay>(&opening)) {
    co_return co_await serve_relay(link, relay->edge);
  } else if (const auto* tunnel = std::get_if<Attach>(&opening)) {
    co_return attach(*link, tunnel->token);
  } else if (std::holds_alternative<Renew>(opening)) {
    const Message reply = Reply{true, services_.reissue(link->transport().agreement()->peer_certificate)};
    co_return co_await link->write(reply);
  }
  throw Error(Errc::refused, "the certificate's role does not allow this message");
}

Task<void> Gateway::serve_uplink(LinkPtr link, Hello hello) {
  Record record{certified_host(link->transport().agreement()->peer_certificate),
                link->transport().remote().address.to_string(), platform_.wall_time()};
  const std::string edge = record.host.name;
  if (is_core(edge)) throw Error(Errc::already_exists, "a core host is named '" + edge + "'; join with another name");
  directory_.check_capacity(record.host);
  for (const Endpoint& at : endpoints_of(hello.lan)) record.host.lan.push_back(to_string(at));
  refresh();
  replace_link(uplinks_, link);
  publish(record);
  send_roster(*link);
  platform_.record("edge.attached", {{"edge", edge}, {"address", record.public_address}});
  const Link::Handler handler = [this, &edge](Message message) { return take_report(edge, std::move(message)); };
  const std::string reason = co_await failure_of(link->run(handler));
  if (!remove_link(uplinks_, link)) co_return;
  platform_.record("edge.detached", {{"edge", edge}, {"reason", reason}});
  if (const Directory::Entry* entry = directory_.find(edge))
    publish({entry->record.host, entry->record.public_address, platform_.wall_time()});
}

Task<void> Gateway::take_report(std::string edge, Message message) {
  const auto* report = std::get_if<Report>(&message);
  const Directory::Entry* entry = directory_.find(edge);
  if (report == nullptr || entry == nullptr || report->state.size() > report_size_max ||
      report->rotation_stage.size() > stage_size_max)
    throw Error(Errc::protocol_error, "expected a report of at most " + to_string(Bytes(report_size_max)));
  // A report that comes straight from the host is the newest, even if another gateway's clock is ahead.
  const WallTime now = platform_.wall_time();
  publish({entry->record.host, entry->record.public_address, now, std::max(now, entry->record.reported), *report});
  co_await platform::sleep_for(platform_, report_spacing);
}

Task<platform::Stream> Gateway::dial(Endpoint tunnel, std::string requester) {
  const Directory::Entry* entry = directory_.find(tunnel);
  if (entry == nullptr || entry->gateways.empty()) throw Error(Errc::unreachable, "the edge host is offline");
  const DialBack request{entry->record.host.name, name(), std::move(requester), random_token(platform_)};
  const auto pending = std::make_shared<PendingDial>(PendingDial{request.edge, {platform_, platform_.control()}});
  std::erase_if(pending_, [](const auto& other) { return other.second.expired(); });
  pending_[request.token] = pending;
  // Through both gateways, because one may have failed unnoticed.
  if (uplinks_.contains(request.edge)) uplinks_.at(request.edge)->post(request);
  for (const std::string& gateway : entry->gateways)
    if (feeds_in_.contains(gateway)) feeds_in_.at(gateway)->post(request);
  co_await pending->attached.wait_until(platform_.now() + response_timeout);
  if (!pending->stream)
    throw Error(Errc::unreachable, "edge host '" + request.edge + "' did not dial back; check that it reaches '" +
                                       name() + "' (edge.advertise)");
  co_return pending->stream;
}

void Gateway::attach(Link& link, std::uint64_t token) {
  const auto found = pending_.find(token);
  const auto pending = found == pending_.end() ? nullptr : found->second.lock();
  if (!pending || pending->edge != link.peer()) return;
  pending_.erase(found);
  pending->stream = link.release();
  pending->attached.notify_all();
}

// The target decides whether it answers the requester. The refusal does not tell whether the target exists.
Task<void> Gateway::serve_relay(LinkPtr link, std::string edge) {
  const Endpoint tunnel = tunnel_address(edge);
  platform::Stream target;
  try {
    target = co_await dial(tunnel, link->peer());
  } catch (const Error&) {
    throw Error(Errc::unreachable, "the other edge host does not answer");
  }
  const Message reply = Reply{true};
  co_await link->write(reply);
  const platform::Stream source = link->release();
  co_await failure_of(relays_.join(source, target));  // the two ends report their own failures
}

Task<void> Gateway::serve_feed(LinkPtr link, CoreHost sender) {
  sender.name = link->peer();
  directory_.core[sender.name] = sender;
  replace_link(feeds_in_, link);
  directory_.detach_all(sender.name);
  link->post(own_entry(*link));
  const Link::Handler handler = [&](Message message) -> Task<void> {
    if (const auto* update = std::get_if<Update>(&message)) apply(sender.name, *update);
    co_return;
  };
  co_await failure_of(link->run(handler));
  if (remove_link(feeds_in_, link)) directory_.detach_all(sender.name);
}

Task<void> Gateway::keep_feed(std::string host) {
  Backoff backoff(redial_min, feed_redial_max);
  Random random = platform_.random("edge.feed." + host);
  for (std::string logged; is_core(host);) {
    const std::string failure = co_await failure_of(send_feed(host));
    feeds_out_.erase(host);
    if (std::exchange(logged, failure) != failure)
      platform_.record("edge.feed_lost", {{"peer", host}, {"reason", failure}});
    co_await platform::sleep_for(platform_, backoff.next(random));
  }
  feeding_.erase(host);
}

Task<void> Gateway::send_feed(std::string host) {
  std::vector<Endpoint> paths = services_.paths(host);
  const LinkPtr link = co_await Link::dial(platform_, config_, host, std::move(paths));
  link->post(own_entry(*link));
  const Link::Handler handler = [&](Message message) -> Task<void> {
    if (const auto* request = std::get_if<DialBack>(&message); request && uplinks_.contains(request->edge))
      uplinks_.at(request->edge)->post(*request);
    const auto* receiver = std::get_if<CoreHost>(&message);
    if (receiver == nullptr) co_return;
    directory_.core[host] = *receiver;
    feeds_out_[host] = link;
    for (const auto& [edge, entry] : directory_.entries()) link->post(Update{entry.record, uplinks_.contains(edge)});
  };
  co_await link->run(handler);
}

}  // namespace dwcp::edge
