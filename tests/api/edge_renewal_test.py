"""An edge host whose certificate has expired."""

import subprocess
import time

from demo_cluster import PROGRAM, eventually, run
from edge_case import EdgeCase

CA_SETTINGS = """[ca]
default_ca=c
[c]
database=index
new_certs_dir=.
rand_serial=yes
default_md=default
policy=p
copy_extensions=copy
[p]
commonName=supplied
"""


class EdgeRenewal(EdgeCase):
    def expire(self, pki):
        authority = self.folder / "c/host-a/authority"
        (self.folder / "index").touch()
        (self.folder / "cnf").write_text(CA_SETTINGS)
        run(*"openssl x509 -x509toreq -copy_extensions copy -out asked".split(), "-in", pki / "node.pem",
            "-signkey", pki / "node.key", cwd=self.folder)
        end = time.time() + 2
        run(*"openssl ca -batch -notext -config cnf -in asked".split(), "-cert", authority / "ca.pem",
            "-keyfile", authority / "ca.key", "-out", pki / "node.pem",
            "-enddate", time.strftime("%y%m%d%H%M%SZ", time.gmtime(end)), cwd=self.folder)
        eventually(lambda: time.time() > end + 1)

    def test_it_serves_its_site_and_is_enrolled_again(self):
        self.start_cluster(hosts=4)
        self.make_edge("host-d")
        self.order("kill host-d")
        folder = self.folder / "c/host-d"
        self.expire(folder / "pki")
        self.order("start host-d")
        eventually(lambda: "web-4" in self.on("host-d", "status", "--json").stdout)
        eventually(lambda: "certificate" in self.on("host-d", "doctor", "--here").stdout)

        settings = (folder / "agent.yaml").read_text()
        eventually(lambda: self.on("host-a", "cluster", "remove", "host-d", "--confirm-lost").returncode == 0)
        renew = [PROGRAM, *self.invite("--edge"), "--renew", "--folder", folder, "--state", folder / "edge-state",
                 "--listen", self.hosts["host-d"]["endpoint"]]
        done = subprocess.run(renew, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual((folder / "agent.yaml").read_text(), settings)
        self.order("kill host-d")
        self.order("start host-d")
        eventually(lambda: self.request("GET", "/v1/hosts/host-d").json.get("ready"))
