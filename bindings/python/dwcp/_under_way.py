"""What an agent does and a program may follow: one implementation for those that wait and for asyncio."""

from __future__ import annotations

import abc
import functools
import os
from collections.abc import AsyncIterator, Callable, Generator, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from . import _process, _progress
from ._agents import Agents
from ._duration import Seconds, in_seconds
from ._heard import Asked, Heard
from ._line import Line
from ._printable import printable
from ._result import Result
from ._staging_wait import StagingWait
from ._world import BLOCKING, LOOP, World, run
from .errors import Error, TimedOut, Unreachable

if TYPE_CHECKING:
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

Step = TypeVar("Step")

# How often an agent is asked: soon at first, because a small guest moves within a second.
ASK_LEAST_S, ASK_MOST_S = 0.05, 0.5
# Agents start anew, and paths come back. Longer than this nobody waits for an answer.
PATIENCE_S = 60.0


class UnderWay(abc.ABC, Generic[Step]):
    """A migration or a plan, which agents run whether or not a client follows it.

    `for step in it` and `async for` give each step as it comes, `wait()` and `await it` the result. Ctrl-C, a notebook's stop
    button, a closed notebook, a loop that is left and a task that is cancelled only stop following it:
    use `cancel()` to cancel it.
    """

    def __init__(self, agents: Agents, data: Mapping[str, Any], heard: Heard, version: str) -> None:
        self.data: dict[str, Any] = dict(data)
        """The API object at the last update."""
        self._agents, self._heard, self._version = agents, heard, version

    @property
    def id(self) -> str:
        """The cluster-wide id: `cluster.migration(id)` and `cluster.plan(id)` find it again, in other programs too."""
        return str(self.data["id"])

    @property
    def state(self) -> str:
        """The state at the last update."""
        return str(self.data["state"])

    @property
    @abc.abstractmethod
    def ended(self) -> bool:
        """Whether it had ended at the last update."""

    def __iter__(self) -> Iterator[Step]:
        following = _Following(self, BLOCKING)
        try:
            while steps := run(following.next()):
                yield from steps
        finally:
            following.close()

    async def __aiter__(self) -> AsyncIterator[Step]:
        following = _Following(self, LOOP)
        try:
            while steps := await following.next():
                for step in steps:
                    yield step
        finally:
            following.close()

    def wait(
        self, *, timeout: Seconds | None = None, check: bool = False, progress: bool | None = None, plot: bool = False,
        out: str | os.PathLike[str] | None = None,
    ) -> Result:
        """Waits for its end. The result is of the class that simulated runs have, with the same frames and plots.

        :param timeout: seconds; then TimedOut is raised, and the migration continues.
        :param check: raise ThresholdFailed or Aborted where not everything moved. Otherwise inspect the result.
        :param progress: whether to show progress; by default only on a terminal and in a notebook.
        :param plot: whether a notebook shows a live plot.
        :param out: the directory for the result; without it, a temporary one that lives as long as the result.

        Raises Unreachable when no agent has answered for a minute. KeyboardInterrupt does not cancel the migration.
        """
        return run(self._wait(BLOCKING, timeout, check, progress, plot, out))

    async def wait_async(
        self, *, timeout: Seconds | None = None, check: bool = False, progress: bool | None = False, plot: bool = False,
        out: str | os.PathLike[str] | None = None,
    ) -> Result:
        """:meth:`wait` for asyncio. Cancelling the task does not cancel the migration."""
        return await self._wait(LOOP, timeout, check, progress, plot, out)

    def __await__(self) -> Generator[Any, None, Result]:
        return self.wait_async().__await__()

    async def _wait(
        self, world: World, timeout: Seconds | None, check: bool, progress: bool | None, plot: bool,
        out: str | os.PathLike[str] | None,
    ) -> Result:
        if timeout is not None and not in_seconds(timeout) > 0:
            raise ValueError(f"timeout={timeout!r}; expected seconds above 0")
        deadline = None if timeout is None else _process.monotonic() + in_seconds(timeout)
        following = _Following(self, world, deadline)
        picture = _progress.Picture(self.plot) if plot else None
        with _progress.Progress(progress) as shown:
            following.on_silence = shown.show
            try:
                while await following.next():
                    shown.show(self._words())
                    if picture is not None:
                        picture.show()
            except KeyboardInterrupt as interrupt:
                interrupt.add_note(self._left_alone())
                shown.leave(self._left_alone())
                raise
            finally:
                following.close()
        if picture is not None:
            picture.show(last=True)
        result = self.result if out is None else self._result(out)
        return result.check() if check else result

    def _left_alone(self) -> str:
        name = printable(self._asked().name)
        return f"{name} continues in the background; wait() follows it again, cancel() cancels it"

    @functools.cached_property
    def result(self) -> Result:
        """The result. Raises Error while still in progress."""
        if not self.ended:
            raise Error(f"{printable(self._asked().name)} is in progress ({self.state}); wait() returns its result")
        return self._result(None)

    @abc.abstractmethod
    def _result(self, out: str | os.PathLike[str] | None) -> Result: ...

    def plot(self, *, vm: str | None = None, axes: Axes | None = None) -> Figure:
        """The progress so far, as :meth:`Result.plot` draws it. Needs matplotlib."""
        from ._plot import plot_events

        title = f"{self._asked().name}: {self.state}"
        return plot_events(self._heard.events(), None, vm, axes, title, "time (s)")

    def cancel(self) -> None:
        """Cancels it: migrating guests stay on their source hosts. Raises Conflict if it is too late."""
        run(self._cancel(BLOCKING))

    async def cancel_async(self) -> None:
        """:meth:`cancel` for asyncio."""
        await self._cancel(LOOP)

    async def _cancel(self, world: World) -> None:
        line = Line(self._agents, world)
        try:
            self._take(await line.ask("DELETE", self._target()))
        finally:
            line.close()

    def wait_staged(self, *, timeout: Seconds | None = None) -> bool:
        """With `stage=True`: waits until staging has settled. True if a switchover would be quick."""
        return run(self._wait_staged(BLOCKING, timeout))

    async def wait_staged_async(self, *, timeout: Seconds | None = None) -> bool:
        """:meth:`wait_staged` for asyncio."""
        return await self._wait_staged(LOOP, timeout)

    async def _wait_staged(self, world: World, timeout: Seconds | None) -> bool:
        deadline = None if timeout is None else _process.monotonic() + in_seconds(timeout)
        line, wait = Line(self._agents, world), StagingWait()
        try:
            while not self.ended and not wait.is_over(self._staging(), _process.monotonic()):
                if deadline is not None and _process.monotonic() > deadline:
                    raise TimedOut(f"timed out: {self._left_alone()}")
                await world.sleep(ASK_LEAST_S * 4)
                await self._look(line)
        finally:
            line.close()
        return not self.ended and set(self._staging().values()) == {"ready"}

    def switchover(self, *, in_s: Seconds = 0, at: str | None = None) -> None:
        """With `stage=True`: requests the switchover: now, after a delay, or `at` a time of day in RFC 3339, which follows
        clock corrections. :meth:`wait` follows it."""
        run(self._switchover(BLOCKING, in_s, at))

    async def switchover_async(self, *, in_s: Seconds = 0, at: str | None = None) -> None:
        """:meth:`switchover` for asyncio."""
        await self._switchover(LOOP, in_s, at)

    async def _switchover(self, world: World, in_s: Seconds, at: str | None) -> None:
        line = Line(self._agents, world)
        try:
            self._take(await line.ask("POST", self._target() + "/switchover", {"in_s": in_s, **({"at": at} if at else {})}))
        finally:
            line.close()

    @abc.abstractmethod
    def _staging(self) -> dict[str, str]:
        """The staging state, by guest, of each migration that has not ended; empty where there is none yet."""

    @abc.abstractmethod
    def _target(self) -> str:
        """Its path in the API."""

    @abc.abstractmethod
    def _asked(self) -> Asked: ...

    @abc.abstractmethod
    def _words(self) -> str:
        """Where it is, on one line."""

    def _take(self, data: Mapping[str, Any]) -> None:
        """What an agent says of it now."""
        self.data = dict(data)

    async def _look(self, line: Line) -> None:
        self._take(await line.get(self._target()))

    @abc.abstractmethod
    def _news(self, told: dict[str, Any]) -> list[Step]:
        """The steps since `told`, which remembers them for one who follows."""


class _Following(Generic[Step]):
    """One who follows."""

    def __init__(self, what: UnderWay[Step], world: World, deadline: float | None = None) -> None:
        self._what = what
        self._line = Line(what._agents, world)
        self._deadline = deadline
        self._pause_s = 0.0
        self._told: dict[str, Any] = {}
        self._heard_at = _process.monotonic()
        self.on_silence: Callable[[str], None] = lambda text: None

    async def next(self) -> list[Step]:
        """Waits for news. None come after its end."""
        while True:
            if steps := self._what._news(self._told):
                return steps
            if self._what.ended:
                return []
            await self._pause()
            try:
                await self._what._look(self._line)
                self._heard_at = _process.monotonic()
            except Unreachable as error:
                if _process.monotonic() - self._heard_at > PATIENCE_S:
                    error.add_note(self._what._left_alone())
                    raise
                self.on_silence(f"{error}; retrying")

    async def _pause(self) -> None:
        left = ASK_MOST_S if self._deadline is None else self._deadline - _process.monotonic()
        if left <= 0:
            raise TimedOut(f"timed out: {self._what._left_alone()}")
        await self._line.world.sleep(min(left, self._pause_s))
        self._pause_s = min(ASK_MOST_S, max(ASK_LEAST_S, 1.5 * self._pause_s))

    def close(self) -> None:
        """Follows no more; what was followed goes on."""
        self._line.close()
