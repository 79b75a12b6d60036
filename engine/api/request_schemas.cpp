#include "engine/api/request_schemas.hpp"

namespace dwcp::api {

Schema plan_order() {
  return {"PlanOrder",
          "Exactly one of evacuate, evacuate_hosts, evacuate_rack, evacuate_site, place, moves and rebalance, with "
          "options.",
          {{"evacuate", Kind::text, "The host to evacuate (drain)."},
           {"place", Kind::text, "The name or UUID of a guest to place on another host."},
           {"evacuate_rack", Kind::text, "The rack to evacuate: RACK or SITE/RACK."},
           {"evacuate_site", Kind::text, "The site to evacuate."},
           {"rebalance", Kind::flag, "Fix placement rule violations and balance the load across hosts."},
           {"consolidate", Kind::flag, "With rebalance: pack the guests onto few hosts instead of balancing."},
           {"minimize_cost", Kind::flag,
            "Choose the cheapest hosts. With rebalance: free rented hosts instead of balancing."},
           {"within_s", Kind::number, "Deadline for all migrations, in seconds from now."},
           {"evacuate_hosts", Kind::texts, "Hosts to evacuate in one plan."},
           {"moves", Kind::objects, "Explicit migrations.", "RequestedMove"},
           {"to", Kind::texts, "Allowed destination hosts; all by default."},
           {"first", Kind::texts, "Guests that get capacity and start before the others, in this order."},
           {"at_once", Kind::whole, "Maximum number of concurrent migrations."},
           {"at_once_per_host", Kind::whole, "Maximum number of concurrent migrations per source host."},
           {"migration", Kind::object, "Options for every migration.", "MigrationOptions"}},
          true};
}

Schema order() {
  return {
      "MigrationOrder",
      "A live migration request. Durations are seconds from 0 to 604800.",
      {{"guest", Kind::text, "The guest's name or UUID.", "", false, true},
       {"to", Kind::text, "The destination host or ADDRESS:PORT; by default the host with the most free capacity."},
       {"post_copy", Kind::flag, "Resume the guest at the destination first, then fetch its memory."},
       {"carry", Kind::flag, "Pass-through: tunnel the hypervisor's own streams."},
       {"encode", Kind::flag, "Encode memory even on fast paths."},
       {"copy_storage", Kind::flag, "Also copy disks that are not on shared storage."},
       {"downtime_max_s", Kind::number, "Maximum downtime."},
       {"timeout_s", Kind::number, "Time limit; 0 for none."},
       {"on_timeout", Kind::text, "The action on timeout.", "cancel|pause|post-copy"},
       {"throttle_max_percent", Kind::whole, "Maximum CPU throttling (auto-converge), at most 99."},
       {"within_s", Kind::number, "Deadline. The migration gets the share of link bandwidth needed to meet it."},
       {"priority", Kind::whole, "Bandwidth priority on shared links, from 0 to 9."},
       {"copy_disks", Kind::texts, "Names of disks to copy."},
       {"keep_disks", Kind::texts, "Names of disks not to copy."},
       {"overwrite", Kind::flag, "Overwrite existing disk images at the destination."},
       {"eject", Kind::flag, "Eject media that the destination lacks."},
       {"sync_writes", Kind::flag, "Mirror disk writes synchronously, so that the copy converges."},
       {"mode", Kind::text, "The transport mode of the path.", "auto|datacenter|hybrid|internet"},
       {"rounds_max", Kind::whole, "Pre-copy rounds before not_converging applies, from 2 to 1000."},
       {"not_converging", Kind::text, "The action if pre-copy does not converge.", "stop-guest|cancel|go-on"},
       {"switchover_timeout_s", Kind::number,
        "A paused guest resumes at the source if the destination is not ready by then."},
       {"escalate_s", Kind::number, "If throttling is not enough, the downtime limit rises up to this cap."},
       {"bandwidth_max_bps", Kind::number, "Bandwidth limit while the guest runs at the source; 0: none."},
       {"allow_post_copy", Kind::flag, "Escalation or a tune request may switch to post-copy."},
       {"offline", Kind::flag, "A guest that is shut off moves, too, and stays shut off."},
       {"stage", Kind::flag, "Copy the guest and keep the copy current, until a switchover is requested."},
       {"stage_limit_s", Kind::number, "With stage: cancel if no switchover is requested by then; a day by default."},
       {"switchover_in_s", Kind::number, "With stage: switch over after this time."},
       {"map", Kind::texts,
        "Names at the destination: bridge:FROM=TO, network:FROM=TO, pool:FROM=TO, path:/FROM=/TO."}},
      true};
}

// In a query: flags need no value, and a list has commas.
Schema forecast_options() {
  Schema schema = order();
  schema.name = "ForecastOptions";
  schema.says = "The migration options to forecast, as in a migration request.";
  std::erase_if(schema.keys, [](const Key& key) { return key.name == "guest"; });
  schema.keys.push_back({"try_path", Kind::flag, "Deprecated: leave it out, and use POST to measure the path first."});
  schema.keys.push_back({"beside", Kind::whole, "Number of other migrations that share the path."});
  return schema;
}

Schema requested_move() {
  return {"RequestedMove",
          "One migration of an explicit plan.",
          {{"guest", Kind::text, "Name or UUID.", "", false, true},
           {"to", Kind::text, "The destination host.", "", false, true},
           {"wave", Kind::whole, "The migration starts when all earlier waves have ended; 1 by default."}},
          true};
}

Schema migration_options() {
  Schema schema = order();
  schema.name = "MigrationOptions";
  schema.says = "Options for every migration of a plan.";
  std::erase_if(schema.keys, [](const Key& key) { return key.name == "guest" || key.name == "to"; });
  return schema;
}

}  // namespace dwcp::api
