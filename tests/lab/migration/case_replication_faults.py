"""Replication continues through faults and beside an operator's own work. QEMU's monitor writes for the guest."""
import contextlib
import itertools
import json
import os
import signal

from bare import IMAGES, define, expect
from case_restarts import must_refuse
from hosts import Lab, Switch, wait_until
from hosts.process import run
from replicated import (MIB, VM, cluster, create_image, disk_xml, disks_of, dwcp, files_of, guest_io, next_point,
                        status, wait_for, wait_until_listed)

RAW, TOP, BASE = f"{IMAGES}/web,one.raw", f"{IMAGES}/web.qcow2", f"{IMAGES}/base.qcow2"
SMALL = "/run/small"  # a file system that a case can fill
SETTINGS = {"A": f"libvirt: {{replication: {{scratch: {SMALL}}}}}\n",
            "B": f"libvirt: {{replication: {{spool: {SMALL}}}}}\n"}
BACKUP = """<domainbackup mode='pull'>
<server transport='unix' socket='/var/lib/libvirt/qemu/operator.sock'/></domainbackup>"""
PATTERNS = itertools.count(1)


def write_to_all(host):
    pattern = next(PATTERNS) % 250 + 1
    for target in disks_of(host):
        guest_io(host, target, f"write -P {pattern} {pattern * 20480 + 512} 6k")


def converges(a, b):
    write_to_all(a.host)
    now = next_point(a)
    disks = disks_of(a.host)

    def equal():
        replicas = files_of(b.host, ".dwcp-replica-*")
        return len(replicas) == len(disks) and all(
            a.host.run(["qemu-img", "compare", "-U", path, replica], check=False).stdout == "Images are identical.\n"
            for path, replica in zip(disks.values(), replicas))
    wait_until(equal, 20, "the replica to equal the disks", step=0.5)
    return now


def between_rounds(host, *arguments):
    """libvirt refuses block operations during a backup."""
    wait_until(lambda: host.run(["virsh", *arguments], check=False).returncode == 0, 60, f"virsh {arguments[0]}",
               step=0.3)


def backup_of(host):
    return host.virsh("backup-dumpxml", VM, check=False)


def fill(host):
    host.run(["dd", "if=/dev/zero", f"of={SMALL}/filler", "bs=1M"], check=False)


def kill_during_snapshot(agent):
    pid, sockets = agent.process.inner_pid, agent.host.path("/run/dwcp/moves")
    wait_until(lambda: not any(sockets.glob("*/disks")), 60, "the snapshot to end")
    wait_until(lambda: any(sockets.glob("*/disks")), 60, "a snapshot", step=0.001)
    os.kill(pid, signal.SIGKILL)
    agent.process.wait(10)
    if not backup_of(agent.host):
        agent.start()
        kill_during_snapshot(agent)


@contextlib.contextmanager
def paused_guest(libvirt=None):
    with Lab(Switch(), libvirt=libvirt) as lab:
        for host in (lab.a, lab.b):
            host.run(["mount", "--mkdir", "-t", "tmpfs", "-o", "size=128m,mode=755", "tmpfs", SMALL])
        with cluster(lab, SETTINGS) as (a, b):
            create_image(lab.a, RAW, "raw", 16, 4)
            create_image(lab.a, BASE, "qcow2", 16, 4)
            lab.a.run(["qemu-img", "create", "-f", "qcow2", "-b", BASE, "-F", "qcow2", TOP])
            define(lab, lab.a, VM, disk_xml("vda", RAW) + disk_xml("vdb", TOP, "qcow2"))
            lab.a.virsh("start", VM, "--paused")
            wait_until_listed(a)
            lab.a.virsh("autostart", VM)
            must_refuse(a, "autostart", "replicate", VM, "--to", "B")
            lab.a.path("/run/web.xml").write_text(lab.a.virsh("dumpxml", VM, "--inactive"))
            lab.a.virsh("undefine", VM)
            must_refuse(a, "transient", "replicate", VM, "--to", "B")
            lab.a.virsh("define", "/run/web.xml")
            dwcp(a, "replicate", VM, "--to", "B", "--rpo", "3s", "--wait")
            converges(a, b)
            yield a, b


def crashes(short):
    with paused_guest() as (a, b):
        kill_during_snapshot(a)
        fill(a.host)
        guest_io(a.host, "vda", "write -P 255 8M 8M")
        expect(a.host.path(RAW).read_bytes()[8 * MIB:] == b"\xff" * (8 * MIB),
               "a full scratch directory failed a write")
        a.start()
        wait_until(lambda: not backup_of(a.host), 60, "the abandoned snapshot to end", step=0.2)
        wait_for(a, "the full scratch directory to be reported", lambda it: "reserve" in it["problem"])
        a.host.run(["rm", f"{SMALL}/filler"])
        converges(a, b)

        b.kill()
        wait_until(lambda: "qemu-nbd" not in b.host.run(["sh", "-c", "cat /proc/*/comm"], check=False).stdout, 20,
                   "qemu-nbd to end with its agent", step=0.2)
        write_to_all(a.host)
        wait_for(a, "the missed RPO", lambda it: it["rpo_missed"])
        wait_until(lambda: not backup_of(a.host), 20, "the guest to have no snapshot", step=0.2)
        b.start()
        a.host.stop_libvirtd()
        a.host.start_libvirtd()
        converges(a, b)

        fill(b.host)
        b.host.run(["truncate", "-s", "-2M", f"{SMALL}/filler"])
        write_to_all(a.host)
        wait_for(a, "the full spool to be reported", lambda it: "reserve" in it["problem"])
        b.host.run(["rm", f"{SMALL}/filler"])
        before = converges(a, b)
        expect(before["resyncs"] == 0, f"the bitmaps did not survive: {before}")

        a.host.virsh("destroy", VM)
        a.host.run(["qemu-io", "-f", "qcow2", TOP, "-c", "write -P 7 9M 4k", "-c", "write -z 13M 1M"])
        a.host.virsh("start", VM, "--paused")
        after = converges(a, b)
        expect(after["resyncs"] > 0 and after["sent_bytes"] - before["sent_bytes"] < MIB,
               f"lost bitmap: {before}, {after}")

        replica = files_of(b.host, ".dwcp-replica-*-vda-*")[0]
        run(["dd", "if=/dev/urandom", f"of={replica}", "bs=4k", "count=1", "seek=1800", "conv=notrunc"])
        expect(json.loads(dwcp(a, "replicate", VM, "--verify", "--json"))["repaired_bytes"] > 0,
               "the damage was not found")
        converges(a, b)
        replica.unlink()
        write_to_all(a.host)
        wait_until(lambda: files_of(b.host, ".dwcp-replica-*-vda-*"), 60, "a new image", step=0.5)
        converges(a, b)

        dwcp(a, "replicate", VM, "--off")
        wait_until(lambda: not files_of(b.host, "*")
                   and "dwcp" not in a.host.virsh("qemu-monitor-command", VM, "query-named-block-nodes"),
                   60, "the replica and the bitmaps to be removed", step=0.5)
        return "killed agents and libvirtd, full scratch and spool, lost bitmaps, damaged and deleted images"


def operator(short, libvirt=None):
    with paused_guest(libvirt) as (a, b):
        host = a.host
        host.path("/run/backup.xml").write_text(BACKUP)
        host.virsh("backup-begin", VM, "/run/backup.xml")
        write_to_all(host)
        a.kill()
        a.start()
        wait_for(a, "replication to pause", lambda it: it["state"] == "paused")
        expect("operator.sock" in backup_of(host), "the operator's backup was aborted")
        host.virsh("domjobabort", VM)
        expect(converges(a, b)["resyncs"] == 0, "the operator's backup caused a resync")

        before = status(a)["sent_bytes"]
        host.virsh("snapshot-create-as", VM, "--disk-only", "--no-metadata", "--atomic")
        converges(a, b)
        write_to_all(host)
        for target in ("vda", "vdb"):
            between_rounds(host, "blockcommit", VM, target, "--active", "--shallow", "--pivot", "--wait")
        expect(converges(a, b)["sent_bytes"] - before < 2 * MIB, "a new top image caused a full copy")

        create_image(host, f"{IMAGES}/added.raw", "raw", 8, 1)
        host.virsh("attach-disk", VM, f"{IMAGES}/added.raw", "vdc", "--live", "--cache", "none")
        between_rounds(host, "blockresize", VM, "vda", "20481K")
        between_rounds(host, "blockresize", VM, "vdb", "24M")
        for target in ("vda", "vdb"):
            guest_io(host, target, "write -P 9 20479k 2k")
        converges(a, b)
        between_rounds(host, "blockresize", VM, "vda", "14M")
        converges(a, b)

        between_rounds(host, "blockpull", VM, "vdb", "--wait")
        for path in disks_of(host).values():
            info = json.loads(host.run(["qemu-img", "info", "-U", "--output=json", path]).stdout)
            b.host.run(["qemu-img", "create", "-f", info["format"], path, str(info["virtual-size"])])
        host.virsh("migrate", VM, "--live", "--persistent", "--undefinesource", "--copy-storage-all", b.host.peer_uri)
        converges(b, a)
        return "backup, snapshot, blockcommit, added and resized disks, virsh migrate"


def libvirt_11(short):
    return operator(short, "11")


CASES = [crashes, operator, libvirt_11]
