// A core host's list of all edge hosts with their last reports, in the state file "edge.directory". It decides nothing
// about guests, so it needs no consensus.
#pragma once

#include <map>
#include <set>

#include "engine/edge/messages.hpp"
#include "engine/edge/stored.hpp"
#include "engine/security/credentials.hpp"

namespace dwcp::edge {

struct DirectoryFile {
  std::vector<CoreHost> core;
  std::vector<Record> records;
};
inline auto fields_of(DirectoryFile& file) { return std::tie(file.core, file.records); }

class Directory {
 public:
  static constexpr std::size_t hosts_max = 4096, site_hosts_max = 64;

  struct Entry {
    Record record;
    std::set<std::string> gateways = {};  // that hold an uplink of it; empty: it is offline
    TimePoint received{};                 // its report
    std::uint64_t revision = 0;           // changes with its report
  };

  Directory(platform::Platform& platform, const security::CredentialStore& credentials)
      : platform_(platform), credentials_(credentials), file_(platform, "edge.directory") {}

  Task<void> load();
  Task<void> save();

  const std::map<std::string, Entry>& entries() const { return entries_; }
  const Entry* find(const std::string& name) const;
  const Entry* find(const platform::Endpoint& tunnel) const;
  std::vector<EdgeHost> hosts_of(const std::string& site) const;
  // Throws Error(out_of_budget) if `host` is new and would exceed a limit.
  void check_capacity(const EdgeHost& host) const;

  // Keeps whatever is newer. Returns whether the other hosts of the site need a new roster.
  bool merge(const std::string& gateway, const Update& update);
  void detach_all(const std::string& gateway);
  void drop_revoked();

  std::map<std::string, CoreHost> core;  // the other core hosts, as they advertise themselves

 private:
  bool is_revoked(const EdgeHost& host) const { return credentials_.is_revoked({host.name, host.serial, host.issued}); }

  platform::Platform& platform_;
  const security::CredentialStore& credentials_;
  StoredValue<DirectoryFile> file_;
  std::map<std::string, Entry> entries_;
  std::map<asio::ip::address, std::string> names_;  // by tunnel address
  std::uint64_t revision_ = 0;
};

}  // namespace dwcp::edge
