"""The web UI during an outage and at size, judged through the API."""

import json
import subprocess
import unittest

from page_case import By, PageCase, Select  # first: it extends the path, and skips without a browser

# isort: split
from demo_cluster import PROGRAM, eventually
from selenium.webdriver.common.keys import Keys

# host-a has web-1 and db-1, host-b has web-2 and db-2, and so on.


class Outage(PageCase):
    def open_by_tls(self, host):
        self.open(self.hosts[host]["endpoint"], "--certificate", self.pki)

    def start_large_cluster(self, hosts, guests, sites):
        self.process = self.spawn(
            PROGRAM, *f"try --json --no-page --hosts {hosts} --guests {guests} --sites {sites} --memory 1MiB".split(),
            "--folder", self.folder / "c", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.hosts = {host["name"]: host for host in json.loads(self.process.stdout.readline())["hosts"]}
        self.pki = self.folder / "c/admin"

    def rows(self):
        return self.driver.execute_script(
            "return [...document.querySelectorAll('#guest-list tbody tr')].map((row) => row.cells[1].innerText)")

    def test_a_lost_site_is_recovered_in_three_clicks_although_it_served_the_page(self):
        self.start_large_cluster(hosts=21, guests=48, sites=3)
        via = {"via": "host-u"}
        site_of = {}

        def voters():
            site_of.update({host["name"]: host["site"] for host in self.get("/v1/hosts", **via)["hosts"]})
            return [site_of[one["name"]] for one in self.get("/v1/registry", **via)["hosts"] if one["part"] == "votes"]

        eventually(lambda: 0 < 2 * (sites := voters()).count("site-1") < len(sites), 180)
        guests = eventually(lambda: len(found := self.get("/v1/guests", **via)["guests"]) >= 1000 and found)
        lost = [guest["name"] for guest in guests if site_of[guest["host"]] == "site-1"]
        replicated = lost[::14]
        for name in replicated:
            settings = {"to": "site-2", "rpo_s": 30, "max_data_loss_s": 600 if name in replicated[::3] else 0}
            eventually(lambda name=name, settings=settings: self.request(
                "PUT", f"/v1/guests/{name}/replication", settings, **via).status < 300)
        eventually(lambda: len(self.get("/v1/guests?protected=true", **via)["guests"]) == len(replicated[::3]))
        eventually(lambda: sum(one["point_count"] > 0 for one in self.get("/v1/replications", **via)["replications"])
                   == len(replicated), 180)
        self.driver.set_window_size(1600, 1000)
        self.open_by_tls("host-a")
        self.shows("sum", "1008 guests")
        self.shot("large-healthy")

        print("power-off site-1", file=self.process.stdin, flush=True)
        self.shows("outage", " replicated")  # the protected ones may have failed over by themselves
        self.shows("outage", "site site-1")
        self.assertNotIn("host-a", self.text("link"))
        self.until(lambda: self.driver.find_element(By.CSS_SELECTOR, "#outage button:enabled"))
        self.shot("large-outage")
        self.press("outage", "Recover")
        self.shot("large-recover")
        self.confirm("Recover", confirm_lost=True)

        def recovered():
            return {one["name"] for one in self.get("/v1/guests?state=running", **via)["guests"]
                    if site_of[one["host"]] == "site-2"}

        eventually(lambda: recovered() >= set(replicated), 180)
        self.follow("List the guests")
        self.shows("guest-list", f"{len(lost) - len(replicated)} of 1008 guests")
        self.shot("large-list")

    def test_an_agent_that_never_saw_the_lost_site_names_it(self):
        self.start_cluster(hosts=6, sites=3)
        self.dwcp("replicate", "web-1", "--to", "site-2", "--rpo", "2s", "--wait")
        eventually(lambda: len({self.get(f"/v1/hosts/{one['name']}")["site"]
                                for one in self.get("/v1/registry")["hosts"] if one["part"] == "votes"}) == 3)
        print("power-off site-1", file=self.process.stdin, flush=True)
        for _ in "host-a", "host-b":
            self.process.stdout.readline()
        self.order("kill host-f")
        self.order("start host-f")
        self.open("--socket", self.hosts["host-f"]["socket"])
        self.shows("outage", "site site-1")
        self.act("outage", "Recover", confirm_lost=True)
        eventually(lambda: self.replication("web-1")["from"] in ("host-c", "host-d"))

    def test_a_protected_guest_is_named_and_restarted(self):
        self.start_cluster(hosts=4)
        self.open()
        self.follow("Guests")
        self.until(lambda: len(self.rows()) == 8)
        for name in "web-4", "db-4":
            self.driver.find_element(By.CSS_SELECTOR, f"[aria-label='Select {name}']").click()
        self.act("guest-list", "Protect")
        eventually(lambda: len(self.get("/v1/guests?protected=true")["guests"]) == 2)

        self.order("power-off host-d")
        self.shows("outage", "2 protected: db-4, web-4")
        self.assertEqual(self.rows()[:2], ["db-4", "web-4"], "guests in trouble come first")
        Select(self.driver.find_element(By.NAME, "state")).select_by_value("unknown")
        self.assertEqual(self.rows(), ["db-4", "web-4"])
        self.shot("protected-guests-wait")
        self.act("outage", "Recover", confirm_lost=True)
        eventually(lambda: all(one["host"] != "host-d" and one["state"] == "running"
                               for one in self.get("/v1/guests?protected=true")["guests"]))

        self.driver.refresh()
        self.shows("outage", "host-d")
        self.follow("Overview")
        self.shows("events", "host-d")
        self.driver.find_element(By.ID, "find").send_keys("host-d", Keys.ENTER)
        self.shows("incidents", "host-d")
        self.shot("host")

    def test_a_replica_is_proposed_at_another_site_and_can_be_protected(self):
        self.start_cluster(hosts=6, sites=3)
        self.open()
        self.driver.find_element(By.ID, "find").send_keys("web-1", Keys.ENTER)
        self.act("replica", "Replicate")
        self.assertEqual(self.get(f"/v1/hosts/{self.replication('web-1')['to']}")["site"], "site-2")
        self.shows("protection", "only on request")
        self.act("protection", "Protect", max_data_loss_s="45")
        self.assertEqual(self.replication("web-1")["max_data_loss_s"], 45)
        self.shot("replicated-guest")

    def test_a_selection_migrates_after_its_plan_and_is_logged(self):
        self.start_cluster()
        self.open()
        self.follow("Guests")
        self.driver.find_element(By.ID, "find").send_keys("host-a")
        self.until(lambda: self.rows() == ["db-1", "web-1"])
        self.follow("Guest", "Guest")
        self.assertEqual(self.rows(), ["web-1", "db-1"])
        self.driver.find_element(By.CSS_SELECTOR, "[aria-label='Select all 2']").click()
        self.act("guest-list", "Migrate", "Preview", to="host-b")
        self.assertEqual(self.migrations(), [])
        self.press("plan", "Migrate 2")
        eventually(lambda: len(self.get("/v1/guests?host=host-b")["guests"]) == 4)
        self.follow("Tasks")
        self.until(lambda: self.text("tasks").count("from host-a to host-b") == 2)
        self.shot("tasks")


if __name__ == "__main__":
    unittest.main()
