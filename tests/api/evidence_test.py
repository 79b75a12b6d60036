"""`dwcp evidence` and `dwcp slo` on a demo cluster."""

import base64
import hashlib
import json
import shutil
import subprocess
from pathlib import Path

import oscal_profile
from demo_cluster import PROGRAM, ClusterCase, eventually, run

MARKUP = "<script>alert(1)</script>"


class Evidence(ClusterCase):
    def dwcp(self, *arguments: object, status: int = 0) -> str:
        done = subprocess.run([PROGRAM, *map(str, arguments), "--socket", self.hosts["host-a"]["socket"]],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def collect(self, name: str, status: int, *arguments: str) -> list[dict[str, str]]:
        summary = json.loads(self.dwcp("evidence", "--json", "--out", self.folder / name, *arguments, status=status))
        oscal = json.loads((self.folder / name / "oscal.json").read_text())
        oscal_profile.validate(oscal)
        self.assertEqual(len(oscal["assessment-results"]["results"][0].get("findings", [])), len(summary["findings"]))
        return summary["findings"]

    def await_record(self, host: str, text: str) -> None:
        eventually(lambda: any(text in file.read_text() for file in (self.folder / "c" / host).rglob("history/*")))

    def migrate_in_plain_text(self) -> None:
        files = {file: file.read_text() for file in self.folder.glob("c/host-*/agent.yaml")}
        self.restart_with_security("plain_text: true")
        self.dwcp("migrate", "web-1", "--to", "host-b")
        self.await_record("host-a", '"completed"')
        self.assertEqual(len(self.collect("unsigned", 1, "--allow-unsigned")), 1)
        self.dwcp("evidence", "--verify", self.folder / "unsigned", "--ca", self.pki / "ca.pem", status=1)
        for file, text in files.items():
            file.write_text(text)
        self.restart_with_security("plain_text: false")
        eventually(lambda: not self.get("/v1/slo", via="host-a")["missing"])

    def test_planted_faults_become_findings(self) -> None:
        self.start_cluster(hosts=2)
        self.assertEqual(self.collect("clean", 0), [])
        self.migrate_in_plain_text()
        self.dwcp("cluster", "rules", "keep", "db-1", "in", "host-a")
        self.dwcp("migrate", "db-1", "--to", "host-b")
        self.request("POST", "/v1/rules", {"rule": MARKUP}, via="host-b")
        self.await_record("host-b", '"audit","host-b"')
        log, = (self.folder / "c/host-b").rglob("audit/*.jsonl")
        eventually(lambda: MARKUP in log.read_text())
        log.write_text(log.read_text().replace('"who":"admin"', '"who":"other"'))

        found = {finding["item"]: finding["text"] for finding in self.collect("planted", 1)}
        self.assertEqual(set(found), {"audit", "encryption", "residency"})
        page = (self.folder / "planted/report.html").read_text()
        for item, subject in ("audit", "host-b"), ("encryption", "web-1"), ("residency", "db-1"):
            self.assertIn(subject, found[item])
            self.assertIn(found[item], page)
        self.assertIn("alert(1)", page)
        self.assertNotIn("<script", page)
        earlier = self.collect("earlier", 1, "--from", "2d", "--to", "1d")
        self.assertEqual([finding["item"] for finding in earlier], ["audit"])

    def test_a_bundle_verifies_offline_until_it_is_changed(self) -> None:
        self.start_cluster(hosts=2)
        viewer = self.user("viewer")
        self.assertEqual([self.request("GET", f"/v1/{path}", via="host-b", pki=viewer).status
                          for path in ("slo", "evidence", "evidence/host", "history")], [200, 403, 403, 403])
        self.collect("bundle", 0)
        bundle, ca = self.folder / "bundle", self.pki / "ca.pem"
        self.dwcp("evidence", "--out", bundle, status=2)
        self.process.kill()
        users = json.loads((bundle / "evidence.json").read_text())["items"]["access"]["records"]["users"]
        self.assertIn(("viewer", "host-b"), [(user["role"], user["hosts"]) for user in users])
        components = json.loads((bundle / "sbom.cdx.json").read_text())["components"]
        self.assertIn("operating-system", [one["type"] for one in components])
        self.assertRegex(" ".join(one.get("purl", "") for one in components), r"libssl\S*distro=")

        self.dwcp("evidence", "--verify", bundle, "--ca", ca)
        self.verify_with_openssl(bundle)
        run(PROGRAM, "pki", "init", "--folder", self.folder / "other")
        self.dwcp("evidence", "--verify", bundle, "--ca", self.folder / "other/ca.pem", status=1)
        for number, change in enumerate((lambda copy: (copy / "report.html").write_text(""), self.forge,
                                         lambda copy: (copy / "oscal.json").unlink(),
                                         lambda copy: (copy / "extra.html").write_text(""))):
            copy = shutil.copytree(bundle, self.folder / str(number))
            change(copy)
            self.dwcp("evidence", "--verify", copy, "--ca", ca, status=1)

    def verify_with_openssl(self, bundle: Path) -> None:
        (self.folder / "sig").write_bytes(base64.b64decode((bundle / "SHA256SUMS.sig").read_text()))
        run("sha256sum", "-c", "SHA256SUMS", cwd=bundle)
        run(*"openssl pkeyutl -verify -certin -inkey signer.pem -rawin -in SHA256SUMS -sigfile ../sig".split(),
            cwd=bundle)

    @staticmethod
    def forge(bundle: Path) -> None:
        page, manifest = bundle / "report.html", bundle / "SHA256SUMS"
        old, new = (hashlib.sha256(content).hexdigest() for content in (page.read_bytes(), b""))
        page.write_bytes(b"")
        manifest.write_text(manifest.read_text().replace(old, new))

    def test_downtime_beyond_the_budget_fails_the_check_and_raises_an_alert(self) -> None:
        self.start_cluster(hosts=2)
        self.dwcp("migrate", "web-1", "--to", "host-b")
        strict = "--objective", "99.9999999%"
        self.dwcp("slo", "db-*", "--check", *strict)
        report = json.loads(self.dwcp("slo", "--json", "--check", *strict, status=1))
        self.assertEqual([guest["guest"] for guest in report["guests"] if guest["service"]["alert"] != "none"],
                         ["web-1"])
        self.assertIn("switchover", self.dwcp("slo", "web-1", "--timeline"))
        self.dwcp("slo", "--check", "--to", "1d", status=1)
        for wrong in ("--objective", "100%"), ("--from", "soon"), ("--from", "1h", "--to", "2h"):
            self.dwcp("slo", *wrong, status=2)
        eventually(lambda: "\ndwcp_slo_availability_ratio 0." in self.request("GET", "/metrics", via="host-a").text)
