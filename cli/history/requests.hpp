// The commands `slo` and `evidence`. They throw Error for a refused request.
#pragma once

#include <optional>

#include "cli/agent/api_client.hpp"
#include "cli/agent/foreign_json.hpp"
#include "cli/exit_codes.hpp"

namespace dwcp::cli {

struct PeriodOptions {
  std::optional<std::string> from, to;
  std::string socket = default_control_socket;
  bool json = false;
};

struct SloOptions : PeriodOptions {
  std::string vm;
  std::optional<std::string> objective;
  bool timeline = false, check = false;
};

struct EvidenceOptions : PeriodOptions {
  std::string out = "evidence", ca = "/etc/dwcp/pki/ca.pem";
  std::optional<std::string> verify;
  bool allow_unsigned = false;
};

ExitCode run_slo(const SloOptions& options);
ExitCode run_evidence(const EvidenceOptions& options);

// Sends a GET request for the period. `query`: more parameters, each after an ampersand.
OrderedJson ask_for_period(const PeriodOptions& options, const std::string& path, std::string query = {});
// An object's `from` and `to`, in this machine's time zone.
std::string period_text(const OrderedJson& object);

}  // namespace dwcp::cli
