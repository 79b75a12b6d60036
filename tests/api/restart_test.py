"""An agent that has just started, and has not heard from every host yet."""

from demo_cluster import PROGRAM, ClusterCase, eventually, run


class Restart(ClusterCase):
    def restart_host_c_without(self, *silent):
        self.start_cluster()
        for name in (*silent, "host-c"):
            self.order(f"kill {name}")
        self.order("start host-c")

    def test_a_rack_evacuation_names_a_host_whose_rack_is_unknown(self):
        def plan():
            return self.request("POST", "/v1/plans", {"evacuate_rack": "r1"}).json

        self.restart_host_c_without("host-b")
        partial = eventually(lambda: (made := plan()).get("emptied") and made)
        self.assertEqual(partial["emptied"], ["host-a"])
        self.assertIn("host-b", partial["summary"])
        printed = run(PROGRAM, *"evacuate --rack r1 --dry-run --socket".split(), self.hosts["host-c"]["socket"])
        self.assertIn(partial["summary"], printed)
        self.order("start host-b")
        complete = eventually(lambda: (made := plan()).get("emptied") == ["host-a", "host-b"] and made)
        self.assertEqual(complete["summary"], "")

    def test_a_rollout_counts_the_voters_at_once(self):
        self.restart_host_c_without("host-b")
        order = {"hook": "up", "hosts": ["host-c"], "dry_run": True}
        preview = eventually(lambda: (answer := self.request("POST", "/v1/rollout", order)).status == 200 and answer)
        self.assertIn("no quorum", preview.json["reason"])
