"""A host that took no part in a migration can be asked for the guest's next one at once."""
import unittest

from harness import ScenarioTest, at, vm


class ThirdHost(ScenarioTest):
    def test_it_finds_a_guest_that_has_just_moved(self):
        events = [at(10, via="c", status={}), at(10.1, via="a", migrate={"vm": "g", "to": "b"}),
                  at(10.9, via="c", migrate={"vm": "g", "to": "a"})]
        run = self.play(vms={"g": vm("a")}, events=events)
        self.assertEqual(run.moves, [("g", "a", "b"), ("g", "b", "a")])


if __name__ == "__main__":
    unittest.main()
