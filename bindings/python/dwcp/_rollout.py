"""Staged rollouts on a live cluster."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ._duration import Seconds
from ._records import RolloutStatus
from ._replication import _body, _deadline
from .errors import TimedOut, Unreachable

_POLL_S = 0.5


def _names(names: str | Iterable[str] | None) -> list[str] | None:
    if names is None:
        return None
    return [names] if isinstance(names, str) else list(names)


class Rollout:
    """:attr:`Cluster.rollout`. Every method returns a :class:`RolloutStatus`."""

    def __init__(self, ask: Callable[[str, str, Mapping[str, Any] | None], Any]) -> None:
        self._ask = ask

    def start(self, hook: str, *, stages: str | Iterable[int] = (10, 50, 100), rollback_hook: str | None = None,
              hosts: str | Iterable[str] | None = None, dry_run: bool = False, **options: Any) -> RolloutStatus:
        """Starts a rollout, as `dwcp rollout --detach`. The `reason` of a dry run says why it could not start.

        :param options: `check`, `wait_for`, `at_once`, `soak_s`, `timeout_s`, `window` (UTC unless it has an offset),
            `trial_guest`, `max_slowdown_percent`, `allow_degraded`, and `migration`, a dict of migration options.
        """
        body = _body(hook=hook, stages=stages if isinstance(stages, str) else ",".join(map(str, stages)),
                     rollback_hook=rollback_hook, hosts=_names(hosts), dry_run=dry_run, **options)
        return RolloutStatus(self._ask("POST", "/v1/rollout", body))

    def status(self) -> RolloutStatus:
        """The current or most recent rollout."""
        return RolloutStatus(self._ask("GET", "/v1/rollout", None))

    def wait(self, *, timeout: Seconds | None = None) -> RolloutStatus:
        """Waits until the rollout pauses or ends, also while the connected agent restarts. Check the result's `state`.

        :param timeout: seconds until TimedOut is raised; the rollout continues.
        """
        deadline = _deadline(timeout)
        while True:
            try:
                status = self.status()
                if (seen := status["state"]) not in ("running", "rolling_back"):
                    return status
            except (Unreachable, TimedOut) as error:
                seen = str(error)
            if time.monotonic() > deadline:
                raise TimedOut(f"the rollout has not ended yet: {seen}")
            time.sleep(_POLL_S)

    def pause(self) -> RolloutStatus:
        """Stops draining, and starts no more hooks."""
        return self._act("pause")

    def resume(self, *, skip: str | Iterable[str] | None = None, allow_degraded: bool = False) -> RolloutStatus:
        """Continues the rollout or rollback, and leaves the hosts in `skip` as they are."""
        return self._act("resume", skip=_names(skip), allow_degraded=allow_degraded)

    def roll_back(self, hook: str | None = None) -> RolloutStatus:
        """Starts to run `hook`, or the rollout's rollback hook, on all changed hosts."""
        return self._act("roll_back", rollback_hook=hook)

    def cancel(self) -> RolloutStatus:
        """Ends the rollout, and leaves all hosts as they are."""
        return self._act("cancel")

    def finalize(self) -> RolloutStatus:
        """Rules out a rollback, and enables the release's stored formats."""
        return self._act("finalize")

    def _act(self, action: str, **options: object) -> RolloutStatus:
        return RolloutStatus(self._ask("POST", "/v1/rollout/actions", _body(action=action, **options)))
