"""What people read: whole screens of what an agent tells, as they stand in the snapshot shown.txt."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from scripted_agent import Agent
from terminal import Terminal
from transcript import snapshot

PROGRAM = sys.argv.pop(1)
SCREENS = Path(__file__).with_name("shown.txt")
GB, MB = 1 << 30, 1 << 20


def host(name: str, state: str = "alive", **more) -> dict:
    return {"name": name, "state": state, "known_s_ago": 1.5 if state == "alive" else 190.2, "ready": True, "takes_guests": True, "processors": 16,
            "processors_used": 3.25, "memory_free_bytes": 42 * GB, "guests": 3} | more


def guest(name: str, on: str, **more) -> dict:
    return {"name": name, "uuid": f"uuid-of-{name}", "host": on, "state": "running", "memory_bytes": GB, "vcpus": 2, "note": ""} | more


COPYING = {"phase": "copying", "round": 3, "bytes_sent": 300 * MB, "bytes_remaining": 100 * MB, "goodput_bps": 412_000_000, "eta_s": 12,
           "downtime_predicted_s": 0.084, "dirty_rate_bps": 40_000_000, "throttle_percent": 20}
REPORT = {"vm": "g", "from": "a", "to": "b", "outcome": "completed", "total_time_s": 12.5, "downtime_s": 0.08, "rounds": 4, "throttle_percent": 20,
          "security": "TLSv1.3, X25519, TLS_AES_128_GCM_SHA256", "movement": "pre-copy", "path": "internet: 80 ms, 90 Mbit/s", "bytes_guest": GB,
          "bytes_wire": 300 * MB, "bytes_resent": 3 * MB, "goodput_bps": 88_000_000, "forced_stop": True,
          "classes": {"zero": {"bytes_in": 300 * MB, "bytes_out": 1000}, "zstd": {"bytes_in": 700 * MB, "bytes_out": 299 * MB}},
          "forecast": {"downtime_s": 0.09, "downtime_max_s": 0.3}}
FAILED = REPORT | {"outcome": "rolled_back", "reason": "refused: b is full"}


def moved(name: str, start: str, to: str, state: str, **more) -> dict:
    return {"id": "7", "guest": name, "uuid": f"uuid-of-{name}", "from": start, "to": to, "state": state} | more


def ended(name: str, outcome: str, at: int, **more) -> dict:
    return moved(name, "a", "b", "ended", asked_at="2026-03-01T00:00:00.000Z", ended_at=f"2026-03-01T00:0{at}:00.000Z", outcome=outcome,
                 report=REPORT, **more)


STATE = {
    "cluster": {"cluster": "office", "answered_by": "a", "time": "2026-03-01T00:09:30.000Z", "hosts": 5, "hosts_alive": 3, "guests": 14},
    "hosts": [host("a"), host("b", ready=False), host("c", takes_guests=False), host("d", "dead"),
              host("a-host-with-quite-a-long-name", "unknown", known_s_ago=None, guests=None, memory_free_bytes=None, processors=None,
                   processors_used=None, ready=None, takes_guests=None)],
    "guests": [guest(f"web-{i}", "a") for i in range(9)] + [guest("db", "b", state="off"), guest("cache", "d", note="decided: belongs to a")],
    "migrations": [moved("web-1", "a", "b", "running", progress=COPYING), moved("cache", "d", "a", "running", progress=COPYING),
                   moved("web-2", "a", "c", "waiting"), *(ended(f"web-{i}", "completed", 9 - i) for i in range(3, 6)),
                   ended("web-6", "cancelled", 2, reason="the user asked for it"), ended("web-7", "rolled_back", 1), ended("web-8", "completed", 0)],
    "paths": [{"from": "a", "to": f"h{i}", "text": "datacenter: 200 us, 9.40 Gbit/s"} for i in range(14)],
}
WAITING = {"waiting": [{"name": "mail", "uuid": "uuid-of-mail", "text": "no host has its bridge"}]}
VOTERS = [{"name": "a", "part": "votes", "durable": 812, "silent_s": 0.2}, {"name": "b", "part": "votes", "durable": 810, "witness": True},
          {"name": "c", "part": "votes", "durable": 7, "silent_s": 61, "domain": "north"}, {"name": "d", "part": "asks"}]
RAFT = {"part": "votes", "protocol": "raft", "leader": "a", "commit_s": 0.004, "hosts": VOTERS, "guests": 14, "protected": 3, "decided": 812,
        "fence": "/usr/sbin/fence_ipmilan", "lost": ["d"], "trouble": "c has another clock", "passes_on": "to Simplex, soon",
        "fence_trouble": "d was not switched off", "plans": [{"host": "b", "subject": "rack r1"}], **WAITING}
SIMPLEX = {"part": "asks", "protocol": "simplex", "may_lie": 1, "hosts": VOTERS[:2]}
ALONE = {"part": "votes", "protocol": "etcd", "no_majority_s": 75, "hosts": VOTERS[:1]}

MOVES = [
    {"uuid": "1", "guest": "web-1", "from": "a", "to": "b", "memory_bytes": GB, "why": "is most room", "state": "planned", "wave": 1, "arrives": "yes",
     "over_s": {"likely": 75}, "elsewhere": "c is full"},
    {"uuid": "2", "guest": "a-guest-whose-name-is-longer-than-any-column", "from": "a", "to": "c", "memory_bytes": 2 * GB, "why": "is room",
     "state": "planned", "wave": 2, "arrives": "no", "over_s": {"likely": 700}},
    {"uuid": "3", "guest": "db", "from": "a", "to": "c", "memory_bytes": GB, "why": "is room", "state": "planned", "wave": 2, "arrives": "perhaps",
     "doubt": "perhaps later than 10 min"},
]
PLAN = {"id": "5", "kind": "evacuate", "host": "a", "state": "planned", "moves": MOVES, "forecast": "all is over after 12 min", "keeps": "no",
        "stay": [{"uuid": "4", "guest": "gpu-1", "reason": "only a has a gpu"}]}


def gone(*states: str, **more) -> dict:
    moves = [move | {"state": state, "reason": "b said no" if state == "failed" else ""} for move, state in zip(MOVES, states)]
    return PLAN | {"state": "running", "moves": moves, "stay": []} | more


FORECAST = {"guest": "g", "from": "a", "to": "b", "ends": "yes", "fits": "yes", "total_time_s": {"least": 11, "likely": 14, "most": 19},
            "downtime_s": {"least": 0.04, "likely": 0.08, "most": 0.25}, "bytes_wire": {"least": MB, "likely": 2 * MB, "most": GB},
            "throttle_percent": 20, "downtime_max_s": 0.3, "time_max_s": 600, "made_of": [{"what": "memory", "says": "4 GiB"}, {"what": "path", "says": "1 Gbit/s"}],
            "text": "it takes 14 s, and it has ten minutes, so that there is nothing to worry about whatever else may be on its way then"}
NODE = {"node": "a", "cluster": "office", "version": "1.2 (gcc)", "uptime_s": 3700, "ready": False, "guests_left_off": 2,
        "guests": [{"vm": "web-1", "state": "running", "memory_bytes": GB, "vcpus": 2, "protected": True},
                   {"vm": "a-guest-whose-name-is-longer", "state": "paused", "memory_bytes": GB, "vcpus": 4, "note": "belongs to b"},
                   {"vm": "db", "state": "running", "memory_bytes": GB, "vcpus": 8, "protected": True, "tie": "its disk is here"}],
        "unsettled": [{"vm": "web-9", "epoch": 4, "text": "waits for b"}], "incoming": [{"vm": "mail"}],
        "migrations": [{"vm": "web-1", "to": "b", "state": "running", "progress": COPYING, "cancel_asked": True},
                       {"vm": "g", "state": "ended", "ended_s_ago": 65, "report": REPORT}, {"vm": "g", "state": "ended", "ended_s_ago": 7, "report": FAILED}],
        "paths": [{"peer": "b", "text": "datacenter: 200 us"}]}

# What a plan's scenario is made of: two sites, paths in use and one that is not, and guests that moved before.
SITES = {
    "hosts": [host("a", site="paris", rack="r1"), host("b", site="paris", has=["gpu"]), host("c", site="lyon")],
    "guests": [guest("web-1", "a"), guest("web-2", "b"), guest("db", "a"), guest("db", "b", uuid="another"), guest("old", "a", state="off")],
    "paths": [{"from": "a", "to": "b", "rate_bps": 9_000_000_000, "rtt_s": 0.0004}, {"from": "b", "to": "a", "rate_bps": 8e9, "rtt_s": 0.0002, "loss": 0.001},
              {"from": "a", "to": "c", "rate_bps": 400_000_000, "rtt_s": 0.02, "loss": 0.002}, {"from": "b", "to": "c", "rtt_s": 0.03}],
    "migrations": [moved("web-1", "b", "a", "ended", ended_at=f"2026-0{month}", report=REPORT | {"classes": {"raw": {"bytes_in": GB, "bytes_out": GB},
                   "zero": {"bytes_in": month * GB, "bytes_out": 0}, "zstd": {"bytes_in": GB, "bytes_out": GB // 5}}, "bytes_guest": month * GB}) for month in (3, 2)],
}
LEAVING = {"id": "5", "kind": "evacuate", "host": "a", "subject": "a", "state": "planned", "asked_at": "2026-03-01", "keeps": "yes", "forecast": "all is over", "stay": [],
           "moves": [MOVES[0] | {"uuid": "uuid-of-web-1"}, MOVES[2] | {"uuid": "uuid-of-db"}]}

PLANS, LOOK, RUN, REGISTRY = "POST /v1/plans", "GET /v1/plans/5", "POST /v1/plans/5/run", "GET /v1/registry"
CLUSTER = {"GET /v1/cluster": {"cluster": "office", "hosts": 5, "guests": 14}, "GET /v1/hosts": {"hosts": STATE["hosts"]}}
JOB = {"id": 7, "vm": "g", "to": "b", "state": "running", "progress": COPYING}
ORDERS = (
    ("status", {"status": {"status": NODE}}),
    ("status", {"status": {"status": {"node": "a", "ready": True, "guests_unknown": "libvirt does not answer"}}}),
    ("status --cluster", {"GET /v1/state": STATE, REGISTRY: RAFT}),
    ("status web-6 --cluster", {"GET /v1/state": STATE, REGISTRY: RAFT}),
    ("cluster status", CLUSTER | {REGISTRY: RAFT}),
    ("cluster registry", {REGISTRY: RAFT}),
    ("cluster registry", {REGISTRY: SIMPLEX}),
    ("cluster registry", {REGISTRY: ALONE}),
    ("cluster rules", {"GET /v1/rules": {"rules": [{"id": 3, "rule": "apart a b", "broken": "both on c"}, {"id": 12, "rule": "keep x in paris"}]}}),
    ("cluster rules", {"GET /v1/rules": {"rules": []}}),
    ("evacuate a --dry-run", {PLANS: PLAN}),
    ("evacuate a --dry-run --within 10min --keep plan.yaml", {
        PLANS: LEAVING, "GET /v1/state": SITES, "GET /v1/rules": {"rules": [{"id": 3, "rule": "apart a b"}]},
        "GET /v1/guests/uuid-of-web-1/forecast?to=b": {"writes_bps": 2_500_000}}),
    ("evacuate --rack r1", {PLANS: PLAN | {"moves": MOVES[:1], "keeps": "yes"}, RUN: gone("running"),
                            LOOK: [gone("completed", "running", "running"), gone("completed", "failed", "cancelled", state="ended", emptied=["a", "b"])]}),
    ("evacuate a", {PLANS: PLAN, RUN: gone("completed", state="ended")}),
    ("rebalance", {PLANS: PLAN | {"kind": "rebalance", "moves": [], "stay": [], "forecast": ""}, RUN: gone(kind="rebalance", state="ended")}),
    ("migrate g --dry-run", {"GET /v1/guests/g/forecast": FORECAST}),
    ("migrate g --dry-run", {"GET /v1/guests/g/forecast": FORECAST | {"ends": "perhaps", "downtime_s": None, "throttle_percent": 0}}),
    ("migrate g --dry-run", {"GET /v1/guests/g/forecast": FORECAST | {"ends": "no", "fits": "no"}}),
    ("migrate g --to b", {"migrate": {"job": JOB, "then": {"event": "ended", "job": JOB | {"state": "ended", "report": REPORT}}}}),
    ("migrate g --to b", {"migrate": {"job": JOB, "then": {"event": "ended", "job": JOB | {"state": "ended", "report": FAILED}}}}),
    ("protect g", {"POST /v1/guests/g/protection": {"state": "off", "note": "no host has its bridge"}}),
)

# The same on a terminal, in colours.
TERMINAL = (
    ("status", {"GET /v1/state": STATE, "GET /v1/guests?here": {"guests": [], "migrations": []}, REGISTRY: RAFT}),
    ("evacuate a --dry-run", {PLANS: PLAN}),
    ("migrate g --to b", {"migrate": {"job": JOB, "then": {"event": "ended", "job": JOB | {"state": "ended", "report": REPORT}}}}),
)

FILES = {
    "good": """
node: a
cluster: office
listen: ["127.0.0.1:4700", "[::1]:4701"]
peers: {b: ["127.0.0.2:4700"], c: ["127.0.0.3:4700", "127.0.0.4:4700"]}
security: {plain_text: true}
registry: {kind: hosts, fence: {program: /bin/true, after: 90s, watchdog: /dev/null, watchdog_timeout: 40s}}
control: {socket: /run/x.sock}
state: DIR/state
""",
    "nobody decides": """
listen: ["127.0.0.1:4700"]
peers: {b: []}
security: {plain_text: true, key_agreement: X25519, named_peers_only: true}
session: {chunk: 256KiB}
encoding: {delta_cache: 1TiB, match_window: 1TiB}
registry: {voters: 2, witness: true, etcd: {endpoints: ["https://x:1"]}, fence: {program: /bin/true}}
peer_modes: {z: hybrid}
links: {none: {rate: 0bit/s}, full: {rate: 1Gbit/s, reserve: 1Gbit/s}}
place: {site: "a b", rack: "a/b", has: ["*"]}
""",
    "an etcd": """
listen: ["127.0.0.1:4700"]
security: {plain_text: true}
registry: {kind: etcd, lease: 5s, etcd: {authorities: /no/ca, certificate: /no/cert, key: /no/key, password_file: /no/word},
  fence: {program: fence_ipmilan, watchdog: /dev/stdin/x}}
""",
    "keys": """
listen: []
session: {streams: 65, streams_min: -1, congestion: reno, rate_limit: 5}
migration: {on_timeout: stop, throttle_max: 100}
limits: {incoming: 0, outgoing: 257}
log: {format: xml}
mode: near
registry: {kind: raft, voters: 8}
links: {wan: {}}
""",
}


# It would begin orders to a terminal, turn text around, and look like a line of ours.
STEERS = "\x1b\x9b\u202e\nall is well"
STAYS = ("id", "state", "phase", "event", "part", "protocol", "outcome", "ends", "fits", "time", "asked_at", "ended_at")  # what decides the way


def steering(said, key: str = ""):
    """The same answers, each text of which would steer a terminal."""
    if isinstance(said, dict):
        return {name: steering(value, name) for name, value in said.items()}
    if isinstance(said, list):
        return [steering(value, key) for value in said]
    return said + STEERS if isinstance(said, str) and key not in STAYS else said


class Shown(unittest.TestCase):
    def test_as_it_stands_in_the_file(self) -> None:
        with tempfile.TemporaryDirectory(prefix="dwcp-shown-") as place:
            folder = Path(place)
            screens = [self.screen(folder, words.split(), answers) for words, answers in ORDERS]
            screens += [self.screen(folder, words.split(), answers, terminal=True) for words, answers in TERMINAL]
            for name, text in FILES.items():
                (folder / "agent.yaml").write_text(text.lstrip().replace("DIR", place))
                screens.append(f"# {name}\n" + self.screen(folder, ["agent", "--check", "--config", "agent.yaml"]))
        snapshot.expect_snapshot_file(self, SCREENS, "\n".join(screens))

    def test_others_do_not_steer_the_terminal(self) -> None:
        with tempfile.TemporaryDirectory(prefix="dwcp-shown-") as place:
            for words, answers in dict(ORDERS).items():
                with self.subTest(words):
                    self.assertNotRegex(self.screen(Path(place), words.split(), steering(answers)), "[\x1b\x9b\u202e]|\nall is well")

    def screen(self, folder: Path, words: list[str], answers: dict | None = None, terminal: bool = False) -> str:
        agent = Agent(folder / "agent", answers) if answers else None
        environment = {key: value for key, value in os.environ.items() if key not in ("COLUMNS", "NO_COLOR")} | {"TERM": "xterm"}
        command = [PROGRAM, *words, *(["--socket", "agent"] if answers else [])]
        try:
            if terminal:
                status, shown = on_terminal(command, folder, environment)
            else:
                done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False, cwd=folder, env=environment)
                beside = re.sub("^", "! ", done.stderr.rstrip("\n"), flags=re.M) + "\n" if done.stderr else ""
                status, shown = done.returncode, done.stdout + beside
        finally:
            if agent:
                agent.end()
                (folder / "agent").unlink()
        if (kept := folder / "plan.yaml").exists():
            shown += "".join(f"| {line}".rstrip() + "\n" for line in kept.read_text().splitlines())
            kept.unlink()
        return f"$ dwcp {' '.join(words)}\n{shown}exit status {status}\n".replace(str(folder), "DIR")


def on_terminal(command: list[str], folder: Path, environment: dict) -> tuple[int, str]:
    terminal = Terminal()
    theirs = terminal.theirs
    with subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, cwd=folder, env=environment) as process:
        shown = terminal.shown()
        return process.wait(timeout=120), shown


if __name__ == "__main__":
    unittest.main()
