"""A libvirtd that is killed just before it starts a disk's mirror job leaves the target's block nodes in QEMU.

That moment is short, so the case adds such nodes itself.
"""
import json
import os

from bare import IMAGES, define, expect, expect_completed, file_disk
from staged import stage, succeed, two_hosts, wait_known, wait_only_on

STORAGE = {"driver": "null-co", "node-name": "migration-vda-storage"}
FORMAT = {"driver": "raw", "node-name": "migration-vda-format", "file": STORAGE["node-name"]}


def disks_are_copied(short):
    with two_hosts() as (a, b):
        contents = {f"vm{number}": os.urandom(256 << 10) for number in range(2 if short else 6)}
        for number, (name, content) in enumerate(contents.items()):
            a.host.path(f"{IMAGES}/{name}.raw").write_bytes(content)
            define(a.lab, a.host, name, file_disk(f"{IMAGES}/{name}.raw"))
            a.host.virsh("start", name)
            for node in [STORAGE, FORMAT][:1 + number % 2]:
                reply = a.host.virsh("qemu-monitor-command", name, "blockdev-add", json.dumps(node))
                expect("return" in json.loads(reply), f"QEMU refuses the node: {reply}")
        wait_known(a, *contents)
        staged, *others = contents
        clients = [a.begin(name, b.host, "--copy-storage") for name in others]
        first = a.begin(staged, b.host, "--copy-storage", "--stage")
        first.communicate(timeout=120)
        expect(first.returncode != 0, "the stale node has not been in the way")
        stage(a, staged, "--copy-storage")
        succeed(a, "switchover", staged)
        for client in clients:
            expect_completed(json.loads(client.communicate(timeout=240)[0]))
        for name, content in contents.items():
            wait_only_on(b, name)
            expect(b.host.path(f"{IMAGES}/{name}.raw").read_bytes() == content, f"the disk of {name} differs")
        return f"{len(contents)} guests have moved with their disks"


CASES = [disks_are_copied]
