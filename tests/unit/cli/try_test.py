"""dwcp try: a cluster that answers at once, moves guests, and is gone without a trace."""

from __future__ import annotations

import json
import os
import pty
import signal
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

PROGRAM = sys.argv.pop(1)
USAGE = 2


class Try(unittest.TestCase):
    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="dwcp-", dir="/tmp")
        self.addCleanup(place.cleanup)
        self.place = Path(place.name)

    def start(self, *arguments: str) -> tuple[subprocess.Popen, dict]:
        process = subprocess.Popen([PROGRAM, "try", "--json", *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True, env=os.environ | {"TMPDIR": str(self.place)})
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process, json.loads(process.stdout.readline())

    def end(self, process: subprocess.Popen, by: int) -> None:
        process.send_signal(by)
        self.assertEqual(process.communicate(timeout=60), ("", ""))
        self.assertEqual(process.returncode, 0)

    def ask(self, host: dict, *arguments: str) -> str:
        done = subprocess.run([PROGRAM, *arguments, "--socket", host["socket"]], capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_a_guest_moves_and_nothing_is_left(self) -> None:
        process, cluster = self.start("--hosts", "3", "--guests", "1", "--memory", "128MiB", "--link", "1Gbit/s,1ms", "--link", "host-c:host-b=1Gbit/s,60ms")
        first, second, third = cluster["hosts"]
        self.assertEqual([host["guests"] for host in cluster["hosts"]], [["web-1"], ["web-2"], ["web-3"]])
        moved = json.loads(self.ask(second, "migrate", "web-2", "--to", "host-c", "--json", "--quiet"))
        self.assertEqual((moved["outcome"], moved["from"], moved["to"]), ("completed", "host-b", "host-c"))
        self.assertGreater(moved["downtime_s"], 0.06)
        self.assertRegex(moved["path"], r"^internet: 1[2-9]\d ms")
        self.assertIn("no guest here", self.ask(second, "status"))
        self.assertIn("web-2", self.ask(third, "status").split())
        # Any host's agent may be asked for it.
        moved = json.loads(self.ask(first, "migrate", "web-2", "--to", "host-a", "--json", "--quiet"))
        self.assertEqual((moved["outcome"], moved["from"], moved["to"]), ("completed", "host-c", "host-a"))
        for words, says in (("migrate web-9 --to host-b", "web-9"), ("cancel web-3", "runs on node 'host-c', and has no migration")):
            refused = subprocess.run([PROGRAM, *words.split(), "--socket", first["socket"]], capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(refused.returncode, USAGE, refused.stderr)
            self.assertIn(says, refused.stderr)
        admin = cluster["admin"]
        trusted = ssl.create_default_context(cafile=admin["authorities"])
        trusted.set_alpn_protocols(["http/1.1"])
        trusted.load_cert_chain(admin["certificate"], admin["key"])
        with urllib.request.urlopen(f"https://{first['endpoint']}/v1/cluster", timeout=60, context=trusted) as answer:
            seen = json.load(answer)
        self.assertEqual((seen["cluster"], seen["answered_by"], seen["you"]), ("try", "host-a", {"name": "admin", "role": "admin"}))
        self.assertEqual((seen["hosts"], seen["guests"]), (3, 3))
        self.end(process, signal.SIGINT)
        self.assertEqual(list(self.place.iterdir()), [])

    def at_terminal(self, host: dict, *arguments: str) -> str:
        ours, its = pty.openpty()
        self.addCleanup(os.close, ours)
        done = subprocess.run([PROGRAM, *arguments, "--socket", host["socket"]], stdout=its, timeout=120, check=True, env=os.environ | {"TERM": "dumb"})
        os.close(its)
        self.assertEqual(done.returncode, 0)
        return os.read(ours, 65536).decode().replace("\r\n", "\n")

    def test_people_see_the_cluster_and_programs_their_host(self) -> None:
        process, cluster = self.start("--hosts", "2", "--guests", "1", "--no-page")
        first = cluster["hosts"][0]
        while json.loads(self.ask(first, "status", "--cluster", "--json"))["cluster"]["guests"] < 2:
            time.sleep(0.05)
        seen = self.at_terminal(first, "status")
        self.assertIn("2 guests on 2 hosts  as seen by host-a", seen)
        self.assertIn("web-2", seen)
        self.assertIn("web-2  running on host-b", self.at_terminal(first, "status", "web-2"))
        for alone in (self.ask(first, "status"), self.at_terminal(first, "status", "--here")):
            self.assertIn("web-1", alone)
            self.assertNotIn("web-2", alone)
        self.assertIn("web-2", self.ask(first, "status", "--cluster"))
        self.assertEqual(json.loads(self.ask(first, "status", "--json"))["node"], "host-a")
        self.end(process, signal.SIGINT)

    def test_guests_outlive_their_agent(self) -> None:
        process, cluster = self.start("--hosts", "2", "--guests", "2")
        host = cluster["hosts"][0]
        with urllib.request.urlopen(cluster["page"], timeout=60) as page:
            self.assertIn("<title>", page.read().decode())
        for order in ("kill", "start"):
            process.stdin.write(f"{order} host-a\n")
            process.stdin.flush()
            told = json.loads(process.stdout.readline())
            self.assertEqual(told, {{"kill": "killed", "start": "ready"}[order]: "host-a"})
            if order == "kill":
                gone = subprocess.run([PROGRAM, "status", "--socket", host["socket"]], capture_output=True, text=True, check=False)
                self.assertIn("no agent answers", gone.stderr)
        status = self.ask(host, "status").split()
        self.assertEqual([status[status.index(guest) + 1] for guest in host["guests"]], ["running", "running"])
        self.end(process, signal.SIGTERM)

    def test_an_agent_is_killed_while_it_writes_its_registry(self) -> None:
        for _ in range(3):
            process, cluster = self.start("--hosts", "2", "--no-page")
            registry, until = Path(cluster["folder"], "host-b/state/acp"), time.monotonic() + 60
            while not registry.exists():
                self.assertLess(time.monotonic(), until)
                time.sleep(0.0002)
            print("kill host-b", file=process.stdin, flush=True)
            killed = process.stdout.readline()
            self.end(process, signal.SIGTERM)
            self.assertEqual(json.loads(killed), {"killed": "host-b"})

    def test_what_cannot_be_is_refused(self) -> None:
        for says, arguments in (
            ("--hosts", ("--hosts", "1")),
            ("a multiple of 4096", ("--memory", "1kB")),
            ("RATE,DELAY or RATE,DELAY,LOSS", ("--link", "1Gbit/s")),
            ("host-a to host-c: host-a:host-c=1Gbit/s,1ms", ("--hosts", "3", "--link", "host-a:host-d=1Gbit/s,1ms")),
        ):
            refused = subprocess.run([PROGRAM, "try", *arguments], capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(refused.returncode, USAGE)
            self.assertIn(says, refused.stderr)

    def test_a_named_folder_stays_and_is_used_once(self) -> None:
        folder = self.place / "tried"
        process, cluster = self.start("--hosts", "2", "--no-page", "--folder", str(folder))
        self.assertIsNone(cluster["page"])
        self.end(process, signal.SIGTERM)
        self.assertIn("agent.ready", (folder / "host-a/agent.log").read_text())
        checked = subprocess.run([PROGRAM, "agent", "--config", folder / "host-b/agent.yaml", "--check"], capture_output=True, check=False)
        self.assertEqual(checked.returncode, 0, checked.stderr)
        for wrong, says in ((folder, "is not empty"), (self.place / ("x" * 90), "too long for socket paths")):
            refused = subprocess.run([PROGRAM, "try", "--folder", wrong], capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(refused.returncode, USAGE)
            self.assertIn(says, refused.stderr)

    def test_it_hears_orders_when_it_is_back_from_the_background(self) -> None:
        told = self.place / "told"
        # Nobody reads the terminal, so a long error report would block there.
        script = 'set -m; "$0" try --json --hosts 2 --no-page >"$1" 2>&1 & while ! [ -s "$1" ]; do sleep 0.01; done; fg'
        shell, terminal = pty.fork()
        if shell == 0:
            os.execvpe("sh", ["sh", "-c", script, PROGRAM, str(told)], os.environ | {"TMPDIR": str(self.place)})
        self.addCleanup(os.close, terminal)
        os.write(terminal, b"kill host-b\n")
        until = time.monotonic() + 60
        while '"killed"' not in (told.read_text() if told.exists() else "") and time.monotonic() < until:
            time.sleep(0.05)
        os.write(terminal, b"\x03")
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(shell, 0)[1]), 0, told.read_text())
        self.assertEqual(json.loads(told.read_text().splitlines()[1]), {"killed": "host-b"})

    def test_it_ends_with_whoever_started_it(self) -> None:
        told = self.place / "told"
        # The shell outlives the first look for it.
        script = '"$0" try --json --hosts 2 >"$1" & while ! [ -s "$1" ]; do sleep 0.01; done; sleep 0.3; echo $!'
        started = subprocess.run(["sh", "-c", script, PROGRAM, told], capture_output=True, text=True, timeout=60, check=True,
                                 env=os.environ | {"TMPDIR": str(self.place)})
        while Path("/proc", started.stdout.strip(), "exe").exists() and time.sleep(0.01) is None:
            pass
        self.assertEqual(list(self.place.iterdir()), [told])


if __name__ == "__main__":
    unittest.main()
