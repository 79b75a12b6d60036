"""Protected guests while somebody uses virsh beside dwcp."""
import os
import stat
import time
from collections.abc import Callable

from case_disks import Shared
from case_registry import Scene
from case_restarts import DEVICE, LOAD, device_of_all, served_file
from hosts import Failed, Lab

QUIET = 12  # seconds in which an agent would have started a guest


def running(scene: Scene) -> list[str]:
    return [name for name, state in scene.guest.states().items() if state == "running"]


def crash_and_shutdown(short: bool) -> str:
    """A guest restarts after its QEMU is killed, and stays off after `virsh destroy`, even if libvirtd forgets why."""
    with served_file() as file, Scene(Shared("file", f"<source file='{file}'/>"), LOAD) as scene:
        a = scene.agents["A"]
        scene.protect()
        a.host.run(["sh", "-c", "kill -9 $(cat /run/libvirt/qemu/web.pid)"])
        _, how = scene.must_boot_once(time.monotonic())
        a.host.virsh("destroy", "web")
        time.sleep(3)
        a.stop()
        a.host.stop_libvirtd()
        a.host.start_libvirtd()
        a.start()
        time.sleep(QUIET)
        if running(scene):
            raise Failed(f"the guest was started again\n{scene.logs()}")
        return str(how)


def attach(device: int) -> Callable[[Lab], None]:
    """Each host gets its own device node, so that no lock prevents a second copy."""
    def prepare(lab: Lab) -> None:
        for host in lab.hosts.values():
            os.mknod(host.path(DEVICE), stat.S_IFBLK | 0o666, device)
    return prepare


def second_copy(short: bool) -> str:
    """A second copy is paused and reported. If it outlives the first, ownership follows it."""
    with device_of_all() as (number, _), Scene(Shared("block", f"<source dev='{DEVICE}'/>"), LOAD,
                                               attach(number)) as scene:
        a, b, c = scene.agents.values()
        scene.protect()
        b.host.path("/run/web.xml").write_text(a.host.virsh("dumpxml", "--inactive", "web"))
        b.host.virsh("define", "/run/web.xml")
        b.host.virsh("start", "web")
        scene.wait_for(
            lambda: c.ask("status", "--cluster", "--json")["guests"][0]["duplicates"] == ["B"] and running(scene) == [
                "A"], "the second copy to be paused")
        if [problem["check"] for problem in c.ask("cluster", "status", "--json")["problems"]] != ["split_brain"]:
            raise Failed(f"the status does not show it\n{scene.logs()}")
        a.stop()
        a.host.run(["sh", "-c", "kill -9 $(cat /run/libvirt/qemu/web.pid)"])
        b.host.virsh("resume", "web")
        time.sleep(2)
        a.start()
        scene.wait_for(lambda: "ha.ownership_followed" in b.log() and c.ask("doctor", "--json")["healthy"],
                       "B to become the owner")
        time.sleep(QUIET)
        if running(scene) != ["B"]:
            raise Failed(f"{scene.guest.states()}\n{scene.logs()}")
        return "paused on B, then adopted there"


CASES = [crash_and_shutdown, second_copy]
