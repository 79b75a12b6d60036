"""The fast fence profile causes no false failover between five regions."""
import unittest

from harness import ROOT, Run


class Endurance(unittest.TestCase):
    def test_an_hour_of_packet_loss_stops_no_guest(self):
        run = Run(ROOT / "scenarios/failover/lossy-wan.yaml", "--set", "faults.0.change.for=1h")
        self.assertEqual(run.status, 0, run.result.get("thresholds"))
        self.assertEqual({change["time_ns"] for change in run.events("guest.changed")}, {0})


if __name__ == "__main__":
    unittest.main()
