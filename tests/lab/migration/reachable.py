"""Linux guests that echo one TCP connection, and the clients that keep it busy."""
import subprocess
import sys
from pathlib import Path

from bare import expect
from hosts import Guest, Load, initramfs, kernel, setup, wait_until
from hosts.domain import domain_xml

HOOKS = Path(__file__).resolve().parents[3] / "packaging/hooks"
IDLE = Load(fill=4, dirty=0, working_set=1, check=1, beat_ms=100, tick_ms=100)
CLIENT = """import itertools, socket, sys, time
for _ in range(100):
    guest = socket.socket()
    if guest.connect_ex((sys.argv[1], 7)) == 0:
        break
    time.sleep(0.2)
for number in itertools.cycle(range(256)):
    began = time.monotonic()
    guest.sendall(bytes([number]))
    assert guest.recv(1) == bytes([number])
    print(time.monotonic() - began, flush=True)
    time.sleep(0.05)"""


class EchoGuest(Guest):
    def __init__(self, lab, number, source):
        """`source`: the NIC's XML elements that name its bridge."""
        super().__init__(lab, f"g{number}", memory=128, load=IDLE, machine="pc-i440fx-10.0")
        self.address, self.mac = f"10.78.0.{number + 2}", f"52:54:00:00:00:{number + 2:02x}"
        # Open vSwitch's datapath in user space does not complete offloaded checksums.
        self.nic = (f"<interface type='bridge'><mac address='{self.mac}'/>{source}<model type='virtio'/>"
                    "<driver name='qemu'><host csum='off'/></driver><rom enabled='no'/></interface>")
        root = lab.folder / "echo"
        if not root.exists():
            root.mkdir()
            subprocess.run([*initramfs.COMPILE, Path(__file__).with_name("echo_server.c"), "-o", root / "application"],
                           check=True)
        self.initramfs = setup.seen_by_hosts(initramfs.initramfs(kernel.kernel(), root))
        self.echoes, self.client = lab.folder / f"{self.name}.echoes", None

    def command_line(self):
        return f"{super().command_line()} net={self.address}"

    def define(self, host):
        host.path("/run/echo.xml").write_text(domain_xml(self).replace("</devices>", self.nic + "</devices>"))
        host.virsh("define", "/run/echo.xml")

    def connect_from(self, host):
        self.wait_filled()
        with self.echoes.open("w") as log:
            self.client = host.popen([sys.executable, "-c", CLIENT, self.address], stdout=log)
        self.wait_for_echo()

    def delays(self):
        return [float(line) for line in self.echoes.read_text().split()]

    def wait_for_echo(self):
        count = len(self.delays())
        wait_until(lambda: len(self.delays()) > count + 1 or self.client.poll(), 60, f"{self.name} to echo")
        expect(self.client.poll() is None, f"the connection to {self.name} broke")


def hook_settings(lab, script, *events):
    program = lab.folder / "hook"
    program.write_text(f"#!/bin/sh\n{script}\n")
    program.chmod(0o755)
    return f"hooks: {{own: {program}}}\nmigration_hooks: {{{', '.join(f'{event}: [own]' for event in events)}}}\n"
