"""An outage during the NBD handshake of a disk copy. QEMU's server closes a connection that takes over 10 s for it."""
import json
import os
import time

from bare import IMAGES, define, expect, expect_completed, file_disk
from hosts import Wan, wait_until
from staged import two_hosts, wait_known, wait_only_on

GUESTS = 4
OUTAGE_S = 12
DISK_BYTES = 256 << 10


def has_disk_connection(host):
    """Whether an incoming QEMU has accepted a connection for a disk."""
    sockets = [line.split() for line in open(f"/proc/{host.init}/net/unix")]
    return any(fields[5] == "03" and fields[-1].endswith("/disks") for fields in sockets)


def outage(short):
    rounds = 1 if short else 20
    with two_hosts(Wan("delay=100ms,rate=1Gbit/s")) as (here, there):
        contents = {f"vm{number}": os.urandom(DISK_BYTES) for number in range(GUESTS)}
        for name, content in contents.items():
            here.host.path(f"{IMAGES}/{name}.raw").write_bytes(content)
            define(here.lab, here.host, name, file_disk(f"{IMAGES}/{name}.raw"))
            here.host.virsh("start", name, "--paused")
        wait_known(here, *contents)
        for _ in range(rounds):
            clients = [here.begin(name, there.host, "--copy-storage", "--overwrite") for name in contents]
            wait_until(lambda: has_disk_connection(there.host), 120, "a handshake", step=0.01)
            here.lab.link.cut()
            time.sleep(OUTAGE_S)
            here.lab.link.restore()
            for client in clients:
                expect_completed(json.loads(client.communicate(timeout=240)[0]))
            for name, content in contents.items():
                wait_only_on(there, name, "paused")
                expect(there.host.path(f"{IMAGES}/{name}.raw").read_bytes() == content, f"the disk of {name} differs")
            here, there = there, here
        repeated = sum(agent.log().count("libvirt.disk_reconnected") for agent in (here, there))
        expect(repeated >= rounds, f"only {repeated} of {rounds} outages interrupted a handshake")
        return f"{GUESTS * rounds} migrations completed; {repeated} handshakes were repeated"


outage.limit_s = 1500
CASES = [outage]
