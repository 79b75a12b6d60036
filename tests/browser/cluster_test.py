"""The cluster's page as its users see it: `dwcp page` of a cluster that `dwcp try` has on this machine.

cluster_test.py PROGRAM [--keep FOLDER]: exit status 77 where there is no browser to try it with. --keep leaves screenshots there.
"""
import argparse
import base64
import json
import pathlib
import subprocess
import sys
import unittest

try:
    from selenium.webdriver.common.action_chains import ActionChains
    from selenium.webdriver.common.by import By
    from selenium.webdriver.common.keys import Keys
    from selenium.webdriver.support.ui import WebDriverWait
except ImportError:
    print("skipped: python3-selenium is not installed")
    sys.exit(77)

from contrast import TOO_FAINT
from driver import DRAWN, browser

SIZES = {"phone": (390, 844), "desktop": (1440, 900)}
PATIENCE = 90  # seconds until a test gives up; none asserts a time
ODD = "<b onmouseover=\"document.title='owned'\">'x'</b> \U0001f98a"


class Cluster(unittest.TestCase):
    program = None
    keep = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = subprocess.Popen([cls.program, "try", "--hosts", "3", "--guests", "2", "--memory", "128MiB", "--no-page", "--json"], stdout=subprocess.PIPE, text=True)
        said = json.loads(cls.cluster.stdout.readline())
        cls.hosts, cls.admin = said["hosts"], said["admin"]
        cls.driver = browser()
        cls.driver.execute_cdp_cmd("Network.enable", {})

    @classmethod
    def tearDownClass(cls):
        cls.driver.quit()
        cls.cluster.terminate()
        cls.cluster.communicate()

    def setUp(self):
        self.open("--socket", self.hosts[0]["socket"])

    def open(self, *way):
        self.page = subprocess.Popen([self.program, "page", "--no-open", *way], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        self.addCleanup(self.end, self.page)
        self.address = self.page.stdout.readline().strip()
        self.driver.get("about:blank")  # the page before asks for its own server until it is left
        self.driver.get_log("performance")
        self.driver.get_log("browser")
        self.resize("desktop")
        self.driver.get(self.address)
        self.wait("cluster.live && cluster.guest.size === 6", "the page shows no cluster")
        self.driver.execute_async_script(DRAWN)

    @staticmethod
    def end(process):
        process.terminate()
        process.wait()
        process.stdout.close()

    # ---- means
    def resize(self, size):
        width, height = SIZES[size]
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                    {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})  # fmt: skip

    def ask(self, expression, *arguments):
        return self.driver.execute_script(f"return {expression}", *arguments)

    def wait(self, expression, what, *arguments):
        WebDriverWait(self.driver, PATIENCE, 0.1).until(lambda _: self.ask(expression, *arguments), what)

    def find(self, selector):
        return self.driver.find_element(By.CSS_SELECTOR, selector)

    def keys(self, *keys):
        ActionChains(self.driver).send_keys(*keys).perform()

    def shot(self, name):
        if self.keep:
            self.driver.execute_async_script(DRAWN)
            data = self.driver.execute_cdp_cmd("Page.captureScreenshot", {})["data"]
            (pathlib.Path(self.keep) / f"{name}.png").write_bytes(base64.b64decode(data))

    def a_guest(self):
        """One that stands still, and a host that it is not on: UUID, name, from, to."""
        found = self.ask("[...cluster.guest.values()].filter((g) => !g.migration).map((g) => [g.uuid, g.name, g.host])")
        uuid, name, host = found[0]
        return uuid, name, host, next(other["name"] for other in self.hosts if other["name"] != host)

    def guest(self, uuid):
        return self.find(f"button.guest[data-guest='{uuid}']")

    def confirm(self, by_keyboard=False):
        self.wait("document.getElementById('confirm').open", "no confirmation was asked for")
        self.wait("!document.getElementById('confirm').innerText.includes('Forecasting')", "no forecast arrived")
        self.shot("confirm")
        if by_keyboard:
            self.keys(Keys.ENTER)
        else:
            self.find("#confirm [type=submit]").click()

    def check_arrives(self, uuid, host):
        self.wait("cluster.guest.get(arguments[0]).host === arguments[1]", "the guest did not arrive", uuid, host)
        self.driver.execute_async_script(DRAWN)
        self.assertEqual(self.ask("arguments[0].closest('.host').dataset.host", self.guest(uuid)), host)
        self.wait("document.getElementById('log').innerText.includes(`runs on ${arguments[0]}`)", "no event tells of it", host)

    def check_quiet(self):
        """Nothing went wrong, and nothing was asked of anybody but the page's own server."""
        self.assertEqual([entry["message"] for entry in self.driver.get_log("browser")], [])
        own = self.address[: self.address.index("/?") + 1]
        asked = []
        for entry in self.driver.get_log("performance"):
            message = json.loads(entry["message"])["message"]
            if message["method"] == "Network.requestWillBeSent":
                asked.append(message["params"]["request"]["url"])
        self.assertIn(f"{own}v1/events", asked)
        self.assertEqual([url for url in asked if not url.startswith((own, "data:"))], [])

    # ---- what users do
    def test_a_guest_is_dragged_to_another_host(self):
        uuid, name, _, to = self.a_guest()
        ActionChains(self.driver).click_and_hold(self.guest(uuid)).move_by_offset(15, 5) \
            .move_to_element(self.find(f".host[data-host='{to}'] h3")).perform()
        self.assertIn(name, self.find("#carried").text)
        self.shot("dragged")
        ActionChains(self.driver).release().perform()
        self.assertEqual(self.ask("cluster.guest.get(arguments[0]).migration || ''", uuid), "")
        self.confirm()
        self.wait("document.querySelector('.move .figures dd')?.textContent.includes('bit/s')", "no rate was shown")
        self.shot("moving")
        self.check_arrives(uuid, to)
        self.check_quiet()

    def test_a_click_on_a_second_guest_selects_it_and_migrates_nothing(self):
        uuid, _, host, _ = self.a_guest()
        other = self.ask("[...cluster.guest.values()].find((g) => g.host !== arguments[0] && !g.migration)", host)
        self.driver.execute_script("""
            const ask = cluster.ask;
            window.ordered = [];
            cluster.ask = (...order) => { if (order[0] !== 'GET') window.ordered.push(order); return ask(...order); };""")
        for one in uuid, other["uuid"]:
            self.driver.execute_script("arguments[0].click()", self.guest(one))
        self.assertIn(other["name"], self.find("#carried").text)
        self.shot("second-guest")
        self.assertEqual(self.ask("window.ordered"), [])
        self.check_quiet()

    def test_the_warnings_of_a_migration_are_logged_as_text(self):
        uuid, name, host, to = self.a_guest()
        ended = {"id": "warned", "uuid": uuid, "guest": name, "from": host, "to": to, "state": "ended",
                 "outcome": "completed", "report": {"warnings": [f"the resume hook failed: {ODD}"]}}
        self.ask("cluster.take('migration', arguments[0])", ended)
        self.assertIn(ODD, self.find("#log .warn").text)
        self.shot("warning")

    def test_a_guest_is_moved_by_keyboard_alone(self):
        uuid, name, _, _ = self.a_guest()
        self.driver.execute_script("arguments[0].focus()", self.guest(uuid))
        self.keys(Keys.ENTER)
        self.assertIn("picked up", self.ask("document.getElementById('said').textContent"))
        self.keys(Keys.ESCAPE)
        self.assertEqual(self.ask("document.activeElement.dataset.guest"), uuid, "laid back, and at hand")
        self.keys(Keys.ENTER)
        self.keys(Keys.ARROW_RIGHT)
        to = self.ask("document.activeElement.closest('.host').dataset.host")
        self.assertIn(f"Drop {name} on {to}", self.ask("document.activeElement.getAttribute('aria-label')"))
        self.keys(Keys.ENTER)
        self.confirm(by_keyboard=True)
        self.check_arrives(uuid, to)
        self.wait("document.getElementById('said').textContent.includes('runs on')", "its arrival was not said")
        self.check_quiet()

    def test_how_a_guest_moves_is_chosen_by_keyboard(self):
        uuid, name, _, _ = self.a_guest()
        self.driver.execute_script("""
            const ask = cluster.ask;
            cluster.ask = (...order) => { if (order[0] !== 'GET') window.ordered = order; return ask(...order); };
            arguments[0].focus()""", self.guest(uuid))  # fmt: skip
        self.keys(Keys.ENTER)
        self.assertFalse(self.ask("document.querySelector('.options').open"), "defaults are folded away")
        self.keys("o")
        self.assertEqual(self.ask("document.activeElement.name"), "post_copy")
        self.keys(Keys.SPACE, Keys.TAB, Keys.TAB, "-1", Keys.ENTER)
        self.assertEqual(self.ask("document.activeElement.name"), "downtime_max_s", "what cannot be is not sent")
        self.keys(Keys.BACKSPACE, Keys.BACKSPACE, "0.5", Keys.TAB, "600", Keys.TAB, "c")
        for size in SIZES:
            self.resize(size)
            self.shot(f"options-{size}")
            self.assertLessEqual(self.ask("document.documentElement.scrollWidth"), self.ask("window.innerWidth"))
            self.assertEqual(self.driver.execute_script(TOO_FAINT), [])
        self.keys(Keys.ENTER)
        self.assertEqual(self.find(".options summary").text, "Options: post-copy, downtime, timeout, on timeout")
        to = self.ask("document.activeElement.closest('.host').dataset.host")
        self.keys(Keys.ENTER)
        self.confirm(by_keyboard=True)
        self.check_arrives(uuid, to)
        self.assertEqual(self.ask("window.ordered"), ["POST", "migrations", {
            "guest": uuid, "to": to, "post_copy": True, "downtime_max_s": 0.5, "timeout_s": 600, "on_timeout": "cancel"}])  # fmt: skip
        self.assertTrue(self.ask("[...cluster.migration.values()].some((m) => m.uuid === arguments[0] && m.to === arguments[1] && m.movement === 'post_copy')", uuid, to))
        self.check_quiet()

    def test_a_host_is_emptied_and_released(self):
        host = self.ask("[...cluster.host.values()].find((h) => h.guests > 0).name")
        button = f".host[data-host='{host}'] .act"
        self.find(button).click()
        self.wait("document.getElementById('plan').open", "no plan was shown")
        guests = self.ask("[...cluster.guestsOf(arguments[0]).values()].map((g) => g.name)", host)
        for name in guests:
            self.assertIn(name, self.find("#plan table").text)
        self.assertIn("forecast", self.find("#plan .forecast").text.lower())
        self.shot("plan")
        self.find("#plan .main").click()
        self.wait("!document.getElementById('plan').open && !cluster.host.get(arguments[0]).takes_guests", "it was not begun", host)
        self.wait("cluster.guestsOf(arguments[0]).size === 0", "not all guests left", host)
        self.wait("document.getElementById('moves').innerText.includes(`${arguments[0]} is drained`)", "nobody says that it is empty", host)
        self.shot("emptied")
        self.find(button).click()
        self.confirm()
        self.wait("cluster.host.get(arguments[0]).takes_guests", "it was not released", host)
        self.check_quiet()

    def test_a_plan_says_that_it_was_planned_again(self):
        self.driver.execute_script("""
            cluster.take('plan', {id: 'late', kind: 'evacuate', host: 'host-a', state: 'running', stay: [],
              moves: [{guest: 'web-1', state: 'completed'}, {guest: 'web-2', state: 'running'}], forecast: 'the rest takes 40 s (35 to 52 s)',
              earlier: [{reason: 'web-1 was to be at host-b after 9 s'}, {reason: 'web-2 was to be at host-b after 21 s'}]})""")
        self.driver.execute_async_script(DRAWN)
        self.shot("planned-again")
        self.assertEqual(self.find(".emptying .note").text,
                         "Replanned 2 times: web-2 was to be at host-b after 21 s; the rest takes 40 s (35 to 52 s)")
        self.check_quiet()

    def test_plans_for_a_rack_and_for_all_say_why(self):
        self.find(".host[data-host='host-a'] .act").click()
        self.wait("document.getElementById('plan').open", "no plan was shown")
        self.find("#plan .buttons button:nth-child(2)").click()
        self.wait("document.getElementById('plan-title').textContent === 'Drain rack r1'", "no plan for its rack was shown")
        for size in SIZES:
            self.resize(size)
            self.shot(f"rack-{size}")
            self.assertLessEqual(self.ask("document.documentElement.scrollWidth"), self.ask("window.innerWidth"))
            self.assertEqual(self.driver.execute_script(TOO_FAINT), [])
        text = self.find("#plan").text
        self.assertIn("host-a, host-b accept no guests until they are released", text)
        self.assertIn("Elsewhere: host-", text)
        self.find("#plan .buttons button:last-child").click()
        self.find("#even").click()
        self.wait("document.getElementById('plan').open", "no plan was shown")
        self.assertEqual(self.find("#plan h2").text, "Rebalance the cluster")
        self.shot("even")
        self.keys(Keys.ESCAPE)
        self.check_quiet()

    def test_a_fleet_is_grouped_by_site_and_rack(self):
        def shown():
            self.driver.execute_async_script(DRAWN)
            return self.ask("[...document.querySelectorAll('.host:not([hidden])')].map((card) => card.dataset.host)")

        def heading(group):
            return self.find(f".group:has([aria-label='Drain {group}'])")

        self.driver.execute_script("""
            const [guest] = cluster.guest.values(), [host] = cluster.host.values();
            for (let i = 0; i < 200; ++i)
              cluster.take('host', {...host, name: `node-${i}`, site: ['fra', 'lon'][Math.floor(i / 100)], rack: `k${Math.floor(i / 20) % 5}`,
                                    state: i === 150 ? 'dead' : 'alive', takes_guests: true, guests: 15});
            for (let i = 0; i < 3000; ++i) {
              const name = `vm-${i}`, from = `node-${Math.floor(i / 15)}`;
              cluster.take('guest', {...guest, uuid: name, name, host: from, migration: i < 300 ? name : null});
              if (i < 300) cluster.take('migration', {id: name, guest: name, uuid: name, from, to: `node-${20 + i % 40}`, state: i % 10 ? 'waiting' : 'running'});
            }""")
        self.assertEqual(shown(), [])
        self.assertIn("1 not answering", heading("rack lon/k2").text)
        self.assertEqual(self.ask("[...document.querySelectorAll('.tiles .down b')].map((name) => name.textContent)"),
                         ["node-150"])
        self.assertIn("300 outgoing", heading("rack fra/k0").text)
        self.assertNotIn("queued", self.find("#moves").text)
        heading("rack lon/k2").find_element(By.CLASS_NAME, "toggle").click()
        self.assertEqual(shown(), [f"node-{i}" for i in range(140, 160)])
        for size in SIZES:
            self.resize(size)
            self.shot(f"fleet-{size}")
            self.assertLessEqual(self.ask("document.documentElement.scrollWidth"), self.ask("window.innerWidth"))
        self.ask("cluster.take('host', {...cluster.host.get('node-140'), rack: 'k1'})")
        self.assertEqual(shown(), [f"node-{i}" for i in range(141, 160)])
        heading("site lon").find_element(By.CLASS_NAME, "toggle").click()
        self.assertEqual(shown(), [])
        heading("rack r1").find_element(By.CLASS_NAME, "drain").click()
        self.wait("document.getElementById('plan-title')?.textContent === 'Drain rack r1'", "no plan for the rack was shown")
        self.keys(Keys.ESCAPE, "/", "vm-2999")
        self.assertEqual(shown(), ["node-199"])
        self.guest("vm-2999").click()
        self.keys("/", "fra/k3")
        self.assertEqual(shown(), [f"node-{i}" for i in range(60, 80)])
        self.assertTrue(self.find(".host[data-host='node-60'] .drop").is_displayed())
        self.check_quiet()

    def test_a_collapsed_rack_opens_under_a_dragged_guest(self):
        uuid, _, host, _ = self.a_guest()
        toggle = self.find(f".group:has([aria-label='Drain rack {'r1' if host == 'host-c' else 'r2'}']) .toggle")
        toggle.click()
        self.assertEqual(toggle.get_attribute("aria-expanded"), "false")
        ActionChains(self.driver).click_and_hold(self.guest(uuid)).move_by_offset(10, 0).move_to_element(toggle).perform()
        self.wait("arguments[0].ariaExpanded === 'true'", "the rack did not open", toggle)
        ActionChains(self.driver).release().perform()

    def test_an_agent_elsewhere_is_reached_with_a_certificate(self):
        self.open(self.hosts[1]["endpoint"], "--certificate", self.admin["certificate"], "--key", self.admin["key"],
                  "--authorities", self.admin["authorities"])  # fmt: skip
        self.assertIn(f"live from {self.hosts[1]['name']}", self.find("#link").text)
        self.assertIn("admin", self.find("#link").text)
        self.check_quiet()

    def test_names_are_text_wherever_they_appear(self):
        self.driver.execute_script("""
            const [guest] = cluster.guest.values(), [host] = cluster.host.values(), odd = arguments[0];
            cluster.take('host', {...host, name: odd, text: odd, state: 'suspect'});
            cluster.take('guest', {...guest, uuid: 'odd', name: odd, note: odd, host: host.name, migration: 'odd'});
            cluster.take('path', {from: odd, to: host.name, mode: null, text: odd});
            cluster.take('migration', {id: 'odd', guest: odd, uuid: 'odd', from: host.name, to: odd, state: 'running', progress: {note: odd}});
            cluster.take('plan', {id: 'odd', kind: 'evacuate', host: odd, state: 'running', moves: [], stay: [{guest: odd, reason: odd}]});
            cluster.take('migration', {id: 'odder', guest: odd, from: odd, to: odd, state: 'ended', outcome: 'rolled_back', reason: odd});
            cluster.note(host.name, odd, odd)""", ODD)
        self.driver.execute_async_script(DRAWN)
        for place in (f".host h3[title*='{ODD[:2]}']", ".guest.leaving b", ".guest.arriving b", ".move header b", ".move .left b", "#log b", ".problem b"):
            self.assertIn(ODD, self.ask("[...document.querySelectorAll(arguments[0])].map((e) => e.textContent).join()", place), place)
        self.assertEqual(self.ask("document.querySelectorAll('[onmouseover]').length"), 0)
        self.check_quiet()

    def test_everything_can_be_read_in_all_sizes_and_colours(self):
        for size in SIZES:
            self.resize(size)
            for theme in ("light", "dark"):
                with self.subTest(size=size, theme=theme):
                    self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [
                        {"name": "prefers-color-scheme", "value": theme}, {"name": "prefers-reduced-motion", "value": "reduce"}]})  # fmt: skip
                    self.driver.execute_async_script(DRAWN)
                    self.assertEqual(self.ask("document.documentElement.dataset.theme"), theme)
                    self.assertLessEqual(self.ask("document.documentElement.scrollWidth"), self.ask("window.innerWidth"))
                    self.assertEqual(self.driver.execute_script(TOO_FAINT), [])
                    self.assertNotIn("NaN", self.ask("document.body.innerText"))
                    self.assertNotIn("undefined", self.ask("document.body.innerText"))
                    self.shot(f"{size}-{theme}")
        self.check_quiet()

    def test_says_that_it_lost_its_agent(self):
        self.end(self.page)
        self.wait("!document.getElementById('lost').hidden", "nothing was said")
        self.assertIn("No response from the agent", self.find("#lost").text)
        self.shot("lost")

    def test_replication(self):
        sites = subprocess.Popen([self.program, *"try --sites 3 --hosts 3 --guests 2 --no-page --json".split()], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.addCleanup(self.end, sites)
        self.addCleanup(sites.stdin.close)
        way = ["--socket", json.loads(sites.stdout.readline())["hosts"][2]["socket"]]
        self.open(*way)
        self.assertFalse(self.find("#replication").is_displayed())
        subprocess.run([self.program, *"replicate web-1 --to site-2 --rpo 2s --wait".split(), *way], check=True, capture_output=True)
        self.wait("!!document.querySelector('#replications button:enabled')", "the replica is not shown")
        self.find("#replications button").click()
        self.assertIn("isolation", self.find("#confirm").text)
        self.find("#confirm [type=submit]").click()
        shows = "document.getElementById('replications').innerText.includes(arguments[0])"
        self.wait(shows, "the drill's result is not shown", "passed")
        print("power-off site-1", file=sites.stdin, flush=True)
        self.wait(shows, "the missed RPO is not shown", "missed")
        self.check_quiet()

    def test_the_address_works_once(self):
        other = browser()
        self.addCleanup(other.quit)
        other.get(self.address)
        self.assertIn("works once", other.find_element(By.TAG_NAME, "body").text)
        self.driver.refresh()
        self.wait("typeof cluster !== 'undefined' && cluster.live", "the browser that was let in is not any more")


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("program")
    parser.add_argument("--keep")
    options, rest = parser.parse_known_args()
    Cluster.program, Cluster.keep = options.program, options.keep
    unittest.main(argv=[sys.argv[0], *rest], verbosity=2)
