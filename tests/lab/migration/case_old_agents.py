"""An agent of a released version and one of today move guests between them, both ways. Builds the released one first (minutes)."""
from dataclasses import dataclass

import released
from agents import PROGRAM
from hosts import Disk, Failed, Load
from stage import Stage

LOAD = Load(fill=64, dirty=5, working_set=8, disk=5, span=16)


@dataclass
class ServedDisk(Disk):
    """One that both hosts reach through the network: an NBD server on host A has the file."""

    port: int = 10809

    def create(self, host):
        super().create(host)
        host.run(["qemu-nbd", "--fork", "--persistent", "--shared=4", "--cache=none", "--format", self.format, "--export-name", self.name,
                  "--bind", host.address, "--port", str(self.port), self.path])
        self.address = host.address

    def xml(self):
        return (f"<disk type='network' device='disk'><driver name='qemu' type='raw' cache='none'/><source protocol='nbd' "
                f"name='{self.name}'><host name='{self.address}' port='{self.port}'/></source><target dev='vda' bus='virtio'/></disk>")


def moves(stage, *ways):
    """Forth and back by each way. What a disk's old host keeps of it is removed: it is to come back whole."""
    for way in ways:
        for _ in range(2):
            stage.move("--copy-storage", *way)
            stage.lab.other(stage.here()).path(stage.guest.disk.path).unlink(missing_ok=True)


@released.needed(released.COMMIT)
def both_ways(short, old):
    """Host A has the released agent, B today's. Then A is upgraded, and goes on with the journal that the old one left."""
    with Stage(load=LOAD, disk=Disk(mib=64), programs={"A": old}) as stage:
        moves(stage, [], ["--post-copy"])
        stage.must_be_whole()
        agent = stage.agents[stage.lab.a]
        agent.stop()
        agent.program = PROGRAM
        agent.start()
        moves(stage, [])
        return f"{stage.must_be_whole()}"


def refused(stage, expected):
    """The guest's host, with the old agent, asks for what would do harm; today's destination must not let it begin."""
    stage.guest.mark()
    report = stage.agents[stage.lab.a].migrate(stage.guest.name, stage.lab.b, "--copy-storage", limit=60)
    reason = report.get("reason") or report.get("error") or str(report)
    if report.get("outcome") == "completed" or expected not in reason:
        raise Failed(f"expected a refusal with '{expected}', got {report}\n{stage.logs()}")
    if stage.here() is not stage.lab.a:
        raise Failed(f"the guest is not where it was: {stage.guest.states()}")
    stage.must_be_whole()
    return reason


@released.needed(released.COMMIT)
def disk_that_exists(short, old):
    """The old agent would write over another guest's disk."""
    with Stage(load=LOAD, disk=Disk(mib=64), programs={"A": old}) as stage:
        stage.guest.disk.create(stage.lab.b)
        return refused(stage, "the source's agent is")


@released.needed(released.COMMIT)
def disk_in_the_network(short, old):
    """The old agent would copy it onto itself."""
    with Stage(load=LOAD, disk=ServedDisk(mib=64, format="raw"), programs={"A": old}) as stage:
        return refused(stage, "the source's agent is")


CASES = [both_ways, disk_that_exists, disk_in_the_network]
