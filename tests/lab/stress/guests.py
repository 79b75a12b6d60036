"""The guests, and what their operator has last set."""
import re
import struct
import subprocess
import threading
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple

from hosts import Disk, Lab, Load
from hosts import Guest as LinuxGuest
from hosts.domain import domain_xml
from hosts.stacks import HOLD

from .heartbeat import FirmwareHeartbeat, Heartbeat, LinuxHeartbeat

RUNNING, PAUSED, OFF = "running", "paused", "shut off"
IMAGES = "/var/lib/libvirt/images"
SERIAL = "/var/lib/libvirt/serial"
ROM = "/var/lib/libvirt/boot/stress.rom"
TABLET = "<input type='tablet' bus='usb'/>"
MIB = 1 << 20
SECTORS = range(MIB, 2 * MIB, 1 << 16)  # the offsets that firmware.S writes to
LINUX_GUESTS = (8, 9)
LINUX_FILL_MIB = 4


class Definition(NamedTuple):
    """The parts of a guest's XML that actions change."""

    description: str
    memory_kib: int
    has_tablet: bool

    @classmethod
    def of(cls, xml: str) -> "Definition":
        description = re.findall("<description>(.*)</description>", xml)
        memory = re.findall(r"<memory unit='KiB'>(\d+)", xml)
        return cls("".join(description), int(memory[0]), "type='tablet'" in xml)


@dataclass(eq=False)
class Guest:
    name: str
    uuid: str
    host: str  # where libvirt showed it after its last migration
    is_linux: bool
    has_disk: bool
    heartbeat: Heartbeat
    definition: Definition
    state: str = RUNNING
    has_live_tablet: bool = False
    beats_when_stopped: int | None = None

    claims: set[str] = field(default_factory=set)
    route: set[str] = field(default_factory=set)  # the hosts that its mover uses
    handover: threading.Lock = field(default_factory=threading.Lock)  # held while it may change hosts
    is_staged: bool = False
    in_post_copy: bool = False
    is_raced: bool = False  # an operator's command is racing with its hand-over
    disrupted_until: float = 0.0  # a migration that began before this time need not complete
    promoted_image: str = ""  # a failover may choose another file name
    undone_writes: int = 0  # that failovers to earlier points have taken back

    @property
    def image(self) -> str:
        return self.promoted_image or f"{IMAGES}/{self.name}.raw"

    def expect(self, state: str) -> None:
        self.state, self.beats_when_stopped = state, None


def writes_in(image: Path) -> int | None:
    """How many writes of firmware.S a raw image holds; None if a sector is torn."""
    data = image.read_bytes()
    sectors = [set(struct.unpack_from("<256H", data, offset)) for offset in SECTORS]
    return sum(words.pop() for words in sectors) if all(len(words) == 1 for words in sectors) else None


def install_firmware(lab: Lab, *options: str) -> None:
    assembled = lab.folder / "firmware.o"
    subprocess.run(["as", "--32", *options, Path(__file__).with_name("firmware.S"), "-o", assembled], check=True)
    for host in lab.hosts.values():
        subprocess.run(["ld", "-m", "elf_i386", "-Ttext=0", "-e", "0", "--oformat=binary", assembled,
                        "-o", host.path(ROM)], check=True)


def qemu_arguments(lab: Lab) -> tuple[str, ...]:
    return HOLD if lab.libvirt == "newest" else ()


def firmware_xml(lab: Lab, name: str, has_disk: bool) -> str:
    arguments = "".join(f"<qemu:arg value='{word}'/>" for word in qemu_arguments(lab))
    disk = (f"<disk type='file' device='disk'><driver name='qemu' type='raw' cache='none' error_policy='stop'/>"
            f"<source file='{IMAGES}/{name}.raw'/><target dev='hda' bus='ide'/></disk>")
    return f"""<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'><name>{name}</name>
<qemu:commandline>{arguments}</qemu:commandline>
<memory unit='MiB'>8</memory><os><type arch='x86_64' machine='pc'>hvm</type><loader type='rom'>{ROM}</loader></os>
<features><acpi/></features><devices><emulator>{lab.assets.qemu}</emulator>{disk if has_disk else ''}
<serial type='file'><source path='{SERIAL}/{name}.log' append='on'/><target port='0'/></serial>
<serial type='unix'><source mode='bind' path='{SERIAL}/{name}.in'/><target port='1'/></serial>
<controller type='usb' model='piix3-uhci'/><memballoon model='none'/></devices></domain>"""


def linux_xml(lab: Lab, name: str, has_disk: bool, is_busy: bool) -> str:
    load = Load(fill=LINUX_FILL_MIB, dirty=1, working_set=1, check=1, beat_ms=200, tick_ms=200, disk=has_disk, span=1)
    if is_busy:  # every round leaves about 1.4 MB to send, which the default downtime limit just admits at 100 Mbit/s
        load = replace(load, dirty=40, working_set=LINUX_FILL_MIB, tick_ms=10)
    disk = Disk(name, format="raw") if has_disk else None
    return str(domain_xml(LinuxGuest(lab, name, memory=96, load=load, disk=disk, qemu_arguments=qemu_arguments(lab))))


def create(lab: Lab, number: int, is_busy: bool) -> Guest:
    """Defines and starts a guest. Every fourth has a local disk."""
    host = list(lab.hosts.values())[number % len(lab.hosts)]
    is_linux, has_disk = number in LINUX_GUESTS, number % 4 == 0
    name = f"{'linux' if is_linux else 'tiny'}{number:02}"
    if has_disk:
        with host.path(f"{IMAGES}/{name}.raw").open("wb") as image:
            image.truncate(SECTORS.stop)
    definition = linux_xml(lab, name, has_disk, is_busy) if is_linux else firmware_xml(lab, name, has_disk)
    host.path(f"/run/{name}.xml").write_text(definition)
    xml = host.virsh(f"define /run/{name}.xml; dumpxml {name}; start {name}", timeout=180)
    files = {each.name: each.path(f"{SERIAL}/{name}.log") for each in lab.hosts.values()}
    heartbeat = LinuxHeartbeat(files, LINUX_FILL_MIB * 256) if is_linux else FirmwareHeartbeat(files)
    uuid = re.findall("<uuid>(.*)</uuid>", xml)[0]
    return Guest(name, uuid, host.name, is_linux, has_disk, heartbeat, Definition.of(xml))
