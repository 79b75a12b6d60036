"""Keys, and what `dwcp receive` writes, are their owner's alone, and nothing that others laid in its way is written into; who
may send."""

from __future__ import annotations

import os
import pty
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)


class ReceivedFiles(unittest.TestCase):
    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="dwcp-received-")
        self.addCleanup(place.cleanup)
        self.folder = Path(place.name)
        self.into = self.folder / "into"
        self.into.mkdir()
        self.run_program("pki", "init")
        for role, name in (("transfer", "receiver"), ("transfer", "sender"), ("host", "host"), ("admin", "ann")):
            self.run_program("pki", "issue", "--role", role, name)
        self.run_program("pki", "issue", "old")
        for name in "abc":
            (self.folder / name).write_bytes(os.urandom(2_500_000))
        self.receiver = subprocess.Popen(
            [PROGRAM, "receive", "--listen", "127.0.0.1:0", "--into", "into", "--pki", "dwcp-pki/receiver", "--quiet"],
            cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.end_receiver)
        said = self.receiver.stderr.readline()
        self.address = re.search(r"127\.0\.0\.1:\d+", said).group()

    def end_receiver(self) -> None:
        self.receiver.terminate()
        self.receiver.communicate()

    def run_program(self, *arguments: str) -> subprocess.CompletedProcess:
        return subprocess.run([PROGRAM, *arguments], capture_output=True, text=True, cwd=self.folder, check=False, timeout=120)

    def send(self, *files: str, by: str = "sender") -> subprocess.CompletedProcess:
        return self.run_program("send", *files, self.address, "--pki", f"dwcp-pki/{by}", "--quiet")

    def test_are_their_owners_alone(self) -> None:
        self.assertEqual(self.send("a").returncode, 0)
        self.assertEqual((self.into / "a").read_bytes(), (self.folder / "a").read_bytes())
        self.assertEqual((self.into / "a").stat().st_mode & 0o777, 0o600)

    def test_keys_are_their_owners_alone(self) -> None:
        for key in ("ca.key", "sender/node.key"):
            self.assertEqual((self.folder / "dwcp-pki" / key).stat().st_mode & 0o777, 0o600, key)

    def test_take_no_way_that_others_laid(self) -> None:
        precious = self.folder / "precious"
        precious.write_text("precious")
        (self.into / "a.partial").symlink_to(precious)
        os.mkfifo(self.into / "b")
        done = self.send("a", "b", "c")
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, r"failed +'b'.*it is not a regular file")
        self.assertRegex(done.stdout, r"stored +'c'")
        self.assertEqual(precious.read_text(), "precious")

    def test_draw_no_bar_into_a_log(self) -> None:
        ours, terminal = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, terminal)
        sent = subprocess.run([PROGRAM, "send", "a", self.address, "--pki", "dwcp-pki/sender"], stdout=terminal, stderr=subprocess.PIPE,
                              cwd=self.folder, check=True, timeout=120)
        self.assertRegex(sent.stderr, rb"^dwcp: \d+ %, ")
        self.assertNotIn(b"\x1b", sent.stderr)

    def test_have_the_names_that_were_said(self) -> None:
        (self.folder / "latest").symlink_to("a")
        self.assertEqual(self.send("latest").returncode, 0)
        self.assertEqual([file.name for file in self.into.iterdir()], ["latest"])

    def test_come_from_whoever_is_made_for_it(self) -> None:
        self.assertEqual(self.send("a", by="host").returncode, 0)
        old = self.send("a", by="old")
        self.assertEqual(old.returncode, 0)
        self.assertIn("dwcp pki issue --role transfer old --replace", old.stderr)
        person = self.send("a", by="ann")
        self.assertEqual(person.returncode, 2)
        self.assertIn("dwcp://default/admin/ann is a user certificate", person.stderr)


if __name__ == "__main__":
    unittest.main()
