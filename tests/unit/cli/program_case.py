"""A test that runs the program in a folder of its own, and looks at all that comes of it."""

from __future__ import annotations

import json
import os
import shlex
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from transcript import expect_transcript

PROGRAM = os.path.abspath(sys.argv.pop(1))
PASSED, FAILED, USAGE, THRESHOLD, INVALID, ABORTED = 0, 1, 2, 99, 104, 105
PATIENCE = 60 * (4 if os.environ.get("DWCP_SANITIZE") else 1)  # seconds, scaled as by dwcp_timeout()
OF_A_PERSON = ("DWCP_", "DISPLAY", "WAYLAND_DISPLAY", "GITHUB_ACTIONS", "COLUMNS", "NO_COLOR")

SCENARIO = """name: suite/a
about: one guest moves
duration: 60s
topology: {hosts: {a: {}, b: {}}, links: [{between: [a, b], rate: 1Gbit/s, delay: 1ms}]}
vms: {g: {host: a, memory: 1MiB}}
engine: {security: plain-text}
events: [{at: 1ms, migrate: {vm: g, to: b}}]
expect: [migrations.completed == 1]
"""


def result(scenario: str = "suite/a", seed: int = 1, wire: int = 1_000_000, **more) -> str:
    """The result.json of a run that never was."""
    return json.dumps({
        "schema": 1, "scenario": scenario, "about": "", "file": "a.yaml", "seed": seed, "commit": "abc", "world": "sim", "scenario_hash": "1",
        "verdict": "passed", "reason": "", "virtual_time_s": 1, "wall_time_s": 1, "events": 1, "versions": {}, "thresholds": [],
        "violations": [], "migrations": [], "metrics": {"migration.bytes_wire": wire}, "reproduce": ""} | more)


class ProgramCase(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="dwcp-", dir="/tmp")  # short, for sockets
        self.addCleanup(place.cleanup)
        self.folder = Path(place.name)
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(OF_A_PERSON)}
        self.environment |= {"HOME": place.name, "TMPDIR": place.name}

    def file(self, name: str, text: str) -> Path:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def script(self, name: str, text: str) -> None:
        self.file(name, f"#!/bin/sh\n{text}\n").chmod(0o755)

    def text_of(self, name: str) -> str:
        return (self.folder / name).read_text()

    def names_in(self, name: str) -> list[str]:
        return sorted(os.listdir(self.folder / name))

    def held_port(self) -> socket.socket:
        """Nobody listens there, and only who is told of it may."""
        held = socket.socket()
        self.addCleanup(held.close)
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind(("127.0.0.1", 0))
        return held

    def start(self, words: str, variables: dict | None = None, **streams) -> subprocess.Popen:
        streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE) | streams
        process = subprocess.Popen([PROGRAM, *shlex.split(words)], cwd=self.folder, env=self.environment | (variables or {}), text=True, **streams)
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        return process

    def end_of(self, process: subprocess.Popen) -> tuple[int, str, str]:
        """Its exit status, and what has not been read of its output and its diagnostics."""
        process.wait(PATIENCE)
        return process.returncode, process.stdout.read(), process.stderr.read()

    def dwcp(self, words: str, **variables: str) -> tuple[int, str, str]:
        process = self.start(words, variables)
        output, diagnostics = process.communicate(timeout=PATIENCE)
        return process.returncode, output, diagnostics

    def output(self, words: str, status: int = PASSED, **variables: str) -> str:
        """Of a command that has nothing to say beside it."""
        ended, output, diagnostics = self.dwcp(words, **variables)
        if "has no simulator" in diagnostics:
            self.skipTest("a build without a simulator")
        self.assertEqual((ended, diagnostics), (status, ""), f"{words}\n{output}")
        return output

    def json_of(self, words: str, status: int = PASSED, **variables: str):
        return json.loads(self.output(f"{words} --json", status, **variables))

    def shows(self, words: str, status: int = PASSED, error: str | None = None, **variables: str) -> None:
        """All that it prints is compared with a snapshot."""
        expect_transcript(self, words, self.dwcp(words, **variables), status, error)

    def refuses(self, words: str, status: int, error: str, **variables: str) -> None:
        """The same for a command that prints nothing but an error."""
        ended = self.dwcp(words, **variables)
        self.assertEqual(ended[1], "", words)
        expect_transcript(self, words, ended, status, error)
