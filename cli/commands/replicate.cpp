// dwcp replicate: keeps a replica of a guest's disks on another host.
#include "cli/actions.hpp"
#include "cli/replication/requests.hpp"

namespace dwcp::cli {

Run setup_replicate(CLI::App& app) {
  auto o = std::make_shared<ReplicateOptions>();
  app.add_option("VM", o->vm, "name or UUID of a guest on any host; without it, list all replicated guests");
  std::vector<CLI::Option*> all{
      app.add_option("--to", o->to, "the replica's host, a site to choose one from, or a bucket's URL"),
      app.add_option("--rpo", o->rpo,
                     "recovery point objective: the largest acceptable lag; initially 10s (bucket: 15min)"),
      app.add_option("--keep", o->keep, "how long to keep earlier recovery points, or off; initially 1h (bucket: 7d)"),
      app.add_option("--keep-space", o->keep_space, "disk space for earlier recovery points; initially 1GiB"),
      app.add_flag("--quiesce", o->quiesce, "freeze the guest's file systems for each point; needs its guest agent"),
      app.add_flag("--no-quiesce", o->no_quiesce, "take crash-consistent points again"),
      app.add_option("--max-data-loss", o->max_data_loss,
                     "fail over automatically if no more than this is lost, such as 5min; initially off"),
      app.add_option("--start-order", o->start_order, "in a failover, lower numbers start first; initially 0"),
      app.add_option_function<std::string>(
          "--hook", [o](const std::string& name) { o->hook = name; },
          "a hook of the replica's host to run after a failover; '' for none"),
      app.add_flag("--wait", o->wait, "wait until the replica is in sync")};
  const std::vector<CLI::Option*> actions{
      add_action(app, "sync", app.add_flag("--sync", o->sync, "make a recovery point now, and wait for it")),
      add_action(app, "verify",
                 app.add_flag("--verify", o->verify, "compare the replica with the guest's disks, and repair it")),
      add_action(app, "scrub",
                 app.add_flag("--scrub", o->scrub,
                              "check the replica against its digests now, without reading the guest's disks")),
      add_action(app, "discard",
                 app.add_flag("--discard", o->discard, "delete the disks that were preserved after a failover")),
      add_action(app, "off",
                 app.add_flag("--off", o->off, "stop replication, and delete the replica; a bucket keeps its points"))};
  app.add_flag("--bucket", o->bucket, "act on the bucket of a guest that also has a replica");
  app.add_flag("--force", o->force, "even if the replica may be the only copy")->needs("--off");
  app.get_option("--quiesce")->excludes("--no-quiesce");
  app.add_flag("--json", o->json, "print the result as JSON");
  app.add_option("--socket", o->socket, "control socket of this host's agent")->capture_default_str();
  app.footer(
      "Examples:\n"
      "  dwcp replicate db-1 --to paris --wait\n"
      "  dwcp replicate db-1 --to s3://backups/dwcp\n"
      "  dwcp replicate db-1 --rpo 30s           change one setting, and keep the others\n"
      "  dwcp replicate db-1                     show lag and recovery points");
  all.insert(all.end(), actions.begin(), actions.end());
  return [o, all, actions] {
    // Option::excludes() would list all these pairs in --help.
    for (const CLI::Option* action : actions)
      for (const CLI::Option* other : all)
        if (other != action && action->count() > 0 && other->count() > 0 &&
            !((o->verify || o->sync) && other->get_name() == "--wait"))
          throw Error(Errc::bad_value, action->get_name() + " excludes " + other->get_name() + "; use two commands");
    return run_replicate(*o);
  };
}

}  // namespace dwcp::cli
