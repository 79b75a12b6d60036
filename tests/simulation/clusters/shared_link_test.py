"""Several guests at once on one link."""
import os
import subprocess
import tempfile
import unittest

from harness import ROOT, Run, ScenarioTest, at, vm


class SharedLink(ScenarioTest):
    def total_time(self, congestion):
        link = {"name": "wan", "between": ["a", "b"], "rate": "10Mbit/s", "delay": "5ms"}
        dirty = {"pattern": "zipf", "rate": "100kB/s", "working_set": "2MiB"}
        guests = {f"g{n}": vm("a", "16MiB", dirty=dirty) for n in range(4)}
        run = self.play(cluster=None, mode=None, fidelity="packet",
                        topology={"hosts": {"a": {}, "b": {}}, "links": [link]},
                        engine={"congestion": congestion, "compress": False}, vms=guests,
                        events=[at(0.1, migrate={"vm": guest, "to": "b"}) for guest in guests])
        self.assertEqual(len(run.moves), 4)
        return max(move["total_time_s"] for move in run.result["migrations"])

    def test_the_default_keeps_up_with_cubic(self):
        self.assertLess(self.total_time("auto"), 1.15 * self.total_time("cubic"))

    def test_guests_that_share_ports_in_the_tutorial_stay_within_the_downtime_limit(self):
        with tempfile.TemporaryDirectory() as directory:
            file = f"{directory}/fleet.yaml"
            subprocess.run([os.environ["DWCP_PROGRAM"], "scenario", "import", ROOT / "scenarios/common/inventory.csv",
                            "--evacuate", "r1", "--port-rate", "25Gbps", "--uplink-rate", "100Gbps", "--out", file],
                           check=True, capture_output=True)
            run = Run(file)
        self.assertEqual(run.status, 0, run.errors)
        moves = run.result["migrations"]
        self.assertIn("carried", {move["movement"] for move in moves})
        self.assertEqual({move["vm"]: move["downtime_s"] for move in moves if move["downtime_s"] > 0.3}, {})


if __name__ == "__main__":
    unittest.main()
