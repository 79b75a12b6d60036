#include "scenarios/hosts/memory_system.hpp"

#include "agent/native/fence_program.hpp"
#include "agent/native/written_files.hpp"

namespace dwcp::scenarios {
namespace {

Failure no_such_file(const std::filesystem::path& file) {
  return {Errc::not_found, file.string() + ": a scenario's host has no such file"};
}

}  // namespace

MemorySystem::MemorySystem(std::string name, std::uint64_t seed, Hardware hardware,
                           std::optional<Duration> certificate_lifetime)
    : name_(std::move(name)),
      seed_(seed),
      hardware_(std::move(hardware)),
      certificate_lifetime_(certificate_lifetime),
      created_(std::chrono::floor<std::chrono::seconds>(hardware_.clock())) {
  files_[agent::BucketSection().key_file].text = archive_key;
}

Result<std::string> MemorySystem::read(const Path& file) const {
  const std::lock_guard lock(mutex_);
  if (!files_.contains(file)) return no_such_file(file);
  return files_.at(file).text;
}

Result<agent::FileStatus> MemorySystem::status(const Path& file) const {
  const std::lock_guard lock(mutex_);
  if (!files_.contains(file)) return no_such_file(file);
  return files_.at(file).status;
}

std::vector<MemorySystem::Path> MemorySystem::list(const Path& directory) const {
  const std::lock_guard lock(mutex_);
  std::vector<Path> paths;
  for (const auto& [path, file] : files_)
    if (path.parent_path() == directory) paths.push_back(path);
  return paths;
}

void MemorySystem::write(const Path& file, const std::string& text, bool secret) {
  const std::lock_guard lock(mutex_);
  if (file == read_only_) throw Error(Errc::storage_failed, file.string() + " is read-only");
  last_write_ += std::chrono::seconds(1);  // readers only compare for equality
  files_[file] = {text, {last_write_, !secret}};
}

bool MemorySystem::remove(const Path& file) {
  const std::lock_guard lock(mutex_);
  return files_.erase(file) > 0;
}

security::Validity MemorySystem::certificate_validity(unsigned days) const {
  using namespace std::chrono;
  if (certificate_lifetime_ && days != agent::authority_days)
    return {wall_time() - security::backdating, wall_time() + ceil<seconds>(*certificate_lifetime_)};
  if (wall_time() > created_) return {wall_time() - security::backdating, sys_days(year(2099) / 1 / 1)};
  return {sys_days(year(2025) / 12 / 1), sys_days(year(2099) / 1 / 1)};
}

security::Entropy MemorySystem::entropy() {
  return security::seeded_entropy(seed_, name_ + "/" + std::to_string(++entropy_streams_));
}

Result<std::vector<platform::Endpoint>> MemorySystem::resolve(const std::string& address) const {
  const auto endpoint = platform::parse_endpoint(address);
  if (!endpoint) return endpoint.error();
  return std::vector{*endpoint};
}

Result<node::FenceConfig> MemorySystem::fence(const agent::FenceSection& wanted) {
  if (!hardware_.fence) return Failure(Errc::bad_configuration, ": fence devices need 'world: sim'");
  node::FenceConfig config = agent::fence_by(wanted);
  if (config.switch_off) config.switch_off = hardware_.fence;  // a scenario never runs the program
  config.test = config.switch_off && wanted.test.value_or(true) ? hardware_.test_fence : nullptr;
  return config;
}

Result<std::shared_ptr<node::Watchdog>> MemorySystem::watchdog(const agent::FenceSection& wanted) {
  if (!hardware_.watchdog) return Failure(Errc::bad_configuration, ".watchdog: watchdogs need 'world: sim'");
  if (wanted.watchdog_timeout < std::chrono::seconds(1))
    return Failure(Errc::bad_configuration,
                   ".watchdog_timeout: " + to_string(wanted.watchdog_timeout) + "; expected at least 1s");
  return hardware_.watchdog;
}

Result<std::shared_ptr<archive::Store>> MemorySystem::object_store(const agent::BucketSection& bucket) {
  if (!hardware_.object_store) return Failure(Errc::bad_configuration, "buckets need 'world: sim'");
  return hardware_.object_store(bucket.url);
}

Result<node::Hook> MemorySystem::hook(const std::string& program) {
  if (!hardware_.hook) return Failure(Errc::bad_configuration, "hooks need 'world: sim'");
  return hardware_.hook(program);
}

}  // namespace dwcp::scenarios
