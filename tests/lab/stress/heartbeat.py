"""What a guest says about itself on its serial port, read from the files of all hosts."""
import re
import threading
from pathlib import Path


class Heartbeat:
    """Counts a guest's heartbeats. `damage` is the first sign of corruption, a restart or a second running copy."""

    def __init__(self, files: dict[str, Path]) -> None:
        self.beats = 0
        self.damage = ""
        self.may_boot = True
        self._files = files
        self._offsets = dict.fromkeys(files, 0)
        self._host = next(iter(files))
        self._lock = threading.Lock()

    def poll(self) -> int:
        """Returns the number of heartbeats. Must be called between any two migrations of the guest."""
        with self._lock:
            # The last host is read last: it has written everything before another host writes anything.
            later = [(host, self._read(host)) for host in self._files if host != self._host]
            for host, data in [(self._host, self._read(self._host)), *later]:
                if data:
                    self._host = host
                    self._parse(data)
            return self.beats

    def progress(self) -> float:
        """How often the guest has checked all of its memory and its disk."""
        raise NotImplementedError

    def _parse(self, data: bytes) -> None:
        raise NotImplementedError

    def _read(self, host: str) -> bytes:
        path = self._files[host]
        if not path.exists() or path.stat().st_size == self._offsets[host]:
            return b""
        with path.open("rb") as file:
            file.seek(self._offsets[host])
            data = file.read()
        self._offsets[host] += len(data)
        return data

    def _report(self, damage: str) -> None:
        self.damage = self.damage or f"{damage}, on host {self._host} after {self.beats} heartbeats"

    def _booted(self) -> None:
        if not self.may_boot:
            self._report("it booted although nobody had started it")
        self.may_boot = False

    def _beat(self, number: int, expected: int) -> None:
        if number != expected:
            self._report(f"heartbeat {number} came instead of {expected}: it runs twice, or has lost state")
        self.beats += 1


class FirmwareHeartbeat(Heartbeat):
    """Of firmware.S."""

    BEATS_PER_LAP = 16
    _next = 0

    def progress(self) -> float:
        return self.poll() / self.BEATS_PER_LAP

    def _parse(self, data: bytes) -> None:
        for byte in data:
            if byte & 0x80:
                self._beat(byte & 0x7f, self._next)
                self._next = (byte + 1) & 0x7f
            elif byte == ord("B"):
                self._booted()
                self._next = 0
            elif byte == ord("R"):
                self.may_boot = True
            elif byte != ord("H"):
                self._report({"M": "its memory is corrupt", "D": "its disk is corrupt"}.get(chr(byte), f"byte {byte}"))


class LinuxHeartbeat(Heartbeat):
    """Of tests/lab/guest, with `pages` of filled memory."""

    ERRORS = ("bad", "lost", "dbad", "dlost", "derrors")

    def __init__(self, files: dict[str, Path], pages: int) -> None:
        super().__init__(files)
        self._pages = pages
        self._rest = b""
        self._last: int | None = None
        self._laps = 0.0

    def progress(self) -> float:
        self.poll()
        return self._laps

    def _parse(self, data: bytes) -> None:
        *lines, self._rest = (self._rest + data).split(b"\n")
        for line in (raw.strip().decode(errors="replace") for raw in lines):
            if re.fullmatch(r"b \d+", line):
                number = int(line[2:])
                self._beat(number, number if self._last is None else self._last + 1)
                self._last = number
            elif line.startswith("HB "):
                self._take_report({key: int(value) for key, value in re.findall(r"(\w+)=(\d+)", line)})
            elif line.startswith("GUEST filled"):
                self._booted()
            elif re.search("GUEST error|Kernel panic", line):
                self._report(line)

    def _take_report(self, report: dict[str, int]) -> None:
        if errors := {key: report[key] for key in self.ERRORS if report.get(key)}:
            self._report(f"its memory or disk is corrupt: {errors}")
        laps = [report["checked"] / self._pages]
        if report.get("dblocks"):
            laps.append(report["dread"] / report["dblocks"])
        self._laps = min(laps)
