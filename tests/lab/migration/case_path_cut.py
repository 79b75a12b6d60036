"""The path between the hosts goes away in the middle."""
import json
import re
import threading
import time

from hosts import Failed, Load, Wan, wait_until
from stage import Stage

LINK = "delay=5ms,rate=100Mbit/s"
LOAD = Load(fill=128, zero=10, text=30, dirty=2, working_set=8)  # some 10 s on that link
BUSY = Load(fill=32, zero=0, text=0, dirty=40, working_set=24)
STALL_S = 16
TIMER_S = 7  # QEMU's auto-converge timer has a period of 5 s


def wait_for_later_round(host, name):
    wait_until(lambda: re.search(r"Iteration: +([2-9]|\d\d)", host.virsh("domjobinfo", name)), 240, "round 2",
               step=0.3)


def for_ten_seconds(short):
    with Stage(link=Wan(LINK), load=LOAD) as stage:
        begin = threading.Timer(2, stage.lab.link.cut)
        end = threading.Timer(12, stage.lab.link.restore)
        begin.start(), end.start()
        report = stage.move()
        if report["total_time_s"] < 10:
            raise Failed(f"the migration was over before the cut: {report['total_time_s']} s")
        log = stage.lab.a.path("/var/log/libvirt/qemu/vm1.log").read_text(errors="replace")
        if "error" in log.lower():
            raise Failed(f"QEMU saw an error: {log[-800:]}")
        stage.must_be_whole()
        return f"total {report['total_time_s']:.1f} s, resent {report['bytes_resent']} of {report['bytes_wire']} bytes"


def for_good(short):
    """By policy the guest stays, and runs on."""
    with Stage(link=Wan(LINK), load=LOAD, settings="session:\n  resume_timeout: 5s\n") as stage:
        threading.Timer(2, stage.lab.link.cut).start()
        report = stage.agents[stage.lab.a].migrate("vm1", stage.lab.b, limit=120)
        if report["outcome"] != "rolled_back":
            raise Failed(f"{report}")
        stage.lab.link.restore()
        if stage.settle() is not stage.lab.a:
            raise Failed(f"the guest is not where it was: {stage.guest.states()}")
        stage.must_be_whole()
        return report["reason"]


def of_a_carried_one(short):
    """Its session is lost for good. Another begins encoded, within the same command."""
    with Stage(link=Wan(LINK), load=LOAD, settings="session:\n  resume_timeout: 5s\n") as stage:
        agent = stage.agents[stage.lab.a]
        sent = stage.lab.a.bytes_sent()
        # Without the kind of `run --kind`: who insists on one is not given another.
        command = agent.command("migrate", "vm1", "--to", "B", "--mode", "datacenter", "--json")
        wait_until(lambda: stage.lab.a.bytes_sent() > sent + 10e6, 60, "the guest's memory to travel")
        stage.lab.link.cut()
        wait_until(lambda: "migration.begins_anew" in agent.log(), 60, "the migration to begin anew")
        stage.lab.link.restore()
        report = json.loads(command.communicate(timeout=200)[0])
        if (report["outcome"], report["movement"]) != ("completed", "pre-copy") or stage.settle() is not stage.lab.b:
            raise Failed(f"{report}\n{stage.logs()}")
        return f"{report['total_time_s']:.0f} s; {stage.must_be_whole()}"


def in_a_later_round(short):
    """After the first round, a stalled stream blocks QEMU's main loop (hypervisor/libvirt/relay/unblock.hpp)."""
    endings = [(kind, cancels) for kind in ("--carry", "--encode") for cancels in (False, True)]
    for kind, cancels in endings[:1] if short else endings:
        settings = f"session:\n  resume_timeout: {120 if cancels else STALL_S}s\n"
        with Stage(link=Wan(LINK), load=BUSY, settings=settings) as stage:
            agent, source = stage.agents[stage.lab.a], stage.lab.a
            command = agent.command("migrate", "vm1", "--to", "B", kind, "--max-downtime", "20ms", "--json")
            wait_for_later_round(source, "vm1")
            stage.lab.link.cut()
            if cancels:
                time.sleep(STALL_S)
                agent.ask("cancel", "vm1", "--json", limit=25)
            command.communicate(timeout=60)
            time.sleep(TIMER_S)
            stage.lab.link.restore()
            if source.virsh("domstate", "vm1") != "running":
                log = source.path("/var/log/libvirt/qemu/vm1.log").read_text(errors="replace")
                raise Failed(f"{kind}: the guest is {source.virsh('domstate', 'vm1', '--reason')}: {log[-400:]}")
            stage.settle()
            gap = stage.guest.gap().seconds
            stage.must_be_whole()
    return f"the guest runs on; QEMU had blocked it for {gap:.0f} s"


def guest_runs_through_a_stall(short):
    """QEMU would block the guest until the path returns (hypervisor/libvirt/relay/stream_spool.hpp)."""
    gaps = []
    with Stage(link=Wan(LINK), load=BUSY, libvirt="11") as stage:
        for kind in ("--carry", "--encode") if short else ("--carry", "--encode", "--encode", "--carry"):
            source = stage.here()
            agent = stage.agents[source]
            command = agent.begin("vm1", stage.lab.other(source), kind, "--max-downtime", "20ms")
            wait_for_later_round(source, "vm1")
            stage.guest.mark()
            stage.lab.link.cut()
            time.sleep(STALL_S)
            beats = len(stage.guest.listener.beats)
            wait_until(lambda: len(stage.guest.listener.beats) > beats + 100, 20, f"{kind}: heartbeats in the outage")
            gaps.append(f"{kind} {stage.guest.gap().seconds:.2f} s")
            agent.ask("tune", "vm1", "--max-downtime", "10s", "--json")
            stage.lab.link.restore()
            report = json.loads(command.communicate(timeout=120)[0])
            if report["outcome"] != "completed" or stage.settle() is source:
                raise Failed(f"{kind}: {report}\n{stage.logs()}")
            stage.must_be_whole()
    return f"longest pause in the outage: {', '.join(gaps)}"


def bitmap_syncs(host, name):
    return int(re.findall(r"Iteration: +(\d+)", host.virsh("domjobinfo", name))[0])


def syncs_in_an_outage(stage, *options):
    source = stage.here()
    agent = stage.agents[source]
    command = agent.begin("vm1", stage.lab.other(source), "--max-downtime", "20ms", *options)
    wait_for_later_round(source, "vm1")
    stage.lab.link.cut()
    time.sleep(TIMER_S)  # the buffers fill
    before = bitmap_syncs(source, "vm1")
    time.sleep(2 * TIMER_S)
    syncs = bitmap_syncs(source, "vm1") - before
    agent.ask("tune", "vm1", "--max-downtime", "10s", "--json")
    stage.lab.link.restore()
    report = json.loads(command.communicate(timeout=120)[0])
    if report["outcome"] != "completed" or stage.settle() is source:
        raise Failed(f"{options}: {report}\n{stage.logs()}")
    stage.must_be_whole()
    return syncs


def without_throttling(short):
    """A bitmap sync in an outage can lose an emulated guest's writes (docs/lab.md). The manual's advice avoids it."""
    with Stage(link=Wan(LINK), load=BUSY, libvirt="11") as stage:
        by_default = syncs_in_an_outage(stage, "--encode")
        advised = [syncs_in_an_outage(stage, kind, "--throttle-max", "0") for kind in ("--encode", "--carry")]
    result = f"bitmap syncs in an outage: {by_default} by default, {advised} with --throttle-max 0"
    if by_default == 0 or any(advised):
        raise Failed(result)
    return result


CASES = [for_ten_seconds, for_good, of_a_carried_one, in_a_later_round, guest_runs_through_a_stall, without_throttling]
