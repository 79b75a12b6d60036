"""Large guests, long migrations and overloaded hosts."""
import os
import statistics
import subprocess

from bare import expect
from hosts import Load, Veth
from stage import Stage


def spread(values):
    return f"median {statistics.median(values):.2f} s, longest {max(values):.2f} s"


def zero_runs(short):
    """Most of 4 GiB is zero, and the guest writes random data at 40 % of the link's rate."""
    load = Load(fill=96, zero=0, text=0, dirty=5, working_set=96, check=3, tick_ms=50, beat_ms=50)
    with Stage(link=Veth("100mbit"), load=load, memory=4096, settings="encoding: {kept_windows: 0B}\n") as stage:
        pauses = [stage.move("--encode", "--max-downtime", "1s")["downtime_s"] for _ in range(10)]
        stage.must_be_whole()
        expect(max(pauses) <= 2, f"downtimes with a limit of 1 s: {pauses}")
        return spread(pauses)


def long_pre_copy(short):
    """The second pass alone spans more than 30 of QEMU's periodic bitmap syncs."""
    load = Load(fill=960, zero=0, text=0, dirty=1, working_set=960, check=3, tick_ms=50, beat_ms=100)
    with Stage(link=Veth("22mbit"), load=load, memory=1152) as stage:
        report = stage.move("--max-downtime", "2s", limit=1300)
        expect(stage.guest.health().whole, "the guest is damaged")
        return f"{report['total_time_s']:.0f} s, {report['rounds']} rounds, downtime {report['downtime_s']:.2f} s"


def overloaded(short):
    """Nine busy processes per CPU."""
    load = Load(fill=32, dirty=5, working_set=8, check=5, tick_ms=20, beat_ms=50)
    with Stage(load=load, memory=128) as stage:
        count = 9 * os.cpu_count()
        spinners = [subprocess.Popen(["timeout", "1500", "sh", "-c", "while :; do :; done"]) for _ in range(count)]
        reports = []
        try:
            for _ in range(20):
                source = stage.here()
                reports.append(
                    stage.agents[source].migrate("vm1", stage.lab.other(source), "--encode", "--escalate=10s"))
        finally:
            for spinner in spinners:
                spinner.terminate()
                spinner.wait()
        expect(stage.guest.check(300).whole, "the guest is damaged")
        pauses = [report["downtime_s"] for report in reports if report["outcome"] == "completed"]
        expect(len(pauses) >= 19, f"{len(pauses)} of 20: {[report['reason'] for report in reports]}")
        return f"{len(pauses)} of 20 beside {count} busy processes; downtime {spread(pauses)}"


long_pre_copy.limit_s = overloaded.limit_s = 1750
CASES = [zero_runs, long_pre_copy, overloaded]
