"""Guests recover from their replicas: after a power loss, in drills, and with every kind of disk."""
import contextlib
import json
import os
import re
import shutil
import stat
import time
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from bare import IMAGES, define, expect, expect_completed
from case_encrypted import ENCRYPTION, KEY, SECRET, define_secret
from case_firmware import NVRAM_DIRECTORY, TPM, TPM_DIRECTORY, UEFI, enable_swtpm
from case_libvirtd import library_of
from case_restarts import must_refuse
from hosts import Guest, Lab, Load, Switch, Wan, apt, guest_agent, initramfs, kernel, setup, wait_until
from hosts.domain import AGENT_CHANNEL
from hosts.host import DEVICE
from hosts.process import run
from replicated import (MIB, VM, cluster, create_image, disk_xml, disks_of, dwcp, files_of, guest_io, next_point,
                        status, unix_time, wait_for, wait_until_listed)

FAST = "registry: {kind: hosts, fence: {profile: fast, watchdog: /dev/null}}\n"
NIC = "<interface type='bridge'><source bridge='br0'/><model type='virtio'/><rom enabled='no'/></interface>"
# The drill's guest has no NIC, and finds its disks consistent.
CHECK = """#!/bin/sh
[ -z "$(virsh -q domiflist "$DWCP_DRILL_VM")" ] || exit 1
log=/var/log/libvirt/qemu/$DWCP_DRILL_VM-serial.log
until grep -q 'WRITER wrote' "$log"; do sleep 0.2; done
grep 'recovered=[1-9].* damaged=0' "$log"
"""


class RemoteSite(Switch):
    """Host A is behind a WAN."""

    def __init__(self, options):
        super().__init__()
        self.wan = Wan(options)

    def join(self, folder, remote, *others, limit):
        super().join(folder, *others, limit=limit)
        self.wan.join(folder, remote, SimpleNamespace(namespace=self._namespace), limit)
        run(["ip", "-n", self._namespace, "link", "set", DEVICE, "master", "bridge", "up"])

    def leave(self):
        self.wan.leave()


class Writer(Guest):
    """Runs ordered_writer.c on a raw and a qcow2 disk, and the guest agent."""

    FORMATS = {"vda": "raw", "vdb": "qcow2"}

    def __init__(self, lab):
        devices = "".join(disk_xml(target, f"{IMAGES}/{VM}.{kind}", kind) for target, kind in self.FORMATS.items())
        devices += AGENT_CHANNEL + NIC
        super().__init__(lab, VM, 192, Load(fill=4, dirty=0, working_set=1, check=1, beat_ms=50, tick_ms=50),
                         SimpleNamespace(xml=lambda: devices, create=self.create_disks))
        root = shutil.copytree(guest_agent.root(), lab.folder / "writer")
        run([*initramfs.COMPILE, Path(__file__).with_name("ordered_writer.c"), "-o", root / "application"])
        self.initramfs = setup.seen_by_hosts(initramfs.initramfs(kernel.kernel(), root))

    def command_line(self):
        return super().command_line() + " agent=runs"

    def create_disks(self, host):
        for kind in self.FORMATS.values():
            create_image(host, f"{IMAGES}/{VM}.{kind}", kind, 256, 32)

    def said(self, pattern, host, since=0):
        """(time, numbers...) of each matching line."""
        return [(at, *map(int, found.groups())) for at, name, text in self.listener.lines
                if name == host.name and at > since and (found := re.search(pattern, text))]

    def recovered(self, host, since=0):
        """When it had checked its disks, and the newest record on them."""
        lines = wait_until(lambda: self.said(r"recovered=(\d+) damaged=(\d+)\.", host, since), 180, "the guest to boot",
                           step=0.2)
        at, newest, damaged = lines[0]
        expect(damaged == 0, f"{damaged} records on host {host.name} do not match the instant of record {newest}")
        return at, newest

    def static_data(self, host):
        copy, hashes = self.lab.folder / "copy", []
        for path in disks_of(host).values():
            run(["qemu-img", "convert", "-U", host.path(path), copy])
            with open(copy, "rb") as file:
                file.seek(-32 * MIB, os.SEEK_END)
                hashes.append(hash(file.read()))
        return hashes


def newest_record(raw_image):
    with open(raw_image, "rb") as file:
        return max(int.from_bytes(os.pread(file.fileno(), 8, offset), "little") for offset in range(0, 32 * MIB, 65536))


@contextlib.contextmanager
def writing_guest(lab, settings):
    with cluster(lab, settings) as (a, b):
        guest = Writer(lab)
        guest.start(lab.a)
        guest.recovered(lab.a)
        wait_until_listed(a)
        yield a, b, guest
        expect(not (error := guest.listener.said("GUEST error.*")), f"{error}")


def power_loss(short):
    """100 Mbit/s and 50 ms: automatic failover, preserved writes, failback."""
    with (library_of("mock_watchdog.c") as watchdog, Lab(RemoteSite("delay=25ms,rate=100Mbit/s")) as lab,
          mock.patch.dict(os.environ, LD_PRELOAD=str(watchdog)),
          writing_guest(lab, dict.fromkeys("ABC", FAST)) as (a, b, guest)):
        static = guest.static_data(lab.a)
        dwcp(a, "replicate", VM, "--to", "B", "--rpo", "10s", "--max-data-loss", "2min", "--wait")
        next_point(a)
        guest.mark()
        lags = [(time.sleep(0.25), status(a)["lag_s"])[1] for _ in range(45)]
        wait_for(a, "writes that are not replicated", lambda it: it["lag_s"] > 3)
        gap, lost_at, clock_offset = guest.gap().seconds, time.monotonic(), time.time() - time.monotonic()
        lab.a.kill()

        wait_until(lambda: '"replication.failed_over"' in b.log(), 120, "the failover", step=0.1)
        started_at = time.monotonic()
        booted_at, newest = guest.recovered(lab.b)
        written = guest.said(r"wrote=(\d+)\.", lab.a)
        reported = int(re.search(r'"point_ms": ?(\d+)', b.log())[1]) / 1000 - clock_offset
        expect(all(number <= newest for at, number in written if at < reported), "the disks are older than reported")
        expect(guest.static_data(lab.b) == static, "the data of the first copy differs")
        data_loss = lost_at - max(at for at, number in written if number <= newest)

        lab.a.start()
        before = lab.a.bytes_received()
        a.start()
        next_point(b)
        resync = lab.a.bytes_received() - before
        expect(resync < 64 * MIB, f"the returning host received {resync} bytes, although it had most of the data")
        kept = wait_for(b, "the preserved disks", lambda it: it["preserved"])["preserved"][0]["paths"]
        expect(guest.states()["A"] is None, "the stale guest is still defined")

        expect_completed(b.migrate(VM, lab.a))
        before = lab.b.bytes_received()
        next_point(a)
        expect(lab.b.bytes_received() - before < 64 * MIB, "the disks that the migration left were not reused")
        expect(newest_record(lab.a.path(kept[0])) >= written[-1][1], "the unreplicated writes are gone")
        dwcp(a, "replicate", VM, "--discard")
        expect(not any(lab.a.path(path).exists() for path in kept), "discarded disks remain")
        dwcp(a, "replicate", VM, "--off")
        wait_until(lambda: not files_of(lab.b, "*"), 60, "the replica to be deleted", step=0.5)
        last, now = guest.said(r"wrote=(\d+)\.", lab.a)[-1][1], time.monotonic()
        lab.a.virsh("destroy", VM)
        lab.a.virsh("start", VM, check=False)  # unless the agent has restarted it
        expect(guest.recovered(lab.a, now)[1] >= last > newest and guest.static_data(lab.a) == static,
               "the failback lost data")
        return (f"lag at most {max(lags):.1f} s, heartbeat gap {gap * 1000:.0f} ms; "
                f"lost {data_loss:.1f} s of writes; started after {started_at - lost_at:.1f} s, "
                f"booted after {booted_at - lost_at:.1f} s; resync {resync / MIB:.0f} MiB")


def drill(short):
    """Quiesced points, drills of the newest and of an earlier one, and an agent that is killed during a drill."""
    with Lab(Switch()) as lab:
        check = lab.folder / "check"
        check.write_text(CHECK)
        check.chmod(0o755)
        with writing_guest(lab, {"B": f"hooks: {{consistent: {check}}}\n"}) as (a, b, guest):
            def leftovers():
                return lab.b.virsh("list", "--all", "--name") or files_of(lab.b, "*.drill")

            dwcp(a, "replicate", VM, "--to", "B", "--rpo", "4s", "--keep", "4min", "--quiesce", "--wait")
            point = next_point(a)["points"][-1]
            expect(point["quiesced"], f"{point}")
            latest = json.loads(dwcp(a, "drill", VM, "--json"))["guests"][0]["drill"]
            expect("agent replied" in latest["detail"], f"{latest}")
            written = guest.said(r"wrote=(\d+)\.", lab.a)
            next_point(a)
            dwcp(a, "drill", VM, "--point", point["time"], "--check", "consistent")
            log = lab.b.path(f"/var/log/libvirt/qemu/dwcp-drill-{guest.uuid}-serial.log").read_text()
            found = int(re.search(r"recovered=(\d+)", log)[1])
            taken = unix_time(point["time"]) - time.time() + time.monotonic()
            expect(max(n for at, n in written if at < taken) <= found < written[-1][1],
                   f"the earlier point has record {found}")
            expect(not leftovers(), f"the drill left {leftovers()}")

            with a.command("drill", VM, "--check", "consistent") as interrupted:
                wait_until(lambda: lab.b.virsh("list", "--name", "--state-running"), 60, "the drill's guest", step=0.2)
                expect(not b.status()["guests"], "the drill's guest is listed")
                b.kill()
                interrupted.kill()
            b.start()
            wait_until(lambda: not leftovers(), 60, "the interrupted drill to be removed", step=0.5)
            verified = json.loads(dwcp(a, "replicate", VM, "--verify", "--json"))
            expect(verified["repaired_bytes"] == 0, f"a drill has changed the replica: {verified}")
            return f"the guest agent replied after {latest['recovery_time_s']:.1f} s"


def encrypted_disk(host, target, image_format):
    path, prefix = f"{IMAGES}/{target}.{image_format}", "" if image_format == "raw" else "encrypt."
    options = f"{prefix}key-secret=key,{prefix}iter-time=10" + (",encrypt.format=luks" if prefix else "")
    create = ["qemu-img", "create", *KEY, "-f", "qcow2" if prefix else "luks", "-o", options, path, "8M"]
    wait_until(lambda: host.run(create, check=False).returncode == 0, 120, "an encrypted image")
    return disk_xml(target, path, image_format, more=ENCRYPTION)


def readable_secret(host):
    host.virsh("secret-undefine", SECRET, check=False)
    host.path("/run/secret.xml").write_text(f"<secret private='no'><uuid>{SECRET}</uuid></secret>")
    host.path("/run/passphrase").write_text("lab")
    host.virsh("secret-define", "/run/secret.xml")
    host.virsh("secret-set-value", SECRET, "--file", "/run/passphrase", "--plain")


@contextlib.contextmanager
def block_and_network_disks(host):
    for name in ("block", "network"):
        create_image(host, f"{IMAGES}/{name}", "raw", 8, 1)
    host.run(["qemu-nbd", "--fork", "--persistent", "-f", "raw", "-k", "/run/disk.sock", f"{IMAGES}/network"])
    host.path("/run/disk.sock").chmod(0o666)
    device = run(["losetup", "--find", "--show", host.path(f"{IMAGES}/block")]).stdout.strip()
    try:
        os.mknod(host.path("/run/lun"), stat.S_IFBLK | 0o666, os.stat(device).st_rdev)
        yield (disk_xml("vdc", "<source dev='/run/lun'/>", kind="block") +
               disk_xml("vdd", "<source protocol='nbd'><host transport='unix' socket='/run/disk.sock'/></source>",
                        kind="network"))
    finally:
        run(["losetup", "--detach", device])


def disks_and_firmware(short):
    """LUKS, block and network disks, UEFI and a TPM, in a drill and in a failover to an earlier point."""
    apt.install(["ovmf", "swtpm", "swtpm-tools"])
    with Lab(Switch()) as lab, block_and_network_disks(lab.a) as devices, cluster(lab) as (a, b):
        for host in (lab.a, lab.b):
            enable_swtpm(host)
        define_secret(lab.a)
        devices += encrypted_disk(lab.a, "vda", "raw") + encrypted_disk(lab.a, "vdb", "qcow2") + TPM
        define(lab, lab.a, VM, devices, UEFI, "q35")
        lab.a.virsh("start", VM, "--paused")
        wait_until_listed(a)
        must_refuse(a, "private='no'", "replicate", VM, "--to", "B")
        readable_secret(lab.a)
        dwcp(a, "replicate", VM, "--to", "B", "--rpo", "6s", "--keep", "8min")
        wait_for(a, "the missing secret to be reported", lambda it: SECRET in it["problem"])
        readable_secret(lab.b)
        next_point(a)

        plain, variables = os.urandom(65536), f"{NVRAM_DIRECTORY}/{VM}_VARS.fd"
        lab.a.path("/run/plain").write_bytes(plain)
        with open(lab.a.path(variables), "r+b") as file:
            os.pwrite(file.fileno(), b"replicated", 0x40800)  # unused by the firmware
        for target in ("vda", "vdb"):
            guest_io(lab.a, target, "write -s /run/plain 2M 64k")
        for target in disks_of(lab.a):
            guest_io(lab.a, target, "write -P 65 0 1M")
        time.sleep(2.5)  # a point may be thinned out in favour of one up to 2 s older, which must have these writes too
        point = next_point(a)["newest_point"]
        for target in disks_of(lab.a):
            guest_io(lab.a, target, "write -P 66 4k 2080k")
        next_point(a)
        for file in (*files_of(lab.b, "*"), *(lab.b.folder / "agent").rglob("*")):
            expect(not file.is_file() or not any(plain[at:at + 32] in file.read_bytes() for at in (99, 60000)),
                   f"{file} holds plain text")
        dwcp(a, "drill", VM, "--point", point, "--timeout", "2s")
        expect(not [*lab.b.path(NVRAM_DIRECTORY).iterdir(), *lab.b.path(TPM_DIRECTORY).iterdir()],
               "the drill left firmware state")

        foreign = lab.b.path(f"{IMAGES}/vdb.qcow2")
        foreign.write_text("another file")
        lab.a.virsh("destroy", VM)
        wait_for(a, "the guest to be off", lambda it: it["state"] == "guest_off")
        wait_for(a, "the network disk to be reported", lambda it: it["rpo_missed"] and "vdd" in it["problem"])
        dwcp(b, "failover", VM, "--point", point)
        lab.b.virsh("suspend", VM)
        expect(foreign.read_text() == "another file", "the failover overwrote a file")
        expect(b"replicated" in lab.b.path(variables).read_bytes(), "the guest has new UEFI variables")
        expect("manufacturing" not in lab.b.run(["cat", f"/var/log/swtpm/libvirt/qemu/{VM}-swtpm.log"]).stdout,
               "the guest has a new TPM")
        for target, path in disks_of(lab.b).items():
            driver = "qcow2,encrypt.key-secret=key" if target < "vdc" else "raw"
            lab.b.run(["qemu-io", "-r", "-U", *KEY, "--image-opts", f"driver={driver},file.filename={path}", "-c",
                       "read -P 65 0 1M"])
        next_point(b)
        expect("seed_failed" not in a.log(), "the old disks were not reused")
        dwcp(b, "replicate", VM, "--discard")
        expect(lab.a.path("/run/lun").exists() and not files_of(lab.a, "*preserved*"), "the wrong files were discarded")
        return ", ".join(Path(path).name for path in disks_of(lab.b).values())


CASES = [power_loss, drill, disks_and_firmware]
