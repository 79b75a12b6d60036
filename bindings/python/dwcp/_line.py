"""A line to the cluster's API: questions one after the other over a kept connection, to whichever agent answers."""

from __future__ import annotations

import json
import os
import ssl
from collections.abc import Awaitable, Mapping
from typing import Any, TypeVar

from ._agents import Agents, check_peer, said_by
from ._duration import with_seconds
from ._http import Connection, Head, NoHttp
from ._printable import printable
from ._request_options import first_attempt_headers
from ._world import Place, World
from .errors import ClusterError, Error, Unreachable, refusal

T = TypeVar("T")

CONNECT_S = 10.0
# An agent that passes a question on waits itself for the other one.
ANSWER_S = 30.0
# Another host than the one that was named gets less patience: there may be many.
OTHERS_CONNECT_S = 3.0
_SHOWN_MAX = 3
_RETRY_PAUSES_S = (0.1, 0.2, 0.4, 0.8, 1.6, 2.0, 2.0, 2.0, 2.0)
# These are about the agent that receives them, so another agent must not get a retry.
_LOCAL_TARGETS = ("/v1/registry/", "/v1/pki/rotation")


class Line:
    """For one caller at a time. `world` says whether it blocks or suspends."""

    def __init__(self, agents: Agents, world: World) -> None:
        self.agents = agents
        self.world = world
        self.place: Place | None = None
        """Whom it is connected to."""
        self._connection: Connection | None = None
        self._process = os.getpid()

    async def get(self, target: str) -> Any:
        """What a GET answers."""
        return await self.ask("GET", target)

    async def ask(self, method: str, target: str, body: Mapping[str, Any] | None = None) -> Any:
        """The answer's JSON. Raises ClusterError with the agent's words, Unreachable where none comes."""
        head, content = await self._exchange(method, target, body)
        if "idempotency-keys" in head.headers.get("dwcp-features", ""):
            self.agents.idempotent = True
        try:
            answer = json.loads(content) if content else None
        except ValueError:
            if head.status < 400:
                raise ClusterError(f"{self.place}: the response to {method} {target} is not JSON", head.status) from None
            answer = None
        if head.status >= 400:
            raise refusal(head.status, answer)
        return answer

    async def _exchange(self, method: str, target: str, body: Mapping[str, Any] | None) -> tuple[Head, bytes]:
        headers = {"Accept": "application/json"}
        pauses: list[float] = []
        if method != "GET":
            headers |= first_attempt_headers(method, target)
            if self.agents.idempotent and not target.startswith(_LOCAL_TARGETS):
                await self.connect()  # without any agent, fail at once
                pauses = list(_RETRY_PAUSES_S)
        while True:
            try:
                head = await self.begin(method, target, body, headers)
                content = await self._guarded(self._rest())
                if not pauses or "retry-after" not in head.headers:
                    return head, content
            except Unreachable:
                if not pauses:
                    raise
                self.agents.failed(self.place)
            headers.pop("Dwcp-Attempt", None)
            await self.world.sleep(pauses.pop(0))

    async def begin(
        self, method: str, target: str, body: Mapping[str, Any] | None, headers: Mapping[str, str]
    ) -> Head:
        """The head of the answer. Its body is to be read next."""
        content = None if body is None else json.dumps(with_seconds(body)).encode()
        if method != "GET" and self._connection is not None and not self._connection.fresh:
            self.close()  # what changes something is asked once, so on a connection that is certainly there
        while True:
            connection = await self.connect()
            once_more = not connection.fresh  # the agent may have closed it meanwhile
            given = {"Host": "dwcp" if self.place is None or self.place.socket else str(self.place), **headers}
            try:
                return await self._guarded(connection.ask(method, target, given, content, ANSWER_S))
            except Unreachable as error:
                if not once_more or isinstance(error.__context__, TimeoutError):
                    raise

    async def part(self, wait_s: float) -> bytes:
        """What comes next of the answer's body; nothing at its end."""
        assert self._connection is not None
        return await self._guarded(self._connection.part(wait_s))

    async def _rest(self) -> bytes:
        assert self._connection is not None
        return await self._connection.rest(ANSWER_S)

    async def _guarded(self, coroutine: Awaitable[T]) -> T:
        # However it ends before its end: what is left of the answer is nobody's, so the connection goes.
        try:
            return await coroutine
        except (OSError, NoHttp) as error:
            self.close()
            raise Unreachable(self._broken(error)) from None
        except BaseException:
            self.close()
            raise

    def _broken(self, error: OSError | NoHttp) -> str:
        if isinstance(error, NoHttp):
            if error.begun.startswith(b'{"dwcp"'):
                return f"{self.place}: the agent supports only the control protocol; upgrade it to use the API"
            return f"{self.place}: {error}" + (f": {printable(error.begun.decode('latin-1'))}" if error.begun else "")
        if isinstance(error, ssl.SSLError) and "ALERT" in (error.reason or ""):
            return f"{self.place}: the agent refuses our certificate: {said_by(error)}"
        if isinstance(error, TimeoutError):
            return f"{self.place}: the agent does not answer"
        return f"{self.place}: the connection broke: {said_by(error)}"

    async def connect(self) -> Connection:
        """The connection for the next question: the kept one, or another to the first agent that answers."""
        if self._connection is not None:
            # After a fork it is the other process's.
            if (self._connection.kept or self._connection.fresh) and self._process == os.getpid():
                return self._connection
            self.close()
        tried = []
        for number, place in enumerate(self.agents.places()):
            try:
                connection = await self._connect_to(place, OTHERS_CONNECT_S if number else CONNECT_S)
                self.agents.answered(place)
                return connection
            except Unreachable as error:
                tried.append(error.detail)
        more = f"; and {len(tried) - _SHOWN_MAX} more" if len(tried) > _SHOWN_MAX else ""
        raise Unreachable("; ".join(tried[:_SHOWN_MAX]) + more)

    async def _connect_to(self, place: Place, wait_s: float) -> Connection:
        try:
            stream = await self.world.open(place, self.agents.tls, wait_s)
        except OSError as error:
            raise Unreachable(_not_connected(place, error)) from None
        try:
            check_peer(stream, place, self.agents.cluster, by_name=place == self.agents.first)
        except Error:
            stream.close()
            raise
        self.place, self._process = place, os.getpid()
        self._connection = Connection(stream)
        return self._connection

    def close(self) -> None:
        """Hangs up; the next question connects again."""
        if self._connection is not None:
            self._connection.close()
            self._connection = None


def _not_connected(place: Place, error: OSError) -> str:
    if isinstance(error, TimeoutError):
        return f"{place}: no agent answers"
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"{place}: the agent's certificate is not signed by a trusted CA: {error.verify_message}"
    if isinstance(error, ssl.SSLError) and "NO_APPLICATION_PROTOCOL" in (error.reason or ""):
        return f"{place}: the agent has no API; upgrade it"
    if isinstance(error, ssl.SSLError):
        return f"{place}: TLS handshake failed: {said_by(error)}"
    text = f"no agent answers at {place}: {said_by(error)}"
    if isinstance(error, PermissionError):
        return text + "; members of the socket's group may use it (control.group of the agent's configuration)"
    if place.socket:
        return text + "; start one with 'dwcp agent --config FILE', or pass socket= or a remote host's name"
    return text
