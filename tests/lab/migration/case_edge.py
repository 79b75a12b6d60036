"""A real guest between a core host and two edge hosts behind `masquerade fully-random`."""
import contextlib
import json
import os
import shlex

from bare import IMAGES, define, expect, file_disk
from case_cluster import CLUSTER_WAIT, Member
from hosts import Failed, Guest, Lab, Load, wait_until
from hosts.nat import Nat

MOVE_LIMIT = 300  # seconds
UNDER_WAY = 4_000_000  # bytes


def enroll(core, edges):
    core.become("cluster", "init", "--name", "lab")
    core.start()
    configuration = str(core.host.folder / "agent.yaml")
    join = core.ask("cluster", "invite", "--edge", "--count", "2", "--config", configuration, "--json")["join"]
    for edge in edges:
        folder = edge.host.folder
        edge.ask(*shlex.split(join)[1:], "--node", edge.host.name, "--folder", str(folder / "etc"),
                 "--state", str(folder / "agent"), "--json")
        edge.start()


@contextlib.contextmanager
def edge_cluster(nat, settings=""):
    """Yields the lab, the two edge agents and the core agent."""
    with Lab(nat) as lab:
        nat.add_routes()
        agents = [Member(lab, lab[name], f"limits: {{lanes: {lanes}}}\n{settings}")
                  for name, lanes in zip("ABC", (2, 0, 2))]
        try:
            enroll(agents[2], agents[:2])
            yield lab, *agents
        except Failed as failure:
            logs = (f"== agent {agent.host.name}\n{agent.log()[-2500:]}" for agent in agents if agent.lives)
            raise Failed("\n".join([str(failure), *logs])) from None
        finally:
            for agent in agents:
                agent.stop()


def wait_until_seen(core, name, source):
    wait_until(lambda: [host["state"] for host in core.get("/v1/hosts")["hosts"]] == ["alive"] * 3
               and core.get(f"/v1/guests/{name}").get("host") == source.host.name,
               2 * CLUSTER_WAIT, "the core to see all hosts, and the guest")


def move(core, guest, source, target, fault):
    """Orders the migration at the core, and calls `fault` in the middle of it. Returns the downtime."""
    wait_until_seen(core, guest.name, source)
    command = core.begin(guest.name, target.host, "--max-downtime", "2s")

    def migration():
        return next(iter(source.get("/v1/migrations?here")["migrations"]), {})

    wait_until(lambda: (migration().get("progress") or {}).get("bytes_wire", 0) > UNDER_WAY,
               MOVE_LIMIT, "the migration to be under way", step=0.2)
    fault()
    wait_until(lambda: migration()["state"] == "ended", MOVE_LIMIT, "the migration to end", step=0.5)
    command.communicate(timeout=MOVE_LIMIT)
    if migration()["outcome"] != "completed" or guest.host() is not target.host:
        raise Failed(f"{json.dumps(migration())}\n{guest.states()}")
    if not (health := guest.check()).whole:
        raise Failed(f"the guest took harm: {health}")
    return f"{source.host.name} to {target.host.name} {migration()['report']['downtime_s']:.2f} s"


def behind_nat(short):
    with edge_cluster(nat := Nat("50mbit")) as (lab, a, b, core):
        def kill_relay():
            if core.get("/v1/edge")["relayed_bytes"] < UNDER_WAY:
                raise Failed("the migration between the edge hosts bypassed the relay")
            core.kill()
            core.start()

        guest = Guest(lab, memory=160, load=Load(fill=48, dirty=1, working_set=2, check=2, beat_ms=100, tick_ms=50))
        guest.start(core.host)
        guest.wait_filled()
        return "downtimes: " + ", ".join([move(core, guest, core, a, nat.change_public_address),
                                          move(core, guest, a, b, kill_relay),
                                          move(core, guest, b, core, nat.change_public_address)])


def cached_disks(short):
    """Two guests have equal disks. A sender finds only the blocks that its own trust domain has sent."""
    data = os.urandom(16 << 20)
    with edge_cluster(Nat("50mbit"), "cache: {size: 256MiB}\n") as (lab, a, b, core):
        for name in "one", "two":
            core.host.path(f"{IMAGES}/{name}.img").write_bytes(data)
            define(lab, core.host, name, file_disk(f"{IMAGES}/{name}.img", "raw"))
            core.host.virsh("start", name)
        for name, source, target, hits in (("one", core, a, 0), ("two", core, a, len(data)), ("one", a, b, 0),
                                           ("one", b, core, 0), ("two", a, core, 0)):
            wait_until_seen(core, name, source)
            report = core.migrate(name, target.host, "--copy-storage", "--max-downtime", "2s")
            expect(report["outcome"] == "completed", f"{report}")
            expect(target.host.path(f"{IMAGES}/{name}.img").read_bytes() == data, f"the disk of {name} differs")
            cache = core.ask("cache", "status", "--host", target.host.name, "--json")
            expect(cache["hit_bytes"] == hits, f"expected {hits} cached bytes on {target.host.name}: {cache}")
        return "five disk copies are identical; no site found another's blocks"


CASES = [behind_nat, cached_disks]
