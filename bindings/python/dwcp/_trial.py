"""A cluster on this machine, for a look and for tests."""

from __future__ import annotations

import json
import os
import subprocess
import weakref
from collections.abc import Sequence
from typing import Any

from . import _process
from ._cluster import Cluster, connect
from ._program import find_program
from .errors import RunFailed


class TrialCluster(Cluster):
    """A cluster on this machine that ends with `close()`, with the `with` block, or with this program.

    Its guests are modelled; agents, certificates and the traffic between them are real.
    """

    def __init__(self, process: subprocess.Popen[str], where: dict[str, Any], connected: Cluster) -> None:
        super().__init__(connected._agents, connected.data, connected._ahead_s)
        self.where = where
        """Its directory, the `endpoint` and `socket` of each host, and the files of a user certificate, as `dwcp try --json` prints
        them: `dwcp.connect(cluster.where["hosts"][1]["endpoint"], **cluster.where["admin"])`."""
        self._end = weakref.finalize(self, _end, process)

    def close(self) -> None:
        """Stops the cluster and all its guests."""
        super().close()
        self._end()


def _end(process: subprocess.Popen[str]) -> None:
    _process.end(process)
    if process.stdout is not None:
        process.stdout.close()


def try_cluster(
    *, hosts: int = 4, guests: int = 3, memory: str | None = None, link: str | None = None, options: Sequence[str] = (),
    program: str | os.PathLike[str] | None = None,
) -> TrialCluster:
    """A cluster on this machine, by the program `dwcp try`: `with dwcp.try_cluster() as cluster`.

    :param hosts: number of hosts, each with an agent of its own.
    :param guests: guests per host.
    :param memory: memory per guest, such as "64MiB". Different ones by default.
    :param link: between any two hosts, as RATE,DELAY[,LOSS]: "100Mbit/s,40ms,0.1%". As fast as this machine by default.
    :param options: further options from `dwcp try --help`.
    :param program: looked for as :func:`dwcp.simulate` does by default.

    Raises RunFailed when it does not start.
    """
    command = [os.fspath(find_program(program)), "try", "--hosts", str(hosts), "--guests", str(guests), "--json"]
    for name, value in (("--memory", memory), ("--link", link)):
        command += [] if value is None else [name, value]
    command += options
    # A notebook's stop button interrupts all processes of its session; this one is to live on.
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, start_new_session=True)
    try:
        assert process.stdout is not None
        said = process.stdout.readline()
        if not said:
            raise RunFailed(_process.quoted(command), process.wait(), "see standard error")
        where = json.loads(said)
        return TrialCluster(process, where, connect(where["hosts"][0]["endpoint"], **where["admin"]))
    except BaseException:
        _end(process)
        raise
