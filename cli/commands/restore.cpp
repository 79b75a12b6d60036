// dwcp restore: reads recovery points from object storage.
#include "cli/replication/restore.hpp"
#include "cli/actions.hpp"
#include "cli/replication/bucket_flags.hpp"

namespace dwcp::cli {

Run setup_restore(CLI::App& app) {
  auto o = std::make_shared<RestoreOptions>();
  add_bucket_url(app, o->bucket);
  app.add_option("VM", o->vm, "name or UUID; optional if the bucket has one guest");
  app.add_option_function<std::string>(
      "--point", [o](const std::string& time) { o->point = time; },
      "use the recovery point with this number, or the newest at or before 22:30, '2026-12-21 22:30:15' or '10min "
      "ago'");
  app.add_flag("--start", o->start, "start the guest after defining it; needs --confirm-lost");
  app.add_flag("--confirm-lost", o->confirm_lost, "confirm that the original is off; marks its host as dead");
  app.add_option("--host", o->host, "the host to restore to; default: this one");
  add_action(app, "list", app.add_flag("--list", o->list, "only list the guests, or the recovery points of VM"));
  add_action(app, "verify", app.add_flag("--verify", o->verify, "only download and authenticate the point"));
  add_action(app, "discard",
             app.add_flag("--discard", o->discard, "cancel a restore or drill, and delete its downloads"));
  app.add_flag("--detach", o->detach, "do not wait for the result");
  app.add_flag("--json", o->json, "print the result as JSON");
  app.add_option("--socket", o->socket, "control socket of this host's agent")->capture_default_str();
  const std::string direct = "Without an agent (list, verify or --image)";
  CLI::Option* key = add_bucket_access(app, o->bucket, direct);
  app.add_option("--image", o->image, "write the disks as raw images into this directory")->group(direct)->needs(key);
  app.add_option("--as-of", o->as_of, "read a versioned S3 bucket as it was at this time")->group(direct)->needs(key);
  app.footer(
      "Examples:\n"
      "  dwcp restore list s3://backups/dwcp\n"
      "  dwcp restore s3://backups/dwcp db-1 --start --confirm-lost\n"
      "  dwcp restore s3://backups/dwcp db-1 --key-file archive.key --image .\n\n"
      "Repeat an interrupted command to resume it.");
  return [o, key] {
    o->direct = key->count() > 0;
    return run_restore(*o);
  };
}

}  // namespace dwcp::cli
