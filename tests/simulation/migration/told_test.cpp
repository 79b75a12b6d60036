// What the two agents log and report, for each way in which a migration may end, against the snapshot told.txt.
#include <gtest/gtest.h>

#include "tests/simulation/migration/two_hosts.hpp"
#include "tests/simulation/migration/verdicts/court.hpp"
#include "tests/simulation/told.hpp"
#include "tests/snapshot.hpp"

namespace dwcp::migration::test {
namespace {

using namespace std::chrono_literals;

// Empty: it is of no interest here, or comes again and again.
std::string line_of(const platform::Record& record) {
  static const std::set<std::string_view> of_sessions{"amst.session_opened", "amst.suspended", "amst.resumed",
                                                      "amst.session_ended",  "amst.refused",   "agent.ready"};
  const bool ours = record.name.starts_with("migration.") && record.name != "migration.progress";
  return ours || of_sessions.contains(record.name) ? in_words(record) : "";
}

class Told : public ::testing::Test {
 protected:
  // Two hosts with a guest of 4 MiB, and all that their agents say from now on.
  TwoHosts& begin(Stage stage = {}) {
    stage.guest.memory = MiB(4);
    stage.refusals_are_reports = true;
    said_.clear();
    court_ = {};
    TwoHosts& hosts = hosts_.emplace(std::move(stage));
    hosts.world().set_record_sink([this](const platform::Record& record) {
      last_ = record.name;
      const std::string line = line_of(record);
      std::vector<std::string>& of_host = said_[record.process];
      if (!line.empty() && (of_host.empty() || of_host.back() != line)) of_host.push_back(line);
    });
    return hosts;
  }
  TwoHosts& begin_with_a_cluster() {
    Stage stage;
    stage.arbiter = [this](platform::Platform& p, NodeId host) { return court_.arbiter(p, std::move(host)); };
    return begin(std::move(stage));
  }
  void until(std::string_view record) {
    TwoHosts& hosts = *hosts_;
    hosts.world().run_until([&] { return last_ == record; }, hosts.world().now() + 60s);
    EXPECT_EQ(last_, record);
  }
  // What has come of it half a minute later.
  void end(const std::string& what) {
    TwoHosts& hosts = *hosts_;
    hosts.finish(5min);
    hosts.run_for(30s);
    static constexpr const char* outcomes[] = {"completed", "rolled back", "undecided", "guest ended"};
    static constexpr const char* states[] = {"absent", "running", "paused"};
    std::string told;
    for (const auto& [host, lines] : said_)
      for (const std::string& line : lines) told += host + ": " + line + "\n";
    if (const auto& report = hosts.report())
      told += "report: " + std::string(outcomes[static_cast<int>(report->outcome)]) + " by " +
              std::string(name_of(report->movement)) + (report->forced_stop ? ", stopped by policy" : "") + ", '" +
              without_figures(report->reason) + "', " + report->security + "\n";
    for (const std::size_t host : {0, 1})
      told += std::string("guest at ") + (host ? "b" : "a") + ": " + states[static_cast<int>(hosts.state(host))] + "\n";
    all_ += "# " + what + "\n" + told + "\n";
    EXPECT_LE(hosts.running_max(), 1u) << what;
  }

  std::optional<TwoHosts> hosts_;
  std::map<std::string, std::vector<std::string>> said_;  // by host
  std::string_view last_;
  std::string all_;
  Court court_;
};

TEST_F(Told, AsItStandsInTheFile) {
  begin().migrate();
  end("it moves");
  begin().migrate({}, 0, Movement::carried);
  end("its hypervisor's own stream is carried");
  begin().migrate({}, 0, Movement::post_copy);
  end("its memory follows it");

  begin().migrate();
  until("migration.guest_stopped");
  hosts_->agent(0).cancel(TwoHosts::vm());
  end("its owner calls it off");
  begin().kill(1);
  hosts_->migrate();
  end("nobody is there");
  Stage full;
  full.agent.incoming_max = 0;
  begin(full).migrate();
  end("the destination has no room");
  Stage slow;
  slow.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(2'000'000), .delay = 10ms})};
  slow.guest.content = {.zero = 0, .repetitive = 0, .low_entropy = 0, .random = 1};
  begin(slow).migrate(Policy{.timeout = 3s});
  end("it takes too long, and stays");
  begin(slow).migrate(Policy{.timeout = 3s, .on_timeout = OnTimeout::stop_guest});
  end("it takes too long, and is stopped");
  slow.agent.session.resume_timeout = 5s;
  begin(slow).migrate();
  hosts_->run_for(3s);
  hosts_->set_paths(false);
  hosts_->run_for(20s);
  hosts_->set_paths(true);
  end("the path is away for long while it is copied");

  begin().migrate();
  until("migration.decided");
  hosts_->set_paths(false);
  hosts_->run_for(60s);
  hosts_->set_paths(true);
  end("the path is away for long when it is decided");
  begin().migrate();
  until("migration.decided");
  hosts_->kill(0);
  hosts_->run_for(1s);
  hosts_->restart(0);
  end("the source's agent dies when it is decided");
  begin().migrate();
  until("migration.prepared");
  hosts_->kill(1);
  hosts_->run_for(1s);
  hosts_->restart(1);
  end("the destination's agent dies when it is prepared");

  begin().migrate();
  until("migration.decided");
  hosts_->power_off(1);
  hosts_->run_for(1s);
  hosts_->restart(1);
  end("the destination has lost the guest that was given to it");
  begin().migrate();
  until("amst.session_opened");
  hosts_->kill(0);
  hosts_->run_for(1s);
  hosts_->restart(0);
  end("the source's agent dies while it is copied");
  Stage busy;
  busy.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(20'000'000), .delay = 10ms})};
  busy.guest.changed = 1;
  busy.guest.dirty = {.pattern = model::DirtyPattern::constant, .rate = BitRate(200'000'000), .working_set = MiB(4)};
  begin(busy).migrate(
      Policy{.downtime_max = 100ms, .throttle_max = 30, .when_not_converging = WhenNotConverging::cancel});
  end("it writes faster than the path carries, and stays");
  busy.guest.dirty = {};
  busy.guest.content = slow.guest.content;
  busy.agent.links["line"] = {.rate = BitRate(20'000'000), .reserve = BitRate(10'000'000)};
  begin(busy).migrate(Policy{.within = 1s, .priority = 1});
  end("it has less time than the line needs");

  begin_with_a_cluster().migrate();
  end("a cluster decides");
  begin_with_a_cluster().migrate();
  until("migration.asking");
  court_.line(NodeId("a")).away = court_.line(NodeId("b")).away = true;
  hosts_->run_for(20s);
  court_.line(NodeId("a")).away = court_.line(NodeId("b")).away = false;
  end("a cluster has no majority for a while");
  begin_with_a_cluster().migrate();
  until("migration.asked");
  hosts_->power_off(0);
  hosts_->run_for(1s);
  court_.bury(NodeId("a"));
  end("a cluster decides without the source, which is lost");

  begin_with_a_cluster();
  court_.give_to(NodeId("c"));
  hosts_->migrate();
  end("a cluster has given it to another host meanwhile");
  begin_with_a_cluster().migrate();
  until("migration.owner");
  hosts_->power_off(1);
  hosts_->run_for(1s);
  court_.bury(NodeId("b"));
  end("a cluster has lost the destination that ran it");
  EXPECT_SNAPSHOT_FILE("tests/simulation/migration/told.txt", all_);
}

}  // namespace
}  // namespace dwcp::migration::test
