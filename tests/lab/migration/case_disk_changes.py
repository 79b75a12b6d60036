"""Recovery points from before a disk was removed, replaced or shrunk still start with that disk."""
import json
import os
from concurrent.futures import ThreadPoolExecutor

import released
from bare import IMAGES, define, expect
from hosts import Lab, Switch, wait_until
from replicated import MIB, cluster, create_image, disk_xml, dwcp, files_of
from staged import wait_known

# For cases that destroy replicated guests often. libvirt 9.0 can deadlock if `virsh destroy` meets `backup-begin`, with
# or without dwcp: qemuProcessStop holds the domain's lock while it joins the event thread, which waits for that lock.
MANY_DESTROYS = "11"


class TwoDisks:
    """A paused guest that changes hosts with every failover."""

    def __init__(self, a, b, name):
        self.here, self.there, self.name = a, b, name
        for disk in "vda", "vdb":
            create_image(a.host, f"{IMAGES}/{name}-{disk}.raw", "raw", 4, 2)
        define(a.lab, a.host, name, "".join(disk_xml(disk, f"{IMAGES}/{name}-{disk}.raw") for disk in ("vda", "vdb")))
        a.host.virsh("start", name, "--paused")

    def virsh(self, verb, *words):
        return self.here.host.virsh(verb, self.name, *words)

    def paths(self):
        return dict(line.split() for line in self.virsh("domblklist").splitlines())

    def contents(self):
        return {disk: self.here.host.path(path).read_bytes() for disk, path in self.paths().items()}

    def status(self):
        return self.here.get(f"/v1/guests/{self.name}/replication")

    def sync(self):
        return json.loads(dwcp(self.here, "replicate", "sync", self.name, "--json"))

    def rewrite(self, size):
        self.here.host.path(self.paths()["vdb"]).write_bytes(os.urandom(size))

    def remove(self):
        self.virsh("detach-disk", "vdb", "--config")

    def replace(self):
        path = self.paths()["vdb"]
        self.remove()
        self.sync()
        self.virsh("attach-disk", path, "vdb", "--config", "--cache", "none", "--subdriver", "raw")
        self.rewrite(4 * MIB)

    def shrink_and_grow(self):
        self.rewrite(MIB + 512)
        self.sync()
        self.rewrite(6 * MIB)

    def go_back(self, change, *options):
        """Changes the disks of the stopped guest, and fails over to the point before that."""
        self.virsh("destroy")
        self.rewrite(4 * MIB)
        self.sync()
        wanted = self.contents()
        point = wait_until(lambda: self.status()["state"] == "guest_off" and self.status()["points"], 60,
                           "the last round", step=0.3)[-1]["sequence"]
        change(self)
        self.sync()
        if not options:
            dwcp(self.here, "drill", self.name, "--point", str(point), "--timeout", "2s")
        dwcp(self.here, "failover", self.name, "--point", str(point), *options)
        self.here, self.there = self.there, self.here
        expect(self.contents() == wanted, f"{self.name} has other disks than at point {point}, after {change.__name__}")
        dwcp(self.here, "failover", self.name, "--commit")
        wait_until(lambda: self.status()["state"] == "replicating" and self.status()["from"] == self.here.host.name,
                   120, "the reversed replication", step=0.5)
        dwcp(self.here, "replicate", self.name, "--discard")


def many_guests(short):
    """Every other failover rewinds the replica itself, and the others make a copy."""
    changes, rounds = [TwoDisks.remove, TwoDisks.replace, TwoDisks.shrink_and_grow], 2 if short else 20
    with Lab(Switch(), libvirt=MANY_DESTROYS) as lab, cluster(lab) as (a, b), ThreadPoolExecutor(4) as pool:
        guests = [TwoDisks(a, b, f"vm{number}") for number in range(4)]
        wait_known(a, *(guest.name for guest in guests))
        list(pool.map(lambda guest: dwcp(a, "replicate", guest.name, "--to", "B", "--wait"), guests))
        for number in range(rounds):
            jobs = [pool.submit(guest.go_back, changes[(number + i) % 3], *["--no-undo"][:(number + i) % 2])
                    for i, guest in enumerate(guests)]
            for job in jobs:
                job.result()
        images = [path for agent in (a, b) for path in files_of(agent.host, ".dwcp-replica-*")]
        expect(len(images) == 2 * len(guests), f"images are left over: {images}")
    return f"{4 * rounds} failovers started the earlier disks"


@released.needed(released.BEFORE_OWN_INDEX)
def downgrade(short, old):
    """The latest release would start an earlier point with the disk that has the same name now, so it must see none."""
    with Lab(Switch()) as lab, cluster(lab) as (a, b):
        guest = TwoDisks(a, b, "web")
        wait_known(a, guest.name)
        dwcp(a, "replicate", guest.name, "--to", "B", "--wait")
        guest.virsh("destroy")
        guest.sync()
        last_before = guest.status()["points"][-1]["sequence"]
        guest.replace()
        guest.sync()
        b.stop()
        b.program = old
        b.start()
        guest.rewrite(4 * MIB)
        wait_until(lambda: a.command("replicate", "sync", guest.name).wait(120) == 0, 120, "a round", step=1)
        numbers = [point["sequence"] for point in guest.status()["points"]]
        expect(len(numbers) > 1 and min(numbers) > last_before, f"after {last_before}, it lists {numbers}")
        expect(len(files_of(b.host, ".dwcp-replica-*")) == 2, "the retired image is left over")
        wanted = guest.contents()
        dwcp(a, "failover", guest.name)
        guest.here = b
        expect(guest.contents() == wanted, "the newest point is wrong")
    return f"it lists the points {numbers}, and starts the newest"


CASES = [many_guests, downgrade]
