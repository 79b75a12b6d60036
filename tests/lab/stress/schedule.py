"""The seeded schedule: lanes that each run one action after another, and the claims that keep actions compatible."""
import contextlib
import itertools
import random
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from . import judge
from .guests import Guest
from .world import COMMAND_S, World

MOVER, OPERATOR = "mover", "operator"


class Lane(NamedTuple):
    threads: int
    rest_s: float  # the mean time before each action


LANES = {
    "move": Lane(4, 0.2),
    "stage": Lane(2, 1),
    "plan": Lane(1, 25),
    "operator": Lane(3, 1.5),
    "fault": Lane(1, 30),
}


class Skip(Exception):
    """The action is impossible now, for example because no guest suits it."""


class Step:
    """One run of an action. Its claims and holds last until the action returns; its guests are then judged."""

    def __init__(self, world: World, name: str, seed: str) -> None:
        self.world, self.name = world, name
        self.random = random.Random(seed)
        self.cleanup = contextlib.ExitStack()
        self._claims: list[tuple[Guest, str]] = []

    def note(self, text: str) -> None:
        """Adds a line to the schedule that a failure prints."""
        self.world.log(f"{self.name} {text}", scheduled=True)

    def choose(self, guests: Iterable[Guest]) -> Guest:
        if not (candidates := list(guests)):
            raise Skip
        return self.random.choice(candidates)

    def any_host(self) -> str:
        return self.random.choice(self.world.hosts)

    def claim(self, guest: Guest, role: str) -> None:
        """A guest has at most one mover and one operator. The caller holds the world's mutex."""
        assert role not in guest.claims
        guest.claims.add(role)
        self._claims.append((guest, role))

    def hold(self, name: str, unless: str = "") -> None:
        """Announces an activity, or skips the action while the activity `unless` is announced."""
        with self.world.mutex:
            if self.world.holds[unless]:
                raise Skip
            self.world.holds[name] += 1
        self.cleanup.callback(self._drop, name)

    def await_end_of(self, *names: str) -> None:
        self.world.wait(lambda: not any(self.world.holds[name] for name in names),
                        lambda: f"{self.name} still waits for {names}", 2 * COMMAND_S)

    @contextlib.contextmanager
    def handover_lock(self, *guests: Guest) -> Iterator[None]:
        """Movers hold it while a guest may change hosts, and operators while it must not."""
        with contextlib.ExitStack() as locks:
            for guest in guests:
                self.world.wait(lambda: guest.handover.acquire(timeout=0.5),
                                lambda: f"{self.name} still waits for {guest.name}", 2 * COMMAND_S, step=0)
                locks.callback(guest.handover.release)
            yield

    def release_guests(self) -> None:
        """The last action to release a guest has it judged."""
        while self._claims:
            guest, role = self._claims.pop()
            with self.world.mutex:
                if role == MOVER:
                    guest.route = set()
                if guest.claims != {role}:
                    guest.claims.remove(role)
                    continue
                guest.claims = {MOVER, OPERATOR}
            judge.check_guest(self.world, guest)
            with self.world.mutex:
                guest.claims = set()

    def _drop(self, name: str) -> None:
        with self.world.mutex:
            self.world.holds[name] -= 1


Function = Callable[[Step], None]


class Action(NamedTuple):
    lane: str
    weight: float
    function: Function


ACTIONS: dict[str, Action] = {}


def action(lane: str, weight: float = 1) -> Callable[[Function], Function]:
    """Registers a function under its name. `weight` is its share of the lane."""
    def register(function: Function) -> Function:
        assert lane in LANES and function.__name__ not in ACTIONS
        ACTIONS[function.__name__] = Action(lane, weight, function)
        return function
    return register


def perform(world: World, function: Function, seed: str) -> bool:
    """Returns False if the action was skipped."""
    step, performed = Step(world, function.__name__, seed), False
    with step.cleanup, contextlib.suppress(Skip):
        function(step)
        performed = True
    step.release_guests()
    return performed


def run_lane(world: World, names: list[str], seed: str, rest_s: float) -> None:
    draws = random.Random(seed)
    for number in itertools.count():
        name, = draws.choices(names, [ACTIONS[name].weight for name in names])
        if world.ending.wait(rest_s * draws.uniform(0.5, 1.5)):
            return
        if perform(world, ACTIONS[name].function, f"{seed}/{number}"):
            world.count(name)


def watch_idle_guests(world: World) -> None:
    """Judges the guests that no action uses, in turn."""
    for guest in itertools.cycle(world.guests):
        if world.ending.wait(0.5):
            return
        step = Step(world, "judge", "")
        with world.mutex:
            if not guest.claims:
                step.claim(guest, OPERATOR)
        step.release_guests()
