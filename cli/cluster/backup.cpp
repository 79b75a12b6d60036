#include "cli/cluster/backup.hpp"

#include <fstream>
#include <iostream>
#include <sstream>

#include "agent/native/written_files.hpp"
#include "cli/agent/api_client.hpp"
#include "engine/api/messages/cluster.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

v1::Backup read_backup(const std::filesystem::path& file) {
  std::ifstream in(file);
  if (!in || std::filesystem::is_directory(file))
    throw Error(Errc::not_found, "the backup " + file.string() + " cannot be opened");
  std::ostringstream text;
  text << in.rdbuf();
  try {
    return v1::Backup::parse(text.str());
  } catch (const Error& error) {
    throw Error(Errc::bad_value,
                file.string() + " is not a UTF-8 file from 'dwcp cluster backup': " + printable(error.detail()));
  }
}

// Requests are limited in size, and a restore needs no definitions.
std::vector<v1::Backup> batches_of(v1::Backup backup) {
  constexpr std::size_t batch_size = 10;
  for (v1::BackupGuest& guest : backup.protected_guests) guest.definition.clear();
  const v1::Backup empty{backup.format, backup.cluster, backup.time};
  std::vector<v1::Backup> batches(1, empty);
  std::size_t count = 0;
  const auto distribute = [&](auto list) {
    for (auto& item : backup.*list) {
      if (++count % batch_size == 0) batches.push_back(empty);
      (batches.back().*list).push_back(std::move(item));
    }
  };
  distribute(&v1::Backup::revoked_serials);
  distribute(&v1::Backup::revoked_names);
  distribute(&v1::Backup::rules);
  distribute(&v1::Backup::protected_guests);
  distribute(&v1::Backup::replicated);
  return batches;
}

}  // namespace

ExitCode back_up(const BackupCommand& command) {
  const auto backup = ApiClient(command.socket).ask(v1::get_backup());
  agent::write_file(std::filesystem::absolute(command.file), JsonObject(backup.json).indented() + "\n", true);
  const std::size_t rules = backup.rules.size(), guests = backup.protected_guests.size(),
                    replicated = backup.replicated.size(),
                    revocations = backup.revoked_serials.size() + backup.revoked_names.size();
  if (command.json)
    JsonObject()
        .set("rules", rules)
        .set("protected", guests)
        .set("replicated", replicated)
        .set("revocations", revocations)
        .print();
  else
    std::cout << "Saved to " << command.file.string() << ". Rules: " << rules << ", protected guests: " << guests
              << ", replications: " << replicated << ", revocations: " << revocations << ".\n";
  return ExitCode::passed;
}

ExitCode restore(const BackupCommand& command) {
  const v1::Backup backup = read_backup(command.file);
  ApiClient client(command.socket);
  v1::Restore result;
  for (const v1::Backup& batch : batches_of(backup)) {
    const v1::Restore part = client.ask(v1::restore_backup().with(batch).where({.dry_run = !command.yes}));
    result.restored.insert(result.restored.end(), part.restored.begin(), part.restored.end());
    result.skipped.insert(result.skipped.end(), part.skipped.begin(), part.skipped.end());
  }
  const bool pending = !command.yes && !result.restored.empty();
  const ExitCode code = pending || !result.skipped.empty() ? ExitCode::failed : ExitCode::passed;
  if (command.json) {
    JsonObject(fields::encode(result)).set("dry_run", !command.yes).print();
    return code;
  }
  std::cout << "Backup from " << printable(backup.time) << ":\n";
  for (const std::string& line : result.restored)
    std::cout << (command.yes ? "  restored " : "  would restore ") << printable(line) << '\n';
  for (const std::string& line : result.skipped) std::cout << "  skipped " << printable(line) << '\n';
  if (result.restored.empty()) std::cout << "  nothing to restore\n";
  if (pending) std::cout << "Nothing has changed. Repeat with --yes to apply this.\n";
  return code;
}

}  // namespace dwcp::cli
