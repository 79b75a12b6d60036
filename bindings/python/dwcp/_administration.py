"""High availability, membership, certificates and backups of a live cluster."""

from __future__ import annotations

import urllib.parse
from collections.abc import Callable, Mapping
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ._records import SloReport

_LISTS = ("revoked_serials", "revoked_names", "rules", "protected", "replicated")
_BATCH = 10  # items in one request, whose size is limited


def _period_query(since: datetime | str | None, until: datetime | str | None, **more: Any) -> str:
    values = {key: value.astimezone(timezone.utc).isoformat() if isinstance(value, datetime) else value
              for key, value in {"from": since, "to": until, **more}.items() if value is not None}
    return "?" + urllib.parse.urlencode(values, quote_via=urllib.parse.quote) if values else ""


class Administration:
    """:attr:`Cluster.admin`. Each method returns the agent's JSON response. Most need the role "admin"."""

    def __init__(self, ask: Callable[[str, str, Mapping[str, Any] | None], Any]) -> None:
        self._ask = ask

    def _request(self, method: str, *path: str, body: Mapping[str, Any] | None = None,
                 query: str = "") -> dict[str, Any]:
        return dict(
            self._ask(method, "/v1/" + "/".join(urllib.parse.quote(step, safe="") for step in path) + query, body))

    def health(self) -> dict[str, Any]:
        """As `dwcp doctor`: `healthy`, and `findings` with a remedy for each."""
        return self._request("GET", "health")

    def slo(self, guest: str | None = None, *, since: datetime | str | None = None, until: datetime | str | None = None,
            objective: float | None = None, timeline: bool = False) -> SloReport:
        """As `dwcp slo`: the `total`, `guests` and `incidents`. Times as text are RFC 3339."""
        return SloReport(self._request("GET", "slo", query=_period_query(
            since, until, guest=guest, objective=objective, timeline="true" if timeline else None)))

    def evidence(self, directory: str | Path, *, since: datetime | str | None = None,
                 until: datetime | str | None = None) -> dict[str, Any]:
        """As `dwcp evidence`: saves a bundle in a new directory, and returns its `signer`, `findings` and `gaps`."""
        bundle = self._request("GET", "evidence", query=_period_query(since, until))
        Path(directory).mkdir(mode=0o700, parents=True)
        for file in bundle.pop("files"):
            Path(directory, Path(file["name"]).name).write_bytes(file["content"].encode())
        return bundle

    def edges(self) -> dict[str, Any]:
        """As `dwcp cluster edges`: the edge `hosts`, or on an edge host its `gateways`."""
        return self._request("GET", "edge")

    def cpu_baseline(self) -> dict[str, Any]:
        """The best CPU `model` that all `hosts` can run, its `definition`, and the hosts that are `missing`."""
        return self._request("GET", "cpu-baseline")

    def protect(self, guest: str, *, off: bool = False) -> dict[str, Any]:
        """Enables or disables failover for a guest."""
        return self._request("DELETE" if off else "POST", "guests", guest, "protection")

    def hold_host(self, host: str, reason: str = "") -> dict[str, Any]:
        """Puts a host in maintenance mode without draining it, until :meth:`Cluster.release`."""
        return self._request("POST", "hosts", host, "close", query="?reason=" + urllib.parse.quote(reason))

    def confirm_lost(self, host: str) -> dict[str, Any]:
        """Confirms that a host is powered off. Its protected guests start elsewhere."""
        return self._request("POST", "hosts", host, "lost")

    def remove_host(self, host: str) -> dict[str, Any]:
        """Removes a host that is permanently powered off, and revokes its certificates."""
        return self._request("POST", "hosts", host, "remove")

    def pki(self) -> dict[str, Any]:
        """The revocations, and the progress of a CA rotation."""
        return self._request("GET", "pki")

    def revoke(self, name: str | None = None, *, serial: str | None = None) -> dict[str, Any]:
        """Revokes all current certificates of a user or host, or one by its serial number."""
        body = {key: value for key, value in {"name": name, "serial": serial}.items() if value is not None}
        return self._request("POST", "pki", "revocations", body=body)

    def rotate_ca(self, *, finish: bool = False) -> dict[str, Any]:
        """Starts or finishes a CA rotation without waiting. :meth:`pki` shows the progress."""
        return self._request("POST", "pki", "rotation", *(["finish"] if finish else []))

    def backup(self) -> dict[str, Any]:
        """Rules, protected and replicated guests, and revocations. As JSON, a file for `dwcp cluster restore`."""
        return self._request("GET", "backup")

    def restore(self, backup: Mapping[str, Any], *, dry_run: bool = False) -> dict[str, Any]:
        """Adds what the cluster lacks of a backup, and returns the lists `restored` and `skipped`."""
        backup = {**backup, "protected": [{**guest, "definition": ""} for guest in backup["protected"]]}
        backup = {"replicated": [], **backup}  # format 1 lacks it
        result: dict[str, Any] = {"restored": [], "skipped": []}
        for start in range(0, max(1, *(len(backup[name]) for name in _LISTS)), _BATCH):
            batch = {**backup, **{name: backup[name][start:start + _BATCH] for name in _LISTS}}
            part = self._request("POST", "restore", body=batch, query="?dry_run" if dry_run else "")
            result = {name: lines + part[name] for name, lines in result.items()}
        return result
