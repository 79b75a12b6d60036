"""A `dwcp try` cluster with its web UI in a browser. $DWCP_SCREENSHOTS names a directory for pictures."""

import os
import subprocess
import sys
from pathlib import Path

try:
    from selenium.common.exceptions import WebDriverException
    from selenium.webdriver.common.by import By
    from selenium.webdriver.support.ui import Select, WebDriverWait
except ImportError:
    print("skipped: python3-selenium is not installed")
    sys.exit(77)

sys.path.insert(0, str(Path(__file__).parents[1] / "api"))
from demo_cluster import PROGRAM  # noqa: E402
from driver import browser  # noqa: E402
from replication_case import ReplicationCase  # noqa: E402


class PageCase(ReplicationCase):
    @classmethod
    def setUpClass(cls):
        cls.driver = browser()
        cls.addClassCleanup(cls.driver.quit)
        cls.driver.set_window_size(1280, 1000)

    def until(self, condition):
        return WebDriverWait(self.driver, 60, 0.1, [WebDriverException]).until(lambda _: condition())

    def open(self, *way):
        page = self.spawn(PROGRAM, "page", "--no-open", *way or ["--socket", self.hosts["host-c"]["socket"]],
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.driver.get(page.stdout.readline().strip())
        self.until(lambda: self.driver.execute_script("return cluster.live && cluster.guest.size > 0"))

    def text(self, section):
        return self.driver.find_element(By.ID, section).text

    def shows(self, section, text):
        try:
            self.until(lambda: text in self.text(section))
        except WebDriverException:
            self.fail(f"{text!r} is not in {self.text(section)!r}")

    def follow(self, *links):
        for link in links:
            self.until(lambda link=link: self.driver.find_element(By.LINK_TEXT, link).click() or True)

    def press(self, section, label):
        path = f"//*[@id='{section}']//button[not(@disabled)][starts-with(., '{label}')]"
        self.until(lambda: self.driver.find_element(By.XPATH, path).click() or True)

    def field(self, name):
        return self.driver.find_element(By.CSS_SELECTOR, f"#confirm [name={name}]")

    def confirm(self, label, **values):
        for name, value in values.items():
            field = self.field(name)
            if field.tag_name == "select":
                Select(field).select_by_value(value)
            elif value is True:
                field.click()
            else:
                field.clear()
                field.send_keys(value)
        self.press("confirm", label)

    def act(self, section, label, verb=None, **values):
        self.press(section, label)
        self.confirm(verb or label, **values)
        dialog = self.driver.find_element(By.ID, "confirm")
        self.until(lambda: not dialog.is_displayed() or dialog.find_element(By.CSS_SELECTOR, "[role=alert]").text)
        self.assertFalse(dialog.is_displayed(), dialog.text)

    def shot(self, name):
        if folder := os.environ.get("DWCP_SCREENSHOTS"):
            self.driver.save_screenshot(f"{folder}/{name}.png")
