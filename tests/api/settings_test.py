"""`dwcp agent --check` on fence passwords, key exchange, hooks and collectors."""

import json
import ssl
import subprocess

from demo_cluster import PROGRAM, ClusterCase, run


class Settings(ClusterCase):
    def setUp(self):
        super().setUp()
        run(PROGRAM, "pki", "init", "--cluster", "test", cwd=self.folder)
        run(PROGRAM, "pki", "issue", "--role", "host", "a", cwd=self.folder)

    def errors(self, security=None, **sections):
        files = {"certificate": "dwcp-pki/a/node.pem", "key": "dwcp-pki/a/node.key", "authorities": "dwcp-pki/ca.pem"}
        config = {"listen": ["127.0.0.1:4700"], "state": "state", "security": files | (security or {}), **sections}
        (self.folder / "agent.yaml").write_text(json.dumps(config))
        done = subprocess.run([PROGRAM, "agent", "--check", "--config", "agent.yaml"], cwd=self.folder,
                              capture_output=True, text=True)
        return done.stdout + done.stderr if done.returncode else ""

    def test_each_host_gets_the_password_of_its_file(self):
        fence = {"program": "/bin/sh", "arguments": ["-c", "cat >>input"], "test": True, "hosts": {"a": {}, "b": {}},
                 "password_file": "{host}.secret"}
        registry = {"kind": "hosts", "fence": fence}
        self.assertIn("a.secret", self.errors(registry=registry))
        for host, text in (("a", "one two\n"), ("b", "\ufeffdrei=ü\r\n")):
            file = self.folder / f"{host}.secret"
            file.write_bytes(text.encode())
            file.chmod(0o600)
        self.assertEqual(self.errors(registry=registry), "")
        for lines in ("plug=a\npassword=one two\n", "plug=b\npassword=drei=ü\n"):
            self.assertIn(lines.encode(), (self.folder / "input").read_bytes())
        for content in (b"", b"first\nsecond\n", "wide".encode("utf-16")):
            file.write_bytes(content)
            self.assertIn("one line", self.errors(registry=registry))
        file.chmod(0o644)
        self.assertIn("chmod", self.errors(registry=registry))
        fence["parameters"] = {"password": "other"}
        self.assertIn("remove one", self.errors(registry=registry))

    def test_post_quantum_is_never_silently_skipped(self):
        required = {"require_post_quantum": True}
        self.assertEqual("OpenSSL 3.5" in self.errors(required), ssl.OPENSSL_VERSION_INFO < (3, 5))
        self.assertIn("plain_text", self.errors(required | {"plain_text": True}))
        self.assertIn("conflicts", self.errors(required | {"key_agreement": "X25519"}))
        self.assertIn("libvirt.direct", self.errors(required, libvirt={"direct": {"address": "127.0.0.1"}}))

    def test_migration_hooks_must_exist_and_have_a_time_limit(self):
        hooks = {"route": "/bin/true"}
        self.assertEqual(self.errors(hooks=hooks, migration_hooks={"resume": ["route"], "timeout": "5s"}), "")
        for event in "prepare", "resume", "release", "rollback":
            self.assertRegex(self.errors(hooks=hooks, migration_hooks={event: ["rout"]}), f"{event}.*'rout'")
        for timeout in "0s", "1d":
            self.assertIn("migration_hooks.timeout", self.errors(migration_hooks={"timeout": timeout}))

    def test_collector_urls(self):
        for url in ("http://localhost", "https://[::1]/a?b", "http://[::1]:4318/"):
            self.assertEqual(self.errors(tracing={"endpoint": url}), "")
        for url in ("localhost:4318", "http://", "http://localhost:0", "http://localhost:x", "http://me@localhost"):
            self.assertIn("tracing.endpoint", self.errors(tracing={"endpoint": url}), url)
