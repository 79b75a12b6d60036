"""One case: a fresh guest on A, one way of moving it to B, and what that took."""
import contextlib
import mmap
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from statistics import median

import application
import causes
from aged import AgedGuest
from guest_shapes import Shape
from hosts import Failed, Guest, Load, wait_until
from movers import Dwcp, Released, Stopped
from processors import GUEST, Processors
from system_disk import SystemDisk

BOOTS_MAX = 3    # an emulated guest may not come up where others want the processors ("IO-APIC + timer doesn't work")
SETTLED_S = 0.5  # heartbeats are still judged so long after the end


def new_guest(lab, write: str, shape: Shape, disk: bool = False, name: str = "vm1"):
    """Filled and running on A. One that does not come up says nothing of what would have moved it: it is booted again."""
    fill = 32 if shape.application else shape.memory_mib // 2
    load = Load(fill=fill, zero=40, text=40, dirty=5, working_set=32, write=write, disk=2 if disk else 0, span=8)
    for boot in range(1, BOOTS_MAX + 1):
        guest = Guest(lab, name, memory=shape.memory_mib, load=load, disk=SystemDisk() if disk else None)
        if shape.aged:
            guest = AgedGuest(lab, shape.aged, shape.memory_mib, name)
        if shape.on_ceph:
            guest.disk = lab.storage.instead_of(guest.disk)
        if shape.application:
            guest.initramfs = application.root_image()
        try:
            guest.start(lab.a)
            guest.wait_filled()
            if shape.application:
                wait_until(lambda guest=guest: guest.listener.said(application.READY), 300, "the application to start")
            return guest
        except Failed as failure:
            if boot == BOOTS_MAX:
                raise
            print(f"  boot {boot} of {BOOTS_MAX}: {failure}", file=sys.stderr, flush=True)
            guest.destroy()


def warm_memory(mib: int) -> None:
    """Where the lab runs in a virtual machine, that gives free memory back within seconds, and its first use then takes a destination
    four times as long. Whoever came soon after another migration would win."""
    with mmap.mmap(-1, (mib + 1024) << 20, flags=mmap.MAP_PRIVATE) as memory:
        memory.madvise(mmap.MADV_HUGEPAGE)  # as QEMU does
        for at in range(0, len(memory), mmap.PAGESIZE):
            memory[at] = 1


def measured(lab, mover, write: str, disk: bool, seconds: float, profile: bool, shape: Shape, first: bool = True):
    """A dict of figures; `outcome` is completed, stopped or failed. After the last two the lab is to be thrown away."""
    case = {"outcome": "completed", "load": round(os.getloadavg()[0], 1)}
    try:
        guests = [new_guest(lab, write, shape, disk, f"vm{n + 1}") for n in range(shape.guests)]
        mover.ready(guests[0], lab)
        if shape.on_ceph:
            lab.storage.route(over_link=True)
        agents = causes.agents_beside([lab.a.init, lab.b.init]) if profile else []
        warm_memory(shape.memory_mib * shape.guests)
        for guest in guests:
            guest.mark()
        bytes_before = sent(lab)
        sampled = causes.sampled(agents) if agents else contextlib.nullcontext()
        with sampled as by_cause, Processors(lab.a) as source, Processors(lab.b) as destination:
            begin = time.monotonic()
            try:
                with ThreadPoolExecutor(len(guests)) as pool:
                    told, *_ = pool.map(lambda guest: mover.carry(guest, lab, seconds), guests)
            except Stopped:
                case.update(outcome="stopped", not_before_s=seconds)
            end = time.monotonic()
        forward, back = (now - before for now, before in zip(sent(lab), bytes_before))
        case.update(link_bytes=forward + back, link_bytes_back=back, source=figures(source),
                    destination=figures(destination))
        if by_cause:
            case["causes"] = by_cause
        if case["outcome"] == "completed":
            case.update(total_s=end - begin, told=told, stages=mover.stages(lab))
            time.sleep(SETTLED_S)
            case["downtime_s"] = max(guest.gap().seconds for guest in guests)
            thorough = first and isinstance(mover, Dwcp) and not isinstance(mover, Released)
            verdicts = [{} for _ in guests]
            with ThreadPoolExecutor(len(guests)) as pool:
                list(pool.map(lambda guest, verdict: look_after(guest, lab, verdict, thorough), guests, verdicts))
            case.update(min(verdicts, key=lambda verdict: verdict["whole"]))
    except (Failed, causes.NoProfile) as failure:
        case.update(outcome="failed", why=str(failure))
    finally:
        mover.end()
    for guest in guests if case["outcome"] == "completed" else ():
        guest.destroy()
        for host in lab.hosts.values() if guest.disk else ():
            guest.disk.remove(host)
    return case


def is_good(case) -> bool:
    return case["outcome"] == "completed" and case["whole"]


def failure_of(run) -> str:
    if run["outcome"] == "stopped":
        return f"not done within {run['not_before_s']:g} s"
    return run["why"] if run["outcome"] == "failed" else f"GUEST DAMAGED: {run.get('why') or run['health']}"


def typical(runs):
    """Of the runs of one mover: their counts, and the medians of those that completed. A run that damaged its guest stands for
    all, and so does the first if none completed."""
    good = [run for run in runs if is_good(run)]
    damaged = [run for run in runs if run["outcome"] == "completed" and not run["whole"]]
    figures = damaged[0] if damaged else medians(good) if good else runs[0]
    return {**figures, "completed_runs": len(good), "total_runs": len(runs),
            "failures": [failure_of(run) for run in runs if not is_good(run)]}


def medians(runs):
    """Medians of time and downtime, and all else of the run in the middle."""
    middle = sorted(runs, key=lambda run: run["total_s"])[len(runs) // 2]
    keys = ("total_s", "downtime_s")
    typical = {**middle, **{key: median(run[key] for run in runs) for key in keys}, "runs": [{key: run[key] for key in keys} for run in runs]}
    if "staging" in middle["told"] and middle["told"]["staging"]:
        typical["switchover_s"] = median(run["told"]["staging"]["switchover_s"] for run in runs)
    return typical


def look_after(guest, lab, case, thorough: bool):
    """Is the guest where it should be, and whole? An aged guest checks its files and rows only if `thorough`."""
    if guest.host() is not lab.b:
        raise Failed(f"the guest is not on host B: {guest.states()}")
    try:
        health = guest.check(600) if thorough else Guest.check(guest, 600)
        case["health"] = health._asdict()
        case["whole"] = health.whole
    except Failed as dead:
        case.update(whole=False, why=str(dead))
    if not case["whole"]:
        print(f"GUEST DAMAGED: {case.get('why') or case['health']}", file=sys.stderr, flush=True)


def sent(lab):
    return lab.a.bytes_sent(), lab.b.bytes_sent()


def figures(used: Processors):
    by_program = used.by_program
    guest = by_program.pop(GUEST, 0.0)
    return {"cpu_s": round(used.total, 2), "guest_cpu_s": guest, "by_program": by_program, "by_thread": used.by_thread}


def work_s(side) -> float:
    """Processor seconds of a side without the guest's own."""
    return max(0.0, side["cpu_s"] - side["guest_cpu_s"])
