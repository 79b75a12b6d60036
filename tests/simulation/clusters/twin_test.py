"""One scenario file gives the same outcome in ns-3 and on live agent processes."""
import unittest

from harness import ROOT, Run

FILE = ROOT / "scenarios/datacenter/maintenance-twin.yaml"


class Twin(unittest.TestCase):
    def test_both_worlds_agree(self):
        simulated, live = Run(FILE), Run(FILE, "--set", "world=live")
        for run in simulated, live:
            self.assertEqual(run.status, 0, (run.errors, run.result.get("violations")))
            self.assertEqual(len(run.moves), len(run.result["migrations"]))
        self.assertEqual(live.result["world"], "live")
        self.assertCountEqual(live.moves, simulated.moves)
        self.assertEqual({guest: to for guest, _, to in live.moves}, {guest: to for guest, _, to in simulated.moves})
        self.assertIn("a", [to for _, _, to in live.moves])

    def test_a_simulated_cluster_repeats_byte_for_byte(self):
        first = Run(FILE)
        self.assertTrue(first.events("migration.started"))
        self.assertEqual(first.log, Run(FILE).log)


if __name__ == "__main__":
    unittest.main()
