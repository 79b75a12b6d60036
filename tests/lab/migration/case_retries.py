"""The destination fails during a pass-through migration that dwcp chose. The same command then completes, encoded."""
import json

from bare import expect, expect_completed
from hosts import Guest, Load, Veth, wait_until
from staged import two_hosts, wait_known, wait_only_on

GUESTS = 4
LOAD = Load(fill=24, zero=0, text=0, dirty=1, working_set=2, check=3, beat_ms=20, tick_ms=20)


def sends_memory(host, name):
    return "Memory processed" in host.virsh("domjobinfo", name, check=False)


def retries_in(log):
    """(guest, reason) of each."""
    records = [json.loads(line) for line in log.splitlines() if '"migration.begins_anew"' in line]
    return [(record["vm"], record["reason"]) for record in records]


def retried_after(restart, short):
    rounds, abandoned = 1 if short else 20, 0
    with two_hosts(Veth("200mbit")) as (here, there):
        guests = [Guest(here.lab, name=f"vm{number}", memory=128, load=LOAD) for number in range(GUESTS)]
        for guest in guests:
            guest.start(here.host)
            guest.wait_filled()
        for _ in range(rounds):
            wait_known(here, *(guest.name for guest in guests))
            logged = len(here.log())
            # Agent.begin() may add --carry or --encode, which forbid the retry.
            clients = [here.command("migrate", guest.name, "--to", there.host.name, "--mode", "datacenter", "--json")
                       for guest in guests]
            wait_until(lambda source=here.host: all(sends_memory(source, guest.name) for guest in guests), 60,
                       "all guests' memory to travel")
            restart(there)
            reports = [json.loads(client.communicate(timeout=240)[0]) for client in clients]
            retries = retries_in(here.log()[logged:])
            for guest, report in zip(guests, reports):
                expect_completed(report)
                expect(report["movement"] == "pre-copy", f"the retry of {guest.name} was not encoded: {report}")
                # The guests compete for the link, so a pause may exceed its bound. That also starts a new attempt.
                reasons = [reason for name, reason in retries if name == guest.name]
                overruns = report.get("switchovers_abandoned", 0)
                expect(len(reasons) == 1 + overruns and reasons[0].startswith("session lost"),
                       f"{guest.name} abandoned {overruns} switchovers, and was retried for: {reasons}")
                abandoned += overruns
                wait_only_on(there, guest.name)
                health = guest.check()
                expect(health.whole, f"{guest.name} was damaged: {health}")
            here, there = there, here
        return f"{GUESTS * rounds} migrations completed after a lost session; {abandoned} switchovers abandoned"


def agent_crashes(short):
    def restart(agent):
        agent.kill()
        agent.start()

    return retried_after(restart, short)


def power_loss(short):
    def restart(agent):
        agent.host.kill()
        agent.host.start()
        agent.start()

    return retried_after(restart, short)


CASES = [agent_crashes, power_loss]
