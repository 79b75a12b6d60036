"""The parts of the nightly run, and their shards. Listing them needs no build."""

from __future__ import annotations

import json
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from pathlib import Path

import lab_shards
import tallies
from shard import OUT, Command, Refusal, Shard

# The short and long tests take half an hour on two CPUs, and several times that under a sanitizer or with slow ones.
CTEST_SHARDS = 16
# All scenarios together take over two hours, so a fifth of any one fits a shard.
CHAOS_SHARDS = 5
FUZZ_MINUTES = 5
STRESS_SEEDS, STRESS_MIGRATIONS = 10, 100
SANITIZED_STRESS_S = 600  # a time, because nothing bounds how much a sanitizer slows a migration
# TSan's agents and the full load saturate two CPUs, and then miss the lab's deadlines. A crowd needs 24 guests.
STRESS_LOAD = {"asan": (), "tsan": ("--guests", "12", "--rest", "3", "--without", "evacuate_crowd_staged")}
STACKS = ("oldest", "debian13", "newest")
INTEGRATION_MINUTES = {"sdk": 15, "jaeger": 5, "vault": 5, "post-quantum": 5, "kubernetes": 10, "ansible": 5,
                       "packages": 15, "hosts": 27, "storage": 27}
SANITIZER_OPTIONS = {"ASAN_OPTIONS": "detect_stack_use_after_return=0", "UBSAN_OPTIONS": "print_stacktrace=1"}

BUILD = ("./dwcp", "build")
STRESS = ("./dwcp", "test", "--lab", "stress")
BUILD_STRESS = (*STRESS, "--list")  # checks for root, and builds before it lists


def ctest(part: str, root: Path) -> Iterator[Shard]:
    tree, without = ("release", []) if part == "slow" else (part, ["slow", "release_only"])
    for share in range(1, CTEST_SHARDS + 1):
        command = (sys.executable, "-B", "cmake/nightly/ctest_shard.py", f"build/{tree}", str(share), str(CTEST_SHARDS),
                   f"{OUT}/junit.xml", "--without", *without)
        yield Shard(f"{part}/{share}", (("./dwcp", "test", f"--{part}", "--build-only"),), command, tallies.ctest,
                    "tests", 20, SANITIZER_OPTIONS)


def fuzz(root: Path) -> Iterator[Shard]:
    for target in sorted(path.parent.name for path in root.glob("tests/fuzz/*/CMakeLists.txt")):
        yield Shard(f"fuzz/{target}", (("./dwcp", "fuzz", "--build-only"),),
                    ("./dwcp", "fuzz", target, "--time", f"{FUZZ_MINUTES}min"), tallies.fuzz, "inputs",
                    FUZZ_MINUTES + 1)


def stress_seed(name: str, *options: str) -> Shard:
    return Shard(name, (BUILD_STRESS,), (*STRESS, *options, "--migrations", str(STRESS_MIGRATIONS), "--logs", OUT),
                 tallies.stress, "migrations", 15)


def stress(root: Path) -> Iterator[Shard]:
    for seed in range(1, STRESS_SEEDS + 1):
        yield stress_seed(f"stress/{seed}", "--seeds", str(seed))


def sanitized_stress(tree: str, root: Path) -> Iterator[Shard]:
    """Agents and commands inherit the lab's environment, and its hosts share the record's directory."""
    log = f'log_path="{OUT}/sanitizer"'
    environment = {name: f"{value}:{log}" for name, value in SANITIZER_OPTIONS.items()} | {"TSAN_OPTIONS": log}
    command = (*STRESS, "--program", f"build/{tree}/cli/dwcp", "--seconds", str(SANITIZED_STRESS_S),
               *STRESS_LOAD[tree], "--keep-logs", "--logs", OUT)
    yield Shard(f"stress-{tree}/1", (BUILD_STRESS, (*BUILD, f"--{tree}")), command, tallies.sanitized_stress,
                "migrations", 20, environment)


def reverts(root: Path) -> Iterator[Shard]:
    for revert in json.loads((root / "tests/lab/stress/reverts.json").read_text()):
        yield Shard(f"reverts/{revert['name']}", ((*STRESS, "--reverts", "--build-only"),),
                    (*STRESS, "--reverts", revert["name"], "--logs", OUT), tallies.reverts, "faults", 10)


def stacks(root: Path) -> Iterator[Shard]:
    for stack in STACKS:
        yield lab_shards.migration_shard(f"stacks/matrix-{stack}", [f"matrix.{stack}"], 15)
        yield stress_seed(f"stacks/stress-{stack}", "--stack", stack)


def chaos(root: Path) -> Iterator[Shard]:
    for line in (root / "cmake/nightly/chaos_seeds.txt").read_text().splitlines():
        scenario, seeds = line.split()
        for share in range(CHAOS_SHARDS):
            first, last = int(seeds) * share // CHAOS_SHARDS + 1, int(seeds) * (share + 1) // CHAOS_SHARDS
            command = ("./dwcp", "explore", f"scenarios/{scenario}.yaml", "--seeds", f"{first}..{last}",
                       "--time", "60min", "--quiet", "--out", f"{OUT}/explored")
            yield Shard(f"chaos/{scenario.replace('/', '.')}-{share + 1}", (BUILD,), command,
                        partial(tallies.chaos, last - first + 1), "seeds", 10)


def integration(part: str, root: Path) -> Iterator[Shard]:
    """A part's tests share their servers or machine images, so they are one shard."""
    installs_packages = part in ("packages", "hosts", "storage")
    builds: tuple[Command, ...] = (BUILD, ("./dwcp", "package")) if installs_packages else (BUILD,)
    yield Shard(f"{part}/1", builds, ("./dwcp", "test", "--integration", part),
                tallies.packages if part == "packages" else tallies.unittest, "tests", INTEGRATION_MINUTES[part])


PARTS: dict[str, Callable[[Path], Iterable[Shard]]] = {
    **{part: partial(ctest, part) for part in ("asan", "tsan", "slow")},
    "fuzz": fuzz,
    "lab": lab_shards.shards,
    "stress": stress,
    **{f"stress-{tree}": partial(sanitized_stress, tree) for tree in ("asan", "tsan")},
    "reverts": reverts,
    "stacks": stacks,
    "chaos": chaos,
    **{part: partial(integration, part) for part in INTEGRATION_MINUTES},
}


def select(root: Path, names: Sequence[str]) -> list[Shard]:
    """Return the named shards and those of the named parts, in that order; without names, all."""
    listed: dict[str, list[Shard]] = {}
    chosen: dict[str, Shard] = {}
    for name in names or PARTS:
        part = name.partition("/")[0]
        if part not in PARTS:
            raise Refusal(f"unknown nightly part '{part}'; expected one of: {' '.join(PARTS)}")
        if part not in listed:
            listed[part] = list(PARTS[part](root))
        if not listed[part]:
            raise Refusal(f"the nightly part '{part}' has no shards; expected at least one")
        matches = {shard.name: shard for shard in listed[part] if name in (part, shard.name)}
        if not matches:
            raise Refusal(f"unknown shard '{name}'; ./dwcp test --nightly --list {part} names them")
        chosen |= matches
    return list(chosen.values())
