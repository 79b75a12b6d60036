"""tests/snapshot.py, on a test file in a temporary directory."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
AWKWARD = ["", "no newline", "two\n\n", "=== T.test_b\n\\escaped\n", "carriage\r\nreturn \x1b ü"]


class Snapshots(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file = self.directory / "snapshots/sample.txt"

    def passes(self, tests, *selected, update="0"):
        source = "import unittest, snapshot\nclass T(unittest.TestCase):\n"
        for name, texts in tests.items():
            source += f"  def test_{name}(self):\n    for text in {texts!a}: snapshot.expect_snapshot(self, text)\n"
        (self.directory / "sample.py").write_text(source + "unittest.main()\n")
        environment = os.environ | {"PYTHONPATH": str(TESTS), "DWCP_UPDATE_SNAPSHOTS": update}
        command = [sys.executable, "-B", self.directory / "sample.py", *selected]
        return subprocess.run(command, env=environment, capture_output=True).returncode == 0

    def test_only_an_update_writes(self):
        self.assertFalse(self.passes({"a": AWKWARD}))
        self.assertFalse(self.file.exists())
        self.assertTrue(self.passes({"a": AWKWARD, "b": ["other"]}, update="1"))
        self.assertTrue(self.passes({"a": AWKWARD, "b": ["other"]}))

    def test_any_difference_fails(self):
        self.passes({"a": ["one", "two"]}, update="1")
        for texts in (["one", "two\n"], ["two", "one"], ["one"], ["one", "two", ""]):
            self.assertFalse(self.passes({"a": texts}), texts)

    def test_an_update_keeps_tests_that_did_not_run_and_drops_deleted_ones(self):
        self.passes({"a": ["old"], "b": ["kept"], "c": ["deleted"]}, update="1")
        self.passes({"a": ["new"], "b": ["not run"]}, "T.test_a", update="1")
        self.assertEqual(self.file.read_text(), "=== T.test_a\nnew\n=== T.test_b\nkept\n")


if __name__ == "__main__":
    unittest.main()
