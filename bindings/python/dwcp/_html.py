"""Results in notebooks: the verdict first, then a small table. Every text is escaped."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ._printable import escape

ROWS_MAX = 20
# Told apart by their sign and word as well as by the colour.
_VERDICTS = {"passed": ("✓", "#007a5a"), "failed": ("✗", "#b33c00"), "aborted": ("◼", "#6b4f9e")}


def verdict(name: str) -> str:
    """The verdict with its sign."""
    sign, colour = _VERDICTS.get(name, ("?", "#555555"))
    return f'<b style="color:{colour}">{sign} {escape(name)}</b>'


def seconds(value: float) -> str:
    """Such as "1.44 s", "137 ms" or "3:17 min"."""
    if value >= 119.5:
        parts, name = (round(value), "min") if round(value / 60) < 120 else (round(value / 60), "h")
        return f"{parts // 60}:{parts % 60:02} {name}" if parts % 60 else f"{parts // 60} {name}"
    for unit, scale in (("s", 1.0), ("ms", 1e3), ("µs", 1e6)):
        if abs(value) * scale >= 1 or unit == "µs":
            return f"{value * scale:.3g} {unit}" if abs(value) * scale < 1000 else f"{value * scale:.0f} {unit}"
    return f"{value} s"


def size(value: float) -> str:
    """Such as "51.3 MiB"."""
    for unit in ("B", "KiB", "MiB", "GiB"):
        if abs(value) < 1000:
            return f"{value:.3g} {unit}"
        value /= 1024
    return f"{value:.3g} TiB"


def rate(value: float) -> str:
    """Such as "438 Mbit/s"."""
    for unit in ("bit/s", "kbit/s", "Mbit/s"):
        if abs(value) < 1000:
            return f"{value:.3g} {unit}"
        value /= 1000
    return f"{value:.3g} Gbit/s"


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """A table of texts that are HTML already."""
    lines = ["<table><thead><tr>", *(f"<th>{escape(cell)}</th>" for cell in head), "</tr></thead><tbody>"]
    for row in rows:
        lines += ["<tr>", *(f'<td style="text-align:left">{cell}</td>' for cell in row), "</tr>"]
    return "".join([*lines, "</tbody></table>"])


def left_out(count: int) -> str:
    return f"<p><small>and {count - ROWS_MAX} more</small></p>" if count > ROWS_MAX else ""
