#include "scenarios/format/reference.hpp"

#include <nlohmann/json.hpp>

#include "config/reference.hpp"
#include "scenarios/format/metrics.hpp"
#include "scenarios/format/table.hpp"

namespace dwcp::scenarios {
namespace {

std::string code(std::string_view text) { return "`" + std::string(text) + "`"; }

constexpr std::string_view introduction = R"(# Scenario files

Generated from the tables of keys by `dwcp schema --markdown`; do not edit.

A scenario is a YAML file. It is fully validated before anything runs: unknown keys, values of the wrong type, bare numbers
where a unit belongs, and impossible configurations are errors with file, line and column (exit status 104). `dwcp run` and
`dwcp scenario check` warn about keys that have no effect, such as `loss_burst` without `loss`; `check --strict` fails on them.

- Sizes are written with B, KiB, MiB, GiB, TiB, kB, MB, GB, TB; rates with bit/s, kbit/s, Mbit/s, Gbit/s, Tbit/s, B/s, kB/s,
  MB/s, GB/s, KiB/s, MiB/s, GiB/s; durations with ns, us, ms, s, min, h, d, w, also in parts (`1h30min`); shares with %.
- Common spellings work too: `25Gbps`, `25Gb/s`, `25G`, `100mbit`, `90 sec`, `5m`, `7 days`. A small `b` means bits. `6000MB` is decimal;
  the sizes `4G` and `4Gi` are binary.
- In a pattern, `*` matches any characters. Quote a pattern that begins with it.
- `include:` names a file, or a list of them, relative to this one. Mappings merge key by key, this file wins,
  lists replace.
- `<<: *name` merges in the mapping anchored as `&name`, as YAML's merge key does. Keys that begin with `x-` are
  ignored, so you can define anchors there.
- `dwcp run FILE --set topology.links.atlantic.loss=2%` overrides a value; list items are addressed by index or by `name`.
- `scenarios/schema.json` is the same as JSON Schema, for editors.

)";

constexpr std::string_view of_one = R"(
Append `.p50`, `.p90`, `.p99` or `.max` to a `migration.` metric for a nearest-rank percentile over completed migrations:
`migration.downtime_s.p90 < 200ms`.

Per VM, as in `migration.downtime_s of erp-db < 100ms`:

| metric | meaning |
|---|---|
)";

constexpr std::string_view traces = R"(
## What must happen

An unmet request fails the run (exit status 99) and is listed first in the summary: a VM that an
evacuation leaves behind or moves too late, an event that never began, a migration that was rolled back though there was no fault and no
cancellation. If this is intended, add the corresponding metric to `expect`: `evacuation.left_behind == 1`,
`migrations.rolled_back <= 2`, `migrations.not_begun == 1`; or give the number of completed migrations: `migrations.completed == 0`.

## Routing between switches

Packets take the route with the lowest total `cost`, then the lowest delay. When a link between switches is cut, and no sooner
than `reroute` later, they take the best remaining route until the link is restored. Hosts do not forward packets; a host with several links
has an address on each, and migrations use all of them at once.

```yaml
links:
  - {name: mpls, between: [switch-a, switch-b], rate: 100Mbit/s, delay: 8ms}
  - {name: lte, between: [switch-a, switch-b], rate: 40Mbit/s, delay: 35ms, cost: 10}
```

## Traces of rates

A link's `trace` has seconds and Mbit/s in each line, separated by spaces, semicolons or commas, with points or decimal commas, `#` before comments. A
first line that names the columns may give other units or more columns (`ms;kbit/s`, `time (s),latency,throughput (Mbit/s)`). Times may be
timestamps (`2024-01-31 12:00:01`). Also supported: Mahimahi's packet times, the six columns of the HSDPA and 4G logs (Riiser et al., van der Hooft et al.), and the output of `iperf3 --json`. Numbers that look like
milliseconds or kbit/s are rejected unless a header gives the units. Below a header, rows without a time or a rate are skipped with a warning.
)";

}  // namespace

std::string scenario_reference() {
  std::string text = std::string(introduction) + reference_sections(scenario_shape());
  text +=
      "## Metrics\n\nThese metrics are available in `expect` and under `metrics` in `result.json`.\n\n| metric | "
      "meaning |\n|---|---|\n";
  const auto rows = [&](const std::vector<MetricInfo>& metrics) {
    for (const MetricInfo& metric : metrics)
      text += "| " + code(metric.name) + " | " + std::string(metric.about) + " |\n";
  };
  rows(all_metrics());
  text += of_one;
  rows(vm_metrics());
  text += "\nPer link, as in `link.utilisation of mpls < 90%`:\n\n| metric | meaning |\n|---|---|\n";
  rows(link_metrics());
  return text + std::string(traces);
}

std::string scenario_schema_text() { return to_json_schema(scenario_shape(), "dwcp scenario").dump(2) + "\n"; }

}  // namespace dwcp::scenarios
