"""What all actions share: hosts, guests, the record of faults, the log, and bounded waits."""
import json
import math
import socket
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from typing import Any, NamedTuple, TypeVar

from hosts import Lab

from .guests import Guest
from .virsh import Answer, Virsh

T = TypeVar("T")
WAIT_S = 60.0  # for libvirt and the guest to show what a finished command has done
RECOVERY_S = 180.0  # the same after a fault: a prepared destination may wait two minutes for a decision
COMMAND_S = 300.0
AGENT, LIBVIRTD, LINK = "agent", "libvirtd", "link"


class Violation(Exception):
    """The judge's finding."""


class Aborted(Exception):
    """Another thread has found a violation."""


class Result(NamedTuple):
    status: int
    out: str
    summary: str


@dataclass
class Fault:
    kind: str
    host: str
    began: float
    ended: float = math.inf


class World:
    def __init__(self, lab: Lab, agents: Iterable[Any], guests: list[Guest]) -> None:
        self.lab, self.guests = lab, guests
        self.hosts = sorted(lab.hosts)
        self.agents = {agent.host.name: agent for agent in agents}
        self.virsh = {name: Virsh(host) for name, host in lab.hosts.items()}
        self.mutex = threading.RLock()  # guards claims, routes, `closed`, `holds` and `counts`
        self.closed: set[str] = set()  # hosts that a plan is draining
        self.holds: Counter[str] = Counter()
        self.counts: Counter[str] = Counter()
        self.faults: list[Fault] = []
        self.schedule: list[str] = []
        self.failure = ""
        self.failed, self.ending = threading.Event(), threading.Event()
        self.began = time.monotonic()
        self._log = (lab.folder / "stress.log").open("w", buffering=1)

    def log(self, text: str, scheduled: bool = False) -> None:
        clock = time.strftime("%H:%M:%S", time.gmtime())
        line = f"{time.monotonic() - self.began:7.2f} {clock} {threading.current_thread().name:10} {text}"
        with self.mutex:
            self._log.write(line + "\n")
            if scheduled and not self.failure:
                self.schedule.append(line)

    def count(self, what: str) -> None:
        with self.mutex:
            self.counts[what] += 1

    def fail(self, reason: str) -> None:
        with self.mutex:
            if not self.failure:
                self.log(f"FAILED: {reason}")
                self.failure = reason
        self.failed.set()
        self.ending.set()

    def touched(self, since: float, hosts: Collection[str]) -> bool:
        """Whether a fault has affected these hosts. Every agent votes, so the loss of one affects all hosts."""
        return any(fault.ended >= since and (fault.kind != LIBVIRTD or fault.host in hosts) for fault in self.faults)

    def lacks_an_agent(self) -> bool:
        """When it returns, it may resume a plan or staged migration, or receive a request, that no status shows."""
        return any(fault.kind != LIBVIRTD and fault.ended == math.inf for fault in self.faults)

    def was_down(self, kind: str, host: str, since: float) -> bool:
        return any((fault.kind, fault.host) == (kind, host) and fault.ended >= since for fault in self.faults)

    def sleep(self, seconds: float) -> None:
        if self.failed.wait(seconds):
            raise Aborted

    def wait(self, condition: Callable[[], T | None], complaint: Callable[[], str], limit: float = 0.0,
             step: float = 0.1) -> T:
        """Returns the condition's first true value. Time during a fault does not count towards the limit."""
        began = time.monotonic()
        while not (value := condition()):
            now = time.monotonic()
            in_faults = sum(max(0.0, min(fault.ended, now) - max(fault.began, began)) for fault in self.faults)
            allowed = limit or (RECOVERY_S if self.touched(began - WAIT_S, self.hosts) else WAIT_S)
            if now - began - in_faults > allowed:
                raise Violation(f"{complaint()}, after {now - began:.0f} s")
            self.sleep(step if now - began < 5 else max(step, 0.5))
        return value

    def operate(self, host: str, command: str) -> Answer:
        """An operator's virsh command. libvirt may refuse it, but must answer."""
        answer = self.virsh[host](command)
        self.log(f"{host}$ virsh {command}: {' '.join(answer.text.split()) or 'ok'}")
        if answer.timed_out:
            raise Violation(f"libvirtd of {host} does not answer `virsh {command}`")
        return answer

    def status(self, host: str) -> dict[str, Any] | None:
        """As `dwcp status --json`, without the cost of a process. None if the agent does not answer."""
        try:
            with socket.socket(socket.AF_UNIX) as control:
                control.settimeout(WAIT_S)
                control.connect(str(self.lab[host].path("/run/dwcp/control.sock")))
                control.sendall(b'{"dwcp": 1, "id": 1, "do": "status"}\n')
                with control.makefile() as answers:
                    return dict(json.loads(answers.readline())["status"])
        except (OSError, ValueError, KeyError):
            return None

    def dwcp(self, host: str, *arguments: str) -> Result:
        """Runs a command, which must end."""
        line = f"{host}$ dwcp {' '.join(arguments)}"
        self.log(line)
        process, output = self.agents[host].command(*arguments), list[str]()

        def ended() -> bool:
            try:
                output.extend(process.communicate(timeout=1))
            except subprocess.TimeoutExpired:
                return False
            return True
        self.wait(ended, lambda: f"`{line}` has not ended", COMMAND_S, step=0)
        summary = f"{line}: exit {process.returncode}: {' '.join(''.join(output).split())}"
        self.log(summary)
        return Result(process.returncode, output[0], summary[:1500])

    def insist(self, host: str, *arguments: str, done: Collection[int] = (0,),
               is_moot: Callable[[], bool] = lambda: False) -> None:
        """Repeats a command that fails while faults affect the cluster, until it succeeds or has become moot."""
        def succeeded() -> bool:
            began = time.monotonic()
            result = self.dwcp(host, *arguments)
            if is_moot():
                return True
            if result.status not in done and not self.touched(began, self.hosts):
                raise Violation(f"a command failed without a fault: {result.summary}")
            return result.status in done
        self.wait(succeeded, lambda: f"`dwcp {' '.join(arguments)}` keeps failing on {host}", step=1)
