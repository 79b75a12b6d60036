"""Host profiles from past migrations."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from . import _process
from ._cluster import Cluster
from ._program import find_program
from .errors import RunFailed


class Calibration(NamedTuple):
    """The result of :func:`calibrate`."""

    profile: dict[str, Any]
    """For ``scenario.topology(host_profile=...)``."""
    errors: dict[str, float]
    """Median relative errors of ``total_time`` and ``downtime`` on the held-out migrations."""
    default_errors: dict[str, float]
    """The same errors without the profile."""
    fitted_on: int
    """The number of migrations that the fit used."""
    held_out: list[dict[str, Any]]
    """Measured and simulated times of the other migrations."""
    notes: list[str]
    """What was assumed or skipped."""
    yaml: str
    """The profile as a file for a scenario's ``include``."""


def calibrate(
    *sources: Cluster | Mapping[str, Any] | str | os.PathLike[str],
    hosts: Sequence[str] = (),
    last: int | None = None,
    cores: int | None = None,
    port_rate: str | None = None,
    jobs: int | None = None,
    program: str | os.PathLike[str] | None = None,
) -> Calibration:
    """Runs `dwcp calibrate` on connected clusters, their snapshots, migration reports or JSON files.

    The options are those of the command. Raises RunFailed for rejected input and for too few usable migrations.
    """
    if not sources:
        raise TypeError("calibrate() needs a source, such as dwcp.connect() or a file")
    command = [os.fspath(find_program(program)), "calibrate", "--json"]
    command += [f"--host={host}" for host in ([hosts] if isinstance(hosts, str) else hosts)]
    options = {"last": last, "cores": cores, "port-rate": port_rate, "jobs": jobs}
    command += [f"--{name}={value}" for name, value in options.items() if value is not None]
    with tempfile.TemporaryDirectory(prefix="dwcp-history-") as directory:
        for number, source in enumerate(sources, 1):
            if isinstance(source, (Cluster, Mapping)):
                file = Path(directory) / f"source-{number}.json"
                file.write_text(
                    json.dumps(source.snapshot() if isinstance(source, Cluster) else dict(source)), encoding="utf-8"
                )
                source = file
            command.append(os.path.abspath(source))
        done = _process.run(command, keep_output=True)
    if done.status != 0:
        raise RunFailed(_process.quoted(command), done.status, done.said)
    result = json.loads(done.output)
    return Calibration(*(result[name] for name in Calibration._fields))
