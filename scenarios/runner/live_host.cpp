#include "scenarios/runner/live_host.hpp"

#include <sched.h>
#include <time.h>

#include <boost/asio/posix/descriptor_base.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <deque>
#include <filesystem>

#include "engine/platform/deadline.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/platform/scope.hpp"
#include "scenarios/hosts/host_agent.hpp"
#include "scenarios/runner/event_log.hpp"
#include "scenarios/runner/live_report.hpp"

namespace dwcp::scenarios {
namespace {

class LiveHost {
 public:
  LiveHost(const Job& job, Provisioning& provisioning, const std::string& name, LineChannel conductor,
           std::int64_t began_ns)
      : job_(job),
        provisioning_(provisioning),
        name_(name),
        conductor_(std::move(conductor)),
        began_ns_(began_ns),
        guests_(catalogue_, guest_host_options(job.scenario, name, job.seed), [this] { return now(); }) {}

  void serve() {
    guests_.observe([this](const VmId& vm, migration::GuestState state) {
      Json wrong = Json::array();
      for (const model::Frame frame : guests_.report(vm).wrong_pages) wrong.push_back(frame.value);
      conductor_.send({{"is", "guest"},
                       {"vm", vm.text},
                       {"state", static_cast<int>(state)},
                       {"time_ns", now().time_since_epoch().count()},
                       {"wrong_pages", std::move(wrong)}});
    });
    conductor_.send({{"is", "entered"}});
    while (auto order = next_order()) {
      if (order->at("do") == "quit") return;
      if (order->at("do") == "boot") guests_.boot(VmId(order->at("vm").get<std::string>()));
      if (order->at("do") == "start" && live(*order) == End::quit) return;
    }
  }

 private:
  enum class End { killed, quit };

  TimePoint now() const { return TimePoint(Duration(monotonic_ns() - began_ns_)); }

  // What a life left undone comes first.
  std::optional<Json> next_order() {
    if (orders_.empty()) return conductor_.receive();
    std::optional<Json> order = std::move(orders_.front());
    orders_.pop_front();
    return order;
  }

  // One life of the agent. Leaving destroys its coroutines where they stand, as a kill does.
  End live(const Json& start) {
    std::optional<JoinTicket> ticket;
    if (start.contains("token")) ticket = {start.at("sponsor"), start.at("token")};
    End end = End::quit;
    {
      const auto root = job_.folder / "storage" / name_;
      std::filesystem::create_directories(root);
      platform::native::NativePlatform platform({.process = name_ + "/agent",
                                                 .root = root,
                                                 .seed = job_.seed,
                                                 .on_record = [this](const platform::Record& r) { tell(r); }});
      const auto on_migration = [this](const MigrationUpdate& update) {
        conductor_.send({{"is", "migration"}, {"update", to_json(update)}});
      };
      HostAgent agent(platform, {name_, provisioning_, guests_, ids_, common_, on_migration});
      try {
        platform.run(run_agent(platform, agent, std::move(ticket), end));
      } catch (...) {
        platform.kill();
        throw;
      }
      platform.kill();
    }
    guests_.agent_died();
    conductor_.send({{"is", "stopped"}});
    return end;
  }

  Task<void> run_agent(platform::Platform& platform, HostAgent& agent, std::optional<JoinTicket> ticket, End& end) {
    platform::Scope scope(platform, platform.control(), [this](std::exception_ptr failure) { failed(failure); });
    scope.spawn(agent.run(std::move(ticket)));
    boost::asio::posix::basic_stream_descriptor<Executor> waiting(platform.control(), dup(conductor_.descriptor()));
    for (;;) {
      for (Json& order : conductor_.take()) orders_.push_back(std::move(order));
      while (!orders_.empty()) {
        const Json order = std::move(orders_.front());
        orders_.pop_front();
        const std::string what = order.at("do");
        if (what == "call") {
          scope.spawn(answer(agent, order));
        } else if (what == "kill" || what == "quit") {
          end = what == "kill" ? End::killed : End::quit;
          co_return;
        }
      }
      if (conductor_.ended()) co_return;
      co_await waiting.async_wait(boost::asio::posix::descriptor_base::wait_read, asio::use_awaitable);
    }
  }

  Task<void> answer(HostAgent& agent, Json order) {
    const Call call({order.at("method"), order.at("target"), order.at("body")}, order.at("kind"));
    const Reply reply = co_await agent.execute(call);
    conductor_.send({{"is", "reply"}, {"number", order.at("number")}, {"status", reply.status}, {"body", reply.body}});
  }

  void failed(const std::exception_ptr& failure) {
    try {
      std::rethrow_exception(failure);
    } catch (const std::exception& error) {
      conductor_.send({{"is", "failed"}, {"why", error.what()}});
    }
  }

  void tell(platform::Record record) {
    record.time = now();  // one clock for all hosts and lives
    conductor_.send({{"is", "record"}, {"line", to_json_line(record)}, {"ready", record.name == "agent.ready"}});
  }

  const Job& job_;
  Provisioning& provisioning_;
  std::string name_;
  LineChannel conductor_;
  std::int64_t began_ns_;
  const model::Catalogue catalogue_ = make_catalogue(job_.scenario, job_.seed);
  const GuestIds ids_{catalogue_};
  model::GuestHost guests_;
  CommonKnowledge common_;
  std::deque<Json> orders_;  // taken and not yet followed
};

}  // namespace

std::int64_t monotonic_ns() {
  timespec t{};
  clock_gettime(CLOCK_MONOTONIC, &t);
  return std::int64_t{t.tv_sec} * 1'000'000'000 + t.tv_nsec;
}

void serve_live_host(const Job& job, Provisioning& provisioning, const std::string& host, LineChannel conductor,
                     std::int64_t began_ns) {
  if (job.network_namespaces && unshare(CLONE_NEWNET) != 0)
    throw Error(Errc::bad_configuration, "cannot create a network namespace; --netns needs root");
  LiveHost(job, provisioning, host, std::move(conductor), began_ns).serve();
}

}  // namespace dwcp::scenarios
