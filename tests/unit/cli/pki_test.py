"""dwcp pki: the files that it makes, what it says of them, and what it refuses."""

from __future__ import annotations

import base64
import hashlib
import json
import re
import unittest
from datetime import date, datetime, timedelta, timezone

from program_case import FAILED, PASSED, USAGE, ProgramCase
from transcript import expect_text


def der_of(pem: str) -> bytes:
    return base64.b64decode("".join(pem.splitlines()[1:-1]))


def pem_of(der: bytes) -> str:
    return f"-----BEGIN CERTIFICATE-----\n{base64.encodebytes(der).decode()}-----END CERTIFICATE-----\n"


def fingerprint(pem: str) -> str:
    return hashlib.sha256(der_of(pem)).digest().hex(":").upper()


def dated(pem: str, begins: str, ends: datetime) -> str:
    """The same with other dates. Nobody would trust it, but it can be shown."""
    times = iter((begins, ends.strftime("%y%m%d%H%M%S")))
    return pem_of(re.sub(rb"(?<=\x17\x0d)\d{12}(?=Z)", lambda _: next(times).encode(), der_of(pem), count=2))


class Pki(ProgramCase):
    def lasts(self, facts: dict, days: int) -> None:
        self.assertIn(facts["days_left"], (days - 1, days))
        self.assertIn((date.fromisoformat(facts["valid_until"]) - date.fromisoformat(facts["valid_from"])).days, (days, days + 1))

    def modes_in(self, folder: str) -> dict:
        return {file.name: file.stat().st_mode & 0o777 for file in (self.folder / folder).iterdir()}

    def test_an_authority_is_replaced_only_when_that_is_said(self) -> None:
        self.shows("pki init --cluster prod --folder ca")
        self.assertEqual(self.modes_in("ca"), {"ca.key": 0o600, "ca.pem": 0o644, "cluster": 0o644})
        self.assertEqual(self.text_of("ca/cluster"), "prod\n")
        self.refuses("pki init --folder ca", USAGE, "already exists")
        (self.folder / "ca/ca.key").unlink()
        self.refuses("pki init --folder ca", USAGE, "already exists")
        facts = self.json_of("pki init --folder ca --replace --days 30")
        self.lasts(facts, 30)
        self.assertEqual((facts["subject"], facts["authority"], facts["fingerprint_sha256"]),
                         ("CN=dwcp authority of default", True, fingerprint(self.text_of("ca/ca.pem"))))

    def test_a_cluster_has_a_name_of_one_line(self) -> None:
        for name in ("", "x" * 256, "a\nb"):
            status, output, said = self.dwcp(f"pki init --cluster '{name}'")
            self.assertEqual((status, output), (USAGE, ""))
            self.assertRegex(said, r"^dwcp: bad value: cluster '.*'; expected a single-line name of 1 to 255 bytes\n$")
        self.assertEqual(self.names_in("."), [])
        self.lasts(self.json_of(f"pki init --cluster {'x' * 255}"), 3650)

    def test_each_node_gets_a_folder_and_is_told_where_it_belongs(self) -> None:
        self.output("pki init --cluster prod --folder ca")
        said = self.output("pki issue --folder ca --role host a b") + self.output("pki issue --folder ca --role viewer --into people ann")
        expect_text(self, re.sub(r"\d{4}-\d\d-\d\d", "DAY", said))
        self.assertGreater(date.fromisoformat(said.split()[2][:-1]), date.today() + timedelta(360))
        for folder in ("ca/b", "people/ann"):
            self.assertEqual(self.modes_in(folder), {"node.key": 0o600, "node.pem": 0o644, "ca.pem": 0o644})
            self.assertEqual(self.text_of(f"{folder}/ca.pem"), self.text_of("ca/ca.pem"))
        for kept, gone in (("a/node.key", "a/node.pem"), ("b/node.pem", "b/node.key")):
            (self.folder / "ca" / gone).unlink()
            self.refuses(f"pki issue --folder ca --role host {kept[0]}", USAGE, "already exists")

    def test_what_was_issued_is_told_to_programs(self) -> None:
        self.output("pki init --cluster prod")
        status, output, said = self.dwcp("pki issue a --address a.example --json")
        self.assertEqual(status, PASSED)
        expect_text(self, said)
        (facts,) = json.loads(output)
        self.lasts(facts, 365)
        pem = self.text_of("dwcp-pki/a/node.pem")
        self.assertIn(bytes.fromhex(facts["serial"]), der_of(pem))
        self.assertEqual(facts, facts | {"name": "dwcp://prod/a", "subject": "CN=a", "issuer": "CN=dwcp authority of prod", "authority": False,
                                         "key": "ED25519", "fingerprint_sha256": fingerprint(pem), "role": "", "addresses": ["a.example"]})
        (again,) = self.json_of("pki issue a --role operator --days 2 --replace")
        self.lasts(again, 2)
        self.assertEqual(again["role"], "operator")

    def test_a_node_has_a_name_that_a_folder_may_have(self) -> None:
        self.output("pki init")
        for name in ("", ".", "..", "a/b", "x" * 256):
            self.refuses(f"pki issue --role host '{name}'", USAGE, "bad value")
        self.refuses("pki issue --role host a b --address a.example", USAGE, "bad value")
        self.assertEqual(self.names_in("dwcp-pki"), ["ca.key", "ca.pem", "cluster"])
        self.output(f"pki issue --role host {'x' * 255}")

    def test_certificates_are_shown_in_order_and_one_that_ended_decides(self) -> None:
        self.output("pki init --cluster prod")
        self.output("pki issue --role host a --address a.example --address ::1")
        node, authority = self.text_of("dwcp-pki/a/node.pem"), self.text_of("dwcp-pki/ca.pem")
        now = datetime.now(timezone.utc)
        of_node = "node         dwcp://prod/host/a", "  address      a.example\n  address      ::1\n"
        expected = {}
        for name, pem, (first, last), hours, left in (
            ("shown/c.pem", node, of_node, 12, "0 days left"),
            ("shown/a.pem", node, of_node, -1, "EXPIRED"),
            ("shown/d.pem", node, of_node, 36, "1 day left"),
            ("shown/b/ca.pem", authority, ("CA           CN=dwcp authority of prod", ""), 60, "2 days left"),
        ):
            ends = now + timedelta(hours=hours)
            text = self.file(name, dated(pem, "201009120000", ends)).read_text()
            expected[name] = (f"{name}\n  {first}\n  issued by    CN=dwcp authority of prod\n  valid        2020-10-09 to {ends.date()}, {left}\n"
                              f"  key          ED25519\n  SHA-256      {fingerprint(text)}\n{last}")
        self.file("shown/notes.txt", "no certificate")
        self.assertEqual(self.output("pki show shown", FAILED), "".join(expected[name] for name in sorted(expected)))
        self.assertEqual(self.output("pki show shown/c.pem"), expected["shown/c.pem"])
        self.assertEqual([(one["file"], one["days_left"]) for one in self.json_of("pki show shown", FAILED)],
                         [("shown/a.pem", -1), ("shown/b/ca.pem", 2), ("shown/c.pem", 0), ("shown/d.pem", 1)])

    def test_a_certificate_without_a_nodes_name_says_so(self) -> None:
        self.output("pki init")
        self.output("pki issue --role host a")
        self.file("other.pem", pem_of(der_of(self.text_of("dwcp-pki/a/node.pem")).replace(b"dwcp://", b"http://")))
        self.assertEqual(self.output("pki show other.pem").splitlines()[1], "  node         CN=a, not a node name")

    def test_what_is_no_certificate_is_named(self) -> None:
        self.file("some/notes.txt", "no certificate")
        self.refuses("pki show none", USAGE, "not found")
        self.refuses("pki show some", USAGE, "not found")
        status, _, said = self.dwcp("pki show some/notes.txt")
        self.assertEqual(status, USAGE)
        self.assertRegex(said, "^dwcp: bad value: some/notes.txt: .*certificate")


if __name__ == "__main__":
    unittest.main()
