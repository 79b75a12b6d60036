#include "hypervisor/libvirt/xml/huge_pages.hpp"

#include <algorithm>
#include <cstdlib>
#include <pugixml.hpp>
#include <sstream>

namespace dwcp::libvirt {
namespace {

// libvirt writes sets as "0-3,5".
bool node_set_has(const std::string& set, unsigned long node) {
  std::istringstream parts(set);
  for (std::string part; std::getline(parts, part, ',');) {
    char* end = nullptr;
    const unsigned long first = std::strtoul(part.c_str(), &end, 10);
    if (first <= node && node <= (*end == '-' ? std::strtoul(end + 1, nullptr, 10) : first)) return true;
  }
  return false;
}

Bytes page_size_of_node(const pugi::xml_node& pages, unsigned node) {
  for (const auto& page : pages.children("page"))
    if (node_set_has(page.attribute("nodeset").value(), node)) return huge_page_size(page);
  return huge_page_size(pages.select_node("page[not(@nodeset)]").node());
}

}  // namespace

Bytes huge_page_size(const pugi::xml_node& page) {
  const std::uint64_t size = page.attribute("size").as_ullong();
  const std::string unit = page.attribute("unit").as_string("KiB");
  const std::uint64_t scale = unit.starts_with('G') ? 1U << 20 : unit.starts_with('M') ? 1U << 10 : 1U;
  return size <= (std::uint64_t{1} << 30) ? KiB(size * scale) : Bytes(0);
}

std::map<Bytes, Bytes> huge_memory_of_nodes(const pugi::xml_node& domain) {
  std::map<Bytes, Bytes> memory;
  const auto pages = domain.child("memoryBacking").child("hugepages");
  if (!pages.select_node("page[@nodeset]")) return memory;
  // libvirt writes KiB. The cap keeps the sums from overflowing.
  const auto amount = [](unsigned long long kib) { return KiB(std::min(kib, 1ULL << 40)); };
  const auto add = [&](Bytes page, Bytes size) {
    if (page > KiB(4)) memory[page] += size;
  };
  for (const auto& cell : domain.child("cpu").child("numa").children("cell"))
    add(page_size_of_node(pages, cell.attribute("id").as_uint()), amount(cell.attribute("memory").as_ullong()));
  for (const auto& found : domain.select_nodes("devices/memory[@model='dimm' or @model='virtio-mem']")) {
    const auto target = found.node().child("target"), own = found.node().child("source").child("pagesize");
    const auto size = target.child("requested") ? target.child("requested") : target.child("size");
    add(own ? amount(own.text().as_ullong()) : page_size_of_node(pages, target.child("node").text().as_uint()),
        amount(size.text().as_ullong()));
  }
  return memory;
}

}  // namespace dwcp::libvirt
