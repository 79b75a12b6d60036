"""Runs a scenario with the program that DWCP_PROGRAM names."""
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]


def star(hosts, rate="100Mbit/s", **keys):
    """A topology of hosts on one switch. The link of host `a` is `to-a`. `keys` are the keys of single hosts."""
    return {
        "hosts": {host: {"memory": "1GiB", **keys.get(host, {})} for host in hosts},
        "switches": ["leaf"],
        "links": [{"name": f"to-{host}", "between": [host, "leaf"], "rate": rate, "delay": "100us"} for host in hosts],
    }


def vm(host, memory="1MiB", **keys):
    return {"host": host, "memory": memory, "vcpus": 1, **keys}


def protected(host, **keys):
    return vm(host, protect=True, disks={"vda": {"size": "1MiB", "shared": True, "writes": 2}}, **keys)


def at(seconds, **what):
    return {"at": f"{seconds}s", **what}


def outage(seconds, kind, host, lasting):
    return at(seconds, **{kind: {"host": host, "restart_after": f"{lasting}s"}})


FENCED = {"registry": {"lease": "15s", "fence": {"program": "/usr/sbin/fence_ipmilan", "after": "20s"}}}


class Run:
    def __init__(self, file, *arguments):
        with tempfile.TemporaryDirectory() as out:
            command = [
                os.environ["DWCP_PROGRAM"], "run", file, "--json", "--quiet", "--no-report", "--out", out, *arguments]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            self.status, self.errors = done.returncode, done.stderr
            self.result = json.loads(done.stdout or "{}")
            self.log = "".join(log.read_text() for log in sorted(pathlib.Path(out).rglob("events.jsonl"))[:1])
        self.records = [json.loads(line) for line in self.log.splitlines()]

    def events(self, name, **fields):
        return [record for record in self.records if record["event"] == name and fields.items() <= record.items()]

    @property
    def moves(self):
        return [(move["vm"], move["from"], move["to"]) for move in self.result["migrations"]
                if move["outcome"] == "completed"]

    def copies(self, guest):
        """The final state of the guest on each host that has it."""
        states = {change["host"]: change["state"] for change in self.events("guest.changed", vm=guest)}
        return {host: state for host, state in states.items() if state != "absent"}

    def findings(self, severity="error"):
        """The checks that `doctor` events have reported."""
        return {finding["check"] for finding in self.events("scenario.finding", severity=severity)}


class ScenarioTest(unittest.TestCase):
    defaults = {}

    def play(self, status=0, **keys):
        """Asserts the exit status, so by default every checker has passed."""
        scenario = {
            "name": "test/cluster", "fidelity": "flow", "mode": "datacenter", "duration": "20min", "cluster": {},
            "topology": star("abc"), **self.defaults, **keys}
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            json.dump({key: value for key, value in scenario.items() if value is not None}, file)
            file.flush()
            run = Run(file.name)
        if log := os.environ.get("DWCP_TEST_EVENT_LOG"):
            pathlib.Path(log).write_text(run.log)
        self.assertEqual(run.status, status, (run.errors, run.result.get("violations"), run.result.get("reason")))
        return run
