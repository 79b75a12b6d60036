"""A plan of a live cluster: which guests go where, and how far that is."""

from __future__ import annotations

import os
import urllib.parse
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from . import _frames, _html
from ._forecast import Range
from ._heard import Asked
from ._line import Line
from ._moving import progress_of
from ._printable import escape, printable
from ._progress import bar
from ._result import Result
from ._under_way import ASK_MOST_S, UnderWay
from ._world import BLOCKING, LOOP, World, run
from .errors import Error, NotFound

if TYPE_CHECKING:
    import pandas

_OVER = ("completed", "failed", "cancelled")
# How often reports are asked for of which an agent should know by now.
_REPORTS_ASKED_MAX = 12
MOVE_COLUMNS = [
    "guest", "from", "to", "memory_bytes", "why", "state", "reason", "migration", "uuid", "wave", "elsewhere",
    "over_s.least", "over_s.likely", "over_s.most", "arrives", "doubt", "took_s",
]  # fmt: skip


@dataclass(frozen=True)
class Move:
    """A state change of one guest in a plan."""

    guest: str
    source: str
    """The source host."""
    to: str
    state: str
    """"planned", "running", "completed", "failed" or "cancelled"."""
    reason: str
    """Why it failed."""
    number: int
    """Number of the plan's guests that had finished at that time."""
    of: int
    """Number of guests in the plan."""

    def __str__(self) -> str:
        why = f": {self.reason}" if self.reason else ""
        return printable(f"{self.guest}: {self.source} → {self.to}  {self.state}{why}  ({self.number} of {self.of})")


class Plan(UnderWay[Move]):
    """Which guests go where, and why. Nothing moves before `run()`; its steps are :class:`Move`, one at the start and one at the
    end of each migration."""

    @property
    def ended(self) -> bool:
        """Whether it had ended at the last update. A cancelled plan ends when no migration is in progress."""
        return self.state in ("ended", "cancelled") and not any(move["state"] == "running" for move in self.data["moves"])

    @property
    def moves(self) -> pandas.DataFrame:
        """One row per guest that moves: guest, from, to, memory_bytes, why, state, ..., and the forecast end in seconds since the
        plan started: over_s.least, over_s.likely, over_s.most; arrives, doubt; and the actual end: took_s."""
        rows = (_frames.flat({key: value for key, value in move.items() if value is not None or key != "over_s"})
                for move in self.data["moves"])  # fmt: skip
        return _frames.frame_of(rows, MOVE_COLUMNS)

    @property
    def over_s(self) -> Range | None:
        """Forecast end of the plan, in seconds since its start; None if unknown."""
        over = self.data.get("over_s")
        return None if over is None else Range(over["least"], over["likely"], over["most"])

    @property
    def keeps(self) -> str | None:
        """Whether the plan meets its deadline: "yes", "no" or "perhaps"; None if unknown or without a deadline."""
        keeps: str | None = self.data.get("keeps")
        return keeps

    @property
    def forecast(self) -> str:
        """The forecast as a sentence, with the guests that will be late and possible remedies."""
        return str(self.data.get("forecast") or "")

    @property
    def idle_hosts(self) -> list[str]:
        """Hosts that a consolidation leaves without running or paused guests."""
        return list(self.data.get("idle_hosts") or [])

    @property
    def cost(self) -> dict[str, Any] | None:
        """`per_hour_before`, `per_hour_after` and `egress`; None if no host has a price."""
        return self.data.get("cost")

    @property
    def took_s(self) -> float | None:
        """The plan's duration; None until it has ended."""
        took: float | None = self.data.get("took_s")
        return took

    @property
    def earlier(self) -> pandas.DataFrame:
        """One row per replanning after the forecast was exceeded: until_s, reason, and the previous forecast:
        forecast, over_s.least, over_s.likely, over_s.most."""
        rows = (_frames.flat({key: value for key, value in one.items() if value is not None and key != "moves"})
                for one in self.data.get("earlier") or [])  # fmt: skip
        return _frames.frame_of(rows, ["until_s", "reason", "forecast", "over_s.least", "over_s.likely", "over_s.most"])

    @property
    def stay(self) -> pandas.DataFrame:
        """One row per guest that cannot be migrated: guest, reason, uuid."""
        return _frames.frame_of(self.data.get("stay") or [], ["guest", "reason", "uuid"])

    def run(self) -> Plan:
        """Starts the plan if necessary and returns it: `for step in plan.run()`, `plan.run().wait()`."""
        run(self._run(BLOCKING))
        return self

    async def run_async(self) -> Result:
        """Starts the plan if necessary and waits for it to end. Cancelling the task does not cancel the migrations."""
        await self._run(LOOP)
        return await self.wait_async()

    async def _run(self, world: World) -> None:
        if self.state != "planned":
            return
        line = Line(self._agents, world)
        try:
            self._take(await line.ask("POST", self._target() + "/run"))
        finally:
            line.close()

    async def _look(self, line: Line) -> None:
        plan = await line.get(self._target())
        for _ in range(_REPORTS_ASKED_MAX):
            behind = [await self._is_behind(line, move) for move in plan["moves"]]
            if not any(behind):
                break
            await line.world.sleep(ASK_MOST_S)
        self._forget_turned(plan)
        self._take(plan)

    def _forget_turned(self, plan: Mapping[str, Any]) -> None:
        """A migration that the plan itself has called off, for another host, does not make it one that was aborted."""
        if not plan.get("earlier"):
            return
        last = {move.get("migration") for move in plan["moves"]}
        for key, migration in list(self._heard.migrations.items()):
            if key not in last and migration.get("outcome") in (None, "cancelled"):
                del self._heard.migrations[key]

    async def _is_behind(self, line: Line, move: Mapping[str, Any]) -> bool:
        """Hears of a guest's migration, and says whether the plan knows more of it: an agent hears of others' a moment later."""
        key = str(move["migration"]) if move.get("migration") else None
        if key is None or self._heard.migrations.get(key, {}).get("state") == "ended":
            return False
        try:
            migration = await line.get("/v1/migrations/" + urllib.parse.quote(key, safe=""))
        except NotFound:
            return move["state"] in _OVER  # not yet, or its agent began anew and has forgotten it
        self._heard.hear(migration)
        return move["state"] in _OVER and migration["state"] != "ended"

    def _staging(self) -> dict[str, str]:
        if self.state == "planned":
            raise Error("the plan has not started; run() stages its guests")
        return {move["uuid"]: move.get("staging") or "" for move in self.data["moves"]
                if move.get("wave", 1) == 1 and move["state"] in ("planned", "running")}  # fmt: skip

    def _target(self) -> str:
        return "/v1/plans/" + urllib.parse.quote(self.id, safe="")

    def _asked(self) -> Asked:
        kind, host = str(self.data["kind"]), str(self.data.get("host") or "")
        guests = [str(move["guest"]) for move in self.data["moves"]]
        subject = str(self.data.get("subject") or host)
        what = subject if kind == "evacuate" else host or ", ".join(guests[:1])
        command = ["dwcp", "migrate", *guests[:1]]
        if kind == "rebalance":
            what, command = "cluster", ["dwcp", "rebalance", *(["--consolidate"] if self.data.get("consolidate") else [])]
        elif kind == "evacuate":
            whole = subject.split(" ", 1)
            command = ["dwcp", "evacuate", *(["--" + whole[0], whole[1]] if len(whole) == 2 else [subject])]
        about = f"{kind} {what}" + (f", requested by {self.data['asked_by']}" if self.data.get("asked_by") else "")
        return Asked(f"{kind}-{what}", about, command)

    def _done(self) -> int:
        return sum(move["state"] in _OVER for move in self.data["moves"])

    def _words(self) -> str:
        moves = self.data["moves"]
        going = [progress_of(one) for one in self._heard.migrations.values() if one.get("state") == "running"]
        shares = self._done() + sum(progress.share for progress in going)
        words = f"{self._asked().name}  {bar(shares / len(moves) if moves else 1)} {self._done()} of {len(moves)}"
        rate = sum(progress.goodput_bps for progress in going)
        names = ", ".join(f"{progress.guest} → {progress.to}" for progress in going[:3])
        return printable(words + (f"  {names} · {_html.rate(rate)}" if going else ""))

    def _news(self, told: dict[str, Any]) -> list[Move]:
        if self.state == "planned":
            raise Error(f"{printable(self._asked().name)} has not started; run() starts it")
        steps, of = [], len(self.data["moves"])
        hops: Counter[str] = Counter()  # a move's place in the list changes when the plan is made again
        for move in self.data["moves"]:
            guest = str(move.get("uuid") or move["guest"])
            hops[guest] += 1
            key, state = f"{guest} {hops[guest]}", str(move["state"])
            news = state if state in _OVER else f"{state} {move['to']}"
            if state == "planned" or told.get(key) == news:
                continue
            told["over"] = told.get("over", 0) + (news in _OVER) - (told.get(key) in _OVER)  # another host may be tried
            told[key] = news
            reason = str(move.get("reason") or "")
            steps.append(Move(str(move["guest"]), str(move["from"]), str(move["to"]), state, reason, told.get("over", 0), of))
        return steps

    def _result(self, out: str | os.PathLike[str] | None) -> Result:
        return self._heard.result(self._asked(), self._version, self._left_behind(), out)

    def _left_behind(self) -> list[Mapping[str, Any]]:
        # Those of which no migration tells: they could not go, or did not begin to.
        host = str(self.data.get("host") or "")
        told = {str(one["guest"]) for one in self._heard.migrations.values() if one.get("report")}
        left = [{**one, "from": one.get("host") or host} for one in self.data.get("stay") or []]
        return left + [
            {"guest": move["guest"], "from": move["from"], "reason": move.get("reason") or move["state"]}
            for move in self.data["moves"]
            if move["state"] != "completed" and str(move["guest"]) not in told
        ]

    def __repr__(self) -> str:
        stay = self.data.get("stay") or []
        left = f", {len(stay)} stay" if stay else ""
        return printable(
            f"<dwcp.Plan {self.id}, {self._asked().name}: {self.state}, {self._done()} of {len(self.data['moves'])} moved{left}>"
        )

    def _repr_html_(self) -> str:
        moves = [
            (escape(str(m["guest"])), escape(f"{m['from']} → {m['to']}"), _html.size(m.get("memory_bytes") or 0),
             escape(str(m["state"])), escape(str(m.get("reason") or m.get("why") or "")))
            for m in self.data["moves"][: _html.ROWS_MAX]
        ]  # fmt: skip
        stay = [
            (escape(str(one["guest"])), "stays", "", "", escape(str(one["reason"])))
            for one in (self.data.get("stay") or [])[: _html.ROWS_MAX]
        ]
        forecast = f"<br><small>{escape(self.forecast)}</small>" if self.forecast else ""
        return f"<p>{escape(repr(self)[1:-1])}{forecast}</p>" + _html.table(("guest", "", "memory", "", "why"), [*stay, *moves])
