#include "engine/node/health/host_health.hpp"

#include <algorithm>

#include "engine/node/health/tcp_buffers.hpp"
#include "engine/node/health/worker_pool.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::node {
namespace {

using Check = Finding::Check;
using Severity = Finding::Severity;

constexpr Duration disk_probe_interval = std::chrono::seconds(10);
// Every agent start and every election has a moment without a leader.
constexpr Duration election_grace = std::chrono::seconds(3);
constexpr std::size_t fences_tested = 2;  // by each host: BMCs accept few sessions

}  // namespace

Task<void> HostHealth::run() {
  const auto& config = node_.config().registry;
  if (!config || !config->fence || !config->fence->test) co_return;
  for (Duration pause = std::chrono::seconds(10);; pause = std::chrono::minutes(fence_errors_.empty() ? 10 : 1)) {
    co_await platform::sleep_for(node_.platform(), pause);
    std::vector<NodeId> targets = node_.registry().members().guest_hosts();
    std::ranges::rotate(targets, std::ranges::upper_bound(targets, node_.config().agent.node));
    targets.resize(std::min(targets.size(), fences_tested));
    std::map<std::string, std::string> errors;
    for (const NodeId& target : targets) {
      try {
        co_await config->fence->test(target.text);
      } catch (const Error& error) {
        errors[target.text] = error.detail();
      }
    }
    fence_errors_ = std::move(errors);
  }
}

Task<void> HostHealth::probe_disk() {
  constexpr const char* file = "probe";
  platform::Platform& platform = node_.platform();
  if (disk_probed_at_ && platform.now() < *disk_probed_at_ + disk_probe_interval) co_return;
  disk_probed_at_ = platform.now();
  try {
    co_await platform::write_state_file(platform.storage(), file, 1, ByteVector(KiB(64).value));
    disk_error_.clear();
  } catch (const Error& error) {
    disk_error_ = Failure(error.code(), error.detail()).message();
  }
  try {
    co_await platform.storage().remove(std::string(file) + (disk_error_.empty() ? "" : ".new"));
  } catch (const Error& error) {
    disk_error_ = error.detail();
  }
}

Task<Findings> HostHealth::check(ClusterStatePtr here) {
  co_await probe_disk();
  Findings found;
  if (!disk_error_.empty())
    found.push_back({Check::disk, Severity::error, "the state directory is not writable: " + disk_error_,
                     "free space on its file system, or repair it"});
  const auto is_active = [](const ClusterGuest& guest) { return guest.state != Running::off; };
  const auto active_guests = static_cast<std::size_t>(std::ranges::count_if(*here->guests, is_active));
  if (const std::string& error = here->hosts->front().text; !error.empty())
    found.push_back(
        {Check::hypervisor, Severity::error, "the hypervisor does not respond: " + error, "restart libvirtd"});
  else if (auto finding = check_worker_pool(node_.hypervisor().workers(), active_guests))
    found.push_back(std::move(*finding));
  check_certificate(found);
  const mode::Paths& paths = node_.agent().paths();
  for (const NodeId& peer : paths.peers())
    if (auto finding = check_tcp_buffers(peer.text, bytes_in(paths.rtt(peer), paths.rate(peer)),
                                         node_.config().agent.session.streams, node_.platform().stream_window_max())) {
      found.push_back(std::move(*finding));
      break;
    }
  if (node_.has_registry()) {
    check_registry(found);
    check_failover(found);
  }
  for (Finding& finding : found) finding.host = node_.config().agent.node.text;
  co_return found;
}

void HostHealth::check_registry(Findings& found) {
  Registry& registry = node_.registry();
  const acp::ServiceStatus status = registry.status();
  if (registry.members().has_left())
    return found.push_back(
        {Check::quorum, Severity::warning, "this host has left the cluster", "stop and disable its agent"});
  if (!status.trouble.empty())
    found.push_back({Check::registry, Severity::error, status.trouble,
                     status.protocol == "etcd" ? "check 'etcdctl endpoint status' and 'etcdctl alarm list'"
                                               : "if the log is damaged and the other hosts have quorum, stop the "
                                                 "agent, remove 'acp' from its state directory, and start it"});
  else if (status.part == acp::Part::none)
    found.push_back({Check::quorum, Severity::warning, "no registry is known",
                     "start the other agents; in a new cluster, run 'dwcp cluster begin' on one host"});
  if (!status.no_majority_since) return;
  const Duration without_quorum = node_.platform().now() - *status.no_majority_since;
  if (without_quorum < election_grace)
    found.push_back({Check::quorum, Severity::warning, "no leader is known yet", "check again in a few seconds"});
  else
    found.push_back({Check::quorum, Severity::error, "no quorum for " + to_string(without_quorum),
                     "bring the voters back, or run 'dwcp cluster recover' if they are permanently lost"});
}

void HostHealth::check_failover(Findings& found) {
  Registry& registry = node_.registry();
  const bool has_protected = std::ranges::any_of(registry.known().guests(), &acp::Guest::restart);
  if (has_protected && !registry.fence())
    found.push_back({Check::fence, Severity::warning,
                     "no fencing is configured, so a failover needs 'dwcp cluster lost'",
                     "set registry.fence in agent.yaml"});
  if (has_protected && !registry.members().can_ask())
    found.push_back({Check::protection, Severity::warning,
                     "without certificates, hosts cannot check where a guest runs before they start it",
                     "remove security.plain_text"});
  if (registry.fence() && !registry.fence()->trouble().empty())
    found.push_back({Check::fence, Severity::error, registry.fence()->trouble(),
                     "power that host off, and run 'dwcp cluster lost' for it"});
  for (const auto& [target, error] : fence_errors_)
    found.push_back({Check::fence, Severity::error, "the fence device of " + target + " fails its test: " + error,
                     "check the device and registry.fence, then run 'dwcp agent --check'"});
  if (const std::string& error = registry.restarts().watchdog_trouble(); !error.empty())
    found.push_back({Check::watchdog, Severity::error, error,
                     "load the watchdog's driver, and stop other programs that use the device"});
}

void HostHealth::check_certificate(Findings& found) {
  constexpr double warning_share = 0.2;
  const auto& store = node_.config().agent.credentials;
  if (!store) return;
  const auto current = store->current();
  const platform::WallTime now = node_.platform().wall_time();
  const std::string& name = current->id().name;
  const std::string reissue = security::role_of(*current) == security::Role::edge
                                  ? "run 'dwcp cluster remove " + name +
                                        "' and 'invite --edge' in the core, and that join command here with --renew"
                                  : "install a new one from 'dwcp pki issue --role host " + name + "'";
  if (store->is_revoked(current->id()))
    found.push_back({Check::certificate, Severity::error, "the certificate is revoked", reissue});
  else if (current->valid_until() <= now)
    found.push_back({Check::certificate, Severity::error, "the certificate has expired", reissue});
  else if (current->lifetime_left(now) < warning_share)
    found.push_back({Check::certificate, Severity::warning,
                     "the certificate expires in " + to_string(Duration(current->valid_until() - now)),
                     "start the host that has the CA's key, or " + reissue});
}

}  // namespace dwcp::node
