"""One conformance list for the four SDKs.

A driver takes CASE PKI AGENT..., or CASE SOCKET, uses its SDK, and prints what it sees. The expectations are here.
"""

import http.server
import json
import shutil
import ssl
import subprocess
import threading
from pathlib import Path

import sdk_packages
from collector import TRACE
from demo_cluster import PROGRAM, ClusterCase, eventually, run
from servers import TOOLS


def install(home):
    for build in (sdk_packages.python, sdk_packages.golang, sdk_packages.typescript, sdk_packages.rust):
        (home / build.__name__).mkdir()
        build(home / build.__name__)


class FailingAgent(http.server.BaseHTTPRequestHandler):
    """Stands in front of host-a. It cuts event streams short, and dies before it answers a migration request."""

    def do_GET(self):
        if self.path == "/v1/events":
            number = int(self.headers["Last-Event-ID"] or 0) + 1
            guest = json.dumps(self.server.case.get("/v1/guests/web-1") | {"name": f"ü-{number}"}, ensure_ascii=False)
            headers = {"Content-Type": "text/event-stream"}
            body = f": alive\n\nevent: newer\ndata: {{}}\n\nid: {number}\nevent: guest\ndata: {guest}\n\nid: 99\nda"
        else:
            response = self.server.case.request("GET", self.path, via="host-a")
            headers, body = {"Dwcp-Features": response.headers.get("Dwcp-Features", "")}, json.dumps(response.json)
        self.send_response(200)
        for name, value in (headers | {"Content-Length": len(body.encode())}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_POST(self):
        case, body = self.server.case, self.rfile.read(int(self.headers["Content-Length"]))
        case.ended("migrations", case.call("POST", self.path, body, dict(self.headers), via="host-a"))
        case.order("kill host-a")

    def log_message(self, *_):
        pass


class Conformance:
    def setUp(self):
        super().setUp()
        self.start_cluster(sites=3 if "replicate" in self.id() else 0, DWCP_TRACING_LOG="true")
        self.agents = [host["endpoint"] for host in self.hosts.values()]

    def launch(self, case, *access):
        process = self.spawn(*self.driver, case, *(access or (self.pki, *self.agents)), cwd=Path.home(),
                             stdout=subprocess.PIPE)
        return (line.strip() for line in process.stdout)

    def drive(self, *arguments):
        return list(self.launch(*arguments))

    def failing_agent(self):
        pki, tls = self.folder / "c/host-a/pki", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pki / "node.pem", pki / "node.key")
        tls.set_alpn_protocols(["http/1.1"])
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), FailingAgent))
        server.socket, server.case = tls.wrap_socket(server.socket, server_side=True), self
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    def test_list(self):
        self.assertEqual(self.drive("list"), ["db-2", "web-2"])
        self.assertEqual(self.drive("list", self.hosts["host-a"]["socket"]), ["db-2", "web-2"])

    def test_hold(self):
        self.drive("hold")
        holds = eventually(lambda: self.get("/v1/hosts/host-b")["holds"])
        self.assertEqual([one["reason"] for one in holds], ["fans & more"])

    def test_migrate(self):
        memory = self.get("/v1/guests/web-2")["memory_bytes"]
        self.assertEqual(self.drive("migrate"), ["completed", str(memory)])
        self.assertEqual(self.get("/v1/guests/web-2")["host"], "host-c")

    def test_follow_across_a_failover(self):
        lines = self.launch("follow")
        self.assertIn("copying", lines)
        self.order("kill host-a")
        eventually(lambda: self.speed_up() or self.migrations("state=ended"))
        self.assertEqual(list(lines)[-1], "completed")

    def test_cancel(self):
        self.assertEqual(self.drive("cancel"), ["wait aborted", "running", "cancelled"])
        self.assertEqual(self.get("/v1/guests/web-2")["host"], "host-b")

    def test_evacuate_twice_with_one_key(self):
        self.assertEqual(self.drive("evacuate") + self.drive("evacuate"), ["2", TRACE] * 2)
        eventually(lambda: not self.get("/v1/guests?host=host-b")["guests"])
        self.assertEqual(len(self.get("/v1/plans")["plans"]), 1)

    def test_replicate_drill_and_fail_over(self):
        self.assertEqual(self.drive("replicate"), ["host-c", "passed"])
        self.assertEqual(self.get("/v1/guests/web-2/replication")["rpo_s"], 4)
        self.order("power-off host-b")
        self.assertEqual(self.drive("failover"), ["host-c", "stopped"])
        eventually(lambda: self.get("/v1/guests/web-2")["host"] == "host-c")

    def test_forbidden_role_and_untrusted_agent(self):
        viewer = self.user("viewer")
        self.assertEqual(self.drive("migrate", viewer, *self.agents), ["forbidden"])
        self.assertEqual(self.migrations(), [])
        run(PROGRAM, "pki", "init", "--cluster", "try", cwd=self.folder)
        shutil.copy(self.folder / "dwcp-pki/ca.pem", viewer)
        self.assertEqual(self.drive("list", viewer, *self.agents), ["no connection"])

    def test_agent_killed_mid_stream(self):
        lines = self.launch("events")
        self.assertEqual(next(lines), "snapshot host-a")
        self.order("kill host-a")
        self.assertIn("snapshot host-b", lines)
        self.call("POST", "/v1/migrations", {"guest": "web-2", "to": "host-c"})
        self.assertIn("web-2 host-c", lines)

    def test_a_stream_resumes_after_its_last_complete_event(self):
        lines = self.launch("events", self.pki, self.failing_agent())
        self.assertEqual([next(lines), next(lines)], ["ü-1 host-a", "ü-2 host-a"])

    def test_a_retried_post_moves_once(self):
        self.assertEqual(self.drive("migrate", self.pki, self.failing_agent(), self.agents[2])[0], "completed")
        self.assertEqual(len(self.migrations()), 1)
        self.assertRaises(ConnectionRefusedError, self.get, "/livez", via="host-a")


class Python(Conformance, ClusterCase):
    driver = ["python/bin/python", "-I", "-u", "python/driver.py"]


class Go(Conformance, ClusterCase):
    driver = ["golang/driver"]


class TypeScript(Conformance, ClusterCase):
    driver = ["node", "typescript/driver.js"]


class Rust(Conformance, ClusterCase):
    driver = ["rust/driver"]


class Description(ClusterCase):
    def test_redocly_reports_no_error(self):
        (self.folder / "openapi.json").write_text(run(PROGRAM, "schema", "--api"))
        run(TOOLS / "typescript/node_modules/.bin/redocly", "lint", "openapi.json", cwd=self.folder)
