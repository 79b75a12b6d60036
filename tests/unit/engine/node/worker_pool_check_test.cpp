// The doctor's check of the hypervisor's worker pool.
#include <gmock/gmock.h>
#include "engine/node/health/worker_pool.hpp"

namespace dwcp::node {
namespace {

Finding pool_finding(migration::WorkerPool pool, std::size_t guests) {
  const std::optional<Finding> finding = check_worker_pool(pool, guests);
  EXPECT_TRUE(finding) << guests << " guests, " << pool.size << " workers";
  return finding.value_or(Finding());
}

TEST(WorkerPoolCheck, IsSilentWhileAllGuestsCanBeStaged) {
  EXPECT_FALSE(check_worker_pool({.size = 20}, 0));
  EXPECT_FALSE(check_worker_pool({.size = 20}, 10));
  EXPECT_FALSE(check_worker_pool({.size = prepared_workers}, 118));
  EXPECT_FALSE(check_worker_pool({}, 10'000));
}

TEST(WorkerPoolCheck, WarnsOfAPoolThatIsTooSmall) {
  const Finding finding = pool_finding({.size = 20}, 15);
  EXPECT_EQ(finding.check, Finding::Check::hypervisor);
  EXPECT_EQ(finding.severity, Finding::Severity::warning);
  EXPECT_THAT(finding.message, testing::HasSubstr("10 of 15"));
  EXPECT_THAT(finding.remedy, testing::HasSubstr("dwcp cluster prepare"));
}

TEST(WorkerPoolCheck, NamesASizeWherePreparingDoesNotSuffice) {
  EXPECT_THAT(pool_finding({.size = 20}, 118).remedy, testing::Not(testing::HasSubstr("max_workers =")));
  EXPECT_THAT(pool_finding({.size = prepared_workers}, 119).remedy, testing::HasSubstr("max_workers = 256"));
}

TEST(WorkerPoolCheck, WarnsOfAnAssumedSize) {
  const Finding few = pool_finding({.size = 20, .is_assumed = true}, 1);
  EXPECT_EQ(few.severity, Finding::Severity::warning);
  EXPECT_THAT(few.remedy, testing::HasSubstr("libvirtd-admin.socket"));
  EXPECT_THAT(pool_finding({.size = 20, .is_assumed = true}, 30).remedy,
              testing::AllOf(testing::HasSubstr("libvirtd-admin.socket"), testing::HasSubstr("dwcp cluster prepare")));
}

}  // namespace
}  // namespace dwcp::node
