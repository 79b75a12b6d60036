#include "hypervisor/libvirt/host/device_names.hpp"

#include <fcntl.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <set>

#include "engine/base/checksum.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

constexpr int stacked_max = 8;  // devices one beneath the other

std::string read_line(const fs::path& file) {
  std::ifstream stream(file);
  std::string line;
  std::getline(stream, line);
  const auto end = line.find_last_not_of(" \t\r\n");
  line.resize(end == std::string::npos ? 0 : end + 1);
  return line;
}

// Names that whoever makes a device must not give twice (IEEE's NAA and EUI-64, UUIDs). Others are a vendor's, a
// model's and a serial number's text: every disk that QEMU emulates has the same.
bool is_world_wide(const std::string& wwid) {
  return wwid.starts_with("naa.") || wwid.starts_with("eui.") || wwid.starts_with("uuid.");
}

std::string network_of(const fs::path& device) {
  const std::string place = device.string();
  if (place.find("/session") != std::string::npos) return "iscsi";
  if (place.find("/rport-") != std::string::npos) return "fc";
  if (const std::string transport = read_line(device / "device/transport"); !transport.empty() && transport != "pcie")
    return "nvme-" + transport;
  // With native multipath, the parent is an NVMe subsystem, which has a link to each controller.
  std::error_code ignored;
  for (const auto& controller : fs::directory_iterator(device / "device", ignored)) {
    if (!controller.path().filename().string().starts_with("nvme")) continue;
    const std::string transport = read_line(controller.path() / "transport");
    if (!transport.empty() && transport != "pcie") return "nvme-" + transport;
  }
  const std::string name = device.filename().string();
  for (const char* kind : {"rbd", "nbd", "drbd"})
    if (name.starts_with(kind)) return kind;
  return {};
}

// `suffix`: of a partition, its number.
void add_hardware(const fs::path& device, const std::string& suffix, DeviceFacts& facts) {
  const auto add = [&](const char* kind, const std::string& name) {
    if (!name.empty()) facts.names.push_back(std::string(kind) + " " + name + suffix);
  };
  std::string wwid = read_line(device / "wwid");
  if (wwid.empty()) wwid = read_line(device / "device/wwid");
  add(is_world_wide(wwid) ? "wwid" : "label", wwid);
  if (wwid.empty()) add("label", read_line(device / "serial"));
  const fs::path rbd = device / "device";
  if (const std::string image = read_line(rbd / "image_id"); !image.empty())
    add("rbd", read_line(rbd / "cluster_fsid") + "/" + read_line(rbd / "pool_id") + "/" + image);
  if (facts.network.empty()) facts.network = network_of(device);
}

// `bases` collects the names of the devices at the bottom of the stack; an empty one for a device without a name.
void add_device(const fs::path& device, const std::string& suffix, int depth, DeviceFacts& facts,
                std::set<std::string>& bases) {
  if (const std::string partition = read_line(device / "partition"); !partition.empty())
    return add_device(device.parent_path(), suffix + " part " + partition, depth, facts, bases);
  const std::string mapped = read_line(device / "dm/uuid");
  if (!mapped.empty()) facts.names.push_back("dm " + mapped + suffix);
  // Of several paths to one LUN each has the LUN's name. What else lies on a device is a part of it, and has its own.
  const bool is_path = mapped.starts_with("mpath-");
  std::error_code ignored;
  bool has_slaves = false;
  // The disk beneath a DRBD device is only this host's replica.
  if (depth < stacked_max && !device.filename().string().starts_with("drbd"))
    for (const auto& slave : fs::directory_iterator(device / "slaves", ignored)) {
      has_slaves = true;
      DeviceFacts below;
      add_device(fs::canonical(slave.path(), ignored), suffix, depth + 1, below, bases);
      if (facts.network.empty()) facts.network = below.network;
      for (const std::string& name : below.names)
        if (is_path && std::ranges::count(facts.names, name) == 0) facts.names.push_back(name);
    }
  if (has_slaves) return;
  add_hardware(device, suffix, facts);
  DeviceFacts whole;  // one host may reach a partition through the kernel, and another through kpartx
  add_hardware(device, "", whole);
  bases.insert(whole.names.empty() ? "" : whole.names.back());
}

// One name for any number of devices.
std::string base_name(const std::set<std::string>& bases) {
  std::uint64_t digest = 0;
  bool is_unique = true;
  for (const std::string& name : bases) {
    digest = hash64(as_bytes(name), digest);
    is_unique = is_unique && (name.starts_with("wwid ") || name.starts_with("rbd "));
  }
  return (is_unique ? "base unique " : "base ambiguous ") + std::to_string(digest);
}

// By its kernel a loop device is known through the file that it shows.
std::string loop_file(const fs::path& device, const std::string& kernel) {
  struct stat file {};
  const std::string path = read_line(device / "loop/backing_file");
  if (path.empty()) return {};
  const int loop = ::open(("/dev/" + device.filename().string()).c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  loop_info64 info{};
  const bool told = loop >= 0 && ::ioctl(loop, LOOP_GET_STATUS64, &info) == 0;
  if (loop >= 0) ::close(loop);
  if (told) return kernel + " " + std::to_string(info.lo_device) + " " + std::to_string(info.lo_inode);
  if (::stat(path.c_str(), &file) != 0) return {};
  return kernel + " " + std::to_string(file.st_dev) + " " + std::to_string(file.st_ino);
}

std::string kind_in(const std::string& name) { return name.substr(0, name.find(' ')); }

std::vector<std::string> of_kind(const std::vector<std::string>& names, std::string_view kind) {
  std::vector<std::string> found;
  std::copy_if(names.begin(), names.end(), std::back_inserter(found),
               [&](const std::string& name) { return kind_in(name) == kind; });
  return found;
}

bool have_common(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return std::any_of(a.begin(), a.end(),
                     [&](const std::string& name) { return std::find(b.begin(), b.end(), name) != b.end(); });
}

// "kernel BOOT 7:0": the first two words.
std::string boot_of(const std::string& name) { return name.substr(0, name.rfind(' ')); }

}  // namespace

DeviceFacts device_facts(dev_t device, const fs::path& sys, const fs::path& proc) {
  DeviceFacts facts;
  const std::string number = std::to_string(major(device)) + ":" + std::to_string(minor(device));
  std::error_code failed;
  const fs::path folder = fs::canonical(sys / "dev/block" / number, failed);
  // Two hosts of one kernel (containers) mean the same device by its number.
  const std::string kernel = read_line(proc / "sys/kernel/random/boot_id");
  if (!kernel.empty()) facts.names.push_back("kernel " + kernel + " " + number);
  if (failed) return facts;
  if (const std::string file = loop_file(folder, kernel); !file.empty()) {
    facts.names.push_back("loop " + file);
    facts.network = network_file_system(read_line(folder / "loop/backing_file"));
    if (facts.network.empty()) facts.names.push_back("label loop " + file);  // no other kernel has that file
    return facts;
  }
  std::set<std::string> bases;
  add_device(folder, "", 0, facts, bases);
  if (!of_kind(facts.names, "dm").empty()) facts.names.push_back(base_name(bases));
  return facts;
}

DeviceFacts device_facts_of(const fs::path& path) {
  struct stat seen {};
  if (::stat(path.c_str(), &seen) != 0 || !S_ISBLK(seen.st_mode)) return {};
  return device_facts(seen.st_rdev);
}

Sharing compare_names(const std::vector<std::string>& here, const std::vector<std::string>& there) {
  for (const char* kind : {"kernel", "loop", "wwid", "dm", "rbd"})
    if (have_common(of_kind(here, kind), of_kind(there, kind))) return Sharing::one;
  for (const char* kind : {"wwid", "dm", "rbd", "label"}) {
    const auto ours = of_kind(here, kind), theirs = of_kind(there, kind);
    if (!ours.empty() && !theirs.empty()) return have_common(ours, theirs) ? Sharing::unknown : Sharing::apart;
  }
  const auto ours = of_kind(here, "kernel"), theirs = of_kind(there, "kernel");
  const bool one_kernel = !ours.empty() && !theirs.empty() && boot_of(ours.front()) == boot_of(theirs.front());
  return one_kernel ? Sharing::apart : Sharing::unknown;
}

Sharing compare_devices(DeviceFacts here, const DeviceFacts& there) {
  const auto ours = of_kind(here.names, "base"), theirs = of_kind(there.names, "base");
  const bool both_remote = !here.network.empty() && !there.network.empty();
  // Older agents name no base.
  const bool same_storage =
      theirs.empty() ? both_remote : ours == theirs && (both_remote || theirs.front().starts_with("base unique "));
  if (!same_storage)
    for (const std::string& uuid : of_kind(there.names, "dm")) std::erase(here.names, uuid);
  return compare_names(here.names, there.names);
}

}  // namespace dwcp::libvirt
