"""Pass-through on a fast link, with large segments: between today's agents, and with the latest release."""
import json
import re
import time

import case_kills
import released
from case_direct import expect
from hosts import Load, Veth, wait_until
from hosts.host import DEVICE
from stage import Stage

LOAD = Load(fill=160, zero=0, text=0, dirty=1, working_set=2)
SETTINGS = "session: {resume_timeout: 10s}\nencoding: {compress: false}\n"


def in_the_middle(action):
    def act(stage, source, *others):
        sent = source.bytes_sent()
        wait_until(lambda: source.bytes_sent() > sent + 80e6, 60, "memory to be sent", step=0.02)
        action(stage, source, *others)
    return act


def cut(stage, source, target, client):
    """Long enough to suspend the session. The same attempt must complete."""
    before = len(stage.agents[source].log())
    target.run(["ip", "link", "set", DEVICE, "down"])
    wait_until(lambda: "amst.suspended" in stage.agents[source].log()[before:], 20, "the session to be suspended")
    time.sleep(0.5)
    target.run(["ip", "link", "set", DEVICE, "up"])
    report = json.loads(client.communicate(timeout=120)[0])
    expect(stage, (report["outcome"], report["movement"]) == ("completed", "carried"), report)


def faults(short, programs=None):
    """Each host is the source once."""
    kills = [case_kills.kill_agent(side) for side in ("source", "target")]
    points = case_kills.HAND_OVER[1:2] if short else case_kills.HAND_OVER
    steps = [(point, kill) for point in points for kill in kills]
    steps += [(0.0, in_the_middle(action)) for action in (*kills, case_kills.kill_qemu, cut)]
    with Stage(link=Veth("2gbit"), load=LOAD, settings=SETTINGS, programs=programs) as stage:
        for agent in stage.agents.of.values():
            agent.kind = ["--carry"]
        for source in stage.lab.hosts.values():
            for step in steps:
                if stage.here() is not source:
                    stage.move()
                case_kills.one(stage, *step)
        return f"{2 * len(steps)} faults; {stage.must_be_whole()}"


def kills_and_cuts(short):
    return faults(short)


@released.needed(released.LATEST)
def with_the_latest_release(short, old):
    return faults(short, {"B": old})


def peak_mib(agent):
    pid = agent.host.run(["pidof", "-s", agent.program.name]).stdout.strip()
    status = agent.host.run(["cat", f"/proc/{pid}/status"]).stdout
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) // 1024


def peak_memory(_short):
    """The smaller guest may be done before the queues and buffer pools are full."""
    pools_mib, peaks = 64, []
    for memory in 512, 4096:
        load = Load(fill=memory // 2, zero=0, text=0, dirty=1, working_set=2)
        with Stage(load=load, memory=memory, settings=SETTINGS) as stage:
            for _ in range(2):
                stage.move("--carry")
            peaks.append([peak_mib(agent) for agent in stage.agents.of.values()])
            expect(stage, all(peak <= first + pools_mib for first, peak in zip(peaks[0], peaks[-1])), f"{peaks} MiB")
    return f"{peaks[0]} MiB, and {peaks[1]} MiB with eight times the guest"


CASES = [kills_and_cuts, with_the_latest_release, peak_memory]
