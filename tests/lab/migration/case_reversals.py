"""After a migration to the replica's host, replication reverses without comparing the disks."""
import random
from concurrent.futures import ThreadPoolExecutor

from bare import IMAGES, define, expect
from hosts import Lab, Switch, wait_until
from replicated import cluster, create_image, disk_xml, dwcp, files_of
from staged import wait_known

DISKS = {"vda": "qcow2", "vdb": "raw"}
DISK_MIB = 8


class Traveller:
    """A paused guest. Each write goes to a new place, so none that is missed can be made up for."""

    def __init__(self, a, b, name):
        self.here, self.there, self.name = a, b, name
        self.places = random.Random(name).sample(range(DISK_MIB * 256), 200)
        for disk, kind in DISKS.items():
            create_image(a.host, self.path(disk), kind, DISK_MIB, DISK_MIB // 2)
        define(a.lab, a.host, name, "".join(disk_xml(disk, self.path(disk), kind) for disk, kind in DISKS.items()))
        a.host.virsh("start", name, "--paused")
        self.uuid = a.host.virsh("domuuid", name)

    def path(self, disk):
        return f"{IMAGES}/{self.name}-{disk}.{DISKS[disk]}"

    def write(self):
        commands = [f"qemu-io -d /machine/peripheral/virtio-disk{number}/virtio-backend \\\"{command}\\\""
                    for number in range(len(DISKS))
                    for command in (f"write -P {len(self.places)} {self.places.pop() * 4}k 4k", "flush")]
        self.here.host.virsh("; ".join(f'qemu-monitor-command {self.name} --hmp "{line}"' for line in commands))

    def skipped(self):
        return sum("replication.comparison_skipped" in line and f'"{self.name}"' in line
                   for line in self.there.log().splitlines())

    def move(self):
        """Returns how many disks were not compared."""
        self.write()
        self.here, self.there = self.there, self.here
        before = self.skipped()
        dwcp(self.there, "migrate", self.name, "--to", self.here.host.name)
        self.write()
        wait_until(lambda: self.here.get(f"/v1/guests/{self.name}/replication").get("from") == self.here.host.name,
                   60, "the reversal", step=0.2)
        dwcp(self.here, "replicate", "sync", self.name)
        for disk in DISKS:
            replica, = files_of(self.there.host, f".dwcp-replica-{self.uuid}-{disk}-*")
            said = self.here.host.run(["qemu-img", "compare", "-U", self.here.host.path(self.path(disk)), replica],
                                      check=False)
            expect(said.returncode == 0, f"the replica of {self.name}'s {disk} differs: {said.stdout} {said.stderr}")
        return self.skipped() - before


def travellers(a, b, count):
    guests = [Traveller(a, b, f"g{number}") for number in range(count)]
    wait_known(a, *(guest.name for guest in guests))
    for guest in guests:
        dwcp(a, "replicate", guest.name, "--to", b.host.name, "--wait")
    return guests


def many_guests(short):
    moves = 2 if short else 20
    with Lab(Switch()) as lab, cluster(lab) as (a, b), ThreadPoolExecutor(4) as pool:
        skipped = sum(pool.map(lambda guest: sum(guest.move() for _ in range(moves)), travellers(a, b, 4)))
        expect(skipped == 4 * moves * len(DISKS), f"only {skipped} comparisons were skipped")
    return f"{4 * moves} reversals"


CASES = [many_guests]
