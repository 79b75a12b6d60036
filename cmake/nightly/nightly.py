"""Runs the long checks in shards, and skips those that have passed for this commit (tests/README.md).

Exit status: 0 if all chosen shards passed, 75 if --minutes left some for later and none failed, 130 if interrupted,
and 1 otherwise.
"""

from __future__ import annotations

import argparse
import fcntl
import json
import math
import os
import shlex
import sys
from pathlib import Path
from typing import NoReturn

import parts
import status
from checkout import Checkout, is_visible_to_git, read_checkout
from process import Interrupted, raise_on_signals
from record import PASSED, Record
from runner import Runner, say
from shard import Refusal
from standing import EARLIER, Standing

ROOT = Path(__file__).resolve().parents[2]
INTERRUPTED = 130


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Refusal(f"{message}; see {self.prog} --help")


def parse() -> argparse.Namespace:
    parser = Parser(prog="./dwcp test --nightly", description=__doc__, epilog=f"Parts: {', '.join(parts.PARTS)}.")
    parser.add_argument("names", nargs="*", metavar="PART|SHARD", help="default: all parts")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--status", action="store_true", help="print what has and has not run")
    mode.add_argument("--list", action="store_true", help="print each shard's state, expected time and command")
    mode.add_argument("--again", action="store_true", help="also run the shards that have passed")
    mode.add_argument("--keep-earlier", action="store_true", help="also skip shards that passed at an earlier commit")
    parser.add_argument("--json", action="store_true", help="with --status: as JSON, with every shard")
    parser.add_argument("--minutes", type=float, metavar="N",
                        help="start no shard that would end after N minutes, and stop a build then")
    parser.add_argument("--record", type=Path, metavar="DIRECTORY",
                        default=os.environ.get("DWCP_NIGHTLY_RECORD") or ROOT / "build/nightly",
                        help="of results and logs; default: DWCP_NIGHTLY_RECORD, or build/nightly")
    options = parser.parse_intermixed_args()
    if options.json and not options.status:
        parser.error("--json needs --status")
    if options.minutes is not None and not 0 < options.minutes < math.inf:
        parser.error(f"--minutes is {options.minutes:g}; expected a positive number")
    return options


def run(due: list[Standing], checkout: Checkout, record: Record, minutes: float | None) -> int:
    if is_visible_to_git(ROOT, record.directory):
        raise Refusal(f"the record {record.directory} would change the checkout; put it outside, or into build")
    if not checkout.commit:
        say(f"the checkout is no commit ({', '.join(checkout.changes[:5]) or 'no git repository'}), "
            "so no result will count for one")
    (ROOT / "build").mkdir(exist_ok=True)
    runner = Runner(ROOT, checkout, record, minutes)
    with (ROOT / "build/.nightly.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refusal("another nightly run uses this checkout; wait for it, or use another clone") from None
        runner.run(due)
    passed = sum(attempt.result == PASSED for attempt in runner.attempts.values())
    say(f"this run: {passed} passed, {len(runner.attempts) - passed} did not pass, "
        f"{len(runner.unbuilt)} had no build, {len(runner.postponed)} did not fit")
    if runner.unbuilt or passed < len(runner.attempts):
        return 1
    return os.EX_TEMPFAIL if runner.postponed else 0


def main() -> int:
    options = parse()
    checkout, record = read_checkout(ROOT), Record(options.record.resolve())
    shards = parts.select(ROOT, options.names)

    def standings() -> list[Standing]:
        return [Standing(shard, record.attempts(shard.name, checkout.history), checkout.commit) for shard in shards]

    if options.list:
        for one in standings():
            print(f"{one.shard.name:36} {one.state:14} {status.duration(one.expected_seconds):>7}  "
                  f"{shlex.join(one.shard.command)}")
        return 0
    if options.status:
        document = status.describe(standings(), checkout, record)
        print(json.dumps(document, indent=1) if options.json else status.render(document))
        return 0 if document["passed"] else 1
    done = () if options.again else (PASSED, EARLIER) if options.keep_earlier else (PASSED,)
    code = run([one for one in standings() if one.state not in done], checkout, record, options.minutes)
    if checkout.commit:
        print(status.render(status.describe(standings(), checkout, record)))
    return code


if __name__ == "__main__":
    raise_on_signals()
    try:
        sys.exit(main())
    except (Refusal, OSError) as error:
        say(str(error))
        sys.exit(1)
    except Interrupted:
        say("interrupted; the same command continues the run")
        sys.exit(INTERRUPTED)
