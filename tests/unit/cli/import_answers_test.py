"""What the runs of imported fleets answer with the default options."""

import json
import unittest

from import_case import ImportCase
from program_case import THRESHOLD, USAGE

GIB = "VM,Host,Memory (GiB)\n"


class Answers(ImportCase):
    def run_of(self, inventory, words="", options="", status=0):
        self.file("v.csv", inventory)
        self.scenario = self.imported(f"v.csv {options}")
        return self.json_of(f"run s.yaml --no-report {words}", status)

    def test_guests_stay_in_their_cluster(self):
        fleet = ("VM,Host,Site,Cluster,Memory (MiB),Host memory (MiB)\n" + "a,w1,West,cw,200,800\n" * 3
                 + "b,w2,West,cw,500,800\nc,e1,East,ce,400,6400\nd,e2,East,ce,400,6400\n")
        moved = self.run_of(fleet, "", "--evacuate w1", THRESHOLD)["migrations"]
        self.assertEqual([one["to"] for one in moved], ["w2"])
        self.assertIn("stay behind", self.notes)
        self.assertEqual(len(self.run_of(fleet, "", "--evacuate w1 --scope everywhere")["migrations"]), 3)

    def test_the_example_starts_where_it_can_migrate(self):
        for apart in "A", "Z":  # the separate pair sorts first, then last
            self.file("l.csv", f"from,to,rtt\nBerlin,Paris,20\nParis,Rome,25\nBerlin,Rome,30\n{apart}1,{apart}2,2\n")
            self.imported("l.csv")
            migration, = self.json_of("run s.yaml --no-report --set fidelity=fleet")["migrations"]
            self.assertEqual(migration["outcome"], "completed")

    def test_a_small_fleet_costs_no_more_than_a_large_one(self):
        small, large = (self.run_of(f"{GIB}a,h1,{size}\nb,h1,{size}\nc,h2,0.25\n")["events"] for size in (1, 9))
        self.assertLessEqual(small, large)

    def test_the_range_includes_incompressible_memory(self):
        top = max(one["time_s"] for one in self.run_of(GIB + "a,h1,4\nb,h2,1\n", "--range")["alternatives"])
        worst = self.json_of("run s.yaml --no-report --set 'x-content={zero: 0%, repetitive: 0%, low_entropy: 0%, "
                             "random: 100%}'")["answer"]["time_s"]
        self.assertGreaterEqual(top, 0.99 * worst)

    def test_forecasts_hold_on_a_full_port(self):
        fleet = "".join(f"g{i},h1,{6 + i % 4},256\n" for i in range(1, 9)) + "stay,h2,1,256\n"
        migrations = self.run_of("VM,Host,Memory (GiB),Host memory (GiB)\n" + fleet)["migrations"]
        ranges = [(one["forecast"]["before"]["total_time_s"], one["total_time_s"]) for one in migrations]
        self.assertGreaterEqual(sum(range_["least"] <= took <= range_["most"] for range_, took in ranges), 6, ranges)

    def test_goodput_counts_disks(self):
        self.file("d.yaml", json.dumps({
            "name": "case/disk", "fidelity": "fleet",
            "topology": {"hosts": {"a": {}, "b": {}},
                         "links": [{"between": ["a", "b"], "rate": "500Mbit/s", "delay": "6ms"}]},
            "vms": {"g": {"host": "a", "memory": "128MiB", "disks": {"vda": {"size": "1GiB", "filled": "100%"}}}},
            "events": [{"at": "1s", "migrate": {"vm": "g", "to": "b", "copy_disks": True}}]}))
        result = self.json_of("run d.yaml --no-report")
        migration, = result["migrations"]
        self.assertGreater(migration["goodput_bps"], 0.8 * 8 * migration["bytes_wire"] / migration["total_time_s"])
        self.assertGreater(result["metrics"]["amst.link_utilisation"], 0.5)

    def test_each_advice_has_its_command(self):
        self.file("v.csv", GIB + "a,h1,1\nb,h1,1\nc,h2,0.25\n")
        self.imported("v.csv --port-rate 1Gbps")
        changes = self.json_of("advise s.yaml")["changes"]
        self.assertEqual(self.output("advise s.yaml --quiet").count("dwcp run"), len(changes))
        staging, = (one for one in changes if one["total_time_s"] != one["time_s"])
        self.assertGreater(staging["total_time_s"], staging["time_s"])

    def test_compare_refuses_large_and_deep_files(self):
        self.file("big.json", "a" * 60_000_000)
        self.file("deep.json", "[" * 100_000 + "]" * 100_000)
        self.assertEqual([self.dwcp(f"compare {name} {name}")[0] for name in ("big.json", "deep.json")], [USAGE, USAGE])


if __name__ == "__main__":
    unittest.main()
