"""Decides when staging has settled, by the same rule as `dwcp evacuate --stage`."""

from __future__ import annotations

from collections.abc import Mapping

SETTLED = frozenset({"ready", "not_ready", "deferred"})
# On busy hosts, guests alternate between ready and catching_up, and may never all be ready at once.
GRACE_S = 60.0


class StagingWait:
    def __init__(self) -> None:
        self._settled_once: set[str] = set()
        self._deadline: float | None = None

    def is_over(self, states: Mapping[str, str], now: float) -> bool:
        """True if all guests have settled, or GRACE_S after each has done so once."""
        settled = {guest for guest, state in states.items() if state in SETTLED}
        relapsed = {guest for guest in self._settled_once if states.get(guest) == "catching_up"}
        self._settled_once = settled | relapsed
        if len(self._settled_once) < len(states):
            self._deadline = None
            return False
        if self._deadline is None:
            self._deadline = now + GRACE_S
        return not relapsed or now >= self._deadline
