"""Responses of the HTTP API with typed members and data frames. They remain dictionaries."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

from . import _frames

if TYPE_CHECKING:
    import pandas


def _frame(rows: Iterable[Mapping[str, Any]], *first: str) -> pandas.DataFrame:
    return _frames.frame_of(map(_frames.flat, rows), list(first))


def _number(value: float | None) -> float | None:
    return None if value is None else float(value)


class SloReport(dict[str, Any]):
    """The result of :meth:`Administration.slo`."""

    @property
    def availability(self) -> float | None:
        """The share of the observed time in which the guests ran; None if nothing was observed."""
        return _number(self["total"]["availability"])

    @property
    def budget_left(self) -> float | None:
        """The share of the error budget that is left; None if nothing was observed."""
        return _number(self["total"]["budget_left"])

    @property
    def unknown_s(self) -> float:
        """Unobserved time, summed over the guests."""
        return float(self["total"]["unknown_s"])

    @property
    def guests(self) -> pandas.DataFrame:
        """One row per guest."""
        return _frame(self["guests"], "guest")

    @property
    def incidents(self) -> pandas.DataFrame:
        """One row per incident: kind, hosts, guests, started_at, ended_at, detect_s, recover_s."""
        return _frame(self["incidents"], "kind", "hosts", "guests", "started_at", "ended_at", "detect_s", "recover_s")


class RolloutStatus(dict[str, Any]):
    """What the methods of :class:`Rollout` return."""

    @property
    def state(self) -> str:
        """planned, running, rolling_back, paused, completed, finalized, rolled_back or cancelled."""
        return str(self["state"])

    @property
    def reason(self) -> str:
        """Why it has paused, or why a dry run could not start."""
        return str(self["reason"])

    @property
    def stage(self) -> int:
        """The stage that it has reached, from 1."""
        return int(self["stage"])

    @property
    def hosts(self) -> pandas.DataFrame:
        """One row per host: name, stage, state, step, trial, slowdown_percent."""
        return _frame(self["hosts"], "name", "stage", "state", "step", "trial", "slowdown_percent")

    @property
    def moves(self) -> pandas.DataFrame:
        """One row per planned migration."""
        return _frame(self["moves"], "guest")


class Drill(dict[str, Any]):
    """One guest's entry in :class:`Drills`."""

    @property
    def guest(self) -> str:
        """The guest's name."""
        return str(self["guest"])

    @property
    def passed(self) -> bool:
        """False also while it runs."""
        return bool(self["drill"]["state"] == "passed")

    @property
    def recovery_time_s(self) -> float | None:
        """The time until its check passed; None unless it has."""
        return float(self["drill"]["recovery_time_s"]) if self.passed else None

    @property
    def data_age_s(self) -> float:
        """The age of the recovery point that it booted."""
        return float(self["drill"]["data_age_s"])


class Drills(list[Drill]):
    """The result of :meth:`Replication.drill`."""

    @property
    def frame(self) -> pandas.DataFrame:
        """One row per guest: guest, state, recovery_time_s, data_age_s, detail, ..."""
        rows = ({**{key: value for key, value in one.items() if key != "drill"}, **one["drill"]} for one in self)
        return _frame(rows, "guest", "state", "recovery_time_s", "data_age_s", "detail")
