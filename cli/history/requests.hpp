// The commands `slo` and `evidence`. They throw Error for a refused request.
#pragma once

#include <optional>

#include "cli/agent/api_client.hpp"
#include "cli/agent/clock.hpp"
#include "cli/exit_codes.hpp"
#include "engine/api/messages/history.hpp"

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

v1::PeriodQuery period_of(const PeriodOptions& options);
// In this machine's time zone.
template <class Message>
std::string period_text(const Message& message) {
  return local_time_text(message.from) + " to " + local_time_text(message.to);
}

}  // namespace dwcp::cli
