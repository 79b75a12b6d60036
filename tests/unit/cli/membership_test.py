"""dwcp cluster init, invite, join and key: how a host becomes a member. And dwcp audit, which tells who asked for that."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import socket
import ssl
import subprocess
import unittest

from program_case import FAILED, PASSED, PATIENCE, PROGRAM, USAGE, ProgramCase
from transcript import expect_text

TOKEN = re.compile("dwcp1-[a-z2-7]+")
INIT = "cluster init --folder etc --state state"


class Membership(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        self.address = f"127.0.0.1:{self.held_port().getsockname()[1]}"

    def begin(self) -> str:
        """The line by which another host joins the cluster, whose agent runs. A witness needs no hypervisor."""
        line = self.json_of(f"{INIT} --name prod --node a --listen {self.address}")["join"].removeprefix("dwcp ")
        agent = self.start("agent --config etc/agent.yaml", {"DWCP_REGISTRY_WITNESS": "true", "DWCP_CONTROL_SOCKET": str(self.folder / "s")})
        self.assertTrue(any("agent.ready" in said for said in agent.stderr))
        return line

    def test_the_first_host_is_told_how_to_go_on(self) -> None:
        self.shows(f"{INIT} --name prod --node a --listen {self.address} --root host")
        expect_text(self, self.text_of("etc/agent.yaml"))
        self.assertEqual({file.name: file.stat().st_mode & 0o777 for file in (self.folder / "etc/authority").iterdir()},
                         {"ca.key": 0o600, "ca.pem": 0o644, "cluster": 0o644})
        self.assertEqual(self.text_of("etc/authority/cluster"), "prod\n")
        self.assertEqual(self.names_in("state"), ["invitations", "registry.begin"])
        self.assertEqual([(one["name"], (one["days_left"] + 1) // 5 * 5) for one in self.json_of("pki show etc")],
                         [("", 3650), ("", 3650), ("dwcp://prod/host/a", 365)])

    def test_a_host_is_set_up_once(self) -> None:
        init = f"{INIT} --listen {self.address}"
        made = self.json_of(init)
        del made["changes"]  # they depend on this machine
        self.assertEqual(made | {"join": TOKEN.sub("TOKEN", made["join"])}, {
            "cluster": "default", "node": socket.gethostname(), "listen": self.address, "configuration": "etc/agent.yaml",
            "authority": "etc/authority", "join": f"dwcp cluster join {self.address} --token TOKEN"})
        key = self.text_of("etc/authority/ca.key")
        for words in (init, made["join"].removeprefix("dwcp ") + " --folder etc --state state"):
            self.refuses(words, USAGE, "already exists")
        (self.folder / "etc/agent.yaml").unlink()
        shutil.rmtree(self.folder / "etc/pki")
        self.refuses(init, USAGE, "already exists")
        self.assertEqual(self.text_of("etc/authority/ca.key"), key)

    def test_each_invitation_is_another(self) -> None:
        first = self.json_of(f"{INIT} --node a --listen {self.address}")["join"]
        second, third = self.output("cluster invite --config etc/agent.yaml"), self.output("cluster invite --config etc/agent.yaml --json")
        expect_text(self, second + third)
        kept = [self.text_of(f"state/invitations/{name}").split()[1] for name in self.names_in("state/invitations")]
        self.assertCountEqual(TOKEN.findall(first + second + third), kept)

    def test_a_host_joins_and_knows_whom_it_asked(self) -> None:
        line = self.begin()
        self.shows(f"{line} --node b --listen 10.0.0.2 --folder b --state of-b --root host")
        self.assertIn(f'listen: ["10.0.0.2:4700"]\npeers:\n  "a": ["{self.address}"]\nstate: "{self.folder}/of-b"\n', self.text_of("b/agent.yaml"))
        self.assertEqual(self.text_of("b/pki/ca.pem"), self.text_of("etc/authority/ca.pem"))
        self.assertEqual(self.json_of("cluster key --config b/agent.yaml")["node"], "b", "key and certificate belong together")
        self.refuses(f"{line} --node c --folder c --state of-c", FAILED, "not trusted")
        self.assertFalse((self.folder / "c").exists())

    def test_one_that_joins_has_its_hosts_name_and_the_address_that_it_came_from(self) -> None:
        joined = self.json_of(f"{self.begin()} --folder b --state of-b")
        del joined["changes"]
        self.assertEqual(joined,
                         {"cluster": "prod", "node": socket.gethostname(), "listen": "127.0.0.1:4700", "configuration": "b/agent.yaml"})

    def test_where_no_agent_answers_nobody_joins(self) -> None:
        line = self.json_of(f"{INIT} --node a --listen {self.address}")["join"].removeprefix("dwcp ")
        self.refuses(f"{line} --folder b --state of-b", FAILED, "unreachable")

    def test_a_certificate_is_no_proof_of_knowing_the_token(self) -> None:
        listener = self.held_port()
        listener.listen()
        listener.settimeout(PATIENCE)
        line = self.json_of(f"{INIT} --node a --listen 127.0.0.1:{listener.getsockname()[1]}")["join"].removeprefix("dwcp ")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / "etc/pki/node.pem", self.folder / "etc/pki/node.key")
        joining = self.start(f"{line} --folder b --state of-b")
        with self.assertRaises(OSError):
            context.wrap_socket(listener.accept()[0], server_side=True).close()
        status, _, said = self.end_of(joining)
        self.assertEqual(status, FAILED)
        self.assertRegex(said, "^dwcp: not trusted: .* does not know this token")

    def test_a_voters_key_stays_and_goes_by_the_name_of_its_host(self) -> None:
        self.output(f"{INIT} --node certified --listen {self.address}")
        told = self.output("cluster key --config etc/agent.yaml")
        self.assertRegex(told, "^certified: [0-9a-f]{64}\n$")
        key = told.split()[1]
        self.assertNotIn(key, self.text_of("state/voter.key"), "which is the secret")
        self.assertEqual(self.json_of("cluster key --config etc/agent.yaml", DWCP_NODE="said"), {"node": "said", "key": key})
        self.file("plain.yaml", f"listen: ['{self.address}']\nstate: {self.folder}/state\nsecurity: {{plain_text: true}}\n")
        self.assertEqual(self.json_of("cluster key --config plain.yaml"), {"node": socket.gethostname(), "key": key})


class ListenAddress(ProgramCase):
    """Of a host that is a network namespace, with what `ip` is told here."""

    def chosen(self, *orders: str) -> str:
        pairs = [f"link add name {one} type veth peer name {other}" for one, other in (("north", "south"), ("east", "west"))]
        self.file("network", "\n".join([*pairs, *(f"link set {name} up" for name in ("lo", "north", "south", "east")), *orders, ""]))
        shutil.rmtree(self.folder / "etc", ignore_errors=True)
        script = f'ip -batch network && echo made && exec "$0" {INIT} --node a --json'
        done = subprocess.run(["sh", "-c", 'unshare -rn sh -c "$0" "$1"', script, PROGRAM], cwd=self.folder, capture_output=True, text=True,
                              timeout=PATIENCE, check=False, env=self.environment | {"PATH": os.environ["PATH"] + ":/usr/sbin"})
        if not done.stdout.startswith("made\n"):
            self.skipTest(f"no network of its own: {done.stderr}")
        self.assertEqual(done.returncode, USAGE if done.stderr else PASSED)
        return done.stderr or json.loads(done.stdout.removeprefix("made\n"))["listen"]

    def test_is_that_by_which_the_world_is_reached(self) -> None:
        self.assertEqual(self.chosen("address add 10.1.0.1/24 dev north", "address add 10.2.0.1/24 dev south",
                                     "address add fd00::1/64 dev south nodad", "route add default dev south"), "10.2.0.1:4700")

    def test_is_the_only_one_that_others_can_reach(self) -> None:
        self.assertEqual(self.chosen("address add 10.1.0.1/24 dev north", "address add 10.4.0.1/24 dev west"), "10.1.0.1:4700")
        self.assertEqual(self.chosen("address add fd00::1/64 dev north nodad", "address add fe80::1/64 dev north nodad"), "[fd00::1]:4700")

    def test_is_asked_for_where_that_does_not_tell(self) -> None:
        for orders in ((), ("address add 10.1.0.1/24 dev north", "address add 10.2.0.1/24 dev east")):
            self.assertRegex(said := self.chosen(*orders), "^dwcp: bad value: ")
            expect_text(self, said)


class Audit(ProgramCase):
    def test_a_log_of_several_files_is_read_in_order(self) -> None:
        digest = ""
        for entry in range(7, 13):
            said = f'{{"entry":{entry},"time":"at {entry}"'
            digest = hashlib.sha256(f"{digest}\n{said}".encode()).hexdigest()
            self.file(f"state/audit/{entry:012}.jsonl", f'{said},"digest":"{digest}"}}\n')
        self.file("state/audit/notes.txt", "no entry\n")
        verify = "audit verify --state state"
        self.shows(verify)
        self.assertEqual(self.json_of(verify), {"intact": True, "entries": 6, "first": 7, "last": 12, "begins": "at 7", "ends": "at 12", "wrong": ""})
        (self.folder / "state/audit/000000000009.jsonl").unlink()
        wrong = "state/audit/000000000010.jsonl:1: entry 10 follows entry 8"
        self.assertEqual(self.output(verify, FAILED), f"changed: {wrong}\n")
        told = self.json_of(verify, FAILED)
        self.assertEqual((told["intact"], told["wrong"]), (False, wrong))

    def test_what_cannot_be_read_is_not_intact(self) -> None:
        verify = "audit verify --state ."
        self.refuses(verify, FAILED, "storage failed")
        (self.folder / "audit").mkdir()
        self.assertEqual(self.output(verify), "no entries\n")
        (self.folder / "audit/1.jsonl").symlink_to("gone")
        self.refuses(verify, FAILED, "storage failed")


if __name__ == "__main__":
    unittest.main()
