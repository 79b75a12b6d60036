// dwcp evidence: collects or verifies a signed bundle of audit evidence.
#include "cli/actions.hpp"
#include "cli/commands/period_options.hpp"

namespace dwcp::cli {

Run setup_evidence(CLI::App& app) {
  auto options = std::make_shared<EvidenceOptions>();
  add_period_options(app, *options);
  app.add_option("--out", options->out, "new directory for the bundle; exit status 1 if it has findings")
      ->capture_default_str();
  app.add_flag("--allow-unsigned", options->allow_unsigned,
               "accept an unsigned bundle from a host without a certificate");
  CLI::Option* const alias = app.add_option("--verify", options->verify, "the same as verify")
                                 ->excludes("--from", "--to", "--out", "--allow-unsigned")
                                 ->group("Aliases");
  app.add_option("--ca", options->ca, "for verify: the cluster's CA certificate")->capture_default_str()->needs(alias);
  add_action(app, "collect", "collect a bundle; the default")->excludes(alias);
  const auto choose = [alias](const std::string& directory) { alias->add_result(directory); };
  add_action(app, "verify", "check a bundle offline; exit status 1 if it is not valid")
      ->add_option_function<std::string>("DIR", choose, "the bundle's directory")
      ->trigger_on_parse()
      ->required();
  return [options] { return run_evidence(*options); };
}

}  // namespace dwcp::cli
