"""A cluster of witness agents on loopback, made by `init` and `join` as the manual says."""

import http.client
import json
import ssl
import time

from program_case import PATIENCE, ProgramCase


class Witnesses(ProgramCase):
    def form(self, names):
        self.agents, self.addresses = {}, {}
        for name in names:
            self.add(name, names[0])
        self.until(lambda: all(len(self.voters(name)) == (len(names) - 1) | 1 for name in names))
        self.until(lambda: all(self.has_quorum(name) for name in names))

    def has_quorum(self, name):
        """A joining host sees the voters before it is a member itself."""
        return all(finding["check"] != "quorum" for finding in self.ask(name, "doctor --here", None)["findings"])

    def free_address(self):
        return f"127.0.0.1:{self.held_port().getsockname()[1]}"

    def add(self, name, sponsor):
        words = "cluster init --name office"
        if name != sponsor:
            words = self.json_of(f"cluster invite --config {sponsor}/agent.yaml")["join"].removeprefix("dwcp ")
        self.addresses[name] = self.free_address()
        self.output(f"{words} --node {name} --listen {self.addresses[name]} --folder {name} --state {name}/state")
        self.edit(name, "registry:", f"control: {{socket: {self.folder}/{name}/socket}}\nregistry:")
        self.launch(name)

    def edit(self, name, old, new):
        text = self.text_of(f"{name}/agent.yaml")
        self.assertIn(old, text)
        self.file(f"{name}/agent.yaml", text.replace(old, new))

    def launch(self, name):
        with open(self.folder / name / "log", "w") as log:
            self.agents[name] = self.start(f"agent --witness --config {name}/agent.yaml", stderr=log)
        self.logged(name, "agent.ready")

    def kill(self, names):
        for name in names:
            self.agents[name].kill()
            self.agents[name].wait()

    def until(self, condition):
        deadline = time.monotonic() + PATIENCE
        while not condition():
            self.assertLess(time.monotonic(), deadline,
                            "\n".join(self.text_of(f"{name}/log")[-2000:] for name in self.agents))
            time.sleep(0.25)

    def logged(self, name, text, count=1):
        self.until(lambda: self.text_of(f"{name}/log").count(text) >= count)

    def ask(self, name, words, status=0):
        """`status`: None accepts any."""
        ended, output, errors = self.dwcp(f"{words} --json --socket {name}/socket")
        self.assertIn(status, (ended, None), output + errors)
        return json.loads(output) if output else errors

    def voters(self, name):
        registry = self.ask(name, "cluster registry", None)
        return [
            host["name"] for host in registry["hosts"] if host["part"] == "votes" and registry["no_majority_s"] is None]

    def errors(self, name):
        return {
            finding["check"]
            for finding in self.ask(name, "doctor", None)["findings"] if finding["severity"] == "error"}

    def issue(self, user, ca_host="a"):
        self.output(f"pki issue --folder {ca_host}/authority --into issued --replace --role viewer {user}")

    def connect(self, user, name):
        """Verifies the agent's address, as Prometheus and curl do."""
        context = ssl.create_default_context(cafile=self.folder / name / "pki/ca.pem")
        context.load_cert_chain(self.folder / "issued" / user / "node.pem", self.folder / "issued" / user / "node.key")
        context.set_alpn_protocols(["http/1.1"])
        connection = http.client.HTTPSConnection(self.addresses[name], context=context, timeout=PATIENCE)
        self.addCleanup(connection.close)
        return connection


def metrics(connection):
    """Empty if the agent closes the connection."""
    try:
        connection.request("GET", "/metrics")
        return connection.getresponse().read().decode()
    except (OSError, http.client.HTTPException):
        return ""
