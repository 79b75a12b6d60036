#include "hypervisor/libvirt/lookups/guest_memory.hpp"

#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <fstream>
#include <sstream>

#include "hypervisor/libvirt/daemon/qemu_process.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::uint64_t ram_least = MiB(64).value;
constexpr std::size_t run_pages = 64, runs_per_call = 256;
// The kernel's Documentation/admin-guide/mm/pagemap.rst.
constexpr std::uint64_t page_present = std::uint64_t{1} << 63, page_exclusive = std::uint64_t{1} << 56;

bool is_device(const std::string& name) {
  if (!name.starts_with("/dev/")) return !name.empty() && (!name.starts_with('/') || name.starts_with("/sys/"));
  return !name.starts_with("/dev/hugepages") && !name.starts_with("/dev/shm/") && name != "/dev/zero";
}

std::string maps_in(const std::filesystem::path& process) {
  std::ostringstream maps;
  maps << std::ifstream(process / "maps").rdbuf();
  return maps.str();
}

struct OpenRam {
  OpenRam(const std::filesystem::path& process, Bytes size)
      : memory(process / "mem", O_RDONLY), address(address_of_ram(maps_in(process), size)) {}

  replicas::Descriptor memory;
  std::uint64_t address;
};

}  // namespace

std::vector<lookup::Range> ram_mappings(const std::string& maps) {
  std::vector<lookup::Range> ranges;
  std::istringstream lines(maps);
  for (std::string line; std::getline(lines, line);) {
    std::uint64_t start = 0, end = 0;
    char dash = 0;
    std::string access, skipped, name;
    std::istringstream(line) >> std::hex >> start >> dash >> end >> access >> skipped >> skipped >> skipped >> name;
    if (access.starts_with("rw-") && end >= start + ram_least && !is_device(name))
      ranges.push_back({start, end - start});
  }
  return ranges;
}

std::uint64_t address_of_ram(const std::string& maps, Bytes size) {
  const std::vector<lookup::Range> mappings = ram_mappings(maps);
  if (std::ranges::count(mappings, size.value, &lookup::Range::length) != 1)
    throw Error(Errc::storage_failed, "the guest's memory is not a single block of " + to_string(size));
  return std::ranges::find(mappings, size.value, &lookup::Range::length)->offset;
}

migration::RamReader reader_of_ram(VmId vm, Bytes memory) {
  const auto opened = std::make_shared<std::unique_ptr<OpenRam>>();
  return [vm = std::move(vm), memory, opened](std::uint64_t offset, MutableByteSpan into) {
    std::unique_ptr<OpenRam>& ram = *opened;
    if (!ram) {
      const std::optional<QemuProcess> qemu = process_of(vm);
      if (!qemu) throw Error(Errc::not_found, "guest '" + vm.text + "' does not run on this host");
      ram = std::make_unique<OpenRam>("/proc/" + std::to_string(qemu->id), memory);
    }
    const ssize_t count =
        ::pread(ram->memory.get(), into.data(), into.size(), static_cast<off_t>(ram->address + offset));
    if (count != std::ssize(into)) replicas::throw_io_error("reading a guest's memory", count < 0 ? errno : EIO);
  };
}

GuestMemory::GuestMemory(pid_t process, std::size_t sample)
    : process_(process),
      directory_("/proc/" + std::to_string(process)),
      memory_(directory_ / "mem", O_RDONLY),
      page_map_(directory_ / "pagemap", O_RDONLY),
      buffer_((sample == 0 ? run_pages : 1) * lookup::block_size) {
  if (::getpagesize() != lookup::block_size)
    throw Error(Errc::storage_failed, "a guest's memory can be read only on hosts with 4 KiB pages");
  unread_ = ram_mappings(maps_in(directory_));
  std::uint64_t pages = 0;
  for (const lookup::Range& range : unread_) pages += range.length / lookup::block_size;
  stride_ = (sample == 0 ? run_pages : pages / sample | 1) * lookup::block_size;  // odd, for pages of any alignment
}

// process_vm_readv() copies once instead of twice, but pins the pages, which would undo their merging by KSM.
void GuestMemory::read_run(lookup::Range run, std::vector<lookup::Key>& keys) {
  std::array<std::uint64_t, run_pages> flags{};
  const std::size_t pages = run.length / lookup::block_size;
  if (::pread(page_map_.get(), flags.data(), pages * 8, static_cast<off_t>(run.offset / lookup::block_size * 8)) < 0)
    replicas::throw_io_error("reading " + (directory_ / "pagemap").string(), errno);
  for (std::uint64_t& one : flags) one &= page_present | page_exclusive;
  for (std::size_t first = 0, end = 0; first < pages; first = end) {
    while (end < pages && flags.at(end) == flags.at(first)) ++end;
    if ((flags.at(first) & page_present) == 0) continue;
    const std::uint64_t address = run.offset + first * lookup::block_size;
    const iovec local{buffer_.data(), (end - first) * lookup::block_size};
    const iovec remote{std::bit_cast<void*>(address), local.iov_len};
    const ssize_t count = (flags.at(first) & page_exclusive) != 0
                              ? ::process_vm_readv(process_, &local, 1, &remote, 1, 0)
                              : ::pread(memory_.get(), local.iov_base, local.iov_len, static_cast<off_t>(address));
    if (count < 0 && errno != EFAULT && errno != EIO) replicas::throw_io_error("reading a guest's memory", errno);
    if (count <= 0) continue;  // unmapped meanwhile
    const auto found = lookup::keys_of_pages(ByteSpan(buffer_).first(static_cast<std::size_t>(count)), run_pages);
    keys.insert(keys.end(), found.begin(), found.end());
  }
}

bool GuestMemory::read_on(std::vector<lookup::Key>& keys) {
  for (std::size_t run = 0; run < runs_per_call && !unread_.empty(); ++run) {
    lookup::Range& range = unread_.back();
    read_run({range.offset, std::min<std::uint64_t>(range.length, buffer_.size())}, keys);
    if (range.length <= stride_)
      unread_.pop_back();
    else
      range = {range.offset + stride_, range.length - stride_};
  }
  return !unread_.empty();
}

}  // namespace dwcp::libvirt
