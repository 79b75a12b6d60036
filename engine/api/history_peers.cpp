#include "engine/api/history_peers.hpp"

#include <algorithm>

#include "engine/api/peer_calls.hpp"
#include "engine/node/view/replications.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

using history::SegmentInfo;

constexpr Duration full_comparison_interval = std::chrono::minutes(10);
constexpr Duration unsupported_retry = std::chrono::minutes(1);

void check_time(history::Time time) {
  if (time < history::Time() || time > history::end_of_time)
    throw Error(Errc::protocol_error, "its history has an invalid time");
}

void check_segment(const SegmentInfo& info) {
  check_time(info.start);
  check_time(info.until);
  if (!history::is_segment_id(info.id) || Bytes(info.size) > history::segment_size_max)
    throw Error(Errc::protocol_error, "its history has an invalid segment");
}

Task<Failure> peer_failure(Task<void> request) {
  try {
    co_await std::move(request);
  } catch (const Error& error) {
    co_return Failure(error.code(), error.detail());
  }
  co_return Failure();
}

Task<void> note_peer_failure(std::string host, Task<void> request, std::vector<std::string>& reasons) {
  const Failure failure = co_await peer_failure(std::move(request));
  if (failure.code) reasons.push_back(host + " did not contribute: " + failure.detail);
}

}  // namespace

bool HistoryPeers::is_down(const std::string& host) const {
  const auto member = cluster_.node().neighbours().member(host);
  return member && member->state == ass::State::dead;
}

Task<v1::HistoryIndex> HistoryPeers::fetch_index(std::string host, history::Interval interval) {
  const auto request = v1::get_history().where({interval.from, interval.to});
  v1::HistoryIndex index = co_await ask_host(peers_, host, request);
  check_time(index.time);
  std::ranges::for_each(index.segments, check_segment);
  co_return index;
}

Task<history::Segment> HistoryPeers::fetch(std::string host, std::string id, std::size_t offset) {
  const auto request = v1::get_history_segment(id).where({offset});
  v1::HistoryText part = co_await ask_host(peers_, host, request);
  check_segment(part.segment);
  history::Segment segment{part.segment, std::move(part.text)};
  if (segment.info.id != id || offset + segment.text.size() != segment.info.size)
    throw Error(Errc::protocol_error, "its history segment " + id + " is incomplete");
  co_return segment;
}

// The hosts form a ring, sorted by site. The opposite host is in another site, unless one site has most hosts.
std::string HistoryPeers::mirrored_host(unsigned slot) {
  std::map<std::string, std::string> sites;
  if (cluster_.node().has_registry()) sites = node::host_sites(cluster_.node(), {});
  std::vector<std::string> ring = peers_.names();
  ring.push_back(cluster_.name());
  std::ranges::sort(ring, {}, [&](const std::string& host) { return std::pair(sites[host], host); });
  std::ranges::rotate(ring, std::ranges::find(ring, cluster_.name()));
  const std::size_t distance = slot == 0 ? 1 : std::max<std::size_t>(2, ring.size() / 2);
  return distance < ring.size() ? ring[distance] : "";
}

// Besides the peer's own segments this takes those that have lost their original: a removed host's, and this host's.
Task<history::Time> HistoryPeers::copy_from(std::string host, history::Time since) {
  const history::Interval wanted{since, history::end_of_time};
  const v1::HistoryIndex index = co_await fetch_index(host, wanted);
  const std::vector<std::string> members = peers_.names();
  for (const SegmentInfo& info : index.segments) {
    if (info.host != host && std::ranges::contains(members, info.host)) continue;
    if (!store_.would_keep(info, cluster_.time_of_day())) continue;
    history::Segment tail{info, {}};
    if (const std::size_t have = store_.size_of(info.id); have < info.size) tail = co_await fetch(host, info.id, have);
    store_.extend(tail.info, tail.text);
  }
  co_return index.time < since ? history::Time() : index.time;  // its clock may have been set back
}

Task<void> HistoryPeers::mirror(unsigned slot) {
  platform::Platform& platform = cluster_.node().platform();
  std::string host;
  history::Time since{};
  TimePoint compared{};
  const auto copy = [&]() -> Task<void> { since = co_await copy_from(host, since); };
  for (Failure last;;) {
    // An older agent, one without history, or one without TLS.
    const bool unsupported = last.code == Errc::not_found || last.code == Errc::refused;
    const Duration pause = unsupported ? unsupported_retry : Duration(history::sync_interval);
    co_await platform::sleep_for(platform, pause);
    if (const std::string next = mirrored_host(slot);
        next != host || platform.now() - compared > full_comparison_interval) {
      host = next;
      since = {};
      compared = platform.now();
    }
    if (host.empty() || is_down(host)) continue;
    const Failure failure = co_await peer_failure(copy());
    if (failure.code && !last.code) platform.record("history.not_copied", {{"host", host}, {"reason", failure.detail}});
    last = failure;
  }
}

Task<std::vector<std::string>> HistoryPeers::for_each_peer(std::function<Task<void>(std::string)> ask) {
  std::vector<std::string> reasons;
  std::function<Task<void>(platform::Scope&)> ask_all = [&](platform::Scope& scope) -> Task<void> {
    for (const std::string& host : peers_.names()) {
      if (is_down(host))
        reasons.push_back(host + " did not contribute: it is unreachable");
      else
        scope.spawn(note_peer_failure(host, ask(host), reasons));
    }
    co_return;
  };
  co_await platform::in_scope(cluster_.node().platform(), std::move(ask_all));
  std::ranges::sort(reasons);
  co_return reasons;
}

Task<CollectedHistory> HistoryPeers::collect(history::Interval interval) {
  struct Source {
    SegmentInfo info;
    std::string holder;
  };
  std::map<std::string, Source> best;
  const auto offer = [&](const std::vector<SegmentInfo>& segments, const std::string& holder) {
    for (const SegmentInfo& info : segments)
      if (Source& known = best[info.id];
          std::pair(known.info.size, known.info.until) < std::pair(info.size, info.until))
        known = {info, holder};
  };
  offer(store_.list(interval), cluster_.name());
  const std::function<Task<void>(std::string)> list = [&](std::string host) -> Task<void> {
    const v1::HistoryIndex index = co_await fetch_index(host, interval);
    offer(index.segments, host);
  };
  CollectedHistory collected;
  collected.missing = co_await for_each_peer(list);

  Bytes size{0};
  for (const auto& [id, source] : best) size += Bytes(source.info.size);
  if (size > query_size_max)
    throw Error(Errc::bad_value, "the period has " + to_string(size) + " of history, and the limit is " +
                                     to_string(query_size_max) + "; choose a shorter period");
  const std::function<Task<void>(std::string)> download = [&](std::string host) -> Task<void> {
    for (const auto& source : best) {
      if (source.second.holder != host) continue;
      Task<history::Segment> read = host == cluster_.name() ? store_.read(source.first) : fetch(host, source.first, 0);
      history::Segment segment = co_await std::move(read);
      collected.segments.push_back(std::move(segment));
    }
  };
  co_await download(cluster_.name());
  const std::vector<std::string> failed = co_await for_each_peer(download);
  for (const std::string& reason : failed)
    if (!std::ranges::contains(collected.missing, reason)) collected.missing.push_back(reason);
  std::ranges::sort(collected.segments, {}, [](const history::Segment& one) { return one.info.id; });
  co_return collected;
}

}  // namespace dwcp::api
