"""The verdicts. They rest on virsh, heartbeats and checksums, and never on what dwcp says about a guest."""
import itertools
import subprocess
import time

from .guests import OFF, RUNNING, Definition, Guest, writes_in
from .world import AGENT, LIBVIRTD, Violation, World

UNKNOWN = "unknown"
ANSWER_S = 20.0


def state_on(world: World, host: str, guest: Guest) -> str | None:
    """libvirt's state, or None if the host does not have the guest."""
    answer = world.virsh[host](f"domstate {guest.name}")
    return answer.text if answer.ok else None if answer.no_such_guest else UNKNOWN


def states(world: World, guest: Guest) -> dict[str, str]:
    return {host: state for host in world.hosts if (state := state_on(world, host, guest))}


def describe(world: World, guest: Guest) -> str:
    answers = {host: world.virsh[host](f"domstate {guest.name} --reason") for host in world.hosts}
    return f"virsh shows { {host: answer.text for host, answer in answers.items() if not answer.no_such_guest} }"


def only_host(world: World, guest: Guest) -> str:
    """Waits until exactly one host has the guest."""
    def found() -> str | None:
        seen = states(world, guest)
        return next(iter(seen)) if len(seen) == 1 and UNKNOWN not in seen.values() else None
    return world.wait(found, lambda: f"{guest.name} is not on exactly one host: {describe(world, guest)}")


def check_heartbeat(guest: Guest) -> int:
    beats = guest.heartbeat.poll()
    if guest.heartbeat.damage:
        raise Violation(f"{guest.name}: {guest.heartbeat.damage}")
    return beats


def check_run_state(world: World, guest: Guest) -> None:
    """The guest must not be changing hosts."""
    before = check_heartbeat(guest)
    world.wait(lambda: state_on(world, guest.host, guest) == guest.state
               and (guest.state != RUNNING or check_heartbeat(guest) > before),
               lambda: f"{guest.name} must be {guest.state} on {guest.host}, but {describe(world, guest)} "
                       f"and {check_heartbeat(guest) - before} heartbeats came")


def read_definition(world: World, guest: Guest, options: str) -> Definition:
    def xml() -> str | None:
        answer = world.virsh[guest.host](f"dumpxml {guest.name} {options}")
        return answer.text if answer.ok else None
    return Definition.of(world.wait(xml, lambda: f"host {guest.host} does not return the XML of {guest.name}"))


def check_definition(world: World, guest: Guest) -> None:
    def is_persistent() -> bool:
        return guest.name in world.virsh[guest.host]("list --all --persistent --name").text.split()
    world.wait(is_persistent, lambda: f"{guest.name} has no persistent definition on {guest.host}")
    world.wait(lambda: read_definition(world, guest, "--inactive") == guest.definition,
               lambda: f"{guest.name} was last defined with {guest.definition}, but host {guest.host} has "
                       f"{read_definition(world, guest, '--inactive')}")
    if guest.state != OFF:
        world.wait(lambda: read_definition(world, guest, "").has_tablet == guest.has_live_tablet,
                   lambda: f"the last hot-plug or unplug of {guest.name} is undone on {guest.host}")


def check_disk(world: World, guest: Guest) -> None:
    """A write precedes each heartbeat. This finds an outdated image, which a guest that has rebooted cannot."""
    beats, image = check_heartbeat(guest), world.lab[guest.host].path(guest.image)
    # A sector looks torn while it is being written.
    writes = world.wait(lambda: image.exists() and writes_in(image),
                        lambda: f"the disk of {guest.name} on {guest.host} is missing, empty or torn")
    if writes + guest.undone_writes < beats:
        raise Violation(f"the disk of {guest.name} on {guest.host} holds {writes} of {beats} writes")


def check_guest(world: World, guest: Guest) -> None:
    """Everything about a guest that no action is using."""
    if (host := only_host(world, guest)) != guest.host:
        raise Violation(f"{guest.name} has moved from {guest.host} to {host} without a request")
    check_run_state(world, guest)
    check_definition(world, guest)
    if guest.has_disk and not guest.is_linux:
        check_disk(world, guest)
    if guest.state != RUNNING:
        beats = check_heartbeat(guest)
        if guest.beats_when_stopped not in (None, beats):
            raise Violation(f"{guest.name} has run although it is {guest.state}")
        guest.beats_when_stopped = beats


def check_contents(world: World) -> None:
    """Waits until every guest has read all of its memory and its disk again. All must be running."""
    for guest, before in [(guest, guest.heartbeat.progress()) for guest in world.guests]:
        world.wait(lambda: guest.heartbeat.progress() > before + 1, lambda: f"{guest.name} does not check itself")
        check_heartbeat(guest)


def watch_heartbeats(world: World) -> None:
    while True:
        for guest in world.guests:
            check_heartbeat(guest)
        world.sleep(1)


def watch_libvirtd(world: World) -> None:
    for host in itertools.cycle(world.hosts):
        began = time.monotonic()
        # This call needs an ordinary worker. `virsh list` is answered by priority workers even when libvirtd hangs.
        answer = world.virsh[host]("nodecpumap", ANSWER_S)
        if not answer.ok and not world.was_down(LIBVIRTD, host, began):
            raise Violation(f"libvirtd of {host} does not answer: {answer.text}")
        world.sleep(0.5)


def watch_agents(world: World) -> None:
    for scope, host in itertools.cycle(itertools.product(("--here", "--cluster"), world.hosts)):
        began = time.monotonic()
        process = world.agents[host].command("status", scope, "--json")
        try:
            out, error = process.communicate(timeout=ANSWER_S)
        except subprocess.TimeoutExpired:
            process.kill()
            out, error = "", f"no answer within {ANSWER_S:g} s"
        if not out.startswith("{") and not world.was_down(AGENT, host, began):
            raise Violation(f"`dwcp status {scope}` fails on {host}: {error}")
        world.sleep(2)
