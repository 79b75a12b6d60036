"""The generated table of docs/guest-support.md, with a column for each stack."""
import re
from pathlib import Path

from hosts import cache

MANUAL = Path(__file__).resolve().parents[3] / "docs/guest-support.md"
STACKS = "Debian 12", "Debian 13", "Debian unstable"
HEADER = f"| Guest | {' | '.join(STACKS)} |\n|---|---|---|---|\n"
TABLE = re.compile(re.escape(HEADER) + r"((?:\|.*\n)*)")


def read():
    rows = (line[2:-2].split(" | ") for line in TABLE.search(MANUAL.read_text())[1].splitlines())
    return {(name, stack): cell for name, *cells in rows for stack, cell in zip(STACKS, cells)}


def update(stack, cells, names):
    with cache.alone("support-table"):
        table = read() | {(name, stack): cell for name, cell in cells.items()}
        rows = (" | ".join([name, *(table.get((name, one), "untested") for one in STACKS)]) for name in names)
        MANUAL.write_text(TABLE.sub(HEADER + "".join(f"| {row} |\n" for row in rows), MANUAL.read_text()))


def differences(stack, cells):
    table = read()
    return [f"{name}: '{cell}', but docs/guest-support.md says '{table.get((name, stack))}'"
            for name, cell in cells.items() if table.get((name, stack)) != cell]
