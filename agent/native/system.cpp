#include "agent/system.hpp"

#include <fstream>

#include <unistd.h>

#include <array>

#include "agent/buckets/open.hpp"
#include "agent/credentials/credential_files.hpp"
#include "agent/native/addresses.hpp"
#include "agent/native/fence_program.hpp"
#include "agent/native/peers.hpp"
#include "agent/native/program.hpp"
#include "agent/native/software.hpp"
#include "agent/native/watchdog_device.hpp"
#include "agent/native/written_files.hpp"

namespace dwcp::agent {
namespace {

class NativeSystem final : public System {
 public:
  Result<std::string> read(const Path& file) const override {
    if (file != boot_id_file) return read_text(file);
    std::string id;  // this file reports a size of 0, which read_text() rejects
    if (!std::getline(std::ifstream(file), id)) return Failure(Errc::storage_failed, file.string() + " cannot be read");
    return id + "\n";
  }
  std::vector<api::Software> software() const override { return installed_software(); }

  Result<FileStatus> status(const Path& file) const override {
    using std::filesystem::perms;
    std::error_code error;
    const auto found = std::filesystem::status(file, error);
    if (error) {
      const bool absent = found.type() == std::filesystem::file_type::not_found;
      return Failure(absent ? Errc::not_found : Errc::storage_failed, file.string() + ": " + error.message());
    }
    return FileStatus{std::filesystem::last_write_time(file, error),
                      (found.permissions() & perms::others_all) != perms::none};
  }

  std::vector<Path> list(const Path& directory) const override {
    std::vector<Path> files;
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(directory, absent)) files.push_back(entry.path());
    return files;
  }

  void write(const Path& file, const std::string& text, bool secret) override {
    make_folder(file.parent_path());
    write_file(file, text, secret);
  }

  void make_private_directory(const Path& directory) override {
    make_folder(directory);
    std::error_code not_ours;  // the secret files in it are private in any case
    std::filesystem::permissions(directory, std::filesystem::perms::owner_all, not_ours);
  }

  bool remove(const Path& file) override {
    std::error_code error;
    return std::filesystem::remove(file, error);
  }

  node::CalendarTime time_of_day() const override {
    return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  }
  security::Entropy entropy() override { return system_entropy(); }

  std::string host_name() const override {
    std::array<char, 256> name{};
    if (gethostname(name.data(), name.size() - 1) != 0 || name[0] == '\0') return "unknown";
    return name.data();
  }

  Result<std::vector<platform::Endpoint>> resolve(const std::string& address) const override {
    return agent::resolve(address);
  }
  migration::FindPeer peer_resolver(const std::map<std::string, std::vector<std::string>>& peers) const override {
    return peer_finder(peers);
  }

  Result<node::FenceConfig> fence(const FenceSection& wanted) override {
    if (std::string why = fence_objection(wanted); !why.empty())
      return Failure(Errc::bad_configuration, std::move(why));
    FenceSection resolved = wanted;
    if (!resolved.test) resolved.test = is_standard_fence_agent(wanted);
    return fence_by(resolved);
  }
  Result<std::shared_ptr<node::Watchdog>> watchdog(const FenceSection& wanted) override {
    if (std::string why = watchdog_objection(wanted); !why.empty())
      return Failure(Errc::bad_configuration, std::move(why));
    return watchdog_at(wanted.watchdog);
  }
  Result<std::shared_ptr<archive::Store>> object_store(const BucketSection& bucket) override {
    return http_store(bucket);
  }
  Result<node::Hook> hook(const std::string& program) override {
    std::error_code absent;
    if (!program.starts_with('/') || !std::filesystem::is_regular_file(program, absent) ||
        ::access(program.c_str(), X_OK) != 0)
      return Failure(
          Errc::bad_configuration,
          "'" + program + "' cannot be run; expected the absolute path of an executable file, without arguments");
    return node::Hook([program](std::map<std::string, std::string> variables, Duration timeout) {
      return run_program({.path = program, .variables = std::move(variables), .timeout = timeout});
    });
  }
};

}  // namespace

System& native_system() {
  static NativeSystem system;
  return system;
}

}  // namespace dwcp::agent
