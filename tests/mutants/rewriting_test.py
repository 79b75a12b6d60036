"""A rewritten source does what it did, and each of its mutants does what its words say. The sources of this folder are typed."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from rewriting import Rewriting

HERE = Path(__file__).resolve().parent
SOURCE = """
struct Limits {
  int most = 5;
};

int main() {
  const Limits limits;
  int sum = 0, step = 2;  // if (not code) sum = 0;
  if (step > 1 && sum == 1)
    sum += 100;
  else
    sum += step;
  sum = std::min(sum + 4, limits.most);
  std::printf("%d ? %s", sum, sum > 3 ? "much" : "little");
}
"""
PRINTED = {
    None: "5 ? much",
    "never: step > 1 && sum == 1": "5 ? much",
    "always: step > 1": "5 ? much",
    "always: sum == 1": "5 ? much",
    "left out: sum += 100": "5 ? much",
    "left out: sum += step": "4 ? much",
    "left out: sum = std::min(sum + 4, limits.most)": "2 ? little",
    "only the first: std::min(sum + 4, limits.most)": "6 ? much",
    "only the second: std::min(sum + 4, limits.most)": "5 ? much",
    'left out: std::printf("%d ? %s", sum, sum > 3 ? "much" : "little")': "",
    "never: sum > 3": "5 ? little",
    "always: sum > 3": "5 ? much",
}
MAKE_NO_DIFFERENCE = {"never: step > 1 && sum == 1", "always: step > 1", "left out: sum += 100", "always: sum > 3",
                      "only the second: std::min(sum + 4, limits.most)"}


class Rewritten(unittest.TestCase):
    def test_each_mutant_does_what_it_says_and_is_marked_where_it_would_matter(self):
        rewriting = Rewriting("a.cpp", SOURCE, 10)
        self.assertEqual(rewriting.text().count("\n"), SOURCE.count("\n"))
        with tempfile.TemporaryDirectory() as folder:
            program, marks = Path(folder, "a"), Path(folder, "marks")
            subprocess.run(["g++", "-std=c++23", "-xc++", "-", "-o", program, f"-I{HERE}"], check=True, text=True,
                           input='#include <cstdio>\n#include "switch.hpp"\n' + rewriting.text())
            marks.write_bytes(bytes(100))

            def printed(**variables):
                return subprocess.check_output([program], env=variables, text=True)

            found = {one.change: printed(PLANTED_MUTANT=str(one.number)) for one in rewriting.mutants}
            self.assertEqual({None: printed(PLANTED_MARKS=str(marks)), **found}, PRINTED)
            self.assertEqual({one.change for one in rewriting.mutants if not marks.read_bytes()[one.number]}, MAKE_NO_DIFFERENCE)

    def test_names_stay_when_lines_move(self):
        before, after = Rewriting("a.cpp", SOURCE, 0).mutants, Rewriting("a.cpp", "\nvoid f() { g(); }\n" + SOURCE, 0).mutants[1:]
        self.assertEqual([(one.name, one.line + 2) for one in before], [(one.name, one.line) for one in after])

    def test_types(self):
        mypy = shutil.which("mypy", path=f"/usr/bin:{os.environ.get('PATH', '')}") or self.skipTest("not installed: mypy")
        done = subprocess.run([mypy, "--strict", "--cache-dir", os.devnull, HERE / "run.py"], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)


if __name__ == "__main__":
    unittest.main()
