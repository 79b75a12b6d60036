"""Shows QEMU's lost writes under TCG, with two QEMUs and no dwcp (docs/lab.md). Exits with 1 if writes were lost."""
import argparse
import json
import socket
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

STALL_S = 17  # three periods of auto-converge's timer
LIMIT_S = 30
BEATS_PER_LAP = 16  # in which firmware.S checks every page


def build_firmware(folder: Path, flush: bool) -> Path:
    source, assembled, rom = Path(__file__).with_name("firmware.S"), folder / "firmware.o", folder / "firmware.rom"
    subprocess.run(["as", "--32", *([] if flush else ["--defsym", "keep_tlb=1"]), source, "-o", assembled], check=True)
    subprocess.run(["ld", "-m", "elf_i386", "-Ttext=0", "-e", "0", "--oformat=binary", assembled, "-o", rom],
                   check=True)
    return rom


class Qemu:
    def __init__(self, stack: ExitStack, program: str, rom: Path, name: str, *arguments: str) -> None:
        self.serial = rom.with_name(f"{name}.log")
        ours, theirs = map(stack.enter_context, socket.socketpair())
        process = stack.enter_context(subprocess.Popen(
            [program, "-machine", "pc", "-accel", "tcg", "-m", "8", "-bios", str(rom), "-nodefaults",
             "-display", "none", "-serial", f"file:{self.serial}", "-serial", "null",
             "-chardev", f"socket,id=qmp,fd={theirs.fileno()}", "-mon", "qmp,mode=control", *arguments],
            pass_fds=[theirs.fileno()]))
        stack.callback(process.kill)
        theirs.close()
        ours.settimeout(LIMIT_S)
        self._monitor = stack.enter_context(ours.makefile("rw"))
        self.execute("qmp_capabilities")

    def execute(self, command: str, arguments: dict[str, Any] | None = None) -> None:
        print(json.dumps({"execute": command, "arguments": arguments or {}}), file=self._monitor, flush=True)
        while "return" not in (reply := json.loads(self._monitor.readline())):
            if "error" in reply:
                raise RuntimeError(f"{command}: {reply['error']['desc']}")

    def enable(self, *capabilities: str) -> None:
        self.execute("migrate-set-capabilities",
                     {"capabilities": [{"capability": name, "state": True} for name in capabilities]})

    def output_after_a_lap(self) -> bytes:
        deadline = time.monotonic() + LIMIT_S
        while sum(byte >= 0x80 for byte in self.serial.read_bytes()) <= BEATS_PER_LAP:
            if time.monotonic() > deadline:
                raise RuntimeError(f"the guest has not checked its memory on the {self.serial.stem} in {LIMIT_S} s")
            time.sleep(0.1)
        return self.serial.read_bytes()


def forward(source: socket.socket, sink: socket.socket) -> threading.Event:
    """Copies while the returned event is set."""
    gate = threading.Event()

    def copy() -> None:
        with suppress(OSError):  # a QEMU has ended
            while gate.wait() and (data := source.recv(8192)):
                sink.sendall(data)

    threading.Thread(target=copy, daemon=True).start()
    return gate


def stale_pages(stack: ExitStack, program: str, flush: bool, auto_converge: bool) -> int:
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    rom = build_firmware(folder, flush)
    source, destination = Qemu(stack, program, rom, "source"), Qemu(stack, program, rom, "destination",
                                                                    "-incoming", "defer")
    source.output_after_a_lap()
    source.enable("return-path", "switchover-ack", *(["auto-converge"] if auto_converge else []))
    destination.enable("return-path", "switchover-ack")
    destination.execute("migrate-incoming", {"uri": f"unix:{folder}/incoming"})
    listener, outgoing = (stack.enter_context(socket.socket(socket.AF_UNIX)) for _ in range(2))
    listener.settimeout(LIMIT_S)
    listener.bind(f"{folder}/relay")
    listener.listen()
    outgoing.connect(f"{folder}/incoming")
    source.execute("migrate-set-parameters", {"max-bandwidth": 400_000, "downtime-limit": 1})
    source.execute("migrate", {"uri": f"unix:{folder}/relay"})
    incoming = stack.enter_context(listener.accept()[0])
    stream, return_path = forward(incoming, outgoing), forward(outgoing, incoming)
    stream.set()
    time.sleep(3)  # the first pass, and then small rounds
    stream.clear()
    time.sleep(STALL_S)
    stream.set()
    time.sleep(1)  # the guest writes to pages that have been sent
    return_path.set()
    source.execute("migrate-set-parameters", {"downtime-limit": 10_000})
    first_lap = destination.output_after_a_lap()
    beats = [index for index, byte in enumerate(first_lap) if byte >= 0x80]
    return first_lap[beats[0]:beats[BEATS_PER_LAP]].count(b"M")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("qemu", help="such as build/lab/prefix/bin/qemu-system-x86_64")
    parser.add_argument("--flush", action="store_true", help="the guest flushes its TLB, as in the stress lab")
    parser.add_argument("--no-auto-converge", action="store_true")
    options = parser.parse_args()
    with ExitStack() as stack:
        count = stale_pages(stack, options.qemu, options.flush, not options.no_auto_converge)
    print(f"{count} of 128 pages are stale at the destination")
    return 1 if count else 0


if __name__ == "__main__":
    sys.exit(main())
