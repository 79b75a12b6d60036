#include "scenarios/runner/sim_registry.hpp"

#include "engine/acp/domain/domain.hpp"
#include "engine/node/ha/restarts.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "scenarios/format/parties.hpp"
#include "scenarios/runner/guests.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration ask_again = std::chrono::milliseconds(500);
constexpr Duration tell_every = std::chrono::seconds(1);
constexpr const char* begun_mark = "registry.begun_mark";  // a file of the host's

bool has_majority(const acp::Realm& realm) {
  const acp::ServiceStatus now = realm.status();
  return now.part != acp::Part::none && !now.no_majority_since;
}

// Guests that are to start elsewhere when their host is lost.
struct Protection {
  bool any = false;             // of some host
  std::vector<VmId> here = {};  // that this one has at the beginning
};

std::shared_ptr<acp::Domain> domain_over(platform::Platform& platform, const std::shared_ptr<acp::Realm>& all,
                                         const acp::RealmConfig& config, acp::Groups groups) {
  if (groups.empty()) return nullptr;
  acp::DomainConfig own;
  own.group = config;
  own.group.folder = "domain";
  own.groups = std::move(groups);
  for (const acp::Elector& voter : config.parties->voters())
    if (voter.host == config.self) own.votes_for = voter.domain;
  return std::make_shared<acp::Domain>(platform, all, std::move(own));
}

class SimRegistry final : public ClusterPart {
 public:
  SimRegistry(platform::Platform& platform, migration::Hypervisor& hypervisor, const acp::RealmConfig& config,
              acp::Groups groups, bool begins, Protection protection)
      : platform_(platform),
        hypervisor_(hypervisor),
        self_(config.self),
        begins_(begins),
        protection_(std::move(protection)),
        realm_(std::make_shared<acp::Realm>(platform, config)),
        domain_(domain_over(platform, realm_, config, std::move(groups))),
        decisions_(domain_ ? std::shared_ptr<acp::Decisions>(domain_) : realm_),
        arbiter_(
            platform, decisions_, config.self, [realm = realm_] { return has_majority(*realm); },
            [this](const std::string& guest) { return can_decide_about(guest); }),
        restarts_(std::make_shared<node::Restarts>(platform, hypervisor, decisions_, arbiter_, config.self)) {}

  void serve(migration::AgentConfig& config) override { config.arbiter = &arbiter_; }
  void serve(migration::Agent& agent) override;
  Task<void> run() override;
  const acp::Registry& known() const override { return realm_->known(); }
  Task<void> bury(NodeId host) override;

 private:
  Task<void> begin();
  Task<void> protect(VmId vm);
  Task<void> tell_guests();
  bool can_decide_about(const std::string& guest) const;

  platform::Platform& platform_;
  migration::Hypervisor& hypervisor_;
  const NodeId self_;
  const bool begins_;
  const Protection protection_;
  const std::shared_ptr<acp::Realm> realm_;
  const std::shared_ptr<acp::Domain> domain_;  // over it; null where all decide about all guests
  const std::shared_ptr<acp::Decisions> decisions_;
  node::RegistryArbiter arbiter_;
  const std::shared_ptr<node::Restarts> restarts_;
};

void SimRegistry::serve(migration::Agent& agent) {
  restarts_->know(node::Restarts::here(agent, {}));
  agent.on_session([realm = realm_, domain = domain_](std::shared_ptr<amst::Session> session, ByteVector first) {
    if (domain && !first.empty() && first.front() == acp::Domain::opening)
      domain->accept(std::move(session), std::move(first));
    else
      realm->accept(std::move(session), std::move(first));
  });
}

Task<void> SimRegistry::run() {
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    if (begins_ && realm_->hosts()) scope.spawn(begin());
    if (domain_) scope.spawn(domain_->run());
    if (domain_) scope.spawn(tell_guests());
    if (protection_.any) scope.spawn(restarts_->run());
    for (const VmId& vm : protection_.here) scope.spawn(protect(vm));
    co_await realm_->run();
  };
  co_await platform::in_scope(platform_, std::move(body));
}

bool SimRegistry::can_decide_about(const std::string& guest) const {
  const auto by_domain = domain_ ? domain_->can_decide(guest) : std::nullopt;
  return by_domain ? *by_domain : has_majority(*realm_);
}

// As an agent does, and more often.
Task<void> SimRegistry::tell_guests() {
  for (;; co_await platform::sleep_for(platform_, tell_every)) {
    try {
      const std::vector<VmId> here = co_await hypervisor_.list();
      for (const VmId& vm : here) {
        const migration::GuestInfo guest = co_await hypervisor_.find(vm);
        const std::string id = guest.uuid.empty() ? vm.text : guest.uuid;
        const acp::Guest* const known = domain_->known().guest(id);
        if (guest.state != migration::GuestState::running) continue;
        const bool is_ours = known && known->owner == self_;
        acp::Order ours = acp::Claim{id, self_, Epoch(0)};
        if (!known) co_await arbiter_.order(std::move(ours));
        if (is_ours) co_await domain_->runs_here(id);
      }
    } catch (const Error& error) {
      platform_.record("scenario.guests_not_told", {{"reason", error.detail()}});
    }
  }
}

Task<void> SimRegistry::bury(NodeId host) {
  for (;; co_await platform::sleep_for(platform_, ask_again)) {
    try {
      acp::Order dead = acp::Bury{host};
      co_await arbiter_.order(std::move(dead));
      co_return;
    } catch (const Error& error) {
      platform_.record("scenario.not_buried", {{"host", host.text}, {"reason", error.detail()}});
    }
  }
}

// Until there is a registry that knows; one that is not here any more is another host's to speak of.
Task<void> SimRegistry::protect(VmId vm) {
  for (;; co_await platform::sleep_for(platform_, ask_again)) {
    if (!arbiter_.can_decide()) continue;
    ErrorCode failure;
    try {
      co_await restarts_->protect(vm);
    } catch (const Error& error) {
      failure = error.code();
    }
    if (!failure || failure == Errc::refused || failure == Errc::not_found) co_return;
  }
}

Task<void> SimRegistry::begin() {
  if (co_await platform_.storage().exists(begun_mark)) co_return;
  const auto hosts = realm_->hosts();
  try {
    co_await hosts->found();
  } catch (const Error& error) {
    if (error.code() != Errc::already_exists) throw;
  }
  const auto mark = co_await platform_.storage().open(begun_mark, platform::OpenMode::create);
  co_await mark->sync();
}

Protection protection_of(const Scenario& scenario, const std::string& host) {
  Protection protection;
  for (const auto& [vm, placed] : scenario.vms) {
    protection.any = protection.any || placed.protect;
    if (placed.protect && placed.host == host) protection.here.push_back(name_of(scenario, vm));
  }
  return protection;
}

}  // namespace

TakePart join_cluster(const Scenario& scenario, const migration::AgentConfig& agent, ClusterSeat seat) {
  acp::RealmConfig own;
  own.cluster = agent.cluster;
  own.self = agent.node;
  own.credentials = agent.credentials;
  own.hosts = std::move(seat.others);
  own.voters = scenario.cluster->voters;
  if (scenario.cluster->domains.size() > 1) {
    own.parties = electorate_of(*scenario.cluster).value();
    own.secret = voter_secret(seat.host);
  }
  return [own = std::move(own), groups = scenario.cluster->groups, begins = seat.begins,
          protection = protection_of(scenario, seat.host)](
             platform::Platform& platform, migration::Hypervisor& hypervisor) -> std::unique_ptr<ClusterPart> {
    return std::make_unique<SimRegistry>(platform, hypervisor, own, groups, begins, protection);
  };
}

}  // namespace dwcp::scenarios
