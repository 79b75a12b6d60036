"""A model of paths in Python, which simulations ask when they forecast a migration."""

from __future__ import annotations

import contextlib
import json
import math
import numbers
import socketserver
import tempfile
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from ._forecast import Range


class PathSample(NamedTuple):
    """A host's measurement of a path at a point in virtual time."""

    time_s: float
    rate_bps: float
    rate_is_least: bool
    """The path was not saturated, so the rate is a lower bound."""
    rtt_s: float
    loss: float


class PathSeen(NamedTuple):
    """A forecaster's input: the path of a migration that is starting."""

    source: str
    destination: str
    time_s: float
    seen: list[PathSample]
    """The oldest first."""
    rate_bps: Range
    """dwcp's own throughput forecast."""


Forecaster = Callable[[PathSeen], float | tuple[float, float, float] | None]


def _answer(forecaster: Forecaster, question: dict[str, Any]) -> dict[str, float] | None:
    ours = Range(**question["rate_bps"])
    seen = [PathSample(**one) for one in question["seen"]]
    said: Any = forecaster(PathSeen(question["source"], question["destination"], question["time_s"], seen, ours))
    if said is None:
        return None
    rates = said
    if isinstance(said, numbers.Real):
        rates = [float(said) * rate / ours.likely for rate in ours]
    with contextlib.suppress(TypeError, ValueError):
        least, likely, most = map(float, rates)
        if 1 <= least <= likely <= most < math.inf:
            return {"least": least, "likely": likely, "most": most}
    raise ValueError(f"the forecaster returned {said!r}; expected bit/s above 0, (least, likely, most) of them, or None")


@contextlib.contextmanager
def serving(forecaster: Forecaster | None) -> Iterator[Path | None]:
    """The socket at which it answers, one question at a time. What it raises ends the run that asked, and is raised here."""
    if forecaster is None:
        yield None
        return
    if not callable(forecaster):
        raise TypeError(f"forecaster={forecaster!r}; expected a function of a dwcp.PathSeen")
    model, alone = forecaster, threading.Lock()
    raised: list[Exception] = []

    class Run(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(ConnectionError):  # a run that was ended says so itself
                for line in self.rfile:
                    try:
                        with alone:
                            answer = _answer(model, json.loads(line))
                    except Exception as error:  # noqa: BLE001
                        raised.append(error)
                        return
                    self.wfile.write(json.dumps(answer).encode() + b"\n")

    with tempfile.TemporaryDirectory(prefix="dwcp-") as folder:
        socket = Path(folder) / "forecaster"
        with socketserver.ThreadingUnixStreamServer(str(socket), Run) as server:
            server.daemon_threads = True
            threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
            try:
                yield socket
            finally:
                server.shutdown()
                if raised:
                    raise raised[0]
