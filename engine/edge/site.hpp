// What an edge host knows of other hosts. The state file "edge.roster" keeps it, so that a restart needs no uplink.
#pragma once

#include "engine/edge/config.hpp"
#include "engine/edge/messages.hpp"
#include "engine/edge/stored.hpp"

namespace dwcp::edge {

struct SiteFile {
  Roster roster;
  // Edge hosts of other sites with which the core has ordered migrations, oldest first. A hand-over may have to be
  // resolved days later.
  std::vector<std::string> partners;
};
inline auto fields_of(SiteFile& file) { return std::tie(file.roster, file.partners); }

class Site {
 public:
  static constexpr std::size_t partners_max = 1024;
  static constexpr std::size_t gateways_max = 16;  // each one feeds all core hosts

  // The references outlive this object.
  Site(platform::Platform& platform, const Config& config) : config_(config), file_(platform, "edge.roster") {}

  Task<void> load();
  // These take effect at once, and return when the change is durable.
  Task<void> update(Roster roster);
  Task<void> add_partner(const std::string& host);

  const std::string& name() const { return config_.site; }
  std::vector<std::string> peers() const;
  bool is_peer(const std::string& host) const;
  bool is_core(const std::string& host) const;
  const std::vector<std::string>& partners() const { return state_.partners; }
  // The gateways in this host's order of preference, then the seeds, then the other core hosts.
  std::vector<std::string> core_hosts(bool gateways_only) const;
  // Empty if the host is unknown.
  std::vector<Endpoint> paths(const std::string& host) const;

 private:
  void apply_revocations();
  Task<void> save() {
    return file_.save([this] { return state_; });
  }

  const Config& config_;
  StoredValue<SiteFile> file_;
  SiteFile state_;
};

void set_revocations(Roster& roster, const security::Revocations& revoked);

}  // namespace dwcp::edge
