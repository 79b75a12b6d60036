"""Expected text that DWCP_UPDATE_SNAPSHOTS=1 rewrites (README.md). snapshot.hpp has the same format for C++."""
import inspect
import os
import re
import sys
from pathlib import Path

HINT = "if the change is intended, run ./dwcp test --update-snapshots and review the difference"


def is_updating():
    return os.environ.get("DWCP_UPDATE_SNAPSHOTS") == "1"


def read(file):
    return file.read_bytes().decode() if file.exists() else ""


def parse(text):
    """Returns the snapshots of each test, in order."""
    snapshots, parts = {}, re.split(r"^=== (.*)\n", text, flags=re.M)
    for test, body in zip(parts[1::2], parts[2::2]):
        snapshots.setdefault(test, []).append(re.sub(r"^\\", "", body.removesuffix("\n"), flags=re.M))
    return snapshots


def render(snapshots):
    escape = re.compile(r"^(?==== |\\)", re.M)
    return "".join(f"=== {test}\n" + escape.sub(r"\\", text) + "\n"
                   for test in sorted(snapshots) for text in snapshots[test])


def expect_snapshot_file(case, file, text):
    """For a test whose whole output is one file."""
    if is_updating():
        file.write_bytes(text.encode())
    case.maxDiff = None
    case.assertEqual(read(file), text, f"{file}: {HINT}")


def expect_snapshot(case, text):
    """Compares `text` with the test's next snapshot in snapshots/FILE.txt, beside the test's file."""
    if not hasattr(case, "snapshots_taken"):
        case.snapshots_taken = []
        case.addCleanup(finish, case)
    case.snapshots_taken.append(text)


def finish(case):
    source = Path(inspect.getfile(type(case)))
    file, name = source.parent / "snapshots" / f"{source.stem}.txt", case.id().split(".", 1)[1]
    snapshots = parse(read(file))
    if is_updating():
        module = sys.modules[type(case).__module__]
        snapshots = {test: texts for test, texts in snapshots.items()
                     if hasattr(getattr(module, test.partition(".")[0], None), test.partition(".")[2])}
        snapshots[name] = case.snapshots_taken
        file.parent.mkdir(exist_ok=True)
        file.write_bytes(render(snapshots).encode())
    case.maxDiff = None
    case.assertEqual(render({name: snapshots.get(name, [])}), render({name: case.snapshots_taken}), f"{file}: {HINT}")
