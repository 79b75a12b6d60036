"""Hosts whose libvirt can stage, and what the cases of staged guests share. Only `virsh` says where a guest is."""
import contextlib
import subprocess

from agents import Agents
from bare import define, expect
from case_cluster import joined
from case_registry import Scene
from hosts import Guest, Lab, Load, Switch, wait_until

QUIET = Load(fill=16, dirty=1, working_set=2, check=3, beat_ms=20, tick_ms=20)


@contextlib.contextmanager
def two_hosts(link=None, settings="", programs=None, libvirt="11"):
    """Yields the agents of A and B. They have no registry."""
    with Lab(link, libvirt=libvirt) as lab, Agents(lab, settings, programs) as agents:
        yield agents[lab.a], agents[lab.b]


@contextlib.contextmanager
def three_hosts():
    """Yields the agents of A, B and C, once all of them vote."""
    with Lab(Switch(), libvirt="11") as lab:
        agents = joined(lab)
        wait_until(lambda: all(Scene.votes(agent) == len(agents) for agent in agents), 90, "the quorum", step=1)
        yield agents


def start_bare(agent, *names):
    """Guests without an operating system. Returns when the agent lists them."""
    for name in names:
        define(agent.lab, agent.host, name)
        agent.host.virsh("start", name)
    wait_known(agent, *names)


def wait_known(agent, *names):
    wait_until(lambda: set(names) <= {guest["name"] for guest in agent.get("/v1/guests")["guests"]}, 60,
               f"host {agent.host.name} to list {', '.join(names)}", step=0.3)


def start_linux(agent, load=QUIET):
    guest = Guest(agent.lab, memory=128, load=load)
    guest.start(agent.host)
    guest.wait_filled()
    return guest


def succeed(agent, *arguments, limit=120):
    """The output of a dwcp command that must exit with 0."""
    process = agent.command(*arguments)
    try:
        output = "".join(process.communicate(timeout=limit))
    except subprocess.TimeoutExpired:
        process.kill()
        output = "".join(process.communicate()) + f"\nnot done within {limit} s"
    expect(process.returncode == 0, f"{agent.host.name}: dwcp {' '.join(arguments)}: {process.returncode}: {output}")
    return output


def states(lab, name):
    """{host: libvirt's state} of the hosts that know the guest."""
    known = {host.name: host.virsh("domstate", name, check=False) for host in lab.hosts.values()}
    return {host: state for host, state in known.items() if state}


def wait_only_on(agent, name, state="running", seconds=60):
    wanted = {agent.host.name: state}
    wait_until(lambda: states(agent.lab, name) == wanted, seconds, f"{name} to be {wanted} alone", step=0.3)


def staging_states(agent):
    """{guest: staging state} of the host's outgoing migrations that have not ended."""
    return {job["vm"]: ((job.get("progress") or {}).get("staging") or {}).get("state")
            for job in agent.status()["migrations"] if job["state"] != "ended"}


def wait_staging(agent, name, state, seconds=90):
    wait_until(lambda: staging_states(agent).get(name) == state, seconds, f"{name} to be {state}", step=0.3)


def stage(agent, name, *options):
    """For host B."""
    succeed(agent, "migrate", name, "--to", "B", "--stage", *options)
    wait_staging(agent, name, "ready")
