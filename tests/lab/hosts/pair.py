"""The lab: hosts A and B (and C, at a Switch) and what lies between them, up for the length of a with block (or until `lab down`)."""
import contextlib
import json
import os
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from . import cache, congestion as congestion_control, files, setup, state
from .host import BRIDGE, BRIDGE_ADDRESS, DEVICE, Host
from .link import Switch, Veth
from .process import Failed, run



class Lab:
    """with Lab(Wan("delay=25ms"), congestion="cubic") as lab: lab.a.run([...]); lab["B"].popen([...])

    congestion: the hosts' default, else the machine's. libvirt="11": that version instead of the system's. limit: seconds after
    which all ends by itself. qemu_user: whom guests run as, "root" or Debian's own (else DWCP_LAB_QEMU_USER says it).
    """

    def __init__(self, link=None, congestion=None, libvirt=None, name=None, limit=1800, qemu_user=None):
        self.link = link or Veth()
        self.congestion, self.libvirt, self.limit = congestion, libvirt, limit
        self.qemu_user = qemu_user or os.environ.get("DWCP_LAB_QEMU_USER") or files.STOCK_USER
        if self.qemu_user not in (files.STOCK_USER, "root"):
            raise Failed(f"guests of the lab run as {files.STOCK_USER} or root, not as '{self.qemu_user}'")
        self.name = name or str(os.getpid())
        self.folder = state.ROOT / self.name
        self.hosts, self._lock, self._caretaker = {}, None, None

    def __enter__(self):
        self.up()
        return self

    def __exit__(self, _, error, __):
        try:
            if isinstance(error, Exception):
                print(f"the hosts' logs are in {self._keep_logs()}", flush=True)
        finally:
            self.down()

    def __getitem__(self, name: str) -> Host:
        return self.hosts[name]

    @property
    def a(self) -> Host:
        return self.hosts["A"]

    @property
    def b(self) -> Host:
        return self.hosts["B"]

    def other(self, host: Host) -> Host:
        return self.b if host is self.a else self.a

    def up(self):
        self.assets = setup.ready(self.libvirt)
        self.folder, self._lock = state.claim(self.name)
        try:
            self._caretaker = state.leave_to_caretaker(self.folder)
            self._make_hosts()
            for host in self.hosts.values():
                host.prepare()
                self._give_capabilities(host)
                run(["ip", "netns", "add", host.namespace])
            self.link.join(self.folder, *self.hosts.values(), limit=self.limit)
            for host in self.hosts.values():
                self._set_up_network(host)
                host.boot()
            for host in self.hosts.values():
                self._tune(host)
            with ThreadPoolExecutor() as both:
                list(both.map(Host.start_libvirtd, self.hosts.values()))
        except BaseException:
            self.down()
            raise

    def down(self):
        with contextlib.suppress(Failed):
            for host in self.hosts.values():
                self._keep_capabilities(host)
        self.link.leave()
        state.remove(self.folder)
        for host in self.hosts.values():
            host.reap()
        if self._caretaker:
            self._caretaker.wait(timeout=20)
        if self._lock:
            self._lock.close()

    def keep(self):
        """Goes on without this process, until `lab down`."""
        (self.folder / state.KEPT).write_text(json.dumps({"libvirt": self.libvirt}))

    @classmethod
    def attach(cls, name: str) -> "Lab":
        """A lab that was kept."""
        lab = cls(name=name)
        kept = lab.folder / state.KEPT
        if not kept.exists():
            raise Failed("no lab is up; lab up makes one")
        lab.libvirt = json.loads(kept.read_text())["libvirt"]
        lab.assets = setup.ready(lab.libvirt)
        lab._make_hosts()
        return lab

    def _keep_logs(self) -> Path:
        kept = Path(tempfile.mkdtemp(prefix="dwcp-lab-logs-"))
        for host in self.hosts.values():
            (kept / host.name).mkdir()
            for log in (*host.folder.glob("agent-*.log"), *host.path("/var/log/libvirt").rglob("*.log")):
                shutil.copy(log, kept / host.name)
        return kept

    def _names(self):
        return (*state.HOST_NAMES, "C") if isinstance(self.link, Switch) else state.HOST_NAMES

    def _make_hosts(self):
        self.hosts = {name: Host(name, self.folder, self.assets, self.limit, self.qemu_user) for name in self._names()}

    def _set_up_network(self, host: Host):
        ip = ["ip", "-n", host.namespace]
        run([*ip, "link", "set", "lo", "up"])
        run([*ip, "addr", "add", f"{host.address}/24", "dev", DEVICE])
        run([*ip, "link", "set", DEVICE, "up"])
        run([*ip, "link", "add", BRIDGE, "type", "bridge"])
        run([*ip, "addr", "add", f"{BRIDGE_ADDRESS}/24", "dev", BRIDGE])
        run([*ip, "link", "set", BRIDGE, "up"])

    def _tune(self, host: Host):
        if self.congestion:
            congestion_control.set_default(host, self.congestion)

    # What libvirt learned about QEMU by starting it (5 to 10 s) is kept for later labs. libvirt sees itself when it is stale.

    def _capabilities(self, host: Host):
        return cache.folder() / f"capabilities-{self.libvirt or 'system'}", host.path("/var/cache/libvirt/qemu/capabilities")

    def _give_capabilities(self, host: Host):
        kept, used = self._capabilities(host)
        used.mkdir(parents=True)
        if kept.is_dir():
            with cache.alone("capabilities"):
                for file in kept.glob("*.xml"):
                    shutil.copy2(file, used / file.name)

    def _keep_capabilities(self, host: Host):
        kept, used = self._capabilities(host)
        with cache.alone("capabilities"):
            kept.mkdir(exist_ok=True)
            for file in used.glob("*.xml"):
                shutil.copy2(file, kept / file.name)
