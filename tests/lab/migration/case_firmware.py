"""TPM state and UEFI variables survive a failover, or `protect` refuses the guest."""
import subprocess
from pathlib import Path

from bare import define, expect, file_disk
from case_cluster import joined
from case_registry import Scene, confirm_lost
from case_restarts import must_refuse, served_file, told
from hosts import Lab, Switch, apt, wait_until
from hosts.host import Host

TPM_DIRECTORY, NVRAM_DIRECTORY = "/var/lib/libvirt/swtpm", "/var/lib/libvirt/qemu/nvram"
TPM = "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>"
UEFI = ("<loader readonly='yes' type='pflash'>/usr/share/OVMF/OVMF_CODE_4M.fd</loader>"
        "<nvram template='/usr/share/OVMF/OVMF_VARS_4M.fd'/>")
TPM_LOG = "/var/log/swtpm/libvirt/qemu/win-swtpm.log"


def enable_swtpm(host: Host) -> None:
    for directory in ("/var/log/swtpm", "/var/lib/swtpm-localca"):
        host.run(["mount", "--mkdir", "-t", "tmpfs", "tmpfs", directory])
    with open(host.path("/etc/libvirt/qemu.conf"), "a") as file:
        file.write('swtpm_user = "root"\nswtpm_group = "root"\n')
    host.stop_libvirtd()
    host.start_libvirtd()


def share_state(host: Host, storage: Path) -> None:
    """FUSE stands in for a network file system."""
    host.run(["mknod", "/dev/fuse", "c", "10", "229"])
    for directory in (TPM_DIRECTORY, NVRAM_DIRECTORY):
        shared = str(storage / Path(directory).name)
        host.run(["mkdir", "-p", shared, directory])
        host.run(["bindfs", shared, directory])


def created_a_tpm(host: Host) -> bool:
    return "Starting vTPM manufacturing" in host.run(["cat", TPM_LOG]).stdout


def failover(short: bool) -> str:
    """Host B lacks the shared state. Host C's first start fails on a disk lock, and undefines the guest."""
    apt.install(["ovmf", "swtpm", "swtpm-tools", "fuse3", "bindfs"])
    with served_file() as disk, Lab(Switch()) as lab:
        storage = disk.parent.parent
        for host in lab.hosts.values():
            enable_swtpm(host)
        a, b, c = joined(lab)
        wait_until(lambda: all(Scene.votes(agent) == 3 for agent in (a, b, c)), 60, "three voters", step=0.5)

        def start(name: str) -> None:
            define(lab, a.host, name, file_disk(str(disk)) + TPM, UEFI, "q35")
            a.host.virsh("start", name)
            wait_until(lambda: name in str(a.ask("status", "--cluster", "--json")), 60, "the guest", step=0.5)

        start("unshared")
        for state in ("the TPM state", "the UEFI variable store"):
            must_refuse(a, state, "protect", "unshared")
        a.host.virsh("destroy", "unshared")
        a.host.virsh("undefine", "unshared", "--nvram")

        for agent in (a, c):
            share_state(agent.host, storage)
        start("win")
        expect(created_a_tpm(a.host), "swtpm's log does not show when a TPM is created")
        expect((answer := a.ask("protect", "win", "--json")).get("protected"), f"not protected: {answer}")
        variables = storage / "nvram/win_VARS.fd"
        (storage / "original").hardlink_to(variables)
        a.host.kill()
        open_disk = ["qemu-io", "-f", "raw", str(disk)]
        wait_until(lambda: subprocess.run([*open_disk, "-c", "quit"]).returncode == 0, 30, "A's lock to go", step=0.5)
        with subprocess.Popen(open_disk, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL):
            confirm_lost(c, "A")
            told(c, "is locked")
        wait_until(lambda: c.host.virsh("domstate", "win", check=False) == "running", 120, "the failover", step=1)
        expect(not created_a_tpm(c.host), "the guest has a new TPM")
        expect(variables.samefile(storage / "original"), "the guest has new UEFI variables")
        expect(not b.host.path(f"{NVRAM_DIRECTORY}/win_VARS.fd").exists(), "host B started the guest without its state")
        return "local state is refused; shared state survives a failed start and the failover"


CASES = [failover]
