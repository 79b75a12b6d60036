#include "engine/node/replication/failover_jobs.hpp"

#include <filesystem>

#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::node {
namespace {

class FailoverJobsTest : public platform::native::NativeTest {
 protected:
  using State = ClusterFailoverJob::State;
  using Action = FailoverJobs::Action;

  Task<void> restart() {
    jobs_ = std::make_unique<FailoverJobs>(platform_);
    return jobs_->load(platform_.storage());
  }
  std::vector<State> states(const std::string& guest) const {
    std::vector<State> found;
    const auto all = jobs_->all();
    std::ranges::transform(all.at(guest), std::back_inserter(found), &ClusterFailoverJob::state);
    return found;
  }

  const CalendarTime early_{std::chrono::seconds(1)}, late_{std::chrono::seconds(2)};
  std::unique_ptr<FailoverJobs> jobs_;
};

TEST_F(FailoverJobsTest, ARetryJoinsTheJobAndAnotherPointReplacesIt) {
  run([&]() -> Task<void> {
    co_await restart();
    co_await jobs_->begin("db", Action::failover, std::nullopt);
    const std::string first = jobs_->running("db");
    for (int request = 0; request < 2; ++request) co_await jobs_->begin("db", Action::failover, early_);
    EXPECT_EQ(jobs_->running("db"), first);
    co_await jobs_->begin("db", Action::failover, late_);
    EXPECT_NE(jobs_->running("db"), first);
  });
  EXPECT_EQ(states("db"), (std::vector{State::failed, State::running}));
}

TEST_F(FailoverJobsTest, ARestartKeepsOutcomesAndRunningJobs) {
  run([&]() -> Task<void> {
    co_await restart();
    co_await jobs_->begin("done", Action::failover, early_);
    co_await jobs_->end("done", "");
    co_await jobs_->begin("decided", Action::failover, early_);
    co_await jobs_->begin("waiting", Action::commit, std::nullopt);
    const std::string id = jobs_->running("decided");
    co_await restart();
    EXPECT_EQ(jobs_->running("decided"), id);
    EXPECT_EQ(jobs_->all().at("waiting").back().action, Action::commit);
    co_await jobs_->end("waiting", "its owner does not continue it");
    co_await restart();
  });
  EXPECT_EQ(states("done"), std::vector{State::succeeded});
  EXPECT_EQ(states("waiting"), std::vector{State::failed});
}

TEST_F(FailoverJobsTest, KeepsTheLatestJobsUntilTheGuestIsForgotten) {
  run([&]() -> Task<void> {
    co_await restart();
    for (int job = 0; job < 9; ++job) {
      co_await jobs_->begin("db", Action::failover, early_);
      co_await jobs_->end("db", std::to_string(job));
    }
    co_await restart();
    EXPECT_EQ(jobs_->all().at("db").front().error, "5");
    co_await jobs_->forget("db");
    co_await restart();
  });
  EXPECT_TRUE(jobs_->all().empty());
}

TEST_F(FailoverJobsTest, ADamagedFileReportsNoOutcomeAndBlocksNoJob) {
  run([&]() -> Task<void> {
    co_await restart();
    co_await jobs_->begin("db", Action::failover, early_);
    co_await jobs_->end("db", "");
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder_.path()))
      if (file.is_regular_file()) std::filesystem::resize_file(file, file.file_size() / 2);
    co_await restart();
    EXPECT_TRUE(jobs_->all().empty());
    co_await jobs_->begin("db", Action::failover, late_);
    co_await restart();
  });
  EXPECT_EQ(states("db"), std::vector{State::running});
}

}  // namespace
}  // namespace dwcp::node
