"""What dwcp cluster tells of hosts, rules and who decides, where shown.txt has no screen of it."""

from __future__ import annotations

import os
import pty
import unittest

from program_case import FAILED, PASSED, PATIENCE, ProgramCase
from scripted_agent import Agent

REGISTRY = "GET /v1/registry"
HOSTS = {"GET /v1/cluster": {"cluster": "prod", "hosts": 1, "guests": 2, "answered_by": "a"},
         "GET /v1/hosts": {"hosts": [{"name": "a", "state": "alive", "guests": 2, "takes_guests": False, "text": "is emptied"}]}}
TABLE = "\n  prod  2 guests on 1 hosts\n\n  host  state      guests  memory free\n  a     alive           2            -  is emptied\n"
RAFT = {"part": "votes", "protocol": "raft", "leader": "a", "hosts": [{"name": "a", "part": "votes", "durable": 9, "silent_s": 5}]}
BY_RAFT = ("  consensus: Raft; the voters trust each other, and Byzantine faults are not tolerated\n  0 guests, 0 of them protected; 0 committed entries\n"
           "  no fence is configured: only 'dwcp cluster lost' confirms that a host is dead\n")


class Registry(ProgramCase):
    def agent(self, answers: dict) -> Agent:
        agent = Agent(self.folder / "s", answers)
        self.addCleanup(agent.end)
        return agent

    def test_each_group_is_told_with_how_it_decides(self) -> None:
        here = {"here": True, "hosts": ["a", "b", "c"], "guests": 2}
        self.agent({REGISTRY: RAFT | {"groups": [
            {"domain": "far", "hosts": ["x", "y"], "guests": 1, "leader": "x"},
            here | {"domain": "led", "leader": "b"},
            here | {"domain": "new"},
            here | {"domain": "few", "no_majority_s": 3},
            here | {"domain": "ill", "no_majority_s": 3, "trouble": "its disk is full"}]}})
        self.shows("cluster registry --socket s")

    def test_without_a_majority_guests_move_where_their_own_group_has_one(self) -> None:
        others = [{"domain": "far"}, {"domain": "few", "here": True, "no_majority_s": 3}]
        self.agent({REGISTRY: [RAFT | {"no_majority_s": 4, "groups": groups} for groups in (others, [{"domain": "own", "here": True}, *others])]})
        for moves in ("and none can migrate", "and migrate within own only"):
            self.assertEqual(self.output("cluster registry --socket s", FAILED).splitlines()[1],
                             f"  no quorum for 4 s: guests keep running, {moves}, until enough voters are back")

    def test_the_table_is_as_wide_as_its_names_and_not_there_without_hosts(self) -> None:
        self.agent({REGISTRY: [{"part": "none"}, RAFT | {"protocol": "etcd", "hosts": [{"name": "longer", "part": "asks", "silent_s": 6}]}]})
        self.shows("cluster registry --socket s", FAILED)
        lines = self.output("cluster registry --socket s").splitlines()
        self.assertEqual([lines[1], *lines[-3:]],
                         ["  0 voters, leader a", "  host    role     log on disk", "  longer  client             -  silent for 6 s", ""])

    def test_hosts_are_shown_also_where_nobody_decides(self) -> None:
        refused, unknown, broken = ((status, {"code": code, "detail": "no"}) for status, code in ((409, 202), (404, 104), (500, 500)))
        self.agent(HOSTS | {REGISTRY: [RAFT, refused, unknown, broken]})
        self.assertEqual(self.output("cluster status --socket s"), f"{TABLE}\n  1 voter (Raft), leader a\n\n")
        self.assertEqual(self.output("cluster status --socket s"), f"{TABLE}\n")
        self.assertEqual(self.json_of("cluster status --socket s"), HOSTS["GET /v1/cluster"] | HOSTS["GET /v1/hosts"] | {"registry": None, "problems": []})
        self.refuses("cluster status --socket s", FAILED, "storage failed")

    def test_what_is_wrong_is_red_on_a_terminal(self) -> None:
        hosts = {"hosts": [{"name": "a", "state": "alive"}, {"name": "b", "state": "dead"}]}
        self.agent(HOSTS | {"GET /v1/hosts": hosts, REGISTRY: [RAFT, RAFT | {"no_majority_s": 4}]})
        ours, its = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, its)
        for order in ("registry", "registry", "status"):
            self.start(f"cluster {order} --socket s", {"TERM": "xterm"}, stdout=its).wait(PATIENCE)
        os.write(its, b"END")
        shown = b""
        while not shown.endswith(b"END"):
            shown += os.read(ours, 4096)
        for painted in (b"32m1 voter", b"31mno quorum", b"32malive", b"31mdead"):
            self.assertIn(painted, shown)

    def test_a_host_leaves_when_no_guest_runs_there(self) -> None:
        guests = [{"guests": [{"state": state} for state in states.split()]} for states in ("running off paused", "off")]
        self.agent(HOSTS | {"GET /v1/guests?here": guests})
        self.refuses("cluster leave --socket s", FAILED, "not possible now")
        self.shows("cluster leave --socket s")

    def test_names_travel_as_one_part_of_a_path(self) -> None:
        agent = self.agent({})
        self.shows("cluster lost a/b --yes --socket s")
        self.shows("cluster back a/b --socket s")
        self.output("cluster rules remove 1/2 --socket s")
        self.assertEqual(agent.asked, ["POST /v1/hosts/a%2Fb/lost", "POST /v1/hosts/a%2Fb/back", "DELETE /v1/rules/1%2F2"])

    def test_rules_that_hold_need_no_advice_and_programs_get_what_the_agent_said(self) -> None:
        rule = {"id": 3, "rule": "apart a b"}
        self.agent({"GET /v1/rules": {"rules": [rule]}, "POST /v1/rules": rule, "DELETE /v1/rules/3": rule})
        self.assertEqual(self.dwcp("cluster rules --socket s"), (PASSED, "   3  apart a b\n", ""))
        for words, said in (("", {"rules": [rule]}), ("apart a b", rule), ("remove 3", rule)):
            self.assertEqual(self.json_of(f"cluster rules {words} --socket s"), said)


if __name__ == "__main__":
    unittest.main()
