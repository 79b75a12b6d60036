"""The agent of the replica's host is killed before each durable step of a failover, an undo and a commit."""
import itertools
import json
import os
import subprocess
import time
from unittest import mock

from bare import expect
from case_recovery_points import disk_of, replicate
from hosts import Lab, Switch, wait_until
from replicated import MIB, VM, cluster, dwcp, files_of, status, wait_for
from staged import states

COUNTDOWN = "/run/dwcp-countdown"
# It counts the renames and deletions of the files of replicas, so it needs no list of steps.
SHIM = r"""#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
static void step(const char* existing) {
  struct stat left;
  if (strstr(program_invocation_short_name, "qemu") || access(existing, F_OK) != 0) return;
  if (!strstr(existing, "replica") && !strstr(existing, "preserved") && !strstr(existing, "/images/")) return;
  if (strstr(existing, "/run/") == existing || stat(COUNTDOWN, &left) != 0) return;
  if (left.st_size > 0 && truncate(COUNTDOWN, left.st_size - 1) == 0) return;
  unlinkat(AT_FDCWD, COUNTDOWN, 0);
  raise(SIGKILL);
}
#define NEXT(name) ((typeof(&name))dlsym(RTLD_NEXT, #name))
int rename(const char* from, const char* to) { return step(from), NEXT(rename)(from, to); }
int renameat2(int a, const char* from, int b, const char* to, unsigned flags) {
  return step(from), NEXT(renameat2)(a, from, b, to, flags);
}
int remove(const char* path) { return step(path), NEXT(remove)(path); }
int unlink(const char* path) { return step(path), NEXT(unlink)(path); }"""


class Sweep:
    """One guest that fails over back and forth."""

    def __init__(self, a, b):
        self.here, self.there, self.kills = a, b, dict.fromkeys(("failover", "undo", "commit"), 0)
        self.library = a.lab.folder / "countdown.so"
        subprocess.run(["cc", "-std=gnu23", "-shared", "-fPIC", f'-DCOUNTDOWN="{COUNTDOWN}"', "-xc", "-", "-o",
                        self.library, "-ldl"], input=SHIM, text=True, check=True)
        for agent in a, b:
            agent.stop()
            self.start(agent)

    def start(self, agent):
        with mock.patch.dict(os.environ, LD_PRELOAD=str(self.library)):
            agent.start()
        wait_until(lambda: "no_majority_s" in (now := agent.get("/v1/registry")) and now["no_majority_s"] is None, 60,
                   "the quorum", step=0.2)

    def add_point(self):
        """Of the stopped guest. Returns its number and its contents."""
        contents = os.urandom(MIB)
        disk_of(self.here).write_bytes(contents)
        dwcp(self.here, "replicate", "sync", VM)
        points = wait_for(self.here, "the last round", lambda it: it["state"] == "guest_off")["points"]
        return points[-1]["sequence"], contents

    def run(self, operation, victim, steps, *arguments, meanwhile=lambda: None):
        """Kills the victim after so many steps. Returns True, False, or None if the command got no answer."""
        countdown = victim.host.path(COUNTDOWN)
        countdown.write_bytes(bytes(steps))
        client = (self.there if victim is self.here else self.here).command("failover", VM, "--json", *arguments)
        wait_until(lambda: client.poll() is not None or not countdown.exists(), 120, "the command", step=0.05)
        try:
            countdown.unlink()
            is_killed = False
        except FileNotFoundError:
            is_killed = True
            victim.process.wait(10)
            self.kills[operation] += 1
            meanwhile()
            self.start(victim)
        out, error = client.communicate(timeout=300)
        self.said = f"{operation} after {steps} steps: exit {client.returncode}: {out} {error}"
        expect(client.returncode == 0 or is_killed, self.said)
        wait_until(lambda: status(victim).get("state", "failing_over") != "failing_over", 120, self.said, step=0.2)
        return client.returncode == 0 or (False if out and json.loads(out).get("guests") else None)

    def start_point(self, operation, steps, point, contents):
        """The guest runs from that point afterwards, if need be after a second attempt."""
        before, victim = disk_of(self.here).read_bytes(), self.there if operation == "failover" else self.here
        succeeded = self.run(operation, victim, steps, "--point", str(point))
        runs = states(victim.lab, VM).get(victim.host.name) == "running"
        expect(succeeded in (runs, None), f"the guest is {states(victim.lab, VM)} after the {self.said}")
        if not runs:
            expect(disk_of(self.here).read_bytes() == before, f"the disk has changed in the {self.said}")
            self.repeat(operation, point)
        expect(disk_of(victim).read_bytes() == contents, f"the wrong disk has started in the {self.said}")

    def repeat(self, operation, point):
        """A refused attempt leaves nothing that is in the way of the next."""
        wait_until(lambda: self.there.command("failover", VM, "--point", str(point)).wait(120) == 0, 60,
                   f"another {operation} after the {self.said}", step=1)

    def cycle(self, steps):
        self.here.host.virsh("destroy", VM)
        first, second = self.add_point(), self.add_point()
        self.start_point("failover", steps, *second)
        self.here, self.there = self.there, self.here
        wait_for(self.here, "the reversed replication", lambda it: it["state"] == "replicating")
        self.here.host.virsh("destroy", VM)
        self.start_point("undo", steps, *first)
        if not self.run("commit", self.here, steps, "--commit"):
            wait_until(lambda: self.here.command("failover", VM, "--commit").wait(60) == 0, 60, "the commit", step=1)
        wait_until(lambda: not files_of(self.here.host, ".dwcp-replica-*"), 60, f"the deletion after the {self.said}")
        expect(states(self.here.lab, VM) == {self.here.host.name: "running"}, f"the guest after the {self.said}")
        expect(disk_of(self.here).read_bytes() == first[1], f"the disk has changed in the {self.said}")
        dwcp(self.here, "replicate", "sync", VM)
        dwcp(self.here, "replicate", VM, "--discard")

    def undo_while_started(self, steps, point, contents):
        """An operator starts the guest while the agent is dead. Returns whether it was killed."""
        host, kills = self.here.host, self.kills["undo"]
        host.virsh("destroy", VM)
        before = os.urandom(MIB)
        disk_of(self.here).write_bytes(before)
        succeeded = self.run("undo", self.here, steps, "--point", str(point),
                             meanwhile=lambda: host.virsh("start", VM, check=False))
        found = states(self.here.lab, VM)
        expect(found == {host.name: "running"}, f"{found} after the {self.said}")
        allowed = {True: [contents], False: [before], None: [contents, before]}[succeeded]
        expect(disk_of(self.here).read_bytes() in allowed, f"the wrong disk runs after the {self.said}")
        if status(self.here)["preserved"]:
            dwcp(self.here, "replicate", VM, "--discard")
        return self.kills["undo"] > kills


def guest_started_meanwhile(short):
    with Lab(Switch(), limit=3600) as lab, cluster(lab) as (a, b):
        sweep = Sweep(a, b)
        replicate(a, mib=4)
        dwcp(a, "replicate", VM, "--rpo", "1h", "--keep", "5min")
        a.host.virsh("destroy", VM)
        time.sleep(2)
        first = sweep.add_point()
        time.sleep(2)  # closer points are merged
        second = sweep.add_point()
        sweep.start_point("failover", 1000, *second)
        sweep.here, sweep.there = b, a
        wait_for(b, "the reversed replication", lambda it: it["state"] == "replicating")
        for steps in itertools.count(0, 5 if short else 1):
            if not sweep.undo_while_started(steps, *first):
                break
        expect(sweep.kills["undo"] > 0, "the undo was never interrupted")
    return f"{sweep.kills['undo']} kills"


def every_step(short):
    with Lab(Switch(), limit=3600) as lab, cluster(lab) as (a, b):
        sweep = Sweep(a, b)
        replicate(a, mib=4)
        dwcp(a, "replicate", VM, "--rpo", "1h", "--keep", "1min")
        for steps in itertools.count(0, 9 if short else 1):
            kills = sum(sweep.kills.values())
            sweep.cycle(steps)
            if sum(sweep.kills.values()) == kills:
                break
        expect(all(sweep.kills.values()), f"an operation was never interrupted: {sweep.kills}")
    return f"kills: {sweep.kills}"


every_step.limit_s = guest_started_meanwhile.limit_s = 3600
CASES = [every_step, guest_started_meanwhile]
