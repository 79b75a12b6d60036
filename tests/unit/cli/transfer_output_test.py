"""What dwcp send and receive print, and where: results, progress, and nothing else among JSON."""

from __future__ import annotations

import json
import os
import pty
import re
import socket
import subprocess
import unittest

from program_case import FAILED, PASSED, PATIENCE, USAGE, ProgramCase

RECEIVE = "receive --listen 127.0.0.1:0 --into into --plain-text --once"
SUMMARY = r"1 KiB in .+ \(.+/s\): \d+ KiB transferred as .+ on the wire\n"
WIPE = "\r\x1b[K"


class TransferOutput(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        (self.folder / "into").mkdir()
        self.file("file", "x" * 1024)

    def address_of(self, receiver: subprocess.Popen) -> str:
        return re.fullmatch(r"dwcp: listening on (127\.0\.0\.1:\d+)\n", receiver.stderr.readline())[1]

    def both(self, words: str) -> list[tuple[int, str, str]]:
        receiver = self.start(f"{RECEIVE} {words}")
        return [self.dwcp(f"send file {self.address_of(receiver)} --plain-text {words}"), self.end_of(receiver)]

    def test_both_sides_tell_of_each_file_and_of_all(self) -> None:
        for status, output, beside in self.both(""):
            self.assertEqual(status, PASSED)
            self.assertRegex(output, f"^stored     'file'  1 KiB\n{SUMMARY}$")
            self.assertRegex(beside, r"^(dwcp: \d+ %, .*\n)+$")

    def test_quiet_leaves_out_progress_alone(self) -> None:
        for status, output, beside in self.both("--quiet --no-rdma"):
            self.assertEqual((status, beside), (PASSED, ""))
            self.assertRegex(output, f"^stored     'file'  1 KiB\n{SUMMARY}$")

    def test_programs_get_one_object_and_nothing_else(self) -> None:
        for command, (status, output, beside) in zip(("send", "receive"), self.both("--json")):
            told = json.loads(output)
            self.assertEqual((status, beside, told["command"], told["ok"], told["total_bytes"]), (PASSED, "", command, True, 1024))

    def test_a_file_that_failed_is_the_senders_error(self) -> None:
        self.file("into/file", "mine")
        (status, output, beside), received = self.both("--quiet")
        self.assertEqual((status, received[0]), (USAGE, FAILED))
        self.assertEqual(output, f"failed     'file'  1 KiB: {beside.removeprefix('dwcp: ')}")
        self.assertRegex(beside, "^dwcp: already exists: ")

    def test_the_bar_is_taken_away_before_anything_else_is_printed(self) -> None:
        terminals = [pty.openpty() for _ in range(2)]
        for end in sum(terminals, ()):
            self.addCleanup(os.close, end)

        def shown_on(side: int, until: str) -> str:
            shown = ""
            while not shown.endswith(until):
                shown += os.read(terminals[side][0], 4096).decode().replace("\r\n", "\n")
            return shown

        receiver = self.start(RECEIVE, stdout=terminals[0][1], stderr=terminals[0][1])
        sender = self.start(f"send file {shown_on(0, chr(10)).split()[-1]} --plain-text", stdout=terminals[1][1], stderr=terminals[1][1])
        for side, process in enumerate((receiver, sender)):
            self.assertEqual(process.wait(PATIENCE), PASSED)
            os.write(terminals[side][1], b"END")
            shown = shown_on(side, "END")
            self.assertIn(f"{WIPE}[", shown)
            self.assertRegex("\n".join(line.split(WIPE)[-1] for line in shown.split("\n")), f"^stored     'file'  1 KiB\n{SUMMARY}END$")

    def test_a_receiver_listens_on_each_address_and_tells_of_a_sender_that_went_away(self) -> None:
        (self.folder / "noise").write_bytes(os.urandom(1_000_000))
        receiver = self.start(f"{RECEIVE} --listen 127.0.0.1:0 --resume-timeout 50ms")
        first, second = self.address_of(receiver), self.address_of(receiver)
        self.assertNotEqual(first, second)
        sender = self.start(f"send noise {second} --plain-text --rate 100kbit/s")
        self.assertRegex(receiver.stderr.readline(), r"^dwcp: \d+ %")
        sender.kill()
        self.assertRegex(next(line for line in receiver.stderr if " %, " not in line), "^dwcp: session lost: ")

    def test_in_plain_text_each_says_who_it_is(self) -> None:
        self.refuses(f"{RECEIVE.replace('--plain-text', '--pki none')} --cluster prod", USAGE, "bad value")
        peer = self.held_port()
        peer.listen()
        peer.settimeout(PATIENCE)
        for words, names in (("--node north --cluster prod", ("north", "prod")), ("", (socket.gethostname(), "dwcp"))):
            sender = self.start(f"send file 127.0.0.1:{peer.getsockname()[1]} --plain-text {words}")
            with peer.accept()[0] as connection:
                connection.settimeout(PATIENCE)
                hello = b""
                while not all(name.encode() in hello for name in names):
                    piece = connection.recv(4096)
                    self.assertTrue(piece, hello)
                    hello += piece
                sender.kill()
                sender.wait()


if __name__ == "__main__":
    unittest.main()
