"""Failovers, undos and repairs do what their commands report, and delete nothing without need."""
import json
import random
import time
from concurrent.futures import ThreadPoolExecutor

from bare import IMAGES, define, expect
from case_recovery_points import disk_of, flip_bit, replica_of, replicate, replicated, shut_down
from hosts import Lab, Switch, wait_until
from replicated import MIB, VM, cluster, create_image, disk_xml, dwcp, guest_io, status, wait_for
from staged import wait_known


class FailedOver:
    """A guest that was saved on A, and now runs on B with two kept points."""

    def __init__(self, a, b, name):
        self.a, self.b, self.name, self.points = a, b, name, {}
        self.draw = random.Random(name)
        dwcp(a, "replicate", name, "--to", "B", "--wait")
        self.points[1] = disk_of(a, name).read_bytes()
        self.write(a, 100)
        wait_until(lambda: self.virsh(a, "managedsave"), 60, "the save", step=0.5)
        self.memory = a.host.path(f"/var/lib/libvirt/qemu/save/{name}.save").read_bytes()
        last = disk_of(a, name).read_bytes()
        dwcp(a, "failover", name)
        self.points[self.status()["kept_points"][-1]["sequence"]] = last

    def virsh(self, agent, verb, *words):
        return agent.host.run(["virsh", verb, self.name, *words], check=False).returncode == 0

    def status(self):
        return self.a.get(f"/v1/guests/{self.name}/replication")

    def write(self, agent, pattern):
        self.virsh(agent, "qemu-monitor-command", "--hmp",
                   f'qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend "write -f -P {pattern} 1M 64k"')

    def expect_memory_preserved(self):
        preserved = wait_until(lambda: self.status()["preserved"], 60, "the preserved files", step=0.5)[0]["paths"]
        expect(any(self.a.host.path(path).read_bytes() == self.memory for path in preserved if ".save" in path),
               f"the saved memory of {self.name} is not in {preserved}")

    def begin_undo(self, number, is_disturbed, power_off=False):
        """Returns once the agent has accepted it."""
        self.write(self.b, number + 1)
        if not power_off:
            self.b.host.virsh("destroy", self.name)
        self.before, self.point = disk_of(self.b, self.name).read_bytes(), self.draw.choice(list(self.points))
        known = {job["id"] for job in self.status()["jobs"]}
        self.client = self.a.command("failover", self.name, "--point", str(self.point), "--confirm-lost", "--json",
                                     *["--power-off"] * power_off)
        wait_until(lambda: self.client.poll() is not None or {job["id"] for job in self.status()["jobs"]} - known,
                   60, "the job", step=0.05)
        if is_disturbed:
            time.sleep(self.draw.uniform(0, 0.3))
            self.virsh(self.b, "start")

    def judge_undo(self):
        """Returns whether it has succeeded."""
        said = "".join(self.client.communicate(timeout=300))
        succeeded = self.client.returncode == 0
        state, now = self.b.host.virsh("domstate", self.name, check=False), self.status()
        expect(now["state"] != "failing_over", f"{self.name} is still failing over after: {said}")
        expect(self.name in self.b.host.virsh("list", "--all", "--persistent"), f"{self.name} is undefined: {said}")
        expect(state == "running" or not succeeded, f"{self.name} is {state} after: {said}")
        expect(disk_of(self.b, self.name).read_bytes() == (self.points[self.point] if succeeded else self.before),
               f"the disk of {self.name} contradicts: {said}")
        self.virsh(self.b, "start")
        return succeeded


def many_undos(short):
    """Somebody starts half of the guests during their undos, and the agent is killed in every fifth round.

    The agent powers two of the four guests off itself."""
    names, outcomes = [f"vm{number}" for number in range(4)], []
    with Lab(Switch()) as lab, cluster(lab) as (a, b), ThreadPoolExecutor(4) as pool:
        for name in names:
            create_image(a.host, f"{IMAGES}/{name}.raw", "raw", 16, 4)
            define(lab, a.host, name, disk_xml("vda", f"{IMAGES}/{name}.raw"))
            a.host.virsh("start", name, "--paused")
        wait_known(a, *names)
        guests = list(pool.map(lambda name: FailedOver(a, b, name), names))
        list(pool.map(FailedOver.expect_memory_preserved, guests))
        for number in range(2 if short else 20):
            list(pool.map(FailedOver.begin_undo, guests, [number] * 4, [False, True] * 2, [False, False, True, True]))
            if number % 5 == 1:
                b.kill()
                b.start()
            outcomes.append(list(pool.map(FailedOver.judge_undo, guests)))
            expect(number % 5 == 1 or all(outcomes[-1][::2]), f"an undisturbed undo failed in round {number}")
    return f"{sum(map(sum, outcomes))} of {4 * len(outcomes)} undos succeeded, and the others changed nothing"


def repair_between_rounds(short):
    with replicated() as (a, b):
        dwcp(a, "replicate", VM, "--rpo", "1d")
        wait_for(a, "the rounds to end", lambda it: it["lag_s"] > 3)
        flip_bit(replica_of(b), 13 * MIB)
        dwcp(a, "replicate", "scrub", VM)
        expect(replica_of(b).read_bytes() == disk_of(a).read_bytes(), "the block was not repaired")
        return "repaired despite an RPO of a day"


def slow_last_round(short):
    """The API accepts the failover before the guest's last writes have crossed the link."""
    with replicated({"A": "links: {slow: {rate: 4Mbit/s}}\n"}) as (a, b):
        dwcp(a, "replicate", VM, "--rpo", "1d")
        a.host.virsh("destroy", VM)
        last = random.randbytes(6 * MIB) + disk_of(a).read_bytes()[6 * MIB:]
        disk_of(a).write_bytes(last)
        started, = json.loads(dwcp(a, "failover", VM, "--detach", "--json"))["guests"]
        job, = status(a)["jobs"]
        expect((job["id"], job["point"]) == (started["job"], None), f"the job does not wait: {job}")
        job, = wait_for(a, "the job", lambda it: it["jobs"] and it["jobs"][0]["state"] != "running")["jobs"]
        expect(job["state"] == "succeeded" and disk_of(b).read_bytes() == last, f"writes were lost: {job}")
        return "the job waited for the last round"


def full_host(short):
    """Another program has used up the reserve of the spool and the images."""
    with Lab(Switch()) as lab:
        lab.b.run(["mount", "-t", "tmpfs", "-o", "size=100m,mode=755", "tmpfs", IMAGES])
        with cluster(lab, {"B": f"libvirt: {{replication: {{spool: {IMAGES}/spool}}}}\n"}) as (a, b):
            replicate(a)
            first = disk_of(a).read_bytes()
            guest_io(a.host, "vda", "write -P 1 13M 64k")
            dwcp(a, "replicate", "sync", VM)
            b.host.run(["sh", "-c", f"cat /dev/zero >{IMAGES}/filler; truncate -s -3M {IMAGES}/filler"])
            guest_io(a.host, "vda", "write -P 2 1M 4k")
            now = wait_for(a, "several failed rounds", lambda it: it["state"] == "failing" and it["lag_s"] > 8)
            expect(now["points"][0]["sequence"] == 1, f"points were dropped in vain: {now}")
            b.host.run(["truncate", "-s", "-3M", f"{IMAGES}/filler"])  # enough for rounds, but not for a copy
            shut_down(a)
            started, = json.loads(dwcp(a, "failover", VM, "--point", "1", "--json"))["guests"]
            lab.b.path("/run/first").write_bytes(first)
            b.host.run(["cmp", "/run/first", f"{IMAGES}/{VM}.raw"])
            expect(started["kept_point_count"] == 0, f"{started}")
            return "the points stay, and the oldest starts without a copy"


CASES = [many_undos, repair_between_rounds, slow_last_round, full_host]
