"""Hand-overs on far paths, and hand-overs in which the source's agent or libvirtd dies."""
import itertools
import os
import signal
import subprocess
import time

from bare import expect, expect_completed
from hosts import Wan, wait_until
from staged import start_bare, states, succeed, two_hosts, wait_only_on

FAR = "delay=60ms,rate=200Mbit/s"  # the source hears of the resume this much after the destination logs it
KEYBOARD = "<input type='keyboard' bus='virtio'/>"
KEEPALIVE_S = 36  # libvirtd closes a silent connection after 30 s
GUESTS = 6


def start_virsh(host, *arguments):
    return host.popen(["virsh", "-c", "qemu:///system", *arguments],
                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def keyboards(host, name):
    return [host.virsh("dumpxml", name, *options).count("type='keyboard' bus='virtio'")
            for options in ((), ("--inactive",))]


def wait_logged(agent, event, offset=0):
    wait_until(lambda: f'"{event}"' in agent.log()[offset:], 90, event, step=0.001)


def fuller_first(agents):
    return sorted(agents, key=lambda agent: -len(agent.host.virsh("list", "--name").split()))


def settle(agents, name):
    """The host that has the guest."""
    wait_until(lambda: not any(status["unsettled"] or status["incoming"] for status in (a.status() for a in agents)),
               120, "the hand-overs to be resolved", step=0.3)
    lab = agents[0].lab
    wait_until(lambda: list(states(lab, name).values()) == ["running"], 60, f"{name} to run on one host", step=0.3)
    return lab[next(iter(states(lab, name)))]


def crash_under_hot_plugs(source, target, plugged):
    """Returns how many guests were running at the destination while the source had their old copy."""
    offset, names = len(target.log()), source.host.virsh("list", "--name").split()
    source.host.path("/run/keyboard.xml").write_text(KEYBOARD)
    clients, plugs = [source.begin(name, target.host) for name in names], {}

    def is_handed_over():
        for name in names:
            if name not in plugs and target.host.path(f"/run/libvirt/qemu/{name}.pid").exists():
                plugs[name] = start_virsh(source.host, "attach-device", name, "/run/keyboard.xml", "--live", "--config")
        return '"migration.owner"' in target.log()[offset:]
    wait_until(is_handed_over, 90, "the first hand-over", step=0.001)
    source.kill()
    time.sleep(1)
    in_doubt = sum(states(source.lab, name) == {source.host.name: "paused", target.host.name: "running"}
                   for name in names)
    source.start()
    for client in clients:
        client.communicate(timeout=120)
    for name, plug in plugs.items():
        plugged[name] += plug.wait(90) == 0
    for name in names:
        found = keyboards(settle((source, target), name), name)
        expect(found == [plugged[name]] * 2,
               f"libvirt accepted {plugged[name]} hot-plugs for {name}; the guest and its definition have {found}")
    return in_doubt


def no_hot_plug_is_lost(short):
    with two_hosts(Wan(FAR)) as agents:
        plugged = {f"web{number}": 0 for number in range(GUESTS)}
        start_bare(agents[0], *plugged)
        crashes, in_doubt = 2 if short else 20, 0
        for _ in range(crashes):
            in_doubt += crash_under_hot_plugs(*fuller_first(agents), plugged)
        expect(in_doubt, "no crash left an old copy behind, so nothing was tested")
        return f"{crashes} crashes left {in_doubt} old copies; all {sum(plugged.values())} accepted hot-plugs were kept"


def old_copy_cannot_be_resumed(short):
    for libvirt, number, absence_s in ("11", signal.SIGKILL, 0 if short else KEEPALIVE_S), (None, signal.SIGTERM, 0):
        with two_hosts(Wan(FAR), libvirt=libvirt) as (a, b):
            start_bare(a, "web")
            client = a.begin("web", b.host)
            wait_logged(b, "migration.prepared")
            wait_logged(a, "migration.decided")
            a.lab.link.cut("back")
            a.process.send_signal(number)
            a.process.wait(90)
            time.sleep(absence_s)
            resume = start_virsh(a.host, "resume", "web")
            time.sleep(2)
            found = states(a.lab, "web")
            expect(found.get("A") == "paused", f"the old copy must stay paused, but virsh shows {found}")
            a.lab.link.restore()
            a.start()
            wait_only_on(b, "web")
            expect(resume.wait(60) != 0, "libvirt has accepted the resume")
            client.communicate(timeout=60)
    return "libvirt refused `virsh resume` after a crash and after a stop of the agent"


def rollback_frees_the_guest(short):
    for libvirt in "11", None:
        with two_hosts(Wan("delay=150ms,rate=200Mbit/s"), libvirt=libvirt) as (a, b):
            start_bare(a, "web")
            client = a.begin("web", b.host)
            wait_logged(b, "migration.prepared")
            a.kill()
            edit = start_virsh(a.host, "desc", "web", "--live", "--config", "set in the outage")
            a.start()
            expect(settle((a, b), "web") is a.host, "the crash came after the commit, so nothing was tested")
            expect(edit.wait(60) == 0, "libvirt still refuses changes after the rollback")
            client.communicate(timeout=60)
            succeed(a, "migrate", "web", "--to", "B")
            expect(b.host.virsh("desc", "web") == "set in the outage", "the change was lost")
    return "the waiting command was applied, and the next migration completed"


def restart_libvirtd(host):
    """libvirtd hangs if it is stopped during a hand-over. Like systemd, this then kills it."""
    pid = host.path("/run/libvirtd.pid").read_text().strip()
    host.stop_libvirtd(signal.SIGTERM)
    gone = f"tail --pid={pid} -s 0.1 -f /dev/null"
    host.run(["sh", "-c", f"timeout 3 {gone} || {{ kill -KILL {pid}; {gone}; }}"])
    host.start_libvirtd()


def restart_in_hand_over(source, target, is_committed, agent_dies):
    """Returns how many guests ran at the destination meanwhile, while the source had their old copy."""
    lab, offset, names = source.lab, len(target.log()), source.host.virsh("list", "--name").split()
    clients = [source.begin(name, target.host) for name in names]
    wait_logged(target, "migration.owner" if is_committed else "migration.prepared", offset)
    source.process.send_signal(signal.SIGKILL if agent_dies else signal.SIGSTOP)
    restart_libvirtd(source.host)
    time.sleep(2)
    found = {name: states(lab, name) for name in names}
    if agent_dies:
        source.start()
    else:
        source.process.send_signal(signal.SIGCONT)
        os.kill(source.process.pid, signal.SIGCONT)  # nsenter has stopped with its child
    expect({"A": "running", "B": "running"} not in found.values(), f"a guest runs twice: {found}")
    for client in clients:
        client.communicate(timeout=120)
    for name in names:
        status = settle((source, target), name).virsh("qemu-monitor-command", name, "query-status")
        expect('"running":true' in status, f"QEMU says of {name}: {status}")
    return sum(state == {source.host.name: "paused", target.host.name: "running"} for state in found.values())


def restarted_libvirtd_resumes_no_old_copy(short):
    """The agent is dead or stalled meanwhile, so it cannot intervene."""
    kinds, restarts, in_doubt = list(itertools.product((True, False), repeat=2)), 0, 0
    for libvirt, rounds in (("11", 1),) if short else (("11", 4), (None, 1)):
        with two_hosts(Wan(FAR), libvirt=libvirt) as agents:
            start_bare(agents[0], *(f"web{number}" for number in range(2 if short else GUESTS)))
            for is_committed, agent_dies in kinds * rounds:
                in_doubt += restart_in_hand_over(*fuller_first(agents), is_committed, agent_dies)
                restarts += 1
    expect(in_doubt, "no restart met an old copy, so nothing was tested")
    return f"{restarts} restarts met {in_doubt} old copies; none ran"


def pause_that_the_path_needs(short):
    """With the system's libvirt, QEMU may pause an idle guest by itself while all its memory is still in flight."""
    pauses = []
    for link in "delay=150ms,rate=200Mbit/s", "delay=25ms,rate=800kbit/s":
        with two_hosts(Wan(link), libvirt=None) as (a, b):
            start_bare(a, "web")
            expect_completed(report := a.migrate("web", b.host))
            wait_only_on(b, "web")
            pauses.append(f"{link}: {report['downtime_s']:.1f} s, {report['switchovers_abandoned']} abandoned")
    return "; ".join(pauses)


CASES = [no_hot_plug_is_lost, old_copy_cannot_be_resumed, rollback_frees_the_guest,
         restarted_libvirtd_resumes_no_old_copy, pause_that_the_path_needs]
