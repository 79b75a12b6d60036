"""Guests whose migration stream has sections beside RAM: backup checkpoints and virtio-mem."""
import re
import time
from concurrent.futures import ThreadPoolExecutor

import released
from agents import Agents
from bare import IMAGES, expect, expect_completed, file_disk
from hosts import Lab, Wan, wait_until
from shapes import NUMA, memory, shell, ticking_rom

LINK = "delay=5ms,rate=200Mbit/s"
VIRTIO_MEM = memory("virtio-mem", "<block unit='MiB'>2</block><requested>0</requested>")
CLUSTER = 1 << 16


class SectionGuest:
    def __init__(self, lab, name, checkpoint, virtio_mem):
        self.lab, self.name, self.checkpoint = lab, name, checkpoint
        self.log, self.disk = f"/var/lib/libvirt/serial/{name}.log", f"{IMAGES}/{name}.qcow2"
        lab.a.path("/run/vm.xml").write_text(
            f"<domain type='qemu'><name>{name}</name><memory unit='MiB'>128</memory>{NUMA if virtio_mem else ''}"
            f"<features><acpi/></features><os><type>hvm</type><loader type='rom'>{ticking_rom(lab)}</loader></os>"
            f"<devices><emulator>{lab.assets.qemu}</emulator>{VIRTIO_MEM if virtio_mem else ''}"
            f"{file_disk(self.disk, 'qcow2') if checkpoint else ''}"
            f"<serial type='file'><source path='{self.log}' append='on'/></serial></devices></domain>")
        shell(lab.a, f"qemu-img create -q -f qcow2 {self.disk} 16M; virsh define /run/vm.xml; virsh start {name}")
        if checkpoint:
            lab.a.virsh("checkpoint-create-as", name, "monday")
        self.written = 0  # bytes since the checkpoint
        self.verify(lab.a)

    def output(self, host):
        return host.path(self.log).read_text() if host.path(self.log).exists() else ""

    def verify(self, host):
        size, other = len(self.output(host)), self.lab.other(host)
        wait_until(lambda: len(self.output(host)) > size + 1, 30, f"{self.name} to run on {host.name}")
        expect(not other.virsh("domstate", self.name, check=False), f"{self.name} is on both hosts")
        expect((self.output(host) + self.output(other)).replace(".", "") == "B", f"{self.name} is damaged")
        if self.checkpoint:
            self.verify_bitmap(host)

    def verify_bitmap(self, host):
        """Each call writes one more cluster, so the bitmap in an earlier copy of the disk does not pass."""
        wait_until(lambda: host.virsh("checkpoint-list", self.name, "--name"), 30, "the checkpoint's definition")
        host.virsh("qemu-monitor-command", self.name, "--hmp",
                   f'qemu-io -d virtio-disk0/virtio-backend "write -P 7 {self.written} {CLUSTER}"')
        self.written += CLUSTER
        xml = host.virsh("checkpoint-dumpxml", self.name, "monday", "--size", "--no-domain")
        expect(f"size='{self.written}'" in xml, f"the bitmap has changed: {xml}")


def is_encoded(report):
    expect_completed(report)
    return any(kind["bytes_in"] for kind in report["classes"].values())


def many_guests(short):
    rounds = 2 if short else 20
    with Lab(Wan(LINK), libvirt="11") as lab, Agents(lab) as agents:
        kinds = (True, False), (False, True), (True, True), (True, False)
        guests = [SectionGuest(lab, f"g{number}", *kind) for number, kind in enumerate(kinds)]

        def move(guest, source):
            is_paused = guest is guests[-1]  # its bitmap's sections then recur between those of RAM
            if is_paused:
                source.virsh("suspend", guest.name)
            report = agents[source].migrate(guest.name, lab.other(source))
            expect(is_encoded(report) and not report["warnings"], str(report))
            if is_paused:
                lab.other(source).virsh("resume", guest.name)
            guest.verify(lab.other(source))

        with ThreadPoolExecutor(len(guests)) as pool:
            for source in [lab.a, lab.b] * (rounds // 2):
                list(pool.map(move, guests, [source] * len(guests)))
    return f"{rounds * len(guests)} encoded migrations"


def staging_rests(short):
    with Lab(Wan(LINK), libvirt="11") as lab, Agents(lab) as agents:
        def syncs():
            return int(re.search(r"memory_iteration: *(\d+)", lab.a.virsh("domjobinfo", "vm", "--rawstats"))[1])

        guest = SectionGuest(lab, "vm", True, True)
        agents[lab.a].migrate("vm", lab.b, "--stage")
        time.sleep(5)  # the first rests are short
        before, began = syncs(), time.monotonic()
        time.sleep(10)
        rate = (syncs() - before) / (time.monotonic() - began)
        expect(rate < 300, f"QEMU synchronises its dirty log {rate:.0f} times a second")
        expect(is_encoded(agents[lab.a].ask("switchover", "vm", "--json")), "memory was not encoded")
        guest.verify(lab.b)
    return f"{rate:.0f} synchronisations a second"


@released.needed(released.BEFORE_OWN_INDEX)
def released_agent(short, old):
    """It cannot read the sections, so both directions leave the stream opaque, and staging is deferred."""
    with Lab(Wan(LINK), libvirt="11") as lab, Agents(lab, programs={"B": old}) as agents:
        guest = SectionGuest(lab, "vm", True, True)
        progress = agents[lab.a].migrate("vm", lab.b, "--stage")["progress"]
        expect(progress["staging"]["state"] == "deferred", str(progress))
        report = agents[lab.a].ask("switchover", "vm", "--json")
        expect(not is_encoded(report) and "dirty-bitmap" in str(report["warnings"]), str(report))
        guest.verify(lab.b)
        expect_completed(agents[lab.b].migrate("vm", lab.a))
        guest.verify(lab.a)
    return report["warnings"][0]


CASES = [many_guests, staging_rests, released_agent]
