"""Ceph on the destination's host. The source reaches it by a shortcut while it prepares, and then over the link."""
from typing import Any

from aged.guest import CHECK_PORT
from hosts import setup
from hosts.ceph import Ceph
from hosts.process import run

SHORTCUT = "shortcut"


class FarStorage:
    """It serves as an aged guest's disk, which is a fresh RBD clone in each run. Ceph ends with its host."""

    shared = True

    def __init__(self, lab: Any) -> None:
        self.lab, self.clones = lab, 0
        # Storage has addresses of its own, so that the agents never measure the shortcut.
        self.addresses = {lab.a: "10.80.0.1", lab.b: "10.80.0.2"}
        run(["ip", "link", "add", SHORTCUT, "netns", lab.a.namespace, "type", "veth",
             "peer", "name", SHORTCUT, "netns", lab.b.namespace])
        for host, address in self.addresses.items():
            host.run(["sh", "-ec", f"ip address add {address} dev lo; ip link set {SHORTCUT} up"])
        self.route(over_link=False)
        launcher = ["nsenter", "-t", str(lab.b.init), "--net", "--pid"]
        self.ceph = Ceph(lab.folder / "ceph", self.addresses[lab.b], launcher).__enter__()
        for host in self.addresses:
            host.run(["sh", "-ec", self.ceph.secret_script()])

    def route(self, over_link: bool) -> None:
        for host, address in self.addresses.items():
            other = self.lab.other(host)
            way = ["via", other.address] if over_link else ["dev", SHORTCUT]
            host.run(["ip", "route", "replace", self.addresses[other], *way, "src", address])

    def instead_of(self, overlay: Any) -> "FarStorage":
        self.contents = setup.seen_by_hosts(overlay.below)
        return self

    def create(self, host: Any) -> None:
        self.route(over_link=False)
        if not self.clones:
            self.lab.b.run(["qemu-img", "convert", "-W", "-O", "raw", self.contents,
                            f"rbd:vms/base:conf={self.ceph.home}/ceph.conf"], timeout=1800)
            for verb in "create", "protect":
                self.ceph.run("rbd", "snap", verb, "vms/base@aged")
        self.clones += 1
        self.ceph.run("rbd", "clone", "vms/base@aged", f"vms/disk{self.clones}")

    def remove(self, host: Any) -> None:
        """The clones are small, and go with the lab."""

    def xml(self) -> str:
        return str(self.ceph.disk_xml(f"disk{self.clones}") + CHECK_PORT)
