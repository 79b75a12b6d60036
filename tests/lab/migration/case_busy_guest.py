"""A guest that writes much, on a slow line, is stopped only when what is left fits into its downtime."""
from hosts import Failed, Load, Wan
from stage import Stage

LINE = 50e6 / 8  # bytes a second
DOWNTIME_S = 1.0
DEVICES = 0.5e6  # bytes of their state, at most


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
        return f"at most {max(rests) / 1e6:.1f} MB travelled while it stood still; {stage.must_be_whole()}"


CASES = [is_stopped_when_the_rest_fits]
