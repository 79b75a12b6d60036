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

    def uncompressed(self, cores, rate, memory):
        return self.move(cores, rate, memory, cost=True, engine={"streams": 32, "compress": False})

    def sustained(self, rate):
        """Of a second GiB. goodput_bps ends at the pause, which at these rates comes while the queue still grows."""
        one, two = (self.uncompressed(32, rate, memory) for memory in ("1GiB", "2GiB"))
        return 8 * (two["bytes_wire"] - one["bytes_wire"]) / (two["total_time_s"] - one["total_time_s"])

    def test_few_cores_limit_the_rate_and_then_the_control_thread_does(self):
        """Ceilings from the costs in sim/charged_stream.cpp."""
        few, ceiling = self.uncompressed(4, "100Gbit/s", "512MiB")["goodput_bps"], 4 * 8e9 / 1.66
        self.assertTrue(0.8 * ceiling < few <= ceiling, few)
        self.assertAlmostEqual(self.sustained("200Gbit/s") / (8e9 / 0.074), 1, delta=0.02)

    def test_32_cores_fill_100_gigabits(self):
        self.assertGreater(self.sustained("100Gbit/s"), 90e9)

    def test_an_agent_is_killed_while_its_cpus_are_busy(self):
        self.move(2, "100Gbit/s", cost=True, faults=[outage(0.05, "kill", "b", 1)], expect=["vms.lost == 0"])


if __name__ == "__main__":
    unittest.main()
