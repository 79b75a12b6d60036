"""A live migration."""

from __future__ import annotations

import os
import urllib.parse
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from . import _html
from ._agents import Agents
from ._duration import Seconds
from ._heard import Asked, Heard
from ._line import Line
from ._printable import escape, printable
from ._progress import bar
from ._result import Result
from ._under_way import UnderWay
from ._world import BLOCKING, LOOP, World, run

_PHASES = {"starting": "starting", "switching_over": "switching over", "fetching": "post-copy: fetching pages"}


@dataclass(frozen=True)
class Progress:
    """A migration's progress. Figures cover memory and disks, and are 0 while unknown."""

    guest: str
    source: str
    """The source host."""
    to: str
    state: str
    """"waiting" for its turn, "running" or "ended"."""
    phase: str
    """While running: "starting", "copying", "switching_over", or "fetching" with post-copy."""
    outcome: str
    """Once ended: "completed", "rolled_back", "cancelled", "undecided", "guest_ended" or "failed"."""
    share: float
    """Fraction completed, from 0 to 1. May decrease as the guest dirties memory."""
    round: int
    bytes_sent: int
    bytes_remaining: int
    goodput_bps: float
    dirty_rate_bps: float
    """The guest's dirty rate."""
    downtime_predicted_s: float
    eta_s: float | None
    """None if unknown."""
    throttle_percent: float
    silent_for_s: float
    """How long the destination has not answered."""
    note: str
    """Policy decisions made for the guest, with their reasons."""
    staging: str = ""
    """Until a staged migration switches over: "copying", "catching_up", "ready", "not_ready", "interrupted" or "deferred"."""

    def __str__(self) -> str:
        return printable(f"{self.guest} → {self.to}: " + ", ".join(self.words()))

    def words(self) -> list[str]:
        """The most important first."""
        if self.state != "running":
            return [self.outcome.replace("_", " ") if self.state == "ended" else "queued"]
        words = [f"{100 * self.share:.0f} %"]
        if self.staging:
            words.append("staging: " + self.staging.replace("_", " "))
        else:
            words.append(f"round {self.round}" if self.phase == "copying" else _PHASES.get(self.phase, self.phase))
        if self.silent_for_s > 0:
            words.append(f"{self.to} has not answered for {_html.seconds(self.silent_for_s)}")
        if self.goodput_bps > 0:
            words.append(_html.rate(self.goodput_bps))
        if self.eta_s is not None:
            words.append(f"{_html.seconds(self.eta_s)} left")
        return words


def progress_of(migration: Mapping[str, Any]) -> Progress:
    """Of a migration as the API has it. What an agent does not say is 0, or empty."""
    told: Mapping[str, Any] = migration.get("progress") or {}

    def number(key: str) -> Any:
        return told.get(key) or 0

    state = str(migration["state"])
    done = number("bytes_sent") + number("disk_bytes_copied")
    everything = number("bytes_sent") + number("bytes_remaining") + number("disk_bytes_total")
    return Progress(
        guest=str(migration["guest"]), source=str(migration.get("from") or ""), to=str(migration.get("to") or ""), state=state,
        phase=str(told.get("phase") or "starting") if state == "running" else "", outcome=str(migration.get("outcome") or ""),
        share=1.0 if state == "ended" else min(1.0, done / everything) if everything else 0.0, round=number("round"),
        bytes_sent=number("bytes_sent"), bytes_remaining=number("bytes_remaining"), goodput_bps=number("goodput_bps"),
        dirty_rate_bps=number("dirty_rate_bps"), downtime_predicted_s=number("downtime_predicted_s"), eta_s=told.get("eta_s"),
        throttle_percent=number("throttle_percent"), silent_for_s=number("silent_for_s"), note=str(told.get("note") or ""),
        staging=str((told.get("staging") or {}).get("state") or ""),
    )  # fmt: skip


class Migration(UnderWay[Progress]):
    """A live migration. Its steps are :class:`Progress`, at most two per second; the last one has the outcome."""

    def __init__(self, agents: Agents, data: Mapping[str, Any], heard: Heard, version: str) -> None:
        super().__init__(agents, data, heard, version)
        heard.hear(data)

    @property
    def guest(self) -> str:
        """The guest's name."""
        return str(self.data["guest"])

    @property
    def progress(self) -> Progress:
        """Progress at the last update."""
        return progress_of(self.data)

    @property
    def outcome(self) -> str | None:
        """None while in progress; "completed" once the guest runs on the destination."""
        outcome: str | None = self.data.get("outcome")
        return outcome

    @property
    def ended(self) -> bool:
        """Whether it had ended at the last update."""
        return self.state == "ended"

    def tune(self, *, bandwidth_max_bps: float | None = None, downtime_max_s: Seconds | None = None,
             post_copy: bool = False) -> None:
        """Changes its limits; a bandwidth of 0 removes that limit. `post_copy` switches now, and needs `allow_post_copy`."""
        run(self._tune(BLOCKING, {"bandwidth_max_bps": bandwidth_max_bps, "downtime_max_s": downtime_max_s, "post_copy": post_copy}))

    async def tune_async(self, **changes: Any) -> None:
        """:meth:`tune` for asyncio."""
        await self._tune(LOOP, changes)

    async def _tune(self, world: World, changes: dict[str, Any]) -> None:
        line = Line(self._agents, world)
        try:
            self._take(await line.ask("POST", self._target() + "/tune", {k: v for k, v in changes.items() if v is not None}))
        finally:
            line.close()

    def _staging(self) -> dict[str, str]:
        return {self.guest: self.progress.staging}

    def _target(self) -> str:
        return "/v1/migrations/" + urllib.parse.quote(self.id, safe="")

    def _asked(self) -> Asked:
        source, to = self.data.get("from") or "", self.data.get("to") or ""
        about = f"{self.guest} from {source} to {to}"
        if self.data.get("asked_by"):
            about += f", requested by {self.data['asked_by']}"
        return Asked(self.guest, about, ["dwcp", "migrate", self.guest, "--to", to])

    def _take(self, data: Mapping[str, Any]) -> None:
        super()._take(data)
        self._heard.hear(data)

    def _words(self) -> str:
        progress = self.progress
        return printable(f"{self.guest} → {progress.to}  {bar(progress.share)}  {' · '.join(progress.words())}")

    def _news(self, told: dict[str, Any]) -> list[Progress]:
        progress = self.progress
        if told.get("last") == progress:
            return []
        told["last"] = progress
        return [progress]

    def _result(self, out: str | os.PathLike[str] | None) -> Result:
        return self._heard.result(self._asked(), self._version, (), out)

    def __repr__(self) -> str:
        return f"<dwcp.Migration {printable(self.id)}: {self.progress}>"

    def _repr_html_(self) -> str:
        return f"<p>{escape(self._words())}</p>"
