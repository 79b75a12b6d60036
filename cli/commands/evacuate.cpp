// dwcp evacuate: moves all guests of a host, a rack or a site away, and keeps it empty.
#include <memory>

#include "cli/commands/plan_options.hpp"

namespace dwcp::cli {
namespace {

struct EvacuateCommand {
  std::vector<std::string> hosts;
  std::string rack, site;
  PlanCommand order;
};

ExitCode evacuate(EvacuateCommand o) {
  const int named = !o.hosts.empty() + !o.rack.empty() + !o.site.empty();
  if (named != 1)
    throw Error(Errc::bad_value, std::string(named == 0 ? "nothing to evacuate" : "conflicting targets") +
                                     ": expected one of HOST, --rack RACK or --site SITE");
  if (!o.rack.empty()) o.order.wanted.evacuate_rack = o.rack;
  if (!o.site.empty()) o.order.wanted.evacuate_site = o.site;
  if (o.hosts.size() == 1) o.order.wanted.evacuate = o.hosts.front();
  if (o.hosts.size() > 1) o.order.wanted.evacuate_hosts = o.hosts;
  return run_plan_command(o.order);
}

}  // namespace

Run setup_evacuate(CLI::App& app) {
  auto options = std::make_shared<EvacuateCommand>();
  app.add_option("HOST", options->hosts, "one or more hosts to drain; each accepts no guests until dwcp release HOST");
  app.add_option("--rack", options->rack,
                 "drain all hosts of a rack (place.rack); use SITE/RACK if the name is ambiguous");
  app.add_option("--site", options->site, "drain all hosts of a site");
  add_plan_options(app, options->order);
  return [options] { return evacuate(*options); };
}

}  // namespace dwcp::cli
