"""The agent's systemd unit: it grants what the agent does, and the documents say how exposed it is."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
UNIT = ROOT / "cli/agent/dwcp-agent.service"
# Writes to a folder as its owner, where a file server takes root for nobody (hypervisor/libvirt/host/shared_marks.cpp).
AS_OWNER = "import ctypes; c = ctypes.CDLL(None); c.setfsgid(1); c.setfsuid(1); print(c.setfsuid(-1), c.setfsgid(-1))"


class ServiceUnit(unittest.TestCase):
    @unittest.skipUnless(os.geteuid() == 0 and shutil.which("setpriv"), "needs root and setpriv")
    def test_grants_what_the_agent_does(self) -> None:
        granted = re.search(r"^CapabilityBoundingSet=(.*)$", UNIT.read_text(), re.MULTILINE).group(1).split()
        names = ",".join("+" + name.removeprefix("CAP_").lower() for name in granted)
        done = subprocess.run(["setpriv", f"--bounding-set=-all,{names}", "--inh-caps=-all", sys.executable, "-c", AS_OWNER],
                              capture_output=True, text=True, check=True)
        self.assertEqual(done.stdout.split(), ["1", "1"])
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE, user=1) as qemu:
            subprocess.run(["setpriv", f"--bounding-set=-all,{names}", "--inh-caps=-all", sys.executable, "-c",
                            f"import os; os.kill({qemu.pid}, 0)"], check=True)

    @unittest.skipUnless(shutil.which("systemd-analyze"), "needs systemd-analyze")
    def test_is_as_exposed_as_the_documents_say(self) -> None:
        version = subprocess.run(["systemd-analyze", "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
        text = (ROOT / "docs/security.md").read_text()
        if f"(systemd {version})" not in text:
            self.skipTest(f"systemd {version} may count otherwise")
        said = re.search(r"→ Overall exposure level for .*", text).group()
        done = subprocess.run(["systemd-analyze", "security", "--offline=true", str(UNIT)], capture_output=True, text=True, check=False)
        self.assertIn(said, done.stdout.splitlines()[-1])


if __name__ == "__main__":
    unittest.main()
