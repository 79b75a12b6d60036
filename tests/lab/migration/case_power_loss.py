"""The destination loses power during a hand-over, and starts again. Four guests migrate at once, with default options.

A guest that cannot have run there stays intact. Any other is shut off at the destination,
is defined only there, and can be started.
"""
import itertools
import json
from collections import Counter

from bare import expect
from hosts import Failed, Guest, Wan, wait_until
from staged import QUIET, states, two_hosts, wait_known

GUESTS = 4
LIMIT_S = 1750
LINK = "delay=25ms,rate=200Mbit/s"  # the delay lets some cuts fall between a commit and its arrival
POINTS = [("A", "migration.decided"), ("B", "migration.owner"), ("A", "migration.settled"), ("B", "migration.prepared")]
OUTCOMES = {("A", "running"): {"rolled_back"}, ("B", "running"): {"completed"},
            ("B", "shut off"): {"completed", "guest_ended"}}


def committed(log):
    records = [json.loads(line) for line in log.splitlines() if '"migration.decided"' in line]
    return {record["vm"] for record in records}


def is_settled(agent):
    status = agent.status()
    return not status["unsettled"] and not status["incoming"]


def sole_place(guest):
    """(host, state), once only one host knows the guest."""
    def place():
        found = states(guest.lab, guest.name)
        expect(list(found.values()).count("running") < 2, f"{guest.name} runs on both hosts")
        return next(iter(found.items())) if len(found) == 1 and set(found.items()) <= set(OUTCOMES) else None
    return wait_until(place, 60, f"{guest.name} to be on one host", step=0.3)


def one_round(source, target, guests, point):
    """Returns how each guest ended."""
    for guest in guests:
        guest.start(source.host)
    for guest in guests:
        guest.wait_filled()
    wait_known(source, *(guest.name for guest in guests))
    watched = source if point[0] == source.host.name else target
    begin, source_begin = len(watched.log()), len(source.log())
    clients = [source.begin(guest.name, target.host) for guest in guests]
    wait_until(lambda: f'"{point[1]}"' in watched.log()[begin:], 90, point[1], step=0.005)
    target.host.kill()
    was_committed = committed(source.log()[source_begin:])
    target.host.start()
    target.start()
    reports = [json.loads(client.communicate(timeout=240)[0]) for client in clients]
    wait_until(lambda: is_settled(source) and is_settled(target), 90, "both agents to settle", step=0.3)

    ends = []
    for guest, report in zip(guests, reports):
        host, state = sole_place(guest)
        expect(report["outcome"] in OUTCOMES[host, state], f"{guest.name} is {state} on host {host}, but: {report}")
        if state == "running":
            health = guest.check()
            expect(health.whole, f"{guest.name} was damaged: {health}")
            expect(host == "B" or all(beat.host == "A" for beat in guest.listener.beats),
                   f"{guest.name} resumed at the source after it had run at the destination")
        else:
            expect(guest.name in was_committed, f"{guest.name} was lost before its commit: {report}")
            target.host.virsh("start", guest.name)
        guest.destroy()
        ends.append(f"{state} on {host} {'after' if guest.name in was_committed else 'before'} the commit")
    return ends


def of_the_destination(short):
    ends = Counter()
    with two_hosts(Wan(LINK)) as (source, target):
        for number, point in zip(range(len(POINTS) if short else 20), itertools.cycle(POINTS)):
            guests = [Guest(source.lab, name=f"vm{number}-{index}", memory=128, load=QUIET) for index in range(GUESTS)]
            try:
                ends.update(one_round(source, target, guests, point))
            except Failed as failure:
                logs = "\n".join(f"== agent {agent.host.name}\n{agent.log()[-8000:]}" for agent in (source, target))
                found = {guest.name: states(guest.lab, guest.name) for guest in guests}
                raise Failed(f"round {number}, at {point}: {failure}\n{found}\n{logs}") from None
    expect(ends["running on A after the commit"] and ends["shut off on B after the commit"],
           f"the power was never cut on one side of the guest's start: {ends}")
    return "; ".join(f"{count} {end}" for end, count in sorted(ends.items()))


vars(of_the_destination)["limit_s"] = LIMIT_S
CASES = [of_the_destination]
