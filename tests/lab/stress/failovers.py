"""A planned failover of a guest to its replica, and an undo that goes back to an earlier point."""
import json

from . import judge
from .guests import OFF, RUNNING, Guest, writes_in
from .moves import REPLICATION, Move, claim_move
from .operators import VIRSH, require
from .schedule import OPERATOR, Step, action
from .world import LIBVIRTD, Violation, World


def disk_writes(world: World, guest: Guest) -> int:
    image = world.lab[guest.host].path(guest.image)
    return world.wait(lambda: image.exists() and writes_in(image), lambda: f"the disk of {guest.name} is unreadable")


def switch_off(world: World, guest: Guest) -> int:
    """Returns the number of writes on its disk."""
    require(world, guest, f"destroy {guest.name}")
    guest.expect(OFF)
    judge.check_heartbeat(guest)
    return disk_writes(world, guest)


def last_point(world: World, guest: Guest) -> int:
    """The number of a point that holds the stopped guest's disk."""
    def made() -> int | None:
        world.insist(guest.host, "replicate", "sync", guest.name)
        result = world.dwcp(guest.host, "replicate", guest.name, "--json")
        points = json.loads(result.out).get("points") if result.status == 0 else None
        return int(points[-1]["sequence"]) if points else None
    return world.wait(made, lambda: f"{guest.name} has no recovery point", step=1)


def start_point(move: Move, point: int, writes: int, options: list[str]) -> None:
    """Afterwards the guest runs on the replica's host, from a disk that had exactly so many writes."""
    world, guest = move.world, move.guest
    beats, guest.heartbeat.may_boot = judge.check_heartbeat(guest), True

    def runs() -> bool:
        return judge.state_on(world, move.to, guest) == RUNNING
    world.insist(move.step.any_host(), "failover", guest.name, *options, is_moot=lambda: move.is_excused and runs())
    if not runs():
        raise Violation(f"the failover of {guest.name} has reported success, but {judge.describe(world, guest)}")
    guest.host, guest.has_live_tablet, guest.undone_writes = move.to, guest.definition.has_tablet, beats - writes
    guest.expect(RUNNING)
    guest.promoted_image = world.virsh[move.to](f"domblklist {guest.name}").text.split()[-1]
    judge.check_run_state(world, guest)
    judge.check_disk(world, guest)
    found = disk_writes(world, guest)
    if found > (most := writes + judge.check_heartbeat(guest) - beats + 1):  # a write precedes its heartbeat
        raise Violation(f"point {point} of {guest.name} has started with {found} writes instead of at most {most}")


@action("stage")
def fail_over_and_undo(step: Step) -> None:
    step.hold(REPLICATION, unless=LIBVIRTD)
    step.hold(VIRSH, unless=LIBVIRTD)
    world = step.world
    with world.mutex:
        move = claim_move(step, lambda guest: guest.has_disk and not guest.is_linux and guest.state == RUNNING
                          and not guest.claims)
        step.claim(guest := move.guest, OPERATOR)
    step.note(f"{guest.name} {guest.host} -> {move.to}")
    world.insist(guest.host, "replicate", guest.name, "--to", move.to, "--rpo", "2s", "--wait")
    world.sleep(2)  # an undo needs a second point
    with step.handover_lock(guest):
        writes = switch_off(world, guest)
        point = last_point(world, guest)
        start_point(move, point, writes, [])
        judge.only_host(world, guest)
        world.wait(lambda: disk_writes(world, guest) > writes + 8, lambda: f"{guest.name} does not write")
        switch_off(world, guest)
        start_point(move, point, writes, ["--point", str(point)])
    world.insist(guest.host, "failover", "commit", guest.name)
    world.insist(guest.host, "replicate", guest.name, "--discard", done=(0, 2))
    world.insist(guest.host, "replicate", "off", guest.name, "--force", done=(0, 2))
