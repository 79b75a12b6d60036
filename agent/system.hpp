// What an agent needs from its operating system beyond the Platform port: the operator's files, name resolution, and
// fence devices. Scenario hosts implement it in memory.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "engine/api/software.hpp"
#include "engine/node/state/calendar.hpp"
#include "engine/node/state/config.hpp"
#include "engine/security/authority.hpp"

namespace dwcp::archive {
class Store;
}

namespace dwcp::agent {

struct BucketSection;
struct FenceSection;

inline constexpr const char* boot_id_file = "/proc/sys/kernel/random/boot_id";

struct FileStatus {
  std::filesystem::file_time_type modified{};
  bool world_accessible = false;
};

// The file functions may be called on any thread: TLS handshakes look up invitations.
class System {
 public:
  using Path = std::filesystem::path;
  virtual ~System() = default;

  // Reads a small text file. Errors: not_found, bad_value (too large), storage_failed.
  virtual Result<std::string> read(const Path& file) const = 0;
  // Errors: not_found only if the file is known to be absent, otherwise storage_failed.
  virtual Result<FileStatus> status(const Path& file) const = 0;
  virtual std::vector<Path> list(const Path& directory) const = 0;
  // Replaces the file atomically, and creates its directory. Throws Error(storage_failed).
  virtual void write(const Path& file, const std::string& text, bool secret) = 0;
  virtual void make_private_directory(const Path& directory) = 0;
  // Returns false if the file did not exist.
  virtual bool remove(const Path& file) = 0;

  virtual node::CalendarTime time_of_day() const = 0;
  security::WallTime wall_time() const { return std::chrono::floor<std::chrono::seconds>(time_of_day()); }
  // Of a certificate issued now. It starts an hour early, for hosts whose clocks are behind.
  virtual security::Validity certificate_validity(unsigned days) const {
    return {wall_time() - std::chrono::hours(1), wall_time() + std::chrono::days(days)};
  }
  virtual security::Entropy entropy() = 0;
  virtual std::string host_name() const = 0;

  // Resolves HOST:PORT, blocking. Errors: bad_value, not_found.
  virtual Result<std::vector<platform::Endpoint>> resolve(const std::string& address) const = 0;
  // Resolves the names among `peers` at each connection. May return null if there is no name service.
  virtual migration::FindPeer peer_resolver(const std::map<std::string, std::vector<std::string>>& peers) const = 0;

  // The detail of an error starts with the key below registry.fence, such as ".program: ...".
  virtual Result<node::FenceConfig> fence(const FenceSection& wanted) = 0;
  virtual Result<std::shared_ptr<node::Watchdog>> watchdog(const FenceSection& wanted) = 0;
  virtual Result<node::Hook> hook(const std::string& program) {
    return Failure(Errc::bad_configuration, "this host cannot run programs, such as '" + program + "'");
  }
  // From the last line of the zone's file. Empty if there is none.
  std::string time_zone_rule(const std::string& zone) const;
  // For the SBOM. It may block, and is called on a worker thread.
  virtual std::vector<api::Software> software() const { return {}; }
  virtual Result<std::shared_ptr<archive::Store>> object_store(const BucketSection& /*bucket*/) {
    return Failure(Errc::bad_configuration, "this host cannot use object storage");
  }
};

// The machine that this process runs on. It has no state.
System& native_system();

}  // namespace dwcp::agent
