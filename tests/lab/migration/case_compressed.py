"""Over 1 Gbit/s memory is encoded. Carried streams are compressed: by QEMU where libvirt can ask for that, else by the agents."""
from case_libvirtd import library_of
from hosts import Disk, Failed, Load, Veth
from stage import Stage

TEXT_MIB = 256


def stage_with(libvirt: str | None, disk: Disk | None = None) -> Stage:
    load = Load(fill=TEXT_MIB, zero=0, text=100, dirty=5, working_set=8, disk=2 if disk else 0, span=8)
    return Stage(link=Veth("1gbit"), load=load, memory=512, libvirt=libvirt, disk=disk)


def there_and_back(stage: Stage, events: set[str], *options: str) -> str:
    """`events`: which of the two that tell who compresses each source has."""
    for _ in range(2):
        source = stage.here()
        report = stage.move("--carry", *options)
        if report["movement"] != "carried" or report["bytes_wire"] > TEXT_MIB << 20:
            raise Failed(f"it was not carried and compressed: {report}\n{stage.logs()}")
        seen = {name for name in ("hypervisors_compress", "begins_anew") if f"migration.{name}" in stage.agents[source].log()}
        if seen != events:
            raise Failed(f"the source has {seen}, not {events}:\n{stage.logs()}")
    return f"{report['bytes_wire'] / 1e6:.0f} MB; {stage.must_be_whole()}"


def encoded_by_itself(short):
    """The second time each source knows the path from a migration."""
    with stage_with("11") as stage:
        for agent in stage.agents.of.values():
            agent.kind = []
        for _ in range(4):
            if (report := stage.move())["movement"] == "carried":
                raise Failed(f"it was not encoded: {report}\n{stage.logs(6000)}")
        return f"{stage.must_be_whole()}"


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


CASES = [encoded_by_itself, by_qemu, by_qemu_beside_a_disk, by_the_agents, one_qemu_knows_no_zstd]
