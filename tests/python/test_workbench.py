"""Advice, QEMU beside dwcp, data frames as inventories, and durations."""

import json
import subprocess
import sys
import unittest
from datetime import timedelta

import dwcp
from dwcp._duration import in_seconds
from support import FolderCase, needs, tiny


def fleet(**options):
    import pandas

    vms = pandas.DataFrame({"VM": ["a", "b", "c"], "Host": ["h1", "h1", "h2"], "RAM (GiB)": [0.125, 0.0625, 0.03125]})
    return dwcp.import_scenario(vms, evacuate="h1", port_rate="200Mbps", dirty_rate="1MB/s", **options)


FAST = {"fidelity": "fleet"}


@needs("pandas")
class Workbench(FolderCase):
    def test_frames_are_inventories_and_matrices(self):
        import pandas

        vms = pandas.DataFrame({"Host": ["h1", "h2", "h2"], "Site": ["x", "y", "y"], "RAM (GiB)": [1.125, 2, None]},
                               index=pandas.Index(["a", "b", "unsized"], name="VM"))
        rtt = pandas.DataFrame([[0, 12.5], [12.5, 0]], index=["x", "y"], columns=["x", "y"])
        imported = dwcp.import_scenario(vms, rtt)
        document = json.loads(imported.scenario.to_text())
        self.assertEqual({name: vm["memory"] for name, vm in document["vms"].items()}, {"a": "1152MiB", "b": "2GiB"})
        self.assertIn("6250us", [link.get("delay") for link in document["topology"]["links"]])
        self.assertTrue([note for note in imported.notes if "frame-1" in note], imported.notes)

    def test_advice_can_be_applied(self):
        scenario = fleet().scenario
        advice = dwcp.advise(scenario, deadline="1s", set=FAST)
        self.assertIs(advice.meets_deadline, False)
        self.assertEqual(list(advice.frame["title"]), [change.title for change in advice.changes])
        self.assertIn("port", set(advice.limits["limit"]))
        applied = dwcp.simulate(scenario, set=FAST | advice.smallest.set, report=False)
        self.assertEqual(applied.data["answer"]["time_s"], advice.smallest.time_s)

    @needs("distributed")
    def test_dask_gives_the_same_advice(self):
        import distributed

        file = self.folder / "fleet.yaml"
        fleet(out=file)
        with distributed.LocalCluster(n_workers=1, threads_per_worker=2, dashboard_address=None,
                                      local_directory=str(self.folder)) as cluster:
            done = subprocess.run([sys.executable, "-m", "dwcp", "advise", file, "--set", "fidelity=fleet", "--dask",
                                   cluster.scheduler_address], stdout=subprocess.PIPE, check=True)
        self.assertEqual(json.loads(done.stdout)["changes"], dwcp.advise(file, set=FAST).data["changes"])

    def test_capacity_has_frames_and_a_verdict(self):
        import pandas

        vms = pandas.DataFrame({"VM": ["a", "b"], "Host": ["h1", "h2"], "RAM (GiB)": [3, 2],
                                "Host memory (GiB)": [8, 4]})
        capacity = dwcp.capacity(vms, confirm=0)
        self.assertFalse(capacity.passed)
        self.assertEqual(dict(zip(capacity.hosts["name"], capacity.hosts["can_drain"])), {"h1": False, "h2": True})
        self.assertEqual(list(capacity.clusters["hosts_to_add"]), [1])
        self.assertIn("h1", capacity._repr_html_())

    @needs("distributed")
    def test_dask_confirms_the_same_capacity(self):
        import distributed

        scenario = fleet().scenario
        with distributed.LocalCluster(n_workers=1, threads_per_worker=2, dashboard_address=None,
                                      local_directory=str(self.folder)) as cluster, cluster.get_client() as client:
            remote = dwcp.capacity(scenario, client=client)
        self.assertTrue(remote.hosts["simulated_time_s"].notna().all())
        self.assertEqual(remote.data["hosts"], dwcp.capacity(scenario).data["hosts"])

    def test_a_result_has_its_answer_and_assumptions(self):
        result = dwcp.simulate(fleet().scenario, report=False)
        self.assertGreater(result.answer["time_s"], 0)
        self.assertTrue(result.assumptions)
        self.assertFalse(result.limits.empty)

    def test_an_anchor_is_swept(self):
        results = dwcp.sweep(fleet().scenario, over={"x-port.rate": ["100Mbps", "400Mbps"]}, set=FAST,
                             out=self.folder / "sweep")
        slow, fast = sorted(results.frame["migration.total_time_s"], reverse=True)
        self.assertGreater(slow, 2 * fast)

    def test_qemu_and_the_range_are_in_the_frames(self):
        result = dwcp.simulate(fleet().scenario, set=FAST, versus="qemu")
        self.assertEqual(list(result.alternatives["name"]),
                         ["light", "heavy", "incompressible", "default", "multifd_zstd"])
        frame = result.migrations
        self.assertTrue((frame["qemu.default.total_time_s"] > frame["total_time_s"]).all())


class Durations(unittest.TestCase):
    def test_spellings(self):
        for value, seconds in ((2, 2), ("300ms", 0.3), ("1h30min", 5400), ("1.5 d", 129600), (timedelta(1), 86400)):
            self.assertAlmostEqual(in_seconds(value), seconds)
        for value in "", "5", "5m", "-1s", "soon":
            self.assertRaises(ValueError, in_seconds, value)

    def test_a_timeout(self):
        dwcp.simulate(tiny(), timeout="10min", report=False, check=True)
        with self.assertRaises(dwcp.TimedOut):
            dwcp.simulate(tiny(), timeout="1ms")
