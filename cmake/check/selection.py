"""The tests and scenario suites that changed files affect."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path, PurePosixPath

from graph import Graph, Test, distances, target_of

SCENARIO_RUNNER = "dwcp_scenarios"
BASELINES = "reports/baselines"
SCRIPTS = (".py", ".sh")


@dataclass
class Selection:
    targets: dict[str, int] = field(default_factory=dict)  # affected target -> its distance from a changed one
    tests: list[Test] = field(default_factory=list)
    suites: list[str] = field(default_factory=list)  # of scenarios
    unread: list[str] = field(default_factory=list)  # changed files that nothing compiles or names


def is_within(file: str, directory: str) -> bool:
    return directory == "." or PurePosixPath(file).is_relative_to(directory)


def scenario_suites(root: Path) -> list[str]:
    return sorted(path.stem for path in (root / BASELINES).glob("*.json"))


@cache
def text_of(path: Path) -> str:
    return path.read_text(errors="replace") if path.is_file() else ""


@cache
def script_with_modules(script: Path, search: tuple[Path, ...]) -> frozenset[Path]:
    """Return a script and the modules of the checkout that it imports, directly or not."""
    found = [script]
    for file in found:
        for name in re.findall(r"^\s*(?:from|import) (\w+)", text_of(file), re.MULTILINE):
            modules = (directory / f"{name}.py" for directory in (file.parent, *search))
            found += [module for module in modules if module.is_file() and module not in found]
    return frozenset(found)


def reads(graph: Graph, test: Test, file: str) -> bool:
    """Tell whether a test reads a file at run time. The build graph cannot, so this looks for the file's name."""
    if any(is_within(file, path) for path in test.inputs):
        return True
    path = PurePosixPath(file)
    sources = {graph.root / name for name in test.inputs}
    if not test.suite:
        search = (graph.root / test.directory, *sorted(source for source in sources if source.is_dir()))
        sources = set().union(*(script_with_modules(source, search) for source in sources))
    if graph.root / file in sources:
        return True
    if path.suffix not in SCRIPTS and is_within(file, test.directory):
        return True  # data and snapshots beside the test
    # A path may be assembled from parts, so the name or a quoted directory counts.
    mentions = [path.name, *(f"{parent}{end}" for parent in path.parents[:-1] for end in ('"', '/"'))]
    return any(mention in text_of(source) for source in sources for mention in mentions)


def changed_targets(graph: Graph, file: str) -> set[str]:
    """Return the targets that a build file defines."""
    path = PurePosixPath(file)
    if path.name == "CMakePresets.json" or (path.suffix == ".cmake" and path.parts[0] == "cmake"):
        return set(graph.targets)
    if path.name != "CMakeLists.txt":
        return set()
    return {name for name, target in graph.targets.items()
            if is_within(graph.relative(target["directory"]), str(path.parent))}


def suites_reading(root: Path, file: str) -> list[str]:
    path, suites = PurePosixPath(file), scenario_suites(root)
    if str(path.parent) == BASELINES:
        return [path.stem] if path.stem in suites else []
    if path.parts[0] != "scenarios" or path.suffix == ".md":
        return []
    if path.parts[1] == "common":  # included files include one another
        return suites
    return [suite for suite in suites if path.parts[1] == suite
            or any(path.name in text_of(other) for other in (root / "scenarios" / suite).glob("*.yaml"))]


def select(graph: Graph, files: list[str]) -> Selection:
    objects = {file: graph.objects_of(file) for file in files}
    compiled = [output for outputs in objects.values() for output in outputs]
    recompiled = set().union(*(graph.suites_in.get(output, ()) for output in compiled))
    changed = {target for output in compiled if output not in graph.suites_in and (target := target_of(output))}
    changed = changed.union(*(changed_targets(graph, file) for file in files))
    selection = Selection(distances(graph.linked_by, changed))

    # All cases of a suite have the same inputs.
    groups = {test.suite or test.name: test for test in graph.tests}
    chosen = {name for name, test in groups.items() if name in recompiled or test.links & selection.targets.keys()}
    suites = set(scenario_suites(graph.root) if SCENARIO_RUNNER in selection.targets else ())
    for file in files:
        if objects[file]:  # only tests of the whole tree, such as its layering, read sources as text
            readers = {name for name, test in groups.items() if reads_whole_tree(test)}
        else:
            readers = {name for name, test in groups.items()
                       if reads(graph, test, file) or reads_whole_tree(test)}
            suites.update(suites_reading(graph.root, file))
        if not objects[file] and not changed_targets(graph, file) and not suites_reading(graph.root, file) \
                and all(reads_whole_tree(groups[name]) for name in readers):
            selection.unread.append(file)
        chosen |= readers
    selection.tests = [test for test in graph.tests if (test.suite or test.name) in chosen]
    selection.suites = sorted(suites)
    return selection


def reads_whole_tree(test: Test) -> bool:
    return "whole_tree" in test.labels
