"""Orders and migrations that only take long must not fail."""
import json
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

from bare import expect, expect_completed
from hosts import Guest, wait_until
from reachable import IDLE
from staged import start_bare, succeed, two_hosts, wait_known, wait_only_on


def forwarded_evacuation(short):
    """A busy host needs longer for a plan than for any other order."""
    with two_hosts() as (a, b):
        start_bare(b, "web")
        succeed(a, "evacuate", "B", "--dry-run")
        b.process.send_signal(signal.SIGSTOP)
        client = a.command("evacuate", "B", "--json")
        time.sleep(18)
        b.process.send_signal(signal.SIGCONT)
        os.kill(b.process.pid, signal.SIGCONT)  # nsenter has stopped with its child
        said = client.communicate(timeout=120)
        expect(client.returncode == 0, f"the evacuation failed: {said}")
        wait_only_on(a, "web")
        return "the host was drained"


def idle_guest_in_slow_pass_through(short):
    """The sync packets of a held QEMU's empty rounds must not fill the link."""
    with two_hosts() as (a, b):
        start_bare(a, "web")
        unprobed = "--carry", "--mode", "datacenter"
        report = a.migrate("web", b.host, *unprobed, "--bandwidth", "400kbit/s", "--max-downtime", "5s", limit=240)
        expect_completed(report)
        b.host.virsh("suspend", "web")  # a paused guest has no empty rounds
        sent, needed = report["bytes_wire"], b.migrate("web", a.host, *unprobed)["bytes_wire"]
        result = f"{sent} bytes for a guest of {needed}, in {report['total_time_s']:.0f} s"
        expect(sent < 1.5 * needed, result)
        return f"{result}, {report['downtime_s']:.1f} s of downtime"


def hypervisor_error(observer, name):
    return observer.get(f"/v1/hosts/{name}").get("text")


def expect_outage_reported(broken, other, names):
    host = broken.host.name
    here = broken.command("status", "--here", "--json").communicate(timeout=30)[0]
    expect("guests_unknown" in here, f"the status hides the outage: {here}")
    for agent in broken, other:
        wait_until(lambda agent=agent: hypervisor_error(agent, host), 30, "the outage to be reported", step=0.3)
        state = json.loads(succeed(agent, "status", "--cluster", "--json", limit=30))
        expect({guest["name"] for guest in state["guests"]} == set(names), f"guests have vanished: {state['guests']}")
        client = agent.command("evacuate", host)
        output = client.communicate(timeout=60)
        expect(client.returncode != 0, f"a host with running guests counts as drained: {output}")


def libvirtd_outage(short):
    """A hanging or stopped libvirtd must neither block the status nor make its host look empty."""
    names, outages = [f"web{number}" for number in range(2 if short else 6)], 2 if short else 20
    with two_hosts() as (source, target):
        start_bare(source, *names)
        for outage in range(outages):
            host = source.host
            for agent in source, target:
                wait_known(agent, *names)
            pid = host.path("/run/libvirtd.pid").read_text().strip()
            hangs = outage % 2 == 0
            host.run(["kill", "-STOP" if hangs else "-KILL", pid])
            try:
                expect_outage_reported(source, target, names)
            finally:
                if hangs:
                    host.run(["kill", "-CONT", pid])
                else:
                    host.start_libvirtd()
            wait_until(lambda agent=source: not hypervisor_error(agent, agent.host.name), 60, "the recovery", step=0.3)
            succeed(source, "evacuate", host.name)
            for name in names:
                wait_only_on(target, name)
            succeed(source, "release", host.name)
            source, target = target, source
    return f"{outages} outages were reported, and {len(names)} guests moved after each"


def outage_at_the_end_of_an_evacuation(short):
    """Guests that the plan does not know of are on the host, and its libvirtd is down. The last outage is permanent."""
    names, outages = [f"web{number}" for number in range(1 if short else 4)], 1 if short else 20
    with two_hosts() as (source, target):
        start_bare(target, *names)
        for outage in range(outages + (not short)):
            host, is_permanent = source.host, outage == outages
            path = "/v1/plans/" + source.request("POST", "/v1/plans", {"evacuate": host.name})["id"]
            if not is_permanent:
                succeed(target, "evacuate", target.host.name)
                succeed(target, "release", target.host.name)
            host.run(["kill", "-KILL", host.path("/run/libvirtd.pid").read_text().strip()])
            wait_until(lambda: hypervisor_error(source, source.host.name), 30, "the outage to be reported", step=0.3)
            source.request("POST", path + "/run")
            time.sleep(3)
            expect(source.get(path)["state"] == "running", f"the plan did not wait: {source.get(path)}")
            if not is_permanent:
                host.start_libvirtd()
            wait_until(lambda path=path: source.get(path)["state"] == "ended", 150, "the plan to end", step=0.3)
            plan = source.get(path)
            expect(bool(plan.get("silent_hosts")) == is_permanent, f"the plan's verdict on the host is wrong: {plan}")
            if is_permanent:
                host.start_libvirtd()
            for name in names:
                wait_only_on(target, name)
            succeed(source, "release", host.name)
    return f"{outages} plans waited for libvirtd, and then moved {len(names)} guests"


def late_requests(short):
    """Requests that wait for a libvirtd that is down must not start after their requesters have given up."""
    names, outages = [f"web{number}" for number in range(4)], 1 if short else 20
    with two_hosts() as (a, b):
        start_bare(a, *names)
        for outage in range(1, outages + 1):
            wait_known(b, *names)
            a.host.run(["kill", "-KILL", a.host.path("/run/libvirtd.pid").read_text().strip()])
            local = a.command("migrate", names[0], "--to", "B", "--detach")
            forwarded = [b.command("migrate", name, "--to", "B", *["--stage"][:outage % 2]) for name in names[1:]]
            said = [client.communicate(timeout=60) for client in forwarded]
            expect(all(client.returncode != 0 for client in forwarded), f"libvirtd is down, but: {said}")
            a.command("cancel", names[0]).communicate(timeout=60)
            a.host.start_libvirtd()
            said = local.communicate(timeout=60)
            expect(local.returncode != 0, f"a cancelled request has started: {said}")
            wait_until(lambda: not hypervisor_error(b, "A"), 60, "the recovery", step=0.3)
            time.sleep(1)
            expect(not a.status()["migrations"], f"a request has outlived its requester: {a.status()['migrations']}")
            for name in names:
                wait_only_on(a, name, seconds=1)
        succeed(b, "migrate", names[0], "--to", "B")
        refused = a.log().count("was not started")
        expect(refused >= outages, "no request has waited for libvirtd")
    return f"{refused} requests outlasted {outages} outages, and none started"


def slow_flush(short):
    """Pausing a guest takes 3 s, because QEMU flushes its disk then. The migration must not start over for that."""
    drive = "-drive", "if=none,id=slow,driver=null-co,latency-ns=3000000000"

    def move(guest, source, target):
        source.host.virsh("qemu-monitor-command", guest.name, "--hmp", 'qemu-io slow "write 0 512"')
        report = source.migrate(guest.name, target.host, "--encode")
        expect_completed(report)
        expect(report["switchovers_abandoned"] == 0, f"it started over: {report}")

    with two_hosts() as (a, b), ThreadPoolExecutor(4) as pool:
        guests = [Guest(a.lab, f"g{number}", 128, IDLE, qemu_arguments=drive) for number in range(4)]
        for guest in guests:
            guest.start(a.host)
        list(pool.map(Guest.wait_filled, guests))
        rounds = [(a, b), (b, a)] * (1 if short else 10)
        for source, target in rounds:
            wait_known(source, *(guest.name for guest in guests))
            list(pool.map(move, guests, [source] * 4, [target] * 4))
        expect(all(health.whole for health in pool.map(Guest.check, guests)), "a guest is damaged")
    return f"{4 * len(rounds)} migrations"


CASES = [forwarded_evacuation, idle_guest_in_slow_pass_through, libvirtd_outage, outage_at_the_end_of_an_evacuation,
         late_requests, slow_flush]
