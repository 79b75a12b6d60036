"""libvirtd fails while several guests fetch their pages. QEMU continues, so the migrations must complete."""
import itertools
import json
import time

from bare import expect, expect_completed
from hosts import Guest, Load, Wan, wait_until
from staged import states, two_hosts, wait_only_on

LOAD = Load(fill=24, zero=0, text=0, dirty=6, working_set=24, check=2, beat_ms=100, tick_ms=100)
GUESTS = 3


def wait_delivered(host, names):
    def is_sending(name):
        command = ["virsh", "-c", "qemu:///system", "qemu-monitor-command", name, "query-migrate"]
        return "postcopy-active" in host.run(command, check=False).stdout
    wait_until(lambda: not any(map(is_sending, names)), 120, "the last pages", step=0.5)


def destination_restarts(source, target, names):
    target.host.stop_libvirtd()
    time.sleep(0.5)
    target.host.start_libvirtd()


def destination_misses_the_end(source, target, names):
    target.host.stop_libvirtd()
    wait_delivered(source.host, names)
    target.host.start_libvirtd()


def source_restarts(source, target, names):
    source.host.stop_libvirtd()
    time.sleep(0.5)
    source.host.start_libvirtd()


def agent_misses_the_end(source, target, names):
    pid = target.host.path("/run/libvirtd.pid").read_text().strip()
    target.host.run(["kill", "-STOP", pid])
    try:
        wait_delivered(source.host, names)
        source.kill()
    finally:
        target.host.run(["kill", "-CONT", pid])
    source.start()


FAULTS = [destination_restarts, destination_misses_the_end, source_restarts, agent_misses_the_end]


def move_with(fault, source, target, names):
    """Returns how many guests were still fetching pages at the fault."""
    offset = len(target.log())
    clients = [source.begin(name, target.host, "--post-copy") for name in names]
    wait_until(lambda: target.log()[offset:].count('"migration.owner"') == len(names), 120, "the switches", step=0.02)
    fetching = target.host.virsh(";".join(f"domstate {name} --reason" for name in names)).count("post-copy")
    fault(source, target, names)
    for name, client in zip(names, clients):
        output = client.communicate(timeout=120)[0]
        if fault is not agent_misses_the_end:
            expect_completed(json.loads(output))
        wait_only_on(target, name)
        expect(states(source.lab, name) == {target.host.name: "running"}, f"{name}: {states(source.lab, name)}")
    wait_until(lambda: not source.status()["unsettled"], 60, "the hand-overs to be resolved", step=0.3)
    wait_until(lambda: sorted(target.host.virsh("list", "--autostart", "--name").split()) == names, 60,
               "autostart to arrive", step=0.3)
    return fetching


def lost_finish(short):
    names = [f"vm{number}" for number in range(GUESTS)]
    met = dict.fromkeys((fault.__name__ for fault in FAULTS), 0)
    with two_hosts(Wan("delay=2ms,rate=100Mbit/s")) as (source, target):
        guests = [Guest(source.lab, name, 128, LOAD) for name in names]
        for guest in guests:
            guest.start(source.host)
            source.host.virsh("autostart", guest.name)
        for guest in guests:
            guest.wait_filled()
        for fault in itertools.islice(itertools.cycle(FAULTS), len(FAULTS) if short else 20):
            met[fault.__name__] += move_with(fault, source, target, names)
            print(f"  {fault.__name__}: completed", flush=True)
            source, target = target, source
        for guest in guests:
            health = guest.check()
            expect(health.whole, f"{guest.name} is damaged: {health}")
    expect(all(met.values()), f"a fault met no guest in post-copy: {met}")
    return f"the faults met {sum(met.values())} guests in post-copy; all arrived intact"


lost_finish.limit_s = 1800
CASES = [lost_finish]
