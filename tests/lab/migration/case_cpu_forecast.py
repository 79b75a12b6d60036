"""The CPU forecast of a real guest matches the CPU time that libvirt counts."""
import re
import time

from hosts import Failed, Load, wait_until
from stage import Stage

FORECAST_LIMIT = 200  # seconds; a forecast needs two samples, which are a minute apart


def cpu_seconds(stage):
    return int(re.search(r"cpu\.time=(\d+)", stage.lab.a.virsh("domstats", "--cpu-total", stage.guest.name))[1]) / 1e9


def matches_the_load(short):
    with Stage(load=Load(fill=16, dirty=1, working_set=4, tick_ms=20, beat_ms=100)) as s:
        began, before = time.monotonic(), cpu_seconds(s)
        forecast = wait_until(
            lambda: s.agents[s.lab.a].get("/v1/guests")["guests"][0].get("cpu_forecast"),
            FORECAST_LIMIT,
            "the guest's CPU forecast",
            step=10,
        )
        waited = time.monotonic() - began
        used = (cpu_seconds(s) - before) / waited
        said = f"forecast {forecast} after {waited:.0f} s; the guest used {used:.2f} CPUs"
        if not (
            used / 2 < forecast["likely"] < used * 2
            and 0 <= forecast["least"] <= forecast["likely"] <= forecast["most"] <= 1
        ):
            raise Failed(said)
        return said


CASES = [matches_the_load]
