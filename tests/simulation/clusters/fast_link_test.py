"""Pass-through on links where the CPU is the bottleneck."""
import itertools
import unittest

from harness import ScenarioTest, at, outage, vm

CONTENT = {"zero": "5%", "repetitive": "15%", "low_entropy": "60%", "random": "20%"}


class FastLinks(ScenarioTest):
    defaults = {"cluster": None, "mode": None, "events": [at(0.01, migrate={"vm": "g", "to": "b"})]}

    def move(self, cores, rate, memory="256MiB", cost=False, **keys):
        host = {"cores": cores, "transport_cost": cost}
        link = {"name": "net", "between": ["a", "b"], "rate": rate, "delay": "25us"}
        return self.play(topology={"hosts": {"a": host, "b": host}, "links": [link]},
                         vms={"g": vm("a", memory, content=CONTENT)}, **keys).result["migrations"][-1]

    def test_more_cores_are_never_slower(self):
        for rate, cost in ("10Gbit/s", False), ("25Gbit/s", False), ("100Gbit/s", True):
            times = [self.move(cores, rate, cost=cost)["total_time_s"] for cores in (4, 8, 16, 32)]
            for fewer, more in itertools.pairwise(times):
                self.assertLessEqual(more, fewer * 1.02, (rate, times))

    def test_compression_can_be_turned_off(self):
        result = self.move(32, "10Gbit/s", engine={"compress": False})
        self.assertGreater(result["bytes_wire"], 0.9 * (256 << 20))

    def test_32_cores_fill_100_gbit_and_4_do_not(self):
        for cores, fills in (32, True), (4, False):
            result = self.move(cores, "100Gbit/s", "2GiB", cost=True, engine={"streams": 32})
            self.assertEqual(result["goodput_bps"] > 90e9, fills, result)

    def test_an_agent_is_killed_while_its_cpus_are_busy(self):
        self.move(2, "100Gbit/s", cost=True, faults=[outage(0.05, "kill", "b", 1)], expect=["vms.lost == 0"])


if __name__ == "__main__":
    unittest.main()
