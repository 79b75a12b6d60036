"""A real Jaeger shows an evacuation as one trace. Its version has no OTLP, so OpenTelemetry's schema checks that."""

import json
import urllib.request

from collector import PARENT, TRACE, Collector
from demo_cluster import CRAWL, eventually, run
from servers import TOOLS, ServerCase, conda

PARSE_OTLP = """
import sys
from google.protobuf.json_format import Parse
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
for line in sys.stdin:
    assert Parse(line, ExportTraceServiceRequest()).resource_spans[0].scope_spans[0].spans[0].end_time_unix_nano
"""


def install(_):
    conda("jaeger", "jaeger-all-in-one=1.31", "opentelemetry-proto")


def traces():
    with urllib.request.urlopen("http://127.0.0.1:16686/api/traces?service=dwcp") as response:
        return json.load(response)["data"] or []


def count(name):
    return sum(span["operationName"] == name for trace in traces() for span in trace["spans"])


class Jaeger(ServerCase):
    def test_an_evacuation_is_one_trace(self):
        self.serve(16686, "jaeger-all-in-one", "--collector.zipkin.host-port", "127.0.0.1:9411")
        self.start_cluster(DWCP_TRACING_ENDPOINT="http://127.0.0.1:9411", DWCP_TRACING_FORMAT="zipkin")
        plan = self.ended("plans", self.start_plan({"evacuate_rack": "r1"}))
        eventually(lambda: list(map(count, ("plan", "migration", "consensus.commit", "resume"))) == [1, 4, 4, 4])
        (trace,) = traces()
        self.assertEqual(trace["traceID"], self.get(f"/v1/traces/{plan['id']}")["trace_id"])
        spans = trace["spans"]
        self.assertEqual([span["operationName"] for span in spans if not span["references"]], ["plan"])
        self.assertLessEqual({parent["spanID"] for span in spans for parent in span["references"]},
                             {span["spanID"] for span in spans})
        self.assertEqual({tag["value"] for span in spans for tag in span["tags"] if tag["key"] == "host.name"},
                         set(self.hosts))

    def test_a_resumed_plan_stays_in_its_trace_and_is_valid_otlp(self):
        collector = Collector(self)
        self.start_cluster(DWCP_TRACING_ENDPOINT=collector.url)
        order = {"evacuate_rack": "r2", "to": ["host-a"], "at_once": 1, "migration": CRAWL}
        target = f"/v1/traces/{self.start_plan(order, PARENT, via='host-b')['id']}?here"
        eventually(lambda: all(self.request("GET", target, via=host).status == 200 for host in self.hosts))
        self.order("kill host-b")
        eventually(lambda: self.speed_up() or (collector.spans("plan") and len(collector.spans("migration")) >= 2))
        self.assertEqual({span["traceId"] for span in collector.spans()}, {TRACE})
        run(TOOLS / "jaeger/bin/python", "-c", PARSE_OTLP, input="\n".join(map(json.dumps, collector.bodies)))
