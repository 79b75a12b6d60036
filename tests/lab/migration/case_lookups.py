"""The destination reads an aged guest's memory from its disk. The guest checks its page cache and its rows."""
import contextlib

import released
from aged import AgedGuest
from agents import Agents
from bare import expect, expect_completed
from hosts import Lab, Veth
from replicated_pair import replicated_pair

MIB = 1 << 20


@contextlib.contextmanager
def aged(workload, shared=True, programs=None):
    with Lab(Veth("300mbit" if shared else ""), libvirt="11", limit=3600) as lab:
        guest = AgedGuest(lab, workload, shared=shared)
        guest.start(lab.a)
        guest.wait_filled()
        with Agents(lab, programs=programs) as agents:
            yield guest, agents


def move(guest, agents, *options):
    """Returns the MiB that the destination read from disk."""
    source = guest.host()
    report = agents[source].migrate(guest.name, guest.lab.other(source), "--encode", *options, limit=900)
    expect_completed(report)
    return report["classes"].get("disk", {}).get("bytes_in", 0) // MIB


def expect_intact(guest):
    health = guest.check()
    expect(health.whole, f"the guest was damaged: {health}")


def index_files(host):
    return list(host.folder.glob("agent/**/lookup/*.keys"))


def stale_index(short):
    """PostgreSQL keeps writing. Every migration gets a copy of the index from before the first one."""
    with aged("postgresql") as (guest, agents):
        lab = guest.lab
        forecast = agents[lab.a].ask("migrate", guest.name, "--to", "B", "--dry-run", "--index", "--json", limit=600)
        expect("read from disk" in str(forecast), f"the forecast counts no saving: {forecast}")
        [file] = index_files(lab.b)
        name, stale = file.relative_to(lab.b.folder), file.read_bytes()
        found = []
        for _ in range(2 if short else 50):
            copy = lab.other(guest.host()).folder / name
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(stale)
            found.append(move(guest, agents))
        expect_intact(guest)
        expect(not index_files(guest.host()), "the index outlived the migration")
        # On a busy machine, lookups rightly stop when sending is faster.
        expect(min(found) > 0 and max(found) > 400, f"too few MiB were read from disk: {found}")
        return f"{len(found)} migrations read {min(found)} to {max(found)} MiB from disk"


def copied_disk(short):
    with aged("files", shared=False) as (guest, agents):
        found = move(guest, agents, "--copy-storage", "--bandwidth", "1Gbit/s")
        expect_intact(guest)
        expect(found > 400, f"only {found} MiB were read from the copied disk")
        return f"{found} MiB read from the copied disk"


def onto_replica(short):
    with replicated_pair(Veth(), libvirt="11") as pair:
        guest = AgedGuest(pair.lab, "files", shared=False)
        guest.start(pair.lab.a)
        guest.wait_filled()
        pair.replicate(guest.name, "--to", "B", "--wait")
        before = pair.link_bytes()
        found = move(guest, pair.agents, "--bandwidth", "100Mbit/s")
        sent = (pair.link_bytes() - before) // MIB
        expect_intact(guest)
        expect(found > 400 and sent < 200, f"{found} MiB were read from the replica, and {sent} MiB sent")
        return f"{found} MiB read from the replica, {sent} MiB sent"


@released.needed(released.BEFORE_LOOKUPS)
def released_agent(short, old):
    with aged("files", programs={"A": old}) as (guest, agents):
        found = [move(guest, agents), move(guest, agents)]
        expect_intact(guest)
        expect(found == [0, 0], f"an agent without lookups read {found} MiB from disk")
        return "both ways without lookups"


# The first use ages the guest.
stale_index.limit_s = copied_disk.limit_s = onto_replica.limit_s = released_agent.limit_s = 3600
CASES = [stale_index, copied_disk, onto_replica, released_agent]
