"""A plan continues when the registry has no leader for a few seconds."""
import unittest

from harness import ScenarioTest, at, outage, star, vm
from staging_test import RANDOM


class Election(ScenarioTest):
    def test_a_staged_evacuation_keeps_its_plan(self):
        """The second guest's turn comes while there is no quorum."""
        guests = {name: vm("b", "8MiB", content=RANDOM) for name in ("first", "second")}
        evacuate = at(20, evacuate={"host": "b", "to": ["c"], "at_once": 1, "stage": True})
        run = self.play(topology=star("abcde", "10Mbit/s"), vms=guests, events=[evacuate, at(60, switchover={})],
                        faults=[outage(23, "kill", host, 9) for host in "ade"])
        self.assertEqual(run.events("plans.goes_on"), [])
        self.assertEqual(len(run.moves), len(guests))


if __name__ == "__main__":
    unittest.main()
