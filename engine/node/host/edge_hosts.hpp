// Edge hosts as the rest of a node sees them.
#pragma once

#include "engine/node/state/edge_label.hpp"

namespace dwcp::node {

class LocalHost;

// Empty unless `host` is an edge host. One edge host does not learn the site of another, and gets "edge/HOST".
std::optional<std::string> edge_site_of(LocalHost& node, const std::string& host);

}  // namespace dwcp::node
