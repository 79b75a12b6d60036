#include "engine/api/history_service.hpp"

#include "engine/platform/deadline.hpp"
#include "engine/security/authority.hpp"

namespace dwcp::api {
namespace {

constexpr Duration report_interval = std::chrono::minutes(1);
constexpr Duration anchor_interval = std::chrono::minutes(1);  // a busy client must not push out the history
constexpr long reporting_hosts = 3;  // a report queries every host, so not every host exports one

}  // namespace

HistoryService::HistoryService(Service& service, const history::Config& config, ListSoftware software)
    : cluster_(service.cluster),
      platform_(cluster_.node().platform()),
      config_(config),
      software_(std::move(software)),
      store_(platform_, cluster_.name(), config),
      writer_(platform_, store_, cluster_.name(), [this] { return cluster_.time_of_day(); }),
      recorder_(cluster_, service.health, writer_),
      peers_(cluster_, service.peers, store_),
      loaded_event_(platform_, platform_.control()),
      scraped_(platform_, platform_.control()) {}

Task<void> HistoryService::run() {
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) {
    recorder_.start(scope);
    scope.spawn(renew_reports());
    return persist(scope);
  };
  co_await platform::in_scope(platform_, std::move(body));
}

Task<void> HistoryService::persist(platform::Scope& scope) {
  try {
    co_await store_.load();
  } catch (const Error& error) {
    platform_.record("history.not_loaded", {{"reason", error.detail()}});
  }
  loaded_ = true;
  loaded_event_.notify_all();
  for (unsigned slot = 0; slot < HistoryPeers::copies; ++slot) scope.spawn(peers_.mirror(slot));
  for (TimePoint flushed = platform_.now();;) {
    co_await platform::sleep_for(platform_, history::sample_interval);
    anchor_audit_log();
    if (!store_.has_unwritten() && platform_.now() - flushed < history::sync_interval) continue;
    flushed = platform_.now();
    co_await store_.flush(writer_.advance());
  }
}

void HistoryService::note_access(const Caller& caller) {
  if (caller.role && !security::is_persons(*caller.role)) return;
  const TimePoint now = platform_.now();
  std::erase_if(accesses_, [&](const auto& entry) { return now - entry.second >= history::access_interval; });
  if (!accesses_.try_emplace(caller.name + caller.certificate, now).second) return;
  history::State state{caller.role ? std::string(security::name_of(*caller.role)) : "local"};
  if (const auto facts = security::describe(caller.certificate))
    state.details = {{"serial", facts->serial}, {"valid_until", node::to_text(facts->valid_until)}};
  writer_.event("access", caller.name, state);
}

void HistoryService::anchor_audit_log() {
  if (audit_line_.empty() || platform_.now() < next_anchor_) return;
  next_anchor_ = platform_.now() + anchor_interval;
  const auto entry = fields::decode_response<evidence::AuditEntry>(std::exchange(audit_line_, {}));
  history::State state{entry.digest};
  state.details["entry"] = std::to_string(entry.entry);
  state.details["time"] = entry.time;
  writer_.event("audit", cluster_.name(), state);
}

Task<void> HistoryService::refresh() {
  while (!loaded_) co_await loaded_event_.wait();
  recorder_.sample();
}

history::SloQuery HistoryService::query_for(std::optional<history::Time> from, std::optional<history::Time> to) const {
  const history::Time now = cluster_.time_of_day(), end = std::min(to.value_or(now), now);
  const history::Time start = from.value_or(end - std::chrono::floor<history::Millis>(config_.window));
  if (start >= end)
    throw Error(Errc::bad_value,
                "'from' (" + node::to_text(start) + ") must be before 'to' (" + node::to_text(end) + ")");
  return {{start, end}, std::min(now, end + history::segment_duration), config_.objective};
}

Task<std::shared_ptr<const CollectedHistory>> HistoryService::collect(history::SloQuery query) {
  std::erase_if(queries_, [](const auto& one) { return one.expired(); });
  if (std::ssize(queries_) >= queries_max)
    throw Error(Errc::out_of_budget,
                std::to_string(queries_max) + " history queries are in progress, which is the limit; try again");
  const auto collected = std::make_shared<CollectedHistory>();
  queries_.push_back(collected);
  co_await refresh();
  const history::Interval wanted{query.period.from - history::segment_duration, query.horizon};
  *collected = co_await peers_.collect(wanted);
  co_return collected;
}

Task<history::Slo> HistoryService::slo(history::SloQuery query) {
  const auto collected = co_await collect(query);
  std::function<history::Slo()> job = [collected, query] {
    return slo_report(history::Observations(collected->segments), query, collected->missing);
  };
  co_return co_await evaluate_on_worker(platform_, std::move(job));
}

const history::Slo* HistoryService::report_for_metrics() {
  const auto precedes = [this](const std::string& host) { return host < cluster_.name() && !peers_.is_down(host); };
  if (std::ranges::count_if(cluster_.node().neighbours().names(), precedes) < reporting_hosts)
    scraped_.notify_all();
  else
    report_.reset();
  return report_ ? &*report_ : nullptr;
}

Task<void> HistoryService::renew_reports() {
  for (;;) {
    co_await scraped_.wait();
    try {
      const history::SloQuery query = query_for({}, {});
      report_ = co_await slo(query);
    } catch (const Error& error) {
      report_.reset();
      platform_.record("history.not_evaluated", {{"reason", error.detail()}});
    }
    co_await platform::sleep_for(platform_, report_interval);
  }
}

}  // namespace dwcp::api
