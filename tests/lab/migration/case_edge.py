"""A real guest between a core host and two edge hosts behind `masquerade fully-random`."""
import json
import shlex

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


def move(core, guest, source, target, fault):
    """Orders the migration at the core, and calls `fault` in the middle of it. Returns the downtime."""
    wait_until(lambda: [host["state"] for host in core.get("/v1/hosts")["hosts"]] == ["alive"] * 3
               and core.get(f"/v1/guests/{guest.name}").get("host") == source.host.name,
               2 * CLUSTER_WAIT, "the core to see all hosts, and the guest")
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
    nat = Nat("50mbit")
    with Lab(nat) as lab:
        nat.add_routes()
        a, b, core = (Member(lab, lab[name], f"limits: {{lanes: {lanes}}}\n") for name, lanes in zip("ABC", (2, 0, 2)))

        def kill_relay():
            if core.get("/v1/edge")["relayed_bytes"] < UNDER_WAY:
                raise Failed("the migration between the edge hosts bypassed the relay")
            core.kill()
            core.start()

        try:
            enroll(core, (a, b))
            guest = Guest(lab, memory=160, load=Load(fill=48, dirty=1, working_set=2, check=2, beat_ms=100, tick_ms=50))
            guest.start(core.host)
            guest.wait_filled()
            return "downtimes: " + ", ".join([move(core, guest, core, a, nat.change_public_address),
                                              move(core, guest, a, b, kill_relay),
                                              move(core, guest, b, core, nat.change_public_address)])
        except Failed as failure:
            logs = (f"== agent {agent.host.name}\n{agent.log()[-2500:]}" for agent in (a, b, core) if agent.lives)
            raise Failed("\n".join([str(failure), *logs])) from None
        finally:
            for agent in (a, b, core):
                agent.stop()


CASES = [behind_nat]
