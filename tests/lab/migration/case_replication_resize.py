"""An operator resizes a disk while a replication round creates its scratch files, with several guests replicating.

libvirtd can crash when it undoes a backup whose scratch file has the wrong size, so it must not get one.
"""
import itertools
import os
import signal
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bare import IMAGES, define, expect
from hosts import Lab, Switch, wait_until
from replicated import cluster, create_image, disk_xml, disks_of, dwcp, files_of, guest_io
from staged import wait_known

GUESTS = 6
SCRATCH = "/run/scratch"


def start_paused(agent, name):
    """Returns the guest's UUID, which the names of its scratch files contain."""
    raw, qcow2 = f"{IMAGES}/{name}.raw", f"{IMAGES}/{name}.qcow2"
    create_image(agent.host, raw, "raw", 8, 1)
    create_image(agent.host, qcow2, "qcow2", 8, 1)
    define(agent.lab, agent.host, name, disk_xml("vda", raw) + disk_xml("vdb", qcow2, "qcow2"))
    agent.host.virsh("start", name, "--paused")
    return agent.host.virsh("domuuid", name).strip()


def stop_between_two_disks(agent, uuid):
    """Stops the agent if it has created the first of the guest's two scratch files, and no more."""
    pid, scratch = agent.process.inner_pid, Path(f"/proc/{agent.host.init}/root{SCRATCH}")

    def only_the_first():
        return [path.name[-3:] for path in scratch.glob(f".dwcp-scratch-{uuid}-*")] == ["vda"]
    if not only_the_first():
        return False
    os.kill(pid, signal.SIGSTOP)
    wait_until(lambda: "State:\tT" in Path(f"/proc/{pid}/status").read_text(), 10, "the agent to stop", step=0.001)
    if only_the_first():
        return True
    os.kill(pid, signal.SIGCONT)
    return False


def is_replicated(a, b, name):
    replicas = files_of(b.host, ".dwcp-replica-*")
    return all(any(a.host.run(["qemu-img", "compare", "-U", path, replica], check=False).stdout
                   == "Images are identical.\n" for replica in replicas) for path in disks_of(a.host, name).values())


def as_a_round_begins(short):
    resizes = 2 if short else 24
    with Lab(Switch()) as lab, ThreadPoolExecutor(GUESTS) as pool:
        lab.a.run(["mount", "--mkdir", "-t", "tmpfs", "-o", "size=512m,mode=755", "tmpfs", SCRATCH])
        with cluster(lab, {"A": f"libvirt: {{replication: {{scratch: {SCRATCH}}}}}\n"}) as (a, b):
            uuids = {name: start_paused(a, name) for name in (f"vm{number}" for number in range(GUESTS))}
            wait_known(a, *uuids)
            list(pool.map(lambda name: dwcp(a, "replicate", name, "--to", "B", "--rpo", "3s", "--wait"), uuids))
            for number, name in zip(range(1, resizes + 1), itertools.cycle(uuids)):
                wait_until(lambda: stop_between_two_disks(a, uuids[name]), 120, f"a round of {name} to begin",
                           step=0.001)
                a.host.virsh("blockresize", name, "vda", f"{8 + number}M")
                os.kill(a.process.inner_pid, signal.SIGCONT)
                guest_io(a.host, "vda", f"write -P {number} {7 + number}M 4k", name)
                wait_until(lambda: is_replicated(a, b, name), 120, f"the replica of {name} to equal it", step=1)
            for name in uuids:
                expect(is_replicated(a, b, name), f"the replica of {name} differs from its disks")
            log = a.host.path("/var/log/libvirt/libvirtd.log").read_text(errors="replace")
            expect("different sizes" not in log, "libvirt was asked for a backup with an outdated size")
    return f"{resizes} resizes between the creation of two scratch files, with {GUESTS} guests replicating"


CASES = [as_a_round_begins]
