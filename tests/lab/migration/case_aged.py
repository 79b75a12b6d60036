"""Aged guests migrate back and forth with default options, over 100 Mbit/s and 50 ms.

Every migration must complete. On an idle machine none may be throttled, and each must pause the guest for less time
than QEMU's own migration does. Downtime is the longest gap in the guest's heartbeat.
"""
import contextlib
import statistics
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

from aged import AgedGuest
from aged.guest import WORKLOADS
from agents import Agents
from bare import expect
from case_endurance import busy
from hosts import Lab, Wan

MIGRATIONS = 0  # `run --migrations`; 0: 12 for each idle guest, and 10 under load
LIMIT_S = 3600
RESTART_EVERY = 4  # migrations: restarted agents have learned nothing of the path and the hypervisors
RECOVERY_S = 2  # the destination's QEMU translates the guest's code again


class Move(NamedTuple):
    downtime_s: float
    throttle_percent: int
    extended: bool  # the default downtime limit


@contextlib.contextmanager
def far_apart(workload: str) -> Iterator[AgedGuest]:
    with Lab(Wan("rate=100Mbit/s,delay=25ms"), congestion="bbr", libvirt="11", limit=LIMIT_S) as lab:
        guest = AgedGuest(lab, workload)
        guest.start(lab.a)
        guest.wait_filled()
        yield guest


def downtime_of_qemu(guest: AgedGuest) -> float:
    source = guest.host()
    guest.mark()
    source.virsh("migrate", guest.name, "--live", "--persistent", "--undefinesource",
                 "--parallel", "--parallel-connections", "8", "--compressed", "--comp-methods", "zstd",
                 guest.lab.other(source).peer_uri, timeout=600)
    time.sleep(RECOVERY_S)
    return float(guest.gap().seconds)


def move(guest: AgedGuest, agents: Agents, indexed: bool, may_throttle: bool) -> Move:
    source = guest.host()
    target = guest.lab.other(source)
    if indexed:
        agents[source].ask("migrate", guest.name, "--to", target.name, "--dry-run", "--index", "--json", limit=600)
    guest.mark()
    report = agents[source].migrate(guest.name, target, limit=600)
    evidence = f"{report}\n{agents[source].log()[-6000:]}"
    expect(report.get("outcome") == "completed", f"the migration did not complete: {evidence}")
    expect(guest.host() is target, f"the guest is not on host {target.name}: {guest.states()}")
    time.sleep(RECOVERY_S)
    health = guest.health()
    expect(health.whole, f"the guest was damaged: {health}")
    done = Move(guest.gap().seconds, report["throttle_percent"], bool(report.get("downtime_note")))
    print(f"  {guest.workload}: {report['total_time_s']:.1f} s, {report['rounds']} rounds, "
          f"downtime {done.downtime_s:.3f} s (reported {report['downtime_s']:.3f} s), "
          f"throttled by {done.throttle_percent} %. {report.get('downtime_note', '')}", flush=True)
    expect(may_throttle or done.throttle_percent == 0, f"the guest was throttled: {evidence}")
    return done


def back_and_forth(guest: AgedGuest, count: int, may_throttle: bool) -> list[Move]:
    moves: list[Move] = []
    while len(moves) < count:
        with Agents(guest.lab, "log: {detail: true}\n") as agents:
            for _ in range(min(RESTART_EVERY, count - len(moves))):
                moves.append(move(guest, agents, len(moves) % 3 == 1, may_throttle))
    return moves


def summary(guest: AgedGuest, moves: list[Move]) -> str:
    health = guest.check()
    expect(health.whole, f"the guest was damaged: {health}")
    downtimes = [one.downtime_s for one in moves]
    return (f"{len(moves)} completed, {sum(one.throttle_percent > 0 for one in moves)} throttled, "
            f"{sum(one.extended for one in moves)} with an extended limit; "
            f"downtime: median {statistics.median(downtimes):.2f} s, at most {max(downtimes):.2f} s")


def idle(workload: str) -> Callable[[bool], str]:
    def case(short: bool) -> str:
        with far_apart(workload) as guest:
            qemu = downtime_of_qemu(guest)
            moves = back_and_forth(guest, MIGRATIONS or (2 if short else 12), may_throttle=False)
            said = f"{summary(guest, moves)}; QEMU {qemu:.2f} s"
            expect(all(one.downtime_s < qemu for one in moves), f"not every downtime is below QEMU's: {said}")
            return said
    case.__name__ = f"idle_{workload}"
    return case


def under_load(short: bool) -> str:
    with far_apart("files") as guest:
        with busy(LIMIT_S):
            moves = back_and_forth(guest, MIGRATIONS or (2 if short else 10), may_throttle=True)
        return summary(guest, moves)


CASES = [*map(idle, WORKLOADS), under_load]
for one_case in CASES:
    vars(one_case)["limit_s"] = LIMIT_S
