// Names in a scenario that stand for something which is elsewhere in it: a VM's host, a fault's link.
#pragma once

#include "config/document.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// What they stand for (Shape::stands_for), as it is said.
inline constexpr const char* a_host = "host";
inline constexpr const char* some_hosts = "hosts";       // or a pattern of names
inline constexpr const char* a_node = "host or switch";  // or a pattern
inline constexpr const char* a_link = "link";            // or a pattern, or "all"
inline constexpr const char* a_site = "site";
inline constexpr const char* a_host_or_site = "host or site";
inline constexpr const char* a_vm = "VM";

// Those that nothing has. Precondition: the document has the shape of a scenario, and the scenario was read from it.
std::vector<Problem> unknown_names(const Scenario& scenario, const Document& document);

}  // namespace dwcp::scenarios
