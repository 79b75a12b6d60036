"""The graph of a finished build: files, objects, targets and tests. Paths are relative to the checkout."""

from __future__ import annotations

import json
import os
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from functools import cache, cached_property
from pathlib import Path
from typing import Any


@dataclass
class Test:
    """A ctest case."""

    name: str
    command: list[str]
    properties: dict[str, Any]
    suite: str | None  # of dwcp_test(); None for a script
    directory: str
    links: set[str] = field(default_factory=set)  # the targets that it uses directly
    inputs: set[str] = field(default_factory=set)  # source files and directories
    cost: float = 0.0  # seconds in earlier runs

    @property
    def labels(self) -> list[str]:
        return list(self.properties.get("LABELS", []))


def distances(edges: Mapping[str, Iterable[str]], start: Iterable[str]) -> dict[str, int]:
    """Return the number of edges from `start` to each node that it reaches."""
    found = dict.fromkeys(start, 0)
    queue = list(found)
    for node in queue:
        for neighbour in edges.get(node, ()):
            if neighbour not in found:
                found[neighbour] = found[node] + 1
                queue.append(neighbour)
    return found


def target_of(output: str) -> str | None:
    """Return the target that an object belongs to."""
    match = re.search(r"CMakeFiles/([^/]+)\.dir/.*\.o$", output)
    return match[1] if match else None


class Graph:
    def __init__(self, root: Path, build: Path) -> None:
        self.root, self.build = root, build
        self.relative = cache(self._relative)
        described = json.loads((build / "graph.json").read_text())
        self.targets: dict[str, Any] = described["targets"]
        self.suites: dict[str, Any] = described["suites"]
        self.links = {name: target["links"] for name, target in self.targets.items()}
        self.linked_by: dict[str, set[str]] = defaultdict(set)
        for name, links in self.links.items():
            for link in links:
                self.linked_by[link].add(name)
        self.readers: dict[str, set[str]] = defaultdict(set)  # file -> the outputs that are made directly from it
        self.programs: dict[str, str] = {}  # executable or module -> its target
        self._read_edges()
        self._read_includes()

    def _relative(self, path: str) -> str:
        return os.path.relpath(os.path.join(self.build, path), self.root)

    def ninja(self, *arguments: str) -> str:
        return subprocess.check_output(["ninja", "-C", self.build, "-t", *arguments], text=True)

    def _read_edges(self) -> None:
        """Read generated sources and programs from build.ninja. Order-only inputs carry no content."""
        text = (self.build / "build.ninja").read_text().replace("${cmake_ninja_workdir}", "").replace("$ ", "\0")
        for outputs, rule, inputs in re.findall(r"^build (.*?): (\S+)(.*?)(?: \|\| .*)?$", text, re.MULTILINE):
            made = [self.relative(word.replace("\0", " ")) for word in outputs.split() if word != "|"]
            if linker := re.fullmatch(r"CXX_(?:EXECUTABLE|MODULE_LIBRARY)_LINKER__(.*)_[^_]*", rule):
                self.programs[made[0]] = linker[1]
            elif rule == "CUSTOM_COMMAND" or rule.startswith("CXX_COMPILER"):
                for word in inputs.split():
                    self.readers[self.relative(word.replace("\0", " "))].update(made)

    def _read_includes(self) -> None:
        output = ""
        for line in self.ninja("deps").splitlines():
            if line.startswith(" "):
                if not line.startswith("    /usr/"):
                    self.readers[self.relative(line.strip())].add(output)
            elif line:
                output = self.relative(line.split(": #deps")[0])

    def objects_of(self, file: str) -> list[str]:
        """Return the objects that a file is compiled into, those of its own directory first."""
        def shared(output: str) -> int:
            return len(os.path.commonprefix([os.path.relpath(self.root / output, self.build), file]))

        objects = [output for output in distances(self.readers, [file]) if target_of(output)]
        return sorted(objects, key=lambda output: (-shared(output), output))

    @cached_property
    def objects(self) -> dict[str, list[str]]:
        """The objects of each target that has been built."""
        found = defaultdict(list)
        for output in sorted(set().union(*self.readers.values())):
            if (target := target_of(output)) and (self.root / output).exists():
                found[target].append(output)
        return dict(found)

    @cached_property
    def suites_in(self) -> dict[str, set[str]]:
        """The suites that each object of a test program holds."""
        found = defaultdict(set)
        for name, suite in self.suites.items():
            for source in suite["sources"]:
                for output in self.readers.get(self.relative(source), ()):
                    found[output].add(name)
        return dict(found)

    @cached_property
    def tests(self) -> list[Test]:
        listing = subprocess.check_output(["ctest", "--test-dir", self.build, "--show-only=json-v1"], text=True)
        costs = self.build / "Testing/Temporary/CTestCostData.txt"
        rows = [line.rsplit(" ", 2) for line in costs.read_text().splitlines()] if costs.exists() else []
        cost = {row[0]: float(row[2]) for row in rows if len(row) == 3}
        tests = [self._test(entry) for entry in json.loads(listing)["tests"]]
        for test in tests:
            test.cost = cost.get(test.name, 0.0)
        return tests

    def _test(self, entry: dict[str, Any]) -> Test:
        name, command = entry["name"], entry.get("command", [])
        properties = {one["name"]: one["value"] for one in entry.get("properties", [])}
        if any(word.startswith("--gtest_filter=") for word in command) and name.split(".")[0] in self.suites:
            suite = self.suites[name.split(".")[0]]
            return Test(name, command, properties, name.split(".")[0], self.relative(suite["directory"]),
                        set(suite["links"]), set(map(self.relative, suite["sources"])))
        directory = Path(properties["WORKING_DIRECTORY"])
        if directory.is_relative_to(self.build):
            directory = self.root / directory.relative_to(self.build)
        test = Test(name, command, properties, None, self.relative(str(directory)))
        for word in [*command, *properties.get("ENVIRONMENT", [])]:
            for part in re.split("[=:]", word):
                self._add_path(test, directory / part)
        return test

    def _add_path(self, test: Test, path: Path) -> None:
        """Record a path that a script's command names: a source, or what is built there."""
        if path.is_relative_to(self.build):
            test.links |= {target for program, target in self.programs.items()
                           if (self.root / program).is_relative_to(path) and not target.startswith("test_")}
        elif path.is_relative_to(self.root) and os.path.exists(path):
            test.inputs.add(self.relative(str(path)))
