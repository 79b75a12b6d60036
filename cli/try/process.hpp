// The process of `dwcp try`: a cluster that lives as long as it does.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/exit_codes.hpp"

namespace dwcp::cli {

struct TryOptions {
  unsigned hosts = 4, guests = 3;  // guests of each host
  std::string memory;              // of each guest, "64MiB"; empty: as its kind has
  std::filesystem::path folder;    // empty: a temporary one
  bool json = false, no_page = false;
  // "RATE,DELAY[,LOSS]" of all links, or "HOST:HOST=RATE,DELAY[,LOSS]" of one; the later counts.
  std::vector<std::string> links = {};
  unsigned sites = 0;  // above 0: guests have local disks, and hosts can fence each other
  std::vector<std::string> hooks = {};
};

// Until SIGINT, SIGTERM or SIGHUP, or the end of the process that started this one. Throws Error when the cluster does
// not come to life.
ExitCode try_cluster(const TryOptions& options);

}  // namespace dwcp::cli
