"""The index of a guest's shared disks on the destination of its migration."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from typing import Any

from ._world import World
from .errors import Conflict, Unreachable

_POLL_S = 0.5
_MISSED_POLLS_MAX = 10  # in a row; indexing keeps the destination busy


async def build_index(ask: Callable[[str], Awaitable[Mapping[str, Any]]], world: World) -> None:
    """Returns when the index is ready. `ask` requests its route with an HTTP method."""
    index, missed = await ask("POST"), 0
    while index["state"] == "building":
        await world.sleep(_POLL_S)
        try:
            index, missed = await ask("GET"), 0
        except Unreachable:
            missed += 1
            if missed > _MISSED_POLLS_MAX:
                raise
    if index["state"] != "ready":
        problem = index["problem"] or f"host '{index['to']}' has stopped indexing, as after a restart; retry"
        raise Conflict(f"the disks of '{index['guest']}' were not indexed: {problem}")
