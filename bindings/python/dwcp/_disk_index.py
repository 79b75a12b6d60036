"""The index of a guest's shared disks on the destination of its migration."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from typing import Any

from ._world import World
from .errors import Conflict

_POLL_S = 0.5


async def build_index(ask: Callable[[str], Awaitable[Mapping[str, Any]]], world: World) -> None:
    """Returns when the index is ready. `ask` requests its route with an HTTP method."""
    index = await ask("POST")
    while index["state"] == "building":
        await world.sleep(_POLL_S)
        index = await ask("GET")
    if index["state"] != "ready":
        problem = index["problem"] or f"host '{index['to']}' has stopped indexing, as after a restart; retry"
        raise Conflict(f"the disks of '{index['guest']}' were not indexed: {problem}")
