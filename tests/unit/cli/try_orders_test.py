"""dwcp try as a person meets it: its first screen, the orders that are typed, and agents that do not come back."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import unittest

from program_case import PASSED, ProgramCase

SMALL = "try --hosts 2 --guests 1 --memory 1MiB"


class TryOrders(ProgramCase):
    def order(self, cluster: subprocess.Popen, *lines: str) -> None:
        print(*lines, sep="\n", file=cluster.stdin, flush=True)

    def first_screen(self, cluster: subprocess.Popen) -> str:
        screen = ""
        while not re.search("Ctrl-C.*\n\n$", screen):
            line = cluster.stdout.readline()
            self.assertTrue(line, screen)
            screen += line
        return screen

    def with_a_browser(self) -> dict:
        os.mkfifo(self.folder / "opened")
        self.script("bin/xdg-open", 'echo "$@" >opened')
        (self.folder / "bin/sh").symlink_to("/bin/sh")
        return {"PATH": str(self.folder / "bin"), "DISPLAY": "of-the-test"}

    def test_a_person_gets_the_page_and_is_told_what_became_of_each_order(self) -> None:
        cluster = self.start(f"{SMALL} --link 50Mbit/s,1ms", self.with_a_browser())
        screen = self.first_screen(cluster)
        self.assertIn("2 hosts, 2 modelled guests, links of 50 Mbit/s, 1 ms\n", screen)
        self.assertIn(f"Web UI, for one browser: {self.text_of('opened')}", screen)
        self.order(cluster, "start host-a", "kill host-b", "kill host-b", "start host-b")
        self.assertEqual(cluster.stdout.readline(), "  host-b's agent was killed; its guests keep running. 'start host-b' restarts it\n")
        self.assertEqual(cluster.stdout.readline(), "  host-b is back, and has found its guests running\n")
        wrong = ("kill", "kill host-c", "stop host-a", "host-a")
        self.order(cluster, *wrong)
        for order in wrong:
            self.assertEqual(cluster.stderr.readline(), f"dwcp: '{order}'; expected 'kill HOST' or 'start HOST', with a host from host-a to host-b\n")
        cluster.send_signal(signal.SIGHUP)
        self.assertEqual(self.end_of(cluster), (PASSED, "", ""))

    def test_programs_get_no_browser_and_people_none_without_a_page(self) -> None:
        self.script("bin/sh", ": >opened")  # by which a browser is opened, before any order is heard
        for words, killed in (("--json", '"killed"'), ("--no-page", "was killed")):
            cluster = self.start(f"{SMALL} {words}", {"PATH": str(self.folder / "bin"), "DISPLAY": "of-the-test"})
            self.order(cluster, "kill host-a")
            self.assertTrue(any(killed in line for line in cluster.stdout))
            self.assertFalse((self.folder / "opened").exists())

    def test_hosts_have_room_for_the_guests_of_others(self) -> None:
        for memory, free in (("1GiB", 15), ("6GiB", 18)):
            cluster = self.start(f"try --hosts 2 --guests 1 --memory {memory} --json --no-page")
            socket = json.loads(cluster.stdout.readline())["hosts"][0]["socket"]
            own = {}
            while own.get("memory_free_bytes") is None:
                own = json.loads(self.dwcp(f"cluster status --json --socket {socket}")[1])["hosts"][0]
            self.assertEqual(round(own["memory_free_bytes"] / 2**30), free, memory)
            cluster.kill()

    def comes_back_once_it_is_mended(self, mistake: tuple[str, str], told: str) -> None:
        cluster = self.start(f"{SMALL} --json --no-page --folder tried")
        host = json.loads(cluster.stdout.readline())["hosts"][1]
        right = self.text_of("tried/host-b/agent.yaml")
        self.file("tried/host-b/agent.yaml", right.replace(mistake[0].format(**host), mistake[1]))
        self.order(cluster, "kill host-b", "start host-b")
        self.assertEqual(json.loads(cluster.stdout.readline()), {"killed": "host-b"})
        self.assertRegex(cluster.stderr.readline(), f"^dwcp: {told}; 'start host-b' restarts it\n$")
        self.file("tried/host-b/agent.yaml", right)
        self.order(cluster, "start host-b")
        self.assertEqual(json.loads(cluster.stdout.readline()), {"ready": "host-b"})

    def test_an_agent_that_fails_leaves_the_cluster_running(self) -> None:
        taken = self.held_port()
        taken.listen()
        self.comes_back_once_it_is_mended(("{endpoint}", f"127.0.0.1:{taken.getsockname()[1]}"),
                                          r"Address already in use: the agent of host-b exited: listening on 127\.0\.0\.1:\d+")

    def test_a_mistake_in_its_file_leaves_the_cluster_running(self) -> None:
        self.comes_back_once_it_is_mended(("place:", "plaice:"), "bad configuration: the agent of host-b exited: .*plaice: unknown key.*")


if __name__ == "__main__":
    unittest.main()
