// `dwcp cluster backup` and `restore`.
#pragma once

#include <filesystem>

#include "cli/exit_codes.hpp"

namespace dwcp::cli {

struct BackupCommand {
  std::filesystem::path socket, file;
  bool json = false, yes = false;
};

ExitCode back_up(const BackupCommand& command);
// Without `yes` it only shows what it would do.
ExitCode restore(const BackupCommand& command);

}  // namespace dwcp::cli
