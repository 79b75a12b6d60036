"""Before it accepts a failover, a replica's host waits for the registry and for other hosts. That can take long."""
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

from bare import expect
from case_disk_changes import TwoDisks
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


def forwarded(short):
    rounds = 1 if short else 20
    with Lab(Switch()) as lab, cluster(lab) as (a, b), ThreadPoolExecutor(GUESTS) as pool:
        guests = [TwoDisks(a, b, f"vm{number}") for number in range(GUESTS)]
        wait_known(a, *(guest.name for guest in guests))
        list(pool.map(lambda guest: dwcp(a, "replicate", guest.name, "--to", "B", "--wait"), guests))
        for _ in range(rounds):
            fail_over_during_a_stall(guests, pool)
            list(pool.map(reverse, guests))
    return f"{GUESTS * rounds} forwarded failovers outlasted a stall of {STALL_S} s"


forwarded.limit_s = 1600
CASES = [forwarded]
