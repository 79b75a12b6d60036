"""Staged migrations with real QEMU: the order, outages, restarts, virsh beside dwcp, and old libvirt."""
import os
import time
from statistics import median

import released
from agents import Agents
from bare import define, expect, expect_completed
from hosts import Disk, Failed, Lab, Load, Veth, Wan, wait_until
from shapes import Shape, serial
from stage import Stage

LIGHT = Load(fill=96, dirty=1, working_set=8, check=5, beat_ms=20, tick_ms=20)
HOLD_S = int(os.environ.get("DWCP_LAB_HOLD_S", "3600"))


def progress(agent):
    running = [job for job in agent.status()["migrations"] if job["state"] == "running"]
    return running[0]["progress"] if running else {}


def wait_for_state(agent, state, seconds=120):
    wait_until(lambda: (progress(agent).get("staging") or {}).get("state") == state, seconds,
               f"the state {state}", step=0.3)


def stage_guest(stage, *options, state="ready"):
    agent = stage.agents[stage.here()]
    to = stage.lab.other(stage.here()).name
    migration = agent.ask("migrate", "vm1", "--to", to, "--stage", "--json", *options, limit=240)
    staging = (migration.get("progress") or {}).get("staging") or {}
    expect(staging.get("state") == state, f"{migration}\n{stage.logs()}")
    return agent


def switch_over(stage, agent):
    stage.guest.mark()
    report = agent.ask("switchover", "vm1", "--json", limit=240)
    expect_completed(report)
    expect(stage.settle() is stage.lab.other(agent.host), "the guest did not move")
    stage.must_be_whole()
    return report


def summary(report):
    return f"switchover {report['staging']['switchover_s']:.2f} s, downtime {report['downtime_s']:.2f} s"


def there_and_back(short):
    with Stage(Wan("delay=25ms,rate=100Mbit/s"), LIGHT, congestion="bbr", libvirt="11") as stage:
        said = []
        for _ in range(1 if short else 2):
            agent = stage_guest(stage)
            time.sleep(6)
            expect(stage.guest.states()[agent.host.name] == "running", f"it did not wait: {stage.guest.states()}")
            report = switch_over(stage, agent)
            expect(report["bytes_wire"] - report["staging"]["bytes_wire"] < 8 << 20, f"it was not current: {report}")
            said.append(summary(report))
        return "; ".join(said)


def with_disk(short):
    load = Load(fill=64, dirty=1, working_set=8, disk=1, span=8)
    with Stage(Veth("1gbit"), load, disk=Disk(mib=64), libvirt="11") as stage:
        agent = stage_guest(stage, "--copy-storage")
        time.sleep(5)
        return summary(switch_over(stage, agent))


def interruptions(short):
    with Stage(Wan("rate=200Mbit/s"), LIGHT, libvirt="11") as stage:
        a = stage_guest(stage)
        stage.lab.link.cut()
        wait_for_state(a, "interrupted")
        stage.lab.link.restore()
        wait_for_state(a, "ready")
        for agent in (stage.agents[stage.lab.b], a):
            agent.kill()
            agent.start()
            time.sleep(3)
            wait_for_state(a, "ready")
        a.stop()
        a.start()
        wait_for_state(a, "ready")
        a.ask("switchover", "vm1", "--at", "5s", "--json")
        wait_until(lambda: stage.guest.states()["B"] == "running", 60, "the scheduled switchover")
        stage.settle()
        stage.must_be_whole()
        return "a cut link, both agents killed, and a restart"


def virsh_beside(short):
    with Stage(Veth("1gbit"), LIGHT, libvirt="11") as stage:
        source, a = stage.lab.a, stage_guest(stage)
        source.virsh("suspend", "vm1")
        wait_for_state(a, "deferred")
        wait_until(lambda: stage.guest.states() == {"A": "paused", "B": None}, 60, "the guest to stay, paused")
        source.virsh("resume", "vm1")
        wait_for_state(a, "ready")
        source.virsh("domjobabort", "vm1")
        wait_until(lambda: not progress(a), 60, "the aborted migration to end")
        expect(stage.settle() is source, "an aborted migration moved the guest")
        stage_guest(stage)
        expect(a.ask("cancel", "vm1", "--json")["outcome"] == "cancelled", "it was not cancelled")
        expect(stage.settle() is source, "a cancelled migration moved the guest")
        stage.must_be_whole()
        return "suspend, resume, domjobabort and cancel"


def fast_writer(short):
    with Stage(Veth("100mbit"), Load(fill=64, zero=0, text=0, dirty=40, working_set=24), libvirt="11") as stage:
        agent = stage_guest(stage, state="not_ready")
        time.sleep(10)
        job = stage.lab.a.virsh("domjobinfo", "vm1")
        expect("throttle" not in job.lower() and stage.guest.states()["A"] == "running", job)
        return f"then throttled by {switch_over(stage, agent)['throttle_percent']} %"


def old_libvirt(short):
    with Stage(Veth(), LIGHT) as stage:
        if int(stage.lab.a.run(["libvirtd", "--version"]).stdout.split()[-1].split(".")[0]) > 10:
            return "skipped: the system's libvirt can stage"
        agent = stage_guest(stage, state="deferred")
        note = progress(agent)["note"]
        expect(stage.guest.states() == {"A": "running", "B": None}, f"{stage.guest.states()}")
        switch_over(stage, agent)
        return note


@released.needed(released.BEFORE_LOOKUPS)
def released_agent(short, old):
    with Stage(Veth(), LIGHT, libvirt="11", programs={"B": old}) as stage:
        agent = stage_guest(stage, state="deferred")
        note = progress(agent)["note"]
        switch_over(stage, agent)
        stage.move("--encode")
        return note


def idle_guest(short):
    with Lab(libvirt="11") as lab, Agents(lab) as agents:
        define(lab, lab.a, "bare")
        lab.a.virsh("start", "bare")
        agents[lab.a].ask("migrate", "bare", "--to", "B", "--stage", "--json")
        time.sleep(10)
        expect(progress(agents[lab.a])["staging"]["state"] == "ready", f"{progress(agents[lab.a])}")
        report = agents[lab.a].ask("switchover", "bare", "--json")
        expect_completed(report)
        return summary(report)


def hourly_cost(agents, seconds):
    """Waits, and returns what the link and both agents would spend in an hour."""
    def totals():
        cpu_s = sum(sum(agent.status()["processor_time_s"].values()) for agent in agents.of.values())
        return agents.lab.a.bytes_sent(), cpu_s
    before = totals()
    time.sleep(seconds)
    sent, cpu_s = ((now - then) * 3600 / seconds for now, then in zip(totals(), before))
    return f"{sent / 1e9:.2f} GB and {cpu_s:.0f} agent CPU s per hour"


def guest_speed(short):
    """The guest writes to 2 MiB as fast as it can, alternately unstaged and staged."""
    def speed():
        before, began = stage.guest.listener.report["written"], stage.guest.listener.report_time
        time.sleep(3 if short else 6)
        return (stage.guest.listener.report["written"] - before) / (stage.guest.listener.report_time - began)
    with Stage(Veth("1gbit"), Load(fill=64, dirty=-1, working_set=2, write="word"), libvirt="11") as stage:
        shares = []
        for _ in range(1 if short else 3):
            unstaged, agent = speed(), stage_guest(stage)
            shares.append(speed() / unstaged)
            expect("throttle" not in stage.lab.a.virsh("domjobinfo", "vm1").lower(), "it is throttled")
            agent.ask("cancel", "vm1", "--json")
        stage.must_be_whole()
        return f"{median(shares):.0%} of its unstaged write rate"


def under_kvm(short):
    """The guest is a firmware that writes to 128 pages 18 times a second."""
    if not os.path.exists("/dev/kvm"):
        return "SKIPPED: no /dev/kvm"
    lab = Lab(qemu_user="root", libvirt="11")
    shape = Shape("KVM", kind="kvm", both="mknod -m 600 /dev/kvm c 10 232")
    lab._keep_capabilities = lambda host: None  # later labs have no KVM
    with lab, Agents(lab) as agents:
        try:
            shape.start(lab)
        except Failed as failure:
            return f"SKIPPED: KVM does not work here: {failure}"
        agents[lab.a].ask("migrate", "vm", "--to", "B", "--stage", "--json")
        wait_for_state(agents[lab.a], "ready")
        ticks, began = len(serial(lab.a)), time.monotonic()
        cost = hourly_cost(agents, 5 if short else 20)
        tick_rate = (len(serial(lab.a)) - ticks) / (time.monotonic() - began)
        report = agents[lab.a].ask("switchover", "vm", "--json")
        expect_completed(report)
        shape.verify(lab, lab.b)
        return f"{cost}, {tick_rate:.1f} of 18.2 ticks a second, {summary(report)}"


def for_an_hour(short):
    with Stage(Wan("delay=25ms,rate=100Mbit/s"), LIGHT, congestion="bbr", libvirt="11", limit=HOLD_S + 900) as stage:
        agent = stage_guest(stage)
        began = stage.lab.a.bytes_sent()
        time.sleep(HOLD_S / 2)
        stage.lab.link.cut()
        time.sleep(min(60, HOLD_S / 4))
        stage.lab.link.restore()
        time.sleep(HOLD_S / 2)
        wait_for_state(agent, "ready")
        sent = stage.lab.a.bytes_sent() - began
        expect("staging.interrupted" not in agent.log(), f"it was staged again\n{stage.logs()}")
        stage.must_be_whole()
        return f"{HOLD_S} s, {sent >> 20} MiB, {summary(switch_over(stage, agent))}"


for_an_hour.limit_s = HOLD_S + 900
CASES = [there_and_back, with_disk, interruptions, virsh_beside, fast_writer, old_libvirt, released_agent,
         idle_guest, guest_speed, under_kvm, for_an_hour]
