"""No released name is gone or demands more. The tests of the releases check the names that need a cluster."""
import json
import unittest

import dwcp as module
from agents import dwcp
from release_case import RECORDING, ReleaseCase
from surface import Surface


class Names(ReleaseCase):
    def test_commands(self):
        self.names.commands()
        self.assert_names_kept("command")

    def test_keys_and_figures(self):
        self.names.schemas()
        self.assert_names_kept("key", "figure")

    def test_api(self):
        self.names.api(json.loads(dwcp("schema", "--api")))
        self.assert_names_kept("route", "field")

    def test_python(self):
        self.names.module()
        self.assert_names_kept("python")

    def test_sdks(self):
        self.names.sdks()
        self.assert_names_kept("go", "rust", "typescript")

    def test_cpp_declarations(self):
        self.names.public_headers(with_includes=not RECORDING)
        self.assert_names_kept(*[] if RECORDING else ["cpp"])


class Installed(ReleaseCase):
    def test_headers_and_libraries(self):
        self.names.installed()
        self.assert_names_kept("header", "library")


class Extension(ReleaseCase):
    def test_names(self):
        try:
            self.names.extension()
        except module.Error:
            self.skipTest("the extension is not built")
        self.assert_names_kept("extension")


class Comparison(unittest.TestCase):
    def test_reports_losses_and_new_demands_but_no_additions(self):
        then = Surface("key a: string; demands x\nkey b\nkey c: integer\nroute d")
        now = Surface("key a: string; null\nkey c: demands y\nkey e: demands z")
        self.assertEqual(list(now.lost_since(then, "key")),
                         ["key b: is gone", "key c: lacks 'integer'", "key c: now demands y"])


if __name__ == "__main__":
    unittest.main()
