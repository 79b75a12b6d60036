"""With OpenSSL 3.5 hosts agree on X25519MLKEM768, and security.require_post_quantum refuses anything else."""

import json
import subprocess

from demo_cluster import PROGRAM, ClusterCase, run
from servers import TOOLS, conda


def install(_):
    conda("openssl", "openssl=3.5")


class PostQuantum(ClusterCase):
    def accepts(self, group):
        command = ["openssl", "s_client", "-quiet", "-groups", group, "-connect", self.hosts["host-a"]["endpoint"],
                   "-cert", "node.pem", "-key", "node.key", "-CAfile", "ca.pem"]
        request = b"GET /v1/cluster HTTP/1.1\r\nHost: dwcp\r\nConnection: close\r\n\r\n"
        return b" 200 " in subprocess.run(command, input=request, cwd=self.pki, capture_output=True).stdout

    def check_migration(self, guest):
        report = run(PROGRAM, "migrate", guest, "--to", "host-b", "--json", "--socket", self.hosts["host-a"]["socket"])
        self.assertIn("X25519MLKEM768", json.loads(report)["security"])

    def test_it_is_preferred_and_can_be_required(self):
        self.start_cluster(LD_LIBRARY_PATH=str(TOOLS / "openssl/lib"))
        self.check_migration("web-1")
        self.assertTrue(self.accepts("X25519"))
        self.restart_with_security("require_post_quantum: true")
        self.check_migration("db-1")
        self.assertFalse(self.accepts("X25519"))
        self.assertTrue(self.accepts("X25519MLKEM768"))
