"""kill -9 of whoever takes part, at ten points each: the guest runs on exactly one host, whole, and status says so."""
import os
import signal
import time

from hosts import Disk, Failed, Load, Wan, wait_until
from stage import Stage

LINK = "delay=10ms,rate=200Mbit/s"
LOAD = Load(fill=96, zero=20, text=40, dirty=5, working_set=8)
# Seconds after the beginning, or the first record of that name in the log of an agent ("source" or "target").
EARLY = [0.05, 0.3, 0.8, 1.5, 2.2]
HAND_OVER = [("source", "migration.guest_stopped"), ("target", "migration.prepared"), ("source", "migration.decided"),
             ("target", "migration.owner"), ("source", "migration.settled")]
BEFORE_DECISION = [0.05, 0.2, 0.4, 0.6, 0.9, 1.3, 1.7, 2.1, ("source", "migration.guest_stopped"),
                   ("target", "migration.prepared")]
QEMU_STARTS = ("target", "its QEMU starts")  # no record: libvirt is in the midst of a call then, and nothing was sent yet
QEMU_LISTENS = ("target", "its QEMU listens")  # nor of this: nobody has connected to it yet
POINT_LIMIT = 60


def wait_for(point, stage, source, target, started):
    """False when the migration ended before the point came."""
    if isinstance(point, float):
        time.sleep(point)
        return True
    side, record = point
    agent = stage.agents[source if side == "source" else target]
    begin = started[side]

    def seen():
        if point == QEMU_STARTS:
            return target.path(f"/run/libvirt/qemu/{stage.guest.name}.pid").exists()
        if point == QEMU_LISTENS:
            return any(target.path("/run/dwcp/moves").glob("*/qemu"))
        return f'"{record}"' in agent.log()[begin:]
    try:
        wait_until(seen, POINT_LIMIT, f"{record} at the {side}", step=0.001)
    except Failed:
        return False
    return True


def kill_agent(which):
    def kill(stage, source, target, client):
        stage.agents[source if which == "source" else target].kill()
    return kill


def kill_client(stage, source, target, client):
    client.kill()


def kill_qemu(stage, source, target, client):
    """The destination's, when there is one by then."""
    file = target.path(f"/run/libvirt/qemu/{stage.guest.name}.pid")
    if file.exists():
        pid = int(file.read_text())
        target.run(["kill", "-KILL", str(pid)], check=False)


def one(stage, point, kill):
    source = stage.here()
    target = stage.lab.other(source)
    started = {"source": len(stage.agents[source].log()), "target": len(stage.agents[target].log())}
    client = stage.agents[source].begin(stage.guest.name, target)
    reached = wait_for(point, stage, source, target, started)
    kill(stage, source, target, client)
    for host in (source, target):
        if stage.agents[host].process.poll() is not None:
            stage.agents[host].start()
    if kill is not kill_client:
        wait_until(lambda: client.poll() is not None, 60, "dwcp migrate to end")
    else:
        wait_until(lambda: not stage.agents[source].status()["migrations"]
                   or stage.agents[source].status()["migrations"][-1]["state"] == "ended", 120, "the migration to go on and end")
    host = stage.settle()
    stage.must_be_whole()
    leftovers = [path for h in stage.lab.hosts.values() for path in h.path("/run/dwcp/moves").glob("*")]
    if leftovers:
        raise Failed(f"sockets were left behind: {leftovers}")
    return f"{point if isinstance(point, float) else point[1]}{'' if reached else ' (not reached)'} -> {host.name}"


def at_points(points, kill, short):
    with Stage(link=Wan(LINK), load=LOAD, settings="session:\n  resume_timeout: 10s\n") as stage:
        outcomes = []
        for point in (points[1::3] if short else points):
            try:
                outcomes.append(one(stage, point, kill))
            except Failed as failure:
                raise Failed(f"at {point}, after {outcomes}: {failure}\n{stage.guest.states()}\n{stage.logs(6000)}")
        return "; ".join(outcomes)


def source_agent(short):
    return at_points(EARLY + HAND_OVER, kill_agent("source"), short)


def destination_agent(short):
    return at_points(EARLY + HAND_OVER, kill_agent("target"), short)


def client(short):
    return at_points(EARLY + HAND_OVER, kill_client, short)


def destination_qemu(short):
    return at_points(BEFORE_DECISION, kill_qemu, short)


def listening_qemu(short):
    """The destination's dies while libvirt's word that it is ready travels: no stream's end tells the source."""
    def kill(*who):
        time.sleep(0.15)
        kill_qemu(*who)

    outcomes = []
    for disk in (None, Disk(mib=32)):
        with Stage(link=Wan("delay=150ms,rate=200Mbit/s"), load=LOAD, disk=disk) as stage:
            try:
                outcomes.append(one(stage, QEMU_LISTENS, kill))
            except Failed as failure:
                raise Failed(f"{'with' if disk else 'without'} a disk: {failure}\n{stage.logs()}") from None
    return "; ".join(outcomes)


def power_of_source(short):
    """A guest that starts with its host was handed over when that lost its power: the host must not start it again when it is back."""
    with Stage(link=Wan(LINK), load=LOAD, settings="session:\n  resume_timeout: 10s\n") as stage:
        source, target = stage.lab.a, stage.lab.b
        source.virsh("autostart", stage.guest.name)
        started = {"source": 0, "target": 0}
        stage.agents[source].begin(stage.guest.name, target)
        if not wait_for(("target", "migration.owner"), stage, source, target, started):
            raise Failed(f"it was not handed over\n{stage.logs()}")
        source.kill()
        source.start()
        if (state := stage.guest.states()[source.name]) == "running":
            raise Failed("it runs on both hosts")
        stage.agents[source].start()
        if stage.settle() is not target:
            raise Failed(f"it runs where it was before: {stage.guest.states()}")
        wait_until(lambda: "enable" in target.virsh("dominfo", stage.guest.name).split("Autostart:")[1][:20], 30,
                   "the guest to start with its new host")
        return f"{state or 'gone'} when its host was back; {stage.must_be_whole()}"


def power_before(short):
    """The same, and it was not handed over yet: it starts with its host as ever."""
    with Stage(link=Wan(LINK), load=LOAD, settings="session:\n  resume_timeout: 10s\n") as stage:
        source, target = stage.lab.a, stage.lab.b
        source.virsh("autostart", stage.guest.name)
        stage.agents[source].begin(stage.guest.name, target)
        time.sleep(2)
        source.kill()
        source.start()
        stage.agents[source].start()
        if stage.settle() is not source:
            raise Failed(f"it is gone from its host: {stage.guest.states()}")
        if "enable" not in source.virsh("dominfo", stage.guest.name).split("Autostart:")[1][:20]:
            raise Failed("it does not start with its host any more")
        return "it started with its host"


CASES = [source_agent, destination_agent, client, destination_qemu, listening_qemu, power_of_source, power_before]
