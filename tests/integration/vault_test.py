"""The commands of docs/vault.md, against OpenBao if it is installed, otherwise against Vault."""

import os
import re
import shutil
import socket
import ssl
import subprocess

from demo_cluster import CRAWL, ROOT, client_tls, eventually, run
from servers import ServerCase, conda

CREATE_CA, ADD_HOST, RENEW = re.findall(r"```sh\n(.*?)```", (ROOT / "docs/vault.md").read_text(), re.DOTALL)


def install(home):
    if bao := shutil.which("bao"):
        (home / "vault").symlink_to(bao)
        os.environ["PATH"] = f"{home}:{os.environ['PATH']}"
    else:
        conda("vault", "vault")


class Vault(ServerCase):
    def shell(self, script, name="admin", token="test", ttl="1h"):
        directory = self.pki if name == "admin" else self.folder / f"c/{name}/pki"
        return run("sh", "-ec", script, env=os.environ | {
            "VAULT_ADDR": "http://127.0.0.1:8200", "VAULT_TOKEN": token, "CLUSTER": "try", "NAME": name, "TTL": ttl,
            "ROLE": "admin" if name == "admin" else "host", "ADDRESS": "127.0.0.1", "PKI": str(directory)})

    def serves_its_file(self, name):
        address, port = self.hosts[name]["endpoint"].split(":")
        pem = (self.folder / f"c/{name}/pki/node.pem").read_text()
        with client_tls(self.pki).wrap_socket(socket.socket(), server_hostname=address) as tls:
            tls.connect((address, int(port)))
            return tls.getpeercert(True) == ssl.PEM_cert_to_DER_cert(pem)

    def test_hosts_outlive_their_first_certificates(self):
        self.serve(8200, "vault", "server", "-dev", "-dev-root-token-id=test", "-dev-no-store-token")
        self.start_cluster()
        eventually(lambda: "secret/" in self.shell("vault secrets list || true"))
        self.shell(CREATE_CA)
        tokens = {}
        for name in ("admin", *self.hosts):
            self.shell(ADD_HOST, name)
            tokens[name] = self.shell('vault token create -field=token -policy="dwcp-$NAME"', name)
        shutil.rmtree(self.folder / "c/host-a/authority")
        for name, token in tokens.items():
            self.shell('rm "$PKI"/*\n' + RENEW, name, token, "1h" if name == "admin" else "60s")
        self.restart_with_security("renew: false")
        last = (self.folder / "c/host-c/pki/node.pem").read_text()
        running = self.call("POST", "/v1/migrations", {"guest": "web-3", "to": "host-b", **CRAWL})
        for name in self.hosts:
            self.shell(RENEW, name, tokens[name])
        with self.assertRaisesRegex(AssertionError, "permission denied"):  # and the files stay usable
            self.shell(RENEW, "host-a", tokens["host-b"])
        eventually(lambda: all(map(self.serves_its_file, self.hosts)))
        self.speed_up()
        self.assertEqual(self.ended("migrations", running)["outcome"], "completed")
        eventually(lambda: subprocess.run(["openssl", "x509", "-checkend", "0"], input=last.encode(),
                                          capture_output=True).returncode)
        migration = self.call("POST", "/v1/migrations", {"guest": "web-1", "to": "host-b"})
        self.assertEqual(self.ended("migrations", migration)["outcome"], "completed")
