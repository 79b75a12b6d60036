#include "cli/cluster/backup.hpp"

#include <fstream>
#include <iostream>

#include "agent/native/written_files.hpp"
#include "cli/agent/api_client.hpp"
#include "cli/agent/foreign_json.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

constexpr std::array backup_lists{"revoked_serials", "revoked_names", "rules", "protected", "replicated"};

OrderedJson read_backup(const std::filesystem::path& file) {
  constexpr int depth_max = 4;
  std::ifstream in(file);
  if (!in || std::filesystem::is_directory(file))
    throw Error(Errc::not_found, "the backup " + file.string() + " cannot be opened");
  const std::string wrong = file.string() + " is not a UTF-8 file from 'dwcp cluster backup': ";
  OrderedJson backup;
  try {
    backup = OrderedJson::parse(in, [&](int depth, OrderedJson::parse_event_t, OrderedJson&) {
      if (depth > depth_max) throw Error(Errc::bad_value, wrong + "it is nested too deeply");
      return true;
    });
  } catch (const OrderedJson::exception& error) {
    throw Error(Errc::bad_value, wrong + printable(error.what()));
  }
  if (backup.contains("format") && backup["format"] == 1) backup["replicated"] = OrderedJson::array();
  for (const char* list : backup_lists)
    if (!backup.contains(list) || !backup[list].is_array())
      throw Error(Errc::bad_value, wrong + "it has no list '" + list + "'");
  return backup;
}

// Requests are limited in size, and a restore needs no definitions.
std::vector<OrderedJson> batches_of(const OrderedJson& backup) {
  constexpr std::size_t batch_size = 10;
  OrderedJson empty = backup;
  for (const char* list : backup_lists) empty[list].clear();
  std::vector<OrderedJson> batches(1, empty);
  std::size_t count = 0;
  for (const char* list : backup_lists) {
    for (OrderedJson item : backup[list]) {
      if (item.contains("definition")) item["definition"] = "";
      if (++count % batch_size == 0) batches.push_back(empty);
      batches.back()[list].push_back(std::move(item));
    }
  }
  return batches;
}

}  // namespace

ExitCode back_up(const BackupCommand& command) {
  const OrderedJson backup = ApiClient(command.socket).ask("GET", "/v1/backup");
  agent::write_file(std::filesystem::absolute(command.file), backup.dump(1) + "\n", true);
  const OrderedJson summary{{"rules", backup["rules"].size()},
                            {"protected", backup["protected"].size()},
                            {"replicated", backup["replicated"].size()},
                            {"revocations", backup["revoked_serials"].size() + backup["revoked_names"].size()}};
  if (command.json)
    std::cout << summary << '\n';
  else
    std::cout << "Saved to " << command.file.string() << ". Rules: " << summary["rules"]
              << ", protected guests: " << summary["protected"] << ", replications: " << summary["replicated"]
              << ", revocations: " << summary["revocations"] << ".\n";
  return ExitCode::passed;
}

ExitCode restore(const BackupCommand& command) {
  const OrderedJson backup = read_backup(command.file);
  ApiClient client(command.socket);
  OrderedJson result{{"restored", OrderedJson::array()}, {"skipped", OrderedJson::array()}, {"dry_run", !command.yes}};
  for (const OrderedJson& batch : batches_of(backup)) {
    const OrderedJson part = client.ask("POST", command.yes ? "/v1/restore" : "/v1/restore?dry_run", batch);
    for (const char* list : {"restored", "skipped"})
      result[list].insert(result[list].end(), part[list].begin(), part[list].end());
  }
  const bool pending = !command.yes && !result["restored"].empty();
  const ExitCode code = pending || !result["skipped"].empty() ? ExitCode::failed : ExitCode::passed;
  if (command.json) {
    std::cout << result << '\n';
    return code;
  }
  std::cout << "Backup from " << text_of(backup, "time") << ":\n";
  for (const OrderedJson& line : result["restored"])
    std::cout << (command.yes ? "  restored " : "  would restore ") << printable(line.get<std::string>()) << '\n';
  for (const OrderedJson& line : result["skipped"])
    std::cout << "  skipped " << printable(line.get<std::string>()) << '\n';
  if (result["restored"].empty()) std::cout << "  nothing to restore\n";
  if (pending) std::cout << "Nothing has changed. Repeat with --yes to apply this.\n";
  return code;
}

}  // namespace dwcp::cli
