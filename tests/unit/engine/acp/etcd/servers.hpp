// Debian's etcd on loopback: one, or several that decide together. In a folder of their own, ended by their process's
// number.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>

#include "engine/acp/etcd/client.hpp"
#include "tests/paths.hpp"
#include "tests/unit/cli/transfer/process.hpp"
#include "tests/unit/engine/node/free_port.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::acp::test {

using namespace std::chrono_literals;

// Empty: there is none. ./dwcp test brings it into build/deps.
inline std::string etcd_program() {
  const std::string ours = source_path("build/deps/usr/bin/etcd");
  if (std::filesystem::exists(ours)) return ours;
  const char* path = std::getenv("PATH");
  std::istringstream folders(path ? path : "");
  for (std::string folder; std::getline(folders, folder, ':');)
    if (std::filesystem::exists(folder + "/etcd")) return folder + "/etcd";
  return "";
}

class Servers {
 public:
  explicit Servers(std::size_t count, std::vector<std::string> options = {}, std::string scheme = "http://")
      : options_(std::move(options)), scheme_(std::move(scheme)) {
    for (std::size_t i = 0; i < count; ++i) {
      members_.push_back({node::test::free_port(), node::test::free_port(), {}});
      const std::string comma = i == 0 ? "" : ",";
      all_ += comma + "m" + std::to_string(i) + "=http://" + at(members_[i].peers);
    }
    for (std::size_t i = 0; i < count; ++i) start(i);
  }

  void start(std::size_t i) {
    Member& member = members_[i];
    const std::string name = "m" + std::to_string(i), clients = url(i), peers = "http://" + at(member.peers);
    std::vector<std::string> arguments{etcd_program(), "--name", name, "--data-dir", (folder_.path() / name).string(),
                                       "--logger", "zap", "--log-level", "error", "--listen-client-urls", clients,
                                       "--advertise-client-urls", clients, "--listen-peer-urls", peers,
                                       "--initial-advertise-peer-urls", peers, "--initial-cluster", all_,
                                       // On a busy machine a disk's second is long.
                                       "--heartbeat-interval", "100", "--election-timeout", "1000"};
    arguments.insert(arguments.end(), options_.begin(), options_.end());
    member.process = std::make_unique<cli::Process>(folder_.path(), name, arguments);
  }
  void kill(std::size_t i) { members_[i].process.reset(); }

  std::string url(std::size_t i) const { return scheme_ + at(members_[i].clients); }
  std::vector<std::string> urls() const {
    std::vector<std::string> all;
    for (std::size_t i = 0; i < members_.size(); ++i) all.push_back(url(i));
    return all;
  }
  const std::filesystem::path& folder() const { return folder_.path(); }

 private:
  struct Member {
    std::uint16_t clients, peers;
    std::unique_ptr<cli::Process> process;
  };
  static std::string at(std::uint16_t port) { return "127.0.0.1:" + std::to_string(port); }

  const std::vector<std::string> options_;
  const std::string scheme_;
  const platform::native::TemporaryFolder folder_;
  std::vector<Member> members_;
  std::string all_;
};

// Until etcd answers, which takes it a second after its start.
inline Task<void> until_there(platform::Platform& platform, Decisions& decisions) {
  for (;;) {
    try {
      co_return co_await decisions.refresh();
    } catch (const Error& error) {
      if (error.code() != Errc::unreachable) throw;
    }
    co_await platform::sleep_for(platform, 50ms);
  }
}

class WithEtcd : public platform::native::NativeTest {
 protected:
  void SetUp() override {
    if (etcd_program().empty()) GTEST_SKIP() << "there is no etcd (Debian: etcd-server); ./dwcp test fetches it";
  }
};

}  // namespace dwcp::acp::test
