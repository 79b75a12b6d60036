#include "engine/ass/service.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>

#include "engine/ass/core.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/event.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::ass {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t datagram_max = 65536;
constexpr Duration farewell = 1s;  // three contacts: the others fetch our last record

// Certificates cost much to check: strangers may have so many looked at in a second, and are answered no more often.
class Allowance {
 public:
  bool take(TimePoint now) {
    left_ = std::min(each_second, left_ + each_second * to_seconds(now - at_));
    at_ = now;
    if (left_ < 1) return false;
    left_ -= 1;
    return true;
  }

 private:
  static constexpr double each_second = 100;
  double left_ = each_second;
  TimePoint at_{};
};

std::string name_for(const Config& config) {
  if (config.credentials) {
    const auto& proved = config.credentials->current()->name();
    if (!config.name.empty() && config.name != proved.node.text)
      throw Error(Errc::bad_configuration, "this host is named '" + config.name + "', but its certificate is for '" +
                                               proved.node.text + "'; omit the name");
    return proved.node.text;
  }
  if (config.name.empty() || config.name.size() > 255)
    throw Error(Errc::bad_configuration, "a host name must have 1 to 255 bytes; '" + config.name + "' has " +
                                             std::to_string(config.name.size()));
  return config.name;
}

std::vector<platform::Endpoint> endpoints_for(const Config& config) {
  if (config.endpoints.size() > Record::endpoints_max)
    throw Error(Errc::bad_configuration, std::to_string(config.endpoints.size()) + " endpoints of this host; at most " +
                                             std::to_string(Record::endpoints_max) + " can be advertised");
  if (config.endpoints.empty() && !config.listen.address.is_unspecified() && config.listen.port != 0)
    return {config.listen};
  return config.endpoints;
}

}  // namespace

struct Service::Inside {
  Inside(platform::Platform& p, const Config& config)
      : platform(p),
        listen(config.listen),
        guard(
            config.credentials ? config.credentials->current()->name().cluster : config.cluster, name_for(config),
            config.credentials, [&p](MutableByteSpan into) { p.entropy(into); }, [&p] { return p.wall_time(); }),
        core(guard, endpoints_for(config), p.random("ass")),
        changed(p, p.control()) {}

  void received(ByteSpan datagram, const platform::Endpoint& from);
  void greeted(const Guard::Opened& greeting, const platform::Endpoint& from);
  void notify();
  Task<void> flush();
  Task<void> receive();
  Task<void> keep_time();

  platform::Platform& platform;
  const platform::Endpoint listen;
  Guard guard;
  Core core;
  Allowance strangers;
  platform::Event changed;  // something may be due earlier, or run() is to end
  std::optional<platform::Datagram> socket;
  std::vector<std::pair<platform::Endpoint, ByteVector>> ready;  // to be sent, besides the core's
  OnChange on_change;
  bool ending = false;
};

void Service::Inside::received(ByteSpan datagram, const platform::Endpoint& from) {
  const Guard::Opened opened = guard.open(datagram);
  switch (opened.what) {
    case Guard::Opened::What::nothing:
      return;
    case Guard::Opened::What::stranger:
      if (strangers.take(platform.now())) ready.emplace_back(from, guard.greeting(true));
      return;
    case Guard::Opened::What::greeting:
      if (strangers.take(platform.now())) greeted(opened, from);
      return;
    case Guard::Opened::What::message:
      break;
  }
  if (const auto message = parse_message(opened.content)) core.received({opened.from, from}, *message, platform.now());
}

void Service::Inside::greeted(const Guard::Opened& greeting, const platform::Endpoint& from) {
  const auto card = guard.admit(greeting.content);
  if (!card) {
    platform.record("ass.refused", {{"from", to_string(from)}, {"reason", card.error().detail}});
    return;
  }
  if (!card->is_latest && card->host != guard.self()) {
    ready.emplace_back(from, guard.reminder(card->host));
    return;
  }
  if (greeting.asks) ready.emplace_back(from, guard.greeting(false));
  const std::uint32_t life = guard.life();
  core.greeted(*card, from, platform.now());
  if (guard.life() != life) platform.record("ass.new_life", {{"life", guard.life()}, {"known", card->life}});
}

void Service::Inside::notify() {
  for (const Change& change : core.take_changes()) {
    if (const Host* const host = core.hosts().find(key_of(change.host)); host && change.section.empty())
      platform.record("ass.host", {{"host", change.host}, {"state", std::string(name_of(host->state))}});
    if (on_change) on_change(change.host, change.section);
  }
}

// A datagram that cannot be sent is a lost one.
Task<void> Service::Inside::flush() {
  for (const auto& to : core.take_greetings()) ready.emplace_back(to, guard.greeting(true));
  for (const Letter& letter : core.take_letters()) {
    auto sealed = guard.seal(letter.to.host, write(letter.message));
    ready.emplace_back(letter.to.at, sealed ? std::move(*sealed) : guard.greeting(true));
  }
  notify();
  for (const auto& [to, datagram] : std::exchange(ready, {}))
    if (to.port != 0) [[maybe_unused]]
      const auto sent = co_await socket->async_send(asio::buffer(datagram), to, asio::as_tuple(asio::use_awaitable));
}

Task<void> Service::Inside::receive() {
  ByteVector buffer(datagram_max);
  for (;;) {
    platform::Endpoint from;
    const auto [error, size] =
        co_await socket->async_receive(asio::buffer(buffer), from, asio::as_tuple(asio::use_awaitable));
    // The kernel tells so that an earlier datagram found nobody.
    if (error == asio::error::connection_refused) continue;
    if (error) throw boost::system::system_error(error, "datagrams on " + to_string(listen));
    const TimePoint due = core.due();
    received(ByteSpan(buffer).first(size), from);
    co_await flush();
    if (core.due() < due) changed.notify_all();
  }
}

Task<void> Service::Inside::keep_time() {
  while (!ending) {
    co_await changed.wait_until(core.due());
    core.advance(platform.now());
    co_await flush();
  }
}

Service::Service(platform::Platform& platform, Config config) : inside_(std::make_shared<Inside>(platform, config)) {}
Service::~Service() = default;

Task<void> Service::run() {
  const auto inside = inside_;
  platform::Platform& platform = inside->platform;
  inside->socket.emplace(platform.datagram(inside->listen));
  const auto since_1970 = platform.wall_time().time_since_epoch().count();
  inside->core.begin(static_cast<std::uint32_t>(since_1970), platform.now());
  const std::function<Task<void>(platform::Scope&)> serve = [inside](platform::Scope& scope) -> Task<void> {
    scope.spawn(inside->receive());
    co_await inside->keep_time();
    scope.cancel();
  };
  co_await platform::in_scope(platform, serve);
}

void Service::publish(std::string_view section, ByteVector bytes) { inside_->core.publish(section, std::move(bytes)); }

static Member as_member(const Host& host) {
  return {host.record.host,
          host.record.endpoints,
          host.state,
          host.record.left,
          host.since,
          host.known,
          host.rtt > 0ns ? std::optional(host.rtt) : std::nullopt};
}

std::optional<Member> Service::member(std::string_view name) const {
  const Host* const host = inside_->core.hosts().find(key_of(name));
  return host && host->record.host == name ? std::optional(as_member(*host)) : std::nullopt;
}

std::vector<Member> Service::members() const {
  std::vector<Member> list;
  for (const auto& host : inside_->core.hosts().all()) list.push_back(as_member(*host));
  std::ranges::sort(list, {}, &Member::name);
  return list;
}

std::optional<Section> Service::section(std::string_view host, std::string_view name) const {
  const Host* const known = inside_->core.hosts().find(key_of(host));
  if (!known) return std::nullopt;
  const auto& titles = known->record.sections;
  const auto title = std::ranges::find(titles, name, &SectionTitle::name);
  if (title == titles.end()) return std::nullopt;
  return Section{known->sections[static_cast<std::size_t>(title - titles.begin())], title->changed};
}

void Service::on_change(OnChange callback) { inside_->on_change = std::move(callback); }

void Service::join(std::vector<platform::Endpoint> endpoints) {
  inside_->core.join(std::move(endpoints));
  inside_->changed.notify_all();
}

Task<void> Service::leave() {
  const auto inside = inside_;
  if (!inside->socket) co_return;
  inside->core.leave(inside->platform.now());
  inside->changed.notify_all();
  co_await platform::sleep_for(inside->platform, farewell);
  inside->ending = true;
  inside->changed.notify_all();
}

}  // namespace dwcp::ass
