"""Migration hooks in a cluster with a registry, configured as on real hosts."""
import unittest

from harness import ScenarioTest, at, vm


class MigrationHooks(ScenarioTest):
    def move(self, status=0, **hooks):
        agent = {"hooks": {"route": "/bin/route", "broken": "/bin/false"}, "migration_hooks": hooks}
        return self.play(status, vms={"g": vm("a")}, agent=agent,
                         events=[at(10, via="a", migrate={"vm": "g", "to": "b"})])

    def test_each_host_runs_its_events(self):
        run = self.move(prepare=["route"], resume=["route"], release=["route"], rollback=["route"])
        self.assertEqual([(one["host"], one["cause"]) for one in run.events("world.hook", vm="g")],
                         [("b", "migration-prepare"), ("b", "migration-resume"), ("a", "migration-release")])

    def test_a_failed_resume_leaves_the_guest_at_its_destination(self):
        run = self.move(resume=["broken", "route"])
        self.assertEqual(run.copies("g"), {"b": "running"})
        self.assertTrue(run.events("migration.hook_failed"))
        self.assertFalse(run.events("world.hook", program="/bin/route"))

    def test_the_timeout_covers_all_programs_of_an_event(self):
        self.assertEqual(self.move(prepare=["route"], timeout="150ms").copies("g"), {"b": "running"})
        self.assertEqual(self.move(99, prepare=["route"] * 2, timeout="150ms").copies("g"), {"a": "running"})


if __name__ == "__main__":
    unittest.main()
