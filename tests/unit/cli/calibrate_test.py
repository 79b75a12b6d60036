"""dwcp calibrate, and host profiles in scenarios."""

import copy
import json
import unittest

from program_case import INVALID, PASSED, SCENARIO, USAGE, ProgramCase

PROFILE = "topology: {host_profile: {cpu_speed: 0.125, transport_cost: true, setup: 700ms, switchover: 80ms}}\n"


def record(number, **changes):
    """As the API lists a pass-through migration."""
    report = {
        "vm": f"vm{number}",
        "from": "a",
        "to": "b",
        "outcome": "completed",
        "movement": "carried",
        "total_time_s": 1.5,
        "downtime_s": 0.1,
        "bytes_memory": 1 << 20,
        "bytes_wire": 500_000,
        "bytes_acknowledged": 500_000,
        "goodput_bps": 8e6,
        "path": "hybrid: 4.00 ms, 8.00 Mbit/s, no loss",
        "dirty_rate_bps": 0,
    } | changes
    return {
        "id": f"a.{number}",
        "from": "a",
        "to": "b",
        "state": "ended",
        "began_at": f"2026-01-01T00:{number:02}:00.000Z",
        "ended_at": f"2026-01-01T00:{number:02}:02.000Z",
        "report": report,
    }


class Calibrate(ProgramCase):
    def fitted(self, history, words=""):
        self.file("history.json", json.dumps(history))
        return self.json_of(f"calibrate history.json {words}")

    def simulated(self, profile, words=""):
        self.file("s.yaml", f"include: {profile}\n{SCENARIO}")
        return self.json_of(f"run s.yaml --quiet {words}")["migrations"][0]

    def rejects(self, words, *causes):
        status, output, diagnostics = self.dwcp(f"calibrate {words}")
        self.assertEqual((status, output), (USAGE, ""), diagnostics)
        for cause in causes:
            self.assertIn(cause, diagnostics)

    def test_a_profile_applies_to_hosts_and_fabrics_unless_they_differ(self):
        self.file("p.yaml", PROFILE)
        self.assertGreater(self.simulated("p.yaml")["downtime_s"], 0.08)
        self.assertLess(self.simulated("p.yaml", "--set topology.hosts.b.switchover=1ms")["downtime_s"], 0.08)
        self.assertEqual(self.dwcp("scenario check s.yaml --set topology.host_profile.cpu_speed=0")[0], INVALID)
        self.assertIn("cpu_speed", self.dwcp("scenario check s.yaml --set world=live")[2])
        self.file(
            "f.yaml",
            "name: t/f\ninclude: p.yaml\ntopology: {fabric: {racks: 1, hosts: 2, rate: 1G}}\n"
            "vms: {g: {host: host-1-1, memory: 1MiB}}\nevents: [{at: 1s, migrate: {vm: g, to: host-1-2}}]\n",
        )
        self.assertGreater(self.json_of("run f.yaml --quiet")["migrations"][0]["total_time_s"], 0.78)

    def test_a_known_profile_is_recovered(self):
        self.file("true.yaml", PROFILE)

        def run(profile, mib):
            keys = (
                f"vms.g.memory={mib}MiB",
                "events.0.migrate.carry=true",
                "topology.links.0.rate=10G",
                "topology.links.0.delay=50us",
                "topology.links.0.queue=25MB",
                "topology.hosts.a.cores=1",
                "topology.hosts.b.cores=1",
                "fidelity=flow",
            )
            report = self.simulated(profile, " ".join(f"--set {key}" for key in keys))
            transfer = report["transfer"]
            if profile == "true.yaml":  # libvirt's transfer begins after the setup
                report["goodput_bps"] = 8 * transfer["bytes_acknowledged"] / (transfer["time_s"] - 0.7)
            return report | transfer | {"bytes_memory": mib << 20}

        result = self.fitted([run("true.yaml", mib) for mib in (24, 32, 28)], "--cores 1 --out fitted.yaml")
        self.assertAlmostEqual(result["profile"]["cpu_speed"], 0.125, delta=0.03)
        self.assertLess(max(result["errors"].values()), 0.2)
        self.assertGreater(min(result["default_errors"].values()), 0.5)
        self.assertAlmostEqual(
            run("fitted.yaml", 64)["total_time_s"] / run("true.yaml", 64)["total_time_s"], 1, delta=0.1
        )

    def test_held_out_migrations_change_the_errors_but_not_the_profile(self):
        usual = self.fitted([record(1), record(2), record(3)])
        slow = self.fitted([record(3, total_time_s=15), record(2), record(1)])
        self.assertEqual(usual["profile"], slow["profile"])
        self.assertEqual(usual["profile"]["cpu_speed"], 1)  # the link was the limit
        self.assertLess(usual["errors"]["total_time"], 0.05)
        self.assertAlmostEqual(slow["errors"]["total_time"], 0.9, delta=0.01)

    def test_a_slow_cpu_is_found_although_the_link_limits_faster_ones(self):
        slow = {"bytes_memory": 8 << 20, "bytes_wire": 8e6, "bytes_acknowledged": 8e6, "goodput_bps": 8e7}
        history = [record(n, path="hybrid: 100 us, at least 80.0 Mbit/s, no loss", **slow) for n in range(3)]
        self.assertLess(self.fitted(history, "--cores 1 --port-rate 200Mbps")["profile"]["cpu_speed"], 0.1)

    def test_appended_snapshots_and_reports_count_once(self):
        state = {
            "hosts": [{"name": name, "processors": 2} for name in "ab"],
            "migrations": [record(n) for n in range(4)],
        }
        earlier = copy.deepcopy(state)
        earlier["migrations"][2] |= {"state": "running", "ended_at": None, "report": None}
        text = "\r\n".join(map(json.dumps, (record(1)["report"], earlier, state)))
        (self.folder / "h.json").write_bytes(text.encode("utf-16"))
        result = self.json_of("calibrate h.json --last 3")
        self.assertEqual((result["fitted_on"], [row["vm"] for row in result["held_out"]]), (2, ["vm3"]))
        self.assertRegex(result["notes"][0], "^1 .*--last")
        self.assertNotIn("--cores", result["yaml"])

    def test_skipped_migrations_are_explained(self):
        self.file(
            "h.json",
            json.dumps(
                [
                    record(1),
                    record(2, outcome="failed"),
                    record(3, direct=True),
                    record(4, bandwidth_max_bps=1e6),
                    record(5, downtime_s="0,1"),
                    record(6, to="c"),
                    record(7),
                    record(7, vm="twin"),
                    record(8, path=""),
                ]
            ),
        )
        self.rejects(
            "h.json --host a,b",
            "found 1",
            "complete",
            "direct",
            "bandwidth",
            "downtime_s",
            "--host",
            "2 migrations skipped",
            "measured",
        )

    def test_bad_files_are_named_and_none_is_overwritten(self):
        for text, cause in (
            ("", "line 1"),
            ("[]\n[\n}", "line 3"),
            ('{"a": 1}', "not a migration"),
            ("[" + "1," * 6_000_000 + "1]", "5000000 values"),
            ("[" * 99999 + "]" * 99999, "array"),
        ):
            self.file("bad.json", text)
            self.rejects("bad.json", "bad.json", cause)
        self.rejects("bad.json --out bad.json --force", "overwrite")
        self.file("p.yaml", PROFILE)
        self.assertIn("--force", self.dwcp("calibrate bad.json --out p.yaml")[2])
        self.assertEqual(self.text_of("p.yaml"), PROFILE)

    def test_a_live_cluster(self):
        cluster = self.start("try --hosts 2 --guests 4 --memory 4MiB --link 20Mbit/s,2ms --json --no-page")
        socket = "--socket " + json.loads(cluster.stdout.readline())["hosts"][0]["socket"]
        self.rejects(socket, "found 0")
        for guest, flag in zip(
            self.json_of(f"status {socket}")["guests"], ("--encode", "--carry", "--post-copy", "--bandwidth 1G")
        ):
            self.assertEqual(self.dwcp(f"migrate {guest['vm']} --to host-b {flag} {socket}")[0], PASSED)
        result = self.json_of(f"calibrate {socket}")
        self.assertEqual((result["fitted_on"], [row["movement"] for row in result["held_out"]]), (2, ["post-copy"]))
        cluster.terminate()
        self.end_of(cluster)


if __name__ == "__main__":
    unittest.main()
