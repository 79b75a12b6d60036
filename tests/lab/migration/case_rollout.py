"""Three hosts go from a release to today's agent as docs/upgrades.md says: by hand, and by `dwcp rollout`."""
import contextlib
import shlex
import time
from pathlib import Path

import released
from agents import PROGRAM
from case_cluster import CLUSTER_WAIT, joined
from hosts import Failed, Guest, Lab, Load, Switch, wait_until

LOAD = Load(fill=16, dirty=1, working_set=4, check=2, beat_ms=100, tick_ms=50)
# As a package upgrade would, it restarts the agent that runs it. The case plays the service manager.
HOOK = """#!/bin/sh
echo "$DWCP_HOST" >> {calls}
kill $PPID
sleep 60
"""


def alive_hosts(agent):
    return sum(host["state"] == "alive" for host in agent.get("/v1/hosts")["hosts"])


def wait_for_voters(agent):
    def is_whole():
        voters = [host for host in agent.get("/v1/registry")["hosts"] if host["part"] == "votes"]
        return len(voters) == 3 and alive_hosts(agent) == 3
    wait_until(is_whole, 2 * CLUSTER_WAIT, "three voters that answer")


def install(agent, program, settings=""):
    agent.stop()
    agent.program, agent.settings = program, settings
    wait_for_voters(agent.start())


def check_absent_member(a, b, c, guest):
    """An old agent that is down during the others' upgrade still holds new formats back."""
    for agent in a, b, c:
        agent.stop()
    for agent in a, b:
        agent.program = PROGRAM
        agent.start()
    wait_until(lambda: alive_hosts(a) == 2 and a.get("/v1/registry")["no_majority_s"] is None, CLUSTER_WAIT, "a quorum")
    _, refusal = a.command("replicate", guest.name, "--to", "B").communicate(timeout=60)
    if "'C' does not answer" not in refusal:
        raise Failed(f"the cluster version must wait for C: {refusal}")
    c.start()
    install(b, c.program)


def check_mixed_cluster(new, old, guest):
    reason = new.ask("rollout", "--hook", "upgrade", "--dry-run", "--json")["reason"]
    _, refusal = new.command("replicate", guest.name, "--to", old.host.name).communicate(timeout=60)
    if "too old" not in reason or "cluster version" not in refusal:
        raise Failed(f"a mixed cluster must refuse rollouts and new formats: {reason}; {refusal}")
    for source, destination in (new, old), (old, new):
        if (report := source.migrate(guest.name, destination.host))["outcome"] != "completed":
            raise Failed(f"{report}")
    _, refusal = new.command("cache", "status", "--host", old.host.name).communicate(timeout=60)
    slo = new.ask("slo", guest.name, "--json")["total"]
    evidence = new.ask("evidence", "--json", "--out", str(new.host.folder / "evidence"))
    if "upgrade" not in refusal or slo["outage_s"] > 0 or evidence["findings"] or not evidence["gaps"]:
        raise Failed(f"an old agent must be a gap, and no failure: {refusal}; {slo}; {evidence}")


def roll_out(agents, guests, wait_for):
    # The machine's speed must not decide the result.
    agents[0].ask(*"rollout --stages 10,50,100 --hook upgrade --soak 2s --detach --json".split(),
                  "--wait-for", wait_for, "--max-slowdown", "10000", "--max-downtime", "2s")
    state = "running"
    while state == "running":
        time.sleep(0.5)
        for agent in (one for one in agents if one.process.poll() is not None):
            if any(guest.host() is agent.host for guest in guests):
                raise Failed(f"the hook ran under a guest on {agent.host.name}")
            if wait_for == "reboot":
                agent.host.kill()
                agent.host.start()
            agent.program = PROGRAM  # what the hook has installed
            agent.start()
        with contextlib.suppress(OSError):  # this agent restarts too
            state = agents[0].get("/v1/rollout").get("state", state)
    output = "".join(agents[0].command("rollout").communicate(timeout=60))
    if state != "completed":
        raise Failed(output)
    return output


@contextlib.contextmanager
def cluster(program, has_hook):
    """Yield the agents, a guest on each host, and the settings with the hook. The caller must run it on each host."""
    with Lab(Switch()) as lab:
        hook, calls = Path(lab.a.folder) / "upgrade", Path(lab.a.folder) / "calls"
        hook.write_text(HOOK.format(calls=shlex.quote(str(calls))))
        hook.chmod(0o755)
        settings = f"hooks: {{upgrade: {hook}}}\n"
        agents = joined(lab, dict.fromkeys(lab.hosts, settings) if has_hook else None, program=program)
        try:
            guests = [Guest(lab, name=f"web-{n}", memory=128, load=LOAD) for n in (1, 2, 3)]
            for guest, agent in zip(guests, agents):
                guest.start(agent.host)
                guest.wait_filled()
            wait_for_voters(agents[0])
            yield agents, guests, settings
            final = agents[1].ask("rollout", "--finalize", "--json")
            if sorted(calls.read_text().split()) != ["A", "B", "C"] or final["cluster_version"] == "0.1":
                raise Failed(f"hooks ran on {calls.read_text().split()}; {final}")
            if harmed := [health for guest in guests if not (health := guest.check()).whole]:
                raise Failed(f"a guest took harm: {harmed}")
        finally:
            for agent in agents:
                agent.stop()


def same_release(short):
    with cluster(PROGRAM, has_hook=True) as (agents, guests, _):
        return roll_out(agents, guests, "reboot")


@released.needed(released.LATEST)
def by_hand_from_0_1b(short, old):
    with cluster(old, has_hook=False) as (agents, guests, settings):
        a, b, _ = agents
        check_absent_member(*agents, guests[0])
        install(a, PROGRAM, settings)
        check_mixed_cluster(a, b, guests[0])
        install(a, old)  # the old release still opens what the new one has stored
        for agent in agents:
            install(agent, PROGRAM, settings)
        return roll_out(agents, guests, "restart")


@released.needed(released.BEFORE_OWN_INDEX)
def from_0_3b(short, old):
    """An old agent begins the rollout, and a new one ends it. Guests migrate between the releases."""
    with cluster(old, has_hook=True) as (agents, guests, _):
        before = agents[0].status()["version"]
        output = roll_out(agents, guests, "restart")
        if before in (after := [agent.status()["version"] for agent in agents]) or len(set(after)) != 1:
            raise Failed(f"the agents ran {before}, and now run {after}")
        return output


CASES = [same_release, by_hand_from_0_1b, from_0_3b]
