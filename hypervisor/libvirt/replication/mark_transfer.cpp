#include "hypervisor/libvirt/replication/mark_transfer.hpp"

#include <fcntl.h>

#include <nlohmann/json.hpp>

#include "engine/replication/messages.hpp"
#include "hypervisor/libvirt/daemon/paths.hpp"
#include "hypervisor/libvirt/host/selinux.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"
#include "hypervisor/libvirt/replication/monitor.hpp"
#include "hypervisor/libvirt/replication/nbd_client.hpp"

namespace dwcp::libvirt::replicas {
namespace {

using nlohmann::json;

constexpr std::size_t transferred_extents_max = 1'000'000;  // of all marks; within transferred_marks_max
constexpr std::size_t disk_marks_max = 8;

struct TransferredMark {
  replication::Mark mark = 0;
  std::string disk;
  Bytes size{0};
  std::vector<Extent> changed = {};
};
auto fields_of(TransferredMark& one) { return std::tie(one.mark, one.disk, one.size, one.changed); }

// QMP can neither list nor set bits, but NBD can on the probe. The guest's own nodes are never exported: on the source
// that would take back the locks of shared images.
class ProbeExport {
 public:
  ProbeExport(virDomainPtr domain, Context& context, const Definition& live)
      : domain_(domain), paths_(context.config.runtime, "marks-" + live.uuid()) {
    paths_.make_for(qemu_user(connection_of(domain), context, live));
    label_for_qemu(paths_.folder);
  }
  ~ProbeExport() { paths_.remove(); }
  ProbeExport(const ProbeExport&) = delete;
  ProbeExport& operator=(const ProbeExport&) = delete;

  // None if there are more than `limit`.
  std::optional<std::vector<Extent>> read(const TrackedNode& node, replication::Mark mark, std::size_t limit) const {
    add_probe(domain_, node.size, false);
    const json source{{"node", node.name}, {"name", bitmap_name(mark)}};
    qmp(domain_, "block-dirty-bitmap-merge",
        {{"node", probe_node}, {"target", probe_node}, {"bitmaps", json::array({source})}});
    NbdClient client(serve(false));
    std::vector<Extent> extents;
    for (ExtentPage page; page.end < node.size.value && extents.size() <= limit;) {
      page = client.extents(page.end);
      extents.insert(extents.end(), page.extents.begin(), page.extents.end());
    }
    client.disconnect();
    remove_probe(domain_);
    return extents.size() <= limit ? std::optional(std::move(extents)) : std::nullopt;
  }

  // The mark appears with all its bits, or not at all.
  void add_mark(const TrackedNode& node, const TransferredMark& mark) const {
    json sources = json::array({arrival_bitmap});
    if (!mark.changed.empty()) {
      add_probe(domain_, node.size, true);
      std::vector<DiskWrite> writes;
      for (const Extent& extent : mark.changed) writes.push_back({extent, {}});
      NbdClient client(serve(true));
      client.write(writes);
      client.disconnect();
      sources.push_back({{"node", probe_node}, {"name", probe_node}});
    }
    const std::string name = bitmap_name(mark.mark);
    const json add{{"node", node.name}, {"name", name}, {"granularity", bitmap_granularity}};
    const json merge{{"node", node.name}, {"target", name}, {"bitmaps", sources}};
    qmp(domain_, "transaction",
        {{"actions", json::array({{{"type", "block-dirty-bitmap-add"}, {"data", add}},
                                  {{"type", "block-dirty-bitmap-merge"}, {"data", merge}}})}});
    remove_probe(domain_);
  }

 private:
  NbdClient::Export serve(bool writable) const {
    qmp(domain_, "nbd-server-start", {{"addr", {{"type", "unix"}, {"data", {{"path", paths_.disks().string()}}}}}});
    try {
      qmp(domain_, "block-export-add",
          {{"type", "nbd"},
           {"id", probe_node},
           {"node-name", probe_node},
           {"writable", writable},
           {"bitmaps", writable ? json::array() : json::array({probe_node})}});
    } catch (const Error&) {
      qmp(domain_, "nbd-server-stop", nullptr);
      throw;
    }
    return {paths_.disks(), "transferring a dirty bitmap", probe_node, writable ? "" : probe_node};
  }

  virDomainPtr domain_;
  Paths paths_;
};

void validate(const std::vector<TransferredMark>& marks) {
  bool valid = marks.size() <= disk_marks_max * Manifest::disks_max;
  for (const TransferredMark& mark : marks) {
    std::uint64_t end = 0;
    for (const Extent& extent : mark.changed) {
      valid = valid && end <= extent.offset && extent.offset < extent.end() && extent.end() <= mark.size.value;
      end = extent.end();
    }
  }
  if (!valid) throw Error(Errc::protocol_error, "the source's dirty bitmaps are invalid");
}

// A probe that stays would keep the NBD server, which the next snapshot or migration needs.
void with_probe_removed(virDomainPtr domain, const std::function<void()>& work) {
  try {
    work();
  } catch (const Error&) {
    remove_probe(domain);
    throw;
  }
}

}  // namespace

fs::path marks_flag(const Context& context, const VmId& vm) {
  return context.config.runtime / ("marked-" + replication::hex_id(hash64(as_bytes(vm.text))));
}

ByteVector export_marks(virConnectPtr connection, Context& context, const VmId& vm, DepartedGuest& departed) {
  fs::remove(marks_flag(context, vm));
  const Domain domain = must_find(connection, vm);
  const Definition live(read_xml(domain.get(), 0));
  const std::vector<Disk> disks = live.writable_disks();
  const std::vector<TrackedNode> nodes = find_nodes(domain.get(), live, 0);
  const ProbeExport probe(domain.get(), context, live);
  std::vector<TransferredMark> marks;
  std::size_t room = transferred_extents_max;
  with_probe_removed(domain.get(), [&] {
    for (std::size_t disk = 0; disk < nodes.size(); ++disk)
      for (const auto& [mark, is_clean] : marks_of(domain.get(), nodes[disk])) {
        auto changed = is_clean ? std::vector<Extent>() : probe.read(nodes[disk], mark, room);
        if (!changed) continue;
        room -= changed->size();
        marks.push_back({mark, disks[disk].target, nodes[disk].size, std::move(*changed)});
      }
  });
  departed = {live.uuid(), 0, disks};
  for (std::size_t disk = 0; disk < nodes.size(); ++disk) departed.disks[disk].capacity = nodes[disk].size;
  // Any of them will do, and there are at most three.
  const auto of_replica = std::ranges::find_if(marks, [](const TransferredMark& one) { return one.mark % 2 == 1; });
  if (of_replica != marks.end()) departed.mark = of_replica->mark;
  return replication::serialize(marks);
}

void begin_arrival_tracking(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  for (const TrackedNode& node : find_nodes(domain.get(), Definition(read_xml(domain.get(), 0)), 0))
    qmp(domain.get(), "block-dirty-bitmap-add",
        {{"node", node.name}, {"name", arrival_bitmap}, {"granularity", bitmap_granularity}});
}

void import_marks(virConnectPtr connection, Context& context, const VmId& vm, ByteSpan exported) {
  const auto marks = replication::deserialize<std::vector<TransferredMark>>(exported).value();
  validate(marks);
  const Domain domain = must_find(connection, vm);
  const Definition live(read_xml(domain.get(), 0));
  const std::vector<Disk> disks = live.writable_disks();
  const std::vector<TrackedNode> nodes = find_nodes(domain.get(), live, 0);
  const Descriptor flag(marks_flag(context, vm), O_WRONLY | O_CREAT);
  const ProbeExport probe(domain.get(), context, live);
  with_probe_removed(domain.get(), [&] {
    for (std::size_t disk = 0; disk < nodes.size(); ++disk) {
      for (const TransferredMark& mark : marks)
        if (mark.disk == disks[disk].target && mark.size == nodes[disk].size) probe.add_mark(nodes[disk], mark);
      qmp(domain.get(), "block-dirty-bitmap-remove", {{"node", nodes[disk].name}, {"name", arrival_bitmap}});
    }
  });
}

}  // namespace dwcp::libvirt::replicas
