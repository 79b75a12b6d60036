"""virsh for one host. Its shells stay open, because starting one costs more than most commands."""
import contextlib
import os
import select
import subprocess
import time
from typing import NamedTuple

from hosts.host import Host, Process

END = "end-of-answer"
PROMPT = "virsh # "
LIMIT_S = 60.0  # libvirt refuses a command after it has waited 30 s for the guest's job lock


class Answer(NamedTuple):
    text: str
    timed_out: bool = False

    @property
    def ok(self) -> bool:
        return not self.timed_out and not any(line.startswith("error:") for line in self.text.splitlines())

    @property
    def no_such_guest(self) -> bool:
        return "failed to get domain" in self.text or "Domain not found" in self.text


class Virsh:
    """Thread-safe. A command never waits for another one's shell."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._idle: list[Process] = []

    def __call__(self, command: str, limit: float = LIMIT_S) -> Answer:
        try:
            shell = self._idle.pop()
        except IndexError:
            shell = self._host.popen(["virsh", "-q", "-c", "qemu:///system"], stdin=subprocess.PIPE, bufsize=0,
                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                     env={**os.environ, "TERM": "dumb", "COLUMNS": "1000", "LC_ALL": "C",
                                          "XDG_CACHE_HOME": "/run"})
        # virsh says "failed to get domain" whatever the cause, so the second command proves the connection.
        answer = self._ask(shell, f"{command}; hostname; echo {END}", limit)
        body, connected, _ = answer.text.rpartition(self._host.hostname)
        if connected and not answer.timed_out and "econnect" not in body and "isconnect" not in body:
            self._idle.append(shell)
            return Answer(body.strip())
        shell.kill()
        shell.communicate()
        reason = f"no answer within {limit:g} s" if answer.timed_out else "no connection to libvirtd"
        return Answer(f"error: {reason}", answer.timed_out)

    def drop_shells(self) -> None:
        """For a restart of libvirtd."""
        with contextlib.suppress(IndexError):
            while shell := self._idle.pop():
                shell.kill()
                shell.communicate()

    @staticmethod
    def _ask(shell: Process, line: str, limit: float) -> Answer:
        assert shell.stdin and shell.stdout
        deadline, received = time.monotonic() + limit, b""
        with contextlib.suppress(BrokenPipeError):
            shell.stdin.write(f"{line}\n".encode())
        while True:
            text = received.decode(errors="replace").replace(line, "").replace(PROMPT, "")
            if f"\n{END}" in text:
                return Answer(text)
            if not select.select([shell.stdout], [], [], max(0, deadline - time.monotonic()))[0]:
                return Answer(text, timed_out=True)
            if not (data := os.read(shell.stdout.fileno(), 1 << 16)):
                return Answer("")
            received += data
