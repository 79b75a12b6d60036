"""dwcp migrate, cancel, protect and release: all that they ask and say."""

from __future__ import annotations

import json
import unittest

from commands import ABORTED, BAD_VALUE, CONFLICT, FAILED, NOT_FOUND, PASSED, REFUSED, USAGE, CommandTest, http_refusal, line_of, refusal
from transcript import expect_text, expect_transcript

JOB = {"id": 7, "vm": "g", "to": "c", "state": "running"}
PLACE = {"POST /v1/plans": {"moves": [{"guest": "g", "to": "c", "why": "most room"}]}}
BEGIN, LIST, WHERE = "POST /v1/migrations", "GET /v1/migrations", "GET /v1/guests/g"
NOT_HERE = refusal(NOT_FOUND, "not here")
ELSEWHERE = {"migrate": NOT_HERE, "cancel": NOT_HERE, "status": {"status": {"node": "a", "guests": [{"vm": "h"}]}}, WHERE: {"host": "b"}}
MOVING = {"id": "7", "guest": "g", "uuid": "1", "from": "b", "to": "c", "state": "running"}
WIPE = "^r^[K"


def ended(outcome: str, **more) -> dict:
    return {"event": "ended", "job": JOB | {"state": "ended", "report": {"vm": "g", "outcome": outcome, **more}}}


def progress(**way) -> dict:
    return {"event": "progress", "job": JOB | {"progress": way}}


class Migrate(CommandTest):
    def test_says_which_place_it_chose_unless_told_not_to(self) -> None:
        answers = PLACE | {"migrate": {"job": JOB}}
        self.shows("migrate g --detach", answers)
        self.assertEqual(self.command("migrate g --detach --quiet", answers), (PASSED, self.command("migrate g --detach", answers)[1], ""))
        self.assertEqual(self.command("migrate g --detach --json", answers), (PASSED, line_of(JOB), ""))

    def test_counts_who_else_would_have_to_move(self) -> None:
        self.shows("migrate g --json", {"POST /v1/plans": {"moves": [{}, {}, {}]}}, FAILED, "no destination")

    def test_prepares_for_post_copy_where_it_may_come_to_that(self) -> None:
        order = {"do": "migrate", "vm": "g", "to": "127.0.0.1:9", "post_copy": True, "on_timeout": "post-copy"}
        for words, more in (("--max-time 1min --priority 9 --throttle-max 99", {"timeout_s": 60, "priority": 9, "throttle_max_percent": 99}),
                            ("--post-copy", {})):
            self.assertEqual(self.command(f"migrate g --to 127.0.0.1:9 --detach --on-timeout post-copy {words}", {})[0], PASSED)
            self.assertEqual(self.asked, [order | more])

    def test_refuses_options_that_do_not_go_together(self) -> None:
        for words in ("--carry --encode", "--encode --post-copy", "--carry --post-copy", "--within 1h --by 22:30", "--try-path"):
            self.assertEqual((self.command(f"migrate g --to c {words}", {})[0], self.asked), (USAGE, []), words)

    def test_refuses_values_that_cannot_be(self) -> None:
        for words in ("g --priority 10", "g --mode near", "g --to b:port", "g --copy-disk vda vdb", "g --keep-disk vda vdb", ""):
            self.assertEqual((self.command(f"migrate {words}", {})[0], self.asked), (USAGE, []), words)

    def test_a_dry_run_keeps_names_apart_from_the_query(self) -> None:
        target = "GET /v1/guests/a%2Fb/forecast?to=c%26d&copy_disks=e%2Cf,g"
        self.assertEqual(self.command("migrate a/b --dry-run --json --to c&d --copy-disk e,f --copy-disk g", {target: {"fits": "yes"}}),
                         (PASSED, line_of({"fits": "yes"}), ""))

    def test_tells_a_reason_beside_the_report_only_of_what_went_wrong(self) -> None:
        for event, status in ((ended("completed", reason="late"), PASSED), (ended("failed"), FAILED)):
            self.assertEqual(self.command("migrate g --to c --quiet", {"migrate": {"job": JOB, "then": event}})[::2], (status, ""))
        event = ended("failed", reason="c is full")
        self.assertEqual(self.command("migrate g --to c --json", {"migrate": {"job": JOB, "then": event}}),
                         (FAILED, line_of({"schema": 1, **event["job"]["report"]}), ""))

    def test_takes_its_line_away_before_anything_else_is_said(self) -> None:
        self.shows_on_terminal("migrate g --to c", {"migrate": {"job": JOB, "then": progress(phase="fetching", note="slowed")}}, FAILED)

    def test_says_at_ctrl_c_that_the_migration_goes_on(self) -> None:
        self.start("migrate g --to c", {"migrate": {"job": JOB, "stays": True}})
        expect_text(self, self.process.stderr.readline())
        self.ctrl_c()
        expect_transcript(self, "migrate g --to c", self.end(), ABORTED)


class Elsewhere(CommandTest):
    def test_a_guest_may_be_fetched_to_this_host(self) -> None:
        answers = ELSEWHERE | {"migrate": refusal(BAD_VALUE, "that is this node"), BEGIN: MOVING}
        self.assertEqual(self.command("migrate g --to a --detach --json", answers), (PASSED, line_of(MOVING | {"vm": "g"}), ""))
        self.assertEqual(self.asked[-1], (BEGIN, {"to": "a", "guest": "g"}))

    def test_other_refusals_of_this_host_stand(self) -> None:
        for words in ("migrate g --to c", "cancel g"):
            answers = ELSEWHERE | {words.split()[0]: refusal(REFUSED, "no")}
            self.shows(words, answers, FAILED, "refused by the peer")
            self.assertEqual(len(self.asked), 1)

    def test_a_guest_must_be_on_one_other_host(self) -> None:
        for where in ({}, {"host": "a"}):
            self.shows("cancel g", ELSEWHERE | {WHERE: where}, USAGE, "not found")
        self.shows("cancel g", ELSEWHERE | {WHERE: http_refusal(CONFLICT, "b and c have one")}, FAILED, "ownership conflict")

    def test_what_was_refused_before_it_began_is_reported_too(self) -> None:
        over = MOVING | {"state": "ended", "outcome": "failed", "reason": "c is full"}
        report = {"schema": 1, "vm": "g", "from": "b", "to": "c", "outcome": "failed", "reason": "c is full"}
        self.assertEqual(self.command("migrate g --to c --json", ELSEWHERE | {BEGIN: over}), (FAILED, line_of(report), ""))
        self.assertEqual(self.command("migrate g --to c --quiet", ELSEWHERE | {BEGIN: over | {"report": None}})[::2], (FAILED, "dwcp: c is full\n"))

    def test_progress_is_shown_unless_it_is_not_wanted(self) -> None:
        answers = ELSEWHERE | {BEGIN: MOVING | {"progress": {}}, f"{LIST}/7": MOVING | {"state": "ended", "outcome": "completed"}}
        for words in ("--quiet", "--json"):
            self.assertEqual(self.command(f"migrate g --to c {words}", answers)[::2], (PASSED, ""))

    def test_the_line_is_taken_away_at_any_end(self) -> None:
        for end, follows in ((MOVING | {"state": "ended", "outcome": "completed"}, "\n  g  b → c"), (self.ctrl_c, "dwcp: cancelled: the migration of g continues")):
            shown = self.on_terminal("migrate g --to c", ELSEWHERE | {BEGIN: MOVING | {"progress": {}}, f"{LIST}/7": end})[1]
            self.assertIn(f"starting{WIPE}{follows}", shown)

    def test_the_guests_own_migration_is_called_off(self) -> None:
        over = MOVING | {"state": "ended", "outcome": "cancelled"}
        others = [over | {"id": "5"}, MOVING | {"id": "6", "guest": "h", "uuid": "2"}]
        answers = ELSEWHERE | {LIST: {"migrations": [*others, MOVING]}, "GET /v1/guests/1": {"host": "b"}, "DELETE /v1/migrations/7": over}
        for name in ("g", "1"):
            self.shows(f"cancel {name}", answers)
        self.shows("cancel g", answers | {LIST: {"migrations": others}, "GET /v1/hosts/b": {"state": "alive"}}, USAGE, "not found")

    def test_a_silent_host_may_have_a_migration(self) -> None:
        for words in ("cancel g", "switchover g", "tune g --post-copy"):
            status, _, said = self.command(words, ELSEWHERE | {"GET /v1/hosts/b": {"state": "suspect"}})
            self.assertEqual(status, FAILED, words)
            self.assertIn("unreachable", said)


class Others(CommandTest):
    def test_cancel_waits_for_the_end(self) -> None:
        for outcome, status in (("rolled_back", PASSED), ("completed", FAILED)):
            answers = {"cancel": {"stays": True}, "follow": {"then": [progress(), ended(outcome)]}}
            self.shows("cancel g", answers, status)
            self.assertEqual(self.asked, [{"do": "cancel", "vm": "g"}, {"do": "follow", "vm": "g"}])
            self.assertEqual(self.command("cancel g --json", answers), (status, line_of({"vm": "g", "outcome": outcome}), ""))

    def test_protect_tells_of_a_note_only_where_the_guest_runs_nowhere(self) -> None:
        def answers(guest: dict) -> dict:
            return {f"{method} /v1/guests/g/protection": guest for method in ("POST", "DELETE")}

        off = {"state": "off", "note": "no bridge"}
        self.shows("protect g", answers(off | {"note": ""}))
        self.assertEqual(self.command("protect g", answers(off | {"state": "running"})), self.command("protect g", answers(off | {"note": ""})))
        self.assertEqual(self.command("protect g --json", answers(off)), (PASSED, line_of(off), ""))
        self.shows("protect g --off", answers(off))

    def test_release_prints_a_line_for_each_host(self) -> None:
        status, shown, _ = self.command("release a/1 b --json", {"POST /v1/hosts/a%2F1/release": {"name": "a/1"}, "POST /v1/hosts/b/release": {"name": "b"}})
        self.assertEqual((status, [json.loads(line)["name"] for line in shown.splitlines()]), (PASSED, ["a/1", "b"]))

    def test_each_needs_a_name(self) -> None:
        for words in ("cancel", "protect", "release"):
            self.assertEqual((self.command(words, {})[0], self.asked), (USAGE, []), words)


if __name__ == "__main__":
    unittest.main()
