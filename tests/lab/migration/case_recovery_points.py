"""Recovery points are what they claim, whatever happens to images, clocks, names and the replica's place."""
import contextlib
import os
import re
import shutil
import subprocess
import time

import released
from agents import PROGRAM
from bare import IMAGES, define, expect
from case_cluster import joined
from case_registry import Scene
from hosts import Lab, Switch, wait_until
from replicated import (MIB, VM, cluster, create_image, disk_xml, disks_of, dwcp, files_of, guest_io, next_point,
                        status, unix_time, wait_for, wait_until_listed)

FAST_CLOCK = r"""#define _GNU_SOURCE
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t id, struct timespec* t) {
  int result = syscall(SYS_clock_gettime, id, t);
  if (id == CLOCK_REALTIME && access("/run/clock-corrected", F_OK) != 0) t->tv_sec += 50;
  return result;
}"""


def replicate(a, image_format="raw", mib=16, devices=""):
    """Starts a paused guest on A, whose last 4 MiB are random, and replicates it to B."""
    path = f"{IMAGES}/{VM}.{image_format}"
    create_image(a.host, path, image_format, mib, 4)
    define(a.lab, a.host, VM, disk_xml("vda", path, image_format) + devices)
    a.host.virsh("start", VM, "--paused")
    wait_until_listed(a)
    dwcp(a, "replicate", VM, "--to", "B", "--rpo", "2s", "--keep", "4min", "--wait")


@contextlib.contextmanager
def replicated(settings=None, **guest):
    with Lab(Switch()) as lab, cluster(lab, settings) as (a, b):
        replicate(a, **guest)
        yield a, b


def refusal(agent, *arguments):
    process = agent.command(*arguments)
    text = "".join(process.communicate(timeout=240))
    expect(process.returncode != 0, f"dwcp {' '.join(arguments)} was not refused: {text}")
    return text


def disk_of(agent, name=VM):
    return agent.host.path(agent.host.virsh("domblklist", name).split()[1])


def replica_of(agent):
    return files_of(agent.host, ".dwcp-replica-*")[0]


def are_equal(agent, one, other):
    return agent.host.run(["qemu-img", "compare", "-U", one, other], check=False).stdout == "Images are identical.\n"


def shut_down(agent):
    agent.host.virsh("destroy", VM)
    wait_for(agent, "the guest to be off", lambda it: it["state"] == "guest_off")


def flip_bit(path, offset):
    """As the medium would: the file's times stay."""
    before = path.stat()
    with open(path, "r+b") as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ 1]))
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def replace_by_copy(path):
    shutil.copy2(path, f"{path}.copy")
    os.rename(f"{path}.copy", path)


def tampered_image(short):
    with replicated(image_format="qcow2") as (a, b):
        old = replica_of(b).read_bytes()
        first = next_point(a)["points"][0]["sequence"]
        changes = {"replaced": replace_by_copy, "rolled back": lambda path: path.write_bytes(old),
                   "cut": lambda path: os.truncate(path, 2 * MIB), "deleted": os.unlink,
                   "wiped": lambda path: path.write_bytes(bytes(MIB))}
        for number, (name, change) in enumerate(changes.items(), 1):
            change(replica_of(b))
            guest_io(a.host, "vda", f"write -P {number} {number}M 1M")
            next_point(a)
            now = wait_for(a, "the repair", lambda it: it["point_count"] and not it["obstacle"])
            wait_until(lambda: are_equal(a, disk_of(a), replica_of(b)), 60, f"an image that was {name}", step=1)
            if name in ("replaced", "rolled back"):
                expect(now["points"][0]["sequence"] == first, f"{name}: earlier points were dropped: {now}")
        shut_down(a)
        last = shutil.copy(disk_of(a), a.host.path("/run/last"))
        dwcp(a, "failover", VM)
        expect(are_equal(a, last, disk_of(b)), "the failover started stale data")
        return ", ".join(changes)


def flipped_bit(short):
    settings = {"B": "libvirt: {replication: {scrub_interval: 5s, scrub_per_second: 8MiB}}\n"}
    with replicated(settings, mib=10240) as (a, b):
        before = wait_for(a, "the first check", lambda it: it["checked_at"] and not it["checking"])
        flip_bit(replica_of(b), 10238 * MIB)
        after = wait_for(a, "a scheduled scrub", lambda it: it["damage_found_bytes"] and not it["damaged_bytes"])
        expect(after["damage_found_bytes"] == 4096, f"the scrub found {after['damage_found_bytes']} bytes")
        expect(are_equal(a, disk_of(a), replica_of(b)), "the block was not repaired")
        sent = status(a)["sent_bytes"] - before["sent_bytes"]
        expect(sent < MIB and after["resyncs"] == 0, f"the repair took {sent} bytes")

        a.stop()
        flip_bit(replica_of(b), 10238 * MIB)
        a.host.virsh("destroy", VM)
        expect("damaged" in refusal(b, "drill", VM), "the drill did not name the damage")
        expect("--accept-damage" in refusal(b, "failover", VM, "--confirm-lost"), "the failover gave no remedy")
        dwcp(b, "failover", VM, "--confirm-lost", "--accept-damage")
        a.start()
        return f"repaired with {sent} bytes; refused without a source"


def clock_step_and_undo(short):
    with Lab(Switch()) as lab, cluster(lab) as (a, b):
        library = b.host.folder / "clock.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", library], input=FAST_CLOCK, text=True, check=True)
        b.stop()
        os.environ["LD_PRELOAD"] = str(library)
        b.start()
        del os.environ["LD_PRELOAD"]
        replicate(a)
        good = disk_of(a).read_bytes()
        point = wait_for(a, "three points", lambda it: it["point_count"] >= 3)["points"][0]
        b.host.path("/run/clock-corrected").touch()
        wait_for(a, "a point with the new time", lambda it: unix_time(it["newest_point"]) < time.time())
        guest_io(a.host, "vda", "write -P 77 12M 1M")
        next_point(a)
        shut_down(a)
        bad = disk_of(a).read_bytes()
        expect("ambiguous" in refusal(a, "failover", VM, "--point", "0s ago"), "an ambiguous time was accepted")

        dwcp(a, "failover", VM)
        expect(disk_of(b).read_bytes() == bad, "the newest point was not started")
        guest_io(b.host, "vda", "write -P 78 13M 1M")
        newest = status(b)["kept_points"][-1]["sequence"]
        for choice, expected in (point["time"], good), (str(newest), bad):
            refusal(a, "failover", VM, "--point", choice)
            b.host.virsh("destroy", VM)
            dwcp(a, "failover", VM, "--point", choice)
            expect(b.host.virsh("domstate", VM) == "running" and disk_of(b).read_bytes() == expected,
                   f"point {choice} did not replace the wrong one")
        dwcp(a, "failover", VM, "--commit")
        expect(not files_of(b.host, ".dwcp-replica-*"), "the commit has left images")
        next_point(b)
        wait_until(lambda: are_equal(b, disk_of(b), replica_of(a)), 60, "the reversed replica", step=1)
        return "newest point, a time from before the step, a number, commit"


def renamed_guest(short):
    with replicated() as (a, b):
        good, point = disk_of(a).read_bytes(), status(a)["points"][0]["sequence"]
        shut_down(a)
        a.host.virsh("domrename", VM, "new")
        a.host.virsh("start", "new", "--paused")
        wait_until(lambda: "'new'" in str(a.ask("status", "--cluster", "--json")), 60, "the new name", step=0.5)
        a.host.run(["virsh", "qemu-monitor-command", "new", "--hmp",
                    'qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend "write -P 77 1M 1M"'])
        dwcp(a, "replicate", "new", "--to", "B")
        wait_until(lambda: replica_of(b).read_bytes() != good, 60, "a point under the new name", step=0.5)
        a.host.virsh("destroy", "new")
        dwcp(a, "failover", "new", "--point", str(point))
        expect(b.host.virsh("domstate", "new") == "running" and disk_of(b, "new").read_bytes() == good,
               "the point from before the rename does not run under the new name")
        return "a point from before virsh domrename"


def retargeted_replica(short):
    with Lab(Switch()) as lab:
        a, b, c = agents = joined(lab, None, witness=None)
        wait_until(lambda: all(Scene.votes(agent) == 3 for agent in agents), 90, "three voters", step=0.5)
        replicate(a)
        good = disk_of(a).read_bytes()
        c.host.stop_libvirtd()  # stands for a first copy that takes hours
        dwcp(a, "replicate", VM, "--to", "C")
        a.host.kill()
        c.host.start_libvirtd()
        wait_for(c, "the loss of A", lambda it: it["state"] == "source_unreachable" and it["previous_replica"] == "B")
        wait_until(lambda: Scene.votes(b) == Scene.votes(c) == 3, 60, "a quorum", step=1)
        expect("--force" in refusal(c, "replicate", VM, "--off"), "--off did not protect the only copy")
        dwcp(c, "failover", VM, "--confirm-lost")
        expect(disk_of(b).read_bytes() == good, "the previous replica was not started")
        return "the previous replica starts while the new one has no point"


def redefine(agent, xml):
    """Changes the stopped guest's definition, and waits until a point has it."""
    agent.host.path("/run/edited.xml").write_text(xml)
    agent.host.virsh("define", "/run/edited.xml")
    dwcp(agent, "replicate", VM, "--sync")


def preflight(short):
    nvdimm = f"{IMAGES}/nvdimm"
    with replicated() as (a, b):
        shut_down(a)
        first, plain = status(a)["points"][0], a.host.virsh("dumpxml", VM)
        slots = "<maxMemory slots='2' unit='GiB'>1</maxMemory>"
        numa = "<numa><cell id='0' cpus='0' memory='128' unit='MiB'/></numa>"
        devices = {"nobridge": "<interface type='bridge'><source bridge='nobridge'/></interface>",
                   nvdimm: f"<memory model='nvdimm'><source><path>{nvdimm}</path></source>"
                           "<target><size unit='MiB'>16</size><node>0</node></target></memory>"}
        for missing, device in devices.items():
            xml = plain.replace("</devices>", f"{device}</devices>")
            if missing == nvdimm:
                xml = re.sub(r"<cpu .*</cpu>", f"<cpu>{numa}</cpu>{slots}", xml, flags=re.S)
            redefine(a, xml)
            for command in "drill", "failover":
                expect(missing in refusal(a, command, VM), f"the {command} did not name {missing}")
        redefine(a, plain)
        define(a.lab, b.host, VM)
        refusal(a, "failover", VM)
        after = status(a)
        expect((after["from"], after["state"], after["points"][0]) == ("A", "guest_off", first) and disks_of(a.host),
               f"a refused failover has changed something: {after}")
        b.host.virsh("undefine", VM)

        # Only the start shows that the console's file is a directory.
        console = f"<serial type='file'><source path='{IMAGES}'/></serial>"
        redefine(a, plain.replace("</devices>", f"{console}</devices>"))
        refusal(a, "failover", VM)
        dwcp(a, "failover", VM, "--point", str(first["sequence"]))
        expect(b.host.virsh("domstate", VM) == "running", "a point that does not start was not replaced")
        return "bridge, NVDIMM and name are refused before anything changes; a point that does not start is replaced"


def no_space(short):
    with Lab(Switch()) as lab, cluster(lab) as (a, _):
        path = f"{IMAGES}/{VM}.qcow2"
        a.host.run(["qemu-img", "create", "-f", "qcow2", path, "60T"])
        define(lab, a.host, VM, disk_xml("vda", path, "qcow2"))
        a.host.virsh("start", VM, "--paused")
        wait_until_listed(a)
        expect("overcommit" in refusal(a, "replicate", VM, "--to", "B", "--wait"), "--wait gave no remedy")
        return "--wait ends with the reason if the replica does not fit"


@released.needed(released.BEFORE_LOOKUPS)
def last_release(short, old):
    with Lab(Switch()) as lab:
        a, b, _ = agents = joined(lab, None, witness="C", program=old)
        wait_until(lambda: all(Scene.votes(agent) == 3 for agent in agents), 90, "three voters", step=0.5)
        replicate(a)
        good, first = disk_of(a).read_bytes(), status(a)["points"][0]["time"]
        for number, (agent, program) in enumerate([(b, PROGRAM), (b, old), (a, PROGRAM), (b, PROGRAM)], 1):
            agent.stop()
            agent.program = program
            agent.start()
            guest_io(a.host, "vda", f"write -P {number} {number}M 64k")
            next_point(a)
            if b.program == PROGRAM:
                dwcp(b, "replicate", VM, "--scrub")
                flip_bit(replica_of(b), 14 * MIB)
                dwcp(b, "replicate", VM, "--scrub")
            wait_until(lambda: are_equal(a, disk_of(a), replica_of(b)), 60, f"the replica in step {number}", step=0.5)
        expect(status(a)["sent_bytes"] < MIB, "an upgrade caused a new copy")
        shut_down(a)
        dwcp(a, "failover", VM, "--point", first)
        expect(disk_of(b).read_bytes() == good, "the point of 0.3.0 has changed")
        return "upgrade, downgrade, and repairs by both releases"


CASES = [tampered_image, flipped_bit, clock_step_and_undo, renamed_guest, retargeted_replica, preflight, no_space,
         last_release]
