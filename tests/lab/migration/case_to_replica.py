"""A writing guest migrates to its replica and back. Only the difference is sent, and a failure harms neither copy."""
from bare import IMAGES, expect, expect_completed
from hosts import Guest, Load, Veth, Wan, wait_until
from replicated_pair import MIB, RandomDisk, replicated_pair

DATA_MIB = 256
LOAD = Load(fill=8, dirty=1, working_set=2, disk=1, span=2, check=3, tick_ms=20, beat_ms=50)
WRITE_SIZE = 64 << 10
LANES = {"A": "limits: {lanes: 2}\n", "B": "limits: {lanes: 0}\n"}


def start(pair, image_format):
    guest = Guest(pair.lab, memory=128, load=LOAD, disk=RandomDisk(mib=2 * DATA_MIB, format=image_format))
    guest.start(pair.lab.a)
    guest.wait_filled()
    pair.replicate(guest.name, "--to", "B", "--wait")
    return guest


def expect_intact(guest):
    """The guest checks the blocks that it writes. All others must have their initial contents."""
    health = guest.check()
    expect(health.whole, f"the guest was damaged: {health}")
    host, path = guest.host(), guest.disk.path
    host.virsh("destroy", guest.name)
    host.run(["qemu-img", "convert", "-f", guest.disk.format, "-O", "raw", path, path + ".now"])
    writes = LOAD.span * MIB // WRITE_SIZE
    stride = guest.disk.mib * MIB // writes
    with open(guest.lab.a.path(path + ".data"), "rb") as before, open(host.path(path + ".now"), "rb") as now:
        for index in range(writes):
            expect(before.read(stride)[WRITE_SIZE:] == now.read(stride)[WRITE_SIZE:],
                   f"the disk differs after byte {index * stride}")


def move(pair, guest, *options):
    source = guest.host()
    destination = pair.lab.other(source)
    before = pair.link_bytes()
    expect_completed(pair.agents[source].migrate(guest.name, destination, *options))
    pair.wait_for_point(guest.name, destination)
    sent = (pair.link_bytes() - before) // MIB
    expect(sent < DATA_MIB // 2, f"the migration and the reversal sent {sent} MiB for {DATA_MIB} MiB of data")
    return sent


def there_and_back(image_format, *back):
    with replicated_pair(Veth(), LANES) as pair:
        guest = start(pair, image_format)
        sent = move(pair, guest), move(pair, guest, *back)
        expect_intact(guest)
        return f"{sent[0]} and {sent[1]} MiB sent, with memory, for {DATA_MIB} MiB of data"


def raw(short):
    return there_and_back("raw", "--encode")


def qcow2(short):
    return there_and_back("qcow2", "--sync-writes")


def begin_copy(pair, guest):
    lab = pair.lab
    incoming = lab.b.path(guest.disk.path)
    migration = pair.agents[lab.a].begin(guest.name, lab.b, "--bandwidth", "20Mbit/s")
    wait_until(lambda: incoming.exists() and incoming.stat().st_blocks * 512 > 32 * MIB, 60, "the copy", step=0.01)
    return migration


def interrupt(pair, guest, victim, end):
    lab, migration = pair.lab, begin_copy(pair, guest)
    getattr(pair.agents[victim], end)()
    pair.agents[victim].start()
    migration.communicate(timeout=120)
    wait_until(lambda: not any(agent.status()["unsettled"] for agent in pair.agents.values()),
               90, "the rollback", step=0.5)
    expect(guest.host() is lab.a, "the migration was not rolled back")
    pair.wait_for_point(guest.name, lab.a)


def killed_midway(short):
    with replicated_pair(Veth(), LANES) as pair:
        lab, guest = pair.lab, start(pair, "raw")
        for victim, end in ((lab.b, "kill"), (lab.a, "kill"), (lab.a, "stop")):
            interrupt(pair, guest, victim, end)
        verified = pair.replicate(guest.name, "--verify")
        expect(verified["repaired_bytes"] == 0, f"the replica was damaged: {verified}")

        replica, = lab.b.path(IMAGES).glob(".dwcp-replica-*-vda-*")
        with open(replica, "r+b") as image:
            image.seek(5 * MIB)
            image.write(b"bit rot")
        move(pair, guest)
        expect_intact(guest)
        return "three rollbacks left guest and replica intact; damage to the replica did not reach the guest"


def cancelled(short):
    with replicated_pair(Wan("rate=1Gbit/s,delay=10ms")) as pair:
        lab, guest = pair.lab, start(pair, "raw")
        source = pair.agents[lab.a]
        migration = begin_copy(pair, guest)
        source.command("cancel", guest.name).communicate(timeout=60)
        migration.communicate(timeout=120)
        expect(guest.host() is lab.a, "the migration was not cancelled")
        forecast = source.migrate(guest.name, lab.b, "--dry-run")
        expect("--try-path" in str(forecast["unknown"]), f"the comparison counted as the path's rate: {forecast}")
        return "the forecast still treats the path as unmeasured"


CASES = [raw, qcow2, killed_midway, cancelled]
