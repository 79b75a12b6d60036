"""The tests that ctest knows, as cases that run one by one."""

from __future__ import annotations

import ast
import json
import os
import re
import subprocess
import tempfile
import time
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import tree

MEMORY_MOST = 6 << 30
SKIPPED = 77
WRITE_INTO_THE_BUILD = r"install\.|python\.install"


@dataclass(frozen=True)
class Case:
    name: str
    command: tuple[str, ...]  # begins with env and its variables


@dataclass(frozen=True)
class Run:
    passed: bool
    processor: float  # seconds
    wall: float
    output: str


@cache
def _may_reach_mutants(program: str) -> bool:
    """A test program of the build that has no switch and starts no dwcp need not run."""
    if not Path(program).is_relative_to(tree.RELEASE):
        return True
    content = (tree.HOME / "release" / Path(program).relative_to(tree.RELEASE)).read_bytes()
    return b"PLANTED_MUTANT" in content or b"/cli/dwcp" in content


def _methods(command: list[str]) -> list[str]:
    """Those of a script of unittest, which takes their names as arguments."""
    script = next((Path(word) for word in command if word.endswith("_test.py") and "/tests/unit/" in word), None)
    if not script or "unittest.main" not in script.read_text():
        return []
    classes = [node for node in ast.parse(script.read_text()).body if isinstance(node, ast.ClassDef)]
    return [f"{one.name}.{node.name}" for one in classes for node in one.body
            if isinstance(node, ast.FunctionDef) and node.name.startswith("test")]  # fmt: skip


def listed(by_ctest: str) -> list[Case]:
    cases = []
    for test in json.loads(by_ctest)["tests"]:
        if "command" not in test or re.match(WRITE_INTO_THE_BUILD, test["name"]) or not _may_reach_mutants(test["command"][0]):
            continue
        properties = {one["name"]: one["value"] for one in test.get("properties", [])}
        command = ("env", *properties.get("ENVIRONMENT", []), *test["command"])
        parts = [Case(f"{test['name']}.{method}", (*command, method)) for method in _methods(test["command"])]
        cases += parts or [Case(test["name"], command)]
    return cases


def run(case: Case, processor_most: float, wall_most: float, mutant: int | None = None, marks: Path | None = None) -> Run:
    """A mutant that never ends, or eats memory, fails at these limits."""
    variables = {"PLANTED_MUTANT": str(mutant)} if mutant is not None else {"PLANTED_MARKS": str(marks)}
    limits = ["nice", "prlimit", f"--cpu={int(processor_most) + 1}", f"--data={MEMORY_MOST}", "--core=0"]
    command = ["timeout", "-s", "KILL", f"{wall_most:.0f}", *limits, *tree.confined(list(case.command), marks)]
    with tempfile.TemporaryFile() as output:
        began = time.monotonic()
        child = subprocess.Popen(command, env=os.environ | variables, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        output.seek(max(0, output.seek(0, os.SEEK_END) - 6000))
        said = output.read().decode(errors="replace")
    return Run(child.returncode in (0, SKIPPED), usage.ru_utime + usage.ru_stime, time.monotonic() - began, said)
