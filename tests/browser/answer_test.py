"""A run's report leads with its answer. answer_test.py PROGRAM: exit status 77 where there is no browser."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

try:
    from driver import browser
    from selenium.webdriver.common.by import By
except ImportError:
    print("skipped: python3-selenium is not installed")
    sys.exit(77)

PROGRAM = sys.argv.pop(1)


class Answer(unittest.TestCase):
    def test_answer_range_qemu_assumptions_and_exceeded_limits(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "vms.csv").write_text("VM,Host,Site,RAM MB\n<i>slow</i>,h1,x,16\nother,h2,y,8\n")
        for words in ("scenario import vms.csv --wan-delay 40ms --name a/b --out s.yaml",
                      "run s.yaml --versus qemu --set fidelity=fleet --set events.0.evacuate.policy.downtime=50ms"):
            subprocess.run([PROGRAM, *words.split()], cwd=folder, check=True, stdout=subprocess.DEVNULL)
        run = (folder / "results/a/b/latest").resolve()
        result = json.loads((run / "result.json").read_text())
        driver = browser()
        self.addCleanup(driver.quit)
        driver.get((run / "report.html").as_uri())
        self.assertEqual(driver.get_log("browser"), [])
        self.assertIn(result["answer"]["text"], driver.find_element(By.CSS_SELECTOR, "main > :nth-child(2)").text)
        self.assertIn("<i>slow</i>", driver.find_element(By.CLASS_NAME, "over-limit").text)
        self.assertEqual(len(driver.find_elements(By.CSS_SELECTOR, "[aria-label=Variants] tbody tr")), 6)
        for assumption in result["assumptions"]:
            self.assertIn(assumption, driver.find_element(By.TAG_NAME, "main").text)


if __name__ == "__main__":
    unittest.main()
