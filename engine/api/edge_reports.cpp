// When an edge host reports its state: at once after a change that matters, and rarely for load figures.
#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

class EdgeReporter {
 public:
  EdgeReporter(Service& service, edge::Uplink& uplink)
      : service_(service), node_(service.cluster.node()), platform_(node_.platform()), uplink_(uplink) {
    uplink.backlog()->on_connection = [wake = wake_, &clock = platform_] {
      wake->busy_until = clock.now() + busy_period;
      wake->event.notify_all();
    };
    node_.jobs()->watch([wake = wake_](const node::Job& job) {
      if (job.state == node::JobState::running) return;
      ++wake->job_changes;
      wake->event.notify_all();
    });
  }

  Task<void> run() {
    std::string reported;
    for (TimePoint figures_due;;) {
      const Signals before = signals();
      const node::ClusterStatePtr state = co_await service_.cluster.here();
      if (std::string now = essentials(*state); now != reported || platform_.now() >= figures_due) {
        reported = std::move(now);
        figures_due = platform_.now() + figures_interval;
        send(*state);
      }
      const TimePoint next = platform_.now() + (node_.jobs()->running() > 0 ? progress_interval : survey_interval);
      co_await platform::sleep_for(platform_, busy_poll);
      while (platform_.now() < next && signals() == before) {
        const bool is_busy = platform_.now() < wake_->busy_until || !node_.ready() || !node_.moving_in().empty();
        const TimePoint until = is_busy ? platform_.now() + busy_poll : next;
        co_await wake_->event.wait_until(until);
      }
    }
  }

 private:
  static constexpr Duration survey_interval = std::chrono::seconds(30), figures_interval = std::chrono::minutes(15);
  static constexpr Duration progress_interval = std::chrono::seconds(2);
  // A connection from another host may bring a guest or an order.
  static constexpr Duration busy_period = std::chrono::seconds(15), busy_poll = std::chrono::milliseconds(200);
  static constexpr std::size_t ended_migrations_max = 16;

  struct Wake {
    platform::Event event;
    TimePoint busy_until{};
    std::uint64_t job_changes = 0;
  };

  // What tells of a change without a query to the hypervisor.
  using Signals = std::tuple<std::uint64_t, std::uint64_t, std::size_t, bool, bool>;
  Signals signals() const {
    return {wake_->job_changes, node_.agent().arrivals(), node_.moving_in().size(), node_.ready(),
            node_.door().is_open()};
  }

  static std::string essentials(const node::ClusterState& state) {
    const node::ClusterHost& host = state.hosts->front();
    const node::HostFigures& figures = *host.figures;
    std::string text = host.text;
    const auto add = [&](const auto&... values) { text += as_text(replication::serialize(values...)); };
    add(figures.ready, figures.takes_guests, figures.holds.size(), figures.incoming, figures.unsettled);
    for (const node::ClusterGuest& guest : *state.guests) add(guest.uuid, guest.name, guest.state, guest.note);
    for (const node::ClusterMigration& move : *state.migrations) add(move.id, move.state, move.progress);
    return text;
  }

  void send(node::ClusterState state) {
    std::vector<node::ClusterMigration> ended, kept;
    std::ranges::partition_copy(*state.migrations, std::back_inserter(ended), std::back_inserter(kept),
                                [](const auto& move) { return move.state == node::JobState::ended; });
    std::ranges::stable_sort(ended, std::ranges::greater(), &node::ClusterMigration::ended_at);
    ended.resize(std::min(ended.size(), ended_migrations_max));
    kept.insert(kept.end(), ended.begin(), ended.end());
    state.migrations = node::share(std::move(kept));
    state.plans = node::share<node::Plan>({});
    Documents documents;
    if (auto compressed = edge::compress_state(state_text(service_, documents, state, Caller())))
      uplink_.report_state(std::move(*compressed));
    else
      platform_.record("edge.not_reported", {{"reason", compressed.error().detail}});
  }

  Service& service_;
  node::Node& node_;
  platform::Platform& platform_;
  edge::Uplink& uplink_;
  std::shared_ptr<Wake> wake_ = std::make_shared<Wake>(Wake{{platform_, platform_.control()}});
};

}  // namespace

Task<void> report_to_core(Service& service) {
  edge::Uplink* uplink = edge::uplink_of(service.cluster.node().platform());
  if (uplink == nullptr) co_return;
  EdgeReporter reporter(service, *uplink);
  co_await reporter.run();
}

}  // namespace dwcp::api
