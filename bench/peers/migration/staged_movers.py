"""Movers that copy the guest beforehand, so that carry() times only what follows the order."""
import json
import subprocess
import time
from typing import Any

from hosts import Failed, Guest, Lab, wait_until
from movers import Dwcp, Libvirt, finish
from processors import GUEST, Processors

HOLD_S = 10  # between the end of the first pass and the order


def hold(lab: Lab, began: float, sent_before: int) -> dict[str, float]:
    """Waits after a first pass. Returns the cost of that pass, and of the wait per second."""
    staging_s, before = time.monotonic() - began, lab.a.bytes_sent()
    with Processors(lab.a) as source, Processors(lab.b) as destination:
        time.sleep(HOLD_S)
    cpu_s = source.total + destination.total - source.by_program.get(GUEST, 0.0)
    return {"staging_s": staging_s, "staging_bytes": before - sent_before,
            "hold_bytes_per_s": (lab.a.bytes_sent() - before) / HOLD_S, "hold_cpus": cpu_s / HOLD_S}


class Staged(Dwcp):
    _agents: Any

    def ready(self, guest: Guest, lab: Lab) -> None:
        super().ready(guest, lab)
        began, before = time.monotonic(), lab.a.bytes_sent()
        finish(self._agents[lab.a].begin(guest.name, lab.b, "--stage"), 1200, "dwcp migrate --stage")
        self._prepared = hold(lab, began, before)

    def carry(self, guest: Guest, lab: Lab, seconds: float) -> dict[str, Any]:
        command = self._agents[lab.a].command("switchover", guest.name, "--json")
        return {**json.loads(finish(command, seconds, "dwcp switchover")), **self._prepared}


class Iterating(Libvirt):
    """QEMU iterates under a downtime limit of 1 ms, and the order raises that to its default."""

    def ready(self, guest: Guest, lab: Lab) -> None:
        began, before = time.monotonic(), lab.a.bytes_sent()
        lab.a.virsh("migrate-setmaxdowntime", guest.name, "1", check=False)
        self._process = lab.a.popen(self.command(guest, lab), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

        def iteration() -> int:
            lines = lab.a.virsh("domjobinfo", guest.name, check=False).splitlines()
            return next((int(line.split()[-1]) for line in lines if line.startswith("Iteration:")), 0)

        wait_until(lambda: iteration() > 0 or self._process.poll() is not None, 60, "the migration", step=0.05)
        lab.a.virsh("migrate-setmaxdowntime", guest.name, "1", check=False)
        wait_until(lambda: iteration() > 1 or self._process.poll() is not None, 1200, "the first pass", step=0.2)
        self._prepared = hold(lab, began, before)
        if self._process.poll() is not None:
            raise Failed("QEMU switched over before the order")

    def carry(self, guest: Guest, lab: Lab, seconds: float) -> dict[str, Any]:
        lab.a.virsh("migrate-setmaxdowntime", guest.name, "300", check=False)
        finish(self._process, seconds, "virsh migrate")
        return self._prepared


def staged_movers(program: str, peers: list[Any]) -> list[Any]:
    best = next(peer for peer in peers if peer.name == "zstd")
    return [Iterating("iterating", "multifd + zstd, held", *best.flags), Staged(program, "staged", "DWCP --stage")]
