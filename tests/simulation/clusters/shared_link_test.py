"""Several guests at once on one slow link."""
import unittest

from harness import ScenarioTest, at, vm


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


if __name__ == "__main__":
    unittest.main()
