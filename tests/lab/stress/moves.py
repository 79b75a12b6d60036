"""Actions that migrate, stage, cancel or replicate one guest."""
import json
import time
from collections import Counter
from collections.abc import Callable

from . import judge
from .guests import IMAGES, OFF, PAUSED, RUNNING, Guest, writes_in
from .schedule import MOVER, Skip, Step, action
from .world import AGENT, LIBVIRTD, Result, Violation, World

POST_COPY, REPLICATION = "post-copy", "replication"
INCOMING_MAX = 4  # with the four of an evacuation, the default of limits.incoming, beyond which agents refuse
SLOW = ("--bandwidth", "2Mbit/s")  # a tiny guest then takes two seconds


def is_free(guest: Guest) -> bool:
    return MOVER not in guest.claims and not guest.is_raced


def has_migration(world: World, guest: Guest) -> bool:
    """Whether an agent may still act on the guest. This delays a verdict, and is no part of it."""
    for host in world.hosts:
        if not (status := world.status(host)):
            return True
        active = [job for job in status["migrations"] if job["state"] != "ended"]
        if not status["ready"] or f'"{guest.name}"' in json.dumps([active, status["unsettled"], status["incoming"]]):
            return True
    return False


def leave_postmigrate(world: World, guest: Guest) -> None:
    """QEMU refuses to migrate a paused guest whose completed migration was rolled back, also for virsh, until the guest
    has run. This is the documented remedy (docs/migration.md)."""
    def status() -> str | None:
        if (state := judge.state_on(world, guest.host, guest)) != PAUSED:
            return None if state == judge.UNKNOWN else state
        answer = world.virsh[guest.host](f"qemu-monitor-command {guest.name} query-status")
        return ("postmigrate" if "postmigrate" in answer.text else PAUSED) if answer.ok else None

    def repeat(command: str, during: str) -> None:
        while world.wait(status, lambda: f"QEMU does not tell the state of {guest.name}") == during:
            answer = world.operate(guest.host, f"{command} {guest.name}")
            if not answer.ok and not world.was_down(LIBVIRTD, guest.host, began):
                raise Violation(f"libvirt refuses to {command} {guest.name}: {answer.text}")
    began = time.monotonic()
    if world.wait(status, lambda: f"QEMU does not tell the state of {guest.name}") == "postmigrate":
        repeat("resume", during="postmigrate")
        repeat("suspend", during=RUNNING)
        guest.expect(guest.state)


class Move:
    """One attempt to move a guest that the step has claimed."""

    def __init__(self, step: Step, guest: Guest, to: str = "") -> None:
        self.step, self.world, self.guest = step, step.world, guest
        self.source, self.to = guest.host, to
        self.hosts = {self.source, to} if to else set(self.world.hosts)
        self.began = time.monotonic()
        self.result: Result | None = None

    @property
    def is_excused(self) -> bool:
        return self.world.touched(self.began, self.hosts) or self.is_disrupted()

    def is_disrupted(self) -> bool:
        """Whether the guest has stopped or failed since the move began."""
        return self.guest.disrupted_until >= self.began

    def command(self, *arguments: str, host: str = "") -> Result:
        """Runs on the source half of the time, and otherwise on any host."""
        host = host or self.step.random.choice([self.source, self.step.any_host()])
        self.hosts.add(host)
        self.result = self.world.dwcp(host, *arguments)
        return self.result

    def start(self, *options: str) -> Result:
        options += ("--overwrite",) if self.guest.has_disk else ()
        self.step.note(f"{self.guest.name} ({self.guest.state}) {self.source} -> {self.to} {' '.join(options)}")
        return self.command("migrate", self.guest.name, "--to", self.to, "--quiet", *options)

    def migrate(self, *options: str) -> None:
        with self.step.handover_lock(self.guest):
            self.start(*options)
            self.conclude({self.to})

    def stage(self, *options: str) -> None:
        self.start("--stage", *options)
        self.guest.is_staged = True

    def await_end(self, cancel: bool) -> None:
        def has_ended() -> bool:
            if self.world.lacks_an_agent():
                return False
            if not has_migration(self.world, self.guest):
                return True
            if cancel and self.is_excused:
                self.world.dwcp(self.source, "cancel", self.guest.name)
            return False
        self.world.wait(has_ended, lambda: f"the migration of {self.guest.name} does not end: {self._said()}", step=0.5)

    def conclude(self, allowed: set[str]) -> None:
        """The guest must be on one of these hosts, unless a fault excuses it. The caller holds the hand-over lock."""
        guest = self.guest
        if not self.result or self.result.status != 0 or self.is_excused:
            self.await_end(cancel=guest.is_staged)
        guest.host, guest.is_staged = judge.only_host(self.world, guest), False
        judge.check_heartbeat(guest)
        if guest.host != self.source:
            self.world.count("migrations")
        elif self.is_excused or self.to in allowed:
            leave_postmigrate(self.world, guest)
        if guest.host in allowed:
            return
        if guest.host != self.source or not self.is_excused:
            raise Violation(f"{guest.name} is on {guest.host} instead of {' or '.join(sorted(allowed))}, although no "
                            f"fault explains it: {self._said()}")
        self.world.count("excused")

    def _said(self) -> str:
        return self.result.summary if self.result else "no command has run"


def claim_move(step: Step, suits: Callable[[Guest], bool] = lambda guest: guest.state == RUNNING) -> Move:
    """Chooses a guest and a destination."""
    world = step.world
    with world.mutex:
        hosts = [host for host in world.hosts if host not in world.closed]
        guest = step.choose(guest for guest in world.guests if is_free(guest) and guest.host in hosts and suits(guest))
        arrivals = Counter(host for other in world.guests for host in other.route - {other.host})
        if not (destinations := [host for host in hosts if host != guest.host and arrivals[host] < INCOMING_MAX]):
            raise Skip
        step.claim(guest, MOVER)
        move = Move(step, guest, step.random.choice(destinations))
        guest.route = set(move.hosts)
    return move


def any_kind(step: Step) -> tuple[str, ...]:
    return step.random.choice([(), ("--encode",), ("--carry",)])


@action("move", 4)
def migrate(step: Step) -> None:
    claim_move(step).migrate()


@action("move", 4)
def migrate_encoded(step: Step) -> None:
    claim_move(step).migrate("--encode")


@action("move", 3)
def migrate_pass_through(step: Step) -> None:
    claim_move(step).migrate("--carry")


@action("move", 2)
def migrate_post_copy(step: Step) -> None:
    step.hold(POST_COPY, unless=AGENT)  # an agent's crash at the switch may lose the guest (docs/migration.md)
    with step.world.mutex:
        move = claim_move(step, lambda guest: guest.state == RUNNING and not guest.claims)
        move.guest.in_post_copy = True
    move.migrate("--post-copy")
    move.guest.in_post_copy = False


@action("move", 2)
def migrate_with_disk(step: Step) -> None:
    claim_move(step, lambda guest: guest.has_disk and guest.state == RUNNING).migrate("--copy-storage", *any_kind(step))


@action("move", 2)
def migrate_paused(step: Step) -> None:
    claim_move(step, lambda guest: guest.state == PAUSED).migrate(*any_kind(step))


@action("move", 2)
def migrate_offline(step: Step) -> None:
    claim_move(step, lambda guest: guest.state == OFF).migrate("--offline")


@action("move")
def migrate_slowly(step: Step) -> None:
    """Gives operators and faults time to hit the copy."""
    move = claim_move(step, lambda guest: guest.state == RUNNING and not guest.is_linux and not guest.has_disk)
    move.migrate(*SLOW, "--max-downtime", "5s", *any_kind(step))


@action("move")
def cancel_migration(step: Step) -> None:
    """The cancellation may come too late."""
    move = claim_move(step)
    with step.handover_lock(move.guest):
        move.start("--detach", *any_kind(step))
        step.world.sleep(step.random.uniform(0, 1))
        move.command("cancel", move.guest.name, host=step.any_host())
        move.await_end(cancel=False)
        move.conclude({move.source, move.to})


def switch_over_after(step: Step, seconds: float) -> None:
    move = claim_move(step, lambda guest: guest.state != OFF)
    move.stage()
    step.world.ending.wait(seconds)
    with step.handover_lock(move.guest):
        move.command("switchover", move.guest.name)
        move.conclude({move.to})


@action("stage", 4)
def stage_and_switch_over(step: Step) -> None:
    switch_over_after(step, step.random.uniform(0, 8))


@action("stage")
def stage_and_wait(step: Step) -> None:
    """For longer than the 30 s after which libvirt refuses a call that waits for the guest's job lock."""
    switch_over_after(step, 45)


@action("stage")
def stage_with_schedule(step: Step) -> None:
    move = claim_move(step)
    with step.handover_lock(move.guest):
        move.stage("--at", f"{step.random.randint(1, 6)}s")
        move.await_end(cancel=True)
        move.conclude({move.to})


@action("stage", 2)
def stage_and_cancel(step: Step) -> None:
    move = claim_move(step)
    move.stage()
    step.world.sleep(step.random.uniform(0, 5))
    result = move.command("cancel", move.guest.name, host=step.any_host())
    if result.status != 0 and not move.is_excused:
        raise Violation(f"the staging of {move.guest.name} was not cancelled: {result.summary}")
    with step.handover_lock(move.guest):
        move.conclude({move.source})


def check_replica(move: Move) -> None:
    """After `replicate sync`, a replica on another host must hold every earlier write."""
    world, guest = move.world, move.guest
    beats = judge.check_heartbeat(guest) - guest.undone_writes
    result = world.dwcp(guest.host, "replicate", "sync", guest.name)
    if result.status != 0:
        if not move.is_excused:
            raise Violation(f"{guest.name} got no recovery point: {result.summary}")
        return
    pattern = f".dwcp-replica-{guest.uuid}-*"

    def writes() -> list[int]:
        return [writes_in(image) or 0 for host in world.hosts if host != guest.host
                for image in world.lab[host].path(IMAGES).glob(pattern)]
    world.wait(lambda: max(writes(), default=0) >= beats,
               lambda: f"the replicas of {guest.name} hold {writes()} of {beats} writes")


@action("stage")
def replicate(step: Step) -> None:
    """Replicates a guest, and migrates it to the replica's host or the third one."""
    step.hold(REPLICATION, unless=LIBVIRTD)  # libvirt can lose a backup job (docs/replication.md)
    move = claim_move(step, lambda guest: guest.has_disk and not guest.is_linux and guest.state == RUNNING)
    world, guest = step.world, move.guest
    with world.mutex:
        replica = step.random.choice([host for host in world.hosts if host not in {guest.host, *world.closed}])
        guest.route.add(replica)
    step.note(f"{guest.name} {guest.host} -> {replica}")
    world.insist(guest.host, "replicate", guest.name, "--to", replica, "--rpo", "2s", is_moot=move.is_disrupted)
    check_replica(move)
    move.migrate(*any_kind(step))
    check_replica(move)
    world.insist(guest.host, "replicate", "off", guest.name, "--force", done=(0, 2))
