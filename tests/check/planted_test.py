"""cmake/check on a project of four libraries, in which faults are planted. The argument is the directory cmake."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CMAKE = Path(sys.argv.pop(1))
FILES = {
    ".gitignore": "build\n",
    "CMakeLists.txt": """
        cmake_minimum_required(VERSION 4.4)
        project(small CXX)
        enable_testing()
        add_library(dwcp_native STATIC low.cpp)
        add_library(dwcp_high STATIC high.cpp)
        add_library(dwcp_apart STATIC apart.cpp)
        add_subdirectory(reports)
        target_link_libraries(dwcp_high PUBLIC dwcp_native dwcp_reports)
        add_executable(dwcp_program main.cpp)
        add_executable(other other.cpp)
        target_link_libraries(dwcp_program PRIVATE dwcp_high)
        target_link_libraries(other PRIVATE dwcp_apart)
        add_subdirectory(tests)
        include(cmake/Graph.cmake)
    """,
    "tests/CMakeLists.txt": "add_test(NAME dependent COMMAND dwcp_program)\nadd_test(NAME unrelated COMMAND other)\n",
    "reports/CMakeLists.txt": "add_library(dwcp_reports STATIC table.cpp)\n",
    "reports/table.cpp": "int table() { return 0; }\n",
    "low.hpp": "inline int one() { return 1; }\n",
    "low.cpp": '#include "low.hpp"\nint low() { return one(); }\n',
    "high.cpp": "int low();\nint high() { return low() + 1; }\n",
    "apart.cpp": "int apart() { return 0; }\n",
    "main.cpp": "int high();\nint main() { return high() == 2 ? 0 : 1; }\n",
    "other.cpp": "int apart();\nint main() { return apart(); }\n",
    "dwcp": '#!/bin/sh\n[ "$1" = test ] || exit 0\nshift\nexec ctest --test-dir build/release "$@"\n',
}


class Planted(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(CMAKE, self.root / "cmake")
        for name, text in FILES.items():
            (self.root / name).parent.mkdir(exist_ok=True)
            (self.root / name).write_text(text)
        (self.root / "dwcp").chmod(0o755)
        self.call("git", "init", "-q")
        self.commit()
        self.call("cmake", "-G", "Ninja", "-B", "build/release")

    def call(self, *command):
        subprocess.run(command, cwd=self.root, check=True, stdout=subprocess.DEVNULL)

    def commit(self):
        self.call("git", "add", "-A")
        self.call("git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-qm", "change")

    def tool(self, name, changes):
        for file, text in changes.items():
            (self.root / file).write_text(text)
        self.call("ninja", "-C", "build/release")
        result = subprocess.run([sys.executable, "-B", self.root / f"cmake/check/{name}.py"], text=True,
                                env=os.environ | {"XDG_CACHE_HOME": str(self.root / "build/cache")},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return result.returncode, result.stdout

    def test_check_finds_a_fault_that_only_a_dependent_sees(self):
        status, output = self.tool("check", {"low.hpp": "inline int one() { return 7; }\n"})
        self.assertEqual(status, 1, output)
        self.assertRegex(output, r"dependent .*Failed")
        self.assertRegex(output, r"left out.*unrelated")
        status, output = self.tool("check", {"low.hpp": FILES["low.hpp"], "apart.cpp": "int apart() { return {}; }\n"})
        self.assertEqual(status, 0, output)
        self.assertRegex(output, r"unrelated .*Passed")
        self.assertRegex(output, r"left out.*dependent")

    def test_a_use_after_free_in_an_earlier_commit_is_reported(self):
        (self.root / "low.cpp").write_text(
            "volatile int sink;\nint low() { int* p = new int(1); delete p; sink = *p; return 1; }\n")
        self.commit()
        status, output = self.tool("sanitize", {"apart.cpp": "int apart() { return {}; }\n"})
        self.assertEqual(status, 1, output)
        self.assertIn("heap-use-after-free", output)
        status, output = self.tool("sanitize", {"low.cpp": FILES["low.cpp"]})
        self.assertEqual(status, 0, output)

    def test_a_source_directory_is_not_taken_for_a_report(self):
        status, output = self.tool("sanitize", {"reports/table.cpp": "int table() { return {}; }\n"})
        self.assertEqual(status, 0, output)

    def test_undefined_behaviour_is_reported(self):
        status, output = self.tool("sanitize", {"low.cpp": """
            volatile int most = 2147483647;
            int low() { most = most + 1; return 1; }"""})
        self.assertEqual(status, 1, output)
        self.assertIn("signed integer overflow", output)

    def test_a_race_in_threaded_code_is_reported(self):
        status, output = self.tool("sanitize", {"low.cpp": """
            #include <thread>
            int shared;
            int low() {
              std::thread other([] { ++shared; });
              std::this_thread::sleep_for(std::chrono::milliseconds(100));
              ++shared;
              other.join();
              return 1;
            }"""})
        self.assertEqual(status, 1, output)
        self.assertIn("data race", output)


unittest.main()
