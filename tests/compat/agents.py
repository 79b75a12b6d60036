"""The program under test, and its agents on 127.0.0.1. Host HOST has its files in live/HOST."""
import http.client
import json
import os
import re
import select
import shutil
import socket
import ssl
import subprocess
import time
from pathlib import Path

from support import HERE, LIMIT_S, PROGRAM

ROOT, BUILD = HERE.parents[1], Path(PROGRAM).parents[1]
HOSTS = ("host-a", "host-b", "host-c")
# libvirt's test driver needs no daemon. It knows nothing of QEMU, so a preloaded library answers these calls.
QEMU_FACTS = """#include <string.h>
int virConnectGetVersion(void* connection, unsigned long* version) { *version = 10000000; return 0; }
__attribute__((weak)) int virDomainCreate(void* domain);
int virDomainCreateWithFlags(void* domain) { return virDomainCreate(domain); }
char* virConnectGetDomainCapabilities(void) {
  return strdup("<domainCapabilities><cpu><mode name='custom'><model>qemu64</model></mode></cpu></domainCapabilities>");
}"""


def dwcp(*words, status=0):
    done = subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=LIMIT_S, stdin=subprocess.DEVNULL)
    assert done.returncode == status, f"dwcp {words}: exit status {done.returncode}: {done.stderr or done.stdout}"
    return done.stdout


def wait_until(what, holds):
    deadline = time.monotonic() + LIMIT_S
    while not holds():
        assert time.monotonic() < deadline, f"not within {LIMIT_S} s: {what}"
        time.sleep(0.1)


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as holder:
        return f"127.0.0.1:{holder.getsockname()[1]}"


def localize(file):
    """Stored texts say FOLDER for the directory in which they were written, and ADDRESS for the agent's own."""
    Path(file).write_text(Path(file).read_text().replace("FOLDER", os.getcwd()).replace("ADDRESS", free_address()))


def command(host, *words):
    return json.loads(dwcp(*words, "--json", "--socket", f"live/{host}/control.sock"))


def get(host, path):
    connection = http.client.HTTPConnection("dwcp")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.settimeout(LIMIT_S)
        connection.sock.connect(f"live/{host}/control.sock")
        connection.request("GET", path)
        response = connection.getresponse()
        text = response.read().decode()
    assert response.status < 300, f"GET {path}: {response.status} {text}"
    return json.loads(text) if path.startswith("/v1") else text


def status_for(user, endpoint, method, path):
    """The HTTP status that the holder of the certificate pki/USER gets; 403 if the handshake fails."""
    context = ssl.create_default_context(cafile="pki/ca.pem")
    context.load_cert_chain(f"pki/{user}/node.pem", f"pki/{user}/node.key")
    context.set_alpn_protocols(["http/1.1"])
    connection = http.client.HTTPSConnection(endpoint, context=context, timeout=LIMIT_S)
    try:
        connection.request(method, path)
        return connection.getresponse().status
    except (OSError, http.client.HTTPException):
        return 403
    finally:
        connection.close()


class Child:
    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self.process.kill()
        self.process.__exit__(*exception)


class Cluster(Child):
    """`dwcp try`. Its guests outlive their agents, which read their directories again when they start."""

    def __init__(self):
        words = "try --hosts 3 --guests 2 --memory 4MiB --link 1Gbit/s,1ms --folder live --json --no-page".split()
        self.process = subprocess.Popen([PROGRAM, *words], bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT)

    def read_reply(self):
        ready = select.select([self.process.stdout], [], [], LIMIT_S)[0]
        line = self.process.stdout.readline().decode() if ready else "no answer"
        assert line.startswith("{"), f"dwcp try: {line}"
        return json.loads(line)

    def order(self, what, *hosts):
        self.process.stdin.write("".join(f"{what} {host}\n" for host in hosts).encode())
        for _ in hosts:
            self.read_reply()

    def replace(self, host, name, stored):
        shutil.rmtree(f"live/{host}/{name}")
        shutil.copytree(stored, f"live/{host}/{name}")

    def wait_for_all(self):
        def votes(host):
            registry = get(host, "/v1/registry")
            has_quorum = registry["leader"] and registry["no_majority_s"] is None
            return registry["part"] == "votes" and has_quorum and registry["guests"] == 6

        def is_settled(host):
            return not get(host, f"/v1/hosts/{host}")["hand_overs_unsettled"]

        wait_until("three hosts vote, and know six guests", lambda: all(map(votes, HOSTS)))
        wait_until("all hand-overs are resolved", lambda: all(map(is_settled, HOSTS)))
        wait_until("host-a sees six guests", lambda: len(get("host-a", "/v1/guests")["guests"]) == 6)


class Agent(Child):
    """`dwcp agent` on live/HOST/agent.yaml, with libvirt's test driver."""

    def __init__(self, host, keeps_guests=False):
        self.host, self.log, settings = host, Path(f"live/{host}/agent.log"), Path(f"live/{host}/agent.yaml")
        if keeps_guests:  # only this URI shares its guests among connections; it starts with one, called "test"
            settings.write_text(re.sub(r"test://[^']*", "test:///default", settings.read_text()))
        Path("no-guests.xml").write_text("<node><memory>16777216</memory></node>")
        library = Path("qemu-facts.so").resolve()
        if not library.exists():
            subprocess.run([*"cc -shared -fPIC -x c - -o".split(), library], input=QEMU_FACTS, text=True, check=True)
        with self.log.open("a") as log:
            self.process = subprocess.Popen([PROGRAM, "agent", "--config", settings], stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, env=os.environ | {"LD_PRELOAD": str(library)})

    def wait_until_ready(self):
        def is_ready():
            assert self.process.poll() is None, f"the agent of {self.host} exited: {self.log.read_text()[-1000:]}"
            try:
                return get(self.host, "/readyz") is not None
            except (OSError, AssertionError):
                return False

        wait_until(f"the agent of {self.host} is ready", is_ready)
