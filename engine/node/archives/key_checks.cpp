#include "engine/node/archives/key_checks.hpp"

#include "engine/archive/keyring.hpp"

namespace dwcp::node {
namespace {

constexpr Duration key_check_interval = std::chrono::seconds(30);

}  // namespace

void BucketKeyChecks::tick(platform::Scope& scope, const PolicyTable& archives) {
  const TimePoint now = context_.platform.now();
  for (const archive::BucketPtr& bucket : context_.node.config().buckets) {
    Check& check = checks_.try_emplace(bucket->url.text, Check{now + key_check_interval}).first->second;
    const auto uses_it = [&](const auto& entry) { return entry.second.replica.text == bucket->url.text; };
    if (now < check.due || (check.refusal.empty() && std::ranges::none_of(archives.all(), uses_it))) continue;
    check.due = TimePoint::max();
    scope.spawn(run(*bucket));
  }
}

// On a copy of the bucket, which the writers do not share. They report every other failure.
Task<void> BucketKeyChecks::run(archive::Bucket bucket) {
  Check& check = checks_.at(bucket.url.text);
  const archive::Client client(context_.platform, std::make_shared<archive::Bucket>(std::move(bucket)));
  const auto open = [&]() -> Task<void> { co_await archive::unlock(client); };
  const Failure failure = co_await replication::attempt(open());
  if (!failure.code || failure.detail.starts_with(archive::wrong_key)) check.refusal = failure.detail;
  check.due = context_.platform.now() + key_check_interval;
}

Findings BucketKeyChecks::findings() const {
  Findings found;
  for (const auto& [url, check] : checks_)
    if (!check.refusal.empty())
      found.push_back({Finding::Check::replication, Finding::Severity::error, check.refusal,
                       "copy the bucket's current key to this host's key_file, and reload its agent",
                       context_.self.text});
  return found;
}

}  // namespace dwcp::node
