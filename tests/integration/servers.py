"""Third-party servers from conda-forge, installed under build/tools or DWCP_TOOLS."""

import os
import shutil
import socket
import subprocess

from demo_cluster import ClusterCase, eventually, run
from npm_tools import TOOLS


def conda(name, *packages):
    stamp = TOOLS / name / "installed"
    if not stamp.exists() or stamp.read_text().split() != list(packages):
        if not shutil.which("micromamba"):
            raise SystemExit(f"this test installs {', '.join(packages)} from conda-forge; install micromamba first")
        run("micromamba", "create", "-y", "-p", TOOLS / name, "--override-channels", "-c", "conda-forge", *packages)
        stamp.write_text(" ".join(packages))
    os.environ["PATH"] = f"{TOOLS / name}/bin:{os.environ['PATH']}"


def go(*arguments, cwd, proxy="off", **more):
    settings = {"GOPROXY": proxy, "GOSUMDB": "off", "GOFLAGS": "-buildvcs=false -modcacherw", "CGO_ENABLED": "0"}
    return run("go", *arguments, cwd=cwd, env=os.environ | settings | more)


class ServerCase(ClusterCase):
    def serve(self, port, *command):
        """Start a server, and wait until it listens."""
        with open("/proc/net/route") as routes:
            self.assertEqual(routes.readlines()[1:], [], "run this test by ./dwcp test --integration")
        log = self.folder / f"{port}.log"
        process = self.spawn(*command, cwd=self.folder, stdout=self.enterContext(log.open("w")),
                             stderr=subprocess.STDOUT)

        def listens():
            self.assertIsNone(process.poll(), log.read_text()[-2000:])
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        eventually(listens, 300)
