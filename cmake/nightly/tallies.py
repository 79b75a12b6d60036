"""Reads from each runner's output how much it has really tested."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path

from shard import Tally

SANITIZER_REPORT = re.compile(r"(?:ERROR|FATAL): \w+Sanitizer|WARNING: ThreadSanitizer|SUMMARY: \w+Sanitizer"
                              r"|\w+Sanitizer(?::DEADLYSIGNAL|: CHECK failed| has encountered)|: runtime error: ")


def last_number(pattern: str, output: str) -> int:
    found = re.findall(pattern, output, re.MULTILINE)
    return int(found[-1]) if found else 0


def ctest(output: str, _: Path) -> Tally:
    return Tally(last_number(r"^shard: (\d+) passed", output), tuple(re.findall(r"^shard: skipped (.*)", output, re.M)))


def lab(cases: Sequence[str], output: str, _: Path) -> Tally:
    """The labs print "passed" also for a case that this machine cannot run, followed by the reason."""
    results = re.findall(r"^passed  (\S+) +[\d.]+ s *(.*)", output, re.MULTILINE)
    skipped = tuple(name for name, said in results if re.match("skipped|not shown", said, re.IGNORECASE))
    if not results and re.search("^SKIPPED", output, re.MULTILINE):
        return Tally(0, tuple(cases))
    ran = [name for name, _ in results]
    error = "" if sorted(ran) == sorted(cases) else f"passed: {', '.join(ran) or 'none'}; expected {', '.join(cases)}"
    return Tally(len(ran) - len(skipped), skipped, error)


def stress(output: str, _: Path) -> Tally:
    return Tally(last_number(r"^(\d+) migrations completed", output))


def sanitized_stress(output: str, directory: Path) -> Tally:
    """The lab kills and restarts agents, so a seed can pass although a sanitizer has reported or ended one."""
    count = stress(output, directory).count
    # Beside ASan, g++'s UBSan ignores log_path and writes to the agent's own log.
    for path in sorted([*directory.glob("sanitizer.*"), *directory.rglob("*.log")]):
        with path.open(errors="replace") as lines:
            if report := next(filter(SANITIZER_REPORT.search, lines), None):
                return Tally(count, error=f"sanitizer report in {path.relative_to(directory)}: {report.strip()[:200]}")
    if count and not any(directory.rglob("agent-*.log")):
        return Tally(count, error="the lab kept no log of an agent, so a sanitizer's report could be missed")
    return Tally(count)


def reverts(output: str, _: Path) -> Tally:
    return Tally(last_number(r"^(\d+) passed, \d+ failed$", output))


def chaos(seeds: int, output: str, _: Path) -> Tally:
    """`dwcp explore` also succeeds when its time ends before its seeds do."""
    count = last_number(r"✓ (\d+) \w+ passed", output)
    return Tally(count, error=f"only {count} of {seeds} seeds passed" if count < seeds else "")


def fuzz(output: str, _: Path) -> Tally:
    return Tally(last_number(r"^\w+: (\d+) executions, ", output))


def unittest(output: str, _: Path) -> Tally:
    skipped = last_number(r"^OK \(.*?skipped=(\d+)", output)
    reasons = re.findall(r"\bskipped ['\"](.*)['\"]$", output, re.MULTILINE)
    return Tally(max(0, last_number(r"^Ran (\d+) tests? in ", output) - skipped), tuple(reasons))


def packages(output: str, _: Path) -> Tally:
    return Tally(len(re.findall(r"^== \S+ passed on a bare ", output, re.MULTILINE)))
