// The operating system of a scenario's host. Its files outlive the agent.
#pragma once

#include <mutex>

#include "agent/system.hpp"

namespace dwcp::scenarios {

class MemorySystem final : public agent::System {
 public:
  // What the world provides. A configuration that needs a missing device is refused.
  struct Hardware {
    node::Calendar clock;
    std::function<Task<void>(std::string host)> fence = {};
    std::shared_ptr<node::Watchdog> watchdog = {};
    std::function<Task<void>(std::string host)> test_fence = {};
    std::function<node::Hook(const std::string& program)> hook = {};
    std::function<std::shared_ptr<archive::Store>(const std::string& url)> object_store = {};
  };
  // Every host has this in the default key file of buckets.
  static constexpr const char* archive_key = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
  // Without `certificate_lifetime`, certificates outlast every run.
  MemorySystem(std::string name, std::uint64_t seed, Hardware hardware, std::optional<Duration> certificate_lifetime);

  Result<std::string> read(const Path& file) const override;
  Result<agent::FileStatus> status(const Path& file) const override;
  std::vector<Path> list(const Path& directory) const override;
  void write(const Path& file, const std::string& text, bool secret) override;
  void make_private_directory(const Path&) override {}
  bool remove(const Path& file) override;
  void set_read_only(Path file) { read_only_ = std::move(file); }

  node::CalendarTime time_of_day() const override { return hardware_.clock(); }
  security::Validity certificate_validity(unsigned days) const override;
  security::Entropy entropy() override;
  std::string host_name() const override { return name_; }
  Result<std::vector<platform::Endpoint>> resolve(const std::string& address) const override;
  migration::FindPeer peer_resolver(const std::map<std::string, std::vector<std::string>>&) const override {
    return {};
  }
  Result<node::FenceConfig> fence(const agent::FenceSection& wanted) override;
  Result<std::shared_ptr<node::Watchdog>> watchdog(const agent::FenceSection& wanted) override;
  Result<node::Hook> hook(const std::string& program) override;
  Result<std::shared_ptr<archive::Store>> object_store(const agent::BucketSection& bucket) override;

 private:
  struct File {
    std::string text;
    agent::FileStatus status;
  };
  std::string name_;
  std::uint64_t seed_, entropy_streams_ = 0;
  Hardware hardware_;
  std::optional<Duration> certificate_lifetime_;
  security::WallTime created_;
  Path read_only_;
  mutable std::mutex mutex_;
  std::map<Path, File> files_;
  std::filesystem::file_time_type last_write_;
};

}  // namespace dwcp::scenarios
