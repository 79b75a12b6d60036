#!/usr/bin/env python3
"""The program dwcp of a released version, built from this repository's history: released.py [COMMIT...] prints where it is.

It is built with the compiler that it was released with, and in this repository's place, in a mount namespace of its own, so that
the releases share the compiler cache.
"""
import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from hosts import Failed, apt, cache  # noqa: E402
from hosts.process import run  # noqa: E402

COMMIT = "2d530bf"
LATEST = "cc020838"
BEFORE_LOOKUPS = "a435e2f0"  # and before staging
BEFORE_OWN_INDEX = "b44435ff"
ALL = (COMMIT, LATEST, BEFORE_LOOKUPS, BEFORE_OWN_INDEX)
ROOT = cache.repository
LIMIT_S = 5400

BUILD = """set -e
mkdir -p "$2/build/deps" && mkdir -p "$1/build/deps"
mount --bind "$1/build/deps" "$2/build/deps"
mount --rbind "$2" "$1"
cd "$1"
CC=gcc-12 CXX=g++-12 cmake --preset release -DDWCP_BUILD_TESTS=OFF -DDWCP_BUILD_BENCHES=OFF
ninja -C build/release -j "$3" dwcp_program"""


def unpack(into: Path, commit: str):
    shutil.rmtree(into, ignore_errors=True)
    into.mkdir(parents=True)
    if run(["git", "-C", ROOT, "cat-file", "-e", f"{commit}^{{commit}}"], check=False).returncode != 0:
        raise Failed(f"this clone has no commit {commit}; git fetch --unshallow gets it")
    with subprocess.Popen(["git", "-C", ROOT, "archive", commit], stdout=subprocess.PIPE) as archive:
        subprocess.run(["tar", "-x", "-C", into], stdin=archive.stdout, check=True)


def program(jobs=None, commit: str = COMMIT) -> Path:
    """Minutes at its first use."""
    folder = ROOT / "build/released" / commit
    built = folder / "dwcp"
    folder.mkdir(parents=True, exist_ok=True)
    with cache.alone(f"released-{commit}"):
        if not built.exists():
            print(f"lab: building dwcp {commit}; the log is {folder}/build.log", file=sys.stderr, flush=True)
            apt.install(["g++-12"])
            sources = folder / "sources"
            unpack(sources, commit)
            command = ["unshare", "--mount", "--propagation", "private", "bash", "-c", BUILD, "build", ROOT, sources,
                       jobs or os.cpu_count()]
            with open(folder / "build.log", "w") as log:
                if subprocess.run(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=log, stderr=log, timeout=LIMIT_S).returncode:
                    raise Failed(f"dwcp {commit} does not build: {(folder / 'build.log').read_text()[-1500:]}")
            (sources / "build/release/cli/dwcp").rename(built)
            shutil.rmtree(sources)
    return built


def needed(commit: str):
    """Decorates a lab case. The runner builds that release before the case's time starts, and passes its program."""
    def mark(case):
        case.release = commit
        return case
    return mark


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int)
    parser.add_argument("commits", nargs="*", metavar="COMMIT", default=[COMMIT], help=f"of {', '.join(ALL)}")
    options = parser.parse_args()
    try:
        for release in options.commits:
            print(program(options.jobs, release))
    except Failed as failure:
        sys.exit(f"released: {failure}")
