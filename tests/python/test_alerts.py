"""The alert rules do what they say, and every expression of the dashboard is one of PromQL. By promtool, which comes with Prometheus."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from support import ROOT, FolderCase

MONITORING = ROOT / "packaging/monitoring"
PROMTOOL = shutil.which("promtool") or shutil.which("promtool", path=Path(__file__).resolve().parents[2] / "build/deps/usr/bin")


@unittest.skipIf(PROMTOOL is None, "not installed: promtool (Debian's package prometheus)")
class Alerts(FolderCase):
    def promtool(self, *arguments: str | Path) -> None:
        done = subprocess.run([str(PROMTOOL), *arguments], capture_output=True, text=True, cwd=MONITORING)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_rules(self) -> None:
        self.promtool("test", "rules", "dwcp-alerts-test.yml")

    def test_the_example(self) -> None:
        self.promtool("check", "config", "--syntax-only", "prometheus.yml")

    def test_the_dashboards_expressions(self) -> None:
        board = json.loads((MONITORING / "dwcp-dashboard.json").read_text(encoding="utf-8"))
        found = [target["expr"] for panel in board["panels"] for target in panel.get("targets", [])]
        self.assertGreater(len(found), 15)
        # Grafana puts values in place of these.
        plain = [re.sub(r"\$host\b", ".*", expression).replace("$__rate_interval", "5m") for expression in found]
        rules = [{"record": f"panel:{number}", "expr": expression} for number, expression in enumerate(plain)]
        self.promtool("check", "rules", self.write("rules.yml", json.dumps({"groups": [{"name": "board", "rules": rules}]})))


if __name__ == "__main__":
    unittest.main()
