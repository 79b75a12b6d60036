#include "engine/api/event_feed.hpp"

#include <array>
#include <charconv>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/replication.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::api {
namespace {

constexpr std::size_t events_at_once = 256;

std::string event_text(const std::string& id, std::string_view kind, std::string_view data) {
  return "id: " + id + "\nevent: " + std::string(kind) + "\ndata: " + std::string(data) + "\n\n";
}

Task<void> write_chunk(platform::Platform& platform, ByteChannel& channel, const std::string& text) {
  std::array<char, 20> size{};
  const auto end = std::to_chars(size.data(), size.data() + size.size(), text.size(), 16).ptr;
  const std::string chunk = std::string(size.data(), end) + "\r\n" + text + "\r\n";  // RFC 9112, section 7.1
  const platform::WriteBuffers bytes(asio::buffer(chunk));
  co_await platform::with_deadline(platform, EventFeed::write_max, "sending events", channel.write(bytes));
}

// Returns when the client is gone: it has nothing more to say.
Task<void> until_gone(std::shared_ptr<ByteChannel> channel) {
  std::array<std::byte, 1024> ignored{};
  for (;;) {
    std::size_t count = 0;
    try {
      count = co_await channel->read_some(ignored);
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
    }
    if (count == 0) co_return;
  }
}

EventLog::Item item_of(const node::ClusterHost& host, TimePoint now) {
  node::ClusterHost figures = coarse(host), state = figures;
  if (state.figures) state.figures->processors_used.reset(), state.figures->memory_free.reset();
  return {host.name, text_of(state, now), text_of(figures, now), text_of(host, now)};
}

EventLog::Item item_of(const node::ClusterGuest& guest, TimePoint) {
  const std::string text = text_of(guest);
  return {guest.uuid, text, "", text};
}

EventLog::Item item_of(const node::ClusterPath& path, TimePoint) {
  const node::ClusterPath state{
      .from = path.from, .to = path.to, .mode = path.mode, .insisted = path.insisted, .epoch = path.epoch};
  const std::string text = text_of(path);
  return {path.from + ">" + path.to, text_of(state), text, text};
}

EventLog::Item item_of(const node::ClusterMigration& migration, TimePoint) {
  node::ClusterMigration state = migration;
  state.progress.clear();
  return {migration.id, text_of(state), migration.progress, text_of(migration)};
}

EventLog::Item item_of(const node::Plan& plan, TimePoint) {
  const std::string text = text_of(plan);
  return {plan.id, text, "", text};
}

EventLog::Item item_of(const node::ClusterReplication& replication, TimePoint) {
  const std::string text = fields::encode(replication);
  return {replication.uuid, std::string(node::name_of(replication.state)), text, text};
}

}  // namespace

EventFeed::EventFeed(Service& service)
    : service_(service), platform_(service.cluster.node().platform()), changed_(platform_, platform_.control()) {}

std::string EventFeed::id_of(EventLog::Number number) const {
  return service_.cluster.life() + "-" + std::to_string(number);
}

// Numbers of another agent, or of another life of this one, mean nothing here.
std::optional<EventLog::Number> EventFeed::number_of(const std::string& id) const {
  const std::string mine = service_.cluster.life() + "-";
  EventLog::Number number = 0;
  if (!id.starts_with(mine)) return {};
  const auto read = std::from_chars(id.data() + mine.size(), id.data() + id.size(), number);
  if (read.ec != std::errc() || read.ptr != id.data() + id.size()) return {};
  return number;
}

void EventFeed::publish(const node::ClusterState& state) {
  const TimePoint now = platform_.now();
  const auto before = log_.last();
  const auto take = [&](std::string_view kind, auto& old, const auto& list, bool always) {
    if (old == list && !always) return;
    std::vector<EventLog::Item> items;
    items.reserve(list->size());
    for (const auto& one : *list) items.push_back(item_of(one, now));
    log_.update(kind, std::move(items), now);
    old = list;
  };
  // Of figures that were held back, the last ones are told too.
  take("host", published_.hosts, state.hosts, true);
  take("guest", published_.guests, state.guests, false);
  take("path", published_.paths, state.paths, true);
  take("migration", published_.migrations, state.migrations, true);
  take("plan", published_.plans, state.plans, false);
  take("replication", published_.replications, state.replications, true);
  if (log_.last() != before) changed_.notify_all();
}

Task<void> EventFeed::run() {
  for (;;) {
    while (listeners_ == 0) co_await changed_.wait();
    const node::ClusterStatePtr state = co_await service_.cluster.whole();
    publish(*state);
    const TimePoint looked = platform_.now();
    co_await service_.cluster.news(looked + look_every);
    if (platform_.now() < looked + look_least) co_await platform::sleep_until(platform_, looked + look_least);
  }
}

Task<std::string> EventFeed::snapshot(const Caller& caller) {
  const node::ClusterStatePtr state = co_await service_.cluster.whole();
  publish(*state);
  co_return state_text(service_, service_.whole, *state, caller);
}

Task<void> EventFeed::tell(std::shared_ptr<ByteChannel> channel, Caller caller, std::string last_id) {
  const std::string head =
      "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\nCache-Control: no-store\r\n"
      "X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n";
  const platform::WriteBuffers bytes(asio::buffer(head));
  co_await platform::with_deadline(platform_, write_max, "sending events", channel->write(bytes));
  std::optional<EventLog::Number> heard = number_of(last_id);
  for (TimePoint told = platform_.now();;) {
    const auto events = heard ? log_.since(*heard, events_at_once) : std::nullopt;
    std::string text;
    if (!events) {
      const std::string state = co_await snapshot(caller);
      heard = log_.last();
      text = event_text(id_of(*heard), "snapshot", state);
    } else if (!events->empty()) {
      for (const EventLog::Event& event : *events) text += event_text(id_of(event.number), event.kind, *event.data);
      heard = events->back().number;
    } else if (co_await changed_.wait_until(told + sign_of_life_every)) {
      continue;
    } else {
      text = ": alive\n\n";
    }
    co_await write_chunk(platform_, *channel, text);
    told = platform_.now();
  }
}

Task<void> EventFeed::stream(std::shared_ptr<ByteChannel> channel, Caller caller, std::string last_id) {
  struct Listening {
    std::size_t& count;
    explicit Listening(std::size_t& c) : count(++c) {}
    ~Listening() { --count; }
  };
  const Listening listening(listeners_);
  changed_.notify_all();
  std::function<Task<void>(platform::Scope&)> body = [this, channel, caller,
                                                      last_id](platform::Scope& scope) -> Task<void> {
    scope.spawn(tell(channel, caller, last_id));
    co_await until_gone(channel);
    scope.cancel();
  };
  co_await platform::in_scope(platform_, std::move(body));
}

}  // namespace dwcp::api
