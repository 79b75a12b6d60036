"""Run ./dwcp lint in a small project with planted findings."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLS = ["git", "clang-format-14", "clang-tidy-22", "shellcheck", "flake8", "mypy"]
UNFORMATTED = "".join(f"int   function_{number}( );\n" for number in range(20))
UNTYPED = "def same(value):\n    return value\n"


class Lint(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "cmake", self.root / "cmake")
        for name in ("dwcp", ".clang-format", ".clang-tidy", ".gitignore"):
            shutil.copy(ROOT / name, self.root)
        self.write("cmake/launch/packages.sh", "ensure_packages() { :; }\n")
        self.write("old.hpp", UNFORMATTED)
        self.write("cmake/lint/exempt.txt", "".join(f"{p.relative_to(self.root)}\n" for p in self.root.rglob("*")))

    def write(self, name, text):
        (self.root / name).parent.mkdir(exist_ok=True)
        (self.root / name).write_text(text)

    def git(self, *arguments):
        return subprocess.check_output(["git", *arguments], cwd=self.root, text=True).strip()

    def lint(self, status, *arguments):
        result = subprocess.run(["./dwcp", "lint", *arguments], cwd=self.root, capture_output=True, text=True)
        self.assertEqual(result.returncode, status, result.stderr)
        return result.stdout + result.stderr

    def test_each_tool_fails_on_a_new_file(self):
        for name, text, finding in [
            ("new.cpp", UNFORMATTED, "clang-format-violations"),
            ("tests/new.cpp", "int* pointer = 0;\n", "modernize-use-nullptr"),
            ("new.hpp", "inline int* pointer = 0;\n", "modernize-use-nullptr"),
            ("script", "#!/bin/bash\necho $1\n", "SC2086"),
            ("tests/new.py", "import os\n", "F401"),
            ("new.py", UNTYPED, "no-untyped-def"),
        ]:
            self.write(name, text)
            with self.subTest(name):
                self.assertIn(finding, self.lint(1))
            (self.root / name).unlink()

    def test_clean_files_pass(self):
        self.write("old.hpp", "inline int* pointer = 0;\n")
        for name in ("one.cpp", "two.cpp"):
            self.write(name, '#include "old.hpp"\n\nint main() { return 0; }\n')
        self.write("tests/untyped.py", UNTYPED)
        self.assertIn("3 files passed", self.lint(0))

    def test_a_file_that_passed_is_checked_again_when_its_import_changes(self):
        self.write("tools/user.py", "from value import VALUE\n\nNUMBER: int = VALUE\n")
        self.write("tools/value.py", "VALUE = 1\n")
        self.lint(0, "tools/user.py")
        self.write("tools/value.py", "VALUE = 'one'\n")
        self.assertIn("[assignment]", self.lint(1, "tools/user.py"))

    def test_named_files(self):
        self.assertIn("old.hpp:1:", self.lint(1, "old.hpp"))
        self.assertIn("missing.cpp: expected", self.lint(2, "missing.cpp"))

    def test_a_move_stays_exempt_and_a_copy_does_not(self):
        self.git("init", "--quiet")
        self.git("add", ".")
        base = self.git("write-tree")
        self.write("sub/new.hpp", UNFORMATTED + "int edited();\n")
        for left_behind, status in [(UNFORMATTED + "\n", 1), ('#include "sub/new.hpp"\n', 0)]:
            self.write("old.hpp", left_behind)
            self.git("add", ".")
            self.lint(0, "--record-moves", base)
            self.lint(status)


if __name__ == "__main__":
    if missing := [tool for tool in TOOLS if not shutil.which(tool)]:
        print(f"skipped: {', '.join(missing)} not installed; run ./dwcp lint first")
        sys.exit(77)
    unittest.main()
