"""dwcp's agents on the lab's two hosts, and its commands."""
import http.client
import json
import os
import socket
import subprocess
from pathlib import Path

from hosts import Failed, wait_until

PROGRAM = Path(os.environ.get("DWCP_PROGRAM", Path(__file__).resolve().parents[3] / "build/release/cli/dwcp"))
PORT = 4700
READY_LIMIT = 15  # seconds
PLAIN_TEXT = False  # agents neither encrypt nor ask who is there
KIND = []  # flags that say how guests travel which do not go by post-copy: `run --kind` sets them


class Agent:
    """The agent of one host; `settings` are further lines of its configuration. The host's commands are of the same program."""

    def __init__(self, lab, host, settings="", program=PROGRAM):
        self.lab, self.host, self.settings, self.program = lab, host, settings, program
        self.process, self.flags = None, []
        self.kind = KIND
        self.plain_text, self.direct = PLAIN_TEXT, False
        self.lives = 0

    def configuration(self):
        peers = "".join(f"  {h.name}: [\"{h.address}:{PORT}\"]\n" for h in self.lab.hosts.values() if h is not self.host)
        pki = self.host.folder / "pki"
        proof = f"certificate: {pki}/node.pem, key: {pki}/node.key, authorities: {pki}/ca.pem"
        direct = f"libvirt: {{direct: {{address: {self.host.address}}}}}\n" if self.direct else ""
        return (f"node: {self.host.name}\nlisten: [\"{self.host.address}:{PORT}\"]\npeers:\n{peers}"
                f"security: {{{'plain_text: true' if self.plain_text else proof}}}\n"
                f"state: {self.host.folder}/agent\n{direct}{self.settings}")

    def start(self):
        self.lives += 1
        path = Path(self.host.folder) / "agent.yaml"
        path.write_text(self.configuration())
        log = open(Path(self.host.folder) / f"agent-{self.lives}.log", "wb")
        self.process = self.host.popen([str(self.program), "agent", "--config", str(path), "--log-json", *self.flags],
                                       stdout=log, stderr=log)
        wait_until(lambda: self.is_ready(), READY_LIMIT, f"the agent of host {self.host.name}")
        return self

    def is_ready(self):
        if self.process.poll() is not None:
            raise Failed(f"the agent of host {self.host.name} ended with {self.process.returncode}: {self.log()[-600:]}")
        try:
            return self.status().get("ready", False)
        except Failed:
            return False

    def log(self):
        return (Path(self.host.folder) / f"agent-{self.lives}.log").read_text(errors="replace")

    def kill(self):
        self.process.kill()
        self.process.wait(10)

    def stop(self):
        if self.process and self.process.poll() is None:
            self.process.terminate()
            try:
                self.process.wait(30)
            except subprocess.TimeoutExpired:
                self.process.kill()
                raise Failed(f"the agent of host {self.host.name} did not stop within 30 s")

    def command(self, *arguments, limit=60):
        return self.host.popen([str(self.program), *arguments], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    def ask(self, *arguments, limit=60):
        """A command's object on standard output, whatever its exit status."""
        process = self.command(*arguments)
        try:
            out, err = process.communicate(timeout=limit)
        except subprocess.TimeoutExpired:
            process.kill()
            raise Failed(f"dwcp {' '.join(arguments)} took longer than {limit} s")
        try:
            return json.loads(out)
        except ValueError:
            if arguments[0] == "protect" and process.returncode == 1:  # a refusal prints no object
                return {"protected": False, "error": err}
            raise Failed(f"dwcp {' '.join(arguments)}: exit {process.returncode}: {out} {err}")

    def status(self):
        return self.ask("status", "--json")

    def get(self, target):
        """A document of the HTTP API."""
        return self.request("GET", target)

    def request(self, method, target, body=None):
        connection = http.client.HTTPConnection("dwcp")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.settimeout(60)
            connection.sock.connect(str(self.host.path("/run/dwcp/control.sock")))
            connection.request(method, target, body and json.dumps(body), {"Content-Type": "application/json"} if body else {})
            return json.load(connection.getresponse())

    def with_kind(self, options):
        has_one = {"--post-copy", "post-copy", "--carry", "--encode"} & set(options)
        return [*options, *([] if has_one else self.kind)]

    def migrate(self, vm, to, *options, limit=240):
        return self.ask("migrate", vm, "--to", to.name, "--json", *self.with_kind(options), limit=limit)

    def begin(self, vm, to, *options):
        """The process of `dwcp migrate`, under way."""
        return self.command("migrate", vm, "--to", to.name, "--json", *self.with_kind(options))


def issue(authority: Path, *names: str):
    """Certificates of an authority, which is made when it is not there: authority/NAME/{node.pem,node.key,ca.pem}."""
    commands = [["issue", *names]] if authority.exists() else [["init"], ["issue", *names]]
    for command in commands:
        subprocess.run([str(PROGRAM), "pki", *command, "--folder", str(authority)], check=True, stdout=subprocess.DEVNULL)


def make_certificates(lab):
    """An authority of the lab's own, and what both hosts prove themselves with."""
    authority = Path(next(iter(lab.hosts.values())).folder).parent / "authority"
    if authority.exists():
        return
    issue(authority, *(host.name for host in lab.hosts.values()))
    for host in lab.hosts.values():
        (authority / host.name).rename(Path(host.folder) / "pki")


class Agents:
    """Both agents, for a `with`. `programs` are those of hosts, by name, that have another one than today's; `lanes` are their
    `limits.lanes`."""

    def __init__(self, lab, settings="", programs=None, lanes: dict[str, int] | None = None):
        self.lab = lab
        make_certificates(lab)
        self.of = {name: Agent(lab, host, settings, (programs or {}).get(name, PROGRAM)) for name, host in lab.hosts.items()}
        for agent in self.of.values() if programs else ():
            agent.kind = []  # a released program knows one kind only
        for name, count in (lanes or {}).items():
            if self.of[name].program == PROGRAM:
                self.of[name].settings = f"limits: {{lanes: {count}}}\n{settings}"

    def __enter__(self):
        for agent in self.of.values():
            agent.start()
        return self

    def __exit__(self, *_):
        for agent in self.of.values():
            agent.stop()

    def __getitem__(self, host):
        return self.of[host.name]
