#include "hypervisor/libvirt/replication/monitor.hpp"

#include <charconv>
#include <nlohmann/json.hpp>
#include <set>

#include "hypervisor/libvirt/daemon/backups.hpp"

namespace dwcp::libvirt::replicas {
namespace {

using nlohmann::json;

constexpr std::string_view bitmap_prefix = "dwcp-mark-", end_prefix = "dwcp-end-";
constexpr std::uint64_t probe_write_size = 512;

// As replication::same_series(); a number has the parity of its last digit.
bool is_in_series(const std::string& name, replication::Mark mark) {
  return name.starts_with(bitmap_prefix) &&
         (mark == 0 || replication::same_series(static_cast<replication::Mark>(name.back() - '0'), mark));
}

json result_of(const std::string& command, const std::string& reply) {
  const json parsed = json::parse(reply);
  if (parsed.contains("return")) return parsed["return"];
  throw Error(Errc::hypervisor_failed, command + ": " + parsed.at("error").value("desc", ""));
}

json block_nodes(virDomainPtr domain) { return qmp(domain, "query-named-block-nodes", {{"flat", true}}); }

json bitmaps_of(const json& node) { return node.value("dirty-bitmaps", json::array()); }

// Shrinking a disk cuts its bitmaps off, and growing it back adds clean bits although the contents are gone. An end
// marker is a disabled bitmap in which only the disk's last block is set, so it is empty after any such cut.
bool has_shrunk(const json& node) {
  return std::ranges::any_of(bitmaps_of(node), [](const json& bitmap) {
    return bitmap.value("name", "").starts_with(end_prefix) && bitmap.at("count") == 0;
  });
}

void add_end_marker(virDomainPtr domain, const TrackedNode& node, const std::string& name) {
  add_probe(domain, node.size, true);
  const std::string write = std::string("qemu-io ") + probe_node + " \"write -q " +
                            std::to_string(node.size.value - probe_write_size) + " " +
                            std::to_string(probe_write_size) + "\"";
  const json said = qmp(domain, "human-monitor-command", {{"command-line", write}});
  qmp(domain, "block-dirty-bitmap-add",
      {{"node", node.name}, {"name", name}, {"granularity", bitmap_granularity}, {"disabled", true}});
  const json source{{"node", probe_node}, {"name", probe_node}};
  qmp(domain, "block-dirty-bitmap-merge", {{"node", node.name}, {"target", name}, {"bitmaps", json::array({source})}});
  remove_probe(domain);
  for (const json& after : block_nodes(domain))
    if (after.at("node-name") == node.name && has_shrunk(after))
      throw Error(Errc::hypervisor_failed, "QEMU has not marked the end of a disk: " + said.dump());
}

// Marks go before end markers and come after them, so a mark never outlives the evidence against it.
void update_node(virDomainPtr domain, const json& node, const TrackedNode* tracked,
                 const replication::SnapshotOptions& options) {
  const auto remove = [&](const std::string& name) {
    qmp(domain, "block-dirty-bitmap-remove", {{"node", node.at("node-name")}, {"name", name}});
  };
  const bool shrunk = has_shrunk(node);
  std::set<std::string> marks, ends;
  for (const json& bitmap : bitmaps_of(node)) {
    const std::string name = bitmap.value("name", "");
    if (name.starts_with(end_prefix)) ends.insert(name);
    if (name == arrival_bitmap) remove(name);
    if (!name.starts_with(bitmap_prefix)) continue;
    const auto is = [&](replication::Mark mark) { return tracked != nullptr && name == bitmap_name(mark); };
    if (shrunk || (is_in_series(name, options.mark) && !is(options.mark) && !is(options.since) && !is(options.keep)))
      remove(name);
    else
      marks.insert(name);
  }
  const std::string end = tracked ? std::string(end_prefix) + std::to_string(tracked->size.value) : "";
  const bool has_end = !shrunk && ends.contains(end);
  // The marker of an earlier size stays until that of the present size is known to be intact.
  for (const std::string& name : ends)
    if (shrunk || (has_end && name != end) || (!tracked && marks.empty())) remove(name);
  if (!tracked) return;
  if (!has_end) add_end_marker(domain, *tracked, end);
  if (const std::string name = bitmap_name(options.mark); !marks.contains(name))
    qmp(domain, "block-dirty-bitmap-add",
        {{"node", tracked->name}, {"name", name}, {"granularity", bitmap_granularity}});
}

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

std::string bitmap_name(replication::Mark mark) { return std::string(bitmap_prefix) + std::to_string(mark); }

json qmp(virDomainPtr domain, const std::string& command, const json& arguments) {
  const json request{{"execute", command}, {"arguments", arguments.is_null() ? json::object() : arguments}};
  return result_of(command, monitor_command(domain, request.dump(), command));
}

json ask_guest_agent(virDomainPtr domain, const std::string& command, std::chrono::seconds timeout) {
  const std::string request = json{{"execute", command}}.dump();
  return result_of(command, agent_command(domain, request, timeout, command));
}

void require_no_job(virDomainPtr domain) {
  const std::string guest = "guest '" + domain_name(domain) + "'";
  const JobInfo job = job_info(domain);
  // libvirt does not describe an incoming migration.
  if (job.refusal && job.refusal->code != VIR_ERR_OPERATION_UNSUPPORTED) require(job.refusal, guest);
  if (job.refusal || job.is_active)
    throw Error(ErrorKind::busy, guest + " has a backup, migration or other job in progress (virsh domjobinfo)");
  require_no_block_job(domain);
}

void require_no_block_job(virDomainPtr domain) {
  if (!qmp(domain, "query-block-jobs", nullptr).empty())
    throw Error(ErrorKind::busy, "guest '" + domain_name(domain) + "' has a block job in progress (virsh blockjob)");
}

std::vector<TrackedNode> find_nodes(virDomainPtr domain, const Definition& live, replication::Mark since) {
  const json all = block_nodes(domain);
  std::vector<TrackedNode> nodes;
  for (const Disk& disk : live.writable_disks()) {
    const json& top = top_node(all, live, disk.target);
    TrackedNode node{top.at("node-name"), Bytes(top.at("image").at("virtual-size").get<std::uint64_t>())};
    for (const json& bitmap : bitmaps_of(top)) {
      const std::string name = bitmap.value("name", "");
      if (name == bitmap_name(since) && bitmap.value("recording", false) && !has_shrunk(top)) node.since_bitmap = name;
    }
    nodes.push_back(std::move(node));
  }
  return nodes;
}

std::map<replication::Mark, bool> marks_of(virDomainPtr domain, const TrackedNode& node) {
  std::map<replication::Mark, bool> marks;
  for (const json& one : block_nodes(domain)) {
    if (one.at("node-name") != node.name || has_shrunk(one)) continue;
    for (const json& bitmap : bitmaps_of(one)) {
      const std::string name = bitmap.value("name", "");
      if (!name.starts_with(bitmap_prefix) || !bitmap.value("recording", false)) continue;
      replication::Mark mark = 0;
      std::from_chars(name.data() + bitmap_prefix.size(), name.data() + name.size(), mark);
      if (name == bitmap_name(mark)) marks[mark] = bitmap.at("count") == 0;
    }
  }
  return marks;
}

void add_probe(virDomainPtr domain, Bytes size, bool recording) {
  qmp(domain, "blockdev-add", {{"driver", "null-co"}, {"node-name", probe_node}, {"size", size.value}});
  qmp(domain, "block-dirty-bitmap-add",
      {{"node", probe_node}, {"name", probe_node}, {"granularity", bitmap_granularity}, {"disabled", !recording}});
}

void remove_probe(virDomainPtr domain) {
  const auto is_probe = [](const json& one) { return one.at("node-name") == probe_node; };
  if (std::ranges::none_of(block_nodes(domain), is_probe)) return;
  if (std::ranges::any_of(qmp(domain, "query-block-exports", nullptr), is_probe))
    qmp(domain, "nbd-server-stop", nullptr);
  qmp(domain, "blockdev-del", {{"node-name", probe_node}});
}

// Not in a transaction, which would drain the guest's I/O.
void update_marks(virDomainPtr domain, const std::vector<TrackedNode>& nodes,
                  const replication::SnapshotOptions& options) {
  const json all = block_nodes(domain);
  for (const json& node : all)
    if (node.at("node-name") == probe_node) remove_probe(domain);  // after a crash
  for (const json& node : all) {
    const auto tracked = std::ranges::find(nodes, node.at("node-name").get<std::string>(), &TrackedNode::name);
    update_node(domain, node, tracked == nodes.end() ? nullptr : &*tracked, options);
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
