"""Distributed traces of live and simulated clusters."""

import json
import socket
import ssl

from collector import CALLER, PARENT, TRACE, Collector, spans_in
from demo_cluster import CRAWL, PROGRAM, ClusterCase, eventually, run

SOURCE = ["queue", "prepare", "negotiate", "consensus.intent", "transfer", "switchover", "consensus.commit",
          "hand_over", "cleanup"]
SCENARIO = """
name: traced
duration: 120s
fidelity: flow
cluster: {}
topology:
  hosts: {a: {}, b: {}}
  links: [{between: [a, b], rate: 1Gbit/s, delay: 1ms}]
vms:
  web: {host: a, memory: 16MiB}
events:
  - {at: 5s, evacuate: {host: a}}
"""


class Tracing(ClusterCase):
    def check_plan(self, spans, count):
        def children(parent):
            found = (span for span in spans if span.get("parentSpanId") == parent["spanId"])
            return sorted(found, key=lambda span: int(span["startTimeUnixNano"]))

        self.assertEqual(len({span["traceId"] for span in spans}), 1)
        self.assertEqual(len({span["spanId"] for span in spans}), len(spans))
        (plan,) = (span for span in spans if span["name"] == "plan")
        requests = [span for span in children(plan) if span["name"] == "POST /v1/migrations"]  # to other sources
        migrations = [span for parent in (plan, *requests) for span in children(parent) if span["name"] == "migration"]
        self.assertEqual(len(migrations), count)
        for migration in migrations:
            source = [span["name"] for span in children(migration) if span["host"] == migration["host"]]
            destination = [span["name"] for span in children(migration) if span["host"] != migration["host"]]
            self.assertEqual((source[0], source[-8:], destination[-2:]), (SOURCE[0], SOURCE[1:], ["receive", "resume"]))

    def test_a_plan_continues_its_callers_trace_after_a_collector_outage(self):
        collector = Collector(self)
        collector.status = 503
        self.start_cluster(DWCP_TRACING_ENDPOINT=collector.url)
        plan = self.start_plan({"evacuate_rack": "r1"}, PARENT)
        eventually(lambda: collector.requests)
        collector.status = 200
        ended = self.ended("plans", plan)
        self.assertEqual([move["state"] for move in ended["moves"]], ["completed"] * 4, ended)
        expected = {"plan": 1, "migration": 4, "resume": 4}
        eventually(lambda: all(len(collector.spans(name)) >= count for name, count in expected.items()))
        self.assertEqual({name: len(collector.spans(name)) for name in expected}, expected)
        self.check_plan(collector.spans(), 4)
        (request,) = collector.spans("POST /v1/plans")
        self.assertEqual((request["traceId"], request["parentSpanId"]), (TRACE, CALLER))
        self.assertEqual(collector.spans("plan")[0]["parentSpanId"], request["spanId"])
        self.assertEqual(self.get(f"/v1/traces/{plan['id']}", via="host-a")["trace_id"], TRACE)
        self.assertEqual(collector.requests[0][0], "/v1/traces")
        self.assertNotIn("status", collector.spans("plan")[0])
        self.start_plan({"evacuate": "host-c"})  # all other hosts are closed by now
        (stuck,) = eventually(lambda: collector.spans("plan")[1:])
        self.assertEqual(stuck.get("status"), {"code": 2, "message": "guests not moved: 6"})

    def test_sampling_and_failures_over_https(self):
        run(PROGRAM, "pki", "init", "--cluster", "other", cwd=self.folder)
        run(PROGRAM, *"pki issue --role host collector --address localhost".split(), cwd=self.folder)
        pki, tls = self.folder / "dwcp-pki/collector", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pki / "node.pem", pki / "node.key")
        collector = Collector(self, tls)
        self.start_cluster(DWCP_TRACING_ENDPOINT=collector.url + "/in", DWCP_TRACING_AUTHORITIES=str(pki / "ca.pem"),
                           DWCP_TRACING_HEADERS="{Authorization: Bearer test}")
        for traceparent in (f"00-{TRACE}-{CALLER}-00", f"00-{TRACE}-{'0' * 16}-01"):  # not sampled; invalid
            migration = self.call("POST", "/v1/migrations", {"guest": "web-3", **CRAWL}, {"traceparent": traceparent})
            self.call("DELETE", f"/v1/migrations/{migration['id']}")
            self.ended("migrations", migration)
        (span,) = eventually(lambda: collector.spans("migration"))
        self.assertNotIn(TRACE, json.dumps(collector.bodies))
        self.assertIn("cancelled", span["status"]["message"])
        path, headers = collector.requests[0]
        self.assertEqual((path, headers["Authorization"]), ("/in", "Bearer test"))

    def test_a_migration_does_not_wait_for_a_silent_collector(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.start_cluster(DWCP_TRACING_ENDPOINT=f"http://127.0.0.1:{silent.getsockname()[1]}")
        migration = self.call("POST", "/v1/migrations", {"guest": "web-3", **CRAWL})
        self.enterContext(silent.accept()[0])
        self.speed_up()
        self.assertEqual(self.ended("migrations", migration)["outcome"], "completed")

    def test_simulations_export_the_same_spans(self):
        (self.folder / "s.yaml").write_text(SCENARIO)

        def simulate(*options):
            result = run(PROGRAM, *"run s.yaml --json --no-report --spans spans".split(), *options, cwd=self.folder)
            return json.loads(result)["migrations"], json.loads((self.folder / "spans").read_text())

        migrations, otlp = simulate()
        self.check_plan(spans_in(otlp), 1)
        # The simulated hosts have no name service, so this collector is dead. It must cost no virtual time.
        same, zipkin = simulate("--spans-format", "zipkin", "--set", "agent.tracing.endpoint=http://localhost:9411")
        self.assertEqual(same, migrations)
        self.assertCountEqual([(span["id"], span.get("parentId"), span["timestamp"]) for span in zipkin],
                              [(span["spanId"], span.get("parentSpanId"), int(span["startTimeUnixNano"]) // 1000)
                               for span in spans_in(otlp)])
