"""Subcommands and the flags that they replace send the same requests, and shells complete both."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_agent import Agent

PROGRAM = sys.argv.pop(1)
COMPLETION = Path(__file__).parents[3] / "packaging/completion/dwcp.bash"


class Spellings(unittest.TestCase):
    def asked(self, words: str) -> list:
        with tempfile.TemporaryDirectory(prefix="dwcp-spellings-") as place:
            socket = Path(place) / "agent"
            agent = Agent(socket, {})
            try:
                command = [PROGRAM, *words.split(), "--socket", str(socket)]
                subprocess.run(command, capture_output=True, timeout=60, check=False, cwd=place)
            finally:
                agent.end()
            return agent.asked

    def test_both_spellings_send_the_same_requests(self) -> None:
        replicate = [(f"replicate {one} db", f"replicate db --{one}")
                     for one in "sync verify scrub discard off".split()]
        restore = [(f"restore {one} s3://b db", f"restore s3://b db --{one}") for one in "list verify discard".split()]
        rollout = [(f"rollout {one}", f"rollout --{one}") for one in "pause resume roll-back cancel finalize".split()]
        seen = []
        for new, released in [
            *replicate, *restore, *rollout,
            ("replicate off vm --force", "replicate vm --off --force"),
            ("rollout resume --skip a,b", "rollout --resume --skip a,b"),
            ("rollout start --hook up --host a", "rollout --hook up --host a"),
            ("rollout status", "rollout"),
            ("failover commit db", "failover db --commit"),
            ("protect off db", "protect db --off"),
            ("evidence collect", "evidence"),
            ("cluster lost b --confirm-lost", "cluster lost b --yes"),
            ("evacuate b --dry-run --save p.yaml", "evacuate b --dry-run --keep p.yaml"),
        ]:
            with self.subTest(new):
                asked = self.asked(new)
                self.assertEqual(asked, self.asked(released))
                self.assertNotIn(asked, [[], *seen])
                seen.append(asked)

    def test_a_guest_may_be_named_like_an_action(self) -> None:
        for words in ("protect off", "protect off --json", "protect --json off"):
            self.assertEqual(self.asked(words), ["POST /v1/guests/off/protection"], words)
        self.assertEqual(self.asked("protect off off"), ["DELETE /v1/guests/off/protection"])
        self.assertIn("guest=list", str(self.asked("restore s3://b list --list")))

    def test_conflicting_actions_send_nothing(self) -> None:
        for words in ("rollout pause --resume", "rollout start", "rollout status --hook up", "replicate sync db --off"):
            self.assertEqual(self.asked(words), [], words)

    def completed(self, *words: str) -> list[str]:
        script = f'. "{COMPLETION}"; COMP_WORDS=(dwcp "$@"); COMP_CWORD=$#; _dwcp; echo "${{COMPREPLY[@]}}"'
        path = f"{Path(PROGRAM).parent}:{os.environ['PATH']}"
        return subprocess.check_output(["bash", "-c", script, "-", *words], env={"PATH": path}, text=True).split()

    def test_bash_completes_commands_of_all_groups_their_actions_and_options(self) -> None:
        self.assertEqual(self.completed("s"), ["switchover", "status", "slo", "scenario", "schema", "send"])
        self.assertEqual(self.completed("rollout", "r"), ["resume", "roll-back"])
        self.assertEqual(self.completed("rollout", "resume", "--sk"), ["--skip"])


if __name__ == "__main__":
    unittest.main()
