"""Builds for shards, runs them within a time budget, and records their results."""

from __future__ import annotations

import os
import shlex
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from checkout import Checkout, read_checkout
from process import execute
from record import FAILED, LOG, PASSED, SKIPPED, Attempt, Record
from shard import OUT, Command, Refusal, Shard, Tally
from standing import Standing

LOG_LINES = 40  # shown of a shard that did not pass
# With these, a shard would test less or another program, and still be recorded under its name.
UNSET = ("DWCP_BUILD", "DWCP_LAB_HOLD_S", "DWCP_LAB_SHORT", "DWCP_PROGRAM", "DWCP_TEST_PROGRAM",
         "DWCP_UPDATE_SNAPSHOTS", "MATRIX_ONLY")


def say(text: str) -> None:
    print(f"nightly: {text}", file=sys.stderr, flush=True)


def judge(status: int | None, tally: Tally) -> tuple[str, str]:
    """Return the result and its reason."""
    if status != 0 or tally.error:
        return FAILED, "; ".join(filter(None, [f"exit status {status}" if status else "", tally.error]))
    return (PASSED, "") if tally.count else (SKIPPED, "it tested nothing")


class Runner:
    def __init__(self, root: Path, checkout: Checkout, record: Record, minutes: float | None) -> None:
        self.root, self.checkout, self.record = root, checkout, record
        self.deadline = None if minutes is None else time.monotonic() + minutes * 60
        self.environment = {name: value for name, value in os.environ.items() if name not in UNSET}
        self.builds: dict[Command, int | None] = {}  # exit statuses; None if the time ended first
        self.attempts: dict[str, Attempt] = {}
        self.unbuilt: list[Shard] = []  # their build failed
        self.postponed: list[Shard] = []  # they did not fit

    def run(self, standings: Sequence[Standing]) -> None:
        # New shards go first, so that a failing one does not use up every budget.
        for standing in sorted(standings, key=lambda standing: standing.was_tried):
            status = self._build(standing.shard) if self._fits(standing) else None
            if status:
                self.unbuilt.append(standing.shard)
            elif status is None or not self._fits(standing):
                self.postponed.append(standing.shard)
            else:
                self._require_same_checkout()
                self._attempt(standing.shard)
                self._require_same_checkout()

    def _seconds_left(self) -> float | None:
        return None if self.deadline is None else self.deadline - time.monotonic()

    def _fits(self, standing: Standing) -> bool:
        left = self._seconds_left()
        return left is None or standing.expected_seconds <= left

    def _require_same_checkout(self) -> None:
        """The builds and the list of shards are those of the commit at the start."""
        now = read_checkout(self.root)
        if self.checkout.commit and now.commit != self.checkout.commit:
            raise Refusal(f"the checkout changed during the run ({', '.join(now.changes[:5]) or 'another commit'}); "
                          "start the run again, in a clone of its own if you keep working here")

    def _build(self, shard: Shard) -> int | None:
        for command in shard.builds:
            if command not in self.builds:
                say(f"building for {shard.part}: {shlex.join(command)}")
                status = self.builds[command] = execute(command, self.root, self.environment,
                                                        seconds=self._seconds_left())
                if status is None:
                    say("the time is over; the next run continues this build")
                elif status:
                    say(f"{shlex.join(command)} failed; the shards that need it are not run")
            if self.builds[command] != 0:
                return self.builds[command]
        return 0

    def _attempt(self, shard: Shard) -> None:
        directory = self.record.begin(shard.name)
        command = [word.replace(OUT, str(directory)) for word in shard.command]
        variables = {name: value.replace(OUT, str(directory)) for name, value in shard.environment.items()}
        say(f"{shard.name} starts; its log is {directory / LOG}")
        began = time.monotonic()
        with (directory / LOG).open("ab", buffering=0) as log:
            log.write(f"$ {shlex.join(command)}\n".encode())
            status = execute(command, self.root, self.environment | variables, log)
        seconds = round(time.monotonic() - began, 1)
        output = (directory / LOG).read_text(encoding="utf-8", errors="replace")
        tally = shard.tally(output, directory)
        result, reason = judge(status, tally)
        commit = self.checkout.commit if read_checkout(self.root).commit == self.checkout.commit else None
        attempt = Attempt(directory.name, commit, result, reason, tally.count, list(tally.skipped), seconds,
                          time.time())
        self.record.finish(shard.name, attempt)
        self.attempts[shard.name] = attempt
        if result == PASSED:
            say(f"{shard.name} passed in {seconds:.0f} s: {tally.count} {shard.unit}")
        else:
            print(*output.splitlines()[-LOG_LINES:], sep="\n", file=sys.stderr)
            say(f"{shard.name} {result.upper()} in {seconds:.0f} s: {reason}")
