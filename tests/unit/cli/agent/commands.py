"""Runs a command against a scripted agent, and keeps all that it showed and asked."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1]))
from scripted_agent import Agent
from terminal import Terminal
from transcript import expect_text, expect_transcript

PROGRAM = os.path.abspath(sys.argv.pop(1))
PASSED, FAILED, USAGE, ABORTED = 0, 1, 2, 105
BAD_VALUE, NOT_FOUND, REFUSED, CONFLICT, INTERNAL = 101, 104, 202, 404, 503  # engine/base/error_table.def
PATIENCE_S = 60 * (4 if os.environ.get("DWCP_SANITIZE") else 1)  # scaled as by dwcp_timeout()


def refusal(code: int, detail: str) -> dict:
    return {"ok": False, "error": {"code": code, "detail": detail}}


def http_refusal(code: int, detail: str) -> tuple:
    return 409, {"code": code, "detail": detail}


def line_of(said: dict) -> str:
    return json.dumps(said, separators=(",", ":")) + "\n"


class CommandTest(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="dwcp-command-")
        self.addCleanup(place.cleanup)
        self.folder = Path(place.name)
        self.starting = threading.Lock()  # the agent may be asked before the process is known here

    def ctrl_c(self) -> bool:
        """In the place of an answer. The connection stays."""
        with self.starting:
            self.process.send_signal(signal.SIGINT)
        return True

    def start(self, words: str, answers: dict, output: int = subprocess.PIPE) -> None:
        (self.folder / "agent").unlink(missing_ok=True)
        agent = Agent(self.folder / "agent", answers)
        self.addCleanup(agent.end)
        self.asked = agent.asked
        with self.starting:
            self.process = subprocess.Popen([PROGRAM, *words.split(), "--socket", "agent"], cwd=self.folder, env=os.environ | {"NO_COLOR": "1"},
                                            stdin=subprocess.DEVNULL, stdout=output, stderr=output, text=True)
        self.addCleanup(self.process.kill)

    def end(self) -> tuple[int, str, str]:
        shown, beside = self.process.communicate(timeout=PATIENCE_S)
        return self.process.returncode, shown, beside

    def command(self, words: str, answers: dict) -> tuple[int, str, str]:
        """Its exit status, standard output and standard error."""
        self.start(words, answers)
        return self.end()

    def shows(self, words: str, answers: dict, status: int = PASSED, error: str | None = None) -> None:
        """All that it prints is compared with a snapshot."""
        expect_transcript(self, words, self.command(words, answers), status, error)

    def shows_on_terminal(self, words: str, answers: dict, status: int = PASSED) -> None:
        ended, shown = self.on_terminal(words, answers)
        self.assertEqual(ended, status, shown)
        expect_text(self, f"$ dwcp {words}\n{shown}")

    def on_terminal(self, words: str, answers: dict, rows: int = 40) -> tuple[int, str]:
        terminal = Terminal(rows)
        self.start(words, answers, terminal.theirs)
        shown = terminal.shown()
        return self.process.wait(PATIENCE_S), shown
