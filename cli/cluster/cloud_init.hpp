// `dwcp cluster invite --cloud-init`: user data that installs dwcp on a rented host, and joins it.
#pragma once

#include <string>

#include "agent/config.hpp"

namespace dwcp::cli {

struct CloudInit {
  std::string package;  // the URL of a .deb; empty: the image has dwcp, or an APT source with it
  std::string package_sha256;
  agent::PlaceSection place;
};

// Throws Error(bad_value). Call it before the invitation is created.
void check_cloud_init(const CloudInit& options);
std::string cloud_init_text(const CloudInit& options, const std::string& sponsor, const std::string& token);

}  // namespace dwcp::cli
