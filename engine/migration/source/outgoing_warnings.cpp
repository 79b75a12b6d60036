#include "engine/migration/source/outgoing_warnings.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration warnings_timeout = HookConfig::timeout_max + std::chrono::seconds(10);

// A destination that has asked the cluster itself sends Running twice.
Task<std::vector<std::string>> receive_warnings(amst::Session& session) {
  for (;;) {
    Message message = co_await receive(session);
    if (auto* warnings = std::get_if<Warnings>(&message)) co_return std::move(warnings->texts);
  }
}

}  // namespace

Task<void> add_closing_warnings(Attempt& attempt) {
  std::vector<std::string>& warnings = attempt.report.warnings;
  try {
    std::string own = co_await attempt.agent->hooks.warning_of(attempt.hooks);
    if (!own.empty()) warnings.push_back(std::move(own));
    if (!attempt.warnings_follow) co_return;
    const std::vector<std::string> theirs = co_await platform::with_deadline(
        attempt.agent->platform, warnings_timeout, "the destination's warnings", receive_warnings(*attempt.session));
    warnings.insert(warnings.end(), theirs.begin(), theirs.end());
  } catch (const boost::system::system_error& error) {
    warnings.push_back(std::string("further warnings may be missing, so check both agents' logs: ") + error.what());
  }
}

}  // namespace dwcp::migration
