"""What happens in a cluster, as server-sent events (HTML Standard, section 9.2): a connection that breaks is followed by another, which
goes on where the former stopped."""

from __future__ import annotations

import json
import random
from collections.abc import AsyncIterator, Iterator
from typing import Any, NamedTuple

from ._agents import Agents
from ._http import BODY_MAX
from ._line import Line
from ._printable import printable
from ._world import BLOCKING, LOOP, Place, World, run
from .errors import ClusterError, Unreachable, refusal

# An agent says something every 15 s.
SILENCE_S = 45.0
PAUSE_LEAST_S, PAUSE_MOST_S = 0.25, 10.0


class Event(NamedTuple):
    """A change in a cluster."""

    kind: str
    """"host", "guest", "path", "migration", "plan" or "replication"; "gone"; "snapshot" (full state) first and after too many
    missed events."""
    data: dict[str, Any]
    """The complete new API object; for a removed object, its `kind` and `key`."""

    def __str__(self) -> str:
        return printable(self._words())

    def _words(self) -> str:
        if self.kind == "snapshot":
            return "snapshot: " + ", ".join(f"{len(v)} {k}" for k, v in self.data.items() if isinstance(v, list))
        if self.kind == "gone":
            return f"gone: {self.data.get('kind')} {self.data.get('key')}"
        name = self.data.get("name") or self.data.get("guest") or self.data.get("id") or ""
        if self.kind == "path":
            name = f"{self.data.get('from')} → {self.data.get('to')}"
        state = self.data.get("outcome") or self.data.get("state") or self.data.get("mode") or ""
        return f"{self.kind}: {name} {state}".rstrip()


class Parser:
    """Takes a stream of events apart."""

    def __init__(self, last_id: str = "") -> None:
        self.last_id = last_id
        """What a client that comes back says."""
        self._rest = bytearray()
        self._looked = 0
        self._id, self._kind = last_id, ""
        self._data: list[bytes] = []

    def feed(self, content: bytes) -> Iterator[Event]:
        """The events that these bytes complete."""
        self._rest += content
        while (end := self._rest.find(b"\n", self._looked)) >= 0:
            line = bytes(self._rest[:end]).removesuffix(b"\r")
            del self._rest[: end + 1]
            self._looked = 0
            if line:
                self._field(line)
            elif (event := self._complete()) is not None:
                yield event
        self._looked = len(self._rest)
        if self._looked > BODY_MAX:
            raise ClusterError(f"an event is longer than {BODY_MAX} bytes")

    def _field(self, line: bytes) -> None:
        name, _, value = line.partition(b":")
        value = value.removeprefix(b" ")
        if name == b"data":
            self._data.append(value)
        elif name == b"event":
            self._kind = value.decode("utf-8", "replace")
        elif name == b"id":
            self._id = value.decode("utf-8", "replace")

    def _complete(self) -> Event | None:
        self.last_id = self._id
        kind, data = self._kind or "message", b"\n".join(self._data)
        self._kind, self._data = "", []
        if not data:
            return None
        try:
            content = json.loads(data)
        except ValueError:
            raise ClusterError(f"the agent sent an event '{kind}' that is not JSON") from None
        return Event(kind, content) if isinstance(content, dict) else None


class Feed:
    """One listener's events."""

    def __init__(self, agents: Agents, world: World) -> None:
        self._line = Line(agents, world)
        self._parser = Parser()
        self._from: Place | None = None
        self._ready: list[Event] = []
        self._listening = False
        self._pause_s = PAUSE_LEAST_S

    async def next(self) -> Event:
        """Waits for it, and for an agent where none answers any more. Raises Unreachable only where none did from the beginning."""
        while not self._ready:
            try:
                if not self._listening:
                    await self._listen()
                part = await self._line.part(SILENCE_S)
                self._ready = list(self._parser.feed(part))
                self._listening = bool(part)
            except Unreachable:
                self._listening = False
                if self._from is None:
                    raise
            if not self._listening and not self._ready:
                await self._line.world.sleep(self._pause_s * random.uniform(0.5, 1.0))
                self._pause_s = min(2 * self._pause_s, PAUSE_MOST_S)
        self._pause_s = PAUSE_LEAST_S
        event = self._ready.pop(0)
        if event.kind == "snapshot":
            self._line.agents.learn(event.data.get("hosts") or ())
        return event

    async def _listen(self) -> None:
        self._line.close()
        await self._line.connect()
        headers = {"Accept": "text/event-stream", "Cache-Control": "no-store"}
        # What one agent counted means nothing to another, which then begins with everything. Half an event is nothing.
        self._parser = Parser(self._parser.last_id if self._from == self._line.place else "")
        if self._parser.last_id:
            headers["Last-Event-ID"] = self._parser.last_id
        head = await self._line.begin("GET", "/v1/events", None, headers)
        if head.status != 200:
            content = await self._line.part(SILENCE_S)
            self._line.close()
            raise refusal(head.status, _json_or_none(content))
        self._from = self._line.place
        self._listening = True

    def close(self) -> None:
        """Listens no more."""
        self._listening = False
        self._line.close()


def _json_or_none(content: bytes) -> Any:
    try:
        return json.loads(content)
    except ValueError:
        return None


class Events:
    """A cluster's endless event stream: `for event in cluster.events()`, or `async for`. Starts with a snapshot."""

    def __init__(self, agents: Agents) -> None:
        self._agents = agents

    def __iter__(self) -> Iterator[Event]:
        feed = Feed(self._agents, BLOCKING)
        try:
            while True:
                yield run(feed.next())
        finally:
            feed.close()

    async def __aiter__(self) -> AsyncIterator[Event]:
        feed = Feed(self._agents, LOOP)
        try:
            while True:
                yield await feed.next()
        finally:
            feed.close()
