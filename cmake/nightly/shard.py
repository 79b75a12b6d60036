"""What the nightly run is made of."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

SHARD_MINUTES = 30
OUT = "{out}"  # in a shard's command and environment: the directory that keeps this attempt's files

Command = tuple[str, ...]


class Refusal(Exception):
    """A failure whose message names the thing and the remedy."""


@dataclass(frozen=True)
class Tally:
    """What a shard's output proves. An exit status of 0 proves nothing alone."""

    count: int  # that passed, in the part's unit
    skipped: tuple[str, ...] = ()
    error: str = ""  # fails the shard


@dataclass(frozen=True)
class Shard:
    name: str  # PART/NAME
    builds: tuple[Command, ...]  # must succeed first; each continues where it was interrupted
    command: Command  # runs in the checkout
    tally: Callable[[str, Path], Tally]  # of the output, and of the attempt's directory
    unit: str
    minutes: float  # expected on two CPUs; used until the record has a time
    environment: Mapping[str, str] = field(default_factory=dict)

    @property
    def part(self) -> str:
        return self.name.partition("/")[0]
