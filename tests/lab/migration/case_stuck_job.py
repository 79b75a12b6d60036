"""libvirt's migration job can miss the exit of its QEMU, and then waits until the daemon restarts.

The race is rare, so the case stops the job's thread while it waits.
"""
import contextlib
import ctypes
import os
import re
import signal
import time
from collections import Counter
from pathlib import Path

from bare import expect
from case_hand_over import settle
from hosts import wait_until
from staged import stage, staging_states, start_bare, states, succeed, two_hosts, wait_known, wait_only_on
from stress.guests import firmware_xml, install_firmware

PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT, WAIT_ALL = 17, 0x4206, 0x4207, 0x40000000
SYS_FUTEX = "202"


def processes_of(host, program):
    namespace = os.readlink(f"/proc/{host.init}/ns/pid")
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "comm").read_text() == f"{program}\n" and os.readlink(process / "ns/pid") == namespace:
                yield process


def lone_waiters(daemon):
    """Idle workers wait for the same condition variable. Returns the others."""
    waits = {}
    for task in daemon.glob("task/*"):
        call = (task / "syscall").read_text().split()
        if (task / "comm").read_text().startswith("rpc-") and call[0] == SYS_FUTEX:
            waits[int(task.name)] = int(call[1], 16) >> 6
    shared = Counter(waits.values())
    return {thread for thread, address in waits.items() if shared[address] == 1}


@contextlib.contextmanager
def job_thread_stopped(host):
    daemon = next(processes_of(host, "libvirtd"))
    threads = lone_waiters(daemon)
    for _ in range(10):
        time.sleep(0.3)
        threads &= lone_waiters(daemon)
    expect(len(threads) == 1, f"expected one worker of libvirtd that waits for a job, but found {threads}")
    thread, = threads
    ptrace = ctypes.CDLL(None, use_errno=True).ptrace
    for request in PTRACE_SEIZE, PTRACE_INTERRUPT:
        expect(ptrace(request, thread, None, None) == 0, f"ptrace: {os.strerror(ctypes.get_errno())}")
    os.waitpid(thread, WAIT_ALL)
    try:
        yield
    finally:
        ptrace(PTRACE_DETACH, thread, None, None)


def guest_ends(short):
    with two_hosts() as (a, b):
        start_bare(a, "vm1", "vm2")
        stage(a, "vm1")
        with job_thread_stopped(a.host):
            a.host.run(["sh", "-c", "kill $(cat /run/libvirt/qemu/vm1.pid)"])
            wait_until(lambda: "vm1" not in staging_states(a), 90, "the migration to end", step=0.5)
            wait_only_on(a, "vm1", "shut off")
            expect("libvirt.job_stuck" in a.log(), "the agent does not report the stuck job")
            succeed(a, "migrate", "vm2", "--to", "B")
        a.host.stop_libvirtd(signal.SIGTERM)
        wait_until(lambda: not a.host.path("/run/libvirtd.pid").exists(), 60, "libvirtd to exit")
        a.host.start_libvirtd()
        a.host.virsh("start", "vm1")
        wait_until(lambda: "vm1" in {guest["vm"] for guest in a.status()["guests"]}, 60, "the agent to list vm1")
        succeed(a, "migrate", "vm1", "--to", "B")
        expect(states(a.lab, "vm1") == {"B": "running"}, f"vm1 is {states(a.lab, 'vm1')}")
    return "the migration ended, and the guest started after libvirtd had restarted"


def incoming_qemu_ignores_sigterm(short):
    """Its main thread is stopped, as if it waited for a stream. libvirtd would hang for 10 s with each such QEMU."""
    with two_hosts() as (a, b):
        names = [f"vm{number}" for number in range(2 if short else 4)]
        start_bare(a, *names)
        for name in names:
            stage(a, name)
        ptrace = ctypes.CDLL(None, use_errno=True).ptrace
        qemus = [int(process.name) for process in processes_of(b.host, "qemu-system-x86")]
        expect(len(qemus) == len(names), f"the incoming QEMUs are {qemus}")
        for qemu in qemus:
            for request in PTRACE_SEIZE, PTRACE_INTERRUPT:
                expect(ptrace(request, qemu, None, None) == 0, f"ptrace: {os.strerror(ctypes.get_errno())}")
            os.waitpid(qemu, WAIT_ALL)
        clients = [a.command("cancel", name) for name in names]
        while qemus:  # a tracer must collect them, or libvirt sees no exit
            qemus = [qemu for qemu in qemus if os.waitpid(qemu, WAIT_ALL | os.WNOHANG)[0] == 0]
            time.sleep(0.05)
        for client, name in zip(clients, names):
            client.communicate(timeout=120)
            wait_only_on(a, name)
        expect("libvirt.incoming_qemu_killed" in b.log(), "the agent has left the stuck QEMUs to libvirt")
        for name in names:
            succeed(a, "migrate", name, "--to", "B")
            wait_only_on(b, name)
    return f"the agent ended the stuck QEMUs, and {len(names)} guests migrated afterwards"


def daemon_dies_before_qemu_starts(short):
    """libvirt saves a tainted guest's status before it has a process, and then keeps its job across restarts."""
    with two_hosts() as (a, b):
        others = [f"vm{number}" for number in range(2, 7)]
        start_bare(a, *others)
        install_firmware(a.lab)
        tainting = "<qemu:commandline><qemu:arg value='-no-user-config'/>"
        definition = firmware_xml(a.lab, "vm1", has_disk=False).replace("<qemu:commandline>", tainting)
        a.host.path("/run/vm1.xml").write_text(definition)
        a.host.virsh("define /run/vm1.xml; start vm1")
        wait_known(a, "vm1")
        daemon, status = int(next(processes_of(b.host, "libvirtd")).name), b.host.path("/run/libvirt/qemu/vm1.xml")
        clients = [a.begin(name, b.host) for name in ("vm1", *others)]
        wait_until(status.exists, 60, "the status file", step=0)
        os.kill(daemon, signal.SIGKILL)
        wait_until(lambda: not any(processes_of(b.host, "libvirtd")), 30, "libvirtd to exit")
        # On busy CPUs the kill can come a moment late. The result is then made the same.
        b.host.run(["sh", "-c", "kill -KILL $(cat /run/libvirt/qemu/vm1.pid)"], check=False)
        status.write_text(re.sub(r"(<domstatus [^>]*pid=)'\d+'", r"\1'0'", status.read_text()))
        b.host.start_libvirtd()
        for client in clients:
            client.communicate(timeout=120)
        expect(states(a.lab, "vm1") == {"A": "running", "B": "paused"}, f"vm1 is {states(a.lab, 'vm1')}")
        wait_until(lambda: "/run/libvirt/qemu/vm1.xml" in b.log(), 120, "the agent to name the status file")
        (leftover,) = (entry for entry in b.status()["unsettled"] if entry["vm"] == "vm1")
        expect(not leftover["decided"] and "received" not in leftover["text"], f"the copy is listed as {leftover}")
        b.host.stop_libvirtd()
        wait_until(lambda: not any(processes_of(b.host, "libvirtd")), 30, "libvirtd to exit")
        status.unlink()
        b.host.start_libvirtd()
        expect(settle((a, b), "vm1") is a.host, "vm1 has moved")
        for name in ("vm1", *others):
            if settle((a, b), name) is a.host:
                succeed(a, "migrate", name, "--to", "B")
            wait_only_on(b, name)
    return "the guests stayed intact, and migrated after the remedy that the agent named"


CASES = [guest_ends, incoming_qemu_ignores_sigterm, daemon_dies_before_qemu_starts]
