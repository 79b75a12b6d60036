#include "engine/api/documents.hpp"

#include <algorithm>
#include <cmath>

#include "engine/api/messages/cluster.hpp"

namespace dwcp::api {
namespace {

template <class T, class Write>
SharedText list_text(std::string_view key, const std::vector<T>& list, const Write& write) {
  std::string text = "{\"" + std::string(key) + "\":[";
  for (const T& one : list) text += (&one == list.data() ? "" : ",") + write(one);
  return std::make_shared<const std::string>(text + "]}");
}

}  // namespace

std::string_view name_of(node::Presence presence) {
  return fields::word_at(fields::words_of<node::Presence>, static_cast<std::size_t>(presence));
}

std::string_view name_of(node::Running state) {
  return fields::word_at(fields::words_of<node::Running>, static_cast<std::size_t>(state));
}

std::string text_of(const node::ClusterHost& host, TimePoint now) {
  return fields::encode(v1::host_message(host, now));
}
std::string text_of(const node::ClusterGuest& guest) { return fields::encode(guest); }
std::string text_of(const node::ClusterPath& path) { return fields::encode(path); }
std::string text_of(const node::ClusterMigration& migration) { return fields::encode(migration); }
std::string text_of(const node::Plan& plan) { return fields::encode(plan); }

node::ClusterState read_state(std::string_view text, TimePoint now) {
  return v1::state_of(fields::decode_response<v1::State>(text), now);
}

node::ClusterHost coarse(node::ClusterHost host) {
  host.known.reset();
  if (!host.figures) return host;
  node::HostFigures& figures = *host.figures;
  figures.uptime = Duration(0);
  const double step = std::max(1u, figures.processors.value_or(1)) / 10.0;
  if (figures.processors_used) figures.processors_used = std::round(*figures.processors_used / step) * step;
  const std::uint64_t part = std::max<std::uint64_t>(1, figures.memory.value_or(Bytes(0)).value / 32);
  if (figures.memory_free) figures.memory_free = Bytes(figures.memory_free->value / part * part);
  return host;
}

std::uint64_t StateTag::of(const node::ClusterState& state) {
  std::vector<node::ClusterHost> hosts;
  for (const node::ClusterHost& host : *state.hosts) hosts.push_back(coarse(host));
  const bool same = number_ > 0 && *last_.hosts == hosts && last_.guests == state.guests &&
                    last_.paths == state.paths && last_.migrations == state.migrations && last_.plans == state.plans &&
                    last_.replications == state.replications;
  if (same) return number_;
  last_ = state;
  last_.hosts = node::share(std::move(hosts));
  return ++number_;
}

template <class T>
SharedText Documents::Kept<T>::text(std::string_view key, const node::SharedList<T>& now) {
  if (now != list || !written) {
    written = list_text(key, *now, fields::encode<T>);
    list = now;
  }
  return written;
}

template struct Documents::Kept<node::ClusterGuest>;
template struct Documents::Kept<node::ClusterPath>;
template struct Documents::Kept<node::ClusterMigration>;
template struct Documents::Kept<node::Plan>;
template struct Documents::Kept<node::ClusterReplication>;

SharedText Documents::hosts(const node::SharedList<node::ClusterHost>& list, TimePoint now) {
  if (list != hosts_.list || !hosts_.written) {
    hosts_.written = list_text("hosts", *list, [&](const node::ClusterHost& host) { return text_of(host, now); });
    hosts_.list = list;
  }
  return hosts_.written;
}

}  // namespace dwcp::api
