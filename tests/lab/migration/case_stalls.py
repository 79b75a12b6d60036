"""Several busy guests whose streams stall after the first round, which makes QEMU's auto-converge timer block them."""
import contextlib
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

from bare import expect, expect_completed
from case_hand_over import settle
from case_path_cut import TIMER_S, wait_for_later_round
from hosts import Guest, Load, Wan, wait_until
from staged import two_hosts

BUSY = Load(fill=12, zero=0, text=0, dirty=8, working_set=10, check=2, beat_ms=50, tick_ms=50)
BLOCKED_AFTER_S = 11  # two periods of the timer


@contextlib.contextmanager
def busy_guests(count):
    with two_hosts(Wan("delay=5ms,rate=1Gbit/s"), libvirt="11") as (a, b):
        guests = [Guest(a.lab, f"busy{number}", memory=128, load=BUSY) for number in range(count)]
        for guest in guests:
            guest.start(a.host)
            guest.wait_filled()
        yield a, b, guests


def stall_and_crash(source, target, guests, kind):
    """The guests must run through an outage, and survive an agent that hangs and is then killed."""
    def hold_in_later_round(guest):
        client = source.begin(guest.name, target.host, kind, "--bandwidth", "40Mbit/s", "--max-downtime", "20ms")
        wait_for_later_round(source.host, guest.name)
        source.ask("tune", guest.name, "--bandwidth", "3Mbit/s", "--json")
        return client

    with ThreadPoolExecutor(len(guests)) as pool:
        clients = list(pool.map(hold_in_later_round, guests))
    source.lab.link.cut()
    time.sleep(BLOCKED_AFTER_S)
    beats = [len(guest.listener.beats) for guest in guests]
    wait_until(lambda: all(len(guest.listener.beats) > before + 5 for guest, before in zip(guests, beats)), 20,
               "heartbeats in the outage")
    source.process.send_signal(signal.SIGSTOP)
    time.sleep(BLOCKED_AFTER_S)
    source.process.kill()
    os.kill(source.process.pid, signal.SIGCONT)  # nsenter has stopped with its child
    time.sleep(TIMER_S)
    for guest in guests:
        log = source.host.path(f"/var/log/libvirt/qemu/{guest.name}.log").read_text(errors="replace")
        expect(guest.states()[source.host.name] == "running", f"{guest.name} is {guest.states()}: {log[-400:]}")
    source.lab.link.restore()
    source.start()
    for client, guest in zip(clients, guests):
        client.communicate(timeout=120)
        expect(settle((source, target), guest.name) is source.host, f"{guest.name} has moved")


def outage_and_agent_crash(short):
    crashes = 2 if short else 20
    with busy_guests(4) as (a, b, guests):
        for crash in range(crashes):
            stall_and_crash(a, b, guests, ("--carry", "--encode")[crash % 2])
        for guest in guests:
            expect_completed(a.migrate(guest.name, b.host))
            health = guest.check()
            expect(health.whole, f"{guest.name} is damaged: {health}")
        return f"{len(guests)} guests are intact after {crashes} outages and crashes"


outage_and_agent_crash.limit_s = 1800
CASES = [outage_and_agent_crash]
