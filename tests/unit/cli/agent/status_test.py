"""dwcp status: whether it shows the host or the cluster, and how it watches."""

from __future__ import annotations

import unittest

from commands import FAILED, INTERNAL, NOT_FOUND, PASSED, REFUSED, CommandTest, http_refusal, line_of

STATE, HERE, REGISTRY = "GET /v1/state", "GET /v1/guests?here", "GET /v1/registry"
GUEST = {"name": "g", "uuid": "1", "state": "running", "host": "b"}
ALONE = {"cluster": {"cluster": "office", "answered_by": "a"}, "hosts": [{"name": "a", "state": "alive"}], "guests": [GUEST], "migrations": []}
CLUSTER = ALONE | {"hosts": [{"name": name, "state": "alive"} for name in "abcdefgh"]}
HOST = {"node": "a", "cluster": "office", "version": "1.2 (gcc 12)", "uptime_s": 5, "ready": True}
ANSWERS = {STATE: CLUSTER, HERE: {"guests": []}, "status": {"status": HOST, "stays": True}}
OF_THE_HOST = "  a  cluster office · up 5 s · dwcp 1.2\n\n  no guest here\n"
WIPE = "^[H^[2J"


class Status(CommandTest):
    def test_people_see_a_host_that_is_alone_or_older(self) -> None:
        for state in (ALONE, (200, [])):
            self.assertEqual(self.on_terminal("status", ANSWERS | {STATE: state}), (PASSED, OF_THE_HOST))
            self.assertEqual(self.asked, [STATE, {"do": "status"}])
        self.assertEqual(self.on_terminal("status", ANSWERS | {STATE: http_refusal(INTERNAL, "oh")}), (FAILED, "dwcp: internal error: oh\n"))

    def test_people_see_a_guest_as_its_own_host_tells_of_it(self) -> None:
        self.assertEqual(self.on_terminal("status g", ANSWERS | {HERE: {"guests": [GUEST]}}), (PASSED, OF_THE_HOST))
        self.assertEqual(self.asked, [STATE, HERE, {"do": "status", "vm": "g"}])
        self.assertEqual(self.on_terminal("status g", ANSWERS), (PASSED, "  g  running on b\n  1\n"))
        self.assertIn("  office  0 guests", self.on_terminal("status", ANSWERS | {HERE: {"guests": [{"name": ""}]}})[1])

    def test_who_asks_for_the_host_or_for_json_gets_it_on_a_terminal_too(self) -> None:
        self.assertEqual(self.on_terminal("status --json", ANSWERS), (PASSED, line_of(HOST)))
        self.assertEqual(self.on_terminal("status --here", ANSWERS), (PASSED, OF_THE_HOST))
        self.assertIn("excludes", self.command("status --here --cluster", {})[2])

    def test_a_cluster_needs_no_registry_but_one_that_fails_is_told(self) -> None:
        for code in (REFUSED, NOT_FOUND):
            self.assertEqual(self.command("status g --cluster", ANSWERS | {REGISTRY: http_refusal(code, "none")}),
                             (PASSED, "  g  running on b\n  1\n", ""))
        self.shows("status --cluster", ANSWERS | {REGISTRY: http_refusal(INTERNAL, "oh")}, FAILED, "internal error")

    def test_a_guest_that_is_gone_is_known_by_its_migration(self) -> None:
        state = CLUSTER | {"migrations": [{"guest": "h"}, {"guest": "i"}]}
        self.assertEqual(self.command("status h --cluster --json", {STATE: state}),
                         (PASSED, line_of(state | {"guests": [], "migrations": [{"guest": "h"}]}), ""))

    def test_only_a_cluster_that_is_watched_is_cut_to_the_screen(self) -> None:
        self.assertNotIn("more", self.on_terminal("status --cluster", ANSWERS, rows=6)[1])
        status, shown = self.on_terminal("status --cluster --watch", {STATE: [CLUSTER, CLUSTER | {"hosts": []}, self.ctrl_c]}, rows=6)
        before, first, second = shown.split(WIPE)
        self.assertEqual((status, before, first.splitlines()[4:], len(second.splitlines())), (PASSED, "", ["  and 7 hosts more"], 3))

    def test_watching_into_a_pipe_goes_on_until_it_fails(self) -> None:
        looks = [{"status": HOST | {"uptime_s": up}, "stays": True} for up in (5, 6)]
        looks[1].pop("stays")
        shown = OF_THE_HOST.replace("1.2", "1.2 (gcc 12)")
        self.assertEqual(self.command("status --watch", {"status": looks}),
                         (FAILED, shown + shown.replace("5 s", "6 s"), "dwcp: session closed: the agent disconnected\n"))

    def test_json_is_not_drawn_over(self) -> None:
        self.assertEqual(self.on_terminal("status --watch --json", {"status": [ANSWERS["status"], self.ctrl_c]}), (PASSED, line_of(HOST)))

    def test_json_is_watched_line_by_line_until_ctrl_c(self) -> None:
        self.start("status --watch --json", ANSWERS)
        self.assertEqual(self.process.stdout.readline(), line_of(HOST))
        self.ctrl_c()
        status, shown, beside = self.end()
        self.assertEqual((status, shown.replace(line_of(HOST), ""), beside), (PASSED, "", ""))


if __name__ == "__main__":
    unittest.main()
