// dwcp try: a cluster on this machine, for a look.
#include <memory>

#include "cli/command.hpp"
#include "cli/try/guests.hpp"
#include "cli/try/layout.hpp"
#include "cli/try/process.hpp"

namespace dwcp::cli {

Run setup_try(CLI::App& app) {
  auto options = std::make_shared<TryOptions>();
  app.add_option("--hosts", options->hosts, "number of hosts, each with an agent")
      ->check(CLI::Range(2U, try_hosts_max))
      ->capture_default_str();
  app.add_option("--hook", options->hooks,
                 "give every host a hook of this name that does nothing, for rollouts and drills")
      ->allow_extra_args(false)
      ->take_all();
  app.add_option("--sites", options->sites,
                 "spread the hosts over sites, by default two in each, and give guests local disks to replicate")
      ->check(CLI::Range(2U, try_hosts_max / 2));
  app.add_option("--guests", options->guests, "modelled guests per host")
      ->check(CLI::Range(0U, try_guests_max))
      ->capture_default_str();
  app.add_option("--memory", options->memory,
                 "memory per guest, such as 64MiB; default: 256 MiB to 2 GiB, by guest type");
  app.add_option("--link", options->links,
                 "one-way RATE,DELAY[,LOSS] of all links (1Gbit/s,10ms), or HOST:HOST=RATE,DELAY[,LOSS] for one link")
      ->allow_extra_args(false);
  app.add_option("--folder", options->folder, "working directory, kept on exit; default: a temporary one");
  app.add_flag("--json", options->json,
               "when all agents are ready, print their sockets, addresses and certificates as JSON");
  app.add_flag("--no-page", options->no_page, "do not start the web UI");
  app.footer(
      "Examples:\n"
      "  dwcp try                              four hosts with three guests each, until Ctrl-C\n"
      "  dwcp try --hosts 8 --guests 10\n"
      "  dwcp try --sites 3                    replication, drills and the loss of a site\n"
      "  dwcp try --link 100Mbit/s,40ms,0.1%   WAN links between all hosts\n"
      "  dwcp try --link host-a:host-d=50Mbit/s,80ms\n"
      "  dwcp try --folder tried               configuration, logs and journals stay in ./tried");
  return [options, &app] {
    if (options->sites > 0 && app.count("--hosts") == 0) options->hosts = options->sites * 2;
    if (options->sites > options->hosts)
      throw Error(Errc::bad_value, "--sites " + std::to_string(options->sites) + " needs at least as many --hosts");
    return try_cluster(*options);
  };
}

}  // namespace dwcp::cli
