"""What a shard's attempts mean for the present checkout."""

from __future__ import annotations

from dataclasses import dataclass

from record import FAILED, PASSED, SKIPPED, Attempt
from shard import Shard

EARLIER, NOT_RUN = "passed_earlier", "not_run"
STATES = (PASSED, EARLIER, FAILED, SKIPPED, NOT_RUN)
TIME_MARGIN = 1.2


@dataclass(frozen=True)
class Standing:
    shard: Shard
    attempts: list[Attempt]  # oldest first
    commit: str | None  # of the checkout

    @property
    def last(self) -> Attempt | None:
        """The attempt that counts. Only a pass ends a failure, also across commits."""
        last = None
        for attempt in self.attempts:
            if not (last and last.result == FAILED and attempt.result == SKIPPED):
                last = attempt
        return last

    @property
    def state(self) -> str:
        if not self.last:
            return NOT_RUN
        return EARLIER if self.last.result == PASSED and self.last.commit != self.commit else self.last.result

    @property
    def failures(self) -> list[Attempt]:
        return [attempt for attempt in self.attempts if attempt.result == FAILED]

    @property
    def was_tried(self) -> bool:
        return any(attempt.commit == self.commit for attempt in self.attempts)

    @property
    def expected_seconds(self) -> float:
        times = [attempt.seconds for attempt in self.attempts if attempt.result == PASSED]
        return times[-1] * TIME_MARGIN if times else self.shard.minutes * 60
