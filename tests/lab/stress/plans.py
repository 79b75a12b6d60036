"""Actions that drain a host. They share one lane, so one host is drained at a time."""
import contextlib
import json

from . import judge
from .guests import Guest
from .moves import Move, claim_move, is_free
from .schedule import MOVER, Skip, Step, action
from .world import COMMAND_S, Result

CROWD = 24  # more guests than libvirtd has workers by default
OPTIONS = ("--offline", "--overwrite")


class Evacuation:
    """Keeps other movers away from a host, and claims its guests. `incoming` is left staged for the host."""

    def __init__(self, step: Step, host: str, incoming: Guest | None = None) -> None:
        self.step, self.world, self.host = step, step.world, host
        self.others = set(self.world.hosts) - {host}
        self.guests: list[Guest] = []
        self.plan = ""
        with self.world.mutex:
            self.world.closed.add(host)
        step.cleanup.callback(self.world.closed.discard, host)
        self.world.wait(lambda: self._claim(incoming), lambda: f"host {host} stays busy", 2 * COMMAND_S)
        self.moves = [Move(step, guest) for guest in self.guests]

    def _claim(self, incoming: Guest | None) -> bool:
        with self.world.mutex:
            others = [guest for guest in self.world.guests if guest is not incoming and guest not in self.guests]
            for guest in others:
                if guest.host == self.host and is_free(guest):
                    self.step.claim(guest, MOVER)
                    self.guests.append(guest)
            return not any(self.host in {guest.host, *guest.route} for guest in others if guest not in self.guests)

    def command(self, *arguments: str) -> Result:
        result = self.world.dwcp(self.step.any_host(), *arguments)
        for move in self.moves:
            move.result = result
        return result

    def start(self, *options: str) -> None:
        self.step.note(f"{self.host} {' '.join(options)}: {' '.join(guest.name for guest in self.guests)}")
        result = self.command("evacuate", self.host, *OPTIONS, *options)
        with contextlib.suppress(ValueError, KeyError):
            self.plan = json.loads(result.out)["id"]

    def end_plans(self) -> None:
        """After a fault a plan may go on although its command has failed."""
        def have_ended() -> bool:
            if self.world.lacks_an_agent():
                return False
            try:
                plans = [plan for agent in self.world.agents.values() for plan in agent.get("/v1/plans")["plans"]]
            except (OSError, ValueError, KeyError):
                return False
            running = {plan["id"] for plan in plans if plan["state"] == "running"}
            for plan in running:
                self.world.dwcp(self.host, "cancel", "--plan", plan)
            return not running
        self.world.wait(have_ended, lambda: f"the evacuation of {self.host} cannot be cancelled", step=1)

    def conclude(self, allowed: set[str]) -> None:
        self.end_plans()
        for move in self.moves:
            move.conclude(allowed)

    def release(self) -> None:
        self.world.insist(self.host, "release", self.host)


def stage_host(step: Step, host: str) -> Evacuation:
    evacuation = Evacuation(step, host)
    if not evacuation.guests:
        raise Skip
    for guest in evacuation.guests:
        guest.is_staged = True
    evacuation.start("--stage", "--json")
    step.world.sleep(step.random.uniform(0, 8))
    return evacuation


def switch_over(evacuation: Evacuation) -> None:
    with evacuation.step.handover_lock(*evacuation.guests):
        if evacuation.plan:
            evacuation.command("switchover", "--plan", evacuation.plan)
        evacuation.conclude(evacuation.others)
    evacuation.release()


@action("plan", 2)
def evacuate(step: Step) -> None:
    evacuation = Evacuation(step, step.any_host())
    with step.handover_lock(*evacuation.guests):
        evacuation.start()
        evacuation.conclude(evacuation.others)
    evacuation.release()


@action("plan")
def evacuate_staged(step: Step) -> None:
    switch_over(stage_host(step, step.any_host()))


@action("plan")
def cancel_staged_evacuation(step: Step) -> None:
    evacuation = stage_host(step, step.any_host())
    with step.handover_lock(*evacuation.guests):
        if evacuation.plan:
            evacuation.command("cancel", "--plan", evacuation.plan)
        evacuation.conclude({evacuation.host})
    evacuation.release()


@action("plan", 2)
def evacuate_crowd_staged(step: Step) -> None:
    """Fills a host with more guests than libvirtd has workers, and stages them all."""
    world = step.world
    host = max(world.hosts, key=lambda host: sum(guest.host == host for guest in world.guests))
    with world.mutex:
        world.closed.add(host)
    step.cleanup.callback(world.closed.discard, host)
    while sum(guest.host == host for guest in world.guests) < CROWD:
        filler = Step(world, step.name, str(step.random.random()))
        with world.mutex:
            guest = filler.choose(guest for guest in world.guests if guest.host != host and is_free(guest))
            filler.claim(guest, MOVER)
        Move(filler, guest, host).migrate("--offline")
        filler.release_guests()
    switch_over(stage_host(step, host))


@action("plan", 2)
def drain_staging_destination(step: Step) -> None:
    """A guest that is staged for a host must switch over to the third host once that host is drained."""
    move = claim_move(step)
    move.stage()
    world, host = step.world, move.to
    move.hosts.update(world.hosts)
    evacuation = Evacuation(step, host, incoming=move.guest)

    def has_left(resident: Move) -> bool:
        return resident.is_excused or judge.state_on(world, host, resident.guest) is None
    with step.handover_lock(move.guest, *evacuation.guests):
        evacuation.start("--detach", "--json")
        world.wait(lambda: all(map(has_left, evacuation.moves)), lambda: f"host {host} is not drained", COMMAND_S, 1)
        move.command("switchover", move.guest.name)
        third = evacuation.others - {move.source}
        move.conclude(third if evacuation.plan else third | {host})
        evacuation.conclude(evacuation.others)
    evacuation.release()
