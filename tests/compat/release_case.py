"""Runs a test in a temporary directory with the files of a release, and compares names with the released ones."""
import contextlib
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

from agents import HOSTS, command, dwcp, get, status_for, wait_until
from support import HERE
from surface import Surface

SURFACE = HERE / "releases/surface.txt"
RECORDING = os.environ.get("DWCP_RECORD_RELEASE") == "1"
# An agent that cannot read one of these files logs that, and goes on without it.
UNREAD = re.compile(r"^.* (?:\w+\.\w*not_loaded|acp\.entry_ignored|cache\.damaged|replication\.archive_damaged) .*",
                    re.M)


def pick(row, keys):
    return {key: row[key] for key in keys.split()}


def known_part(now, then):
    """`now` without the keys that objects have gained since `then`."""
    if isinstance(now, dict) and isinstance(then, dict):
        return {key: known_part(value, then[key]) for key, value in now.items() if key in then}
    if isinstance(now, list) and isinstance(then, list) and len(now) == len(then):
        return list(map(known_part, now, then))
    return now


class ReleaseCase(unittest.TestCase):
    release = None  # a directory of releases/
    maxDiff = None

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="dwcp-compat-")))
        self.enterContext(contextlib.chdir(self.folder))
        self.names = Surface()
        if self.release:
            self.stored = json.loads((HERE / "releases" / self.release / "stored.json").read_text())
            with tarfile.open(HERE / "releases" / self.release / "stored.tar.xz") as files:
                files.extraction_filter = getattr(tarfile, "data_filter", None)
                files.extractall()

    def tearDown(self):
        self.assert_agents_read_everything()
        self.assert_names_kept()

    def assert_agents_read_everything(self):
        for log in Path().glob("live/*/agent.log"):
            self.assertEqual(UNREAD.findall(log.read_text()), [], log)

    def assert_names_kept(self, *kinds):
        released = Surface(SURFACE.read_text())
        if lost := list(self.names.lost_since(released, *kinds)):
            self.fail("\n".join(["users of a release rely on these:", *lost]))
        if RECORDING:
            for name, facts in self.names.items():
                released[name] |= facts
            SURFACE.write_text(released.text())

    def assert_kept(self, now, then, what=None):
        self.assertEqual(known_part(now, then), then, what)

    def check_results(self, scenario):
        import dwcp as module

        dwcp("report", "runs", "--out", "report.html")
        self.assertIn(f"stored/{scenario}", Path("report.html").read_text())
        dwcp("gate", "runs", "--baseline", "baseline.json")
        dwcp("gate", "slower", "--baseline", "baseline.json", status=99)
        dwcp("compare", "runs", "slower", "--all")
        run = module.load("runs")[0]
        self.assertEqual(len(run.event_list), self.stored["events"])
        self.assertEqual({name: run.metric(name) for name in self.stored["figures"]}, self.stored["figures"])
        self.names.printed("run", json.loads(dwcp("run", f"{scenario}.yaml", "--json", "--no-report", "--out", "new")))

    def audit_log(self, state):
        return json.loads(dwcp("audit", "verify", "--json", "--state", state))

    def each_host_alone(self, cluster):
        """Runs one agent at a time, so that none can learn from the others what it failed to read."""
        for host in HOSTS:
            self.assertEqual(self.audit_log(f"live/{host}/state")["entries"], self.stored["audit"][host])
            cluster.order("start", host)
            wait_until(f"{host} has read its registry",
                       lambda: get(host, "/v1/registry")["decided"] >= self.stored["decided"])
            yield host
            in_doubt = [one["vm"] for one in command(host, "status", "--here")["unsettled"]]
            self.assertEqual(in_doubt, self.stored["unsettled"].get(host, []), host)
            cluster.order("kill", host)

    def check_next_migration(self):
        """The stored journals have two migrations of web-1."""
        self.names.printed("migrate", command("host-a", "migrate", "web-1", "--to", "host-b"))
        epoch, = re.findall(r"migration.started .*epoch=(\d+)", Path("live/host-a/agent.log").read_text())
        self.assertGreater(int(epoch), 2)

    def check_roles_and_audit_log(self, cluster, endpoint):
        self.assertEqual(status_for("viewer", endpoint, "GET", "/v1/guests"), 200)
        self.assertEqual(status_for("viewer", endpoint, "DELETE", "/v1/rules/1"), 403)
        self.assertIn(status_for("admin", endpoint, "DELETE", "/v1/rules/1"), range(200, 300))
        cluster.order("kill", "host-a")
        log = self.audit_log("live/host-a/state")
        self.assertEqual(log["first"], 1)
        self.assertGreater(log["entries"], self.stored["audit"]["host-a"])


def main_in_own_network():
    """Agents dial the loopback ports that they have stored, so they get their own network where that is allowed."""
    if "DWCP_OWN_NETWORK" not in os.environ:
        for options in (["--net"], ["--map-root-user", "--net"]):
            prefix = ["unshare", *options, "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
            if subprocess.run([*prefix, "true"], capture_output=True).returncode == 0:
                os.execvpe("unshare", [*prefix, *sys.orig_argv], os.environ | {"DWCP_OWN_NETWORK": "1"})
    unittest.main()
