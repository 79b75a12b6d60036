"""The content cache of a live host."""

from __future__ import annotations

import os
import time
import urllib.parse
from collections.abc import Callable, Mapping
from typing import Any

from ._duration import Seconds, in_seconds
from .errors import ClusterError, TimedOut

_POLL_S = 0.25


class Cache:
    """One host's content cache, from `Cluster.cache()`. Each method returns the cache's status."""

    def __init__(self, ask: Callable[[str, str, Mapping[str, Any] | None], Any], host: str | None) -> None:
        self._ask = ask
        self._query = "" if host is None else "?host=" + urllib.parse.quote(host, safe="")

    def status(self) -> dict[str, Any]:
        """capacity_bytes, stored_bytes, hit_bytes, miss_bytes, domains, warming, ..."""
        return dict(self._ask("GET", "/v1/cache" + self._query, None))

    def warm(self, image: str | os.PathLike[str], *, sender: str | None = None, wait: bool = True,
             timeout: Seconds | None = None) -> dict[str, Any]:
        """Adds the blocks of an image on the cache's host. Raises ClusterError if that fails.

        :param sender: a host of the trust domain that gets the blocks; by default the cache's host.
        """
        body = {"image": os.fspath(image), **({} if sender is None else {"sender": sender})}
        status = dict(self._ask("POST", "/v1/cache/warm" + self._query, body))
        job, began = status["warming"]["id"], time.monotonic()
        while wait and status["warming"]["state"] == "running":
            if timeout is not None and time.monotonic() - began > in_seconds(timeout):
                raise TimedOut(f"the agent is still reading {body['image']!r}")
            time.sleep(_POLL_S)
            status = self.status()
            if not status["warming"] or status["warming"]["id"] != job:
                raise ClusterError("an agent restart or another request replaced the result; warm the cache again")
        if status["warming"]["state"] == "failed":
            raise ClusterError(f"{body['image']}: {status['warming']['error']}")
        return status

    def clear(self, domain: str | None = None) -> dict[str, Any]:
        """Deletes the cached blocks, or only those of one trust domain."""
        return dict(self._ask("POST", "/v1/cache/clear" + self._query, {} if domain is None else {"domain": domain}))
