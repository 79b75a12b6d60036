"""What lies between the hosts: a veth pair without limits, the WAN emulator of tests/lab/wan, or a switch for three."""
import os
import subprocess
from pathlib import Path
from types import SimpleNamespace

from . import cache, state
from .host import DEVICE
from .process import Failed, run, wait_until


def hold_to(rate: str, namespace: str, device: str, burst: str):
    """What leaves by that device."""
    run(["tc", "-n", namespace, "qdisc", "replace", "dev", device, "root", "tbf", "rate", rate, "burst", burst, "latency", "20ms"])


class Veth:
    """As fast as the machine copies, or as `rate` says (tc's words: "1gbit")."""

    def __init__(self, rate=""):
        self.rate = rate

    def join(self, folder: Path, a, b, limit: float):
        run(["ip", "link", "add", DEVICE, "netns", a.namespace, "type", "veth", "peer", "name", DEVICE, "netns", b.namespace])
        for host in (a, b) if self.rate else ():
            hold_to(self.rate, host.namespace, DEVICE, "1m")

    def leave(self):
        pass  # the devices go with their namespaces

    def cut(self, direction="both"):
        raise Failed("only a Wan can be cut")

    restore = set = cut


class Switch:
    """Between three hosts, as fast as the machine copies, or each port as `rate` says, both ways (tc's words: "50mbit").
    With `far`, the last host is behind a Wan with those options."""

    def __init__(self, rate="", far=""):
        self.rate = rate
        self._wan = Wan(far) if far else None

    def join(self, folder: Path, *hosts, limit: float):
        namespace = self._namespace = state.namespace_of(folder.name, "switch")
        run(["ip", "netns", "add", namespace])
        inside = ["ip", "-n", namespace, "link"]
        run([*inside, "add", "bridge", "type", "bridge"])
        run([*inside, "set", "bridge", "up"])
        for host in hosts:
            port = f"to-{host.name}"
            if self._wan and host is hosts[-1]:
                self._wan.join(folder, host, SimpleNamespace(namespace=namespace), limit)
                run([*inside, "set", DEVICE, "down"])
                run([*inside, "set", DEVICE, "name", port])
            else:
                run(["ip", "link", "add", DEVICE, "netns", host.namespace, "type", "veth", "peer", "name", port, "netns", namespace])
            run([*inside, "set", port, "master", "bridge", "up"])
            for end in ((host.namespace, DEVICE), (namespace, port)) if self.rate else ():
                hold_to(self.rate, *end, "32k")

    def hold(self, host, rate: str):
        """What the host's port takes from now on."""
        hold_to(rate, self._namespace, f"to-{host.name}", "32k")

    def set_port(self, host, up: bool):
        """A port that is down drops the host's packets silently; the host keeps its carrier."""
        run(["ip", "-n", self._namespace, "link", "set", f"to-{host.name}", *(["master", "bridge"] if up else ["nomaster"])])

    def leave(self):
        if self._wan:
            self._wan.leave()

    def cut(self, direction="both"):
        raise Failed("only a Wan can be cut")

    restore = set = cut


class Wan:
    """Wan("delay=25ms,rate=100Mbit/s,loss=0.1%"); forward= (A to B) and back= differ from it. See tests/lab/wan/README.md."""

    def __init__(self, both="", forward="", back="", seed=1, program=None):
        self.options = {"both": both, "forward": forward, "back": back}
        self.seed, self._program = seed, program
        self._process = None

    def program(self) -> Path:
        build = os.environ.get("DWCP_BUILD") or cache.repository / "build" / "release"
        path = Path(self._program or os.environ.get("DWCP_WAN") or Path(build) / "tests/lab/wan/dwcp_wan")
        if not path.exists():
            raise Failed(f"{path} is not built: configure with -DDWCP_BUILD_TESTS=ON and build the target dwcp_wan")
        return path

    def join(self, folder: Path, a, b, limit: float):
        self.control, self.log = folder / "wan", folder / "wan.log"
        options = [word for name, text in self.options.items() if text for word in (f"--{name}", text)]
        command = [str(self.program()), a.namespace, b.namespace, "--device", DEVICE, "--control", str(self.control),
                   "--for", f"{limit:g}s", "--seed", str(self.seed), *options]
        with open(self.log, "w") as log:
            self._process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                             start_new_session=True, env=state.environment_for(folder))

        def ready():
            if self._process.poll() is not None:
                raise Failed(f"dwcp_wan ended: {self.log.read_text().strip()}")
            return "wan ready" in self.log.read_text()
        wait_until(ready, 10, "dwcp_wan to be ready")

    def leave(self):
        if self._process:
            self._process.terminate()
            self._process.wait(timeout=20)
            self._process = None

    def _tell(self, line: str):
        with open(self.control, "w") as control:
            control.write(line + "\n")

    def cut(self, direction="both"):
        """direction: both, forward (from A), back (from B)."""
        self._tell(f"cut {direction}")

    def restore(self, direction="both"):
        self._tell(f"restore {direction}")

    def set(self, options: str, direction="both"):
        self._tell(f"set {direction} {options}")
