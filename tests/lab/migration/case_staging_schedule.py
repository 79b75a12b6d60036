"""An ordered or scheduled switchover takes place despite clock corrections, restarts and outages."""
import signal
import time

from bare import expect
from case_libvirtd import preloaded
from hosts import Wan, wait_until
from staged import stage, start_bare, start_linux, states, succeed, two_hosts, wait_only_on, wait_staging

SCHEDULE_S = 25
STOP_TIMEOUT_S = 4  # then a service manager kills the daemon
OUTAGE_S = 40  # longer than an attempt to connect, and shorter than `resume_timeout`


def clock_corrected(short):
    with preloaded("stepped_clock.c") as program, two_hosts(programs={"A": program}) as (a, b):
        start_bare(a, "web")
        stage(a, "web", "--at", time.strftime("%H:%M", time.localtime(time.time() + 3600)))
        expect(states(a.lab, "web")["A"] == "running", "the guest moved before its time")
        a.host.path("/run/clock-stepped").touch()
        wait_only_on(b, "web")
        return "the guest moved when the corrected clock showed its time"


def restart_libvirtd(host):
    pid = host.path("/run/libvirtd.pid").read_text().strip()

    def has_ended():
        return host.run(["kill", "-0", pid], check=False).returncode != 0
    host.stop_libvirtd(signal.SIGTERM)
    deadline = time.monotonic() + STOP_TIMEOUT_S
    wait_until(lambda: has_ended() or time.monotonic() > deadline, 60, "libvirtd to stop", step=0.2)
    if not has_ended():
        host.run(["kill", "-KILL", pid], check=False)
        wait_until(has_ended, 30, "libvirtd to end", step=0.2)
    host.start_libvirtd()


def schedule_survives(fault):
    with two_hosts() as (a, b):
        start_bare(a, "web")
        due = time.monotonic() + SCHEDULE_S
        stage(a, "web", "--at", f"{SCHEDULE_S}s")
        fault(a.lab)
        while (found := states(a.lab, "web")) and time.monotonic() < due:
            expect(found.get("A") == "running", f"before its time, the guest is {found}")
            time.sleep(0.5)
        wait_only_on(b, "web", seconds=90)
        return f"moved {time.monotonic() - due:.1f} s after its time"


def source_libvirtd_restarts(short):
    return schedule_survives(lambda lab: restart_libvirtd(lab.a))


def destination_libvirtd_restarts(short):
    return schedule_survives(lambda lab: restart_libvirtd(lab.b))


def destination_qemu_is_killed(short):
    return schedule_survives(
        lambda lab: lab.b.run(["kill", "-KILL", lab.b.path("/run/libvirt/qemu/web.pid").read_text().strip()]))


def ordered_in_an_outage(short):
    with two_hosts(Wan("delay=5ms,rate=200Mbit/s")) as (a, b):
        guest = start_linux(a)
        stage(a, guest.name)
        a.lab.link.cut()
        wait_staging(a, guest.name, "interrupted")
        succeed(a, "switchover", guest.name, "--detach")
        time.sleep(OUTAGE_S)
        expect('"migration.guest_stopped"' not in a.log(), f"the guest was paused in the outage: {guest.gap()}")
        expect(states(a.lab, guest.name).get("A") == "running", f"in the outage: {states(a.lab, guest.name)}")
        a.lab.link.restore()
        wait_only_on(b, guest.name, seconds=120)
        health = guest.check()
        expect(health.whole, f"the guest was damaged: {health}")
        return f"not paused during {OUTAGE_S} s without a link, and moved afterwards"


CASES = [clock_corrected, source_libvirtd_restarts, destination_libvirtd_restarts, destination_qemu_is_killed,
         ordered_in_an_outage]
