"""The program as an agent: its log, its socket, its figures and its end. It is a witness, which needs no hypervisor."""

from __future__ import annotations

import json
import os
import pwd
import re
import resource
import signal
import socket
import subprocess
import unittest
from pathlib import Path

from commands import ABORTED, PASSED, PATIENCE_S, PROGRAM, USAGE, CommandTest

STATUS = b'{"dwcp":1,"id":4,"do":"status"}\n'
ENDING = "dwcp: shutting down and rolling back where possible; signal again to exit immediately\n"
UNKNOWN_PEER = "peers: {b: ['no..name:1']}"  # no name service is asked for what is no name


class Witness(CommandTest):
    def launch(self, more: str = "", words: str = "--witness", control: str = "", security: str = "plain_text: true", **environment: str) -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        (self.folder / "agent.yaml").write_text(
            f"node: a\nlisten: ['127.0.0.1:{port}']\ndiscovery: false\nsecurity: {{{security}, authority: {self.folder}/authority}}\n"
            f"control: {{socket: {self.folder}/agent{control}}}\nstate: {self.folder}/state\nlibvirt: {{uri: 'none:///', socket: {self.folder}/none, "
            f"runtime: {self.folder}/runtime}}\n{more}\n")
        inherited = {key: value for key, value in os.environ.items() if key not in ("JOURNAL_STREAM", "NOTIFY_SOCKET")}
        self.process = subprocess.Popen([PROGRAM, "agent", "--config", "agent.yaml", *words.split()], cwd=self.folder, env=inherited | environment,
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.process.communicate)
        self.addCleanup(self.process.kill)

    def log_until(self, text: str) -> str:
        log = ""
        while text not in log:
            line = self.process.stderr.readline()
            self.assertTrue(line, log)
            log += line
        return log

    def ready(self, *arguments: str, **more: str) -> str:
        self.launch(*arguments, **more)
        return self.log_until("agent.ready")

    def client(self, says: bytes) -> socket.socket:
        client = socket.socket(socket.AF_UNIX)
        self.addCleanup(client.close)
        client.settimeout(PATIENCE_S)
        client.connect(str(self.folder / "agent"))
        client.sendall(says)
        return client

    def all_heard(self, client: socket.socket) -> str:
        with client.makefile() as stream:
            return stream.read()

    def http(self, request: str) -> str:
        return self.all_heard(self.client(f"{request} HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\n\r\n".encode()))

    def answer(self, client: socket.socket) -> dict:
        with client.makefile() as stream:
            return json.loads(stream.readline())

    def test_the_log_is_for_people_a_journal_or_programs(self) -> None:
        for words, environment, end, line in (("", {}, signal.SIGINT, r"^20\S+Z agent.ready node=a\n$"),
                                              ("", {"JOURNAL_STREAM": "8:9", "NOTIFY_SOCKET": ""}, signal.SIGTERM, r"^agent.ready node=a\n$"),
                                              ("--log-json", {"NOTIFY_SOCKET": "n" * 4000}, signal.SIGTERM, r'^\{"time":"\S+"name":"agent.ready","node":"a"')):
            self.assertRegex(self.ready(words=f"--witness {words}", **environment), line)
            self.process.send_signal(end)
            self.assertEqual(self.end(), (PASSED, "", ENDING))

    def test_what_may_be_mended_later_is_said_first(self) -> None:
        warning = r"^dwcp: agent.yaml:\S+ peers.b: host 'no..name'.* lookup is retried"
        self.launch(UNKNOWN_PEER, "--check")
        status, _, beside = self.end()
        self.assertEqual(status, PASSED)
        self.assertRegex(beside, warning)
        self.assertRegex(self.ready(UNKNOWN_PEER), warning)

    def test_the_flag_keeps_the_registry_of_the_file(self) -> None:
        self.launch("registry: {kind: hosts, lease: 20s, fence: {program: /bin/true}}", "--witness --check")
        self.assertIn("losing quorum for 20 s", self.end()[1])
        self.launch("registry: {kind: etcd, etcd: {endpoints: ['https://127.0.0.1:1']}}", "--witness --check")
        self.assertEqual(self.end(), (USAGE, "", "dwcp: bad configuration: --witness: this cluster uses etcd (registry.kind), so it has no voters\n"))

    def test_a_voter_that_is_no_witness_needs_a_hypervisor(self) -> None:
        self.launch("registry: {kind: hosts}", "")
        self.assertRegex(self.process.stderr.readline(), "^dwcp: .*(none|libvirt)")

    def test_a_group_that_is_not_there_is_named(self) -> None:
        self.launch(control=", group: no-such-group")
        self.assertEqual(self.end(), (USAGE, "", "dwcp: bad configuration: control.group: this host has no group 'no-such-group'\n"))

    def test_it_watches_its_certificate(self) -> None:
        for words in ("init", "issue a --role host --days 2"):
            subprocess.run([PROGRAM, "pki", *words.split(), "--folder", self.folder / "pki"], capture_output=True, timeout=PATIENCE_S, check=True)
        log = self.ready(security="certificate: pki/a/node.pem, key: pki/a/node.key, authorities: pki/ca.pem")
        os.utime(self.folder / "pki/a/node.pem")
        self.process.send_signal(signal.SIGHUP)
        self.assertIn("security.renewed days_left=", log + self.log_until("agent.reloaded"))

    def test_it_knows_who_asks(self) -> None:
        self.ready()
        self.assertIn(" 404 ", self.http("DELETE /v1/migrations/7"))
        user = next((one.pw_name for one in pwd.getpwall() if one.pw_uid == os.getuid()), f'"user {os.getuid()}"')
        self.assertIn(f'from="this host, process {os.getpid()}" by={user} ', self.log_until("api.request_refused"))

    def test_it_tells_the_figures_of_its_process(self) -> None:
        self.ready()
        proc = Path(f"/proc/{self.process.pid}")
        tick = 1 / os.sysconf("SC_CLK_TCK")
        before = (proc / "stat").read_text().split()
        figures = {name: float(value) for name, value in re.findall(r"^process_(\w+) (\S+)", self.http("GET /metrics"), re.M)}
        after = (proc / "stat").read_text().split()
        booted = int(re.search(r"btime (\d+)", Path("/proc/stat").read_text())[1])
        self.assertAlmostEqual(figures["start_time_seconds"], booted + int(before[21]) * tick, delta=5)
        self.assertAlmostEqual(figures["resident_memory_bytes"] / (int(after[23]) * resource.getpagesize()), 1, delta=0.3)
        self.assertGreater(figures["cpu_seconds_total"], max(0, (int(before[13]) + int(before[14]) - 1) * tick))
        self.assertLess(figures["cpu_seconds_total"], (int(after[13]) + int(after[14]) + 3) * tick)

    def test_a_reader_that_is_gone_or_a_full_quota_does_not_end_it(self) -> None:
        self.ready()
        for harmless in (signal.SIGPIPE, signal.SIGXFSZ):
            self.process.send_signal(harmless)
            self.assertTrue(self.answer(self.client(STATUS))["ok"])

    def test_only_a_capital_letter_begins_http(self) -> None:
        self.ready()
        for first in "@[":
            client = self.client(first.encode() + b"\n\n" + STATUS)
            client.shutdown(socket.SHUT_WR)
            self.assertEqual([json.loads(line)["ok"] for line in self.all_heard(client).splitlines()], [False, True])
        for first in "AZ":
            self.assertRegex(self.http(f"{first} /v1/cluster"), "^HTTP/1.1 4")

    def test_clients_that_are_gone_leave_room_and_no_descriptor(self) -> None:
        self.ready()
        resource.prlimit(self.process.pid, resource.RLIMIT_NOFILE, (60, 60))
        for _ in range(70):
            with self.client(STATUS) as client:
                client.shutdown(socket.SHUT_WR)
                self.assertTrue(json.loads(self.all_heard(client))["ok"])
            self.client(STATUS).close()
            with self.client(b"GET /v1/cluster HTTP/1.1\r\nHost: dwcp\r\n\r\n") as client:
                self.assertEqual(client.recv(12), b"HTTP/1.1 200")

    def test_a_full_house_refuses_the_control_protocol_and_serves_http(self) -> None:
        self.ready()
        slow = self.client(b"")
        for _ in range(63):
            self.assertTrue(self.answer(self.client(STATUS))["ok"])
        self.assertIn("64 concurrent clients", self.all_heard(self.client(b"")))
        self.process.send_signal(signal.SIGSTOP)  # so that their words are there when they are let in
        request = b"GET /v1/cluster HTTP/1.1\r\nHost: dwcp\r\n\r\n"
        control, http = self.client(STATUS), self.client(request)
        self.process.send_signal(signal.SIGCONT)
        self.assertIn("64 concurrent clients", json.loads(self.all_heard(control))["error"]["detail"])
        slow.sendall(request)  # it came while there was room, and may take its time
        self.assertEqual([client.recv(12) for client in (http, slow)], [b"HTTP/1.1 200"] * 2)

    @unittest.skipIf("undefined" in os.environ.get("DWCP_SANITIZE", ""),
                     "UBSan needs a free descriptor to check a vptr, and reports a valid one without it")
    def test_it_outlives_being_out_of_descriptors(self) -> None:
        self.ready()
        limits = resource.prlimit(self.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(self.process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
        client = self.client(STATUS)
        log = self.log_until("control.accept_failed") + self.log_until("control.accept_failed")
        resource.prlimit(self.process.pid, resource.RLIMIT_NOFILE, limits)
        self.assertTrue(self.answer(client)["ok"])
        first, second = re.findall(r"^(\S+) control.accept_failed", log, re.M)
        self.assertNotEqual(first, second, "it does not pause")

    def stuck_client(self) -> None:
        """It asks more than its socket holds answers, and reads none."""
        client = self.client(STATUS * 2000)
        client.recv(1, socket.MSG_PEEK)

    def test_a_client_that_does_not_read_does_not_keep_it(self) -> None:
        self.ready()
        self.stuck_client()
        self.process.terminate()
        self.assertEqual(self.end(), (PASSED, "", ENDING))

    def test_a_second_signal_ends_it_at_once(self) -> None:
        self.ready()
        self.stuck_client()
        for one in (signal.SIGSTOP, signal.SIGTERM, signal.SIGINT, signal.SIGCONT):  # both are there before it acts
            self.process.send_signal(one)
        self.assertEqual(self.end(), (ABORTED, "", ENDING))


if __name__ == "__main__":
    unittest.main()
