"""Every route works through any agent, and responds as the OpenAPI description says."""

import time
import uuid

from demo_cluster import CRAWL, eventually
from mock_bucket import URLS, MockBucket
from replication_case import ReplicationCase

# They authenticate a host to the CA's host, or serve other agents; their features' tests cover them.
FOR_AGENTS = {"joinCluster", "createEdgePermit", "renewCertificate", "getStoredRequest"}
WITH_DISKS = {"replicateGuest", "getReplication", "verifyReplica", "createDrill", "createFailover",
              "discardPreservedDisks", "stopReplication", "warmCache", "clearCache", "scrubReplica", "commitFailover"}
WITH_DISKS |= {"archiveGuest", "getArchive", "stopArchive", "getBucket", "createBucketRecovery", "getBucketRecovery"}
WITH_DISKS |= {"createBucketMaintenance", "getBucketMaintenance"}
WITH_DISKS |= {"createSync", "getSync"}
TYPES = {"string": [str], "integer": [int], "number": [int, float], "boolean": [bool], "array": [list],
         "object": [dict]}


def is_transient(response):
    if response.status == 409:
        return "Retry-After" in response.headers or "is unreachable" in response.json["detail"]
    return response.status in (502, 503, 504)


class Routes(ReplicationCase):
    def check(self, value, schema, where):
        """Stricter than JSON Schema: a field that is not described would be missing from the SDKs."""
        if "$ref" in schema:
            return self.check(value, self.api["components"]["schemas"][schema["$ref"].split("/")[-1]], where)
        if "anyOf" in schema:
            return value is None or self.check(value, schema["anyOf"][0], where)
        self.assertIn(type(value), TYPES[schema["type"]], where)
        self.assertIn(value, schema.get("enum", [value]), where)
        for item in value if "items" in schema else ():
            self.check(item, schema["items"], where)
        if "properties" in schema:
            self.assertEqual(set(value), set(schema["required"]), where)
            for name, field in value.items():
                self.check(field, schema["properties"][name], f"{where}.{name}")

    def request_until_decided(self, method, target, body):
        """Repeat a request, as the SDKs do, while a busy machine keeps the agents from hearing each other."""
        headers = {} if method == "GET" else {"Idempotency-Key": str(uuid.uuid4())}

        def attempt():
            response = self.request(method, target, body, headers)
            if not is_transient(response):
                return response
            print(f"repeating {method} {target} after {response.status}: {response.json}", flush=True)
            time.sleep(1)
            return None

        return eventually(attempt)

    def use(self, name, body=None, query="", id=None):
        """Asks host-c about host-b, which is neither the CA's host nor the first leader."""
        method, path, operation = self.operations[name]
        target = path.format(name="host-b", guest="web-2", id=id) + query
        response = self.request_until_decided(method, target, body)
        self.assertIn(str(response.status), operation["responses"], f"{name}: {response.json}")
        content = operation["responses"][str(response.status)]["content"][response.headers.get_content_type()]
        if response.json is not None:
            self.check(response.json, content["schema"], name)
        self.unused.discard(name)
        return response.json

    def read_description(self):
        self.api = self.get("/v1/openapi.json")
        self.operations = {operation["operationId"]: (method.upper(), path, operation)
                           for path, methods in self.api["paths"].items() for method, operation in methods.items()}
        self.assertEqual(len(self.operations), sum(map(len, self.api["paths"].values())))

    def test_replication_routes_through_another_agent(self):
        self.start_cluster(sites=3)
        self.read_description()
        self.unused = set(WITH_DISKS)
        self.enable_cache("host-b")
        self.use("warmCache", {"image": "debian"}, "?host=host-b")
        eventually(lambda: self.use("getCache", query="?host=host-b")["domains"])
        self.assertEqual(self.use("clearCache", {}, "?host=host-b")["stored_bytes"], 0)
        self.use_a_bucket()
        self.use("replicateGuest", {"to": "site-1", "rpo_s": 2})
        eventually(lambda: self.use("getReplication")["points"])
        id = self.use("createSync", {})["id"]
        eventually(lambda: self.use("getSync", id=id)["state"] == "succeeded")
        self.use("verifyReplica")
        self.use("scrubReplica")
        self.use("createDrill", {"guest": "web-2"})
        eventually(lambda: self.use("getReplication")["drills"][0]["state"] == "passed")
        self.assertTrue(self.use("getState")["replications"])
        self.order("power-off host-b")
        self.use("createFailover", {"site": "site-2", "confirm_lost": True})
        eventually(lambda: self.use("getReplication")["from"] == "host-a")
        eventually(lambda: self.use("getReplication")["state"] != "failing_over")
        self.assertEqual(self.use("commitFailover")["kept_points"], [])
        self.order("start host-b")
        eventually(lambda: self.use("listReplications")["replications"][0]["preserved"])
        self.assertEqual(self.use("discardPreservedDisks")["preserved"], [])
        self.assertEqual(self.use("stopReplication")["state"], "stopped")
        self.assertEqual(self.unused, set())

    def test_every_route_through_another_agent(self):
        self.start_cluster(DWCP_TRACING_LOG="true")
        self.read_description()
        self.unused = set(self.operations) - FOR_AGENTS - WITH_DISKS
        self.roll_out()
        self.move_guests()
        for name, (method, path, _) in self.operations.items():
            if method == "GET" and "{id}" not in path and name not in WITH_DISKS | {"getDiskIndex"}:
                self.use(name)
        self.administer()
        self.change_members()
        self.assertEqual(self.unused, set())

    def use_a_bucket(self):
        MockBucket(self).configure(self, "host-b")
        eventually(lambda: self.request("PUT", "/v1/guests/web-2/archive", {"to": URLS[0]}).status == 200)
        self.use("archiveGuest", {"keep_s": 60})
        eventually(lambda: self.use("getArchive")["points"])
        self.assertEqual(self.use("listArchives")["archives"][0]["point_count"], 1)
        self.use("getBucket", query=f"?url={URLS[0]}&guest=web-2&host=host-b")
        id = self.use("createBucketRecovery", {"url": URLS[0], "host": "host-b", "action": "verify"})["id"]
        eventually(lambda: self.use("getBucketRecovery", id=id)["state"] == "succeeded")
        id = self.use("createBucketMaintenance", {"url": URLS[0], "host": "host-b"})["id"]
        eventually(lambda: self.use("getBucketMaintenance", id=id)["state"] == "succeeded")
        self.assertEqual(self.use("stopArchive")["state"], "stopped")

    def roll_out(self):
        closed = time.strftime("%a 01:00-02:00", time.gmtime(time.time() + 3 * 86400))
        self.add_hooks("host-b", up="true")
        request = {"hook": "up", "window": closed, "hosts": ["host-b"]}
        eventually(lambda: self.request("POST", "/v1/rollout", {**request, "dry_run": True}).json.get("reason") == "")
        self.assertTrue(self.use("createRollout", request)["moves"])
        self.assertEqual(self.use("controlRollout", {"action": "cancel"})["state"], "cancelled")

    def move_guests(self):
        self.use("probeForecast", query="?to=host-a")
        for name in ("buildDiskIndex", "getDiskIndex"):
            self.assertEqual(self.use(name, query="?to=host-a")["state"], "unusable")
        id = self.use("createMigration", {"guest": "web-2", "to": "host-a", **CRAWL})["id"]
        eventually(lambda: self.use("getMigration", id=id)["progress"])
        self.use("getTrace", id=id)
        self.use("tuneMigration", {"downtime_max_s": 0.2}, id=id)
        self.use("cancelMigration", id=id)
        eventually(lambda: self.use("getMigration", id=id)["report"])
        id = self.use("createPlan", {"evacuate": "host-b", "migration": CRAWL})["id"]
        self.use("runPlan", id=id)
        self.use("cancelPlan", id=id)
        eventually(lambda: self.use("getPlan", id=id)["took_s"] is not None)
        id = self.use("createPlan", {"evacuate": "host-b", "migration": {"stage": True}})["id"]
        self.use("runPlan", id=id)
        staged = eventually(lambda: [move for move in self.use("getPlan", id=id)["moves"] if move["staging"]])
        self.use("switchOverMigration", {"in_s": 3600}, id=staged[0]["migration"])
        self.use("switchOverPlan", {"in_s": 3600}, id=id)
        self.use("cancelPlan", id=id)
        eventually(lambda: self.use("getPlan", id=id)["took_s"] is not None)

    def administer(self):
        for name, is_open in (("releaseHost", True), ("closeHost", False)):
            self.use(name)
            self.assertEqual(self.get("/v1/hosts/host-b", via="host-b")["takes_guests"], is_open)
        self.assertEqual(self.request("POST", "/v1/hosts/host-b/close?here").status, 404)
        self.assertTrue(self.use("protectGuest")["protected"])
        self.assertFalse(self.use("unprotectGuest")["protected"])
        self.use("deleteRule", id=self.use("createRule", {"rule": "apart db-1 db-2"})["id"])
        self.use("restoreBackup", self.use("getBackup"))
        self.use("getHistorySegment", id=self.use("getHistory")["segments"][0]["id"])
        self.use("revokeCertificates", {"serial": "0A"})
        # A cluster with a quorum refuses these. The refusal must be the chosen host's.
        for name in ("beginRegistry", "recoverRegistry"):
            path = self.operations[name][1]
            forwarded = self.request("POST", path + "?host=host-b")
            self.assertEqual((forwarded.status, forwarded.json), (409, self.request("POST", path, via="host-b").json))
            self.assertEqual(self.request("POST", path + "?host=nobody").status, 404)
            self.unused.remove(name)

    def change_members(self):
        self.order("kill host-b")
        for name in ("markHostLost", "markHostBack", "markHostLost", "removeHost"):
            self.use(name)
        self.assertIn("no rotation", self.request("POST", "/v1/pki/rotation/finish").json["detail"])
        self.unused.remove("finishRotation")  # a whole rotation takes too long for this test
        self.assertTrue(self.use("getSlo", query="?timeline")["incidents"])
        self.use("startRotation", query="?host=host-a")
        self.assertFalse((self.folder / "c/host-c/authority").exists())
        self.assertEqual(self.use("leaveRegistry", query="?host=host-a")["part"], "none")
        self.assertEqual(self.use("getRegistry")["part"], "votes")
