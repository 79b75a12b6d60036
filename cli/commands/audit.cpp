// dwcp audit: whether an agent's audit log is as it was written.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>

#include "cli/command.hpp"
#include "engine/api/audit_log.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;

struct AuditCommand {
  std::string state = "/var/lib/dwcp";
  bool json = false;
};

std::vector<std::pair<std::string, std::string>> audit_files(const fs::path& folder) {
  std::error_code error;
  std::vector<fs::path> paths;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error))
    if (it->path().extension() == ".jsonl") paths.push_back(it->path());
  if (error) throw Error(Errc::storage_failed, folder.string() + ": " + error.message());
  std::ranges::sort(paths);
  std::vector<std::pair<std::string, std::string>> files;
  for (const fs::path& path : paths) {
    std::ifstream file(path, std::ios::binary);
    if (!file) throw Error(Errc::storage_failed, path.string() + " cannot be read");
    files.emplace_back(path.string(), std::string{std::istreambuf_iterator<char>(file), {}});
  }
  return files;
}

ExitCode verify(const AuditCommand& o) {
  const api::AuditVerdict verdict = api::verify_audit(audit_files(fs::path(o.state) / api::AuditLog::folder));
  if (o.json) {
    const nlohmann::ordered_json json{{"intact", verdict.wrong.empty()}, {"entries", verdict.entries},
                                      {"first", verdict.first},          {"last", verdict.last},
                                      {"begins", verdict.begins},        {"ends", verdict.ends},
                                      {"wrong", verdict.wrong}};
    std::cout << json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) << std::endl;
  } else if (!verdict.wrong.empty()) {
    std::cout << "changed: " << verdict.wrong << std::endl;
  } else if (verdict.entries == 0) {
    std::cout << "no entries" << std::endl;
  } else {
    std::cout << "intact: entries " << verdict.first << " to " << verdict.last << ", " << verdict.begins << " to "
              << verdict.ends << std::endl;
  }
  return verdict.wrong.empty() ? ExitCode::passed : ExitCode::failed;
}

}  // namespace

Run setup_audit(CLI::App& app) {
  auto options = std::make_shared<AuditCommand>();
  app.require_subcommand(1);
  CLI::App* check =
      app.add_subcommand("verify", "check that no entry was changed, removed or inserted; exit status 1 otherwise");
  check->add_option("--state", options->state, "the agent's state directory")->capture_default_str();
  check->add_flag("--json", options->json, "print the result as JSON");
  return [options] { return verify(*options); };
}

}  // namespace dwcp::cli
