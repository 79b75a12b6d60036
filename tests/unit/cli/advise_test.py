"""dwcp advise, and what dwcp run says beside its result: limits, ranges and QEMU."""

import json
import unittest

from program_case import INVALID, THRESHOLD, USAGE, ProgramCase
from workbook import write_workbook

PAIR = """name: advice/pair
fidelity: fleet
x-link: &link {rate: 1Gbit/s, delay: 50us}
topology: {hosts: {a: {}, b: {}}, links: [{name: l, between: [a, b], <<: *link}]}
vms: {g: {host: a, memory: 256MiB, content: {zero: 0%, repetitive: 0%, low_entropy: 50%, random: 50%}}}
events: [{at: 1s, migrate: {vm: g, to: b}}]
"""


class Advice(ProgramCase):
    def import_rack(self, options=""):
        rows = [[f"vm{i}", "poweredOn", 2, 256, f"r1-h{i % 2}", "r1"] for i in range(6)]
        rows += [[f"stays{i}", "poweredOn", 2, 256, f"r2-h{i}", "r2"] for i in range(3)]
        write_workbook(self.folder / "fleet.xlsx", {"vInfo": [["VM", "Powerstate", "CPUs", "Memory", "Host", "Rack"],
                                                              *rows]})
        self.output(f"scenario import fleet.xlsx --evacuate r1 --port-rate 1Gbps {options} --out fleet.yaml")

    def run_rack(self, options=""):
        return self.json_of(f"run fleet.yaml --set fidelity=fleet --no-report {options}")

    def run_pair(self, options=""):
        self.file("pair.yaml", PAIR)
        return self.json_of(f"run pair.yaml --no-report {options}")

    @staticmethod
    def limit_of(result, phase):
        return next((one["limit"], one["where"]) for one in result["limits"] if one["phase"] == phase)

    def test_from_a_workbook_to_advice_that_holds_with_another_seed(self):
        self.import_rack("--uplink-rate 500Mbps")
        advice = self.json_of("advise fleet.yaml --set fidelity=fleet")
        self.assertEqual(self.limit_of(advice, "first pass"), ("uplink", "uplink-r1"))
        self.assertEqual(self.limit_of(advice, "waiting")[0], "concurrency")
        gains = {change["levers"][0]: change["gain"] for change in advice["changes"]}
        self.assertEqual(list(gains)[:2], ["staging", "uplinks"])
        self.assertLess(abs(gains["ports"]), 0.1)
        before = self.run_rack("--seed 7")["answer"]["time_s"]
        for change in advice["changes"][:2]:
            after = self.json_of(change["command"].removeprefix("dwcp ") + " --seed 7 --no-report")["answer"]["time_s"]
            self.assertAlmostEqual((1 - after / before) / change["gain"], 1, delta=0.1, msg=change["title"])

    def test_the_smallest_change_for_a_deadline(self):
        self.file("pair.yaml", PAIR.replace("1Gbit/s", "200Mbit/s"))
        self.assertTrue(self.json_of("advise pair.yaml --deadline 1min")["deadline"]["met"])
        deadline = self.json_of("advise pair.yaml --deadline 2500ms")["deadline"]
        self.assertEqual(deadline["smallest"]["levers"], ["staging"])
        self.assertEqual(deadline["smallest_unstaged"]["overrides"], ["x-link.rate=1Gbit/s"], "500 Mbit/s is too slow")
        status, output, _ = self.dwcp("advise pair.yaml --deadline 1ms --json")
        self.assertEqual((status, json.loads(output)["deadline"]["smallest"]), (THRESHOLD, None))
        self.assertEqual(self.dwcp("advise pair.yaml --set events=[]")[0], USAGE)
        self.assertEqual(self.names_in("."), ["pair.yaml"])

    def test_each_limit_is_named(self):
        disk = """--set 'vms.g.disks={vda: {size: 1GiB, filled: 50%}}' --set events.0.migrate.copy_disks=true"""
        for options, phase, limit in (
                ("", "first pass", "link"), (disk, "disk copy", "link"),
                ("--set x-link.rate=100Gbit/s --set topology.host_profile.transport_cost=true", "first pass", "CPU"),
                ("--set x-link.delay=50ms --set topology.links.l.loss=1% --set engine.congestion=cubic "
                 "--set vms.g.memory=32MiB", "first pass", "latency"),
                ("--set events.0.migrate.policy.bandwidth=200Mbit/s", "first pass", "bandwidth limit"),
                ("--set 'vms.g.dirty={rate: 200MB/s, changed: 100%, working_set: 128MiB}'", "later rounds",
                 "dirty rate")):
            self.assertEqual(self.limit_of(self.run_pair(options), phase)[0], limit, options)
        self.run_pair()
        replicas = next(one for one in self.json_of(f"advise pair.yaml {disk}")["changes"] if one["upper_bound"])
        self.assertGreater(replicas["gain"], 0.5)

    def test_a_report_has_the_range_and_the_assumptions(self):
        self.import_rack()
        result = self.json_of("run fleet.yaml --set fidelity=fleet")
        light, heavy, _ = result["alternatives"]
        self.assertEqual((light["name"], heavy["name"]), ("light", "heavy"))
        self.assertLess(light["time_s"], result["answer"]["time_s"])
        self.assertLess(result["answer"]["time_s"], heavy["time_s"])
        self.assertIn("20MB/s", " ".join(result["assumptions"]))
        alone = self.run_rack()
        self.assertNotIn("alternatives", alone)
        self.assertEqual(alone["migrations"], result["migrations"])
        known = self.run_rack("--range --set x-load.rate=1MB/s")["alternatives"]
        self.assertNotIn("x-load", known[0]["about"])

    def test_qemu_beside_dwcp(self):
        result = self.run_pair("--versus qemu")
        default, zstd = (result["migrations"][0]["qemu"][method] for method in ("default", "multifd_zstd"))
        self.assertAlmostEqual(default["bytes_wire"] / (256 << 20), 1, delta=0.02)
        self.assertAlmostEqual(zstd["bytes_wire"] / (256 << 20), 0.69, delta=0.04)
        for one in default, zstd:
            self.assertAlmostEqual(one["total_time_s"] / (one["bytes_wire"] * 8e-9), 1, delta=0.05)
            self.assertLess(one["downtime_s"], 0.35)
        self.assertAlmostEqual(result["metrics"]["qemu.speedup"], zstd["total_time_s"] / result["answer"]["time_s"])
        busy = self.run_pair("--versus qemu --set 'vms.g.dirty={rate: 400MB/s, working_set: 200MiB}'")
        self.assertEqual(busy["migrations"][0]["outcome"], "completed")
        self.assertFalse(busy["migrations"][0]["qemu"]["default"]["completed"])
        self.assertTrue(busy["alternatives"][0]["problem"])
        self.assertEqual(self.dwcp("run pair.yaml --versus qemu --set 'faults=[{at: 1s, cut: l}]'")[0], INVALID)

    def test_qemu_gets_the_same_concurrency(self):
        self.import_rack("--dirty-rate 1MB/s")
        default = self.run_rack("--versus qemu --set events.0.evacuate.at_once=2")["alternatives"][0]
        self.assertAlmostEqual(default["time_s"] / (default["bytes_wire"] * 8 / 2e9), 1, delta=0.35)

    def test_a_setting_has_an_effect_or_is_an_error(self):
        self.import_rack()
        slow = self.run_rack("--set x-port.rate=200Mbps")["answer"]["time_s"]
        self.assertGreater(slow, 2 * self.run_rack()["answer"]["time_s"])
        self.file("json.yaml", self.output("scenario show fleet.yaml --json --anchors"))
        self.file("swept.yaml", "include: json.yaml\nsweep: {x-port.rate: [200Mbps]}\n")
        self.assertEqual(self.json_of("run swept.yaml --set fidelity=fleet --no-report")["answer"]["time_s"], slow)
        for values in "x-prot.rate=1Gbps", "x-load.burst=10%", "sweep={engine.dscp: [1, 2]}":
            self.assertEqual(self.dwcp(f"run fleet.yaml --set '{values}'")[0], INVALID, values)

    def test_fleet_fidelity_follows_flow_where_the_probe_ends_in_slow_start(self):
        options = ("--set x-link.rate=2500Mbit/s --set x-link.delay=3ms "
                   "--set topology.host_profile.transport_cost=true "
                   "--set topology.hosts.a.cores=4 --set topology.hosts.b.cores=4 --set fidelity=")
        flow, fleet = (self.run_pair(options + fidelity)["migrations"][0] for fidelity in ("flow", "fleet"))
        self.assertEqual(flow["movement"], fleet["movement"])
        self.assertAlmostEqual(fleet["total_time_s"] / flow["total_time_s"], 1, delta=0.1)

    def test_a_guest_over_its_downtime_limit_is_flagged(self):
        options = "--set x-link.delay=40ms --set events.0.migrate.policy.downtime=50ms --set vms.g.memory=8MiB"
        self.assertEqual(self.run_pair(options)["metrics"]["migrations.over_downtime"], 1)
        self.assertRegex(self.output(f"run pair.yaml {options} --quiet"), r"downtime limit: g \(")
        self.assertEqual(self.run_pair()["metrics"]["migrations.over_downtime"], 0)


if __name__ == "__main__":
    unittest.main()
