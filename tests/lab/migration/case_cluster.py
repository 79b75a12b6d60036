"""Three hosts that join by one command each, and one that is emptied from Python, as from a notebook."""
import json
import os
import shlex
import sys
from pathlib import Path

from agents import PORT, PROGRAM, Agent
from hosts import Failed, Guest, Lab, Load, Switch, wait_until

CLUSTER_WAIT = 30  # seconds, until hosts know each other
BUILD = PROGRAM.parent.parent.parent  # with the module's extension
MODULE = Path(__file__).resolve().parents[3] / "bindings/python"
REGISTRY = "registry:\n  kind: hosts\n"
NOTEBOOK = """
import dwcp, json
with dwcp.connect() as cluster:
    plan = cluster.evacuate("A")
    steps = [str(step) for step in plan.run()]
    print(json.dumps({"steps": steps, "guests": {g["name"]: g["host"] for g in cluster.snapshot()["guests"]}}))
"""


class Member(Agent):
    """An agent with the configuration that `dwcp cluster` wrote."""

    def configuration(self):
        """What `dwcp cluster` wrote, and these settings; a `registry` among them takes the place of that one."""
        text = (Path(self.host.folder) / "etc/agent.yaml").read_text()
        return (text.replace(REGISTRY, "") if "registry:" in self.settings else text) + self.settings

    def become(self, *command):
        """dwcp cluster init or join, on its host."""
        folder = Path(self.host.folder)
        return self.ask(*command, "--node", self.host.name, "--listen", f"{self.host.address}:{PORT}",
                        "--folder", str(folder / "etc"), "--state", str(folder / "agent"), "--json")

    def python(self, program):
        """The object that a program with the module dwcp prints, on this host."""
        environment = {**os.environ, "PYTHONPATH": f"{MODULE}:{BUILD / 'python'}", "PYTHONDONTWRITEBYTECODE": "1"}
        done = self.host.run([sys.executable, "-c", program], timeout=300, env=environment)
        return json.loads(done.stdout.splitlines()[-1])


def joined(lab, settings=None, witness=None, program=PROGRAM):
    """Agents of all hosts, the first of which made the cluster. settings: further lines of their configurations, by name;
    witness: the host that votes and has no hypervisor."""
    first, *others = (Member(lab, host, (settings or {}).get(name, ""), program) for name, host in lab.hosts.items())
    join = first.become("cluster", "init", "--name", "lab")["join"]
    first.start()
    for member in others:
        member.become(*shlex.split(join)[1:])
        if member.host.name == witness:
            member.flags = ["--witness"]
            member.host.stop_libvirtd()
        member.start()
        join = first.ask("cluster", "invite", "--config", str(Path(first.host.folder) / "agent.yaml"), "--json")["join"]
    for member in (first, *others):
        wait_until(lambda m=member: [h["state"] for h in m.ask("cluster", "status", "--json")["hosts"]] == ["alive"] * len(lab.hosts),
                   CLUSTER_WAIT, f"host {member.host.name} to know the others")
    return first, *others


def evacuation(short):
    with Lab(Switch()) as lab:
        a, b, c = joined(lab)
        try:
            load = Load(fill=48, dirty=5, working_set=8)
            guests = [Guest(lab, name=name, memory=192, load=load) for name in ("web-1", "web-2", "db-1", "db-2")]
            for guest in guests:
                guest.start(lab.a)
            for guest in guests:
                guest.wait_filled()
            done = c.python(NOTEBOOK)  # on another host than the one that is emptied
            places = {guest.name: guest.host().name for guest in guests}
            if "A" in places.values() or done["guests"] != places:
                raise Failed(f"{done}; they run on {places}\n{a.log()[-2000:]}")
            refused = b.migrate(next(name for name, host in places.items() if host == "B"), lab.a)
            if "dwcp release A" not in refused["reason"]:
                raise Failed(f"a host that stays empty took a guest: {refused}")
            b.ask("release", "A", "--json")
            name = next(name for name, host in places.items() if host == "C")
            back = c.ask("migrate", name, "--json", limit=240)  # where the cluster chooses
            if back["outcome"] != "completed":
                raise Failed(f"{back}")
            healths = [guest.check() for guest in guests]
            if not all(health.whole for health in healths):
                raise Failed(f"a guest took harm: {healths}")
            return f"{places}, then {name} to {back['to']}; {healths[0]}"
        finally:
            for agent in (a, b, c):
                agent.stop()


def a_port_turns_slow(short):
    """After the paths were tried, B's port carries next to nothing: who was to go there goes to C."""
    switch = Switch("100mbit")
    with Lab(switch) as lab:
        a, b, c = joined(lab)
        try:
            load = Load(fill=48, dirty=1, working_set=4, check=2, beat_ms=100, tick_ms=50)
            guests = [Guest(lab, name=name, memory=160, load=load) for name in ("web-1", "web-2", "db-1")]
            for guest in guests:
                guest.start(lab.a)
            for guest in guests:
                guest.wait_filled()
            plan = a.ask("evacuate", "A", "--dry-run", "--try-path", "--json")
            if {move["to"] for move in plan["moves"]} != {"B", "C"}:
                raise Failed(f"guests were to go to both other hosts: {plan}")
            switch.hold(lab.b, "1mbit")
            command = a.command("evacuate", "A")
            said = "".join(command.communicate(timeout=240))
            places = {guest.name: guest.host().name for guest in guests}
            if command.returncode != 0 or set(places.values()) != {"C"} or "replanned" not in said:
                raise Failed(f"exit {command.returncode}; they run on {places}\n{said}")
            if harmed := [health for guest in guests if not (health := guest.check()).whole]:
                raise Failed(f"a guest took harm: {harmed}")
            return said
        finally:
            for agent in (a, b, c):
                agent.stop()


CASES = [evacuation, a_port_turns_slow]
