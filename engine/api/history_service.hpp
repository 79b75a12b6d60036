// Runs a host's history: records it, stores it, mirrors other hosts', and evaluates all of it for queries.
#pragma once

#include "engine/api/history_peers.hpp"
#include "engine/api/routes.hpp"
#include "engine/api/software.hpp"
#include "engine/history/recorder.hpp"
#include "engine/history/slo.hpp"

namespace dwcp::api {

// Keeps long evaluations off the control executor, which also renews leases. `job` must own what it uses.
template <class T>
Task<T> evaluate_on_worker(platform::Platform& platform, std::function<T()> job) {
  const auto result = std::make_shared<T>();
  std::function<WorkList()> work = [result, evaluate = std::move(job)] {
    *result = evaluate();
    return WorkList();
  };
  co_await platform.compute().run("history", std::move(work));
  co_return std::move(*result);
}

class HistoryService {
 public:
  static constexpr long queries_max = 4;  // at once

  // The service outlives this object.
  HistoryService(Service& service, const history::Config& config, ListSoftware software);

  // Until it is cancelled.
  Task<void> run();
  void note_access(const Caller& caller);
  void note_audit_line(std::string_view line) { audit_line_ = line; }

  // Waits until the store is loaded, and brings it up to date.
  Task<void> refresh();
  // Applies the defaults, and ends the period no later than now. Throws Error(bad_value) if it is empty.
  history::SloQuery query_for(std::optional<history::Time> from, std::optional<history::Time> to) const;
  // Includes the neighbouring segments, which explain outages at the period's edges. Throws Error(out_of_budget) while
  // queries_max results are in use.
  Task<std::shared_ptr<const CollectedHistory>> collect(history::SloQuery query);
  Task<history::Slo> slo(history::SloQuery query);
  // The last report, or null. A stale one is renewed in the background.
  const history::Slo* report_for_metrics();

  history::Store& store() { return store_; }
  HistoryPeers& peers() { return peers_; }
  const ListSoftware& software() const { return software_; }

 private:
  Task<void> persist(platform::Scope& scope);
  Task<void> renew_reports();
  void anchor_audit_log();

  node::Cluster& cluster_;
  platform::Platform& platform_;
  history::Config config_;
  ListSoftware software_;
  history::Store store_;
  history::Writer writer_;
  history::Recorder recorder_;
  HistoryPeers peers_;
  platform::Event loaded_event_, scraped_;
  bool loaded_ = false;
  std::map<std::string, TimePoint> accesses_;  // when each credential was last recorded
  std::vector<std::weak_ptr<const CollectedHistory>> queries_;
  std::optional<history::Slo> report_;
  std::string audit_line_;  // the newest, until its digest is recorded
  TimePoint next_anchor_{};
};

}  // namespace dwcp::api
