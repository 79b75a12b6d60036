#include "hypervisor/libvirt/host/objections.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

constexpr Bytes memory_reserve = MiB(64);  // of the host, beyond the guest's own

std::string address_text(const sockaddr* address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  const void* from = nullptr;
  if (address->sa_family == AF_INET) from = &reinterpret_cast<const sockaddr_in*>(address)->sin_addr;
  if (address->sa_family == AF_INET6) from = &reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr;
  if (!from || !inet_ntop(address->sa_family, from, text.data(), text.size())) return {};
  return text.data();
}

bool is_everywhere(const std::string& address) {
  return address == "0.0.0.0" || address == "::" || address.starts_with("127.") || address == "::1";
}

bool is_numeric(const std::string& address) {
  std::array<std::byte, sizeof(in6_addr)> ignored{};
  return inet_pton(AF_INET, address.c_str(), ignored.data()) == 1 ||
         inet_pton(AF_INET6, address.c_str(), ignored.data()) == 1;
}

}  // namespace

HostMemory read_host_memory(const fs::path& proc, const fs::path& sys) {
  HostMemory memory;
  std::ifstream file(proc / "meminfo");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    std::string name;
    std::uint64_t kib = 0;
    words >> name >> kib;
    if (name == "MemTotal:") memory.total = KiB(kib);
    if (name == "MemAvailable:") memory.available = KiB(kib);
    if (name == "Hugepagesize:") memory.huge_page = KiB(kib);
  }
  std::error_code ignored;
  constexpr std::string_view prefix = "hugepages-";  // then "2048kB"
  for (const auto& entry : fs::directory_iterator(sys / "kernel/mm/hugepages", ignored)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with(prefix)) continue;
    const Bytes size = KiB(std::strtoull(name.c_str() + prefix.size(), nullptr, 10));
    std::uint64_t free = 0, reserved = 0;
    std::ifstream(entry.path() / "free_hugepages") >> free;
    std::ifstream(entry.path() / "resv_hugepages") >> reserved;
    memory.free_huge[size] = size * (free - std::min(free, reserved));
  }
  return memory;
}

Bytes free_for_guests(const HostMemory& host) {
  Bytes free = host.available - std::min(host.available, memory_reserve);
  for (const auto& [page_size, bytes] : host.free_huge) free += bytes;
  return free;
}

std::string memory_objection(const std::string& vm, Bytes memory, const DomainFacts& facts, const HostMemory& host) {
  memory -= std::min(memory, facts.memory_unplugged);
  std::map<Bytes, Bytes> huge = facts.huge_memory;
  if (facts.huge_pages && huge.empty()) huge[facts.huge_page.value > 0 ? facts.huge_page : host.huge_page] = memory;
  for (const auto& [size, amount] : huge) {
    const Bytes needed = std::min(amount, memory);
    const auto found = host.free_huge.find(size);
    const Bytes left = found == host.free_huge.end() ? Bytes(0) : found->second;
    if (left < needed)
      return "guest '" + vm + "' needs " + to_string(needed) + " in huge pages of " + to_string(size) +
             "; the host has " + to_string(left) + " of them left (vm.nr_hugepages)";
    memory -= needed;
  }
  if (host.available >= memory + memory_reserve) return {};
  return "guest '" + vm + "' needs " + to_string(memory) + " of memory; the host has " + to_string(host.available) +
         " left";
}

std::string display_objection(const std::vector<Display>& displays, const std::vector<std::string>& own) {
  for (const Display& display : displays) {
    if (is_everywhere(display.address) || !is_numeric(display.address)) continue;
    if (std::find(own.begin(), own.end(), display.address) != own.end()) continue;
    return "the guest's " + display.type + " display listens on " + display.address +
           ", which is not an address of this host; change it to 127.0.0.1 or 0.0.0.0 (virsh edit) and restart the " +
           "guest";
  }
  return {};
}

std::vector<std::string> addresses_of_this_host() {
  std::vector<std::string> addresses;
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return addresses;
  for (const ifaddrs* one = all; one; one = one->ifa_next)
    if (one->ifa_addr)
      if (std::string text = address_text(one->ifa_addr); !text.empty()) addresses.push_back(std::move(text));
  freeifaddrs(all);
  return addresses;
}

}  // namespace dwcp::libvirt
