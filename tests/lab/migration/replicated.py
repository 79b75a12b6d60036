"""Two hosts and a witness, with a guest that is replicated from A to B."""
import contextlib
import os
import re
import time
from datetime import datetime

from bare import IMAGES, expect
from case_cluster import joined
from case_registry import Scene
from hosts import Failed, wait_until

VM = "web"
MIB = 1 << 20
ROUTINE = r'"name":"(replication\.point|amst\.|api\.)'


def disk_xml(target, source, image_format="raw", kind="file", more=""):
    source = f"<source file='{source}'/>" if kind == "file" else source
    return (f"<disk type='{kind}' device='disk'><driver name='qemu' type='{image_format}' cache='none'/>{source}"
            f"<target dev='{target}' bus='virtio'/>{more}</disk>")


def create_image(host, path, image_format, mib, random_mib):
    """The random data is at the end."""
    seed = f"{IMAGES}/seed-{os.path.basename(path)}"
    with open(host.path(seed), "wb") as file:
        file.seek((mib - random_mib) * MIB)
        file.write(os.urandom(random_mib * MIB))
    host.run(["qemu-img", "convert", "-f", "raw", "-O", image_format, seed, path])
    host.path(seed).unlink()


def disks_of(host, vm=VM):
    return dict(line.split() for line in host.virsh("domblklist", vm).splitlines())


def files_of(host, pattern):
    return sorted(host.path(IMAGES).glob(pattern))


def guest_io(host, target, command, vm=VM):
    """As if the guest did it, even a paused one."""
    device = f"/machine/peripheral/virtio-disk{ord(target[-1]) - ord('a')}/virtio-backend"
    for text in (command, "flush"):
        host.virsh("qemu-monitor-command", vm, "--hmp", f'qemu-io -d {device} "{text}"')


def dwcp(agent, *arguments):
    process = agent.command(*arguments)
    out, error = process.communicate(timeout=240)
    expect(process.returncode == 0, f"dwcp {' '.join(arguments)}: exit {process.returncode}: {out} {error}")
    return out


def status(agent):
    return agent.get(f"/v1/guests/{VM}/replication")


def wait_for(agent, what, condition, seconds=120):
    try:
        return wait_until(lambda: "state" in (now := status(agent)) and condition(now) and now, seconds, what, step=0.5)
    except Failed as failure:
        raise Failed(f"{failure}: {dict(status(agent), points=None)}") from None


def unix_time(text):
    return datetime.fromisoformat(text).timestamp()


def next_point(agent):
    """Waits for a recovery point of this agent's guest that holds everything written so far."""
    now = time.time()
    return wait_for(agent, "a new recovery point",
                    lambda it: it["from"] == agent.host.name and it["state"] == "replicating"
                    and it["newest_point"] and unix_time(it["newest_point"]) > now,
                    seconds=400)  # creating LUKS images takes much CPU time


def wait_until_listed(agent):
    wait_until(lambda: f"'{VM}'" in str(agent.ask("status", "--cluster", "--json")), 60, "the guest", step=0.5)


@contextlib.contextmanager
def cluster(lab, settings=None, witness="C"):
    """Yields the agents of A and B, and that of C unless it is the witness."""
    agents = joined(lab, settings, witness=witness)
    try:
        wait_until(lambda: all(Scene.votes(agent) == 3 for agent in agents), 60, "three voters", step=0.5)
        yield agents[:2] if witness else agents
    except Failed as failure:
        logs = ["\n".join(line for line in agent.log().splitlines() if not re.search(ROUTINE, line))[-2500:]
                for agent in agents[:2]]
        raise Failed(f"{failure}\n== agent A\n{logs[0]}\n== agent B\n{logs[1]}") from None
    for agent in agents:
        agent.stop()
        expect(agent.process.returncode == 0, f"agent {agent.host.name} did not stop cleanly: {agent.log()[-1500:]}")
