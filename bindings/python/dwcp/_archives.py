"""Recovery points in object storage."""

from __future__ import annotations

import time
import urllib.parse
from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any

from ._duration import Seconds
from ._replication import _POLL_S, _STALL_S, RecoveryFailed, _body, _deadline, _is_in_sync, _sync
from .errors import ClusterError, TimedOut


def _target(guest: str) -> str:
    return f"/v1/guests/{urllib.parse.quote(guest, safe='')}/archive"


def _pause(deadline: float, status: Mapping[str, Any]) -> None:
    if time.monotonic() > deadline:
        raise TimedOut(f"no result for {status['guest']!r} yet; its state is {status['state']}")
    time.sleep(_POLL_S)


class Archives:
    """:attr:`Cluster.archives`. A `url` names a bucket of the agent's configuration; results are the API's objects.

    A `timeout`, in seconds, ends only the wait, with TimedOut. A failed job raises RecoveryFailed.
    """

    def __init__(self, ask: Callable[[str, str, Mapping[str, Any] | None], Any]) -> None:
        self._ask = ask

    def start(self, guest: str, url: str | None = None, *, rpo_s: Seconds | None = None, keep_s: Seconds | None = None,
              quiesce: bool | None = None, wait: bool = False, timeout: Seconds | None = None) -> dict[str, Any]:
        """Replicates a guest to a bucket, or changes the given settings. `wait` waits for a recovery point."""
        status = dict(self._ask("PUT", _target(guest), _body(to=url, rpo_s=rpo_s, keep_s=keep_s, quiesce=quiesce)))
        deadline, healthy_at = _deadline(timeout), time.monotonic()
        while wait and not _is_in_sync(status):
            if status["state"] in ("syncing", "paused"):
                healthy_at = time.monotonic()
            if time.monotonic() - healthy_at > _STALL_S:
                raise ClusterError(f"{status['guest']} does not replicate: {status['problem'] or status['state']}")
            _pause(deadline, status)
            status = self.status(status["uuid"])
        return status

    def sync(self, guest: str, *, timeout: Seconds | None = None) -> dict[str, Any]:
        """Makes a recovery point now, and waits for it. Raises ClusterError if replication fails for 30 s."""
        return _sync(self._ask, guest, {"bucket": True}, timeout)

    def status(self, guest: str) -> dict[str, Any]:
        """The settings, `state`, `lag_s`, `stored_bytes` and recovery `points`."""
        return dict(self._ask("GET", _target(guest), None))

    def all(self) -> list[dict[str, Any]]:
        """The status of every guest that is replicated to a bucket, without its points."""
        return list(self._ask("GET", "/v1/archives", None)["archives"])

    def stop(self, guest: str) -> dict[str, Any]:
        """Stops replication. The recovery points stay in the bucket."""
        return dict(self._ask("DELETE", _target(guest), None))

    def contents(self, url: str, guest: str | None = None, *, host: str | None = None) -> list[dict[str, Any]]:
        """The guests in a bucket; for a named guest, with its recovery `points`."""
        query = urllib.parse.urlencode(_body(url=url, guest=guest, host=host), quote_via=urllib.parse.quote)
        return list(self._ask("GET", f"/v1/bucket?{query}", None)["guests"])

    def restore(self, url: str, guest: str | None = None, *, host: str | None = None,
                point: datetime | str | None = None, start: bool = False, confirm_lost: bool = False,
                timeout: Seconds | None = None, sequence: int | None = None) -> dict[str, Any]:
        """Downloads and defines a guest, as `dwcp restore`. Repeat an interrupted call to resume it.

        :param confirm_lost: confirms that the original is off. `start` needs it.
        :param sequence: selects a point by its number instead of its time.
        """
        return self._run(timeout, url=url, guest=guest, host=host, point=point, start=start, confirm_lost=confirm_lost,
                         sequence=sequence)

    def drill(self, url: str, guest: str | None = None, *, host: str | None = None, point: datetime | str | None = None,
              check: str | None = None, timeout_s: Seconds = 300, timeout: Seconds | None = None,
              sequence: int | None = None) -> dict[str, Any]:
        """Downloads a point, boots it in isolation, and gives the hook `check` `timeout_s` to pass."""
        return self._run(timeout, action="drill", url=url, guest=guest, host=host, point=point, check=check,
                         timeout_s=timeout_s, sequence=sequence)

    def verify(self, url: str, guest: str | None = None, *, host: str | None = None,
               point: datetime | str | None = None, timeout: Seconds | None = None,
               sequence: int | None = None) -> dict[str, Any]:
        """Downloads and authenticates a point. On the guest's own host, damage also starts a full upload."""
        return self._run(timeout, action="verify", url=url, guest=guest, host=host, point=point, sequence=sequence)

    def discard(self, url: str, guest: str | None = None, *, host: str | None = None) -> dict[str, Any]:
        """Cancels a restore or drill, and deletes its downloads."""
        return self._run(None, action="discard", url=url, guest=guest, host=host)

    def check(self, url: str, guest: str | None = None, *, host: str | None = None, quick: bool = False,
              timeout: Seconds | None = None) -> dict[str, Any]:
        """Downloads and authenticates all recovery points, of one guest or of all, as `dwcp archive check`.

        :param quick: only looks for missing and truncated objects.
        :raises RecoveryFailed: if a point is damaged. Its `guests` are the reports of all guests.
        """
        return self._maintain(timeout, action="check", url=url, guest=guest, host=host, quick=quick)

    def prune(self, url: str, guest: str | None = None, *, host: str | None = None, keep_s: Seconds | None = None,
              delete_unreadable: bool = False, dry_run: bool = False, timeout: Seconds | None = None) -> dict[str, Any]:
        """Deletes unused data, and the points that are `keep_s` older than the newest, as `dwcp archive prune`."""
        return self._maintain(timeout, action="prune", url=url, guest=guest, host=host, keep_s=keep_s,
                              delete_unreadable=delete_unreadable, dry_run=dry_run)

    def _maintain(self, timeout: Seconds | None, **fields: object) -> dict[str, Any]:
        job, deadline = self._ask("POST", "/v1/bucket/maintenance", _body(**fields)), _deadline(timeout)
        while job["state"] == "running":
            _pause(deadline, {"guest": job["url"], "state": job["state"]})
            job = self._ask("GET", f"/v1/bucket/maintenance/{urllib.parse.quote(job['id'], safe='')}", None)
        if job["state"] == "failed":
            problems = [f"{one['guest']}: {one['problem'] or one['damaged'][0]['problem']}"
                        for one in job["guests"] if one["problem"] or one["damaged"]]
            error = RecoveryFailed(job["detail"] or "; ".join(problems))
            error.guests = job["guests"]
            raise error
        return dict(job)

    def _run(self, timeout: Seconds | None, **fields: object) -> dict[str, Any]:
        job, deadline = self._ask("POST", "/v1/recoveries", _body(**fields)), _deadline(timeout)
        while job["state"] not in ("succeeded", "failed"):
            _pause(deadline, job)
            job = self._ask("GET", f"/v1/recoveries/{urllib.parse.quote(job['id'], safe='')}", None)
        if job["state"] == "failed":
            error = RecoveryFailed(f"{job['guest']}: {job['detail']}")
            error.guests = [job]
            raise error
        return dict(job)
