// The options that `slo` and `evidence` share.
#pragma once

#include "cli/command.hpp"
#include "cli/history/requests.hpp"

namespace dwcp::cli {

inline void add_period_options(CLI::App& app, PeriodOptions& options) {
  app.add_option("--from", options.from,
                 "start of the period, such as 2026-12-01, '2026-12-01 22:30' or 7d (default: 30 days before its end)");
  app.add_option("--to", options.to, "end of the period; a date includes that day (default: now)");
  app.add_flag("--json", options.json, "print the result as JSON");
  app.add_option("--socket", options.socket, "control socket of this host's agent")->capture_default_str();
}

}  // namespace dwcp::cli
