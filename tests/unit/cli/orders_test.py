"""What each order asks of this host's agent, what it says of the answer, and the exit status that scripts get."""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
import unittest
from datetime import datetime, timedelta
from pathlib import Path

from scripted_agent import Agent

PROGRAM = sys.argv.pop(1)
PASSED, FAILED, USAGE, ABORTED = 0, 1, 2, 105
NOT_FOUND, REFUSED, CANCELLED, UNREACHABLE = 104, 202, 401, 208  # engine/base/error_table.def


def plan(state: str = "ended", moves: tuple = ("completed",), **more) -> dict:
    guests = [{"uuid": str(i), "guest": f"g{i}", "from": "b", "to": "c", "state": moved} for i, moved in enumerate(moves)]
    return {"id": "5", "kind": "evacuate", "host": "b", "state": state, "moves": guests, "stay": [], **more}


def there_asked(words: str) -> dict:
    order, guest, *more = words.split()
    return {"do": order, "vm": guest, **({"to": more[1], "follow": True} if more else {})}


def cluster(*states: str) -> dict:
    hosts = [{"name": f"h{i}", "state": state, "guests": 1} for i, state in enumerate(states)]
    return {"GET /v1/cluster": {"cluster": "prod", "hosts": len(hosts), "guests": 1}, "GET /v1/hosts": {"hosts": hosts},
            "GET /v1/registry": (404, {"code": REFUSED, "detail": "no registry"})}


class Orders(unittest.TestCase):
    def setUp(self) -> None:
        place = tempfile.TemporaryDirectory(prefix="dwcp-orders-")
        self.addCleanup(place.cleanup)
        self.socket = Path(place.name) / "agent"

    def order(self, words: str, status: int, says: str, asked: list | None, answers: dict) -> subprocess.CompletedProcess:
        """`says`: on standard output where all is well, else beside it or on it. `asked` None: whatever it is."""
        agent = Agent(self.socket, answers)
        try:
            done = subprocess.run([PROGRAM, *words.split(), "--socket", str(self.socket)], capture_output=True, text=True,
                                  timeout=120, check=False)
        finally:
            agent.end()
            self.socket.unlink()
        with self.subTest(words):
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
            self.assertIn(says, done.stdout if status == PASSED else done.stdout + done.stderr)
            if asked is not None:
                self.assertEqual(agent.asked, asked)
            if "--json" in words and done.stdout:
                json.loads(done.stdout)  # and nothing else
        done.asked = agent.asked
        return done

    def test_of_plans(self) -> None:
        begin, run, look = "POST /v1/plans", "POST /v1/plans/5/run", "GET /v1/plans/5"
        planned, going = {begin: plan("planned", ("planned",))}, plan("running", ("running",))
        for words, status, says, asked, answers in (
            ("evacuate b", PASSED, "b is drained", [(begin, {"evacuate": "b"}), run], {run: plan()}),
            ("evacuate --rack r --detach", PASSED, "g0", [(begin, {"evacuate_rack": "r"}), run], {run: going}),
            ("evacuate --site s --within 10min --dry-run", PASSED, "g0", [(begin, {"evacuate_site": "s", "within_s": 600})], {}),
            ("evacuate b --dry-run", FAILED, "too long", [(begin, {"evacuate": "b"})],
             {begin: plan("planned", ("planned",), keeps="no", forecast="too long")}),
            ("evacuate", USAGE, "nothing to evacuate", [], {}),
            ("evacuate b --rack r", USAGE, "conflicting targets", [], {}),
            ("evacuate --rack r --site s", USAGE, "conflicting targets", [], {}),
            ("evacuate b", FAILED, "b is not fully drained", None, {run: plan(moves=("completed", "cancelled"))}),
            ("evacuate b", FAILED, "b is not fully drained", None, {run: plan(stay=[{"uuid": "9", "guest": "g9", "reason": "no room"}])}),
            ("rebalance", PASSED, "1 of 1 guests moved", [(begin, {"rebalance": True}), run, look, look],
             {run: going, look: [going, plan(kind="rebalance")]}),
            ("rebalance --consolidate", PASSED, "a, c", [(begin, {"rebalance": True, "consolidate": True}), run, look],
             {run: going, look: plan(kind="rebalance") | {"idle_hosts": ["a", "c"]}}),
            ("rebalance --json", FAILED, '"failed"', [(begin, {"rebalance": True}), run, look], {run: going, look: plan(moves=("failed",))}),
        ):
            self.order(words, status, says, asked, planned | answers)

    def test_of_a_plan_without_moves(self) -> None:
        kept = self.socket.with_name("plan.yaml")
        done = self.order(f"evacuate b --dry-run --keep {kept} --simulate", PASSED, "", [("POST /v1/plans", {"evacuate": "b"})],
                          {"POST /v1/plans": plan("planned", ())})
        self.assertIn("no guest would move", done.stderr)
        self.assertFalse(kept.exists())
        kept.write_text("precious")
        self.order(f"evacuate b --dry-run --keep {kept}", USAGE, "' already exists", [], {"POST /v1/plans": plan("planned", ())})
        self.assertEqual(kept.read_text(), "precious")

    def test_indexing_outlasts_missed_polls(self) -> None:
        index, missed = "/v1/guests/g/index?to=c", (502, {"code": UNREACHABLE, "detail": "no answer"})
        self.order("migrate g --to c --dry-run --index", PASSED, "", None,
                   {f"POST {index}": {"state": "building"}, f"GET {index}": [missed, missed, {"state": "ready"}],
                    "GET /v1/guests/g/forecast?to=c": {"fits": "yes"}})

    def test_of_an_address_without_a_port(self) -> None:
        folder = self.socket.parent
        for i, (said, listen) in enumerate((("10.0.0.1", "10.0.0.1:4700"), ("[2001:db8::1]", "[2001:db8::1]:4700"),
                                            ("[2001:db8::1]:99", "[2001:db8::1]:99"))):
            done = subprocess.run([PROGRAM, "cluster", "init", "--json", "--node", "a", "--listen", said, "--folder", folder / f"{i}",
                                   "--state", folder / f"state-{i}"], capture_output=True, text=True, timeout=120, check=True)
            self.assertEqual(json.loads(done.stdout)["listen"], listen)

    def test_of_a_time_of_day(self) -> None:
        begin, ahead = "POST /v1/plans", "GET /v1/guests/g/forecast"
        wanted = (datetime.now() + timedelta(minutes=10)).strftime("%Y-%m-%dT%H:%M")
        agent = Agent(self.socket, {begin: plan("planned", ("planned",))})
        self.addCleanup(agent.end)
        for words in (f"evacuate b --dry-run --by {wanted}", f"migrate g --dry-run --by {wanted}"):
            subprocess.run([PROGRAM, *words.split(), "--socket", str(self.socket)], capture_output=True, timeout=120, check=False)
        within = [agent.asked[0][1]["within_s"], float(agent.asked[1].removeprefix(f"{ahead}?within_s="))]
        for seconds in within:
            self.assertLess(300, seconds)
            self.assertLessEqual(seconds, 600)

    def test_of_hosts(self) -> None:
        here, who = "GET /v1/guests?here", "GET /v1/cluster"
        guests = [{"name": "g", "state": "off"}]
        for words, status, says, asked, answers in (
            ("release b c", PASSED, "c accepts guests again", ["POST /v1/hosts/b/release", "POST /v1/hosts/c/release"], {}),
            ("cluster status", PASSED, "prod", None, cluster("alive", "alive")),
            ("cluster status", FAILED, "suspect", None, cluster("alive", "suspect")),
            ("cluster status --json", PASSED, "prod", None, cluster("alive")),
            ("cluster status --json", FAILED, "suspect", None, cluster("suspect", "alive")),
            ("cluster status --json", PASSED, "h2499", None, cluster(*["alive"] * 2500)),
            ("cluster begin", PASSED, "Created the registry", ["POST /v1/registry/begin"], {}),
            ("cluster lost b", FAILED, "--confirm-lost", [], {}),
            ("cluster lost b --yes", PASSED, "is marked dead", ["POST /v1/hosts/b/lost"], {}),
            ("cluster back b", PASSED, "no longer marked dead", ["POST /v1/hosts/b/back"], {}),
            *((f"cluster {order} --json", PASSED, "{", None, {}) for order in ("begin", "lost b --yes", "back b", "recover --yes")),
            ("cluster recover", FAILED, "--confirm-lost", [], {}),
            ("cluster recover --yes", PASSED, "Recovered", ["POST /v1/registry/recover"], {}),
            ("cluster leave", PASSED, "b has left", [here, who, "POST /v1/registry/leave"], {here: {"guests": guests}}),
            ("cluster leave", FAILED, "1 guest running", [here, who], {here: {"guests": [*guests, {"name": "h", "state": "running"}]}}),
        ):
            self.order(words, status, says, asked, {who: {"answered_by": "b"}} | answers)

    def test_of_who_decides(self) -> None:
        voters = {"hosts": [{"name": "a", "part": "votes"}], "leader": "a", "part": "votes"}
        for status, says, registry in (
            (PASSED, "1 voter, leader a", voters),
            (FAILED, "no quorum for 7 s", voters | {"no_majority_s": 7}),
            (FAILED, "no registry yet", {"part": "none"}),
        ):
            self.order("cluster registry", status, says, ["GET /v1/registry"], {"GET /v1/registry": registry})
            self.order("cluster registry --json", status, "part", None, {"GET /v1/registry": registry})

    def test_of_rules(self) -> None:
        rules = "/v1/rules"
        rule = {"id": 3, "rule": "apart a b", "broken": "both on c"}
        for words, status, says, asked, answers in (
            ("cluster rules", PASSED, "violated: both on c", [f"GET {rules}"], {f"GET {rules}": {"rules": [rule]}}),
            ("cluster rules apart a b", PASSED, "3  apart a b", [(f"POST {rules}", {"rule": "apart a b"})], {f"POST {rules}": rule}),
            ("cluster rules remove 3", PASSED, "removed: apart a b", [f"DELETE {rules}/3"], {f"DELETE {rules}/3": rule}),
            ("cluster rules remove 3 4", USAGE, "the number of one rule", [], {}),
        ):
            self.order(words, status, says, asked, answers)

    def test_of_guests(self) -> None:
        protection, plans, ahead = "/v1/guests/g/protection", "POST /v1/plans", "/v1/guests/g/forecast"
        place = {"moves": [{"guest": "g", "to": "c", "why": "most room"}]}
        two = {"moves": [*place["moves"], {"guest": "h", "to": "b"}]}
        state = {"GET /v1/state": {"guests": [{"name": "g", "uuid": "1", "state": "running", "host": "b"}], "migrations": []}}
        for words, status, says, asked, answers in (
            ("protect g", PASSED, "restarts on another host", [f"POST {protection}"], {}),
            ("protect g --off", PASSED, "stays off", [f"DELETE {protection}"], {}),
            ("status --here", PASSED, "", [{"do": "status"}], {}),
            ("status g", PASSED, "", [{"do": "status", "vm": "g"}], {}),
            ("status --cluster --json", PASSED, '"g"', ["GET /v1/state"], state),
            ("status g --cluster", PASSED, "g", ["GET /v1/state", "GET /v1/registry"], state),
            ("status h --cluster", USAGE, "no host of the cluster has a guest 'h'", ["GET /v1/state", "GET /v1/registry"], state),
            ("migrate g --dry-run", PASSED, "", [f"GET {ahead}"], {f"GET {ahead}": {"fits": "yes"}}),
            ("migrate g --dry-run --json", PASSED, "perhaps", [f"GET {ahead}"], {f"GET {ahead}": {"fits": "perhaps"}}),
            ("migrate g --dry-run", FAILED, "", [f"GET {ahead}"], {f"GET {ahead}": {"fits": "no"}}),
            ("migrate g --dry-run", FAILED, "", [f"GET {ahead}"], {f"GET {ahead}": {"fits": None}}),
            ("migrate g --to c --dry-run --try-path --encode --throttle-max 0 --priority 0 --within 5min --keep-disk vda --keep-disk vdb",
             PASSED, "", [f"POST {ahead}?to=c&encode=true&throttle_max_percent=0&within_s=300.0&priority=0&keep_disks=vda,vdb"],
             {f"POST {ahead}?to=c&encode=true&throttle_max_percent=0&within_s=300.0&priority=0&keep_disks=vda,vdb": {"fits": "yes"}}),
            ("migrate g --detach --carry --mode internet --throttle-max 0 --priority 0", PASSED, "migrating to c",
             [(plans, {"place": "g"}), {"do": "migrate", "vm": "g", "to": "c", "carry": True, "mode": "internet",
                                        "priority": 0, "throttle_max_percent": 0}], {plans: place}),
            ("migrate g", FAILED, "no eligible destination: full", [(plans, {"place": "g"})], {plans: {"moves": [], "stay": [{"reason": "full"}]}}),
            ("migrate g", FAILED, "together with other guests", [(plans, {"place": "g"})], {plans: two}),
        ):
            self.order(words, status, says, asked, answers)

    def test_of_a_guest_of_another_host(self) -> None:
        moving = {"id": "7", "guest": "g", "from": "c", "to": "d", "state": "running"}
        refused = {"ok": False, "error": {"code": NOT_FOUND, "detail": "no guest 'g' here"}}
        there = {"migrate": refused, "cancel": refused, "status": {"status": {"node": "b"}}, "GET /v1/guests/g": {"host": "c"},
                 "POST /v1/migrations": moving, "GET /v1/migrations": {"migrations": [moving]}}
        order = ("POST /v1/migrations", {"to": "d", "priority": 0, "guest": "g"})
        for outcome, moved, called_off in (("completed", PASSED, FAILED), ("cancelled", ABORTED, PASSED), ("rolled_back", FAILED, PASSED),
                                           ("undecided", FAILED, FAILED)):
            ended = moving | {"state": "ended", "report": {"vm": "g", "from": "c", "to": "d", "outcome": outcome}}
            answers = there | {"GET /v1/migrations/7": [moving, ended], "DELETE /v1/migrations/7": moving}
            with self.subTest(outcome):
                self.order("cancel g", called_off, "stays on c" if called_off == PASSED else outcome, None, answers)
                asked = self.order("migrate g --to d --priority 0", moved, "", None, answers).asked
                self.assertEqual(asked[-3:], [order, "GET /v1/migrations/7", "GET /v1/migrations/7"])
        for words in ("cancel g", "migrate g --to d"):
            self.order(words, USAGE, "nowhere", None, there | {"GET /v1/guests/g": (404, {"code": NOT_FOUND, "detail": "nowhere"})})
            here = {"status": {"status": {"node": "b", "guests": [{"vm": "g"}]}}}
            self.order(words, USAGE, "no guest 'g' here", [there_asked(words), {"do": "status"}], there | here)
        full = there | {"POST /v1/migrations": (409, {"code": REFUSED, "detail": "d is full"})}
        self.assertEqual(json.loads(self.order("migrate g --to d --json", FAILED, "d is full", None, full).stdout)["outcome"], "failed")
        gone = there | {"GET /v1/migrations/7": moving, "GET /v1/hosts/c": {"name": "c", "state": "dead", "known_s_ago": 11}}
        self.order("migrate g --to d", FAILED, "the agent of c, which migrates the guest, does not answer", None, gone)

    def test_of_what_an_agent_tells(self) -> None:
        """All of it is shown to people."""
        copying = {"phase": "copying", "round": 3}
        shown = (
            ({}, "starting"),
            (copying, "round 3"),
            ({"phase": "switching_over"}, "switching over"),
            ({"phase": "fetching"}, "post-copy, fetching pages"),
            ({"silent_for_s": 7}, "c has not answered for 7 s"),
            ({"goodput_bps": 412_000_000}, "412 Mbit/s"),
            ({"eta_s": 12}, "12 s left"),
            (copying | {"downtime_predicted_s": 0.084}, "downtime 84 ms predicted"),
            (copying | {"dirty_rate_bps": 40_000_000}, "dirty rate 40 Mbit/s"),
            ({"throttle_percent": 20}, "throttled 20 %"),
            ({"disk_bytes_total": 2 << 20, "disk_bytes_copied": 1 << 20}, "disks 1 MiB of 2 MiB"),
        )
        jobs = [{"vm": f"g{i}", "to": "c", "state": "running", "progress": progress} for i, (progress, _) in enumerate(shown)]
        ended = {"vm": "h", "to": "c", "state": "ended", "ended_s_ago": 5}
        jobs += [
            ended | {"report": {"vm": "h", "to": "c", "outcome": "completed", "total_time_s": 3, "downtime_s": 0.04}},
            ended | {"report": {"vm": "i", "to": "c", "outcome": "rolled_back", "reason": "c said no"}},
            {"vm": "j", "to": "c", "state": "running", "cancel_asked": True},
            {"vm": "k", "to": "c", "state": "waiting"},
        ]
        guest = {"state": "running", "memory_bytes": 1 << 30, "vcpus": 2}
        guests = [guest | {"vm": "m", "protected": True}, guest | {"vm": "n", "protected": True, "tie": "its disk is here"},
                  guest | {"vm": "o", "note": "decided: belongs to c"}]
        status = {"node": "b", "cluster": "prod", "ready": False, "guests": guests, "guests_left_off": 4, "migrations": jobs}
        text = self.order("status", PASSED, "b  cluster prod", None, {"status": {"status": status}}).stdout
        lines = text.splitlines()
        for i, (_, says) in enumerate(shown):
            self.assertIn(says, next(line for line in lines if f"g{i} → c" in line))
        for says in ("not ready: recovering from the previous run", "✓ h → c  completed  in 3 s, downtime 40 ms, 5 s ago",
                     "↺ i → c  rolled_back", "c said no", "cancelling", "queued", "and 4 more", "decided: belongs to c",
                     "protected, but cannot fail over: its disk is here"):
            self.assertIn(says, text)

    def test_of_news_that_are_none(self) -> None:
        moving = {"job": {"id": 7, "vm": "g", "to": "c", "state": "running"}}
        for news in ('{"event": ', "no event"):
            self.order("migrate g --to c", FAILED, "invalid response", None, {"migrate": moving | {"then": news}})

    def test_of_a_refusal(self) -> None:
        """Whatever is ordered, a refusal is no success, its reason is said, and nothing is printed as if it were a result."""
        for words, first in (
            ("evacuate b", "POST /v1/plans"),
            ("rebalance --json", "POST /v1/plans"),
            ("release b", "POST /v1/hosts/b/release"),
            ("protect g --json", "POST /v1/guests/g/protection"),
            ("status --cluster --json", "GET /v1/state"),
            ("migrate g --dry-run", "GET /v1/guests/g/forecast"),
            ("migrate g", "POST /v1/plans"),
            ("cluster status", "GET /v1/cluster"),
            ("cluster registry", "GET /v1/registry"),
            ("cluster begin", "POST /v1/registry/begin"),
            ("cluster lost b --yes", "POST /v1/hosts/b/lost"),
            ("cluster back b", "POST /v1/hosts/b/back"),
            ("cluster leave --json", "GET /v1/guests?here"),
            ("cluster recover --yes", "POST /v1/registry/recover"),
            ("cluster rules", "GET /v1/rules"),
        ):
            done = self.order(words, FAILED, "b said so", [first] if first != "POST /v1/plans" else None,
                              {first: (409, {"code": REFUSED, "detail": "b said so"})})
            self.assertEqual(done.stdout, "", words)
        for status, says, answer in (
            (USAGE, "b said so", (404, {"code": NOT_FOUND, "detail": "b said so"})),
            (ABORTED, "b said so", (409, {"code": CANCELLED, "detail": "b said so"})),
            (FAILED, "the agent refused", (500, {})),
            (FAILED, "the agent disconnected", (200, None)),
            (FAILED, "not return a JSON object", (200, [])),
        ):
            self.order("release b", status, says, None, {"POST /v1/hosts/b/release": answer})


if __name__ == "__main__":
    unittest.main()
