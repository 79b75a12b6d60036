"""Guest shapes for the matrix. Each runs a firmware that checks its memory, unless it has a firmware of its own."""
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path

from bare import IMAGES, expect, file_disk
from case_firmware import TPM, UEFI
from hosts import wait_until

SERIAL = "/var/lib/libvirt/serial/vm.log"
DISK = f"{IMAGES}/disk.img"
RAW, QCOW2 = f"qemu-img create -q {DISK} 16M", f"qemu-img create -q -f qcow2 {DISK} 16M"
DATA, DATA_BYTES = "/var/lib/libvirt/boot/data", 12 << 20  # random; both hosts have it
FILL = f"; qemu-io -c 'write -P 7 1M 2M' {DISK}"
FILL += f"; [ ! -e {DATA} ] || qemu-io -c 'write -s {DATA} 4M {DATA_BYTES}' {DISK}"
READ = f"qemu-io -r -U -c 'read -P 7 1M 2M' {DISK}"
NUMA = ("<maxMemory slots='4' unit='GiB'>8</maxMemory>"
        "<cpu><numa><cell id='0' cpus='0' memory='128' unit='MiB'/></numa></cpu>")
CD = f"<disk type='file' device='cdrom'><source file='{IMAGES}/cd.iso'/><target dev='hda'/><readonly/></disk>"


@dataclass
class Shape:
    name: str
    devices: str = ""
    domain: str = ""  # further children of <domain>
    machine: str = "pc"
    firmware: str = ""
    both: str = ""  # shell commands: on both hosts,
    before: str = ""  # on the source before the start,
    after: str = ""  # and after it;
    check: str = ""  # on the host to which dwcp has moved it
    state: str = "running"
    options: tuple = ()
    copies: bool = False  # it has local disks
    refusal: str = ""  # part of the expected one
    kind: str = "qemu"
    has_data: bool = False  # one of its disks holds DATA

    def caching_data(self, qemu_arguments):
        """The same guest with DATA in its memory and on a disk."""
        words = "-device", f"loader,file={DATA},addr={32 << 20},force-raw=on", *qemu_arguments
        arguments = "".join(f"<qemu:arg value='{word}'/>" for word in words)
        disk = "" if self.has_data else file_disk(DATA, more="<readonly/>").replace("vda", "vdz")
        return replace(self, devices=self.devices + disk,
                       domain=f"{self.domain}<qemu:commandline>{arguments}</qemu:commandline>")

    def start(self, lab):
        for host in lab.hosts.values():
            shell(host, self.both)
        firmware = self.firmware or f"<loader type='rom'>{ticking_rom(lab)}</loader>"
        lab.a.path("/run/vm.xml").write_text(f"""<domain type='{self.kind}'
xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'><name>vm</name>
<memory unit='MiB'>128</memory>{self.domain}<features><acpi/></features>
<os><type arch='x86_64' machine='{self.machine}'>hvm</type>{firmware}</os>
<devices><emulator>{lab.assets.qemu}</emulator>{self.devices}
<serial type='file'><source path='{SERIAL}' append='on'/></serial></devices></domain>""")
        shell(lab.a, self.before)
        shell(lab.a, "virsh define /run/vm.xml; virsh start vm")
        self.wait_for_ticks(lab.a)
        shell(lab.a, self.after)

    def wait_for_ticks(self, host):
        if not self.firmware:
            size = len(serial(host))
            wait_until(lambda: len(serial(host)) > size + 1, 30, f"the guest to run on {host.name}")

    def verify(self, lab, host):
        states = {one.name: one.virsh("domstate", "vm", check=False) for one in lab.hosts.values()}
        expect({name: state for name, state in states.items() if state} == {host.name: self.state}, f"states {states}")
        if self.state == "running":
            self.wait_for_ticks(host)
        output = "".join(serial(one) for one in lab.hosts.values()).replace(".", "")
        expect(self.firmware or output == "B", f"the guest rebooted, or its memory is damaged: {output[:20]}")


def ticking_rom(lab):
    rom = lab.folder / "ticking.rom"
    if not rom.exists():
        subprocess.run(["as", "--32", Path(__file__).with_name("ticking_firmware.S"), "-o", f"{rom}.o"], check=True)
        subprocess.run(["ld", "-m", "elf_i386", "-Ttext", "0", "-e", "0", "--oformat", "binary", f"{rom}.o",
                        "-o", rom], check=True)
    return rom


def serial(host):
    return host.path(SERIAL).read_text(errors="replace") if host.path(SERIAL).exists() else ""


def shell(host, commands):
    if commands:
        host.run(["sh", "-ec", commands])


def clean(lab):
    for host in lab.hosts.values():
        host.virsh("destroy vm; undefine vm --nvram --checkpoints-metadata --snapshots-metadata", check=False)
        shell(host, f"rm -rf {IMAGES}/* {SERIAL}")


def nic(kind, name, model="virtio"):
    return f"<interface type='{kind}'><source {kind}='{name}'/><model type='{model}'/><rom enabled='no'/></interface>"


def volume(pool):
    return (f"<disk type='volume'><driver name='qemu' type='raw' cache='none'/><source pool='{pool}' volume='v.raw'/>"
            "<target dev='vdb'/></disk>")


def network(name, bridge):
    return (f"ip link add {bridge} type bridge; echo \"<network><name>{name}</name><forward mode='bridge'/>"
            f"<bridge name='{bridge}'/></network>\" >/run/net.xml; virsh net-create /run/net.xml")


def with_disk(name, image_format="qcow2", target="dev='vda' bus='virtio'", devices="", **more):
    disk = file_disk(DISK, image_format).replace("dev='vda' bus='virtio'", target)
    usual = {"before": (RAW if image_format == "raw" else QCOW2) + FILL, "check": READ, "copies": True}
    return Shape(name, disk + devices, has_data=True, **{**usual, **more})


def memory(model, more=""):
    return f"<memory model='{model}'><target><size unit='MiB'>256</size><node>0</node>{more}</target></memory>"


LETTERS = "abcdefghijkl"
SHAPES = [
    Shape("i440FX machine"),
    Shape("Q35 machine", machine="q35"),
    Shape("Older machine type", machine="pc-i440fx-6.2"),
    Shape("UEFI", machine="q35", firmware=UEFI),
    Shape("TPM 2.0", TPM),
    Shape("Hot-plugged vCPUs", domain="<vcpu current='1'>4</vcpu>", after="virsh setvcpus vm 3 --live"),
    Shape("Host-model CPU", domain="<cpu mode='host-model'/>"),
    Shape("Hot-plugged DIMM", domain=NUMA,
          after=f'echo "{memory("dimm")}" >/run/dimm.xml; virsh attach-device vm /run/dimm.xml --live'),
    Shape("virtio-mem", memory("virtio-mem", "<block unit='MiB'>2</block><requested>0</requested>"), NUMA),
    Shape("Shared memfd memory", domain="<memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>"),
    Shape("Balloon, RNG and watchdog", "<memballoon model='virtio' freePageReporting='on'/><watchdog model='i6300esb'/>"
          "<rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>"),
    Shape("VNC with a password, USB tablet",
          "<graphics type='vnc' port='-1' listen='127.0.0.1' passwd='lab'/><input type='tablet' bus='usb'/>",
          check="virsh dumpxml vm --security-info | grep -q passwd"),
    Shape("Guest agent channel",
          "<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>"),
    Shape("Bridged virtio and e1000 NICs", nic("bridge", "br0") + nic("bridge", "br0", "e1000")),
    Shape("User-mode NIC", "<interface type='user'><model type='virtio'/><rom enabled='no'/></interface>"),
    Shape("Network on another bridge", nic("network", "office"), both=network("office", "br-$(hostname | tail -c3)")),
    with_disk("Local raw disk", "raw"),
    with_disk("Local qcow2 disk"),
    with_disk("SCSI disk", target="dev='sda' bus='scsi'", devices="<controller type='scsi' model='virtio-scsi'/>"),
    with_disk("SATA disk", target="dev='sda' bus='sata'", machine="q35"),
    with_disk("Disk with a backing file", both=f"qemu-img create -q {IMAGES}/base.img 16M",
              before=f"{QCOW2} -b {IMAGES}/base.img -F raw{FILL}"),
    with_disk("Resized disk", after="virsh blockresize vm vda 24M"),
    with_disk("Backup checkpoints", after="virsh checkpoint-create-as vm monday; virsh checkpoint-create-as vm tuesday",
              check=f"{READ}; virsh checkpoint-parent vm tuesday | grep -q monday; "
                    "virsh checkpoint-dumpxml vm monday --size --no-domain | grep -q size="),
    Shape("Hot-plugged disk", before=RAW + FILL, after=f"virsh attach-disk vm {DISK} vdb --live --cache none",
          check=READ, copies=True, has_data=True),
    Shape("Twelve disks (with `--max-downtime 2s`)",
          "".join(file_disk(DISK + x).replace("vda", "vd" + x) for x in LETTERS),
          before="truncate -s 1M " + " ".join(DISK + x for x in LETTERS), copies=True, options=("--max-downtime=2s",)),
    Shape("Pool in another directory", volume("apart"), copies=True, has_data=True,
          before=f"virsh vol-create-as apart v.raw 16M; virsh vol-upload v.raw {DATA} apart",
          both=f"virsh pool-create-as apart dir --target {IMAGES}/$(hostname) --build"),
    Shape("NBD disk", "<disk type='network'><driver name='qemu' type='raw' cache='none'/><target dev='vda'/>"
          "<source protocol='nbd' name='disk'><host name='127.0.0.1'/></source></disk>", has_data=True,
          both=f"cp {DATA} {DISK}; qemu-nbd --fork --persistent --shared=0 -b 127.0.0.1 -x disk -f raw {DISK}"),
    Shape("CD image on both hosts", CD, both=f"truncate -s 1M {IMAGES}/cd.iso"),
    Shape("Changes pending for the next start", after="virsh setmaxmem vm 256M --config",
          check="virsh dumpxml vm --inactive | grep -q 262144"),
    Shape("Transient guest", after="virsh undefine vm"),
    with_disk("Paused guest", after="virsh suspend vm", state="paused"),
    with_disk("Shut-off guest", after="virsh destroy vm", state="shut off", options=("--offline",)),
    Shape("CD image only at the source", CD, before=f"truncate -s 1M {IMAGES}/cd.iso", refusal="--eject"),
    Shape("Bridge only at the source", nic("bridge", "br9"), before="ip link add br9 type bridge", refusal="br9"),
    Shape("Network only at the source", nic("network", "dmz"), before=network("dmz", "br8"), refusal="dmz"),
    Shape("Pool only at the source", volume("own"), copies=True, refusal="pool own",
          before=f"virsh pool-create-as own dir --target {IMAGES}/own --build; virsh vol-create-as own v.raw 8M"),
    with_disk("libvirt snapshots", after="virsh snapshot-create-as vm one", refusal="snapshot"),
]
