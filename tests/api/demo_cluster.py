"""A `dwcp try` cluster, and a plain HTTPS client that sends no ALPN."""

import http.client
import json
import os
import ssl
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = os.environ["DWCP_PROGRAM"]
CRAWL = {"bandwidth_max_bps": 1e6}  # a migration with these options runs until a test tunes or cancels it


def eventually(probe, seconds=90):
    """Return the first true result. The limit only ends a failed test."""
    deadline = time.monotonic() + seconds * (4 if os.environ.get("DWCP_SANITIZE") else 1)  # as dwcp_timeout()
    while not (result := probe()):
        assert time.monotonic() < deadline, "the condition never became true"
        time.sleep(0.1)
    return result


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout


def client_tls(pki):
    tls = ssl.create_default_context(cafile=pki / "ca.pem")
    tls.load_cert_chain(pki / "node.pem", pki / "node.key")
    return tls


class ClusterCase(unittest.TestCase):
    """host-a has web-1 and db-1, host-b has web-2 and db-2, and so on."""

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def spawn(self, *command, **options):
        process = self.enterContext(subprocess.Popen(command, text=True, **options))
        self.addCleanup(process.kill)
        return process

    def enable_cache(self, host: str) -> None:
        self.order(f"kill {host}")
        with open(self.folder / f"c/{host}/agent.yaml", "a") as file:
            print("cache: {size: 16MiB}", file=file)
        self.order(f"start {host}")
        eventually(lambda: self.request("GET", f"/v1/cache?host={host}").json.get("capacity_bytes"))

    def start_cluster(self, hosts=3, sites=0, **environment):
        # A fixed downtime limit would assert wall-clock time: a busy machine cannot meet it, and the guest stays.
        environment = {"DWCP_MIGRATION_ESCALATE": "10s", **environment}
        self.process = self.spawn(
            PROGRAM, *f"try --json --no-page --hosts {hosts} --guests 2 --memory 16MiB --link 1Gbit/s,1ms".split(),
            *(["--sites", str(sites)] if sites else []),
            "--folder", self.folder / "c", stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=os.environ | environment)
        self.hosts = {host["name"]: host for host in json.loads(self.process.stdout.readline())["hosts"]}
        self.pki = self.folder / "c/admin"
        if hosts >= 3:  # the quorum then survives one host
            eventually(lambda: sum(host["part"] == "votes" for host in self.get("/v1/registry")["hosts"]) >= 3)
        for name in self.hosts:
            eventually(lambda: all(host.get("ready") for host in self.get("/v1/hosts", via=name)["hosts"]))

    def order(self, line):
        """`kill HOST`, `power-off HOST` or `start HOST`."""
        print(line, file=self.process.stdin, flush=True)
        self.assertIn(line.split()[1], self.process.stdout.readline())

    def restart_with_security(self, setting):
        for name in self.hosts:
            self.order(f"kill {name}")
            file = self.folder / f"c/{name}/agent.yaml"
            file.write_text(file.read_text().replace("security:\n", f"security:\n  {setting}\n"))
        for name in self.hosts:
            self.order(f"start {name}")

    def user(self, role):
        run(PROGRAM, "pki", "issue", "--folder", self.folder / "c/host-a/authority", "--into", self.folder,
            "--role", role, role)
        return self.folder / role

    def request(self, method, target, body=None, headers=None, via="host-c", pki=None):
        tls = client_tls(pki or self.pki)
        connection = http.client.HTTPSConnection(self.hosts[via]["endpoint"], context=tls, timeout=60)
        try:
            connection.request(method, target, json.dumps(body) if isinstance(body, dict) else body, headers or {})
            response = connection.getresponse()
            response.json = json.load(response) if "json" in response.headers["Content-Type"] else None
            response.text = response.read().decode() if "text/plain" in response.headers["Content-Type"] else None
            response.close()
            return response
        finally:
            connection.close()

    def call(self, *arguments, **options):
        response = self.request(*arguments, **options)
        self.assertLess(response.status, 300, response.json)
        return response.json

    def get(self, target, **options):
        return self.call("GET", target, **options)

    def migrations(self, query=""):
        return self.get(f"/v1/migrations?{query}")["migrations"]

    def ended(self, kind, job):
        return eventually(lambda: (now := self.get(f"/v1/{kind}/{job['id']}"))["state"] == "ended" and now)

    def start_plan(self, order, headers=None, **options):
        plan = self.call("POST", "/v1/plans", order, headers, **options)
        return self.call("POST", f"/v1/plans/{plan['id']}/run", **options)

    def speed_up(self):
        for migration in self.migrations("state=running"):
            self.request("POST", f"/v1/migrations/{migration['id']}/tune", {"bandwidth_max_bps": 0})
