"""Orders and migrations that only take long must not fail."""
import os
import signal
import time

from bare import expect, expect_completed
from staged import start_bare, succeed, two_hosts, wait_only_on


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


CASES = [forwarded_evacuation, idle_guest_in_slow_pass_through]
