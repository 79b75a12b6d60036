#include "engine/acp/domain/domain.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::acp {
namespace {

constexpr int ticks_between_looks = 20;

bool has(const std::vector<NodeId>& hosts, const NodeId& host) { return std::ranges::find(hosts, host) != hosts.end(); }

}  // namespace

Result<void> check(const Groups& groups) {
  std::map<std::string, std::string> domain_of;
  for (const auto& [domain, hosts] : groups) {
    std::vector<NodeId> all;
    for (const std::string& host : hosts) {
      all.emplace_back(host);
      if (const auto [other, is_new] = domain_of.emplace(host, domain); !is_new)
        return Failure(Errc::bad_value, "host '" + host + "' is listed in '" + other->second + "' and in '" + domain +
                                            "'; list each host once, in one domain");
    }
    if (const std::size_t size = write_group(all).size(); size > value_size_max)
      return Failure(Errc::bad_value, "the names of the " + std::to_string(hosts.size()) + " hosts of '" + domain +
                                          "' have " + std::to_string(size) + " bytes; at most " +
                                          std::to_string(value_size_max) + " are allowed");
  }
  return {};
}

struct Domain::Inside {
  Inside(platform::Platform& p, std::shared_ptr<Decisions> decides, DomainConfig c)
      : platform(p),
        all(std::move(decides)),
        config(std::move(c)),
        changed(p, p.control()),
        caller(config.group.self, number_from(p)) {}

  Task<void> live(platform::Scope& scope);
  Task<void> say_who_is_in_it();
  void find_group();
  void take_part(platform::Scope& scope);
  Task<void> begin();
  Task<bool> set(std::string key, ByteVector value);  // false: somebody else was first
  Task<void> read();
  Task<void> keep();
  Task<std::shared_ptr<Decisions>> decisions();
  bool is_wanted() const;

  platform::Platform& platform;
  const std::shared_ptr<Decisions> all;
  const DomainConfig config;
  platform::Event changed;
  Caller caller;
  std::function<void(const std::string&)> tell = {};

  bool has_read = false;  // what the file says
  bool left = false;
  bool said = false;          // who is in the group of the domain that this host votes for
  std::string domain;         // whose group this host is in; empty: none
  std::vector<NodeId> hosts;  // of that group
  std::optional<std::pair<std::string, std::vector<NodeId>>> kept;  // in the file
  std::shared_ptr<Service> group;                                   // null until this host takes part
  std::shared_ptr<Delegation> delegation;                           // likewise
};

// ---- who is in it

// Hosts that were in it stay as long as there is room: they may have guests by its word. Once in an agent's life, so
// that hosts that are configured otherwise do not take turns.
Task<void> Domain::Inside::say_who_is_in_it() {
  const auto wanted = config.groups.find(config.votes_for);
  if (said || wanted == config.groups.end()) co_return;
  co_await all->refresh();
  const std::vector<NodeId> before = group_in(all->known(), config.votes_for);
  std::vector<NodeId> now(wanted->second.begin(), wanted->second.end());
  for (const NodeId& host : before) {
    if (has(now, host)) continue;
    now.push_back(host);
    if (write_group(now).size() > value_size_max) now.pop_back();
  }
  std::ranges::sort(now);
  const bool is_news = now != before && (now.size() >= hosts_least || !before.empty());
  if (is_news && !co_await set(std::string(groups_prefix) + config.votes_for, write_group(now))) co_return;
  said = true;
}

Task<bool> Domain::Inside::set(std::string key, ByteVector value) {
  const Setting* const known = all->known().setting(key);
  const Order order = Set{std::move(key), std::move(value), known ? known->version : Version(0)};
  const Command command = caller.command(order);
  const Answer answer = co_await all->decide(command);
  co_return answer.ruling == Ruling::done;
}

// This host's own configuration says whether its guests are the group's.
bool Domain::Inside::is_wanted() const {
  const auto found = config.groups.find(domain);
  return found != config.groups.end() && found->second.size() >= hosts_least &&
         std::ranges::find(found->second, config.group.self.text) != found->second.end();
}

void Domain::Inside::find_group() {
  const NodeId& self = config.group.self;
  for (const std::string& name : domains_in(all->known())) {
    std::vector<NodeId> named = group_in(all->known(), name);
    const auto own = config.groups.find(name);
    // Another domain may say that this host is in it.
    const bool is_ours = own != config.groups.end() && has({own->second.begin(), own->second.end()}, self);
    if (!has(named, self) || !(domain.empty() ? is_ours : domain == name)) continue;
    domain = name;
    hosts = std::move(named);
  }
}

// ---- the file: domain text, group

Task<void> Domain::Inside::read() {
  if (co_await platform.storage().exists(config.file)) {
    const auto in = co_await platform.storage().open(config.file, platform::OpenMode::read);
    const Bytes size = co_await in->size();
    ByteVector content(size.value);
    content.resize(co_await in->read_at(0, content));
    FieldReader from(content);
    domain = from.get_text();
    hosts = parse_group(from.rest());
    if (!from.ok() || domain.empty() || hosts.empty())
      throw Error(
          Errc::storage_failed,
          "'" + config.file + "' is damaged; remove it, and this host fetches its group membership from its peers");
    kept.emplace(domain, hosts);
  }
  has_read = true;
  changed.notify_all();
}

Task<void> Domain::Inside::keep() {
  const std::pair now(domain, hosts);
  const ByteVector group_now = write_group(hosts);
  const ByteVector content = FieldWriter().put_text(domain).put_bytes(group_now).take();
  co_await platform::replace_file(platform.storage(), config.file, content);
  kept = now;
}

// ---- the group

void Domain::Inside::take_part(platform::Scope& scope) {
  ServiceConfig own = config.group;
  own.opening = opening;
  own.admits = [this](const NodeId& host) { return has(hosts, host); };
  group = std::make_shared<Service>(platform, std::move(own));
  DelegationConfig terms;
  terms.self = config.group.self;
  terms.domain = domain;
  terms.has_part = [this](const NodeId& host) { return has(hosts, host); };
  terms.is_there = [service = group] { return !service->status().no_majority_since; };
  terms.patience = config.group.patience;
  delegation = std::make_shared<Delegation>(platform, all, group, std::move(terms));
  delegation->on_change([this](const std::string& guest) {
    if (tell) tell(guest);
  });
  scope.spawn(group->run());
  scope.spawn(delegation->run());
}

// One host makes the group's registry: whoever the registry of all has for that. Only one that is confirmed dead has a
// successor, since two would make two.
Task<void> Domain::Inside::begin() {
  const auto begun = beginning_in(all->known(), domain);
  if (begun && begun->registry != 0) co_return;
  const std::string key = std::string(begun_prefix) + domain;
  if (!begun || (begun->by != config.group.self && all->known().is_dead(begun->by))) {
    const Beginning ours{0, config.group.self};
    co_await set(key, write(ours));
    co_return;
  }
  if (begun->by != config.group.self) co_return;
  co_await all->refresh();
  if (beginning_in(all->known(), domain) != begun) co_return;
  if (group->identity() == 0) co_await group->found();
  const Beginning there{group->identity(), config.group.self};
  co_await set(key, write(there));
}

Task<void> Domain::Inside::live(platform::Scope& scope) {
  co_await read();
  if (!domain.empty()) take_part(scope);
  if (config.groups.empty() && domain.empty()) co_return;
  for (; !left; co_await platform::sleep_for(platform, ticks_between_looks * config.group.tick)) {
    try {
      find_group();
      if (!domain.empty()) {
        if (kept != std::pair(domain, hosts)) co_await keep();
        if (!group) take_part(scope);
        group->join(hosts);
      }
      co_await say_who_is_in_it();
      if (group) co_await begin();
    } catch (const Error& error) {
      platform.record("acp.no_group", {{"domain", domain}, {"reason", error.detail()}});
    }
  }
}

// ---- the users

Domain::Domain(platform::Platform& platform, std::shared_ptr<Decisions> all, DomainConfig config)
    : inside_(std::make_shared<Inside>(platform, std::move(all), std::move(config))) {
  inside_->tell = [this](const std::string& guest) { Decisions::tell(guest); };
  inside_->all->on_change([weak = std::weak_ptr(inside_)](const std::string& guest) {
    const auto inside = weak.lock();
    if (inside && !inside->delegation && inside->tell) inside->tell(guest);
  });
}

Domain::~Domain() { inside_->tell = nullptr; }

Task<void> Domain::run() {
  const auto inside = inside_;
  const std::function<Task<void>(platform::Scope&)> live = [inside](platform::Scope& scope) {
    return inside->live(scope);
  };
  co_await platform::in_scope(inside->platform, live);
}

void Domain::accept(std::shared_ptr<amst::Session> session, ByteVector first) {
  if (inside_->group) return inside_->group->accept(std::move(session), std::move(first));
  session->abort(
      Failure(ErrorKind::not_enabled, "host '" + inside_->config.group.self.text + "' is not in a consensus group"));
}

// Not before it is known whether this host is in a group: what the others say alone of its guests would be wrong.
Task<std::shared_ptr<Decisions>> Domain::Inside::decisions() {
  while (!has_read || (!domain.empty() && !delegation)) co_await changed.wait_until(platform.now() + config.group.tick);
  if (delegation) co_return delegation;
  co_return all;
}

Task<void> Domain::runs_here(std::string guest) {
  const auto delegation = inside_->delegation;
  if (!delegation) co_return;
  const auto begun = beginning_in(inside_->all->known(), inside_->domain);
  const bool is_there = begun && begun->registry != 0 && begun->registry == inside_->group->identity();
  if (!inside_->is_wanted() && delegation->is_delegated(guest)) co_return co_await delegation->recall(guest);
  if (inside_->is_wanted() && is_there && !inside_->group->status().no_majority_since)
    co_await delegation->delegate(guest);
}

std::optional<bool> Domain::can_decide(const std::string& guest) const {
  if (!inside_->delegation || !inside_->delegation->is_delegated(guest)) return {};
  return !inside_->group->status().no_majority_since;
}

std::vector<GroupStatus> Domain::groups() const {
  const Registry& all = inside_->all->known();
  std::vector<GroupStatus> groups;
  for (const std::string& name : domains_in(all)) {
    GroupStatus group{.domain = name, .hosts = group_in(all, name)};
    group.guests = static_cast<std::size_t>(std::ranges::count(all.guests(), owner_of_domain(name), &Guest::owner));
    group.is_own = inside_->group && name == inside_->domain;
    if (group.is_own) group.status = inside_->group->status();
    groups.push_back(std::move(group));
  }
  return groups;
}

Task<void> Domain::recover() {
  const auto inside = inside_;
  const auto group = inside->group;
  if (!group)
    throw Error(ErrorKind::not_enabled,
                "host '" + inside->config.group.self.text + "' is not in a consensus group (registry.groups)");
  if (group->identity() != 0) co_return co_await group->recover();
  co_await group->found();
  const Beginning anew{group->identity(), inside->config.group.self};
  co_await inside->set(std::string(begun_prefix) + inside->domain, write(anew));
}

Task<void> Domain::leave() {
  const auto inside = inside_;
  inside->left = true;
  if (const auto group = inside->group) co_await group->leave();
  co_await inside->platform.storage().remove(inside->config.file);
}

std::shared_ptr<Service> Domain::own() const { return inside_->group; }

Task<Answer> Domain::decide(Command command) {
  const auto inside = inside_;
  const auto decisions = co_await inside->decisions();
  co_return co_await decisions->decide(std::move(command));
}

Task<void> Domain::refresh() {
  const auto inside = inside_;
  const auto decisions = co_await inside->decisions();
  co_await decisions->refresh();
}

Task<void> Domain::refresh_guest(std::string guest) {
  const auto inside = inside_;
  const auto decisions = co_await inside->decisions();
  co_await decisions->refresh_guest(std::move(guest));
}

const Registry& Domain::known() const {
  return inside_->delegation ? inside_->delegation->known() : inside_->all->known();
}

}  // namespace dwcp::acp
