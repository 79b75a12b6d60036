"""What dwcp run, send, receive and agent refuse, and what fails: the exit status that scripts get, and the words that name the cause."""

from __future__ import annotations

import json
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
PASSED, FAILED, USAGE, THRESHOLD, INVALID, ABORTED = 0, 1, 2, 99, 104, 105

SCENARIO = """
name: suite/a
duration: 60s
topology: {hosts: {a: {}, b: {}}, links: [{between: [a, b], rate: 1Gbit/s, delay: 1ms}]}
vms: {g: {host: a, memory: 4MiB}}
engine: {security: plain-text}
events: [{at: 1ms, migrate: {vm: g, to: b}}]
expect: [migrations.completed == 1]
"""
HERE = "127.0.0.1:0"
NOBODY = "127.0.0.1:1"


class Statuses(unittest.TestCase):
    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="dwcp-statuses-")
        self.addCleanup(place.cleanup)
        self.folder = Path(place.name)
        (self.folder / "into").mkdir()
        (self.folder / "file").write_text("content")
        (self.folder / "a.yaml").write_text(SCENARIO)

    def ends(self, status: int, says: str, *arguments: str) -> subprocess.CompletedProcess:
        done = subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, timeout=120, check=False, cwd=self.folder)
        with self.subTest(arguments):
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
            self.assertIn(says, done.stderr)
        return done

    def receive(self, *more: str) -> tuple[subprocess.Popen, str]:
        receiver = subprocess.Popen([PROGRAM, "receive", "--listen", HERE, "--into", "into", "--plain-text", *more],
                                    cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(receiver.communicate)
        self.addCleanup(receiver.kill)
        return receiver, re.search(r"127\.0\.0\.1:\d+", receiver.stderr.readline()).group()

    def test_of_run_before_it_runs(self) -> None:
        for status, says, arguments in (
            (USAGE, "nothing to run", ""),
            (USAGE, "'none.yaml' cannot be opened", "none.yaml"),
            (USAGE, "there is no suite 'none'", "--suite none --scenarios ."),
            (USAGE, "seeds '5..1' end before they begin", "a.yaml --seeds 5..1"),
            (USAGE, "--seed excludes --seeds", "a.yaml --seed 1 --seeds 1..2"),
            (USAGE, "--repeat", "a.yaml --repeat 0"),
            (USAGE, "--jobs", "a.yaml --jobs 0"),
            (USAGE, "--trace requires a single run", "a.yaml --seeds 1..2 --trace t.json"),
            (USAGE, "--pcap requires a single run", "a.yaml --seeds 1..2 --pcap p"),
            (INVALID, "file:1:1", "file"),
            (INVALID, "engine.streams: expected a whole number from 1 to 64", "a.yaml --set engine.streams=0"),
            (INVALID, "nokey: unknown key", "a.yaml --set nokey=0"),
        ):
            self.ends(status, says, "run", *arguments.split())
        self.assertFalse((self.folder / "results").exists())

    def test_of_run(self) -> None:
        first = self.ends(PASSED, "", "run", "a.yaml", "--json")
        if "simulator" in first.stderr:
            self.skipTest("a build without a simulator")
        self.assertEqual(json.loads(first.stdout)["verdict"], "passed")
        wrong = "expect=[migrations.completed == 2]"
        self.ends(THRESHOLD, "", "run", "a.yaml", "--set", wrong)
        self.ends(THRESHOLD, "", "run", "a.yaml", "--set", wrong, "--seeds", "1..2", "--jobs", "2")
        self.ends(ABORTED, "", "run", "a.yaml", "--set", "duration=2ms")
        self.ends(FAILED, "cannot create a results directory", "run", "a.yaml", "--out", "file")
        (self.folder / "b.yaml").write_text(SCENARIO.replace("suite/a", "suite/b").replace("== 1", "== 2"))
        self.ends(THRESHOLD, "", "run", "b.yaml", "a.yaml")

    def test_of_files_that_are_written(self) -> None:
        mine = self.folder / "mine.yaml"
        self.ends(PASSED, "", "scenario", "new", "suite/x", "--out", str(mine))
        mine.write_text("mine")
        self.ends(USAGE, "' already exists", "scenario", "new", "suite/x", "--out", str(mine))
        self.assertEqual(mine.read_text(), "mine")
        if "simulator" in self.ends(PASSED, "", "run", "a.yaml", "--no-report").stderr:
            self.skipTest("a build without a simulator")
        self.ends(PASSED, "", "report", "results/suite/a/latest", "--out", "page.html")
        self.assertTrue((self.folder / "page.html").exists())
        self.assertFalse((self.folder / "results/suite/a/latest/report.html").exists())

    def test_of_what_is_looked_at(self) -> None:
        """One that is wrong among several decides, wherever it stands."""
        self.ends(PASSED, "", "scenario", "check", "a.yaml")
        for files in (("file", "a.yaml"), ("a.yaml", "file")):
            self.ends(INVALID, "file:1:1", "scenario", "check", *files)
        self.ends(FAILED, "No such file", "audit", "verify", "--state", "none")
        (self.folder / "audit").mkdir()
        self.ends(PASSED, "", "audit", "verify", "--state", ".")
        (self.folder / "audit/1.jsonl").write_text("no entry\n")
        for as_json in ((), ("--json",)):
            self.assertIn("1.jsonl:1", self.ends(FAILED, "", "audit", "verify", "--state", ".", *as_json).stdout)
        if "simulator" in self.ends(PASSED, "", "run", "a.yaml", "--no-report", "--out", "a", "--seeds", "1..8").stderr:
            self.skipTest("a build without a simulator")
        shutil.copytree(self.folder / "a", self.folder / "b", symlinks=True)
        for result in (self.folder / "b").glob("suite/a/2*/result.json"):
            result.write_text(re.sub(r'("migration.downtime_s": )[^,]*', r"\g<1>9", result.read_text()))
        for status, results, fail_on in (
            (PASSED, "a b", ""),
            (PASSED, "a b", "--fail-on better,changed"),
            (THRESHOLD, "a b", "--fail-on worse"),
            (THRESHOLD, "b a", "--fail-on changed,better"),
            (PASSED, "b a", "--fail-on worse"),
            (PASSED, "b a", "--fail-on better --relevant 1"),
            (PASSED, "a b", "--fail-on worse --metric amst.*"),
        ):
            self.ends(status, "", "compare", *results.split(), *fail_on.split())
        self.ends(USAGE, "needs --why", "gate", "a", "--baseline", "base.json", "--update")
        self.ends(PASSED, "", "gate", "a", "--baseline", "base.json", "--update", "--why", "first")
        one = next((self.folder / "a").glob("suite/a/2*-1"))
        for status, arguments in (
            (PASSED, ("a",)),
            (THRESHOLD, ("b",)),
            (FAILED, (str(one),)),
            (PASSED, (str(one), "--partial")),
        ):
            self.ends(status, "", "gate", *arguments, "--baseline", "base.json", "--quiet")

    def test_of_an_agent_that_cannot_begin(self) -> None:
        """Each part of its host is looked for where its file says."""
        where = {"state": "state", "control": "{socket: s}", "libvirt": "{socket: none, runtime: run}"}
        for says, more in (
            ("libvirt daemon at qemu:///system?socket=none", {}),
            ("file: Not a directory", {"state": "file"}),
            ("a.yaml: Not a directory", {"control": "{socket: a.yaml/s}"}),
        ):
            keys = "".join(f"{key}: {value}\n" for key, value in (where | more).items())
            (self.folder / "agent.yaml").write_text(f"node: a\nlisten: ['{HERE}']\nsecurity: {{plain_text: true}}\n{keys}")
            self.ends(FAILED, says, "agent", "--config", "agent.yaml")

    def test_of_an_interruption(self) -> None:
        """Ctrl-C and systemd end what waits for a peer; what has not come is no success."""
        for by in (signal.SIGINT, signal.SIGTERM):
            nobody = socket.create_server(("127.0.0.1", 0))  # takes connections, and says nothing
            self.addCleanup(nobody.close)
            receiver, address = self.receive("--quiet")
            sender = subprocess.Popen([PROGRAM, "send", "file", f"127.0.0.1:{nobody.getsockname()[1]}", "--plain-text", "--quiet"],
                                      cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            nobody.accept()[0].close()
            for process in (receiver, sender):
                process.send_signal(by)
                output, said = process.communicate(timeout=60)
                self.assertEqual((process.returncode, output), (ABORTED, ""), said)

    def test_of_send_before_it_connects(self) -> None:
        for status, says, arguments in (
            (USAGE, "FILE is required", ""),
            (USAGE, "the receiver's ADDR:PORT", "file"),
            (USAGE, "/none: No such file", f"/none {NOBODY}"),
            (USAGE, "neither a file nor a block device", f"into {NOBODY}"),
            (USAGE, "'127.0.0.1' has no port", "file 127.0.0.1"),
            (USAGE, "host 'no-such-host.invalid'", "file no-such-host.invalid:1"),
            (USAGE, "rate '10' has no unit", f"file {NOBODY} --rate 10"),
            (USAGE, "duration '5' has no unit", f"file {NOBODY} --patience 5"),
            (USAGE, "duration '6' has no unit", f"file {NOBODY} --connect-timeout 6"),
            (USAGE, "codec 'x'; expected one of: auto", f"file {NOBODY} --codec x"),
            (USAGE, "congestion control 'x'; expected one of: auto", f"file {NOBODY} --congestion x"),
            (USAGE, "--streams", f"file {NOBODY} --streams 65"),
            (USAGE, "streams_min is 5", f"file {NOBODY} --streams 2 --streams-min 5"),
            (USAGE, "requires TLS", f"file {NOBODY} --key-agreement X25519"),
            (FAILED, f"last attempt at {NOBODY}", f"file {NOBODY} --connect-timeout 200ms"),
        ):
            self.ends(status, says, "send", *arguments.split(), "--plain-text")
        self.ends(USAGE, "require --plain-text", "send", "file", NOBODY, "--node", "x")
        self.ends(USAGE, "none/node.pem", "send", "file", NOBODY, "--pki", "none")

    def test_of_receive_before_it_listens(self) -> None:
        for status, says, arguments in (
            (USAGE, "--into is required", f"--listen {HERE}"),
            (USAGE, "--listen is required", "--into into"),
            (USAGE, "none of --into", f"--listen {HERE} --into none"),
            (USAGE, "file of --into", f"--listen {HERE} --into file"),
            (USAGE, "'127.0.0.1' has no port", "--listen 127.0.0.1 --into into"),
            (USAGE, "congestion control 'x'", f"--listen {HERE} --into into --congestion x"),
            (USAGE, "duration '5' has no unit", f"--listen {HERE} --into into --resume-timeout 5"),
        ):
            self.ends(status, says, "receive", *arguments.split(), "--plain-text")
        self.ends(USAGE, "none/node.pem", "receive", "--listen", HERE, "--into", "into", "--pki", "none")
        _, taken = self.receive()
        self.ends(FAILED, "Address already in use", "receive", "--listen", taken, "--into", "into", "--plain-text")

    def test_of_certificates(self) -> None:
        self.ends(USAGE, "ca.pem", "pki", "issue", "a")
        self.ends(PASSED, "", "pki", "init", "--cluster", "prod")
        self.ends(USAGE, "use --replace to overwrite it", "pki", "init")
        self.ends(USAGE, "--role", "pki", "issue", "--role", "root", "a")
        self.ends(USAGE, "node 'a/b'", "pki", "issue", "a/b")
        self.ends(PASSED, "", "pki", "issue", "--role", "transfer", "--days", "5", "a")
        self.ends(USAGE, "use --replace to overwrite it", "pki", "issue", "a")
        shown = json.loads(self.ends(PASSED, "", "pki", "show", "dwcp-pki/a/node.pem", "--json").stdout)[0]
        self.assertEqual((shown["name"], shown["role"]), ("dwcp://prod/transfer/a", "transfer"))
        self.assertIn(shown["days_left"], (4, 5))
        self.ends(PASSED, "", "pki", "issue", "--role", "host", "--address", "a.example", "--address", "::1", "--replace", "a")
        self.assertEqual(json.loads(self.ends(PASSED, "", "pki", "show", "dwcp-pki/a/node.pem", "--json").stdout)[0]["addresses"],
                         ["a.example", "::1"])
        self.assertEqual((self.folder / "dwcp-pki/a/node.key").stat().st_mode & 0o777, 0o600)
        self.ends(USAGE, "none", "pki", "show", "none")
        for role in ("host", "transfer", "viewer", "operator", "admin"):
            self.ends(PASSED, "", "pki", "issue", "--role", role, role)
        shown = json.loads(self.ends(PASSED, "", "pki", "show", "dwcp-pki", "--json").stdout)
        self.assertEqual({Path(one["file"]).parent.name: one["role"] for one in shown if one["file"].endswith("node.pem")},
                         {"a": "host", **{role: role for role in ("host", "transfer", "viewer", "operator", "admin")}})

    def test_of_what_a_checkout_keeps(self) -> None:
        self.ends(USAGE, "in a checkout", "schema", "--write")
        files = [Path(name) for name in ("scenarios/schema.json", "docs/reference/scenario.md", "docs/reference/agent.md")]
        for file in files:
            (self.folder / file.parent).mkdir(parents=True, exist_ok=True)
            (self.folder / file).write_text("of before")
        self.ends(PASSED, "", "schema", "--write")
        for file in files:
            self.assertEqual((self.folder / file).read_text(), (Path(__file__).parents[3] / file).read_text(), file)

    def test_of_an_agents_file(self) -> None:
        self.ends(USAGE, "none.yaml", "agent", "--config", "none.yaml", "--check")
        self.ends(PASSED, "", "pki", "init")
        self.ends(PASSED, "", "pki", "issue", "--role", "host", "host-a")
        self.ends(PASSED, "", "pki", "issue", "--role", "transfer", "files")
        text = """
listen: ["127.0.0.1:4700"]
peers: {host-b: ["127.0.0.2:4700"]}
security:
  certificate: dwcp-pki/host-a/node.pem
  key: dwcp-pki/host-a/node.key
  authorities: dwcp-pki/ca.pem
  named_peers_only: true
"""
        for status, says, change in (
            (PASSED, "", ("", "")),
            (USAGE, "a.yaml:9:3: security.offers_from: 'host-c' is not in peers", ("true", "true\n  offers_from: [host-c]")),
            (USAGE, "not a host certificate; create one with dwcp pki issue --role host", ("host-a/", "files/")),
            (USAGE, "did you mean 'named_peers_only'?", ("named_peers", "named_peer")),
        ):
            (self.folder / "a.yaml").write_text(text.replace(*change))
            done = self.ends(status, says, "agent", "--config", "a.yaml", "--check")
            if status == PASSED:
                self.assertIn("guests   from host-b only; to peers only", done.stdout)

    def test_of_transfers(self) -> None:
        receiver, address = self.receive("--once", "--no-replace", "--json")
        (self.folder / "into/file").write_text("mine")
        refused = self.ends(USAGE, "", "send", "file", address, "--plain-text", "--force", "--json")
        self.assertFalse(json.loads(refused.stdout)["ok"])
        output, _ = receiver.communicate(timeout=60)
        self.assertEqual(receiver.returncode, FAILED)
        self.assertFalse(json.loads(output)["ok"])
        self.assertEqual((self.folder / "into/file").read_text(), "mine")

        receiver, address = self.receive("--once")
        self.ends(FAILED, "belongs to cluster 'dwcp', not 'x'", "send", "file", address, "--plain-text", "--cluster", "x")
        self.ends(PASSED, "", "send", "file", address, "--plain-text", "--force")
        receiver.communicate(timeout=60)
        self.assertEqual(receiver.returncode, PASSED)
        self.assertEqual((self.folder / "into/file").read_text(), "content")


if __name__ == "__main__":
    unittest.main()
