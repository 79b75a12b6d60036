"""A test of dwcp scenario import, in a directory with the files of tests/data/import."""

import shutil
from pathlib import Path

from program_case import USAGE, ProgramCase

ROOT = Path(__file__).resolve().parents[3]
HEADER = "VM,Host,Memory (MiB)\n"


class ImportCase(ProgramCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/data/import", self.folder, dirs_exist_ok=True)

    def imported(self, words):
        self.summary = self.json_of(f"scenario import {words} --out s.yaml --force")
        self.notes = "\n".join(self.summary["notes"])
        self.output("scenario check --strict s.yaml")
        return self.json_of("scenario show s.yaml")

    def links(self, words):
        return {" ".join(sorted(link["between"])): (link["rate"], link["delay"])
                for link in self.imported(words)["topology"]["links"]}

    def rejects(self, text, *causes, words=""):
        self.file("bad", text)
        status, output, diagnostics = self.dwcp(f"scenario import bad {words}")
        self.assertEqual((status, output), (USAGE, ""), diagnostics)
        for cause in causes:
            self.assertIn(cause, diagnostics)
