"""Three hosts of each side, and who asks them. Every process is ended by its own number."""
import json
import select
import shutil
import signal
import socket
import struct
import subprocess
import time
import urllib.error
import urllib.request
from pathlib import Path

HOSTS = "a", "b", "c"
VALUE_BYTES = 256
PATIENCE = 60  # seconds, for those who vote, and a leader


def free_ports(count):
    """Nobody listens there now."""
    probes = [socket.socket() for _ in range(count)]
    for probe in probes:
        probe.bind(("127.0.0.1", 0))
    ports = [probe.getsockname()[1] for probe in probes]
    for probe in probes:
        probe.close()
    return ports


def etcd_program(repository: Path):
    ours = repository / "build/deps/usr/bin/etcd"
    return str(ours) if ours.exists() else shutil.which("etcd")


def missing(repository: Path):
    if not etcd_program(repository):
        return "there is no etcd (Debian: etcd-server); ./dwcp test fetches it into build/deps"
    if not shutil.which("h2load"):
        return "there is no h2load (Debian: nghttp2-client), etcd's client here; --install gets it"
    return None


class Side:
    def __init__(self, folder: Path, ours: Path, repository: Path):
        self.folder, self.ours, self.repository, self.processes = folder, ours, repository, []

    def start(self, name, command, **more):
        log = open(self.folder / f"{name}.log", "wb")
        self.processes.append(subprocess.Popen(command, stderr=log, **{"stdout": log, **more}))
        return self.processes[-1]

    def __enter__(self):
        try:
            self.begin()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.send_signal(signal.SIGKILL)
            process.wait()


class Ours(Side):
    """Hosts that vote, and a fourth that asks them as any host of a cluster does."""

    def begin(self):
        *ports, self.client_port = free_ports(len(HOSTS) + 1)
        self.hosts = [f"--host={name}={port}" for name, port in zip(HOSTS, ports)]
        members = []
        for name in HOSTS:
            (self.folder / name).mkdir()
            found = ["--found"] if name == HOSTS[0] else []
            members.append(self.start(name, [self.ours, "member", "--name", name, "--folder", self.folder / name, *self.hosts, *found],
                                      stdout=subprocess.PIPE))
        for member in members:
            told, _, _ = select.select([member.stdout], [], [], PATIENCE)
            if not told or member.stdout.readline() != b"votes\n":
                raise RuntimeError(f"a host did not come to vote within {PATIENCE} s: {(self.folder / 'a.log').read_text()}")

    def ask(self, clients, seconds):
        (self.folder / "client").mkdir()
        done = subprocess.run([self.ours, "load", "--name", "client", f"--host=client={self.client_port}", *self.hosts, "--folder",
                               self.folder / "client", "--clients", str(clients), "--time", str(seconds)],
                              check=True, stdout=subprocess.PIPE)
        told = json.loads(done.stdout)
        return told["us"], told["seconds"]


def protobuf(number: int, content: bytes) -> bytes:
    size, length = len(content), b""
    while size > 127:
        length, size = length + bytes([size & 127 | 128]), size >> 7
    return bytes([number << 3 | 2]) + length + bytes([size]) + content


class Etcd(Side):
    """etcd as it is by default; its own protocol (gRPC), spoken by h2load to the leader itself: one connection for all clients, which
    takes least of the processors."""

    def begin(self):
        ports = free_ports(2 * len(HOSTS))
        self.clients = [f"http://127.0.0.1:{port}" for port in ports[:len(HOSTS)]]
        peers = [f"http://127.0.0.1:{port}" for port in ports[len(HOSTS):]]
        everyone = ",".join(f"{name}={peer}" for name, peer in zip(HOSTS, peers))
        for name, client, peer in zip(HOSTS, self.clients, peers):
            self.start(name, [etcd_program(self.repository), "--name", name, "--data-dir", self.folder / name, "--listen-client-urls", client,
                              "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                              "--initial-cluster", everyone, "--logger", "zap", "--log-level", "error"])
        until = time.monotonic() + PATIENCE
        while not (leader := self.leader()):
            if time.monotonic() > until:
                raise RuntimeError(f"etcd has no leader after {PATIENCE} s: {(self.folder / 'a.log').read_text()}")
            time.sleep(0.1)
        self.at = leader

    def tell(self, client, path):
        with urllib.request.urlopen(urllib.request.Request(client + path, b"{}"), timeout=10) as answer:
            return json.load(answer)

    def leader(self):
        for client in self.clients:
            try:
                status = self.tell(client, "/v3/maintenance/status")
            except (OSError, urllib.error.URLError):
                continue
            if status.get("leader", "0") == status["header"]["member_id"]:
                return client
        return None

    def ask(self, clients, seconds):
        message = protobuf(1, b"bench/0") + protobuf(2, bytes(VALUE_BYTES))
        (self.folder / "put").write_bytes(b"\0" + struct.pack(">I", len(message)) + message)
        took = self.folder / "took"
        before = self.revision()
        subprocess.run(["h2load", "-c", "1", "-m", str(clients), "-D", f"{seconds * 1000:.0f}ms", "--warm-up-time", "1", "-d", self.folder / "put",
                        "-H", "content-type: application/grpc", "-H", "te: trailers", "--log-file", took,
                        self.at + "/etcdserverpb.KV/Put"], check=True, stdout=subprocess.DEVNULL)
        us = [int(line.split()[2]) for line in took.read_text().splitlines()]
        if self.revision() - before < len(us):  # gRPC says within a good answer that it is none
            raise RuntimeError("etcd answered more than it wrote")
        return us, seconds

    def revision(self):
        return int(self.tell(self.at, "/v3/maintenance/status")["header"]["revision"])


SIDES = {"ours": Ours, "etcd": Etcd}
