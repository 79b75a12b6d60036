"""The source's side of replication: stopped guests, trims, resizes and crashes of libvirtd."""
import contextlib
import os
import signal
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from bare import IMAGES, define, expect
from case_replication_faults import between_rounds
from case_restarts import must_refuse
from hosts import Lab, Switch, wait_until
from hosts.process import children_of
from replicated import (MIB, VM, cluster, create_image, disk_xml, disks_of, dwcp, files_of, guest_io, status, wait_for,
                        wait_until_listed)

TOP, BASE, RAW = f"{IMAGES}/web.qcow2", f"{IMAGES}/base.qcow2", f"{IMAGES}/web.raw"
SETTINGS = dict.fromkeys("ABC", "libvirt: {overcommit: true}\n")


@contextlib.contextmanager
def replicated_guest(rpo: str, size: str = "16M", libvirt: str | None = None, backed: bool = True,
                     witness: str | None = "C") -> Iterator[Any]:
    """Both disks have data from 12 to 16 MiB, and an iothread."""
    with Lab(Switch(), libvirt=libvirt) as lab, cluster(lab, SETTINGS, witness) as agents:
        a = agents[0]
        create_image(lab.a, RAW, "raw", 16, 4)
        create_image(lab.a, BASE if backed else TOP, "qcow2", 16, 4)
        if backed:
            lab.a.run(["qemu-img", "create", "-f", "qcow2", "-b", BASE, "-F", "qcow2", TOP])
        lab.a.run(["qemu-img", "resize", TOP, size])
        define(lab, lab.a, VM, disk_xml("vda", TOP, "qcow2") + disk_xml("vdb", RAW))
        xml = lab.a.virsh("dumpxml", VM).replace("cache=", "iothread='1' discard='unmap' cache=")
        lab.a.path("/run/web.xml").write_text(xml.replace("</vcpu>", "</vcpu><iothreads>1</iothreads>"))
        lab.a.virsh("define", "/run/web.xml")
        lab.a.virsh("start", VM, "--paused")
        wait_until_listed(a)
        dwcp(a, "replicate", VM, "--to", "B", "--rpo", rpo, "--wait")
        yield agents


def identical(host: Any, one: Any, other: Any) -> bool:
    return bool(host.run(["qemu-img", "compare", "-U", one, other], check=False).stdout == "Images are identical.\n")


def replica_is_current(source: Any, target: Any) -> bool:
    disks, replicas = disks_of(source.host).values(), files_of(target.host, ".dwcp-replica-*")
    return len(replicas) == len(disks) and all(identical(source.host, *pair) for pair in zip(disks, replicas))


def sync(a: Any, b: Any, after: str) -> None:
    dwcp(a, "replicate", VM, "--sync")
    expect(replica_is_current(a, b), f"the replica differs after {after}")


def findings(agent: Any) -> str:
    return " ".join(one["message"] for one in agent.get("/v1/health")["findings"] if one["check"] == "replication")


def stop_next_reader(host) -> str:
    """Provokes a round, and returns its reader's pid, or nothing if the signal came while the reader was exiting."""
    host.run(["qemu-io", "-f", "raw", RAW, "-c", "write -P 6 0 16M"])
    stopper = "while :; do for p in /proc/[0-9]*; do read n < $p/comm; [ $n = qemu-nbd ] && " \
              "ls -l $p/fd | grep -q web.raw && kill -STOP ${p#/proc/} && break 2; done; done; " \
              "while grep -q '^State:.[RSD]' $p/status; do :; done; ! grep -q '^State:.T' $p/status || echo ${p#/proc/}"
    return host.run(["sh", "-c", stopper]).stdout.strip()


def shutdown(short: bool) -> str:
    with replicated_guest("4s") as (a, b):
        host = a.host
        b.stop()
        guest_io(host, "vda", "write -P 77 1M 1M")
        host.virsh("destroy", VM)
        a.kill()
        a.start()
        wait_for(a, "the missed RPO", lambda it: it["rpo_missed"] and it["state"] != "guest_off")
        b.start()
        points = wait_for(a, "the last round", lambda it: it["state"] == "guest_off" and it["point_count"])
        expect(replica_is_current(a, b) and not points["rpo_missed"], "the last writes are missing")
        a.kill()
        a.start()
        again = wait_for(a, "the restarted agent", lambda it: it["state"] == "guest_off" and it["point_count"])
        expect(again["newest_point"] == points["newest_point"] and not again["rpo_misses"], f"nothing changed: {again}")

        for image, image_format in (BASE, "qcow2"), (RAW, "raw"):
            host.run(["qemu-io", "-f", image_format, image, "-c", "write -P 5 8M 64k"])
            wait_until(lambda: replica_is_current(a, b), 60, f"the offline edit of {image}", step=1)

        # The readers stand still with the images open while the guest starts, writes and stops.
        reader = wait_until(lambda: stop_next_reader(host), 120, "a stopped reader")
        host.virsh("start", VM, "--paused")
        guest_io(host, "vda", "write -P 8 2M 64k")
        guest_io(host, "vdb", "write -P 8 15M 64k")
        host.virsh("destroy", VM)
        host.run(["kill", "-CONT", reader])

        def is_whole() -> bool:
            places = zip(files_of(b.host, ".dwcp-replica-*"), ("qcow2", "raw"), ("2M", "15M"))
            return all(host.run(["qemu-io", "-r", "-U", "-f", kind, replica, "-c", f"read -P 8 {at} 64k"],
                                check=False).returncode == 0 for replica, kind, at in places)
        wait_until(is_whole, 60, "the writes of the short run on both disks", step=0.5)
        sync(a, b, "a start during a round")

        dwcp(a, "replicate", VM, "--rpo", "1h")
        host.run(["mv", RAW, f"{RAW}.away"])
        must_refuse(b, "last writes", "failover", VM)
        host.run(["mv", f"{RAW}.away", RAW])
        dwcp(a, "migrate", VM, "--to", "B", "--offline")
        wait_for(b, "the reversed replication", lambda it: it["from"] == "B" and it["state"] == "guest_off")
        expect(replica_is_current(b, a), "the replica differs after an offline move")

        b.host.virsh("start", VM, "--paused")
        dwcp(b, "replicate", VM, "--sync")
        guest_io(b.host, "vdb", "write -P 9 3M 4k")
        b.host.virsh("destroy", VM)
        last = b.host.path("/run/last")
        last.write_bytes(b.host.path(disks_of(b.host)["vdb"]).read_bytes())
        dwcp(b, "failover", VM)
        expect(identical(host, last, disks_of(host)["vdb"]), "a planned failover lost a write")
        return "last round, agent restart, offline edits, a start during a round, an offline move, a planned failover"


def trim_and_resize(short: bool) -> str:
    with replicated_guest("1h", "32G", backed=False) as (a, b):
        before = status(a)["sent_bytes"]
        guest_io(a.host, "vda", "discard 13M 1M")
        for gib in range(1, 32):
            guest_io(a.host, "vda", f"discard {gib}G 1G")
        guest_io(a.host, "vda", "write -P 3 5G 4k")
        cpu = a.host.cpu_seconds() + b.host.cpu_seconds()
        sync(a, b, "a trim")
        cpu = a.host.cpu_seconds() + b.host.cpu_seconds() - cpu
        expect(status(a)["sent_bytes"] - before < MIB // 8, f"the trim was sent block by block: {status(a)}")

        for target, size in ("vda", 32 << 30), ("vdb", 16 * MIB):
            between_rounds(a.host, "blockresize", VM, target, "8M")
            between_rounds(a.host, "blockresize", VM, target, f"{size}B")
            guest_io(a.host, target, f"write -P 4 {size - 4096} 4k")
            sync(a, b, f"{target} has shrunk and grown back")
        between_rounds(a.host, "blockresize", VM, "vdb", "24M")
        sync(a, b, "growth")
        guest_io(a.host, "vdb", "write -P 5 20M 4k")
        sync(a, b, "a write to new space")
        between_rounds(a.host, "blockresize", VM, "vdb", "18M")
        between_rounds(a.host, "blockresize", VM, "vdb", "24M")
        sync(a, b, "new space has shrunk and grown back")
        resyncs = status(a)["resyncs"]
        sync(a, b, "nothing")
        expect(status(a)["resyncs"] == resyncs, "tracking has not resumed")
        return f"a trim of 31 GiB took {cpu:.1f} CPU seconds"


def libvirtd_of(host: Any) -> int:
    return int(next(pid for pid in children_of(host.init) if "libvirtd" in Path(f"/proc/{pid}/comm").read_text()))


def restart_libvirtd(host: Any, meanwhile: Any = lambda: None) -> None:
    daemon = libvirtd_of(host)
    host.stop_libvirtd(signal.SIGTERM)
    wait_until(lambda: not os.path.exists(f"/proc/{daemon}/fd/0"), 60, "libvirtd to exit")
    meanwhile()
    host.start_libvirtd()


def lost_by_libvirt(short: bool) -> str:
    """libvirt shows the guest as shut off, but its QEMU runs."""
    with replicated_guest("1h") as (a, b):
        host = a.host
        qemu = host.path(f"/run/libvirt/qemu/{VM}.pid").read_text().strip()
        restart_libvirtd(host, lambda: host.path(f"/run/libvirt/qemu/{VM}.xml").write_text("<domstatus"))
        for after in "the restart of libvirtd", "a failed start":
            expect("shut off" in host.virsh("domstate", VM), f"libvirt has not lost the guest after {after}")
            must_refuse(b, "is active on host", "failover", VM, "--point", "0s")
            must_refuse(b, "is not lost", "failover", VM, "--point", "0s", "--confirm-lost")
            host.run(["virsh", "start", VM], check=False)
            restart_libvirtd(host)
        expect(VM not in b.host.virsh("list", "--all"), "the guest has a second copy")
        host.run(["kill", "-KILL", qemu])
        wait_for(a, "the last round", lambda it: it["state"] == "guest_off")
        dwcp(b, "failover", VM)
        return "no failover until its QEMU has ended"


def libvirtd_crashes(short: bool, libvirt: str | None = None) -> str:
    with replicated_guest("2s", libvirt=libvirt) as (a, b):
        host = a.host
        state = host.path(f"/run/libvirt/qemu/{VM}.xml")
        lost: list[bool] = []

        def find_lost_guest() -> None:
            """libvirtd cannot load a status file in which only some disks of a backup have a state."""
            wait_for(a, "the running QEMU to be noticed", lambda it: "open for writing" in it["problem"])
            must_refuse(b, "is active on host", "failover", VM, "--point", "0s")
            host.run(["sed", "-i", "/<disk .*backup='yes'/{/state=/!s/<disk /<disk state='running' /}",
                      f"/run/libvirt/qemu/{VM}.xml"])
            restart_libvirtd(host)
            lost.append(True)

        def crash_when(moment: Any) -> None:
            daemon = libvirtd_of(host)
            wait_until(lambda: moment(state.read_text()), 120, "the moment for a crash", step=0.0005)
            os.kill(daemon, signal.SIGKILL)
            wait_until(lambda: not os.path.exists(f"/proc/{daemon}/fd/0"), 60, "libvirtd to exit")
            host.start_libvirtd()
            if "shut off" in host.virsh("domstate", VM):
                find_lost_guest()
            guest_io(host, "vda", f"write -P {int(time.time()) % 250 + 1} 0 1M")
            sync(a, b, "a crash of libvirtd")

        crash_when(lambda text: "<backups" in text)
        crash_when(lambda text: "<backups" in text and text.count("<blockjob ") == 2)
        crash_when(lambda text: "state='aborting'" in text)
        while host.run(["virsh", "domjobinfo", VM], check=False).returncode == 0:
            crash_when(lambda text: "async='backup'" in text and "<backups" not in text)
        wait_until(lambda: "restart libvirtd" in findings(a), 30, "doctor to report the stuck job", step=1)
        expect("restart libvirtd" in dwcp(a, "replicate", VM), "the status does not report the stuck job")
        expect(status(a)["resyncs"] == 0, "the bitmaps did not survive")
        a.kill()
        a.start()
        guest_io(host, "vdb", "write -P 7 0 1M")
        wait_for(a, "the restarted agent", lambda it: it["state"] == "replicating")
        sync(a, b, "a restart of the agent")

        host.virsh("destroy", VM)
        restart_libvirtd(host)
        host.virsh("start", VM, "--paused")
        sync(a, b, "the remedy")
        expect(status(a)["problem"] == "", f"the warning stays: {status(a)}")
        return f"during a round, at its end, and at its start; libvirtd lost the guest {len(lost)} times"


def migration(short: bool) -> str:
    """Writes that no round has sent before a migration, and writes after it, arrive without a comparison."""
    with replicated_guest("1h", "100G", backed=False, witness=None) as (a, b, c):
        took = []
        for turn, (source, target) in enumerate(((a, c), (c, a), (a, c))):
            if turn < 2:
                guest_io(source.host, "vda", f"write -P {turn + 1} 99G 68k")
                guest_io(source.host, "vdb", f"write -P {turn + 1} 16380k 4k")
            if turn == 1:
                source.host.virsh("resume", VM)
            dwcp(source, "migrate", VM, "--to", target.host.name, *(["--encode"] if turn == 2 else ["--carry"]))
            began = time.monotonic()
            if turn < 2:
                guest_io(target.host, "vda", f"write -P {turn + 5} 1M 4k")
            dwcp(target, "replicate", VM, "--sync")
            took.append(f"{time.monotonic() - began:.1f} s")
            expect(replica_is_current(target, b), f"the replica differs after migration {turn}")
            expect("replication.resync" not in target.log(), f"migration {turn} needed a comparison")
        return f"a point of 100 GiB after {', '.join(took)}"


def libvirt_11(short: bool) -> str:
    return libvirtd_crashes(short, "11")


CASES = [shutdown, trim_and_resize, migration, lost_by_libvirt, libvirtd_crashes, libvirt_11]
