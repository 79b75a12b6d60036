"""A host profile from a live cluster, used in a scenario."""

from __future__ import annotations

import json

import dwcp
from support import SMALL, FolderCase


class Calibrate(FolderCase):
    def test_a_cluster_and_its_saved_state_give_the_same_profile(self) -> None:
        trial = dwcp.try_cluster(hosts=2, guests=3, memory="4MiB", link="20Mbit/s,2ms")
        self.addCleanup(trial.close)
        with dwcp.connect(socket=trial.where["hosts"][0]["socket"]) as cluster:
            with self.assertRaisesRegex(dwcp.RunFailed, "found 0"):
                dwcp.calibrate(cluster)
            for guest in cluster.snapshot()["guests"]:
                if guest["host"] == "host-a":
                    cluster.migrate(guest["name"], to="host-b").wait()
            fitted = dwcp.calibrate(cluster, hosts=["host-a", "host-b"], cores=2)
            self.assertEqual(dwcp.calibrate(self.write("state.json", json.dumps(cluster.snapshot())), cores=2), fitted)
        self.assertEqual((fitted.fitted_on, len(fitted.held_out)), (2, 1))
        dwcp.Scenario.from_file(SMALL).topology(host_profile=fitted.profile).check()
