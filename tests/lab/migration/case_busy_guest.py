"""A guest that writes much, on a slow line, is stopped only when what is left fits into its downtime."""
import re

from case_disks import monitor_logged
from hosts import Disk, Failed, Load, Wan
from stage import Stage

LINE = 50e6 / 8  # bytes a second
DOWNTIME_S = 1.0
DEVICES = 0.5e6  # bytes of their state, at most
BEHIND_MOST = 12e6  # bytes of a disk, which shrink to half: half a second of its line


def is_stopped_when_the_rest_fits(short):
    """At the end of the first round next to nothing remains by QEMU's count, and all of the working set was written again."""
    load = Load(fill=32, zero=0, text=0, dirty=3, working_set=24, check=5)
    with Stage(link=Wan("delay=1ms,rate=50Mbit/s"), load=load, memory=128, settings="encoding: {kept_windows: 0B}\n") as stage:
        rests = []
        for _ in range(1 if short else 4):
            report = stage.move("--max-downtime", f"{DOWNTIME_S}s")
            rests.append(report["bytes_wire"] - report["bytes_acknowledged"])
            # Bytes, since times are a busy machine's.
            if rests[-1] > 1.5 * DOWNTIME_S * LINE + DEVICES:
                raise Failed(f"{rests[-1] / 1e6:.1f} MB travelled while the guest stood still: {report}")
            # A QEMU that stops its guest by itself tells of that only when it has sent the rest.
            if report["downtime_s"] > report["total_time_s"] / 3:
                raise Failed(f"the guest stood still for much of its move: {report}")
        return f"at most {max(rests) / 1e6:.1f} MB travelled while it stood still; {stage.must_be_whole()}"


def with_busy_disk(writes: int, span: int):
    """MiB a second, within so many; half of it is text, and the line carries some 22 of that."""
    load = Load(fill=64, zero=0, text=0, dirty=2, working_set=8, disk=writes, span=span, check=5)
    return Stage(link=Wan("delay=1ms,rate=100Mbit/s"), load=load, memory=160, disk=Disk(mib=256), settings="encoding: {kept_windows: 0B}\n")


def behind_at_the_stop(host, log_from: int) -> int:
    """Bytes: what the copy had to do in all, less what it had done when QEMU last told of it before the stop."""
    log = host.path("/var/log/libvirt/libvirtd.log").read_bytes()[log_from:].decode(errors="replace")
    before, _, after = log.partition('"event": "STOP"')
    done = re.findall(r'"offset": (\d+)', before)
    return int(re.findall(r'"len": (\d+)', after)[0]) - int(done[-1])


def its_disk_catches_up_first(short):
    """While memory travels the disk's copy falls behind, and QEMU does not count that."""
    with monitor_logged(), with_busy_disk(writes=7, span=16) as stage:
        for kind in ("--encode", "--carry"):
            source = stage.here()
            seen = source.path("/var/log/libvirt/libvirtd.log").stat().st_size
            stage.move(kind)
            if (behind := behind_at_the_stop(source, seen)) > BEHIND_MOST:
                raise Failed(f"{kind}: the copy was {behind / 1e6:.1f} MB behind when the guest stopped")
        return f"{stage.must_be_whole()}"


def its_disk_is_never_at_rest(short):
    """A tenth of the line, but several writes in every round trip: QEMU alone waits for a moment without one for ever."""
    load = Load(fill=32, zero=0, text=0, dirty=1, working_set=4, disk=6, span=16, check=5)
    with Stage(link=Wan("delay=20ms,rate=500Mbit/s"), load=load, memory=128, disk=Disk(mib=128)) as stage:
        times = [stage.move(kind, "--timeout", "90s")["total_time_s"] for kind in ("--encode", "--carry")]
        return f"{times[0]:.0f} and {times[1]:.0f} s; {stage.must_be_whole()}"


def its_writes_wait_when_asked(short):
    """Without that the copy of this disk never catches up."""
    with with_busy_disk(writes=30, span=64) as stage:
        report = stage.move("--sync-writes", "--timeout", "2min")
        return f"{report['total_time_s']:.0f} s; {stage.must_be_whole()}"


CASES = [is_stopped_when_the_rest_fits, its_disk_catches_up_first, its_disk_is_never_at_rest, its_writes_wait_when_asked]
