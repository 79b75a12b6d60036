"""Memory is compressed on a link of 1 Gbit/s: by QEMU where libvirt can ask for that, else by the agents."""
import contextlib
import json
import os

from case_libvirtd import library_of
from hosts import Disk, Failed, Load, Veth
from stage import Stage

TEXT_MIB = 256
MIGRATIONS_MAX = 10


@contextlib.contextmanager
def stage_with(libvirt: str | None, disk: Disk | None = None):
    """The hosts need most of two CPUs to fill the link, so they get precedence over the machine's other work."""
    load = Load(fill=TEXT_MIB, zero=0, text=100, dirty=5, working_set=8, disk=2 if disk else 0, span=8)
    usual = os.getpriority(os.PRIO_PROCESS, 0)
    os.setpriority(os.PRIO_PROCESS, 0, -10)
    try:
        with Stage(link=Veth("1gbit"), load=load, memory=512, libvirt=libvirt, disk=disk) as stage:
            yield stage
    finally:
        os.setpriority(os.PRIO_PROCESS, 0, usual)


def over_full_link(stage: Stage, *options: str):
    """Yield the report and the source's events of migrations, until each host has found that the link limits it.

    Where the CPUs have limited the probe instead, QEMU must not compress.
    """
    missing = set(stage.lab.hosts)
    for _ in range(MIGRATIONS_MAX):
        source = stage.agents[stage.here()]
        earlier = source.log().count("\n")
        report = stage.move(*options)
        lines = source.log().split("\n")[earlier:-1]
        events = {event["name"]: event for event in map(json.loads, reversed(lines))}  # the first attempt's prevail
        if events.get("path.probed", {}).get("line_full", True):
            yield report, events
            missing.discard(source.host.name)
        elif "migration.hypervisors_compress" in events:
            raise Failed(f"QEMU compressed although the CPUs were the limit:\n{stage.logs(6000)}")
        else:  # the agent may not probe a known path again
            source.stop()
            source.start()
        if not missing:
            return
    raise Failed(f"the CPUs never let {sorted(missing)} fill the link:\n{stage.logs(6000)}")


def there_and_back(stage: Stage, expected: set[str], *options: str) -> str:
    """`expected`: which of the two events that tell who compresses each source has."""
    for report, events in over_full_link(stage, "--carry", *options):
        if report["movement"] != "carried" or report["bytes_wire"] > TEXT_MIB << 20:
            raise Failed(f"it was not carried and compressed: {report}\n{stage.logs(6000)}")
        seen = {name for name in ("hypervisors_compress", "begins_anew") if f"migration.{name}" in events}
        if seen != expected:
            raise Failed(f"the source has {seen}, not {expected}:\n{stage.logs(6000)}")
    return f"{report['bytes_wire'] / 1e6:.0f} MB; {stage.must_be_whole()}"


def by_default(short):
    """Whether encoding beats QEMU's compression depends on the number of CPUs. The second time, the path is known."""
    with stage_with("11") as stage:
        for agent in stage.agents.of.values():
            agent.kind = []
        for _ in range(2):
            for report, events in over_full_link(stage):
                times = events.get("migration.times_per_gib")  # none on a path that is too slow for pass-through
                passes_through = times is not None and times["pass_through_ns"] < times["with_lookups_ns"]
                if (report["movement"] == "carried") != passes_through or report["bytes_wire"] > TEXT_MIB << 20:
                    raise Failed(f"it was not compressed as predicted: {times}; {report}\n{stage.logs(6000)}")
        return f"{report['movement']}; {stage.must_be_whole()}"


def by_qemu(short):
    with stage_with("11") as stage:
        return there_and_back(stage, {"hypervisors_compress"})


def by_qemu_beside_a_disk(short):
    with stage_with("11", Disk(mib=256)) as stage:
        return there_and_back(stage, {"hypervisors_compress"}, "--copy-storage")


def by_the_agents(short):
    """libvirt 9.0 knows no zstd."""
    with stage_with(None) as stage:
        return there_and_back(stage, set())


def one_qemu_knows_no_zstd(short):
    """It is the destination's, then the source's. The disk must not have begun to travel by then."""
    with library_of("no_zstd.c") as library, stage_with("11", Disk(mib=256)) as stage:
        stage.lab.b.stop_libvirtd()
        stage.lab.b.start_libvirtd(f"LD_PRELOAD={library}")
        return there_and_back(stage, {"hypervisors_compress", "begins_anew"}, "--copy-storage")


CASES = [by_default, by_qemu, by_qemu_beside_a_disk, by_the_agents, one_qemu_knows_no_zstd]
