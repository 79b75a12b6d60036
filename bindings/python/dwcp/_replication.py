"""Replication, failover and drills of a live cluster."""

from __future__ import annotations

import contextlib
import time
import urllib.parse
from collections.abc import Callable, Iterator, Mapping
from datetime import datetime, timezone
from typing import Any

from ._duration import Seconds, in_seconds
from ._records import Drill, Drills
from .errors import ClusterError, Conflict, TimedOut

_POLL_S = 0.25
_STALL_S = 30  # agents retry, so a brief error does not end a wait
_DRILL_SETUP_S = 300


class RecoveryFailed(ClusterError):
    """A failover or drill failed for at least one guest."""

    guests: list[dict[str, Any]]
    """The results of all guests of the request."""


def _target(guest: str) -> str:
    return f"/v1/guests/{urllib.parse.quote(guest, safe='')}/replication"


def _body(**fields: object) -> dict[str, object]:
    return {name: value.astimezone(timezone.utc).isoformat() if isinstance(value, datetime) else value
            for name, value in fields.items() if value is not None}


def _deadline(timeout: Seconds | None) -> float:
    return float("inf") if timeout is None else time.monotonic() + in_seconds(timeout)


def _is_in_sync(status: Mapping[str, Any]) -> bool:
    return bool(status["state"] == "replicating" or (status["state"] == "guest_off" and not status["problem"]))


def _sync(ask: Callable[[str, str, Mapping[str, Any] | None], Any], guest: str, body: Mapping[str, Any],
          timeout: Seconds | None) -> dict[str, Any]:
    deadline = _deadline(timeout)
    sync = dict(ask("POST", f"/v1/guests/{urllib.parse.quote(guest, safe='')}/syncs", body))
    while sync["state"] == "running":
        if time.monotonic() > deadline:
            raise TimedOut(f"{sync['guest']} has no new recovery point yet")
        time.sleep(_POLL_S)
        sync = dict(ask("GET", f"/v1/guests/{sync['uuid']}/syncs/{sync['id']}", None))
    if sync["state"] != "succeeded":
        raise ClusterError(f"{sync['guest']} has no new recovery point: {sync['problem']}")
    return sync


def _is_final(entry: dict[str, Any], status: Mapping[str, Any]) -> bool:
    """Updates a guest's entry of a failover or drill from its replication."""
    if drill := entry.get("drill"):
        drill.update(next((one for one in status["drills"] if one["id"] == drill["id"]), {}))
        entry["error"] = f"the drill failed: {drill['detail']}" if drill["state"] == "failed" else ""
        return bool(drill["state"] != "running")
    has_succeeded = not entry.get("job")
    for job in status.get("jobs", ()):
        if job["id"] == entry.get("job"):
            entry.update(point=job["point"], error=job["error"])
            if job["state"] == "failed":
                return True
            has_succeeded = job["state"] == "succeeded"
    if has_succeeded and status["from"] == entry["to"] and status["state"] != "failing_over":
        entry["kept_point_count"] = status.get("kept_point_count", 0)
        entry["error"] = status["hook_error"] and f"it runs on {entry['to']}, but {status['hook_error']}"
        return True
    entry["error"] = status["obstacle"] if status["state"] == "failing_over" else ""
    return bool(entry["error"])


class Replication:
    """:attr:`Cluster.replication`. Guests are given by name or UUID, and results are the HTTP API's objects.

    A `timeout`, in seconds, ends only the wait, with TimedOut.
    """

    def __init__(self, ask: Callable[[str, str, Mapping[str, Any] | None], Any]) -> None:
        self._ask = ask

    def start(self, guest: str, to: str | None = None, *, rpo_s: Seconds | None = None, keep_s: Seconds | None = None,
              keep_space_bytes: int | None = None, quiesce: bool | None = None, max_data_loss_s: Seconds | None = None,
              start_order: int | None = None, hook: str | None = None, wait: bool = False,
              timeout: Seconds | None = None) -> dict[str, Any]:
        """Replicates a guest to a host or site, or changes the given settings, as `dwcp replicate`."""
        body = _body(to=to, rpo_s=rpo_s, keep_s=keep_s, keep_space_bytes=keep_space_bytes, quiesce=quiesce,
                     max_data_loss_s=max_data_loss_s, start_order=start_order, hook=hook)
        status = dict(self._ask("PUT", _target(guest), body))
        return self.wait(status["uuid"], timeout=timeout) if wait else status

    def status(self, guest: str) -> dict[str, Any]:
        """The settings, `state`, `lag_s`, recovery `points`, `drills` and `preserved` disks."""
        return dict(self._ask("GET", _target(guest), None))

    def wait(self, guest: str, *, timeout: Seconds | None = None) -> dict[str, Any]:
        """Waits until the replica is in sync. Raises ClusterError if replication fails for 30 s."""
        healthy_at, compared_max, is_retrying = time.monotonic(), 0, False
        for status in self._poll(guest, _deadline(timeout)):
            if _is_in_sync(status) and status["point_count"] and not (
                    status["verifying"] or status.get("damaged_bytes")):
                break
            # A retry shows as syncing, even if it fails at the same place.
            is_retrying = status["state"] == "failing" or (
                is_retrying and status["state"] == "syncing" and status["compared_bytes"] <= compared_max)
            compared_max = max(compared_max, status["compared_bytes"])
            is_active = status["state"] in ("syncing", "replicating", "paused")
            if is_active and not is_retrying:
                healthy_at = time.monotonic()
            if not is_active and time.monotonic() - healthy_at > _STALL_S:
                raise ClusterError(f"{status['guest']} does not replicate: {status['problem'] or status['state']}")
        return status

    def sync(self, guest: str, *, timeout: Seconds | None = None) -> dict[str, Any]:
        """Makes a recovery point now, and waits for it. Raises ClusterError if replication fails for 30 s."""
        return _sync(self._ask, guest, {}, timeout)

    def verify(self, guest: str, *, timeout: Seconds | None = None) -> int:
        """Compares the replica with the guest's disks. Returns the number of damaged bytes that were repaired."""
        self._ask("POST", _target(guest) + "/verify", None)
        repaired = self.wait(guest, timeout=timeout)["repaired_bytes"]
        if repaired is None:
            raise ClusterError("a migration or an agent restart interrupted the verification; run it again")
        return int(repaired)

    def scrub(self, guest: str, *, timeout: Seconds | None = None) -> dict[str, Any]:
        """Checks the replica against its digests, and returns the status. A repair of `damaged_bytes` follows."""
        self._ask("POST", _target(guest) + "/scrub", None)
        return next(status for status in self._poll(guest, _deadline(timeout)) if not status["checking"])

    def commit(self, guest: str) -> dict[str, Any]:
        """Deletes the recovery points that were kept after a failover, which then cannot be undone."""
        return dict(self._ask("POST", _target(guest) + "/commit", None))

    def stop(self, guest: str, *, force: bool = False) -> dict[str, Any]:
        """Stops replication and deletes the replica; with `force`, even if it may be the only copy."""
        return dict(self._ask("DELETE", _target(guest) + ("?force" if force else ""), None))

    def discard(self, guest: str) -> dict[str, Any]:
        """Deletes the disks that were preserved after a failover."""
        return dict(self._ask("POST", _target(guest) + "/discard", None))

    def failover(self, guest: str | None = None, *, site: str | None = None, point: datetime | str | None = None,
                 confirm_lost: bool = False, wait: bool = True, timeout: Seconds | None = 300,
                 sequence: int | None = None, accept_damage: bool = False,
                 no_undo: bool = False, power_off: bool = False) -> list[dict[str, Any]]:
        """Starts a guest, or those of a site, from their replicas. Raises RecoveryFailed.

        :param point: use the newest recovery point at or before this time. A naive datetime is local time.
        :param confirm_lost: confirms that the guests' hosts are powered off. If one is not, its guests run twice.
        :param sequence: instead of `point`, the number of a recovery point.
        :param accept_damage: start the guest even if its replica is damaged.
        :param no_undo: do not keep the other recovery points, which saves a copy of the images.
        :param power_off: for an undo, power the running guest off first.
        """
        body = _body(guest=guest, site=site, point=point, confirm_lost=confirm_lost, sequence=sequence,
                     accept_damage=accept_damage or None, no_undo=no_undo or None, power_off=power_off or None)
        if guest and wait and point is None and sequence is None and not confirm_lost:
            with contextlib.suppress(Conflict):
                return self._recover("/v1/failovers", body, wait, timeout)
            with contextlib.suppress(ClusterError):  # the agent explains it below
                _sync(self._ask, guest, {"last": True}, timeout)
        return self._recover("/v1/failovers", body, wait, timeout)

    def drill(self, guest: str | None = None, *, site: str | None = None, point: datetime | str | None = None,
              check: str | None = None, timeout_s: Seconds = 300, wait: bool = True,
              sequence: int | None = None) -> Drills:
        """Boots replicas in isolation, and gives the hook `check` `timeout_s` to pass. Raises RecoveryFailed."""
        body = _body(guest=guest, site=site, point=point, check=check, timeout_s=timeout_s, sequence=sequence)
        return Drills(map(Drill, self._recover("/v1/drills", body, wait, in_seconds(timeout_s) + _DRILL_SETUP_S)))

    def _recover(self, target: str, body: Mapping[str, Any], wait: bool,
                 timeout: Seconds | None) -> list[dict[str, Any]]:
        entries, deadline = list(self._ask("POST", target, body)["guests"]), _deadline(timeout)
        for entry in entries:
            for status in self._poll(entry["uuid"], deadline) if wait and not entry["error"] else ():
                if _is_final(entry, status):
                    break
        if failed := [f"{entry['guest']}: {entry['error']}" for entry in entries if entry["error"]]:
            error = RecoveryFailed("; ".join(failed))
            error.guests = entries
            raise error
        return entries

    def _poll(self, guest: str, deadline: float) -> Iterator[dict[str, Any]]:
        while True:
            status = self.status(guest)
            yield status
            if time.monotonic() > deadline:
                raise TimedOut(f"no result for {status['guest']!r} yet; its state is {status['state']}")
            time.sleep(_POLL_S)
