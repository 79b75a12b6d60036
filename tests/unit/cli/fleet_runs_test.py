"""dwcp run: bottlenecks, lost sites, and runs that the system kills."""

import json
import resource
import unittest

from program_case import FAILED, ProgramCase

SITES = """name: sites
fidelity: flow
duration: 25h
engine: {compress: false}
topology:
  sites: [east, west]
  hosts: {a: {site: east}, b: {site: west}, c: {site: west}}
  switches: [left, right]
  links:
    - {between: [a, left], rate: 1Gbit/s, delay: 10us}
    - {name: wan, between: [right, left], rate: 20Mbit/s, delay: 1ms}
    - {between: [b, right], rate: 1Gbit/s, delay: 10us}
    - {name: slow, between: [c, right], rate: 5Mbit/s, delay: 10us}
"""


class FleetRuns(ProgramCase):
    def run_sites(self, rest):
        self.file("s.yaml", SITES + rest)
        return self.output("run s.yaml --quiet"), json.loads(self.text_of("results/sites/latest/result.json"))

    def test_the_bottleneck_ignores_idle_time_and_unrelated_traffic(self):
        shown, result = self.run_sites("""vms: {db: {host: a, memory: 8MiB}}
traffic: [{from: c, to: b}]
events: [{at: 10s, migrate: {vm: db, to: b}}]""")
        found = result["bottleneck"]
        self.assertEqual([found[key] for key in ("link", "from", "to", "capacity_bps", "saturated")],
                         ["wan", "left", "right", 20_000_000, True])
        self.assertRegex(shown, "bottleneck +wan")

    def test_a_lost_site_has_recovery_times(self):
        shown, result = self.run_sites("""cluster: {}
vms: {db: {host: a, memory: 1MiB, protect: true}, scratch: {host: a, memory: 1MiB}}
faults: [{at: 10s, lose: a}]""")
        (site,) = result["lost_sites"]
        self.assertEqual([site[key] for key in ("site", "time_s", "vms", "recovered")], ["east", 10, 2, 1])
        self.assertGreater(site["recovery_s"], result["metrics"]["restarts.slowest_s"])
        self.assertRegex(shown, "site lost +east")
        self.assertRegex(shown, "still down +scratch")

    def test_a_killed_run_names_the_limit_and_leaves_readable_files(self):
        self.file("s.yaml", SITES + """vms: {db: {host: a, memory: 1MiB}}
events: [{at: 1s, churn: {every: 1s, until: 24h}}]""")
        run = self.start("run s.yaml --json --trace trace.json",
                         preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (1, 1)))
        status, output, said = self.end_of(run)
        if "has no simulator" in output + said:
            self.skipTest("a build without a simulator")
        self.assertEqual((status, said), (FAILED, ""))
        self.assertRegex(json.loads(output)["reason"], "killed.*ulimit -t")
        self.assertIn("killed", self.text_of("results/sites/latest/junit.xml"))
        self.output("report results/sites/latest")


if __name__ == "__main__":
    unittest.main()
