"""Before it accepts a failover, a replica's host waits for the registry and for other hosts. That can take long."""
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

from bare import expect
from case_disk_changes import MANY_DESTROYS, TwoDisks
from hosts import Lab, Switch, wait_until
from replicated import cluster, dwcp
from staged import wait_known

GUESTS = 4
STALL_S = 20


def fail_over_during_a_stall(guests, pool):
    """The failovers are ordered on the guests' own host, which forwards them."""
    here, there = guests[0].here, guests[0].there
    for guest in guests:
        guest.virsh("destroy")
        guest.rewrite(4 << 20)
    list(pool.map(TwoDisks.sync, guests))
    wanted = [guest.contents() for guest in guests]
    there.process.send_signal(signal.SIGSTOP)
    orders = [pool.submit(dwcp, here, "failover", guest.name) for guest in guests]
    time.sleep(STALL_S)
    there.process.send_signal(signal.SIGCONT)
    os.kill(there.process.pid, signal.SIGCONT)  # nsenter has stopped with its child
    for order, guest, contents in zip(orders, guests, wanted):
        order.result()
        guest.here, guest.there = there, here
        expect(guest.contents() == contents, f"{guest.name} has started with other disks")


def reverse(guest):
    dwcp(guest.here, "failover", guest.name, "--commit")
    wait_until(lambda: guest.status()["state"] == "replicating" and guest.status()["from"] == guest.here.host.name,
               120, "the reversed replication", step=0.5)
    dwcp(guest.here, "replicate", guest.name, "--discard")


def fail_over_after_a_hang(guests, pool):
    """A stopped libvirtd stands for one that has deadlocked."""
    here, there = guests[0].here, guests[0].there
    for guest in guests:
        guest.virsh("destroy")
    list(pool.map(TwoDisks.sync, guests))
    wanted = [guest.contents() for guest in guests]
    points = [str(guest.status()["points"][-1]["sequence"]) for guest in guests]
    daemon = here.host.path("/run/libvirtd.pid").read_text().strip()
    here.host.run(["kill", "-STOP", daemon])
    wait_until(lambda: there.get(f"/v1/hosts/{here.host.name}").get("text"), 60, "the hang to be reported", step=0.3)
    for client in [there.command("failover", guest.name, "--point", point) for guest, point in zip(guests, points)]:
        said = str(client.communicate(timeout=120))
        expect(client.returncode != 0 and "restart libvirtd" in said, f"the refusal lacks the remedy: {said}")
    here.host.run(["kill", "-KILL", daemon])
    here.host.start_libvirtd()
    wait_until(lambda: not there.get(f"/v1/hosts/{here.host.name}").get("text"), 60, "the recovery", step=0.3)
    list(pool.map(lambda guest: dwcp(there, "failover", guest.name), guests))
    for guest, contents in zip(guests, wanted):
        guest.here, guest.there = there, here
        expect(guest.contents() == contents, f"{guest.name} has started with other disks")


def repeat(fail_over, short):
    """Returns the number of failovers."""
    rounds = 1 if short else 20
    with Lab(Switch(), libvirt=MANY_DESTROYS) as lab, cluster(lab) as (a, b), ThreadPoolExecutor(GUESTS) as pool:
        guests = [TwoDisks(a, b, f"vm{number}") for number in range(GUESTS)]
        wait_known(a, *(guest.name for guest in guests))
        list(pool.map(lambda guest: dwcp(a, "replicate", guest.name, "--to", "B", "--wait"), guests))
        for _ in range(rounds):
            fail_over(guests, pool)
            list(pool.map(reverse, guests))
    return GUESTS * rounds


def forwarded(short):
    return f"{repeat(fail_over_during_a_stall, short)} forwarded failovers outlasted a stall of {STALL_S} s"


def libvirtd_hangs(short):
    return f"{repeat(fail_over_after_a_hang, short)} failovers were refused, and worked after a restart of libvirtd"


forwarded.limit_s = libvirtd_hangs.limit_s = 1600
CASES = [forwarded, libvirtd_hangs]
