"""What speaks to a live cluster, part by part: bytes that arrive in any pieces, wrong answers, names of agents, long migrations."""

from __future__ import annotations

import os
import ssl
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import dwcp
from dwcp import _agents, _disk_index, _evacuation, _events, _heard, _http, _line, _world
from dwcp.errors import refusal
from support import FolderCase, needs

CHUNKED = (
    b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nX: y\r\n\r\n5\r\nhello\r\n7;a=b\r\n, world\r\n0\r\nTrailer: z\r\n\r\n"
)
SIZED = b'HTTP/1.1 202 Accepted\r\ncontent-length: 2\r\n\r\n{}'
EVENTS = (
    b': hello\n\nid: 7\nevent: snapshot\ndata: {"hosts":[]}\n\n'
    b'id: 8\r\nevent: guest\r\ndata: {"name":\r\ndata: "web-1"}\r\n\r\nid: 9\n\ndata: {"half":'
)


class Pieces:
    """A stream whose other side says this, in pieces of a size, and then hangs up."""

    tls = None

    def __init__(self, said: bytes, size: int = 1 << 20) -> None:
        self.said, self.size = said, size
        self.heard = b""

    async def read(self, wait_s: float) -> bytes:
        piece, self.said = self.said[: self.size], self.said[self.size :]
        return piece

    async def write(self, data: bytes, wait_s: float) -> None:
        self.heard += data

    def close(self) -> None:
        pass


async def answer(stream: Pieces) -> tuple[int, bytes, bool]:
    connection = _http.Connection(stream)
    head = await connection.ask("GET", "/", {"Host": "dwcp"}, None, 1)
    return head.status, await connection.rest(1), connection.kept


class Http(unittest.TestCase):
    def test_in_whatever_pieces_an_answer_comes(self) -> None:
        for size in range(1, len(CHUNKED) + 1):
            self.assertEqual(_world.run(answer(Pieces(CHUNKED, size))), (200, b"hello, world", True))
            self.assertEqual(_world.run(answer(Pieces(SIZED, size))), (202, b"{}", True))

    def test_an_answer_to_the_end_of_the_connection(self) -> None:
        said = b"HTTP/1.0 200 OK\r\n\r\nall of it"
        self.assertEqual(_world.run(answer(Pieces(said, 3))), (200, b"all of it", False))

    def test_one_that_ends_early_or_is_none(self) -> None:
        for said in (CHUNKED[:-3], SIZED[:-1], b"", b"HTTP/1.1 20", b"SSH-2.0-OpenSSH\r\n", b"HTTP/1.1 abc\r\n\r\n",
                     b"HTTP/1.1 200 OK\r\ncontent-length: -1\r\n\r\n", CHUNKED.replace(b"5\r", b"x\r"),
                     b"HTTP/1.1 200 OK\r\nX: " + b"x" * _http.HEAD_MAX):  # fmt: skip
            with self.subTest(said[:40]), self.assertRaises(_http.NoHttp):
                _world.run(answer(Pieces(said, 1000)))

    def test_what_is_asked(self) -> None:
        stream = Pieces(SIZED)
        _world.run(_http.Connection(stream).ask("POST", "/v1/plans", {"Host": "dwcp"}, b"{}", 1))
        head, _, body = stream.heard.partition(b"\r\n\r\n")
        self.assertEqual(head.split(b"\r\n")[:2], [b"POST /v1/plans HTTP/1.1", b"Host: dwcp"])
        self.assertIn(b"Content-Length: 2", head)
        self.assertEqual(body, b"{}")


class Events(unittest.TestCase):
    def test_in_whatever_pieces_they_come(self) -> None:
        for size in range(1, len(EVENTS) + 1):
            parser = _events.Parser()
            found = [e for at in range(0, len(EVENTS), size) for e in parser.feed(EVENTS[at : at + size])]
            self.assertEqual(found, [("snapshot", {"hosts": []}), ("guest", {"name": "web-1"})])
            self.assertEqual(parser.last_id, "9")

    def test_one_that_is_no_json(self) -> None:
        with self.assertRaisesRegex(dwcp.ClusterError, "event 'guest' that is not JSON"):
            list(_events.Parser().feed(b"event: guest\ndata: {\n\n"))


class World:
    """Agents that answer, by place; the others refuse."""

    def __init__(self, **said: bytes) -> None:
        self.said = said
        self.opened: list[str] = []

    async def open(self, place: _world.Place, tls: ssl.SSLContext | None, wait_s: float) -> _world.Stream:
        self.opened.append(place.host)
        if place.host not in self.said:
            raise ConnectionRefusedError(111, "Connection refused")
        return Pieces(self.said[place.host])

    async def sleep(self, seconds: float) -> None:
        pass


class Lines(unittest.TestCase):
    def line(self, world: World) -> _line.Line:
        agents = _agents.Agents(_agents.place_of("a"), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
        agents.learn([{"state": "alive", "endpoints": ["b:1"]}, {"state": "dead", "endpoints": ["c:1"]}])
        return _line.Line(agents, world)

    def test_another_agent_answers_for_one_that_is_gone(self) -> None:
        world = World(b=SIZED, c=SIZED)
        line = self.line(world)
        self.assertEqual(_world.run(line.get("/v1/cluster")), {})
        self.assertEqual(world.opened, ["a", "b"])
        line.close()
        self.assertEqual(_world.run(line.get("/v1/cluster")), {})
        self.assertEqual(world.opened, ["a", "b", "b"])

    def test_a_retry_skips_silent_and_dead_agents(self) -> None:
        world = World(a=b"", c=b"", d=SIZED)
        line = self.line(world)
        line.agents.learn([{"state": "alive", "endpoints": ["b:1", "c:1", "d:1"]}])
        line.agents.idempotent = True
        self.assertEqual(_world.run(line.ask("POST", "/v1/migrations", {})), {})
        self.assertEqual(world.opened, ["a", "b", "c", "b", "d"])

    def test_none_answers(self) -> None:
        with self.assertRaisesRegex(dwcp.Unreachable, "at a:4700: Connection refused; no agent answers at b:1"):
            _world.run(self.line(World()).get("/v1/cluster"))

    def test_only_what_changes_nothing_is_asked_twice(self) -> None:
        world = World(a=SIZED)  # that hangs up after each answer
        line = self.line(world)
        for _ in range(2):
            _world.run(line.get("/v1/cluster"))
        self.assertEqual(len(world.opened), 2)
        world.said["a"] = b""
        line.close()
        with self.assertRaisesRegex(dwcp.Unreachable, "closed during a response"):
            _world.run(line.ask("POST", "/v1/migrations", {}))
        self.assertEqual(len(world.opened), 3)

    def test_an_agent_without_the_api(self) -> None:
        old = b'{"dwcp":1,"id":null,"ok":false,"error":{"code":1}}\n'
        with self.assertRaisesRegex(dwcp.Unreachable, "only the control protocol"):
            _world.run(self.line(World(a=old)).get("/v1/cluster"))

    def test_refusals(self) -> None:
        problem = {"title": "Conflict", "status": 409, "detail": "web-1 moves \x1b[2J already", "code": 12}
        error = refusal(409, problem)
        self.assertIsInstance(error, dwcp.Conflict)
        self.assertEqual((str(error), error.code), ("web-1 moves \\u001b[2J already", 12))
        for status, kind in ((400, dwcp.ClusterError), (403, dwcp.NotAllowed), (404, dwcp.NotFound), (503, dwcp.Unreachable)):
            for body in (None, [], {"detail": 3}, "text"):
                self.assertIs(type(refusal(status, body)), kind)


class Agents(FolderCase):
    def test_addresses(self) -> None:
        place = _agents.place_of
        self.assertEqual(place("host-a"), ("host-a", 4700, ""))
        self.assertEqual(place("10.0.0.1:4701"), ("10.0.0.1", 4701, ""))
        self.assertEqual(str(place("[fe80::1]:4701")), "[fe80::1]:4701")
        self.assertEqual(place("::1"), ("::1", 4700, ""))
        for wrong in ("", "a:b", "http://a", "a:0", "a:65536", "a b", "[::1"):
            with self.subTest(wrong), self.assertRaisesRegex(ValueError, "; expected "):
                place(wrong)

    def test_only_a_host_of_the_cluster_is_believed(self) -> None:
        def peer(uri: str, place: str, cluster: str | None = "prod", **more: Any) -> None:
            names = (("URI", uri), *(("DNS", name) for name in more.get("dns", ())))
            tls = mock.Mock(ssl.SSLSocket)
            tls.getpeercert.return_value = {"subjectAltName": names}
            tls.selected_alpn_protocol.return_value = more.get("alpn", "http/1.1")
            stream = Pieces(b"")
            stream.tls = tls
            _agents.check_peer(stream, _agents.place_of(place), cluster, by_name=True)

        peer("dwcp://prod/host/host-a", "host-a")
        peer("dwcp://prod/host-a", "host-a.example.org")
        peer("dwcp://prod/host/host-a", "10.0.0.1")
        peer("dwcp://prod/host/host-a", "agents.example.org", dns=["agents.example.org"])
        for uri, place, words, more in (
            ("dwcp://prod/operator/host-a", "host-a", "that of operator 'host-a'", {}),
            ("dwcp://prod/transfer/host-a", "host-a", "expected an agent's host certificate", {}),
            ("https://host-a", "host-a", "not a cluster identity", {}),
            ("dwcp://test/host/host-a", "host-a", "cluster 'test', not 'prod'", {}),
            ("dwcp://prod/host/host-b", "host-a", "host 'host-b'; expected 'host-a'", {}),
            ("dwcp://prod/host/host-a", "host-a", "has no API", {"alpn": None}),
        ):  # fmt: skip
            with self.subTest(words), self.assertRaisesRegex(dwcp.Unreachable, words):
                peer(uri, place, **more)

    def test_where_certificates_are_looked_for(self) -> None:
        with mock.patch.dict(os.environ, {"DWCP_PKI": str(self.folder)}):
            with self.assertRaisesRegex(dwcp.Error, f"none is readable in {self.folder}.*'dwcp pki issue"):
                dwcp.connect("host-a")
            for name in _agents.FILES:
                self.write(name, "")
            self.assertEqual(_agents.find_certificate(None, None, None), tuple(self.folder / name for name in _agents.FILES))
            with self.assertRaisesRegex(dwcp.Error, "node.pem, node.key, ca.pem: "):
                dwcp.connect("host-a")
        own = _agents.find_certificate("ann.pem", None, "/ca.pem")
        self.assertEqual(own, (Path("ann.pem"), Path("node.key"), Path("/ca.pem")))

    def test_what_excludes_one_another(self) -> None:
        for options in ({"address": "a", "socket": "b"}, {"certificate": "a"}, {"address": "a", "key": "b"}):
            with self.subTest(options), self.assertRaises(ValueError):
                dwcp.connect(**options)


class PlannedAgain(unittest.TestCase):
    EARLIER = {"until_s": 9.0, "reason": "a was late", "forecast": "", "over_s": {"least": 1, "likely": 2, "most": 3}, "moves": []}

    def plan(self, *moves: tuple[str, str, str], **more: Any) -> _evacuation.Plan:
        listed = [{"guest": guest, "from": "x", "to": to, "state": state, "migration": guest + to} for guest, to, state in moves]
        return _evacuation.Plan(mock.Mock(), {"id": "p", "state": "running", "moves": listed, **more}, self.heard, "test")

    def setUp(self) -> None:
        self.heard = _heard.Heard(0.0)
        self.told: dict[str, Any] = {}

    def steps(self, *moves: tuple[str, str, str]) -> list[tuple[str, str, str, int]]:
        return [(step.guest, step.to, step.state, step.number) for step in self.plan(*moves)._news(self.told)]

    def test_each_step_is_told_once_wherever_the_move_stands_in_the_list(self) -> None:
        self.steps(("a", "y", "running"), ("b", "z", "completed"))
        self.assertEqual(self.steps(("b", "z", "completed"), ("a", "y", "running")), [])
        self.assertEqual(self.steps(("b", "z", "completed"), ("a", "z", "running")), [("a", "z", "running", 1)])

    def test_a_guest_for_which_another_host_is_tried_fails_once_and_counts_once(self) -> None:
        self.assertEqual(self.steps(("a", "y", "failed")), [("a", "y", "failed", 1)])
        self.assertEqual(self.steps(("a", "z", "failed")), [])
        self.assertEqual(self.steps(("a", "z", "running")), [("a", "z", "running", 0)])
        self.assertEqual(self.steps(("a", "z", "completed")), [("a", "z", "completed", 1)])

    def test_only_what_the_plan_itself_called_off_is_forgotten(self) -> None:
        for key, outcome in (("ay", "cancelled"), ("az", "completed"), ("bz", "cancelled"), ("by", "rolled_back")):
            self.heard.hear({"id": key, "state": "ended", "outcome": outcome})
        plan = self.plan(("a", "z", "completed"), ("b", "z", "cancelled"), earlier=[self.EARLIER])
        plan._forget_turned(plan.data)
        self.assertEqual(sorted(self.heard.migrations), ["az", "by", "bz"])

    @needs("pandas")
    def test_forecast_and_truth(self) -> None:
        plan = self.plan(earlier=[self.EARLIER], took_s=12.5)
        self.assertEqual((plan.took_s, plan.earlier["reason"][0], plan.earlier["over_s.most"][0]), (12.5, "a was late", 3))
        self.assertEqual((self.plan().took_s, len(self.plan().earlier)), (None, 0))


class DiskIndex(unittest.TestCase):
    def build(self, *states):
        methods = []

        async def ask(method):
            methods.append(method)
            return {"guest": "db", "to": "b", "state": states[len(methods) - 1], "problem": ""}

        _world.run(_disk_index.build_index(ask, mock.AsyncMock()))
        return methods

    def test_is_requested_once_and_followed_until_it_is_ready(self):
        self.assertEqual(self.build("building", "building", "ready"), ["POST", "GET", "GET"])

    def test_any_other_end_is_an_error(self):
        for state in ("none", "failed", "unusable"):
            with self.subTest(state), self.assertRaises(dwcp.errors.Conflict):
                self.build("building", state)


class LongMigrations(unittest.TestCase):
    def test_what_is_remembered_is_bounded_and_covers_all_of_it(self) -> None:
        heard, count = _heard.Heard(0.0), 5 * _heard.SAMPLES_MAX
        migration = {"id": "1", "guest": "web-1", "from": "a", "to": "b", "state": "running", "began_at": "2026-12-20T19:50:00.123Z"}
        for number in range(count):
            heard.hear({**migration, "progress": {"phase": "copying", "round": number}})
        rounds = [event["round"] for event in heard.events() if event["event"] == "migration.progress"]
        self.assertLessEqual(len(rounds), _heard.SAMPLES_MAX)
        self.assertGreater(len(rounds), _heard.SAMPLES_MAX // 4)
        self.assertLess(rounds[0], count / 100)
        self.assertGreater(rounds[-1], 0.99 * count)


if __name__ == "__main__":
    unittest.main()
