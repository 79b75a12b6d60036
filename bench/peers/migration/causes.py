"""What the agents' processor time is spent on, by sampling their stacks with perf."""
import contextlib
import os
import re
import signal
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path

SAMPLES_PER_S = 2000
KERNEL = "[kernel.kallsyms]"
FRAME = re.compile(r"^\s*[0-9a-f]+ (.*) \(([^()]*)\)$")
# The first that any frame in the kernel matches counts: a fault may happen inside of a system call.
IN_KERNEL = (
    ("kernel: fresh memory", re.compile(r"page_fault|do_mem_abort")),
    ("kernel: sockets, mostly copying", re.compile(r"sys_(send|recv)")),
    ("kernel: waiting and waking", re.compile(r"sys_(epoll|futex|timerfd)|eventfd")),
)
# By the innermost frame's symbol and file.
OUTSIDE = (
    ("zstd and lz4", re.compile(r"libzstd|liblz4")),
    ("TLS", re.compile(r"libcrypto|libssl")),
    ("checksums and hashes", re.compile(r"crc32c|XXH")),
    ("copying in the agent", re.compile(r"memmove|memcpy|memset|copy_page")),
    ("HDE: planning, deltas", re.compile(r"dwcp::hde::")),
)


class NoProfile(Exception):
    pass


def cause(stack: list[tuple[str, str]]) -> str:
    """stack: (symbol, file), the innermost first."""
    if stack[0][1] == KERNEL:
        symbols = " ".join(symbol for symbol, file in stack if file == KERNEL)
        return next((name for name, pattern in IN_KERNEL if pattern.search(symbols)), "kernel: the rest")
    return next((name for name, pattern in OUTSIDE if pattern.search(" ".join(stack[0]))), "the rest of the agent")


def seconds_by_cause(script: str) -> dict[str, float]:
    """Of what `perf script -F ip,sym,dso` prints: a paragraph for each sample."""
    samples: Counter[str] = Counter()
    for paragraph in script.split("\n\n"):
        if stack := [(found[1], found[2]) for line in paragraph.splitlines() if (found := FRAME.match(line))]:
            samples[cause(stack)] += 1
    return {name: count / SAMPLES_PER_S for name, count in samples.most_common()}


def agents_beside(inits: Iterable[int]) -> list[str]:
    """The dwcp processes in the pid namespaces of these processes."""
    namespaces = {os.readlink(f"/proc/{init}/ns/pid") for init in inits}
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):  # it has ended
            if Path(f"/proc/{pid}/comm").read_text() == "dwcp\n" and os.readlink(f"/proc/{pid}/ns/pid") in namespaces:
                found.append(pid)
    return found


@contextlib.contextmanager
def sampled(pids: list[str]) -> Iterator[dict[str, float]]:
    """Yields a dict that has the seconds by cause once the block has ended."""
    seconds: dict[str, float] = {}
    with tempfile.TemporaryDirectory() as folder:
        data = f"{folder}/perf.data"
        # Of all processors: a clock that follows threads is set at each of their switches, which makes switches look dear.
        # perf answers a command only when it is ready, so that nothing of the beginning is missed.
        record = ["perf", "record", "-q", "-a", "-g", "-e", "cpu-clock", "-F", str(SAMPLES_PER_S), "-o", data,
                  "--delay", "-1", "--control", "fd:0,1"]
        with subprocess.Popen(record, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as perf:
            assert perf.stdin and perf.stdout
            try:
                perf.stdin.write(b"enable\n")
                if not perf.stdout.readline().startswith(b"ack"):
                    raise NoProfile("perf record did not begin; try: perf record -a -g -e cpu-clock true")
                yield seconds
            finally:
                perf.send_signal(signal.SIGINT)
                perf.wait()  # before its pipes are closed, or its file may stay unfinished
        script = subprocess.run(["perf", "script", "-i", data, "--pid", ",".join(pids), "-F", "ip,sym,dso"],
                                capture_output=True, text=True, errors="replace")
        if script.returncode != 0:
            raise NoProfile(f"perf script: {script.stderr.strip()}")
        seconds.update(seconds_by_cause(script.stdout))
