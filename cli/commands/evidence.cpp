// dwcp evidence: collects or verifies a signed bundle of audit evidence.
#include "cli/commands/period_options.hpp"

namespace dwcp::cli {

Run setup_evidence(CLI::App& app) {
  auto options = std::make_shared<EvidenceOptions>();
  add_period_options(app, *options);
  app.add_option("--out", options->out, "new directory for the bundle; exit status 1 if it has findings")
      ->capture_default_str();
  app.add_flag("--allow-unsigned", options->allow_unsigned,
               "accept an unsigned bundle from a host without a certificate");
  app.add_option("--verify", options->verify,
                 "check the bundle in this directory offline; exit status 1 if it is not valid")
      ->excludes("--from", "--to", "--out", "--allow-unsigned");
  app.add_option("--ca", options->ca, "the cluster's CA certificate")->capture_default_str()->needs("--verify");
  return [options] { return run_evidence(*options); };
}

}  // namespace dwcp::cli
