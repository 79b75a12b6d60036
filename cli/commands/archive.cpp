// dwcp archive: checks and prunes recovery points in object storage, and rotates their key.
#include "cli/command.hpp"
#include "cli/replication/bucket_flags.hpp"
#include "cli/replication/maintenance.hpp"

namespace dwcp::cli {

Run setup_archive(CLI::App& app) {
  auto o = std::make_shared<MaintenanceOptions>();
  app.require_subcommand(1);
  CLI::App* check =
      app.add_subcommand("check", "download and authenticate all recovery points, and rebuild lost indexes");
  CLI::App* prune = app.add_subcommand("prune", "delete old recovery points and unused data, even in a full bucket");
  CLI::App* rotate = app.add_subcommand("rotate-key", "change the key that opens a bucket, without a new upload");
  for (CLI::App* command : {check, prune, rotate}) add_bucket_url(*command, o->bucket);
  check->add_flag("--quick", o->quick, "only look for missing and truncated objects; download no disk data");
  prune->add_option("--keep", o->keep, "delete points that are this much older than the newest, such as 2d; off: all");
  prune->add_flag("--delete-unreadable", o->delete_unreadable, "also delete points that cannot be read");
  prune->add_flag("--dry-run", o->dry_run, "only count what would be deleted");
  for (CLI::App* command : {check, prune}) {
    command->add_option("VM", o->vm, "name or UUID; default: all guests");
    CLI::Option* host = command->add_option("--host", o->host, "the host that does the work; default: this one");
    command->add_option("--socket", o->socket, "control socket of this host's agent")->capture_default_str();
    add_bucket_access(*command, o->bucket, "Without an agent")->excludes(host);
  }
  rotate->add_option("--new-key-file", o->new_key_file, "the new key, from 'openssl rand -hex 32'")->required();
  rotate->add_flag("--keep-old", o->keep_old, "let both keys open the bucket, until all hosts have the new one");
  add_bucket_access(*rotate, o->bucket, "Access to the bucket")->required();
  for (CLI::App* command : {check, prune, rotate}) command->add_flag("--json", o->json, "print the result as JSON");
  app.footer(
      "Examples:\n"
      "  dwcp archive check s3://backups/dwcp\n"
      "  dwcp archive prune s3://backups/dwcp db-1 --keep 2d\n"
      "  dwcp archive rotate-key s3://backups/dwcp --key-file old.key --new-key-file new.key");
  return [o, &app, rotate] {
    const CLI::App* command = app.get_subcommands().front();
    o->direct = command->count("--key-file") > 0;
    return command == rotate ? run_key_rotation(*o) : run_maintenance(command->get_name(), *o);
  };
}

}  // namespace dwcp::cli
