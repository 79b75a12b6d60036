"""One seed: builds the cluster, runs the lanes and the judge, and keeps the logs of a failure."""
import contextlib
import os
import shutil
import threading
import time
import traceback
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import NamedTuple

import agents
from case_cluster import joined
from hosts import Failed, Lab, Switch

from . import failovers, faults, guests, judge, operators, plans, schedule  # noqa: F401 (an import registers actions)
from .world import COMMAND_S, Aborted, Violation, World

LAB_LIMIT_S = 6 * 3600
AGENT_START_S = 60


class Settings(NamedTuple):
    program: Path
    guests: int
    actions: list[str]
    migrations: float
    seconds: float
    rest: float
    logs: Path
    keeps_all_logs: bool
    far: str
    stack: str = "11"
    busy: bool = False


class Outcome(NamedTuple):
    counts: Counter[str]
    failure: str = ""
    schedule: tuple[str, ...] = ()
    logs: Path | None = None


def guarded(world: World, function: Callable[[], None]) -> None:
    try:
        function()
    except Aborted:
        pass
    except (Violation, Failed) as failure:
        world.fail(str(failure))
    except Exception:
        world.fail(traceback.format_exc())


def spawn(world: World, name: str, function: Callable[[], None]) -> threading.Thread:
    thread = threading.Thread(target=guarded, args=(world, function), name=name, daemon=True)
    thread.start()
    return thread


def start_lanes(world: World, seed: int, settings: Settings) -> list[threading.Thread]:
    threads = [spawn(world, "judge", partial(schedule.watch_idle_guests, world))]
    for lane, (count, rest_s) in schedule.LANES.items():
        names = [name for name in settings.actions if schedule.ACTIONS[name].lane == lane]
        for thread in (f"{lane}-{number}" for number in range(count if names else 0)):
            work = partial(schedule.run_lane, world, names, f"{seed}/{thread}", rest_s * settings.rest)
            threads.append(spawn(world, thread, work))
    return threads


def await_goal(world: World, settings: Settings) -> None:
    if settings.seconds:
        world.sleep(settings.seconds)
    while (done := world.counts["migrations"]) < settings.migrations:
        world.wait(lambda: world.counts["migrations"] > done, lambda: "no migration completes", 2 * COMMAND_S)


def play(world: World, seed: int, settings: Settings) -> None:
    faults.await_health(world)
    for guest in world.guests:
        judge.check_guest(world, guest)
    for agent in world.agents.values():
        world.wait(lambda: len(agent.get("/v1/guests")["guests"]) == len(world.guests),
                   lambda: f"the agent of {agent.host.name} does not list all guests", step=1)
    for watch in (judge.watch_heartbeats, judge.watch_libvirtd, judge.watch_agents):
        spawn(world, "judge", partial(watch, world))
    lanes = start_lanes(world, seed, settings)
    await_goal(world, settings)
    world.ending.set()
    while any(lane.is_alive() for lane in lanes):
        world.sleep(0.2)
    operators.run_all(world)
    judge.check_contents(world)


def record_state(world: World) -> None:
    for name, host in world.lab.hosts.items():
        with (host.folder / "state.log").open("w") as file:
            for command in (["virsh", "-c", "qemu:///system", "list", "--all"],
                            [world.agents[name].program, "status", "--here"],
                            [world.agents[name].program, "status", "--here", "--json"]):
                with contextlib.suppress(Failed):
                    file.write(host.run(command, timeout=10, check=False).stdout)


def keep_logs(lab: Lab, target: Path) -> None:
    target.mkdir(parents=True)
    for log in lab.folder.glob("*.log"):
        shutil.copy(log, target)
    for name, host in lab.hosts.items():
        shutil.copytree(host.path("/var/log/libvirt"), target / name)
        shutil.copytree(host.path(guests.SERIAL), target / name / "serial", ignore=shutil.ignore_patterns("*.in"))
        for log in host.folder.glob("*.log"):
            shutil.copy(log, target / name)


def run(seed: int, settings: Settings) -> Outcome:
    agents.READY_LIMIT = AGENT_START_S
    logs = settings.logs / f"seed-{seed}-{time.strftime('%Y%m%d-%H%M%S')}-{os.getpid()}"
    libvirt = None if settings.stack == "oldest" else settings.stack
    with Lab(Switch(far=settings.far), name=f"stress{os.getpid()}", libvirt=libvirt, limit=LAB_LIMIT_S) as lab:
        try:
            members = joined(lab, program=settings.program)
            guests.install_firmware(lab)
            with ThreadPoolExecutor(len(lab.hosts)) as pool:
                create = partial(guests.create, lab, is_busy=settings.busy)
                world = World(lab, members, list(pool.map(create, range(settings.guests))))
        except Failed as failure:
            keep_logs(lab, logs)
            return Outcome(Counter(), f"the cluster did not start: {failure}", (), logs)
        try:
            guarded(world, partial(play, world, seed, settings))
            outcome = Outcome(world.counts.copy(), world.failure, tuple(world.schedule))
        finally:
            world.failed.set()  # ends the remaining threads
        if outcome.failure or settings.keeps_all_logs:
            record_state(world)
            keep_logs(lab, logs)
            return outcome._replace(logs=logs)
        return outcome
