"""cmake/nightly in a repository of its own, with stand-ins for all that builds or tests. The argument is cmake."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CMAKE = Path(sys.argv.pop(1)).resolve()
# Notes the call, then does what the test has written to build/behaviour, or else reports success.
STAND_IN = """#!/bin/bash
echo "$*" >>build/calls
source build/behaviour
case $* in
  *--build-only) ;;
  fuzz*) echo "$2: 100 executions, 1/s, 5 features, 3 edges, 0 findings" ;;
  *--keep-logs*) mkdir -p "${!#}/seed-1/A"; touch "${!#}/seed-1/A/agent-1.log"; echo "7 migrations completed; " ;;
  "--list --json") cat cases.json ;;
  --list) echo rdma.clean ;;
  --exact*) for name in "${@:2}"; do echo "passed  $name    1.0 s  fine"; done ;;
  --or-skip) echo "passed  rdma.clean    1.0 s  " ;;
esac
"""
CASES = [*((f"many.case_{number}", 1200) for number in range(6)), ("many.long", 3600), ("one.kvm", 1200)]
RELEASES = {"one.kvm": "abc1234"}


class NightlyCase(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.root = self.work / "checkout"
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("GIT_", "DWCP_"))}
        self.environment |= {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
        shutil.copytree(CMAKE / "nightly", self.root / "cmake/nightly")
        for program in ("dwcp", "tests/lab/migration/run", "tests/lab/migration/released.py", "tests/lab/rdma/run"):
            self.write(program, STAND_IN).chmod(0o755)
        for target in "ab":
            self.write(f"tests/fuzz/{target}/CMakeLists.txt", "")
        self.write("cases.json", json.dumps([{"name": name, "limit_s": limit, "release": RELEASES.get(name)}
                                             for name, limit in CASES]))
        self.write(".gitignore", "/build/\n__pycache__/\n")
        self.behave()
        self.git("init", "-q")
        self.first = self.commit()

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def behave(self, pattern="never", action=":"):
        self.write("build/behaviour", f"case $* in {pattern}) {action} ;; esac\n")

    def git(self, *arguments):
        return subprocess.check_output(["git", "-c", "user.name=test", "-c", "user.email=test@example.invalid",
                                        *arguments], cwd=self.root, env=self.environment, text=True).strip()

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-q", "--allow-empty", "-m", "change")
        return self.git("rev-parse", "HEAD")

    def start(self, *arguments):
        self.write("build/calls", "")
        return subprocess.Popen([sys.executable, self.root / "cmake/nightly/nightly.py", *arguments], text=True,
                                cwd=self.work, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def nightly(self, status, *arguments):
        with self.start(*arguments) as process:
            output = process.communicate()[0]
        self.assertEqual(process.returncode, status, output)
        return output

    def calls(self):
        return (self.root / "build/calls").read_text().splitlines()

    def fuzzed(self):
        return [call.split()[1] for call in self.calls() if "--time 5min" in call]

    def part(self, status, name):
        return json.loads(self.nightly(status, name, "--status", "--json"))["parts"][0]

    def states(self, name="fuzz"):
        return [shard["state"] for shard in self.part(1, name)["shards"]]


class Resuming(NightlyCase):
    def test_a_pass_is_remembered(self):
        self.nightly(0, "fuzz/b")
        self.assertEqual(self.states(), ["not_run", "passed"])
        self.nightly(0, "fuzz")
        self.assertEqual(self.calls(), ["fuzz --build-only", "fuzz a --time 5min"])
        self.assertIn(f"2 at {self.first[:8]}: 200 inputs", self.nightly(0, "fuzz"))
        self.assertEqual(self.calls(), [])
        self.behave("'fuzz b'*", "exit 99")
        self.nightly(1, "fuzz", "--again")
        self.assertEqual(self.states(), ["passed", "failed"])

    def test_a_failure_stays_until_a_pass_and_is_remembered(self):
        self.behave("'fuzz a'*", "echo crash; exit 99")
        self.assertIn("crash", self.nightly(1, "fuzz/a"))
        self.behave("'fuzz a'*", "exit 0")
        self.nightly(1, "fuzz")
        self.assertEqual(self.fuzzed(), ["b", "a"])
        self.commit()
        self.assertEqual(self.states(), ["failed", "passed_earlier"])
        self.behave()
        self.assertIn(f"fuzz/a: passed after 1 failed, the last at {self.first[:8]}", self.nightly(0, "fuzz"))
        failure, = self.part(0, "fuzz")["shards"][0]["failures"]
        self.assertIn("crash", Path(failure["log"]).read_text())

    def test_a_pass_of_another_commit_is_not_one_of_this(self):
        self.nightly(0, "fuzz/a")
        self.commit()
        self.nightly(0, "fuzz", "--keep-earlier")
        self.assertEqual(self.fuzzed(), ["b"])
        self.assertIn(f"1 at earlier {self.first[:8]}: 100 inputs", self.nightly(1, "fuzz", "--status"))
        self.nightly(0, "fuzz")
        self.assertEqual(self.fuzzed(), ["a"])
        self.git("checkout", "-q", self.first)
        self.assertEqual(self.states(), ["passed", "not_run"])

    def test_a_dirty_tree_is_not_the_commit(self):
        self.nightly(0, "fuzz/a")
        untracked = self.write("new", "")
        self.nightly(0, "fuzz")
        self.assertEqual(self.fuzzed(), ["a", "b"])
        self.assertEqual(self.states(), ["passed_earlier", "not_run"])
        untracked.unlink()
        self.assertEqual(self.states(), ["passed", "not_run"])

    def test_an_edit_during_a_shard_stops_the_run(self):
        self.behave("'fuzz a'*", "touch new")
        self.assertIn("the checkout changed during the run (new)", self.nightly(1, "fuzz"))
        (self.root / "new").unlink()
        self.assertEqual(self.states(), ["not_run", "not_run"])

    def test_an_interruption_ends_the_shard_and_is_no_failure(self):
        os.mkfifo(self.root / "build/started")
        self.behave("'fuzz b'*", "sleep 600 & echo $! >build/started; wait")
        with self.start("fuzz") as process:
            sleeper = Path("/proc", (self.root / "build/started").read_text().strip())
            try:
                self.assertIn("another nightly run", self.nightly(1, "fuzz"))
            finally:
                process.send_signal(signal.SIGTERM)
            process.communicate()
        self.assertEqual(process.returncode, 130)
        self.assertFalse((sleeper / "exe").exists())
        self.assertEqual(self.states(), ["passed", "not_run"])

    def test_a_failed_build_is_no_failed_test(self):
        self.behave("'fuzz --build-only'", "exit 1")
        self.nightly(1, "fuzz", "lab/rdma")
        self.assertEqual(self.calls().count("fuzz --build-only"), 1)
        self.assertEqual(self.states(), ["not_run", "not_run"])
        self.part(0, "lab/rdma")

    def test_the_budget_admits_shards_by_their_last_time(self):
        self.nightly(0, "fuzz/b")
        self.nightly(75, "fuzz", "--again", "--minutes", "5")
        self.assertEqual(self.fuzzed(), ["b"])

    def test_the_budget_stops_a_build(self):
        self.nightly(0, "fuzz/a")
        self.commit()
        self.behave("*--build-only", "sleep 600")
        self.nightly(75, "fuzz", "--minutes", "0.005")
        self.assertEqual(self.states(), ["passed_earlier", "not_run"])

    def test_the_record_outlives_the_checkout(self):
        self.nightly(0, "fuzz", "--record", "record")
        self.git("clone", "-q", ".", self.work / "clone")
        shutil.rmtree(self.root)
        self.root = self.work / "clone"
        self.environment["DWCP_NIGHTLY_RECORD"] = str(self.work / "record")
        self.part(0, "fuzz")
        next((self.work / "record").rglob("result.json")).write_text("{")
        self.assertIn("is damaged", self.nightly(1, "fuzz", "--status"))

    def test_bad_requests_run_nothing(self):
        for arguments, message in ((["msan"], "unknown nightly part 'msan'"), (["fuzz/c"], "unknown shard"),
                                   (["--minutes", "0"], "positive"), (["--json"], "needs --status"),
                                   (["--record", self.root / "record"], "would change the checkout")):
            self.assertIn(message, self.nightly(1, "fuzz", *arguments))
            self.assertEqual(self.calls(), [])


class Parts(NightlyCase):
    def test_each_lab_case_runs_once(self):
        self.assertIn("9 cases", self.nightly(0, "lab"))
        groups = [call.split()[1:] for call in self.calls() if call.startswith("--exact")]
        self.assertEqual([len(group) for group in groups], [4, 2, 1, 1])
        self.assertEqual(sum(groups, []), [name for name, _ in CASES])
        self.assertEqual(self.calls()[-3:-1], ["abc1234", "--exact one.kvm"])

    def test_a_lab_that_skips_or_omits_cases_does_not_pass(self):
        self.write("build/behaviour", """case $* in
          *case_0*) echo 'passed  many.case_0  1.0 s  fine'; exit ;;
          *case_4*) printf 'passed  many.case_4  1.0 s  %s\\npassed  many.case_5  1.0 s  fine\\n' skipped; exit ;;
          *kvm) echo 'passed  one.kvm  0.0 s  SKIPPED: no /dev/kvm'; exit ;;
          --or-skip) echo 'SKIPPED: no RDMA was tried'; exit ;;
        esac""")
        self.assertIn("lab/many-2: left out 1: many.case_4", self.nightly(1, "lab"))
        self.assertEqual(self.states("lab"), ["failed", "passed", "passed", "skipped", "skipped"])

    def test_a_sanitizer_report_fails_a_seed_that_passed(self):
        self.nightly(0, "stress-asan", "stress-tsan")
        self.assertIn("build --tsan", self.calls())
        self.behave("*tsan/cli/dwcp*", 'eval "$TSAN_OPTIONS"; echo "WARNING: ThreadSanitizer: race" >"$log_path.7"')
        self.assertIn("sanitizer report in sanitizer.7", self.nightly(1, "stress-tsan", "--again"))
        self.behave("*asan/cli/dwcp*", 'mkdir "${!#}/B"; echo "a.cpp:1:2: runtime error: null" >"${!#}/B/agent-2.log"')
        self.assertIn("sanitizer report in B/agent-2.log", self.nightly(1, "stress-asan", "--again"))

    def test_chaos_needs_every_seed(self):
        self.write("cmake/nightly/chaos_seeds.txt", "chaos/x 12\n")
        self.commit()
        self.behave("explore*", "echo '  ✓ 2 seeds passed   1.0 s'")
        self.assertIn("only 2 of 3 seeds passed", self.nightly(1, "chaos"))
        self.assertEqual([call.split()[3] for call in self.calls()[1:]], ["1..2", "3..4", "5..7", "8..9", "10..12"])

    def test_integration_counts_what_was_not_skipped(self):
        self.behave("*--integration*", r"printf 'Ran 2 tests in 1s\n\nOK (skipped=2)\n'")
        self.assertIn("vault/1: SKIPPED", self.nightly(1, "vault"))
        self.behave("*--integration*", r"printf 'Ran 2 tests in 1s\n\nOK\n'")
        self.assertIn("2 tests", self.nightly(0, "vault"))

    def test_each_ctest_case_runs_once(self):
        parts = self.root / "cmake/nightly/parts.py"
        parts.write_text(parts.read_text().replace("CTEST_SHARDS = 16", "CTEST_SHARDS = 3"))
        self.commit()
        names = [f"suite.Case/{number}" for number in range(20)]
        self.write("build/asan/CTestTestfile.cmake", "\n".join([
            "add_test(long false)", "set_tests_properties(long PROPERTIES LABELS release_only)",
            *(f'add_test({name} sh -c "echo {name} >>ran")' for name in names),
            'add_test(absent sh -c "exit 77")', "set_tests_properties(absent PROPERTIES SKIP_RETURN_CODE 77)"]))
        output = self.nightly(0, "asan")
        self.assertIn(": 20 tests", output.splitlines()[-3])
        self.assertIn("left out 1: absent", output)
        self.assertCountEqual((self.root / "build/asan/ran").read_text().split(), names)
        self.write("build/release/CTestTestfile.cmake", "add_test(bad false)")
        self.nightly(1, "slow")
        self.assertCountEqual(self.states("slow"), ["failed", "skipped", "skipped"])


if __name__ == "__main__":
    unittest.main()
