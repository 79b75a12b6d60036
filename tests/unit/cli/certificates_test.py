"""Revocation, renewal and CA rotation, on agent processes."""

import json
import shutil
import subprocess
import unittest
import urllib.request
from pathlib import Path

from program_case import USAGE
from witnesses import Witnesses, metrics

ROOT = Path(__file__).resolve().parents[3]
PROMETHEUS = shutil.which("prometheus") or shutil.which("prometheus", path=ROOT / "build/deps/usr/bin")


class Certificates(Witnesses):
    def test_a_revocation_closes_connections_and_outlasts_a_restart_without_quorum(self):
        self.form("ab")
        for user, subject in ("by-name", "by-name"), ("by-file", "issued/by-file/node.pem"):
            self.issue(user)
            connection = self.connect(user, "b")
            self.until(lambda connection=connection: "dwcp_registry_quorum 1" in metrics(connection))
            self.ask("a", f"pki revoke {subject}")
            self.until(lambda connection=connection: not metrics(connection))
        self.assertIn("'a'", self.ask("a", "pki revoke a", USAGE))
        self.assertIn("'xyz'", self.ask("a", "pki revoke --serial xyz", USAGE))
        self.logged("b", "security.revoked entries=2")
        self.kill("ab")
        self.launch("b")
        self.assertEqual([metrics(self.connect(user, "b")) for user in ("by-name", "by-file")], ["", ""])
        self.issue("by-name")
        self.until(lambda: "dwcp_registry_quorum 0" in metrics(self.connect("by-name", "b")))

    def test_a_rotation_moves_the_ca_and_closes_connections_of_the_old_one(self):
        self.form("ab")
        self.issue("monitor")
        connection = self.connect("monitor", "a")
        self.assertTrue(metrics(connection))
        self.assertEqual(self.ask("b", "pki rotate")["rotation"], "reissued")
        self.assertTrue(metrics(connection))
        self.assertEqual(self.ask("b", "pki rotate --finish")["rotation"], "done")
        self.assertFalse(metrics(connection))
        self.add("c", "b")
        self.until(lambda: self.voters("c") == ["a", "b", "c"])
        self.assertEqual(self.ask("c", "doctor")["ca_hosts"], ["b"])

    def test_a_certificate_of_an_earlier_release_gains_role_and_address(self):
        self.form("ab")
        self.kill("b")
        self.dwcp("pki issue --folder a/authority --into issued b")
        shutil.copytree(self.folder / "issued/b", self.folder / "b/pki", dirs_exist_ok=True)
        self.launch("b")
        self.logged("b", "security.renewed")
        facts, = self.json_of("pki show b/pki/node.pem")
        self.assertEqual((facts["role"], facts["addresses"]), ("host", ["127.0.0.1"]))

    @unittest.skipUnless(PROMETHEUS, "needs Debian's package prometheus")
    def test_prometheus_scrapes_a_new_cluster(self):
        self.form("ab")
        self.issue("prometheus")
        shutil.copytree(self.folder / "issued/prometheus", self.folder / "dwcp-pki")
        shutil.copy(ROOT / "packaging/monitoring/dwcp-alerts.yml", self.folder)
        config = (ROOT / "packaging/monitoring/prometheus.yml").read_text().replace("15s", "1s")
        self.file("prometheus.yml",
                  config.replace("host-a:4700", self.addresses["a"]).replace("host-b:4700", self.addresses["b"]))
        address = self.free_address()
        command = [
            PROMETHEUS, "--config.file=prometheus.yml", "--storage.tsdb.path=data", f"--web.listen-address={address}"]
        server = self.enterContext(subprocess.Popen(command, cwd=self.folder, stderr=subprocess.DEVNULL))
        self.addCleanup(server.kill)

        def target_health():
            try:
                opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
                with opener.open(f"http://{address}/api/v1/targets") as response:
                    return [target["health"] for target in json.load(response)["data"]["activeTargets"]]
            except OSError:
                return []
        self.until(lambda: target_health() == ["up", "up"])


if __name__ == "__main__":
    unittest.main()
