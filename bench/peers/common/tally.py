"""Counts a benchmark's runs, keeps the whole reason of each failure, and lets the benchmark go on after one."""
import contextlib
import math
import statistics
import subprocess
import sys
import traceback
from collections.abc import Callable, Iterable, Iterator
from typing import Any, TypeVar

Subject = TypeVar("Subject")
Result = TypeVar("Result")


class NotCompleted(RuntimeError):
    """dwcp has reported a migration that did not complete."""


def completed(report: dict[str, Any]) -> dict[str, Any]:
    """Returns the report of a migration, if that completed."""
    if report.get("outcome") != "completed":
        raise NotCompleted(f"{report['outcome']}: {report['reason']}" if report.get("reason") else str(report))
    return report


def reason_of(error: Exception) -> str:
    """An unexpected kind of error may be a defect of the benchmark, so it comes with its traceback."""
    if isinstance(error, (subprocess.CalledProcessError, subprocess.TimeoutExpired)):
        outputs = (text.decode(errors="replace") if isinstance(text, bytes) else text
                   for text in (error.stderr, error.stdout) if text)
        return "\n".join([str(error), *outputs]).strip()
    return str(error) if isinstance(error, RuntimeError) else "".join(traceback.format_exception(error)).strip()


def median(values: Iterable[float]) -> float:
    """NaN if no run completed; for text only."""
    return statistics.median(list(values) or [math.nan])


class Tally:
    def __init__(self, name: str = "", parent: "Tally | None" = None) -> None:
        self.name, self._parent = name, parent
        self.completed = 0
        self.failures: list[str] = []
        self.has_errors = False  # a run failed for another reason than NotCompleted

    def part(self, name: str) -> "Tally":
        """The tally of one case. Its runs count here, too."""
        return Tally(name, self)

    def complete(self) -> None:
        self.completed += 1
        if self._parent:
            self._parent.complete()

    def fail(self, reason: str, is_error: bool = True) -> None:
        self.failures.append(reason)
        self.has_errors |= is_error
        named = f"{self.name}: {reason}" if self.name else reason
        if self._parent:
            self._parent.fail(named, is_error)
        else:
            print(f"FAILED: {named}", file=sys.stderr, flush=True)

    @contextlib.contextmanager
    def run(self) -> Iterator[None]:
        """The block is one run. An exception ends only the block."""
        try:
            yield
        except Exception as error:
            self.fail(reason_of(error), not isinstance(error, NotCompleted))
        else:
            self.complete()

    def repeat(self, times: int, setup: Callable[[], contextlib.AbstractContextManager[Subject]],
               measure: Callable[[Subject], Result],
               verify: Callable[[Subject], object] = lambda _: None) -> list[Result]:
        """Makes `times` runs, and returns the results of those that completed.

        The runs share one subject, such as a lab with a guest, until one fails; the next gets a fresh subject.
        A subject is verified after its last run. If that fails, so do all its runs: any may have done the damage.
        """
        results: list[Result] = []
        while times > 0:
            done: list[Result] = []
            failure, damage = None, None
            try:
                with setup() as subject:
                    try:
                        while len(done) < times:
                            done.append(measure(subject))
                    except Exception as error:
                        failure = error
                    verify(subject)
            except Exception as error:
                damage = reason_of(error)
            for result in done:
                if damage is None:
                    results.append(result)
                    self.complete()
                else:
                    self.fail(f"found after the run: {damage}")
            if failure and damage is None:
                self.fail(reason_of(failure), not isinstance(failure, NotCompleted))
            elif failure:
                self.fail(f"{reason_of(failure)}\nfound after the run: {damage}")
            elif not done:
                self.fail(f"could not begin: {damage}")
            times -= max(1, len(done) + bool(failure))
        return results

    def fields(self) -> dict[str, Any]:
        """For the JSON."""
        return {"completed_runs": self.completed, "total_runs": self.completed + len(self.failures),
                "failures": list(self.failures)}

    def __str__(self) -> str:
        return counts(self.fields())


def counts(fields: dict[str, Any]) -> str:
    return f"{fields['completed_runs']} of {fields['total_runs']} runs completed"
