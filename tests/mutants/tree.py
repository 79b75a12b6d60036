"""A copy of build/release in which the sources under test are compiled with all their mutants.

Commands see it in the place of build/release, by a mount namespace of their own: every path that was compiled in stays right, and only
what was rewritten is built again."""

from __future__ import annotations

import fcntl
import json
import os
import subprocess
from pathlib import Path

from rewriting import Mutant, Rewriting

ROOT = Path(__file__).resolve().parents[2]
RELEASE = ROOT / "build/release"
HOME = ROOT / "build/mutants"
FOLDERS = ("engine/migration", "engine/amst", "agent", "cli")
NUMBERS_A_FILE = 1000
MARKS = 500 * NUMBERS_A_FILE
PLANTED = "PLANTED"  # in the text of a bug that somebody wrote: true where it is alive


class Refusal(Exception):
    """Says what is wrong, and what helps."""


def _write(path: Path, text: str) -> None:
    """What is as it was keeps its time, and is not compiled again."""
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def _plant(path: str, source: str, bugs: list[dict[str, str]], first: int) -> tuple[str, list[Mutant]]:
    planted = []
    for number, bug in enumerate(bugs, first):
        if bug["file"] != path:
            continue
        if source.count(bug["old"]) != 1 or PLANTED not in bug["new"]:
            raise Refusal(f"bug '{bug['name']}': its `old` must stand once in {path}, and its `new` must ask {PLANTED}")
        line = source.count("\n", 0, source.index(bug["old"])) + 1
        source = source.replace(bug["old"], bug["new"].replace(PLANTED, f"::mutant::strikes({number})"))
        planted.append(Mutant(path, number, line, f"planted: {bug['name']}", f"{path} planted: {bug['name']}"))
    return source, planted


def rewrite(bugs: list[dict[str, str]]) -> tuple[list[Mutant], list[Mutant]]:
    """Writes the sources with their switches. Returns the mutants, and those of `bugs`, whose files get no others."""
    known = HOME / "files.json"  # a file keeps its numbers when others come
    paths: list[str] = json.loads(known.read_text()) if known.exists() else []
    present = sorted(str(path.relative_to(ROOT)) for folder in FOLDERS for path in (ROOT / folder).rglob("*.cpp"))
    paths += [path for path in present if path not in paths]
    _write(known, json.dumps(paths))
    if strange := sorted({bug["file"] for bug in bugs} - set(present)):
        raise Refusal(f"bugs are planted in the .cpp files of {', '.join(FOLDERS)}; not in {', '.join(strange)}")
    mutants, planted = [], []
    for path in present:
        source = (ROOT / path).read_text()
        rewriting = Rewriting(path, source, (paths.index(path) + 1) * NUMBERS_A_FILE)
        if len(rewriting.mutants) > NUMBERS_A_FILE:
            raise Refusal(f"{path} has more than {NUMBERS_A_FILE} mutants; split it")
        mutants += rewriting.mutants
        text, here = _plant(path, source, bugs, 0)
        planted += here
        text = text if here else rewriting.text()
        if text == source:
            (HOME / "sources" / path).unlink(missing_ok=True)
        else:
            _write(HOME / "sources" / path, f'#include "tests/mutants/switch.hpp"\n#line 1\n{text}')
    return mutants, planted


def build(targets: list[str]) -> str:
    """Returns ctest's list of the tests, as JSON."""
    if not (HOME / "release").exists():
        subprocess.run(["cp", "-a", "--reflink=auto", RELEASE, HOME / "release"], check=True)
        for rewritten in (HOME / "sources").rglob("*.cpp"):
            rewritten.touch()  # newer than what was compiled of the real one
    view = ["bwrap", "--die-with-parent", "--dev-bind", "/", "/", "--bind", str(HOME / "release"), str(RELEASE)]
    for rewritten in (HOME / "sources").rglob("*.cpp"):
        if (source := ROOT / rewritten.relative_to(HOME / "sources")).exists():
            view += ["--ro-bind", str(rewritten), str(source)]
    with open(HOME / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if subprocess.run([*view, "ninja", "-C", str(RELEASE), f"-j{os.cpu_count()}", *targets], stdout=2, check=False).returncode != 0:
            raise Refusal("the build with mutants failed")
        return subprocess.check_output([*view, "ctest", "--test-dir", str(RELEASE), "--show-only=json-v1", "-LE", "^slow$"], text=True)


def confined(command: list[str], shared: Path | None = None) -> list[str]:
    """A mutant may remove the wrong file, or call the wrong address: it has no network but its own loopback, sees no other process,
    and writes only to folders that end with it, and to the file `shared`."""
    return [
        "bwrap", "--die-with-parent", "--unshare-net", "--unshare-pid", "--unshare-ipc", "--as-pid-1", "--ro-bind", "/", "/",
        "--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp", "--tmpfs", "/var/tmp", "--tmpfs", "/run", "--tmpfs", str(Path.home()),
        "--ro-bind", str(ROOT), str(ROOT), "--ro-bind", str(HOME / "release"), str(RELEASE),
        *(["--bind", str(shared), str(shared)] if shared else []),
        "--chdir", "/tmp", "sh", "-c", '"$@"; exit', "sh", *command,
    ]  # fmt: skip
