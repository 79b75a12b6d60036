#include "hypervisor/libvirt/replication/monitor.hpp"

#include <libvirt/libvirt-qemu.h>
#include <libvirt/virterror.h>

#include <nlohmann/json.hpp>

namespace dwcp::libvirt::replicas {
namespace {

using nlohmann::json;

constexpr int bitmap_granularity = 4096;
constexpr std::string_view bitmap_prefix = "dwcp-mark-";

std::string bitmap_name(replication::Mark mark) { return std::string(bitmap_prefix) + std::to_string(mark); }

// As replication::same_series(); a number has the parity of its last digit.
bool is_in_series(const std::string& name, replication::Mark mark) {
  return name.starts_with(bitmap_prefix) &&
         (mark == 0 || replication::same_series(static_cast<replication::Mark>(name.back() - '0'), mark));
}

json result_of(const std::string& command, const std::string& reply) {
  if (reply.empty()) throw_last(Errc::hypervisor_failed, command);
  const json parsed = json::parse(reply);
  if (parsed.contains("return")) return parsed["return"];
  throw Error(Errc::hypervisor_failed, command + ": " + parsed.at("error").value("desc", ""));
}

json block_nodes(virDomainPtr domain) { return qmp(domain, "query-named-block-nodes", {{"flat", true}}); }

// libvirt names the nodes of an image after its index. Since version 10, a raw image has no format node.
const json& top_node(const json& nodes, const Definition& live, const std::string& target) {
  const std::string prefix =
      std::string("libvirt-") + live.disk_element(target).child("source").attribute("index").value();
  for (const char* layer : {"-format", "-slice-sto", "-storage"})
    for (const json& node : nodes)
      if (node.at("node-name") == prefix + layer) return node;
  throw Error(Errc::hypervisor_failed, "QEMU has no block node for disk " + target);
}

}  // namespace

json qmp(virDomainPtr domain, const std::string& command, const json& arguments) {
  const json request{{"execute", command}, {"arguments", arguments.is_null() ? json::object() : arguments}};
  char* reply = nullptr;
  virDomainQemuMonitorCommand(domain, request.dump().c_str(), &reply, 0);
  return result_of(command, text_of(reply));
}

json ask_guest_agent(virDomainPtr domain, const std::string& command, std::chrono::seconds timeout) {
  const std::string request = json{{"execute", command}}.dump();
  return result_of(command,
                   text_of(virDomainQemuAgentCommand(domain, request.c_str(), static_cast<int>(timeout.count()), 0)));
}

void require_no_job(virDomainPtr domain) {
  const std::string guest = "guest '" + std::string(virDomainGetName(domain)) + "'";
  virDomainJobInfo job{};
  const bool known = virDomainGetJobInfo(domain, &job) == 0;
  // libvirt does not describe an incoming migration.
  if (!known && virGetLastErrorCode() != VIR_ERR_OPERATION_UNSUPPORTED) throw_last(Errc::hypervisor_failed, guest);
  if (!known || job.type != VIR_DOMAIN_JOB_NONE)
    throw Error(Errc::ownership_conflict,
                guest + " has a backup, migration or other job in progress (virsh domjobinfo)");
  if (!qmp(domain, "query-block-jobs", nullptr).empty())
    throw Error(Errc::ownership_conflict, guest + " has a block job in progress (virsh blockjob)");
}

std::vector<TrackedNode> find_nodes(virDomainPtr domain, const Definition& live, replication::Mark since) {
  const json all = block_nodes(domain);
  std::vector<TrackedNode> nodes;
  for (const Disk& disk : live.writable_disks()) {
    const json& top = top_node(all, live, disk.target);
    TrackedNode node{top.at("node-name"), Bytes(top.at("image").at("virtual-size").get<std::uint64_t>())};
    for (const json& bitmap : top.value("dirty-bitmaps", json::array())) {
      const std::string name = bitmap.value("name", "");
      if (name == bitmap_name(since) && bitmap.value("recording", false)) node.since_bitmap = name;
    }
    nodes.push_back(std::move(node));
  }
  return nodes;
}

// Not in a transaction, which would drain the guest's I/O.
void update_marks(virDomainPtr domain, const std::vector<TrackedNode>& nodes,
                  const replication::SnapshotOptions& options) {
  for (const json& node : block_nodes(domain)) {
    const std::string node_name = node.at("node-name");
    const auto tracked = std::ranges::find(nodes, node_name, &TrackedNode::name);
    bool marked = options.mark == 0;
    for (const json& bitmap : node.value("dirty-bitmaps", json::array())) {
      const std::string name = bitmap.value("name", "");
      const auto is = [&](replication::Mark mark) { return tracked != nodes.end() && name == bitmap_name(mark); };
      marked = marked || is(options.mark);
      if (is_in_series(name, options.mark) && !is(options.mark) && !is(options.since) && !is(options.keep))
        qmp(domain, "block-dirty-bitmap-remove", {{"node", node_name}, {"name", name}});
    }
    if (tracked == nodes.end() || marked) continue;
    const std::string name = bitmap_name(options.mark);
    qmp(domain, "block-dirty-bitmap-add", {{"node", node_name}, {"name", name}, {"granularity", bitmap_granularity}});
  }
}

// QEMU exports no bitmap that is still recording. The copy disappears with the scratch node.
void export_snapshot(virDomainPtr domain, const TrackedNode& node, const std::string& scratch_node,
                     const std::string& name) {
  json bitmaps = json::array();
  if (!node.since_bitmap.empty()) {
    qmp(domain, "block-dirty-bitmap-add",
        {{"node", scratch_node}, {"name", name}, {"granularity", bitmap_granularity}, {"disabled", true}});
    const json source{{"node", node.name}, {"name", node.since_bitmap}};
    qmp(domain, "block-dirty-bitmap-merge",
        {{"node", scratch_node}, {"target", name}, {"bitmaps", json::array({source})}});
    bitmaps.push_back(name);
  }
  qmp(domain, "block-export-add",
      {{"type", "nbd"}, {"id", name}, {"name", name}, {"node-name", scratch_node}, {"bitmaps", bitmaps}});
}

}  // namespace dwcp::libvirt::replicas
