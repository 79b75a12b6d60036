"""A host that took no part in a migration can be asked about it, or for the guest's next one, at once."""
import unittest

from harness import ScenarioTest, at, vm


class ThirdHost(ScenarioTest):
    def test_it_finds_a_guest_that_has_just_moved(self):
        events = [at(10, via="c", status={}), at(10.1, via="a", migrate={"vm": "g", "to": "b"}),
                  at(10.9, via="c", migrate={"vm": "g", "to": "a"})]
        run = self.play(vms={"g": vm("a")}, events=events)
        self.assertEqual(run.moves, [("g", "a", "b"), ("g", "b", "a")])

    def after_staging(self, **request):
        return self.play(vms={"g": vm("a")}, events=[
            at(10, via="c", status={}), at(10.1, via="a", migrate={"vm": "g", "to": "b", "stage": True}),
            at(10.5, via="c", **request)])

    def test_it_switches_a_guest_over_that_has_just_been_staged(self):
        self.assertEqual(self.after_staging(switchover="g").moves, [("g", "a", "b")])

    def test_it_cancels_a_migration_that_has_just_begun(self):
        run = self.after_staging(cancel="g")
        self.assertEqual([move["outcome"] for move in run.result["migrations"]], ["rolled_back"])
        self.assertEqual(run.copies("g"), {"a": "running"})


if __name__ == "__main__":
    unittest.main()
