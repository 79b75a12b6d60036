"""A running guest moves there and back, and notices nothing but a pause."""
import re

from hosts import Disk, Failed, Load, wait_until
from stage import LANES, Stage


def pre_copy(short):
    with Stage() as stage:
        for _ in range(2 if short else 20):
            stage.move()
        for name, lanes in LANES.items():
            spent = stage.agents.of[name].status()["processor_time_s"]
            if (spent["lanes"] > 0) != (lanes > 0):
                raise Failed(f"host {name} is to have {lanes} lanes, and has spent {spent}")
        return f"{stage.must_be_whole()}"


def post_copy(short):
    with Stage() as stage:
        for _ in range(1 if short else 5):
            stage.move("--post-copy")
        return f"{stage.must_be_whole()}"


def with_its_disk(short):
    """1 GiB of local disk, which the guest writes; its file is made at the destination."""
    load = Load(fill=64, dirty=5, working_set=8, disk=10, span=32)
    with Stage(load=load, disk=Disk(mib=1024, format="qcow2")) as stage:
        for _ in range(1 if short else 5):
            stage.move("--copy-storage")
            source = stage.lab.other(stage.here())
            source.path(stage.guest.disk.path).unlink(missing_ok=True)  # it is to come back whole
        return f"{stage.must_be_whole()}"


def autostart(short):
    """The guest starts with the host that it moved to."""
    with Stage(load=Load(fill=32, dirty=2, working_set=4)) as stage:
        stage.here().virsh("autostart", stage.guest.name)
        stage.move()
        wait_until(lambda: re.search("Autostart: +enable", stage.here().virsh("dominfo", stage.guest.name)), 30,
                   "the guest to start with its new host")
        return "it does"


def foretold(short):
    """What a move will take is known before it, from how much the guest writes and what its disk holds."""
    load = Load(fill=64, dirty=20, working_set=16, disk=5, span=32)
    with Stage(load=load, disk=Disk(mib=256, format="qcow2")) as stage:
        inside = 0
        moves = 2 if short else 6
        for _ in range(moves):
            source = stage.here()
            said = stage.agents[source].ask("migrate", stage.guest.name, "--to", stage.lab.other(source).name, "--copy-storage",
                                            "--dry-run", "--try-path", "--json")
            known = {one["what"]: one["says"] for one in said["made_of"]}
            if said["ends"] != "yes" or ", measured" not in known["writes"] or "disks" not in known:
                raise Failed(f"a guest that writes 20 MB/s, with a disk, over an idle path: {said}")
            came = stage.move("--copy-storage")
            source.path(stage.guest.disk.path).unlink(missing_ok=True)  # it is to come back whole
            inside += said["total_time_s"]["least"] <= came["total_time_s"] <= said["total_time_s"]["most"]
        return f"{stage.must_be_whole()}; {inside} of {moves} total times were within what was said"


CASES = [pre_copy, post_copy, with_its_disk, autostart, foretold]
