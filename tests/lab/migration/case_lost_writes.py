"""Stalls that make QEMU's emulator lose writes (docs/lab.md), with guests that never flush their TLB."""
import json
import os
import re
import signal
import time

from bare import expect, expect_completed
from hosts import Wan, wait_until
from staged import two_hosts, wait_known, wait_only_on
from stress.guests import SERIAL, firmware_xml, install_firmware
from stress.heartbeat import FirmwareHeartbeat

GUESTS = 6
STALL_S = 17  # three periods of auto-converge's timer
SETTINGS = "session: {connect_timeout: 60s}\n"  # for the migrations that a stall meets before they have begun


def start_guests(agent, batch):
    lab, heartbeats = agent.lab, {}
    for name in (f"tiny{batch}-{number}" for number in range(GUESTS)):
        agent.host.path("/run/tiny.xml").write_text(firmware_xml(lab, name, has_disk=False))
        agent.host.virsh(f"define /run/tiny.xml; start {name}")
        heartbeats[name] = FirmwareHeartbeat({host.name: host.path(f"{SERIAL}/{name}.log")
                                              for host in lab.hosts.values()})
    wait_known(agent, *heartbeats)
    return heartbeats


def check_memory(heartbeats):
    laps = {name: heartbeat.progress() for name, heartbeat in heartbeats.items()}
    wait_until(lambda: all(heartbeats[name].progress() > lap + 1 for name, lap in laps.items()), 60, "memory checks")
    damage = {name: heartbeat.damage for name, heartbeat in heartbeats.items() if heartbeat.damage}
    expect(not damage, f"{damage}")


def wait_for_a_later_round(host, names):
    def has_begun():
        jobs = host.run(["virsh", "-q", "; ".join(f"domjobinfo {name}" for name in names)], check=False).stdout
        return re.search(r"Iteration: +([2-9]|\d\d)", jobs) or not host.virsh("list", "--name")
    wait_until(has_begun, 90, "a later round", step=0.1)


def hang_agent(agent):
    agent.process.send_signal(signal.SIGSTOP)
    time.sleep(STALL_S)
    agent.process.send_signal(signal.SIGCONT)
    os.kill(agent.process.pid, signal.SIGCONT)  # nsenter has stopped with its child


def cut_link(agent):
    agent.lab.link.cut()
    time.sleep(STALL_S)
    agent.lab.link.restore()


def survive(stall, rounds, rate, *options):
    restarted = 0
    with two_hosts(Wan(f"delay=5ms,rate={rate}"), SETTINGS) as (here, there):
        install_firmware(here.lab, "--defsym", "keep_tlb=1")
        for batch in range(rounds):  # of new guests: known memory is sent too quickly for a stall to meet it
            heartbeats = start_guests(here, batch)
            check_memory(heartbeats)
            clients = [here.begin(name, there.host, *options) for name in heartbeats]
            wait_for_a_later_round(here.host, heartbeats)
            stall(here)
            for client, name in zip(clients, heartbeats, strict=True):
                report = json.loads(client.communicate(timeout=240)[0])
                expect_completed(report)
                restarted += any("--throttle-max 0" in warning for warning in report["warnings"])
                wait_only_on(there, name)
            check_memory(heartbeats)
            for name in heartbeats:
                there.host.virsh(f"destroy {name}; undefine {name}")
    expect(restarted >= rounds / 4, f"{rounds} stalls have met only {restarted} guests in a later round")
    return f"{GUESTS * rounds} migrations left their guests intact; {restarted} were restarted"


def agent_hangs(short):
    return survive(hang_agent, 4 if short else 20, "4Mbit/s")


def outage(short):
    return survive(cut_link, 4 if short else 20, "100Mbit/s", "--carry", "--bandwidth", "4Mbit/s")


agent_hangs.limit_s = outage.limit_s = 1700
CASES = [agent_hangs, outage]
