"""Actions of a guest's operator, with virsh, and of the guest itself. Most of them hit staged or migrating guests.

A command that libvirt refuses sets nothing. A command that races with a hand-over may reach the copy that is being
left, and libvirt accepts some of those without effect. Such a command is repeated once the hand-over has ended.
"""
import contextlib
import math
import re
import socket
import time
from collections.abc import Callable, Iterator

from . import judge
from .guests import OFF, PAUSED, RUNNING, SECTORS, SERIAL, TABLET, Definition, Guest
from .moves import is_free
from .schedule import MOVER, OPERATOR, Skip, Step, action
from .world import COMMAND_S, LIBVIRTD, Violation, World

VIRSH = "virsh"
BUSY_SHARE = 0.75  # of the actions prefer a guest that is staged or migrating


def claim(step: Step, suits: Callable[[Guest], bool]) -> Guest:
    step.hold(VIRSH, unless=LIBVIRTD)  # the effect of a command is unknown if libvirtd dies during it
    world = step.world
    with world.mutex:
        guests = [guest for guest in world.guests if OPERATOR not in guest.claims and suits(guest)]
        busy = [guest for guest in guests if MOVER in guest.claims]
        guest = step.choose(busy if step.random.random() < BUSY_SHARE and busy else guests)
        step.claim(guest, OPERATOR)
    activity = "staged" if guest.is_staged else "migrating" if MOVER in guest.claims else "idle"
    step.note(f"{guest.name} ({guest.state}, {activity}) on {guest.host}")
    return guest


def is_running(guest: Guest) -> bool:
    return guest.state == RUNNING


def is_running_firmware(guest: Guest) -> bool:
    return guest.state == RUNNING and not guest.is_linux


def running_host(world: World, guest: Guest) -> str:
    return next((host for host, state in judge.states(world, guest).items() if state == RUNNING), guest.host)


@contextlib.contextmanager
def turn(step: Step, guest: Guest, race: Callable[[str], object] | None = None) -> Iterator[bool]:
    """Keeps the guest on its host. If it is being handed over, first calls race(host), and yields True."""
    with step.world.mutex:
        guest.is_raced = guest.handover.locked()
    if guest.is_raced:
        if not race:
            guest.is_raced = False
            raise Skip
        race(running_host(step.world, guest))
    with step.handover_lock(guest):
        raced, guest.is_raced = guest.is_raced, False
        if not raced:
            judge.check_run_state(step.world, guest)
        yield raced
        judge.check_run_state(step.world, guest)


def disrupt(step: Step, guest: Guest) -> None:
    """Excuses the guest's migrations that overlap with this action."""
    guest.disrupted_until = math.inf
    step.cleanup.callback(lambda: setattr(guest, "disrupted_until", time.monotonic()))


def require(world: World, guest: Guest, command: str) -> None:
    if not (answer := world.operate(guest.host, command)).ok:
        raise Violation(f"libvirt refuses `virsh {command}` on {guest.host}: {answer.text}")


def pause(world: World, guest: Guest, raced: bool = False) -> None:
    if raced:
        require(world, guest, f"suspend {guest.name}")
    if raced or world.operate(guest.host, f"suspend {guest.name}").ok:
        guest.expect(PAUSED)


def unpause(world: World, guest: Guest) -> None:
    answer = world.operate(guest.host, f"resume {guest.name}")
    if answer.ok or "already running" in answer.text:
        guest.expect(RUNNING)


def boot(world: World, guest: Guest) -> None:
    guest.heartbeat.poll()
    guest.heartbeat.may_boot = True
    require(world, guest, f"start {guest.name}")
    guest.expect(RUNNING)
    guest.has_live_tablet = guest.definition.has_tablet


@action("operator", 3)
def suspend(step: Step) -> None:
    guest = claim(step, is_running)
    if guest.in_post_copy:  # libvirt refuses post-copy for a paused guest
        disrupt(step, guest)
    with turn(step, guest, lambda host: step.world.operate(host, f"suspend {guest.name}")) as raced:
        pause(step.world, guest, raced)


@action("operator", 5)
def resume(step: Step) -> None:
    """Never during a hand-over, where it could run the guest twice (docs/migration.md)."""
    guest = claim(step, lambda guest: guest.state == PAUSED and not guest.handover.locked())
    with turn(step, guest):
        unpause(step.world, guest)


@action("operator", 3)
def suspend_briefly(step: Step) -> None:
    guest = claim(step, lambda guest: guest.state == RUNNING and not guest.handover.locked())
    with turn(step, guest):
        pause(step.world, guest)
        step.world.sleep(step.random.uniform(0, 0.6))
        unpause(step.world, guest)


def redefine(step: Step, host: str, guest: Guest) -> Definition | None:
    """As `virsh edit`. Returns the new definition if libvirt has accepted it."""
    answer = step.world.virsh[host](f"dumpxml {guest.name} --inactive")
    if not answer.ok:
        return None
    memory_kib = guest.definition.memory_kib ^ 2048
    xml = re.sub("<description>.*</description>", "", answer.text)
    xml = re.sub(r"(<(?:memory|currentMemory) unit='KiB'>)\d+", rf"\g<1>{memory_kib}", xml)
    xml = xml.replace("</uuid>", f"</uuid><description>edit {step.random.getrandbits(32)}</description>", 1)
    step.world.lab[host].path(f"/run/{guest.name}.xml").write_text(xml)
    return Definition.of(xml) if step.world.operate(host, f"define /run/{guest.name}.xml").ok else None


@action("operator", 4)
def edit(step: Step) -> None:
    """An edit counts if the guest still ran on that host afterwards."""
    world, guest = step.world, claim(step, lambda guest: guest.state == RUNNING or not guest.handover.locked())
    in_time = False

    def race(host: str) -> None:
        nonlocal in_time
        if not (definition := redefine(step, host, guest)):
            return
        if in_time := judge.state_on(world, host, guest) == RUNNING:
            guest.definition = definition
            return

        def has_ended() -> bool:
            if judge.state_on(world, host, guest) == OFF:  # the edit has defined the guest again after it had left
                world.operate(host, f"undefine {guest.name}")
            return not guest.handover.locked()
        world.wait(has_ended, lambda: f"the hand-over of {guest.name} does not end", 2 * COMMAND_S)
    with turn(step, guest, race if guest.state == RUNNING else None) as raced:
        if not raced:
            judge.check_definition(world, guest)  # before this edit hides the loss of an earlier one
        if not in_time:
            guest.definition = redefine(step, guest.host, guest) or guest.definition


@action("operator", 2)
def hot_plug(step: Step) -> None:
    """Plugs or unplugs a USB tablet. libvirt makes this wait for a migration, and then applies or refuses it."""
    world, guest = step.world, claim(step, is_running_firmware)
    host, plug = running_host(world, guest), not guest.has_live_tablet
    world.lab[host].path(f"/run/{guest.name}.xml").write_text(TABLET)
    command = f"{'attach' if plug else 'detach'}-device {guest.name} /run/{guest.name}.xml --live --config"
    if world.operate(host, command).ok:
        guest.has_live_tablet, guest.definition = plug, guest.definition._replace(has_tablet=plug)


def type_in(world: World, host: str, guest: Guest, key: bytes) -> None:
    """Sends a command to firmware.S. It is lost if that copy of the guest does not run again."""
    world.log(f"{host}: {key.decode()} to the serial port of {guest.name}")
    with socket.socket(socket.AF_UNIX) as port, contextlib.suppress(ConnectionError, FileNotFoundError):
        port.connect(str(world.lab[host].path(f"{SERIAL}/{guest.name}.in")))
        port.sendall(key)
        world.sleep(1)


def on_qemu(world: World, host: str, guest: Guest, command: str) -> None:
    """Runs a command as QEMU's user, with the ID of the guest's QEMU process as its last argument."""
    user = world.lab[host].qemu_user
    line = f"setpriv --reuid {user} --regid {user} --clear-groups {command} $(cat /run/libvirt/qemu/{guest.name}.pid)"
    done = world.lab[host].run(["sh", "-c", line], check=False)
    world.log(f"{host}$ {command} (QEMU of {guest.name}): {' '.join(done.stderr.split()) or 'ok'}")


def end_guest(step: Step, guest: Guest, how: Callable[[str], object], spare_post_copy: bool = False) -> None:
    def race(host: str) -> None:
        if not (spare_post_copy and guest.in_post_copy):  # the loss of either QEMU loses a guest in post-copy
            how(host)
    disrupt(step, guest)
    with turn(step, guest, race) as raced:
        if raced:
            step.world.operate(guest.host, f"destroy {guest.name}")
        else:
            how(guest.host)
        guest.expect(OFF)


@action("operator")
def shutdown(step: Step) -> None:
    """libvirt makes this wait for a migration, like a hot-plug."""
    world, guest = step.world, claim(step, is_running_firmware)
    if world.operate(running_host(world, guest), f"shutdown {guest.name}").ok:
        disrupt(step, guest)
        guest.expect(OFF)
        with step.handover_lock(guest):
            judge.check_run_state(world, guest)


@action("operator", 0.5)
def destroy(step: Step) -> None:
    guest = claim(step, is_running_firmware)
    end_guest(step, guest, lambda host: step.world.operate(host, f"destroy {guest.name}"), spare_post_copy=True)


@action("operator", 0.5)
def guest_powers_off(step: Step) -> None:
    guest = claim(step, is_running_firmware)
    end_guest(step, guest, lambda host: type_in(step.world, host, guest, b"H"))


@action("operator", 0.5)
def guest_crashes(step: Step) -> None:
    guest = claim(step, is_running_firmware)
    end_guest(step, guest, lambda host: on_qemu(step.world, host, guest, "kill -KILL"), spare_post_copy=True)


@action("operator", 2)
def guest_reboots(step: Step) -> None:
    guest = claim(step, is_running_firmware)
    type_in(step.world, running_host(step.world, guest), guest, b"R")


@action("operator")
def guest_has_io_error(step: Step) -> None:
    """A file size limit on QEMU fails the guest's next write, and the guest pauses until it is resumed."""
    world, guest = step.world, claim(step, lambda guest: is_running_firmware(guest) and guest.has_disk)
    disrupt(step, guest)

    def fail_writes(host: str) -> None:
        on_qemu(world, host, guest, f"prlimit --fsize={SECTORS.start}: --pid")
        world.wait(lambda: judge.state_on(world, host, guest) != RUNNING, lambda: f"{guest.name} ignores I/O errors")
        on_qemu(world, host, guest, "prlimit --fsize=unlimited: --pid")
    with turn(step, guest, fail_writes) as raced:
        if raced:
            pause(world, guest, raced)
        else:
            fail_writes(guest.host)
            guest.expect(PAUSED)


@action("operator", 4)
def start(step: Step) -> None:
    with step.world.mutex:
        guest = claim(step, lambda guest: guest.state == OFF and is_free(guest))
        step.claim(guest, MOVER)
    boot(step.world, guest)


def run_all(world: World) -> None:
    """Resumes and starts every guest, so that each can check itself at the end."""
    for guest in world.guests:
        judge.check_guest(world, guest)
        if guest.state != RUNNING:
            (boot if guest.state == OFF else unpause)(world, guest)
