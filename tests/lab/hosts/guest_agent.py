"""QEMU's guest agent as Debian has it, with what it needs, for the root of a guest."""
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

from . import apt, cache
from .process import run

PROGRAMS = {"qemu-guest-agent": "usr/sbin/qemu-ga", "util-linux-extra": "sbin/hwclock"}  # it sets no clock without the second
LIBRARIES = "usr/lib/x86_64-linux-gnu"


def needs(program: Path, unpacked: Path):
    """The loader and the libraries of a program, which are in `unpacked` or on this machine."""
    environment = {**os.environ, "LD_LIBRARY_PATH": str(unpacked / LIBRARIES)}
    return [Path(path) for path in re.findall(r"(/\S+) \(0x", run(["ldd", program], env=environment).stdout)]


def place_of(path: Path) -> str:
    """Where the program looks for a file: the loader has a place of its own, and finds libraries in /lib."""
    for program in PROGRAMS.values():
        if path.name == Path(program).name:
            return program
    return f"{'lib64' if path.name.startswith('ld-linux') else 'lib'}/{path.name}"


def fetch(target: Path):
    print("lab: fetching the guest agent", file=sys.stderr)
    with tempfile.TemporaryDirectory(prefix=".apt.", dir=cache.folder()) as work, cache.appearing(target) as staging:
        unpacked = Path(work)
        apt.unpack_with_needs(list(PROGRAMS), unpacked)
        for program in PROGRAMS.values():
            for path in (unpacked / program, *needs(unpacked / program, unpacked)):
                to = staging / place_of(path)
                to.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(path, to)


def root() -> Path:
    """A folder with the files to add to a guest's root."""
    target = cache.folder() / "guest-agent"
    with cache.alone("guest-agent"):
        if not all((target / program).exists() for program in PROGRAMS.values()):
            fetch(target)
    return target
