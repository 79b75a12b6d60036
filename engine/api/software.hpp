// One entry of a host's software bill of materials.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace dwcp::api {

struct Software {
  std::string type;  // "library" or "application"
  std::string name;
  std::string version = {}, purl = {};  // empty: unknown
};

// May block, and is called on a worker thread.
using ListSoftware = std::function<std::vector<Software>()>;

}  // namespace dwcp::api
