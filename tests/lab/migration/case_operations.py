"""Mappings, guests that are not running, retuning and the bounded pause, with real QEMU."""
import json
import time

from agents import Agents
from bare import IMAGES, expect, expect_completed, expect_refused
from case_cluster import joined
from hosts import Disk, Lab, Load, Switch, Veth, wait_until
from shapes import DISK, FILL, QCOW2, READ, clean, network, nic, serial, shell, volume, with_disk
from stage import Stage

LIGHT = Load(fill=24, zero=0, text=0, dirty=1, working_set=2, check=5, beat_ms=20, tick_ms=20)


def mappings(short):
    """There by the command's rules, and back by the destination's."""
    there = ["bridge:br1=br2", "network:one=two", "pool:one=two", f"path:{IMAGES}={IMAGES}/b"]
    back = ["bridge:br2=br1", "network:two=one", "pool:two=one", f"path:{IMAGES}/b={IMAGES}"]
    with Lab() as lab:
        agents = Agents(lab)
        agents[lab.a].settings = f"libvirt: {{map: {json.dumps(back)}}}\n"
        for host, name, number in ((lab.a, "one", 1), (lab.b, "two", 2)):
            shell(host, f"ip link add br{number} type bridge; {network(name, 'br-' + name)}; mkdir {IMAGES}/b; "
                        f"virsh pool-create-as {name} dir --target {IMAGES}/{name} --build")
        shape = with_disk("mapped", devices=nic("bridge", "br1") + nic("network", "one") + volume("one"),
                          before=f"{QCOW2}{FILL}; virsh vol-create-as one v.raw 8M")
        shape.start(lab)
        with agents:
            expect_refused(agents[lab.a].migrate("vm", lab.b), "br1")
            expect_completed(agents[lab.a].migrate("vm", lab.b, *(f"--map={rule}" for rule in there)))
            shape.verify(lab, lab.b)
            definition = lab.b.virsh("dumpxml", "vm", "--inactive")
            for name in ("bridge='br2'", "network='two'", "pool='two'", "/b/disk.img"):
                expect(name in definition, f"the definition lacks {name}")
            expect_completed(agents[lab.b].migrate("vm", lab.a))
        shape.verify(lab, lab.a)
        shell(lab.a, f"{READ}; virsh destroy vm; virsh start vm")
        return "a bridge, a network, a pool and a path"


def stopped_guests_never_run(short):
    """Not after a refusal, a cancellation, a crash of either agent or an evacuation."""
    with Lab(Switch()) as lab:
        a, b, _ = joined(lab)
        wait_until(lambda: a.ask("cluster", "registry", "--json").get("leader"), 60, "a leader")
        baseline = b.ask("cluster", "cpu-baseline", "--json")
        expect(len(baseline["hosts"]) == 3, f"cpu-baseline: {baseline}")
        for command, state in (("suspend", "paused"), ("destroy", "shut off")):
            shape = with_disk(state, "raw", after=f"virsh {command} vm", state=state, domain=baseline["definition"],
                              before=f"head -c 4M /dev/urandom >{DISK}")
            shape.start(lab)
            ticks, content = serial(lab.a), lab.a.path(DISK).read_bytes()
            expect_refused(a.migrate("vm", lab.b, "--offline", "--keep-disk", "vda"), "vda")
            shape.verify(lab, lab.a)
            for agent in (None, a, b):
                process = a.begin("vm", lab.b, "--offline", "--encode", "--bandwidth", "1Mbit/s")
                wait_until(lambda: lab.b.virsh("domstate", "vm", check=False), 60, "the transfer")
                if agent:
                    agent.kill()
                    agent.start()
                else:
                    a.ask("cancel", "vm", "--json")
                process.communicate(timeout=120)
                wait_until(lambda: not any(one.status()["unsettled"] or one.status()["incoming"] for one in (a, b)),
                           90, "the rollback")
                shape.verify(lab, lab.a)
            time.sleep(4)  # until every host's view is current
            plan = b.ask("evacuate", "A", "--offline", "--to", "B", "--json")
            expect([move["state"] for move in plan["moves"]] == ["completed"], f"the plan: {plan}")
            b.kill()
            b.start()
            shape.verify(lab, lab.b)
            expect(serial(lab.a) + serial(lab.b) == ticks, "the guest ran")
            expect(lab.b.path(DISK).read_bytes() == content, "the disk differs")
            lab.b.virsh("resume" if state == "paused" else "start", "vm")
            shape.wait_for_ticks(lab.b)
            clean(lab)
        return f"paused and shut off, with CPU model {baseline['model']}"


def begin_slowly(stage, *options):
    source = stage.here()
    process = stage.agents[source].begin("vm1", stage.lab.other(source), "--bandwidth", "2Mbit/s", *options)
    wait_until(lambda: "Memory processed" in source.virsh("domjobinfo", "vm1", check=False), 60, "the transfer")
    time.sleep(1)
    return source, stage.agents[source], process


def finish(process):
    report = json.loads(process.communicate(timeout=90)[0])
    expect_completed(report)
    return report


def paused_meanwhile(short):
    with Stage(load=LIGHT, memory=128) as stage:
        for kind, cancel in (("--encode", False), ("--carry", False), ("--allow-post-copy", False), ("--carry", True)):
            source, agent, process = begin_slowly(stage, kind)
            source.virsh("suspend", "vm1")
            time.sleep(3)  # longer than a switchover may take
            if cancel:
                agent.ask("cancel", "vm1", "--json")
            else:
                agent.ask("tune", "vm1", "--bandwidth", "0", "--json")
                finish(process)
            owner = source if cancel else stage.lab.other(source)
            expect(stage.guest.states()[owner.name] == "paused", f"{kind}: {stage.guest.states()}")
            owner.virsh("resume", "vm1")
            stage.settle()
        stage.must_be_whole()
        return "it stays paused"


def retuned(short):
    """The guest writes faster than the link, so only the change lets the migration end."""
    load = Load(fill=24, zero=0, text=0, dirty=30, working_set=24, check=5, beat_ms=20)
    with Stage(link=Veth("100mbit"), load=load, memory=128) as stage:
        for kind, change in (("--encode", "--max-downtime=10s"), ("--carry", "--max-downtime=10s"),
                             ("--allow-post-copy", "--post-copy")):
            _, agent, process = begin_slowly(stage, kind, "--throttle-max", "0", "--not-converging", "go-on")
            agent.ask("tune", "vm1", "--bandwidth", "0", change, "--json")
            finish(process)
        stage.must_be_whole()
        return "bandwidth, downtime and post-copy"


def bounded_pause(short):
    """The path fails as soon as the guest is paused. The guest resumes without it, and moves when it is back."""
    pauses = []
    with Stage(link=Veth("100mbit"), load=LIGHT, memory=128) as stage:
        for kind in ("--encode", "--carry"):
            source = stage.here()
            target = stage.lab.other(source)
            events = source.popen(
                ["sh", "-c", "virsh event vm1 lifecycle --timeout 90 >/dev/null; ip link set wan0 down"])
            stage.guest.mark()
            process = stage.agents[source].begin("vm1", target, kind)
            events.wait(100)
            wait_until(lambda: source.virsh("domstate", "vm1") == "running", 20, "the guest to resume")
            source.set_network(True)
            report = finish(process)
            expect(report["switchovers_abandoned"] >= 1, f"nothing was abandoned: {report}")
            pauses.append(f"{stage.must_be_whole().gap_s:.2f} s")
        return "paused for " + " and ".join(pauses)


def checkpoint_of_a_busy_guest(short):
    load = Load(fill=16, dirty=1, working_set=2, check=5, beat_ms=20, tick_ms=20, disk=1, span=4)
    with Stage(link=Veth("100mbit"), load=load, memory=128, disk=Disk(mib=32)) as stage:
        stage.lab.a.virsh("checkpoint-create-as", "vm1", "monday")
        report = stage.move("--encode")
        stage.must_be_whole()
        return f"downtime {report['downtime_s']:.2f} s"


CASES = [mappings, stopped_guests_never_run, paused_meanwhile, retuned, bounded_pause, checkpoint_of_a_busy_guest]
