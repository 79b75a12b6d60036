"""Hosts with libvirt hooks, cached file attributes, and settings that refuse migrations."""
import shutil
import signal
import socket
import time
from concurrent.futures import ThreadPoolExecutor

from aged import share_storage
from agents import PROGRAM, Agents
from bare import IMAGES, expect, expect_completed, expect_refused, file_disk
from case_matrix import by_dwcp, by_virsh
from hosts import Lab, apt, wait_until
from shapes import Shape, clean, shell

NIC = "<model type='virtio'/><rom enabled='no'/></interface>"
SHMEM = "<shmem name='ring'><model type='ivshmem-plain'/><size unit='M'>4</size></shmem>"
SECRET = "0b000000-0000-4000-8000-000000000001"
LUKS_DISK = file_disk(f"{IMAGES}/luks.img", more="<readonly/><encryption format='luks'>"
                      f"<secret type='passphrase' uuid='{SECRET}'/></encryption>")
DEFINE_SECRET = f"""cd /run; echo '<secret><uuid>{SECRET}</uuid></secret>' >secret.xml; printf lab >key
virsh secret-define secret.xml; virsh secret-set-value {SECRET} --file key --plain"""
# qemu-img's key derivation benchmark fails at random where CPU time is accounted in ticks.
CREATE_LUKS = f"""{DEFINE_SECRET}
for _ in $(seq 50); do
  qemu-img create -f luks --object secret,id=k,file=key -o key-secret=k,iter-time=1 {IMAGES}/luks.img 1M && break
done"""
HOOK = """#!/bin/sh
cat >/dev/null
[ ! -e /run/hook-off ] || exit 0
case $2 in
  prepare) ln -sf {shared}/$1.raw {images}/$1; ip tuntap add tap-$1 mode tap;;
  release) rm -f {images}/$1; ip link delete tap-$1;;
esac
"""


def unmanaged_tap(name):
    return f"<interface type='ethernet'><target dev='{name}' managed='no'/>{NIC}"


def predicted_refusals(short):
    """The dry run and the migration refuse alike, and so does virsh."""
    shapes = [Shape("blocker", SHMEM, refusal="ring"),
              Shape("tap", unmanaged_tap("own0"), before="ip tuntap add own0 mode tap", refusal="own0"),
              Shape("forced TLS", refusal="migrate_tls_force")]
    with Lab(libvirt="11") as lab, Agents(lab) as agents:
        for shape in shapes:
            if shape is shapes[-1]:
                shell(lab.a, "echo 'migrate_tls_force = 1' >> /etc/libvirt/qemu.conf")
                lab.a.stop_libvirtd(signal.SIGTERM)
                wait_until(lambda: not lab.a.path("/run/libvirtd.pid").exists(), 30, "libvirtd to exit")
                lab.a.start_libvirtd()
            shape.start(lab)
            by_dwcp(lab, agents, shape, lab.a, "--encode")
            by_virsh(lab, shape)
            clean(lab)
    return f"{len(shapes)} refusals"


def missing_secret(short):
    shape = Shape("", LUKS_DISK, before=CREATE_LUKS)
    with Lab() as lab, Agents(lab) as agents:
        shape.start(lab)
        shutil.copy(lab.a.path(f"{IMAGES}/luks.img"), lab.b.path(IMAGES))
        by_dwcp(lab, agents, Shape("", refusal=SECRET), lab.a, "--carry")
        by_virsh(lab, Shape("", refusal=SECRET))
        shell(lab.b, DEFINE_SECRET)
        by_dwcp(lab, agents, shape, lab.a, "--carry")
    return "refused until the secret was defined"


def remove_cpu_feature(host, name):
    """libvirt takes the host's CPU from its cache of QEMU's capabilities."""
    host.virsh("domcapabilities")
    host.stop_libvirtd(signal.SIGTERM)
    wait_until(lambda: not host.path("/run/libvirtd.pid").exists(), 30, "libvirtd to exit")
    line = f"name='{name}' type='boolean' value="
    for file in host.path("/var/cache/libvirt/qemu/capabilities").glob("*.xml"):
        file.write_text(file.read_text().replace(line + "'true'", line + "'false'"))
    host.start_libvirtd()


def different_cpus(short):
    """Without KVM, the mode `maximum` stands in for host-passthrough."""
    whole = Shape("", domain="<cpu mode='maximum'/>")
    masked = Shape("", domain="<cpu mode='maximum'><feature policy='disable' name='aes'/></cpu>")
    for libvirt in None, "11":
        lab = Lab(libvirt=libvirt)
        lab._keep_capabilities = lambda host: None
        with lab:
            remove_cpu_feature(lab.b, "aes")
            with Agents(lab) as agents:
                masked.start(lab)
                by_dwcp(lab, agents, masked, lab.a, "--carry")
                clean(lab)
                whole.start(lab)
                by_dwcp(lab, agents, Shape("", refusal="lacks aes;"), lab.a, "--carry")
                agents[lab.a].stop()
                agents[lab.a].settings = "libvirt: {compare_cpus: false}"
                agents[lab.a].start()
                for source in lab.a, lab.b:
                    by_dwcp(lab, agents, whole, source, "--carry")
    return "refused only towards the smaller CPU"


def activated_by_hooks(short):
    """Each guest's volume and tap device exist only on the host that runs it."""
    names, rounds = [f"g{n}" for n in range(4)], 2 if short else 20
    with Lab(libvirt="11") as lab:
        for host in lab.hosts.values():
            hook = host.path("/etc/libvirt/hooks/qemu")
            hook.parent.mkdir()
            hook.write_text(HOOK.format(shared=lab.folder / "shared", images=IMAGES))
            hook.chmod(0o755)
        shared = share_storage(lab)  # restarts libvirtd, which finds the hook
        for name in names:
            lab.a.path("/run/vm.xml").write_text(
                f"<domain type='qemu'><name>{name}</name><memory unit='MiB'>32</memory><os><type>hvm</type></os>"
                f"<devices><emulator>{lab.assets.qemu}</emulator>{file_disk(f'{IMAGES}/{name}')}"
                f"{unmanaged_tap('tap-' + name)}</devices></domain>")
            shell(lab.a, f"yes {name} | head -c 1M > {shared}/{name}.raw; virsh define /run/vm.xml; virsh start {name}")
        disks = {file: file.read_bytes() for file in shared.glob("*.raw")}
        with Agents(lab) as agents, ThreadPoolExecutor(len(names)) as pool:
            source = lab.a

            def move(name):
                return agents[source].migrate(name, lab.other(source), "--keep-disk", "vda")

            def expect_all_at_source():
                running = sorted(source.virsh("list", "--name", "--state-running").split())
                expect(running == names and not lab.other(source).virsh("list", "--all", "--name"), str(running))

            lab.b.path("/run/hook-off").touch()
            expect_refused(move(names[0]), names[0])
            lab.b.path("/run/hook-off").unlink()
            expect_all_at_source()
            for _ in range(rounds):
                for report in pool.map(move, names):
                    expect_completed(report)
                source = lab.other(source)
                expect_all_at_source()
        expect(all(file.read_bytes() == data for file, data in disks.items()), "a disk has changed")
    return f"{rounds * len(names)} migrations"


def cached_attributes(short):
    """As on NFS under the packaged unit, the source cannot write a mark and the destination caches attributes."""
    apt.install(["fuse3", "bindfs"])
    with Lab(libvirt="11") as lab:
        shared, server, confined = share_storage(lab), lab.folder / "server", lab.folder / "confined-dwcp"
        server.mkdir()
        for host, seconds in (lab.a, 0), (lab.b, 60):
            shell(host, "[ -e /dev/fuse ] || mknod -m 666 /dev/fuse c 10 229")
            host.run(["bindfs", "-o", f"attr_timeout={seconds},entry_timeout={seconds}", server, shared])
        confined.write_text(f"#!/bin/sh\nexec unshare -m sh -c "
                            f"'mount -o remount,bind,ro {shared} && exec {PROGRAM} \"$@\"' sh \"$@\"\n")
        confined.chmod(0o755)
        shape = Shape("", file_disk(shared / "disk.raw"), before=f"truncate -s 16M {shared}/disk.raw")
        with Agents(lab, programs={lab.a.name: confined}) as agents:
            shape.start(lab)
            lab.b.run(["stat", shared / "disk.raw"])
            (server / "disk.raw").touch()
            expect_completed(agents[lab.a].migrate("vm", lab.b))
            shape.verify(lab, lab.b)
    return "the disk was recognised as shared"


def slow_qemu_start(short):
    """QEMU waits for a client before its monitor answers, as it would for the preallocation of terabytes."""
    path, delay = "/var/lib/libvirt/serial/start", 10 if short else 470

    def release(host, after):
        wait_until(host.path(path).exists, 120, "QEMU to start")
        time.sleep(after)
        with socket.socket(socket.AF_UNIX) as client:
            client.connect(str(host.path(path)))

    shape = Shape("", domain="<q:commandline xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'>"
                             f"<q:arg value='-chardev'/><q:arg value='socket,id=start,path={path},server=on,wait=on'/>"
                             "</q:commandline>")
    with Lab(libvirt="11") as lab, Agents(lab) as agents, ThreadPoolExecutor(2) as pool:
        releases = pool.map(release, (lab.a, lab.b), (0.5, delay))
        shape.start(lab)
        expect_completed(agents[lab.a].migrate("vm", lab.b, limit=delay + 200))
        list(releases)
        shape.verify(lab, lab.b)
    return f"QEMU took {delay} s to start"


CASES = [predicted_refusals, missing_secret, different_cpus, activated_by_hooks, cached_attributes, slow_qemu_start]
