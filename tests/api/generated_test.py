"""The SDKs' generated code matches the program's API."""

import sys
import unittest

from demo_cluster import PROGRAM, ROOT, run


class Generated(unittest.TestCase):
    def test_it_is_current(self):
        run(sys.executable, "-B", ROOT / "bindings/generator/generate.py", "--check", PROGRAM)
