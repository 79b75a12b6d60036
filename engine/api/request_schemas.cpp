#include "engine/api/request_schemas.hpp"

namespace dwcp::api {

Schema plan_order() {
  return {"PlanOrder",
          "Exactly one of evacuate, evacuate_hosts, evacuate_rack, evacuate_site, place, moves and rebalance, with "
          "options.",
          {{"evacuate", Kind::text, "A host whose guests are to go."},
           {"place", Kind::text, "A guest that is to go, by its name or UUID."},
           {"evacuate_rack", Kind::text, "A rack whose hosts are emptied: RACK, or SITE/RACK."},
           {"evacuate_site", Kind::text, "A site whose hosts are emptied."},
           {"rebalance", Kind::flag,
            "True: rules that are broken are kept again, and full hosts give guests to emptier ones."},
           {"within_s", Kind::number, "All are to have arrived so soon, counted from now."},
           {"evacuate_hosts", Kind::texts, "Hosts to evacuate in one plan."},
           {"moves", Kind::objects, "Explicit migrations.", "RequestedMove"},
           {"to", Kind::texts, "Allowed destination hosts; all by default."},
           {"first", Kind::texts, "Guests that get capacity and start before the others, in this order."},
           {"at_once", Kind::whole, "Maximum number of concurrent migrations."},
           {"at_once_per_host", Kind::whole, "The same for each source host."},
           {"migration", Kind::object, "Options for every migration.", "MigrationOptions"}},
          true};
}

Schema order() {
  return {"MigrationOrder",
          "A guest that is to move. Durations are seconds from 0 to 604800.",
          {{"guest", Kind::text, "Its name or UUID.", "", false, true},
           {"to", Kind::text, "A host of the cluster, or ADDRESS:PORT; the one with most room when it is left out."},
           {"post_copy", Kind::flag, "It runs at the destination first, and fetches its memory."},
           {"carry", Kind::flag, "By the hypervisors' own streams."},
           {"encode", Kind::flag, "Its memory is made smaller on fast paths, too."},
           {"copy_storage", Kind::flag, "Disks that the hosts do not share travel with it."},
           {"downtime_max_s", Kind::number, "Maximum downtime."},
           {"timeout_s", Kind::number, "How long it may take; 0: as long as it takes."},
           {"on_timeout", Kind::text, "What is done then.", "cancel|pause|post-copy"},
           {"throttle_max_percent", Kind::whole, "How much it may be slowed down, at most 99."},
           {"within_s", Kind::number, "It is to be over so soon, and gets what it needs for that of shared lines."},
           {"priority", Kind::whole, "Of its share of such lines, from 0 to 9."},
           {"copy_disks", Kind::texts, "Disks that travel, by their names."},
           {"keep_disks", Kind::texts, "Disks that stay."},
           {"overwrite", Kind::flag, "What lies in a travelling disk's place at the destination is replaced."},
           {"eject", Kind::flag, "Media that the destination lacks are taken out."},
           {"sync_writes", Kind::flag,
            "Writes to disks that travel wait for the destination, so that their copy catches up."},
           {"mode", Kind::text, "What the path is taken for.", "auto|datacenter|hybrid|internet"},
           {"rounds_max", Kind::whole, "Pre-copy rounds before not_converging applies, from 2 to 1000."},
           {"not_converging", Kind::text, "The action if pre-copy does not converge.", "stop-guest|cancel|go-on"},
           {"switchover_timeout_s", Kind::number,
            "A paused guest resumes at the source if the destination is not ready by then."}},
          true};
}

// In a query: flags need no value, and a list has commas.
Schema forecast_options() {
  Schema schema = order();
  schema.name = "ForecastOptions";
  schema.says = "How the guest would be moved, as in an order to do so.";
  std::erase_if(schema.keys, [](const Key& key) { return key.name == "guest"; });
  schema.keys.push_back(
      {"try_path", Kind::flag, "Sends for some seconds, to see what the path carries; for operators."});
  schema.keys.push_back({"beside", Kind::whole, "Other moves that share the path meanwhile."});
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
