"""libvirtd is killed and started again in the middle, or answers late: the guest runs on exactly one host, whole."""
import contextlib
import subprocess
import tempfile
from pathlib import Path

from agents import PROGRAM
from case_kills import QEMU_STARTS, at_points
from hosts import Load
from stage import Stage

HERE = Path(__file__).resolve().parent
LOAD = Load(fill=64, dirty=2, working_set=4)
# --short takes the second, where the guest is loaded and nobody has decided, and the last.
PHASES = [0.8, ("target", "migration.prepared"), ("source", "migration.guest_stopped"), ("source", "migration.decided"), QEMU_STARTS]


def restart_at(which):
    def restart(stage, source, target, client):
        host = source if which == "source" else target
        host.stop_libvirtd()
        host.start_libvirtd()
    return restart


def restarted_at_source(short):
    return at_points(PHASES, restart_at("source"), short)


def restarted_at_destination(short):
    return at_points(PHASES, restart_at("target"), short)


@contextlib.contextmanager
def library_of(source):
    """To be preloaded."""
    with tempfile.TemporaryDirectory() as folder:
        library = Path(folder, "preloaded.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-O1", "-o", library, HERE / source, "-ldl"], check=True)
        yield library


@contextlib.contextmanager
def preloaded(source):
    """A program for agents that has this C file's functions in place of a library's."""
    with library_of(source) as library:
        program = library.with_name("dwcp")
        program.write_text(f"#!/bin/sh\nLD_PRELOAD={library} exec {PROGRAM} \"$@\"\n")
        program.chmod(0o755)
        yield program


def late_answer(short):
    """The guest is seen stopped before libvirt has said so to the one who asked."""
    with preloaded("late_answer.c") as program, Stage(load=LOAD, programs={"A": program, "B": program}) as stage:
        for _ in range(2 if short else 4):
            stage.move()
        return f"{stage.must_be_whole()}"


CASES = [late_answer, restarted_at_source, restarted_at_destination]
