"""Actions that restart daemons and cut links. They share one lane, so there is one fault at a time."""
import contextlib
import re
import signal
import time
from collections.abc import Iterator
from http.client import HTTPException

from .moves import POST_COPY, REPLICATION
from .operators import VIRSH
from .schedule import Step, action
from .world import AGENT, LIBVIRTD, LINK, RECOVERY_S, Fault, Violation, World

GRACE_S = 3.0  # for the agents to exchange their guest lists again


def is_healthy(world: World) -> bool:
    try:
        for name, agent in world.agents.items():
            hosts, registry = agent.get("/v1/hosts")["hosts"], agent.get("/v1/registry")
            if [host["state"] for host in hosts] != ["alive"] * len(world.hosts):
                return False
            if [host["part"] for host in registry["hosts"]] != ["votes"] * len(world.hosts):
                return False
            if registry["no_majority_s"] is not None or not (world.status(name) or {}).get("ready"):
                return False
    except (OSError, HTTPException, ValueError, KeyError):
        return False
    return True


def await_health(world: World) -> None:
    deadline = time.monotonic() + RECOVERY_S
    while not is_healthy(world):
        if time.monotonic() > deadline:
            raise Violation(f"the cluster lacks a host or a voter for {RECOVERY_S:g} s")
        world.sleep(1)


@contextlib.contextmanager
def fault(step: Step, kind: str, *incompatible: str) -> Iterator[str]:
    """Yields a host. The fault lasts until the cluster has recovered."""
    world, host = step.world, step.any_host()
    step.hold(kind)
    step.await_end_of(*incompatible)
    step.note(host)
    record = Fault(kind, host, time.monotonic())
    world.faults.append(record)
    yield host
    await_health(world)
    world.sleep(GRACE_S)
    record.ended = time.monotonic()
    step.note(f"{host} is over")


@action("fault", 2)
def kill_agent(step: Step) -> None:
    with fault(step, AGENT, POST_COPY) as host:
        step.world.agents[host].kill()
        step.world.sleep(step.random.uniform(0, 3))
        step.world.agents[host].start()


@action("fault")
def restart_agent(step: Step) -> None:
    with fault(step, AGENT, POST_COPY) as host:
        agent = step.world.agents[host]
        agent.process.terminate()
        agent.process.wait(60)  # as long as systemd waits
        agent.start()


def replace_libvirtd(step: Step, number: signal.Signals) -> None:
    with fault(step, LIBVIRTD, VIRSH, REPLICATION) as name:
        host = step.world.lab[name]
        pid = host.path("/run/libvirtd.pid").read_text().strip()
        host.stop_libvirtd(number)
        # Like systemd, kill a daemon that does not stop.
        host.run(["sh", "-c", f"timeout 30 tail --pid={pid} -s 0.1 -f /dev/null || kill -KILL {pid}"], check=False)
        step.world.virsh[name].drop_shells()
        step.world.sleep(step.random.uniform(0.5, 2))
        # No libvirtd can end a guest whose status has no process. docs/migration.md has the operator delete it.
        for status in host.path("/run/libvirt/qemu").glob("*.xml"):
            if re.search("<domstatus [^>]*pid='(0|-1)'", status.read_text()):
                step.note(f"deleting {status.name}, which has no process")
                status.unlink()
        host.start_libvirtd()


@action("fault")
def kill_libvirtd(step: Step) -> None:
    replace_libvirtd(step, signal.SIGKILL)


@action("fault")
def restart_libvirtd(step: Step) -> None:
    replace_libvirtd(step, signal.SIGTERM)


@action("fault", 2)
def cut_link(step: Step) -> None:
    with fault(step, LINK) as host:
        step.world.lab.link.set_port(step.world.lab[host], up=False)
        step.world.sleep(step.random.choice([0.5, 2, 5, 15]))
        step.world.lab.link.set_port(step.world.lab[host], up=True)
