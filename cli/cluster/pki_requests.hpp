// The subcommands of `dwcp pki` that act on a running cluster.
#pragma once

#include <filesystem>

#include "cli/exit_codes.hpp"

namespace dwcp::cli {

struct PkiRequest {
  std::string socket, subject = {}, serial = {};  // `subject`: a name, or a certificate's file
  bool json = false, finish = false;
};

// Without a subject and a serial, it lists the revocations.
ExitCode revoke_certificates(const PkiRequest& request);
ExitCode rotate_ca(const PkiRequest& request);

}  // namespace dwcp::cli
