#include "engine/node/registry/registry.hpp"

#include <algorithm>
#include <set>

#include "engine/acp/council/distances.hpp"
#include "engine/acp/council/standing.hpp"
#include "engine/acp/domain/domain.hpp"
#include "engine/acp/realm/realm.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {
namespace {

constexpr Duration between_looks = std::chrono::seconds(20), between_calls = std::chrono::seconds(5);
constexpr Duration until_majority = std::chrono::milliseconds(500);  // between questions whether it is there
constexpr unsigned missed_until_gone = 3;  // looks in a row: a guest that is only being restarted stays ours

constexpr Duration decisions_take = std::chrono::seconds(8);  // at most: a migration waits for ten, and is to hear why

acp::FindHost find_by(std::shared_ptr<const Neighbours> neighbours) {
  return [neighbours = std::move(neighbours)](const NodeId& host) -> Task<std::vector<platform::Endpoint>> {
    std::vector<platform::Endpoint> paths = neighbours->control_paths(host.text);
    if (paths.empty()) throw Error(Errc::not_found, "the address of host '" + host.text + "' is not known");
    co_return paths;
  };
}

// What is the same for all registries that this host has a part in.
acp::ServiceConfig host_of(const NodeConfig& config, std::shared_ptr<const Neighbours> neighbours) {
  acp::ServiceConfig own;
  own.cluster = config.agent.cluster;
  own.self = config.agent.node;
  own.find = find_by(std::move(neighbours));
  own.credentials = config.agent.credentials;
  own.tls = config.agent.tls;
  own.patience = decisions_take;
  own.voters = config.registry->voters;
  own.witness = config.registry->witness;
  return own;
}

std::shared_ptr<acp::Realm> make_realm(platform::Platform& platform, const NodeConfig& config,
                                       std::shared_ptr<const Neighbours> neighbours) {
  if (config.registry->etcd) return nullptr;
  acp::RealmConfig own;
  static_cast<acp::ServiceConfig&>(own) = host_of(config, std::move(neighbours));
  own.parties = config.registry->parties;
  own.secret = config.registry->secret;
  own.quorum_mark = config.registry->quorum_mark;
  return std::make_shared<acp::Realm>(platform, std::move(own));
}

std::shared_ptr<acp::Domain> make_domain(platform::Platform& platform, const NodeConfig& config,
                                         std::shared_ptr<const Neighbours> neighbours,
                                         const std::shared_ptr<acp::Realm>& all) {
  if (!all) return nullptr;
  acp::DomainConfig own;
  own.group = host_of(config, std::move(neighbours));
  own.group.folder = "domain";
  own.groups = config.registry->groups;
  if (config.registry->parties)
    for (const acp::Elector& voter : config.registry->parties->voters())
      if (voter.host == config.agent.node) own.votes_for = voter.domain;
  return std::make_shared<acp::Domain>(platform, all, std::move(own));
}

std::shared_ptr<acp::Etcd> make_etcd(platform::Platform& platform, const RegistryConfig& config) {
  return config.etcd ? std::make_shared<acp::Etcd>(platform, *config.etcd) : nullptr;
}

}  // namespace

Registry::Registry(platform::Platform& platform, migration::Hypervisor& hypervisor, const NodeConfig& config,
                   std::shared_ptr<const Neighbours> neighbours)
    : platform_(platform),
      hypervisor_(hypervisor),
      self_(config.agent.node),
      neighbours_(neighbours),
      realm_(make_realm(platform, config, neighbours)),
      etcd_(make_etcd(platform, *config.registry)),
      domain_(make_domain(platform, config, std::move(neighbours), realm_)),
      decisions_(domain_ ? std::shared_ptr<acp::Decisions>(domain_) : etcd_),
      watch_(etcd_ ? std::make_unique<EtcdWatch>(platform, etcd_) : nullptr),
      arbiter_(
          platform, decisions_, self_, [this] { return has_majority(); },
          [this](const std::string& guest) {
            const auto by_domain = domain_ ? domain_->can_decide(guest) : std::nullopt;
            return by_domain ? *by_domain : has_majority();
          },
          [this](const NodeId& host) { return std::ranges::count(members_.guest_hosts(), host) > 0; }),
      restarts_(std::make_shared<Restarts>(platform, hypervisor, decisions_, arbiter_, self_)),
      fence_(config.registry->fence
                 ? std::make_shared<Fence>(platform, *config.registry->fence, config.registry->lease, decisions_,
                                           arbiter_, self_,
                                           [this](const NodeId& host) { return members_.is_silent(host); })
                 : nullptr),
      byzantine_(config.registry->parties.has_value()),
      can_fence_(config.registry->fence && config.registry->fence->switch_off),
      members_(platform, *this, *neighbours_, self_, config.place.site) {
  if (!fence_) return;
  restarts_->hold_lease(config.registry->lease, config.registry->watchdog);
  const auto has_valid_certificate = [&platform, store = config.agent.credentials] {
    return !store || store->current()->valid_until() > platform.wall_time();
  };
  fence_->know({[this] { return members_.guest_hosts(); }, [this] { return restarts_->blocking_hosts(); },
                has_valid_certificate});
}

void Registry::ask_through(std::shared_ptr<Others> others) {
  members_.ask_through(std::move(others));
  restarts_->know_peers(
      {[this] { return members_.census(); }, [this] { return members_.guest_hosts(); }, can_fence_, byzantine_});
}

std::string Registry::text(std::string_view key) const {
  const acp::Setting* setting = known().setting(key);
  return setting ? std::string(as_text(setting->value)) : "";
}

Task<void> Registry::put(std::string key, std::string value) {
  co_await refresh();
  if (text(key) == value) co_return;
  const acp::Setting* before = known().setting(key);
  const ByteSpan bytes = as_bytes(value);
  acp::Order set = acp::Set{key, ByteVector(bytes.begin(), bytes.end()), before ? before->version : Version(0)};
  co_await order(std::move(set));
  co_await refresh();
}

// Among several trust domains, another party could write the setting.
std::optional<Hold> Registry::deferred_hold(const std::string& host) const {
  const std::string value = byzantine_ ? "" : text("hold/" + host);
  const std::size_t end = value.find('\n');
  if (end == std::string::npos) return std::nullopt;
  return Hold{value.substr(0, end), value.substr(end + 1), "the host did not answer"};
}

Task<void> Registry::defer_hold(std::string host, std::optional<Hold> hold) {
  if (byzantine_) throw Error(ErrorKind::not_supported, "a silent host cannot be closed across trust domains");
  return put("hold/" + host, hold ? hold->owner + "\n" + hold->asked_by : "");
}

std::string Registry::why_no_guests() const {
  if (!members_.has_left()) return why_no_guests(self_);
  return "host '" + self_.text + "' has left the cluster; 'dwcp cluster back " + self_.text + "' on it undoes that";
}

acp::ServiceStatus Registry::status() const { return realm_ ? realm_->status() : watch_->status(); }

Task<void> Registry::check_alarms() {
  if (watch_) co_await watch_->check_alarms();
}

const acp::Registry& Registry::agreed() const { return realm_ ? realm_->known() : known(); }

std::vector<acp::GroupStatus> Registry::groups() const {
  return domain_ ? domain_->groups() : std::vector<acp::GroupStatus>();
}

std::string Registry::why_no_guests(const NodeId& host) const {
  return acp::why_no_guests(known(), host, platform_.wall_time());
}

// Where others decide since, nobody renews what was said.
std::map<std::string, Duration> Registry::round_trips_of(const std::string& host) const {
  std::map<std::string, Duration> all;
  if (!realm_ || realm_->hosts()) return all;
  for (const auto& [to, round_trip] : acp::round_trips_of(known(), NodeId(host))) all[to.text] = round_trip;
  return all;
}

bool Registry::has_majority() const {
  const acp::ServiceStatus now = status();
  return now.part != acp::Part::none && !now.no_majority_since;
}

std::shared_ptr<acp::Service> Registry::hosts() const {
  if (auto hosts = realm_ ? realm_->hosts() : nullptr) return hosts;
  if (realm_)
    throw Error(ErrorKind::not_supported,
                "a single host cannot do this in a cluster with several trust domains: registry.domains on all hosts "
                "defines the voters");
  throw Error(ErrorKind::not_supported, "this cluster's registry is etcd (registry.kind); use etcd's own tools");
}

void Registry::accept(std::shared_ptr<amst::Session> session, ByteVector first) {
  if (members_.has_left() && status().part == acp::Part::none)
    session->abort(Failure(ErrorKind::precondition, why_no_guests()));
  else if (domain_ && !first.empty() && first.front() == acp::Domain::opening)
    domain_->accept(std::move(session), std::move(first));
  else if (realm_)
    realm_->accept(std::move(session), std::move(first));
  else
    session->abort(Failure(ErrorKind::not_supported, "host '" + self_.text + "' uses etcd as its registry"));
}

Task<void> Registry::run() {
  while (members_.has_left()) co_await platform::sleep_for(platform_, until_majority);
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(tell_guests());
    scope.spawn(members_.run());
    scope.spawn(come_back());
    scope.spawn(restarts_->run());
    if (fence_) scope.spawn(fence_->run());
    if (watch_) scope.spawn(watch_->run());
    if (etcd_) co_return co_await etcd_->run();
    scope.spawn(domain_->run());
    scope.spawn(find_hosts());
    scope.spawn(begin_if_marked());
    co_await realm_->run();
  };
  co_await platform::in_scope(platform_, std::move(body));
}

Task<void> Registry::begin() {
  if (members_.has_left()) throw Error(ErrorKind::precondition, why_no_guests());
  const auto decides = hosts();
  co_await decides->found();
}

// Of several parties each recovers what is its own.
Task<void> Registry::recover() {
  if (realm_ && !realm_->hosts() && domain_->own()) co_return co_await domain_->recover();
  const auto decides = hosts();
  co_await decides->recover();
}

Task<void> Registry::leave() {
  if (!realm_) hosts();  // throws
  const acp::ServiceStatus now = status();
  if (!realm_->hosts() &&
      std::ranges::any_of(now.hosts, [this](const acp::HostStatus& one) { return one.host == self_; }))
    throw Error(ErrorKind::not_supported,
                "host '" + self_.text +
                    "' is a voter of its trust domain; replace it in registry.domains on all hosts before it leaves");
  if (members_.has_left()) co_return;
  std::exception_ptr failure;
  try {
    co_await members_.set_left(true);
    if (now.part != acp::Part::none) co_await members_.mark_removed(self_.text);
    co_await domain_->leave();
    co_await realm_->leave();
    co_return;
  } catch (const Error&) {
    failure = std::current_exception();
  }
  co_await members_.set_left(false);
  std::rethrow_exception(failure);
}

Task<void> Registry::remove(std::string host) {
  if (byzantine_) hosts();  // throws
  co_await bury(host);
  co_await members_.mark_removed(host);
  const NodeId dead(host);
  if (realm_) co_await hosts()->remove(dead);
}

Task<void> Registry::begin_if_marked() {
  if (!co_await platform_.storage().exists(begin_mark)) co_return;
  const auto decides = realm_->hosts();  // parties begin by themselves
  if (decides) try {
      co_await decides->found();
    } catch (const Error& error) {
      if (error.code() != Errc::already_exists) throw;
    }
  co_await platform_.storage().remove(begin_mark);
}

Task<void> Registry::find_hosts() {
  for (;;) {
    std::vector<NodeId> hosts;
    for (std::string& name : neighbours_->names()) hosts.emplace_back(std::move(name));
    if (const auto decides = realm_->hosts(); decides && !members_.has_left()) decides->join(std::move(hosts));
    co_await platform::sleep_for(platform_, between_calls);
  }
}

// Whoever was taken for dead and asks is not. Its guests may run twice by now, as when they start with their host.
// The reconciler finds those, if it can ask the other hosts.
Task<void> Registry::come_back() {
  bool is_new = true, may_run_twice = false;
  for (;; co_await platform::sleep_for(platform_, between_calls)) {
    while (!arbiter_.can_decide()) co_await platform::sleep_for(platform_, until_majority);
    try {
      if (is_new) co_await decisions_->refresh();  // what is known is of the agent's former life
      is_new = false;
      if (known().is_dead(self_)) {
        may_run_twice = !members_.can_ask();
        acp::Order back = acp::Revive{self_};
        co_await arbiter_.order(std::move(back));
      }
      if (may_run_twice) co_await restarts_->give_up_taken();
      may_run_twice = false;
    } catch (const Error& error) {
      platform_.record("registry.not_back", {{"failure", error.what()}});
    }
  }
}

// Guests that were started here without anybody's asking are this host's, and those that are gone are nobody's.
Task<void> Registry::tell_guests() {
  for (;; co_await platform::sleep_for(platform_, between_looks)) {
    while (!arbiter_.can_decide()) co_await platform::sleep_for(platform_, until_majority);
    try {
      co_await look_at_guests();
    } catch (const Error& error) {
      platform_.record("registry.guests_not_told", {{"failure", error.what()}});
    }
  }
}

Task<void> Registry::look_at_guests() {
  std::set<std::string> here;
  std::vector<std::string> settled;
  const std::vector<VmId> off = co_await hypervisor_.list_off(), on = co_await hypervisor_.list();
  for (const std::vector<VmId>* some : {&off, &on}) {
    for (const VmId& vm : *some) {
      const migration::GuestInfo guest = co_await hypervisor_.find(vm);
      const std::string id = guest.uuid.empty() ? vm.text : guest.uuid;
      here.insert(id);
      const acp::Guest* known_as = known().guest(id);
      if (guest.state != migration::GuestState::running) continue;
      if (!known_as)
        co_await claim(vm, id);
      else if (domain_ && known_as->owner == self_)
        settled.push_back(id);
    }
  }
  std::map<std::string, unsigned> missed;
  for (const acp::Guest& guest : known().guests())
    if (guest.owner == self_ && !guest.intent && !here.contains(guest.id) && !restarts_->is_awaited(guest.id))
      missed[guest.id] = missed_[guest.id] + 1;
  missed_ = std::move(missed);
  std::vector<std::string> gone;
  for (const auto& [guest, looks] : missed_)
    if (looks >= missed_until_gone) gone.push_back(guest);
  for (std::string& guest : gone) {
    acp::Order forget = acp::Forget{std::move(guest), self_};
    co_await arbiter_.order(std::move(forget));
  }
  for (const std::string& guest : settled) co_await domain_->runs_here(guest);
}

Task<void> Registry::claim(VmId vm, std::string guest) {
  try {
    acp::Order ours = acp::Claim{std::move(guest), self_, Epoch(0)};
    co_await arbiter_.order(std::move(ours));
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict) throw;
    platform_.record("registry.another_has_it", {{"vm", vm.text}, {"failure", error.what()}});
  }
}

// Else who mistypes a name would take the guests of the host that he means for safe. A host that was forgotten may
// still own some.
void Registry::must_know(const std::string& host) const {
  const auto is_it = [&host](const NodeId& one) { return one.text == host; };
  const std::vector<std::string> names = neighbours_->names();
  if (is_it(self_) || std::ranges::find(names, host) != names.end()) return;
  if (std::ranges::any_of(status().hosts, is_it, &acp::HostStatus::host)) return;
  if (std::ranges::any_of(known().dead(), is_it)) return;
  const auto has_part = [&](const acp::Guest& guest) {
    return is_it(guest.owner) || (guest.intent && is_it(guest.intent->to));
  };
  if (std::ranges::any_of(known().guests(), has_part)) return;
  throw Error(Errc::not_found, "this cluster has no host '" + host + "'; 'dwcp cluster status' lists its hosts");
}

Task<void> Registry::bury(std::string host) {
  must_know(host);
  if (NodeId(host) == self_)
    throw Error(Errc::bad_value, "'" + host + "' is this host, which is running; send the request to another host");
  acp::Order dead = acp::Bury{NodeId(std::move(host))};
  co_await arbiter_.order(std::move(dead));
}

Task<void> Registry::revive(std::string host) {
  if (NodeId(host) == self_ && members_.has_left()) co_return co_await members_.set_left(false);
  must_know(host);
  if (members_.is_removed(host))
    throw Error(ErrorKind::precondition,
                "host '" + host + "' has left or was removed; 'dwcp cluster join' on it adds it again");
  acp::Order back = acp::Revive{NodeId(std::move(host))};
  co_await arbiter_.order(std::move(back));
}

}  // namespace dwcp::node
