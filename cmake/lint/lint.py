"""Lint every C++, shell, Python, Go and Rust file that cmake/lint/exempt.txt does not list."""

from __future__ import annotations

import argparse
import contextlib
import hashlib
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXEMPT = ROOT / "cmake/lint/exempt.txt"
FORWARDING = Path("cmake/forwarding")  # the released paths of headers that have moved
PYTHON_CONFIG = Path("cmake/lint/python.cfg")
BASE_COMMIT = "cc020838"
PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "dwcp/lint"
STAMPS_MAX = 2000
SUFFIXES = {".cpp": "c++", ".hpp": "c++", ".sh": "shell", ".bash": "shell", ".py": "python", ".pyi": "python",
            ".go": "go", ".rs": "rust"}


def git(*arguments: str) -> list[str]:
    """Return the NUL-separated fields that git prints."""
    return subprocess.check_output(["git", *arguments], text=True).split("\0")[:-1]


def project_files() -> list[Path]:
    """List all files that are not ignored. An empty repository makes this work in a source archive too."""
    with tempfile.TemporaryDirectory() as empty:
        git("init", "--quiet", "--bare", empty)
        names = git(f"--git-dir={empty}", "--work-tree=.", "ls-files", "-z", "--others", "--exclude-standard")
    return [path for path in map(Path, names) if path.is_file()]


def language(path: Path) -> str | None:
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        shebang = re.match(rb"#!.*\b(python3?|bash|sh)\b", file.readline(200))
    if not shebang:
        return None
    return "python" if shebang[1].startswith(b"python") else "shell"


def record_moves(base: str) -> None:
    """Exempt the new paths of exempt files that have moved since `base`, and drop paths that no longer exist."""
    lines = EXEMPT.read_text().splitlines()
    comments = [line for line in lines if line.startswith("#")]
    exempt = set(lines) - set(comments)
    fields = git("diff", "-z", "--name-status", "--find-copies=40%", "-l0", "--diff-filter=RC", base, "--")
    for old, new in zip(fields[1::3], fields[2::3]):
        # Git reports a move that leaves a forwarding header as a copy. A real copy is a new file.
        moved = not Path(old).exists() or 2 * Path(old).stat().st_size < Path(new).stat().st_size
        if moved and old in exempt and new not in exempt:
            print(f"{old} -> {new}")
            exempt.add(new)
    EXEMPT.write_text("\n".join(comments + sorted(name for name in exempt if Path(name).is_file())) + "\n")


def check(tool: list[str], *arguments: str | Path) -> str:
    """Run a tool and return its findings, or an empty string if it passes. A missing tool is a finding."""
    try:
        result = subprocess.run([*tool, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    except FileNotFoundError:
        return f"{tool[0]} is not installed\n"
    failed = result.returncode or (tool[0] == "gofmt" and result.stdout)  # gofmt exits with 0 despite a difference
    return f"{tool[0]} failed:\n{result.stdout}" if failed else ""


def compiler_flags(files: list[Path]) -> list[str]:
    """Return flags that parse any source without a configured build. Paths that CMake defines get a placeholder."""
    scripts = [path for path in files if path.name == "CMakeLists.txt" or path.suffix == ".cmake"]
    macros = {name for path in scripts for name in re.findall(r'\b(DWCP_\w+)="', path.read_text())}
    return ["-std=c++23", "-w", f"-I{ROOT}", f"-I{ROOT / FORWARDING}", f"-isystem{ROOT}/build/deps/usr/include",
            f"-isystem{sysconfig.get_path('include')}", "-DBOOST_ASIO_SEPARATE_COMPILATION",
            "-DBOOST_ASIO_NO_DEPRECATED", *(f'-D{name}="{name}"' for name in sorted(macros))]


def clang_tidy(files: list[Path], flags: list[str]) -> str:
    """Check the files as one translation unit, because third-party headers take nearly all of the time."""
    paths = [str(ROOT / path) for path in files]
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as unit:
        unit.writelines(f'#include "{path}"  // NOLINT\n' for path in paths)
        unit.flush()
        findings = check(["clang-tidy-22", "--quiet", "--config-file=.clang-tidy"],
                         f"--header-filter=^({'|'.join(map(re.escape, paths))})$", unit.name, "--", *flags)
    # Sources that are compiled apart may define the same name.
    if len(files) > 1 and "[clang-diagnostic-error]" in findings:
        return clang_tidy(files[:len(files) // 2], flags) + clang_tidy(files[len(files) // 2:], flags)
    return findings


def with_includes(files: list[Path]) -> list[Path]:
    """Return the files and the project's headers that they include, directly or not."""
    found = dict.fromkeys(files)
    queue = list(found)
    for path in queue:
        for name in re.findall(r'^#include "(.+)"', path.read_text(errors="replace"), re.MULTILINE):
            for header in (Path(name), path.parent / name, FORWARDING / name):
                if header not in found and header.is_file():
                    found[header] = None
                    queue.append(header)
    return queue


def cached(program: str, arguments: object, inputs: list[Path], run: Callable[[], str]) -> str:
    """Skip a check that has passed with the same inputs, rules and tool, in any checkout."""
    tool = shutil.which(program)
    key = hashlib.sha256(repr((program, arguments, tool and os.stat(tool).st_mtime_ns)).encode())
    for path in (Path(__file__), *inputs):
        key.update(hashlib.sha256(path.read_bytes()).digest())
    stamp = PASSED / key.hexdigest()
    findings = "" if stamp.exists() else run()
    if not findings:
        with contextlib.suppress(OSError):  # without a cache, the check runs again next time
            PASSED.mkdir(parents=True, exist_ok=True)
            stamp.touch()
            for old in sorted(PASSED.iterdir(), key=os.path.getmtime)[:-STAMPS_MAX]:
                old.unlink()
    return findings


def cached_clang_tidy(files: list[Path], flags: list[str]) -> str:
    return cached("clang-tidy-22", (files, [flag.replace(str(ROOT), "") for flag in flags]),
                  [Path(".clang-tidy"), *with_includes(files)], lambda: clang_tidy(files, flags))


def lint_unit(path: Path) -> Path:
    """Return the directory whose sources are checked together. Most tests and benches are separate programs."""
    if path.name.startswith("no_"):  # replaces its sibling where a library is missing
        return path
    if path.parts[0] in ("tests", "bench"):
        return path.parent
    return Path(*path.parent.parts[:2 if path.parts[0] == "hypervisor" else 1])


def cached_mypy(files: list[Path]) -> str:
    """Check the files of one directory. They can import their siblings and the module dwcp."""
    importable = sorted({*files[0].parent.glob("*.py*"), *Path("bindings/python").rglob("*.py*")})
    inputs = [PYTHON_CONFIG, *files, *(path for path in importable if path.suffix in SUFFIXES)]
    return cached("mypy", inputs, inputs,
                  lambda: check(["mypy", f"--config-file={PYTHON_CONFIG}", "--scripts-are-modules"], *files))


def grouped(files: list[Path], unit: Callable[[Path], Path]) -> list[list[Path]]:
    groups: dict[Path, list[Path]] = defaultdict(list)
    for path in files:
        groups[unit(path)].append(path)
    return list(groups.values())


def mypy(files: list[Path]) -> str:
    """Check one directory at a time, because scripts in different directories share module names."""
    sources = [path for path in files if path.parts[0] != "tests" and not re.search("^test_|_test$", path.stem)]
    return "".join(map(cached_mypy, grouped(sources, lambda path: path.parent)))


def lint(files: list[Path], flags: list[str]) -> str:
    cpp, shell, python, go, rust = ([path for path in files if language(path) == name]
                                    for name in ("c++", "shell", "python", "go", "rust"))
    tools = [(["clang-format-14", "--style=file:.clang-format", "--dry-run", "-Werror"], cpp),
             (["shellcheck", "--external-sources", "--exclude=SC1091"], shell),
             (["gofmt", "-d"], go),
             (["rustfmt", "--check", "--edition=2021"], [path for path in rust if path.stem != "generated"]),
             (["flake8", f"--config={PYTHON_CONFIG}"], python)]
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        jobs = [pool.submit(check, tool, *paths) for tool, paths in tools if paths]
        jobs.append(pool.submit(mypy, python))
        jobs += [pool.submit(cached_clang_tidy, paths, flags) for paths in grouped(cpp, lint_unit)]
        return "".join(job.result() for job in jobs)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dwcp lint", description=__doc__)
    parser.add_argument("files", nargs="*", type=Path, metavar="FILE", help="lint only these files, even if exempt")
    parser.add_argument("--record-moves", nargs="?", const=BASE_COMMIT, metavar="COMMIT",
                        help="update exempt.txt for staged or committed moves since COMMIT (default: %(const)s)")
    parser.add_argument("--among", nargs="+", metavar="FILE", help="lint those of these files that a full run would")
    options = parser.parse_args()
    for path in options.files:
        if not path.is_file() or not language(path):
            parser.error(f"{path}: expected a C++, shell, Python, Go or Rust file")
    named = [path.resolve() for path in options.files]
    os.chdir(ROOT)
    if options.record_moves:
        record_moves(options.record_moves)
        return 0
    everything = project_files()
    exempt = set(EXEMPT.read_text().splitlines())
    files = [path.relative_to(ROOT) if path.is_relative_to(ROOT) else path for path in named]
    files = files or [path for path in everything if str(path) not in exempt and language(path)]
    if options.among:
        files = [path for path in files if str(path) in options.among]
    if findings := lint(files, compiler_flags(everything)):
        print(f"{findings}lint: failed (if you moved an exempt file, run ./dwcp lint --record-moves)", file=sys.stderr)
        return 1
    print(f"lint: {len(files)} files passed")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except subprocess.CalledProcessError as error:
        sys.exit(f"lint: {' '.join(error.cmd)} failed")
