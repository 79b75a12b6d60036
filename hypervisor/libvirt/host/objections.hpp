// Why this host cannot take a guest, in words that help: pure functions, empty when there is nothing in the way.
#pragma once

#include <filesystem>
#include <map>

#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

// At the destination: the source hears `why`.
[[noreturn]] inline void refuse(const std::string& why) { throw Error(Errc::refused, why); }

struct HostMemory {
  Bytes total{0};
  Bytes available{0};                     // to programs, without swapping: not what files in memory (tmpfs) hold
  Bytes huge_page{0};                     // the default size
  std::map<Bytes, Bytes> free_huge = {};  // by the size of a page
};
// `proc` and `sys`: where those file systems are.
HostMemory read_host_memory(const std::filesystem::path& proc = "/proc", const std::filesystem::path& sys = "/sys");

// Includes free huge pages, which MemAvailable leaves out. memory_objection() checks the kind that a guest needs.
Bytes free_for_guests(const HostMemory& host);

std::string memory_objection(const std::string& vm, Bytes memory, const DomainFacts& facts, const HostMemory& host);

// `own`: the addresses of this host.
std::string display_objection(const std::vector<Display>& displays, const std::vector<std::string>& own);
std::vector<std::string> addresses_of_this_host();

}  // namespace dwcp::libvirt
