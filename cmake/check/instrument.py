"""Programs in which chosen objects are compiled with a sanitizer, and all others are those of the release build."""

from __future__ import annotations

import json
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from changes import Refusal
from graph import Graph, distances, target_of

ALLOCATOR = ("jemalloc", "dwcp_allocator")  # a sanitizer brings its own


@dataclass(frozen=True)
class Sanitizer:
    name: str
    flags: tuple[str, ...]
    sources: tuple[str, ...] = ()


# AddressSanitizer reports null pointers anyway, and these three checks cost the most to compile.
ADDRESS = Sanitizer("asan", ("-fsanitize=address,undefined", "-fno-sanitize=null,alignment,vptr",
                             "-fno-sanitize-recover=all"))
THREAD = Sanitizer("tsan", ("-fsanitize=thread", "-DBOOST_ASIO_DISABLE_FENCED_BLOCK"), ("cmake/tsan_suppressions.cpp",))


@cache
def strong_symbols(path: Path) -> frozenset[str]:
    lines = subprocess.check_output(["nm", "--defined-only", "--extern-only", "--portability", path], text=True)
    return frozenset(fields[0] for fields in map(str.split, lines.splitlines()) if fields[1] in "TDBR")


class Instrumented:
    def __init__(self, graph: Graph, sanitizer: Sanitizer) -> None:
        self.graph, self.sanitizer = graph, sanitizer
        self.directory = graph.build.with_name(f"partial-{sanitizer.name}")
        self.objects: set[str] = set()
        self._commands = {graph.relative(entry["output"]): entry["command"]
                          for entry in json.loads(graph.ninja("compdb"))}
        shutil.rmtree(self.directory, ignore_errors=True)

    def path_of(self, output: str) -> Path:
        path = self.directory / (self.graph.root / output).relative_to(self.graph.build)
        path.parent.mkdir(parents=True, exist_ok=True)
        return path

    def _run(self, words: list[str], output: str) -> None:
        result = subprocess.run(words, cwd=self.graph.build, capture_output=True, text=True)
        if result.returncode:
            raise Refusal(f"{output} cannot be built with {self.sanitizer.name}:\n{result.stderr[-6000:]}")

    def compile(self, output: str) -> None:
        words = shlex.split(self._commands[output])
        for option in ("-MT", "-MF"):
            del words[words.index(option):words.index(option) + 2]
        words[words.index("-o") + 1] = str(self.path_of(output))
        if "-include" in words:  # the precompiled header fits only the release flags
            words[words.index("-include") + 1] = str(self.graph.root / "tests/precompiled.hpp")
        # Without optimisation, the data path would run too slowly.
        hot = [word for word in words if word.startswith("-O")][-1:] == ["-O2"]
        words = [word for word in words if word not in ("-MD", "-Werror", "-Winvalid-pch", "-fpch-preprocess")]
        words += ["-Og" if hot else "-O0", "-g1", "-w", "-fno-omit-frame-pointer", *self.sanitizer.flags]
        words.append("-DXXH_NO_INLINE_HINTS=1")  # xxHash demands inlining that -Og cannot do
        self._run(words, output)
        self.objects.add(output)

    def link(self, program: str) -> Path:
        """Link the instrumented objects first, so that their copies of inline functions are the ones that are kept."""
        command = next(part for part in self._commands[program].split("&&") if " -o " in part)
        compiler, *words = (word for word in shlex.split(command) if not any(name in word for name in ALLOCATOR)
                            and "--whole-archive" not in word and "--dependency-file" not in word)
        words[words.index("-o") + 1] = str(self.path_of(program))
        direct = {self.graph.relative(word) for word in words if word.endswith(".o")}
        # An object that the program names replaces a library's object with the same symbols.
        replaced = frozenset().union(*(strong_symbols(self.graph.root / output) for output in direct))
        linked = distances(self.graph.links, [self.graph.programs[program]])
        first = [output for output in sorted(self.objects) if output in direct
                 or (target_of(output) in linked and not strong_symbols(self.graph.root / output) & replaced)]
        words = [word for word in words if self.graph.relative(word) not in first]
        # A test may have planted its own copy of a library's function. Then its objects stay in front.
        front = [word for word in words if word.endswith(".o") and "-Wl,--allow-multiple-definition" in words]
        sources = [str(self.graph.root / source) for source in self.sanitizer.sources]
        self._run([compiler, *front, *(str(self.path_of(output)) for output in first), *sources,
                   *(word for word in words if word not in front), *self.sanitizer.flags], program)
        return self.path_of(program)
