"""HTTP/1.1 as a client speaks it (RFC 9112), over a Stream: one question at a time, and answers that may go on for ever."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from ._world import Stream

HEAD_MAX = 64 * 1024
# Of an answer that is taken whole: a cluster of 1,000 hosts with 50 guests each takes some 15 MiB.
BODY_MAX = 256 * 1024 * 1024
_LINE_MAX = 4096
_BEGINNING = b"HTTP/1."


class NoHttp(Exception):
    """What came is no answer of HTTP/1.1, or ended within one; `begun` is how it began."""

    def __init__(self, message: str, begun: bytes = b"") -> None:
        super().__init__(message)
        self.begun = begun


class Head(NamedTuple):
    """The beginning of an answer."""

    status: int
    headers: Mapping[str, str]
    """By their names in small letters."""


class Connection:
    """Asks over one stream. An answer is read to its end before the next question."""

    def __init__(self, stream: Stream) -> None:
        self.stream = stream
        self.fresh = True
        """Whether no answer has come over it yet."""
        self.kept = False
        """Whether the next question may follow on this connection."""
        self._got = bytearray()
        self._left: int | None = 0
        self._chunked = False
        self._last = True

    async def ask(
        self, method: str, target: str, headers: Mapping[str, str], body: bytes | None, wait_s: float
    ) -> Head:
        """Sends a question, and reads the head of its answer."""
        given = dict(headers)
        if body is not None:
            given |= {"Content-Type": "application/json", "Content-Length": str(len(body))}
        elif method != "GET":
            given["Content-Length"] = "0"
        lines = [f"{method} {target} HTTP/1.1", *(f"{name}: {value}" for name, value in given.items()), "", ""]
        self.kept = False
        await self.stream.write("\r\n".join(lines).encode("latin-1") + (body or b""), wait_s)
        head = await self._head(wait_s)
        self.fresh = False
        return head

    async def _more(self, wait_s: float) -> None:
        got = await self.stream.read(wait_s)
        if not got:
            raise NoHttp("the connection closed during a response", bytes(self._got[:64]))
        self._got += got

    async def _until(self, end: bytes, size_max: int, wait_s: float) -> bytes:
        looked = 0
        while (at := self._got.find(end, looked)) < 0:
            looked = max(0, len(self._got) - len(end) + 1)
            if len(self._got) > size_max:
                raise NoHttp(f"a response header or line is longer than {size_max} bytes", bytes(self._got[:64]))
            await self._more(wait_s)
        taken = bytes(self._got[:at])
        del self._got[: at + len(end)]
        return taken

    async def _head(self, wait_s: float) -> Head:
        while True:
            while len(self._got) < len(_BEGINNING):
                await self._more(wait_s)
            if not self._got.startswith(_BEGINNING):
                raise NoHttp("the response is not HTTP", bytes(self._got[:64]))
            first, *lines = (await self._until(b"\r\n\r\n", HEAD_MAX, wait_s)).decode("latin-1").split("\r\n")
            version, _, rest = first.partition(" ")
            status = rest[:3]
            if not (status.isascii() and status.isdigit()):
                raise NoHttp("the response has no status", first[:64].encode())
            if not status.startswith("1"):  # 100 and its like come before the answer
                break
        headers = {name.strip().lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
        self._chunked = headers.get("transfer-encoding", "").lower() == "chunked"
        length = headers.get("content-length")
        if self._chunked or status in ("204", "304"):
            self._left = 0
        elif length is None:
            self._left = None  # until the connection ends
        elif length.isascii() and length.isdigit():
            self._left = int(length)
        else:
            raise NoHttp(f"invalid response length {length!r}")
        self._last = version != "HTTP/1.1" or headers.get("connection", "").lower() == "close" or self._left is None
        if not self._chunked and self._left == 0:
            self.kept = not self._last
        return Head(int(status), headers)

    async def part(self, wait_s: float) -> bytes:
        """What comes next of the answer's body; nothing at its end."""
        if self._left == 0 and self._chunked:
            size = (await self._until(b"\r\n", _LINE_MAX, wait_s)).partition(b";")[0].strip()
            try:
                self._left = int(size, 16)
            except ValueError:
                raise NoHttp(f"invalid chunk length {size[:20]!r}") from None
            if self._left == 0:
                while await self._until(b"\r\n", _LINE_MAX, wait_s):
                    pass  # what may follow the last part is of no interest
                self._chunked = False
                self.kept = not self._last
        if self._left == 0:
            return b""
        if not self._got:
            got = await self.stream.read(wait_s)
            if not got and self._left is None:
                self._left = 0
                return b""
            if not got:
                raise NoHttp("the connection closed during a response")
            self._got += got
        return await self._take(wait_s)

    async def _take(self, wait_s: float) -> bytes:
        taken = bytes(self._got if self._left is None else self._got[: self._left])
        del self._got[: len(taken)]
        if self._left is not None:
            self._left -= len(taken)
            if self._left == 0 and self._chunked:
                await self._until(b"\r\n", _LINE_MAX, wait_s)
            elif self._left == 0:
                self.kept = not self._last
        return taken

    async def rest(self, wait_s: float) -> bytes:
        """The answer's body."""
        body = bytearray()
        while part := await self.part(wait_s):
            body += part
            if len(body) > BODY_MAX:
                raise NoHttp(f"a response is longer than {BODY_MAX} bytes")
        return bytes(body)

    def close(self) -> None:
        """Nothing more is asked."""
        self.kept = False
        self.stream.close()
