"""Membership, reload, health and backups, on agent processes."""

import shutil
import signal
import time
import unittest

from program_case import FAILED, PASSED, USAGE
from witnesses import Witnesses


class Operations(Witnesses):
    def hosts(self, name):
        return [host["name"] for host in self.ask(name, "cluster status", None)["hosts"]]

    def test_leave_lasts_until_it_is_undone(self):
        self.form("abc")
        self.ask("c", "cluster leave")
        time.sleep(7)  # longer than an agent waits before it looks for a registry
        self.kill("c")
        self.launch("c")
        time.sleep(3)
        self.assertEqual((self.hosts("a"), self.ask("c", "cluster registry", FAILED)["part"]), (["a", "b"], "none"))
        self.ask("c", "cluster back c")
        self.until(lambda: self.voters("a") == self.hosts("a") == ["a", "b", "c"])

    def test_the_runbook_for_a_lost_quorum(self):
        self.form("abc")
        self.ask("a", "doctor --strict")
        self.kill("bc")
        self.until(lambda: self.errors("a") == {"hosts", "quorum"})
        self.assertEqual([problem["check"] for problem in self.ask("a", "cluster status", FAILED)["problems"]],
                         ["quorum"])
        self.assertGreaterEqual(len(self.ask("a", "cluster recover --yes")["discarded"]), 2)
        self.ask("a", "cluster remove b", FAILED)
        for name in "bc":
            self.ask("a", f"cluster remove {name} --yes")
        self.launch("b")
        self.logged("a", "revoked")
        self.assertEqual((self.hosts("a"), self.errors("a")), (["a"], set()))

    def test_a_damaged_log_is_reported_and_its_remedy_works(self):
        self.form("abc")
        self.kill("c")
        for file in (self.folder / "c/state/acp").iterdir():
            file.write_bytes(file.read_bytes()[:40] + b"damage" + file.read_bytes()[46:])
        self.launch("c")
        self.until(lambda: "registry" in self.errors("a"))
        self.kill("c")
        shutil.rmtree(self.folder / "c/state/acp")
        self.launch("c")
        self.until(lambda: not self.errors("a") and self.ask("c", "cluster registry", None)["part"] == "votes")

    def test_a_clone_and_a_renamed_host_are_refused(self):
        self.form("a")
        shutil.copytree(self.folder / "a", self.folder / "clone", ignore=shutil.ignore_patterns("socket"))
        self.edit("clone", "/a/", "/clone/")
        self.edit("clone", self.addresses["a"], self.free_address())
        status, _, errors = self.dwcp("agent --witness --config clone/agent.yaml")
        self.assertEqual((status, self.addresses["a"] in errors), (USAGE, True), errors)
        self.output("pki issue --folder a/authority --into issued --role host renamed")
        shutil.copytree(self.folder / "issued/renamed", self.folder / "clone/pki", dirs_exist_ok=True)
        status, _, errors = self.dwcp("agent --witness --config clone/agent.yaml")
        self.assertEqual((status, "'renamed'" in errors), (USAGE, True), errors)

    def test_sighup_applies_a_valid_configuration_only(self):
        self.form("a")
        for change, record in (("registry:", "registry:"),
                               "agent.reloaded"), (("registry:", "place: {rak: r1}\nregistry:"), "agent.not_reloaded"):
            self.edit("a", *change)
            self.agents["a"].send_signal(signal.SIGHUP)
            self.logged("a", record)
        self.edit("a", "rak:", "rack:")
        self.agents["a"].send_signal(signal.SIGHUP)
        self.logged("a", "agent.ready", 2)
        self.assertEqual(self.ask("a", "cluster status", None)["hosts"][0]["rack"], "r1")
        self.agents["a"].terminate()
        self.assertEqual(self.agents["a"].wait(), PASSED)

    def test_a_backup_restores_an_empty_registry(self):
        self.form("a")
        self.ask("a", "cluster rules apart p q")
        self.ask("a", "pki revoke contractor")
        self.ask("a", "cluster backup saved.json")
        self.assertEqual((self.folder / "saved.json").stat().st_mode & 0o777, 0o600)
        self.kill("a")
        shutil.rmtree(self.folder / "a/state")
        self.launch("a")
        self.ask("a", "cluster begin")
        counts = [len(self.ask("a", f"cluster restore saved.json {yes}", status)["restored"])
                  for yes, status in (("", FAILED), ("--yes", PASSED), ("--yes", PASSED))]
        self.assertEqual(counts, [2, 2, 0])
        self.file("other.json", self.text_of("saved.json").replace("office", "lab"))
        self.assertIn("lab", self.ask("a", "cluster restore other.json --yes", USAGE))

    def test_check_runs_a_fence_program_only_if_it_knows_the_status_action(self):
        self.output(f"cluster init --node a --listen {self.free_address()} --folder a --state a/state")
        self.script("fence", f"tee -a {self.folder}/input | grep -c plug=b >/dev/null")
        self.edit("a", "kind: hosts",
                  f"kind: hosts\n  fence: {{program: {self.folder}/fence, hosts: {{b: {{}}, c: {{}}}}}}")
        self.output("agent --config a/agent.yaml --check")
        self.assertFalse((self.folder / "input").exists())
        self.edit("a", "program:", "test: true, program:")
        self.assertIn("c: FAILED", self.output("agent --config a/agent.yaml --check", FAILED))
        self.assertEqual([line for line in self.text_of("input").split() if "action" in line], ["action=status"] * 2)


if __name__ == "__main__":
    unittest.main()
