"""A staged guest stays its operator's: its definition, its run state and its memory."""
import contextlib
import dataclasses
import signal
import threading
import time
from xml.etree import ElementTree

from bare import expect, expect_completed
from case_balloon import initramfs_with_driver, size_mib
from case_staging_schedule import restart_libvirtd
from hosts import Guest, Wan, wait_until
from libvirt_proxy import CONFIRM3_PARAMS, around_call
from staged import (QUIET, stage, staging_states, start_bare, start_linux, states, succeed, two_hosts, wait_only_on,
                    wait_staging)

SERIAL_DELAY_S = 0.1  # a heartbeat from before a pause may be read this much later


def definition(host, name):
    return ElementTree.fromstring(host.virsh("dumpxml", name, "--inactive"))


def expect_whole(guest):
    health = guest.check()
    expect(health.whole, f"the guest was damaged: {health}")


def edits_arrive(short):
    with two_hosts() as (a, b):
        start_bare(a, "web")
        stage(a, "web")
        edited = definition(a.host, "web")
        for element in "memory", "currentMemory":
            edited.find(element).text = str(256 << 10)
        ElementTree.SubElement(edited, "title").text = "edited while staged"
        ElementTree.ElementTree(edited).write(a.host.path("/run/edited.xml"))
        a.host.virsh("define", "/run/edited.xml")
        expect_completed(a.ask("switchover", "web", "--json"))
        wait_only_on(b, "web")
        arrived = definition(b.host, "web")
        for element in "memory", "currentMemory", "title":
            expect(arrived.findtext(element) == edited.findtext(element),
                   f"<{element}> is {arrived.findtext(element)} at the destination, not {edited.findtext(element)}")
        return "the destination has the memory size and the title that were set after staging"


def suspended_guest_stays_paused(short):
    with two_hosts() as (a, b):
        guest = start_linux(a, dataclasses.replace(QUIET, beat_ms=2, tick_ms=2))
        pauses = 3 if short else 10
        for _ in range(pauses):
            stage(a, guest.name)
            a.host.virsh("suspend", guest.name)
            suspended = time.monotonic()
            time.sleep(3)
            succeed(a, "cancel", guest.name)
            wait_only_on(a, guest.name, "paused")
            late = [beat.time - suspended for beat in guest.listener.beats if beat.time > suspended + SERIAL_DELAY_S]
            expect(not late, f"the suspended guest ran: {len(late)} heartbeats, after {late[:5]} s")
            a.host.virsh("resume", guest.name)
        expect_whole(guest)
        return f"no heartbeat in {pauses} pauses"


def suspended_while_staging_begins(short):
    """The pauses fall between libvirt's Begin and Perform calls, while the destination's QEMU starts."""
    with two_hosts(Wan("delay=150ms,rate=100Mbit/s")) as (a, b):
        start_bare(a, "web")
        delays_s = (0,) if short else (0, 0.3, 0.6, 0.9)
        for delay_s in delays_s:
            succeed(a, "migrate", "web", "--to", "B", "--stage", "--detach")
            wait_until(lambda: "Unbounded" in a.host.virsh("domjobinfo", "web"), 60, "libvirt's job", step=0.02)
            time.sleep(delay_s)
            a.host.virsh("suspend", "web")
            wait_staging(a, "web", "deferred")
            # A guest that libvirt has resumed and the agent has paused again is "paused (user)".
            found = a.host.virsh("domstate", "web", "--reason")
            expect(found == "paused (migrating)", f"suspended after {delay_s} s, the guest is {found}")
            succeed(a, "cancel", "web")
            wait_only_on(a, "web", "paused")
            a.host.virsh("resume", "web")
        return f"never resumed in {len(delays_s)} pauses"


def suspended_as_the_first_job_ends(short):
    """The pause falls between the agent's last check and the end of the Begin call's job, which resumes the guest."""
    with two_hosts() as (a, b):
        names = [f"web{number}" for number in range(2 if short else 6)]
        start_bare(a, *names)
        suspended, one_at_a_time = set(), threading.Lock()

        @contextlib.contextmanager
        def suspend_unseen(name):
            if name in suspended:
                yield
                return
            with one_at_a_time:
                a.process.send_signal(signal.SIGSTOP)
                try:
                    a.host.virsh("suspend", name)
                    yield
                    wait_until(lambda: a.host.virsh("domstate", name) == "running", 30, "the resume", step=0.01)
                    suspended.add(name)
                finally:
                    a.process.send_signal(signal.SIGCONT)

        with around_call(a.host, CONFIRM3_PARAMS, suspend_unseen):
            for name in names:
                succeed(a, "migrate", name, "--to", "B", "--stage", "--detach")
            wait_until(lambda: suspended == set(names), 90, "the guests to be suspended", step=0.1)
            for name in names:
                wait_only_on(a, name, "paused", seconds=30)
                wait_staging(a, name, "deferred")
        a.host.virsh("resume", names[0])
        wait_staging(a, names[0], "ready")
        for name in names:
            succeed(a, "switchover", name)
            wait_only_on(b, name, "running" if name == names[0] else "paused")
        return f"{len(names) - 1} guests arrived paused, and the one that was resumed runs"


def suspended_before_the_first_answer(short):
    """The destination's agent dies when QEMU begins to send, so the source never learns whether QEMU is held."""
    with two_hosts(Wan("delay=150ms,rate=100Mbit/s")) as (a, b):
        start_bare(a, "web")
        log, crashes = a.host.path("/var/log/libvirt/qemu/web.log"), 2 if short else 20
        for _ in range(crashes):
            offset = len(log.read_text())
            succeed(a, "migrate", "web", "--to", "B", "--stage", "--detach")
            wait_until(lambda at=offset: "initiating migration" in log.read_text()[at:], 60, "QEMU to send", step=0.005)
            b.kill()
            time.sleep(1)
            a.host.virsh("suspend", "web")
            b.start()
            succeed(a, "cancel", "web")
            found = a.host.virsh("domstate", "web", "--reason")
            expect(found.startswith("paused"), f"the suspended guest is {found}")
            wait_only_on(a, "web", "paused")
            a.host.virsh("resume", "web")
        return f"it stayed paused in {crashes} rollbacks"


def suspended_while_a_due_staging_begins(short):
    """The order becomes due, and the guest is suspended, before libvirt's Perform call."""
    with two_hosts(Wan("delay=150ms,rate=100Mbit/s")) as (a, b):
        start_bare(a, "web")
        succeed(a, "migrate", "web", "--to", "B", "--stage", "--at", "1s", "--detach")
        wait_until(lambda: "Unbounded" in a.host.virsh("domjobinfo", "web"), 60, "libvirt's job", step=0.02)
        time.sleep(0.6)
        a.host.virsh("suspend", "web")
        wait_only_on(b, "web", "paused", seconds=40)
        return "the guest arrived paused"


def suspended_before_a_failure(short):
    """libvirt resumes the guest when an ordinary migration fails before it has sent memory."""
    with two_hosts(Wan("delay=150ms,rate=100Mbit/s")) as (a, b):
        start_bare(a, "web")
        for _ in range(1 if short else 4):
            succeed(a, "migrate", "web", "--to", "B", "--detach")
            wait_until(lambda: "Unbounded" in a.host.virsh("domjobinfo", "web"), 60, "libvirt's job", step=0.02)
            a.host.virsh("suspend", "web")
            a.host.virsh("domjobabort", "web")
            wait_until(lambda: "web" not in staging_states(a), 60, "the migration to end", step=0.3)
            wait_only_on(a, "web", "paused", seconds=10)
            a.host.virsh("resume", "web")
        return "the guest is paused after the rollback"


def abort_is_final_with_a_slow_destination(short):
    """libvirt's call returns the abort only when the destination has cleaned up, long after its QEMU has gone."""
    with two_hosts() as (a, b):
        hook = b.host.path("/etc/libvirt/hooks/qemu")
        hook.parent.mkdir()
        hook.write_text('#!/bin/sh\n[ "$2" != stopped ] || sleep 5\n')
        hook.chmod(0o755)
        restart_libvirtd(b.host)
        names = [f"web{number}" for number in range(2 if short else 6)]
        start_bare(a, *names)
        for name in names:
            stage(a, name)
        for name in names:
            a.host.virsh("domjobabort", name)
        wait_until(lambda: not staging_states(a), 60, "the aborted migrations to end", step=0.3)
        for name in names:
            wait_only_on(a, name)
        return f"{len(names)} aborted migrations were not staged again"


def suspended_guest_moves_at_the_order(short):
    """QEMU completes the migration of a guest that is paused while its stream is being read."""
    with two_hosts() as (a, b):
        names = [f"web{number}" for number in range(2 if short else 6)]
        start_bare(a, *names)
        for number, name in enumerate(names):
            succeed(a, "migrate", name, "--to", "B", "--stage", "--detach")
            wait_until(lambda: "Iteration" in a.host.virsh("domjobinfo", name), 60, "QEMU's migration", step=0.02)
            time.sleep(0.1 * number)
            a.host.virsh("suspend", name)
            wait_staging(a, name, "deferred")
            succeed(a, "switchover", name, limit=30)
            wait_only_on(b, name, "paused")
        return f"{len(names)} guests arrived paused"


def refusal_by_qemu_is_final(short):
    """A migration to a file leaves QEMU as a rollback at the very end does."""
    with two_hosts() as (a, b):
        start_bare(a, "web")
        a.host.virsh("suspend", "web")
        a.host.virsh("qemu-monitor-command", "web", "--hmp", "migrate file:/var/lib/libvirt/qemu/web.state")
        expect("postmigrate" in a.host.virsh("qemu-monitor-command", "web", "query-status"), "QEMU has not migrated")
        succeed(a, "migrate", "web", "--to", "B", "--stage", "--detach")
        report = a.ask("switchover", "web", "--json", limit=60)
        expect(report["outcome"] == "rolled_back" and "virsh resume" in report["reason"], f"{report}")
        wait_only_on(a, "web", "paused")
        a.host.virsh("resume", "web")
        a.host.virsh("suspend", "web")
        expect_completed(a.migrate("web", b.host))
        wait_only_on(b, "web", "paused")
        return "the switchover ends with the remedy, and the remedy works"


def resumed_guest_runs(short):
    with two_hosts() as (a, b):
        guest = start_linux(a)
        stage(a, guest.name)
        pauses_s = (0.2,) if short else (0, 0.1, 0.2, 0.5, 2)
        for pause_s in pauses_s:
            a.host.virsh("suspend", guest.name)
            time.sleep(pause_s)
            a.host.virsh("resume", guest.name)
            for _ in range(10):  # the agent discards the copy meanwhile
                time.sleep(0.5)
                found = states(a.lab, guest.name)
                expect(found.get("A") == "running", f"resumed after {pause_s} s, the guest is {found}")
            wait_staging(a, guest.name, "ready")
        expect_completed(a.ask("switchover", guest.name, "--json"))
        wait_only_on(b, guest.name)
        expect_whole(guest)
        return f"running and staged again after each of {len(pauses_s)} pauses"


def no_balloon_while_staged(short):
    with two_hosts(settings="libvirt: {reclaim_free_memory: true}\n") as (a, b):
        guest = Guest(a.lab, memory=640, load=QUIET)
        guest.balloon, guest.initramfs = True, initramfs_with_driver()
        guest.start(a.host)
        guest.wait_filled()
        stage(a, guest.name)
        for _ in range(10):
            size = size_mib(a.host, guest)
            expect(size == guest.memory, f"the staged guest has {size} of {guest.memory} MiB")
            time.sleep(0.5)
        expect_completed(a.ask("switchover", guest.name, "--json"))
        wait_only_on(b, guest.name)
        size = size_mib(b.host, guest)
        expect(size == guest.memory, f"the guest arrived with {size} of {guest.memory} MiB")
        expect_whole(guest)
        return f"all {size} MiB during the wait and after the switchover"


CASES = [edits_arrive, suspended_guest_stays_paused, suspended_while_staging_begins,
         suspended_as_the_first_job_ends, suspended_before_the_first_answer,
         suspended_while_a_due_staging_begins, suspended_before_a_failure, suspended_guest_moves_at_the_order,
         refusal_by_qemu_is_final, resumed_guest_runs, no_balloon_while_staged, abort_is_final_with_a_slow_destination]
