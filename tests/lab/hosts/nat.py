"""A router with hosts A and B on private networks of their own behind NAT, and host C outside."""
from pathlib import Path

from . import state
from .host import DEVICE, Host
from .link import Switch, hold_to
from .process import run

NETWORKS = {"A": "10.77.1", "B": "10.77.2", "C": "10.77.0"}
RULES = """table ip nat {
  chain out { type nat hook postrouting priority 100; oifname to-C masquerade fully-random; }
  chain through { type filter hook forward priority 0; policy drop; oifname to-C accept; ct state established accept; }
  chain in { type filter hook input priority 0; policy drop; }
}"""


class Nat(Switch):
    """Call add_routes() once the lab is up. `rate` limits the links of A and B."""

    def join(self, folder: Path, *hosts: Host, limit: float) -> None:
        self._namespace = state.namespace_of(folder.name, "switch")
        self._inside = [host for host in hosts if host.name != "C"]
        self._public = 100
        run(["ip", "netns", "add", self._namespace])
        for host in hosts:
            port = f"to-{host.name}"
            self._run("ip", "link", "add", port, "type", "veth", "peer", "name", DEVICE, "netns", host.namespace)
            self._run("ip", "addr", "add", f"{NETWORKS[host.name]}.100/24", "dev", port)
            self._run("ip", "link", "set", port, "up")
        for host in self._inside:
            host.address = f"{NETWORKS[host.name]}.1"
            if self.rate:
                hold_to(self.rate, host.namespace, DEVICE, "32k")
                self.hold(host, self.rate)
        self._run("sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
        self._run("nft", RULES)

    def add_routes(self) -> None:
        for host in self._inside:
            run(["ip", "-n", host.namespace, "route", "add", "default", "via", f"{NETWORKS[host.name]}.100"])

    def change_public_address(self) -> str:
        """Packets to the old address vanish. Returns the new one."""
        self._public += 1
        address = f"{NETWORKS['C']}.{self._public}"
        self._run("ip", "addr", "flush", "dev", "to-C")
        self._run("ip", "addr", "add", f"{address}/24", "dev", "to-C")
        return address

    def _run(self, *command: str) -> None:
        run(["ip", "netns", "exec", self._namespace, *command])
