"""Three hosts that decide by majority where a guest is: whoever is lost during a migration, it runs on one host, and nobody waits for the dead."""

import time

from case_cluster import joined
from case_disks import disk_of_all
from hosts import Failed, Guest, Lab, Load, Switch, wait_until

LOAD = Load(fill=64, dirty=5, working_set=8)
SETTLE_LIMIT = 90  # seconds
MAJORITY_LIMIT = 60


class Scene:
    """Three agents, all of which vote, and a guest on host A."""

    def __init__(self, disk=None, load=LOAD, prepare=lambda lab: None, **members):
        """prepare: called with the lab before the guest starts; members: as of joined()."""
        self.disk, self.load, self.prepare, self.members = disk, load, prepare, members

    def __enter__(self):
        self.lab = Lab(Switch())
        self.lab.__enter__()
        try:
            members = joined(self.lab, **self.members)
            self.agents = {member.host.name: member for member in members}
            for member in members:
                wait_until(lambda m=member: self.votes(m) == 3, MAJORITY_LIMIT, f"three voters, as host {member.host.name} knows them")
            self.prepare(self.lab)
            self.guest = Guest(self.lab, name="web", memory=192, load=self.load, disk=self.disk)
            self.guest.start(self.lab.a)
            self.guest.wait_filled()
        except BaseException:
            self.lab.__exit__(None, None, None)
            raise
        return self

    def __exit__(self, *details):
        for agent in self.agents.values():
            agent.stop()
        return self.lab.__exit__(*details)

    @staticmethod
    def votes(agent):
        registry = agent.ask("cluster", "registry", "--json")
        if registry.get("no_majority_s") is not None:
            return 0
        return sum(host["part"] == "votes" for host in registry.get("hosts", []))

    def logs(self, size=3000):
        return "\n".join(f"== agent {name}\n{agent.log()[-size:]}" for name, agent in self.agents.items())

    def alive(self):
        return [agent for agent in self.agents.values() if agent.process.poll() is None]

    def settle(self):
        """The one host that runs the guest, when no living agent waits for anybody."""
        def one():
            if any(agent.status()["unsettled"] or agent.status()["incoming"] for agent in self.alive()):
                return None
            states = {name: state for name, state in self.guest.states().items() if state}
            running = [name for name, state in states.items() if state == "running"]
            if len(running) > 1:
                raise Failed(f"the guest runs on {running}\n{self.logs()}")
            return running[0] if len(states) == len(running) == 1 else None
        return self.wait_for(one, "the guest to run on one host", step=0.2)

    def wait_for(self, happened, what, **how):
        """A failure tells how things stand at its end."""
        try:
            return wait_until(happened, SETTLE_LIMIT, what, **how)
        except Failed as failure:
            raise Failed(f"{failure}: {self.guest.states()}\n{self.logs()}") from None

    def protect(self):
        guest = self.agents["B"].ask("protect", "web", "--json")  # any agent passes it on
        if not guest.get("protected"):
            raise Failed(f"{guest}\n{self.logs()}")

    def must_boot_once(self, since):
        """The one host on which the guest has booted since then; it is whole."""
        def boots():
            return [host for at, host, text in self.guest.listener.lines if at > since and "GUEST filled" in text]
        self.wait_for(boots, "the guest to boot elsewhere")
        took = time.monotonic() - since
        beats = self.guest.listener.beats
        wait_until(lambda: beats[-1].host == boots()[0] and beats[-1].time > since + took, 30,
                   "the guest to beat there")
        self.guest.mark()  # its numbers begin anew
        health = self.guest.check()
        running = [name for name, state in self.guest.states().items() if state == "running"]
        if boots() != running or not health.whole:
            raise Failed(f"the guest booted on {boots()}, and runs on {running}, {health}\n{self.logs()}")
        return running[0], f"it booted on {running[0]} within {took:.1f} s"

    def must_run_on(self, host):
        place, health = self.settle(), self.guest.check()
        if place != host or not health.whole:
            raise Failed(f"the guest is on {place}, {health}\n{self.logs()}")
        return f"it runs on {place}"


def reached(agent, record, begin):
    """As soon as the agent has written that record."""
    try:
        wait_until(lambda: f'"{record}"' in agent.log()[begin:], 60, f"{record} at host {agent.host.name}", step=0.001)
    except Failed as failure:
        raise Failed(f"{failure}\n{agent.log()[begin:][-4000:]}")


def confirm_lost(agent, name):
    """As an operator who has switched that host off: refused as long as it seems to answer."""
    def confirmed():
        process = agent.command("cluster", "lost", name, "--yes")
        process.communicate(timeout=60)
        return process.returncode == 0
    wait_until(confirmed, 30, f"host {name} to be taken for dead")


def agents_killed(short):
    """kill -9 of each agent in turn, at the decision: it comes back, and the guest runs on one host."""
    with Scene() as scene:
        said = []
        for victim in ("source", "target", "other"):
            here = scene.settle()
            there, other = (name for name in scene.agents if name != here)
            source = scene.agents[here]
            begin = len(source.log())
            client = source.begin("web", scene.agents[there].host)
            reached(source, "migration.asking", begin)
            dead = scene.agents[{"source": here, "target": there, "other": other}[victim]]
            dead.kill()
            dead.start()
            client.wait(SETTLE_LIMIT)
            said.append(f"{victim} killed: {here} -> {scene.settle()}")
            if not scene.guest.check().whole:
                raise Failed(f"the guest took harm: {said}")
        return "; ".join(said)


def power_of_destination(short):
    """The destination loses its power for good at the decision: the source has the guest again, once that is confirmed."""
    with Scene() as scene:
        a, b, c = scene.agents.values()
        begin = len(a.log())
        client = a.begin("web", b.host)
        reached(a, "migration.asking", begin)
        b.host.kill()
        confirm_lost(c, "B")
        client.wait(SETTLE_LIMIT)
        return scene.must_run_on("A")


def power_of_source(short):
    """The source loses its power for good when the cluster has decided: the guest runs at the destination, without a word of it."""
    with Scene() as scene:
        a, b, c = scene.agents.values()
        begin = len(a.log())
        a.begin("web", b.host)
        reached(a, "migration.decided", begin)
        a.host.kill()
        confirm_lost(c, "A")
        return scene.must_run_on("B")


def two_who_move_it(short):
    """One wins, and the other is told."""
    with Scene() as scene:
        a, b, c = scene.agents.values()
        clients = [a.begin("web", b.host), a.begin("web", c.host)]
        words = [client.communicate(timeout=240) for client in clients]
        codes = sorted(client.returncode for client in clients)
        loser = next(out + err for client, (out, err) in zip(clients, words) if client.returncode != 0)
        if codes[0] != 0 or codes[1] == 0 or "migrated" not in loser:
            raise Failed(f"{codes}: {words}")
        return f"{scene.settle()} won; the other heard: {loser.strip()[-160:]}"


def restarted_elsewhere(short):
    """A protected guest's host loses its power for good: once that is confirmed the guest boots on one other host, once."""
    with disk_of_all() as disk, Scene(disk, Load(fill=64, dirty=5, working_set=8, disk=5, span=16)) as scene:
        a, b, c = scene.agents.values()
        scene.protect()
        a.host.kill()
        confirm_lost(c, "A")
        return scene.must_boot_once(time.monotonic())[1]


CASES = [agents_killed, power_of_destination, power_of_source, two_who_move_it, restarted_elsewhere]
