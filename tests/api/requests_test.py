"""Filters, pages and idempotency keys."""

from concurrent.futures import ThreadPoolExecutor

from demo_cluster import ClusterCase, eventually

KEY = {"Idempotency-Key": "one"}


class Requests(ClusterCase):
    def setUp(self):
        super().setUp()
        self.start_cluster()

    def test_lists_filter_and_page(self):
        def names(query):
            return [guest["name"] for guest in self.get(f"/v1/guests?{query}")["guests"]]

        self.assertEqual(names("host=host-b&state=running&protected=false"), ["db-2", "web-2"])
        self.assertEqual(names("protected") + names("state=off") + names("name=web-1&host=host-b"), [])
        self.assertEqual([host["name"] for host in self.get("/v1/hosts?rack=r2")["hosts"]], ["host-c"])
        cursor = self.get("/v1/guests?limit=4", via="host-a")["next"]
        self.assertEqual(names(f"cursor={cursor}"), ["web-2", "web-3"])
        self.assertNotIn("next", self.get(f"/v1/guests?limit=2&cursor={cursor}"))
        for query in ("limit=0", "limit=10001", "limit=2x", "state=up", "cursor=web-1", "protected=1"):
            self.assertEqual(self.request("GET", f"/v1/guests?{query}").status, 400, query)

        def migrate(guest):
            return self.ended("migrations", self.call("POST", "/v1/migrations", {"guest": guest, "to": "host-a"}))["id"]

        older, newer = migrate("web-3"), migrate("db-3")
        page = self.get("/v1/migrations?limit=1&outcome=completed")
        migrate("web-2")  # must not shift the next page
        both = page["migrations"] + self.migrations(f"cursor={page['next']}")
        self.assertEqual([migration["id"] for migration in both], [newer, older])

    def test_a_retry_moves_once_after_the_first_agent_has_died(self):
        order = {"guest": "web-2"}  # without a destination, a second execution would move it on
        self.call("POST", "/v1/hosts/host-a/close")
        self.assertEqual(self.request("POST", "/v1/migrations", {"guest": "nobody"}, KEY).status, 404)
        first = self.request("POST", "/v1/migrations", order, KEY, via="host-a")
        self.assertEqual(self.ended("migrations", first.json)["outcome"], "completed")
        self.order("kill host-a")
        for via in ("host-c", "host-c", "host-b"):
            again = self.request("POST", "/v1/migrations", order, KEY, via=via)
            self.assertEqual((again.status, again.json), (202, first.json))
            self.assertEqual(again.headers["Location"], first.headers["Location"])
            self.assertEqual(again.headers["Idempotent-Replayed"], "true")
        self.assertEqual(len(self.migrations()), 1)
        self.assertEqual(self.request("POST", "/v1/migrations", {"guest": "db-2"}, KEY).status, 422)
        self.assertEqual(self.request("POST", "/v1/migrations", order, {"Idempotency-Key": "k" * 256}).status, 400)
        self.call("POST", "/v1/hosts/host-b/close", None, KEY, pki=self.user("operator"))  # keys are per user

    def test_concurrent_attempts_execute_once(self):
        def attempt(via):
            response = self.request("POST", "/v1/plans", {"evacuate_rack": "r2"}, KEY, via=via)
            return "Retry-After" not in response.headers and response.json["id"]

        with ThreadPoolExecutor(6) as pool:
            ids = set(pool.map(lambda via: eventually(lambda: attempt(via)), [*self.hosts] * 2))
        self.assertEqual(len(ids), 1)
