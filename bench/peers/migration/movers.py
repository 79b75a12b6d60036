"""What moves a guest from A to B: QEMU as libvirt runs it, in five ways, and DWCP. carry() returns when the guest is on B."""
import json
import re
import subprocess
import time
from contextlib import ExitStack

import own_index
from hosts import Failed, Guest
from migration import released
from phases import phases

QUICK_INDEX = "encoding: {index_per_second: 1GiB}\n"  # only shortens the wait before a run
NO_INDEX = "encoding: {index_per_second: 0B}\n"


class Stopped(Exception):
    """It was not done when its time was up."""


def finish(process, seconds: float, what: str) -> str:
    """Standard output of a process in a host; Stopped when it takes longer, Failed when it fails."""
    try:
        out, err = process.communicate(timeout=seconds)
    except subprocess.TimeoutExpired:
        process.kill()
        process.communicate()
        raise Stopped from None
    if process.returncode != 0:
        raise Failed(f"{what}: status {process.returncode}: {reported_reason(out)}{(err + out).strip()}")
    return out


def reported_reason(output: str) -> str:
    """The reason in dwcp's report, as a line of its own; empty for any other output."""
    try:
        return json.loads(output)["reason"] + "\n"
    except (ValueError, KeyError, TypeError):
        return ""


def copies_disk(guest: Guest) -> bool:
    return bool(guest.disk and not guest.disk.shared)


class Libvirt:
    """virsh migrate, with libvirt's and QEMU's defaults but for `flags`."""

    def __init__(self, name: str, about: str, *flags):
        self.name, self.about, self.flags = name, about, flags

    def missing(self):
        return None

    def ready(self, guest, lab):
        if copies_disk(guest):
            guest.disk.create_empty(lab.b)

    def command(self, guest, lab):
        return ["virsh", "-q", "-c", "qemu:///system", "migrate", guest.name, "--live", "--persistent", "--undefinesource",
                *self.flags, *(["--copy-storage-all"] if copies_disk(guest) else []), lab.b.peer_uri]

    def carry(self, guest, lab, seconds: float):
        command = self.command(guest, lab)
        finish(lab.a.popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True), seconds, "virsh migrate")
        return {}

    def stages(self, lab):
        return None

    def end(self):
        pass


class Dwcp:
    """`dwcp migrate` between two agents of tests/lab/migration: defaults but for names, addresses and folders."""

    def __init__(self, program: str, name="dwcp", about="DWCP", *flags, lanes: int | None = None, direct: bool = False,
                 index: str = "own", settings: str = QUICK_INDEX, padded_to: int = 0):
        self.padded_to, self._padding = padded_to, ExitStack()
        self.index, self.settings = index, settings
        self.program, self.name, self.about, self.flags = program, name, about, flags
        self.lanes, self.direct = lanes, direct
        self._agents, self._prepared = None, {}

    def missing(self):
        words = subprocess.run([self.program, "--help"], capture_output=True, text=True).stdout
        return None if re.search(r"^\s+agent\b", words, re.M) else f"{self.program} has no command 'agent'"

    def ready(self, guest, lab):
        from migration.agents import Agents  # it takes the program from the environment when it is loaded
        self._agents = Agents(lab, self.settings, dict.fromkeys(lab.hosts, self.program),
                              lanes=None if self.lanes is None else dict.fromkeys(lab.hosts, self.lanes))
        for agent in self._agents.of.values():
            agent.direct = self.direct
        self._agents.__enter__()
        if self.index and guest.disk and guest.disk.shared:
            began = time.monotonic()
            source = self._agents[lab.a]
            if self.index == "own":
                self._prepared.setdefault("index_cost", own_index.index_cost(source))
            else:
                source.ask("migrate", guest.name, "--to", lab.b.name, "--dry-run", "--index", "--json", limit=600)
            self._prepared["index_s"] = time.monotonic() - began
            if self.padded_to:
                self._padding.enter_context(own_index.padded(source, self.padded_to))
        self._before = {"source": {}, "destination": {}}
        self._before = self.stages(lab)

    def carry(self, guest, lab, seconds: float):
        flags = [*self.flags, *(["--copy-storage"] if copies_disk(guest) else [])]
        report = json.loads(finish(self._agents[lab.a].begin(guest.name, lab.b, *flags), seconds, "dwcp migrate"))
        if "index_cost" in self._prepared:
            report["source_peak_bytes"] = own_index.peak_memory(self._agents[lab.a])
        return {**report, **self._prepared, "phases": phases(self._agents[lab.a].log(), report)}

    def stages(self, lab):
        """Processor seconds of either side by stage, as the agents count them, since ready()."""
        return {side: {stage: seconds - self._before[side].get(stage, 0)
                       for stage, seconds in self._agents[host].status()["processor_time_s"].items()}
                for side, host in (("source", lab.a), ("destination", lab.b))}

    def end(self):
        """Agents that do not end by themselves are ended: the figures are taken already."""
        for agent in self._agents.of.values() if self._agents else ():
            try:
                agent.stop()
            except Failed:
                agent.kill()
        self._agents = None
        self._padding.close()


class Released(Dwcp):
    """The latest release, built from this repository's history, with the index that it needs to be asked for."""

    def __init__(self) -> None:
        super().__init__("", "released", "DWCP released", index="requested", settings="")

    def missing(self) -> str | None:
        self.program = str(released.program(commit=released.BEFORE_OWN_INDEX))
        return super().missing()


def movers(program: str, plain_text: bool = False, lanes: int | None = None, direct: bool = False):
    tls = () if plain_text else ("--tls",)
    parallel = (*tls, "--parallel", "--parallel-connections", "8")
    return [
        Libvirt("precopy", "QEMU default", *tls),
        Libvirt("multifd", "multifd ×8", *parallel),
        Libvirt("zstd", "multifd ×8 + zstd", *parallel, "--compressed", "--comp-methods", "zstd"),
        Libvirt("xbzrle", "XBZRLE", *tls, "--compressed", "--comp-methods", "xbzrle", "--comp-xbzrle-cache", str(256 << 20)),
        Libvirt("postcopy", "post-copy", *tls, "--postcopy", "--postcopy-after-precopy"),
        Dwcp(program, lanes=lanes, direct=direct),
        Dwcp(program, "encoded", "DWCP --encode", "--encode", lanes=lanes),
        Dwcp(program, "carried", "DWCP --carry", "--carry", lanes=lanes),
        Dwcp(program, "requested", "DWCP --index", lanes=lanes, index="requested", settings=NO_INDEX),
        Released(),
        Dwcp(program, "index-20g", "DWCP, 20 GB index", lanes=lanes, padded_to=20 * 10**9),
        Dwcp(program, "index-1t", "DWCP, 1 TB index", lanes=lanes, padded_to=10**12),
        Dwcp(program, "unindexed", "DWCP, no index", lanes=lanes, index="", settings=NO_INDEX),
        Dwcp(program, "no-lookups", "DWCP, no lookups", lanes=lanes, index="", settings="encoding: {disk_lookups: false}\n"),
    ]
