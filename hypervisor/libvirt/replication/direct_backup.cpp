#include "hypervisor/libvirt/replication/direct_backup.hpp"

#include <fcntl.h>
#include <nlohmann/json.hpp>
#include <thread>

#include "hypervisor/libvirt/daemon/backups.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"

namespace dwcp::libvirt::replicas {
namespace {

using nlohmann::json;

constexpr auto stuck_check_interval = std::chrono::milliseconds(100), removal_interval = std::chrono::milliseconds(10);
constexpr int stuck_checks = 30, removal_attempts_max = 1000;

// "backup job data missing"
bool lacks_backup_data(virDomainPtr domain) {
  const Refusal refusal = job_info(domain).refusal;
  return refusal && refusal->code == VIR_ERR_INTERNAL_ERROR && backup_xml(domain).empty();
}

// libvirt may be removing the same things, so only the result counts. Returns the error.
std::string try_qmp(virDomainPtr domain, const std::string& command, const json& arguments) {
  try {
    qmp(domain, command, arguments);
    return {};
  } catch (const Error& error) {
    return error.detail();
  }
}

// Returns whether there was one. The ids are libvirt's and ours.
bool end_backup_jobs(virDomainPtr domain) {
  bool found = false;
  for (const json& job : qmp(domain, "query-jobs", nullptr)) {
    const std::string id = job.at("id");
    if (job.at("type") != "backup" || !(id.starts_with("backup-") || id.starts_with("dwcp-backup-"))) continue;
    try_qmp(domain, job.at("status") == "concluded" ? "job-dismiss" : "job-cancel", {{"id", id}});
    found = true;
  }
  return found;
}

}  // namespace

bool has_stuck_job(virDomainPtr domain, const fs::path& marker) {
  // Somebody's backup that is just starting looks the same for a moment.
  for (int checks = 0; lacks_backup_data(domain); ++checks) {
    if (checks == stuck_checks || is_occupied(marker)) {
      const Descriptor created(marker, O_WRONLY | O_CREAT);
      return true;
    }
    std::this_thread::sleep_for(stuck_check_interval);
  }
  remove_file(marker);
  return false;
}

std::vector<std::string> begin_direct_backup(virDomainPtr domain, const std::vector<TrackedNode>& nodes,
                                             const std::vector<fs::path>& scratch_files, const fs::path& socket) {
  std::vector<std::string> names;
  json actions = json::array();
  for (const TrackedNode& node : nodes) {
    const std::string number = std::to_string(names.size());
    const json file{{"driver", "file"}, {"filename", scratch_files.at(names.size()).string()}};
    const std::string& name = names.emplace_back("dwcp-scratch-" + number);
    qmp(domain, "blockdev-add", {{"driver", "qcow2"}, {"node-name", name}, {"file", file}, {"backing", node.name}});
    const json job{{"job-id", "dwcp-backup-" + number}, {"device", node.name}, {"target", name}, {"sync", "none"}};
    actions.push_back({{"type", "blockdev-backup"}, {"data", job}});
  }
  qmp(domain, "nbd-server-start", {{"addr", {{"type", "unix"}, {"data", {{"path", socket.string()}}}}}});
  qmp(domain, "transaction", {{"actions", actions}});
  return names;
}

void remove_unmanaged_backup(virDomainPtr domain, const std::string& scratch_prefix) {
  std::string error;
  for (int attempt = 0; attempt < removal_attempts_max; ++attempt) {
    std::vector<std::string> scratch_nodes;
    for (const json& node : qmp(domain, "query-named-block-nodes", {{"flat", true}}))
      if (node.value("file", "").contains(scratch_prefix)) scratch_nodes.push_back(node.at("node-name"));
    if (scratch_nodes.empty()) return;
    if (attempt > 0) std::this_thread::sleep_for(removal_interval);
    if (end_backup_jobs(domain)) continue;
    try_qmp(domain, "nbd-server-stop", nullptr);
    for (const std::string& name : scratch_nodes) error = try_qmp(domain, "blockdev-del", {{"node-name", name}});
  }
  throw Error(Errc::hypervisor_failed, "QEMU keeps the scratch files of an interrupted snapshot" +
                                           (error.empty() ? "" : " (" + error + ")") + "; restart the guest");
}

}  // namespace dwcp::libvirt::replicas
