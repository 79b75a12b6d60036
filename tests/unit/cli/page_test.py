"""dwcp page between a browser and an agent, both of which are the test: on this host, and elsewhere by TLS."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import unittest

from program_case import PASSED, PATIENCE, USAGE, ProgramCase

ANSWER = b"HTTP/1.1 200 OK\r\n\r\nwhat the agent says"
ONCE = "; the address works once, for one browser. Ctrl-C stops only the web UI.\n"


def all_of(connection: socket.socket) -> bytes:
    with connection, connection.makefile("rb") as stream:
        return stream.read()


def head_of(connection: socket.socket) -> bytes:
    head = b""
    while not head.endswith(b"\r\n\r\n") and (byte := connection.recv(1)):
        head += byte
    return head


class Browser(ProgramCase):
    def open(self, words: str, **variables: str) -> subprocess.Popen:
        page = self.start(f"page {words}", variables)
        self.address = page.stdout.readline()
        found = re.fullmatch(r"http://127\.0\.0\.1:(\d+)(/\?token=[0-9a-f]{48})\n", self.address)
        self.assertTrue(found, self.address or page.stderr.read())
        self.port, self.cookie = int(found[1]), ""
        self.cookie = re.search(rb"Set-Cookie: (.*?);", all_of(self.ask(f"GET {found[2]}")))[1].decode()
        self.assertNotIn(found[2][-48:], self.cookie)
        return page

    def connect(self) -> socket.socket:
        connection = socket.create_connection(("127.0.0.1", self.port), PATIENCE)
        self.addCleanup(connection.close)
        return connection

    def request(self, line: str, more: str = "") -> bytes:
        return f"{line} HTTP/1.1\r\nHost: localhost\r\nOrigin: http://localhost\r\nCookie: {self.cookie}\r\n{more}\r\n".encode()

    def ask(self, line: str, more: str = "", body: bytes = b"") -> socket.socket:
        connection = self.connect()
        connection.sendall(self.request(line, f"Connection: close\r\n{more}") + body)
        return connection

    def problem_in(self, connection: socket.socket) -> tuple[int, int, str]:
        problem = json.loads(all_of(connection).split(b"\r\n\r\n")[1])
        return problem["status"], problem["code"], problem["detail"]


class Here(Browser):
    def test_orders_reach_the_agent_with_what_it_needs_and_no_more(self) -> None:
        agent = socket.socket(socket.AF_UNIX)
        self.addCleanup(agent.close)
        agent.bind(str(self.folder / "s"))
        agent.listen()
        agent.settimeout(PATIENCE)
        self.open("--socket s")
        for line, more, body in (("GET /v1/guests?here", "Accept: text/event-stream\r\n", b""),
                                 ("POST /v1/plans", "Content-Type: application/json\r\nContent-Length: 2\r\n", b"{}")):
            browser = self.ask(line, more, body)
            with agent.accept()[0] as asked:
                self.assertEqual(head_of(asked).decode(), f"{line} HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\n{more}\r\n")
                self.assertEqual(asked.recv(len(body)), body)
                asked.sendall(ANSWER)
            self.assertEqual(all_of(browser), ANSWER)

    def test_a_connection_serves_one_request_after_another(self) -> None:
        self.open("--socket s")
        browser = self.connect()
        browser.sendall(self.request("POST /") + self.request("GET /other") + self.request("GET /v1/hosts"))
        answers = all_of(browser).decode()
        self.assertEqual(re.findall(r"^HTTP/1.1 (\d+)", answers, re.M), ["404", "404", "502"])
        self.assertEqual(answers.count("Connection: close"), 1)
        self.assertIn('"detail":"no agent answers at s: No such file or directory; start one with dwcp agent, or name its socket with dwcp page --socket"',
                      answers)
        for origin, told in (("", "unknown origin"), ("Origin: http://other\r\n", "'http://other'")):
            browser = self.connect()
            browser.sendall(f"POST /v1/plans HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{origin}\r\n".encode())
            self.assertEqual(self.problem_in(browser), (403, 0, f"request from {told}; only same-origin requests are allowed"))

    def test_what_cannot_be_read_gets_the_status_of_its_fault(self) -> None:
        self.open("--socket s")
        for asked, status in (("GET / HTTP/2.0\r\n\r\n", 505), ("POST / HTTP/1.1\r\nContent-Length: 999999999\r\n\r\n", 413), ("?\r\n\r\n", 400)):
            browser = self.connect()
            browser.sendall(asked.encode())
            self.assertEqual(self.problem_in(browser)[0], status)

    def test_sixty_four_connections_are_served_at_once(self) -> None:
        self.open("--socket s")
        served = []
        while len(served) < 64:  # the one that fetched the cookie may count for a moment yet
            browser = self.connect()
            try:
                browser.sendall(self.request("GET /other"))
                served += [browser] if head_of(browser) else []
            except ConnectionError:
                pass
        self.assertEqual(self.connect().recv(1), b"")
        served.pop().close()
        while True:
            try:
                if head_of(self.ask("GET /other")):
                    break
            except ConnectionError:
                pass

    def test_it_has_the_port_that_is_said_also_right_after_another_had_it(self) -> None:
        port = self.held_port().getsockname()[1]
        addresses = set()
        for by in (signal.SIGINT, signal.SIGTERM):
            page = self.open(f"--socket s --port {port}")
            self.assertEqual(self.port, port)
            addresses.add(self.address)
            page.send_signal(by)
            self.assertEqual(self.end_of(page), (PASSED, "", f"dwcp: open this address in a browser{ONCE}"))
        self.assertEqual(len(addresses), 2)

    def test_a_browser_is_opened_where_there_is_one(self) -> None:
        os.mkfifo(self.folder / "opened")
        self.script("bin/xdg-open", 'echo "$@" >opened')
        for folder in ("bin", "bare"):
            (self.folder / folder).mkdir(exist_ok=True)
            (self.folder / folder / "sh").symlink_to("/bin/sh")
        for words, folder, display, opens in (("", "bin", "DISPLAY", True), ("", "bin", "WAYLAND_DISPLAY", True), ("", "bin", "OTHER", False),
                                              ("--no-open", "bin", "DISPLAY", False), ("", "bare", "DISPLAY", False)):
            page = self.open(f"--socket s {words}", PATH=str(self.folder / folder), **{display: "of-the-test"})
            self.assertEqual(page.stderr.readline(), f"dwcp: {'opened the web UI in the browser' if opens else 'open this address in a browser'}{ONCE}")
            if opens:
                self.assertEqual(self.text_of("opened"), self.address)


class Elsewhere(Browser):
    def setUp(self) -> None:
        super().setUp()
        self.listener = self.held_port()
        self.listener.settimeout(PATIENCE)
        self.host = f"127.0.0.1:{self.listener.getsockname()[1]}"

    def issue(self) -> None:
        for words in ("init", "issue --role host a", "issue --role operator ann"):
            self.output(f"pki {words} --folder pki")

    def accept(self, folder: str = "pki/a", protocol: str | None = "http/1.1") -> ssl.SSLSocket:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / folder / "node.pem", self.folder / folder / "node.key")
        context.load_verify_locations(self.folder / "pki/ca.pem")
        context.verify_mode = ssl.CERT_REQUIRED
        if protocol:
            context.set_alpn_protocols([protocol])
        plain = self.listener.accept()[0]
        plain.settimeout(PATIENCE)
        agent = context.wrap_socket(plain, server_side=True)
        self.addCleanup(agent.close)
        return agent

    def test_the_agent_sees_the_person_and_the_browser_all_that_it_says(self) -> None:
        self.issue()
        self.listener.listen()
        self.open(f"{self.host} --certificate pki/ann")
        body = b"x" * 40_000  # more than a record of TLS
        browser = self.ask("POST /v1/plans", f"Content-Length: {len(body)}\r\n", body)
        with self.accept() as agent:
            self.assertEqual(agent.getpeercert()["subjectAltName"], (("URI", "dwcp://default/operator/ann"),))
            self.assertRegex(head_of(agent), b"^POST /v1/plans ")
            with agent.makefile("rb") as stream:
                self.assertEqual(stream.read(len(body)), body)
            agent.sendall(ANSWER + body)
        self.assertEqual(all_of(browser), ANSWER + body)

    def test_the_browser_is_told_why_the_agent_is_not_reached(self) -> None:
        self.issue()
        self.open(f"{self.host} --certificate pki/ann/node.pem")
        agent = f"the agent at {self.host}: "
        self.assertEqual(self.problem_in(self.ask("GET /v1/hosts")), (502, 208, agent + "Connection refused"))
        self.listener.listen()

        browser = self.ask("GET /v1/hosts")
        with self.listener.accept()[0] as silent:
            silent.shutdown(socket.SHUT_WR)
            self.assertEqual(self.problem_in(browser), (502, 208, agent + "End of file"))

        browser = self.ask("GET /v1/hosts")
        try:
            self.accept(protocol=None)
        except OSError:  # the page has gone by the time that the handshake ends
            pass
        self.assertEqual(self.problem_in(browser), (502, 201, agent + "it has no HTTP API; upgrade dwcp on that host"))

        self.output("pki init --folder strange")
        self.output("pki issue --folder strange --role host a")
        browser = self.ask("GET /v1/hosts")
        with self.assertRaisesRegex(ssl.SSLError, "ALERT"):  # it is told why, too
            self.accept("strange/a")
        status, code, detail = self.problem_in(browser)
        self.assertEqual((status, code), (502, 209))
        self.assertRegex(detail, f"^{agent}.*certificate")

    def test_each_file_may_lie_elsewhere(self) -> None:
        self.issue()
        for name in ("node.pem", "node.key"):
            shutil.move(self.folder / "pki/ann" / name, self.folder / f"my{name[4:]}")
        self.open(f"{self.host} --certificate my.pem --key my.key --authorities pki/ca.pem")

    def test_a_certificate_is_looked_for_where_it_is_said_and_then_at_home(self) -> None:
        self.file(".config/dwcp/pki/node.key", "")
        for words, variables in (
            (f"{self.host} --certificate none.pem", {"DWCP_PKI": "said"}),
            ("127.0.0.1", {"DWCP_PKI": "said"}),  # an address without a port is one, and ends here as well
            ("[::1]", {"DWCP_PKI": ""}),
            (self.host, {}),
        ):
            self.refuses(f"page {words}", USAGE, "not found", **variables)


if __name__ == "__main__":
    unittest.main()
