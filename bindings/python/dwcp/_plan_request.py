"""The body of a request for a plan."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

_PLAN_OPTIONS = ("to", "first", "at_once", "at_once_per_host", "minimize_cost")
_LISTS = ("to", "first", "copy_disks", "keep_disks", "map")


def evacuation(host: str | Iterable[str] | None, rack: str | None, site: str | None) -> dict[str, Any]:
    named: dict[str, Any] = {"evacuate_rack": rack, "evacuate_site": site}
    if host is None or isinstance(host, str):
        named["evacuate"] = host
    else:
        named["evacuate_hosts"] = list(host)
    wanted = {key: value for key, value in named.items() if value is not None}
    if len(wanted) != 1:
        raise TypeError("evacuate() takes one of a host, rack=... and site=...")
    return wanted


def rebalancing(consolidate: bool) -> dict[str, Any]:
    """Older agents reject `consolidate`, so it is sent only when set."""
    return {"rebalance": True, "consolidate": consolidate} if consolidate else {"rebalance": True}


def plan_options(options: Mapping[str, Any]) -> dict[str, Any]:
    """Separates the plan's options from those of its migrations. The agent validates both."""
    body: dict[str, Any] = {}
    for key, value in options.items():
        if value is None:
            continue
        if key in _LISTS:
            value = [value] if isinstance(value, str) else list(value)
        (body if key in _PLAN_OPTIONS else body.setdefault("migration", {}))[key] = value
    return body
