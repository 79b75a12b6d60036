"""Durations as seconds, as timedelta, or as the command line spells them."""

from __future__ import annotations

import re
from collections.abc import Mapping
from datetime import timedelta
from typing import Any

Seconds = float | str | timedelta

_UNITS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1.0, "min": 60.0, "h": 3600.0, "d": 86400.0, "w": 604800.0}
_PART = re.compile(rf"(\d+(?:\.\d*)?|\.\d+) *({'|'.join(_UNITS)}) *")


def in_seconds(value: Seconds, name: str = "timeout") -> float:
    """Raises ValueError, with `name`, for text that is not like "300ms" or "1h30min"."""
    if isinstance(value, timedelta):
        return value.total_seconds()
    if not isinstance(value, str):
        return value
    if not value or _PART.sub("", value):
        raise ValueError(f"{name}={value!r}; expected seconds, or a duration in {', '.join(_UNITS)}, such as '5min'")
    return sum(float(number) * _UNITS[unit] for number, unit in _PART.findall(value))


def with_seconds(fields: Mapping[str, Any]) -> dict[str, Any]:
    """The fields of a request, with numbers in those whose names end in `_s`."""
    return {name: with_seconds(value) if isinstance(value, Mapping)
            else in_seconds(value, name) if name.endswith("_s") and isinstance(value, (str, timedelta)) else value
            for name, value in fields.items()}
