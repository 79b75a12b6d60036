"""Over 1 Gbit/s carried streams are compressed: by QEMU where libvirt can ask for that, else by the agents."""
from hosts import Failed, Load, Veth
from stage import Stage

TEXT_MIB = 256


def there_and_back(libvirt, by_qemu: bool):
    load = Load(fill=TEXT_MIB, zero=0, text=100, dirty=5, working_set=8)
    with Stage(link=Veth("1gbit"), load=load, memory=512, libvirt=libvirt) as stage:
        for _ in range(2):
            source = stage.here()
            # Without the kind of `run --kind`: the path is probed only where the choice is left open.
            report = stage.agents[source].ask("migrate", "vm1", "--to", stage.lab.other(source).name, "--json")
            if (report["outcome"], report["movement"]) != ("completed", "carried") or report["bytes_wire"] > TEXT_MIB << 20:
                raise Failed(f"it was not carried and compressed: {report}")
            if ("migration.hypervisors_compress" in stage.agents[source].log()) != by_qemu:
                raise Failed(f"QEMU {'did not compress' if by_qemu else 'compressed'}:\n{stage.logs()}")
        return f"{report['bytes_wire'] / 1e6:.0f} MB; {stage.must_be_whole()}"


def by_qemu(short):
    return there_and_back("11", True)


def by_the_agents(short):
    """libvirt 9.0 knows no zstd."""
    return there_and_back(None, False)


CASES = [by_qemu, by_the_agents]
