// dwcp drill: boots replicas in isolation, and checks them.
#include "cli/commands/recovery_options.hpp"

namespace dwcp::cli {

Run setup_drill(CLI::App& app) {
  const auto options = add_recovery_options(app);
  app.add_option("--check", options->check, "a hook of the replica's host; default: the hypervisor's own check");
  app.add_option("--timeout", options->timeout, "time limit of the check")->capture_default_str();
  app.add_option("--from", options->from, "download from this bucket; the default for a guest without a replica")
      ->excludes("--site");
  app.add_option("--host", options->host, "the host for a drill from a bucket; default: this one")->needs("--from");
  return [options] { return run_drill(*options); };
}

}  // namespace dwcp::cli
