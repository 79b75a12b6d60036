"""A guest outlives its cluster in object storage."""
import contextlib
import os
import shutil
import signal
import time
from pathlib import Path

from bare import IMAGES, define, expect
from case_cluster import Member
from case_replication import CHECK, Writer
from hosts import Failed, Lab, wait_until
from object_stores import Azurite, SeaweedFs
from replicated import MIB, VM, disk_xml, dwcp, files_of, guest_io, unix_time, wait_until_listed
from replicated_pair import replicated_pair


@contextlib.contextmanager
def own_cluster(lab, host, settings):
    agent = Member(lab, host, settings)
    agent.become("cluster", "init", "--name", f"cluster-{host.name}")
    try:
        yield agent.start()
    except Failed as failure:
        raise Failed(f"{failure}\n== agent {host.name}\n{agent.log()[-2500:]}") from None
    agent.stop()


def next_archived_point(agent):
    now = time.time()

    def arrived():
        status = agent.get(f"/v1/guests/{VM}/archive")
        return status.get("newest_point") and unix_time(status["newest_point"]) > now and status
    return wait_until(arrived, 200, "a new point in the bucket", step=0.5)


def outlives_its_cluster(kind):
    with Lab() as lab, (store := kind(lab)).running():
        check = lab.folder / "check"
        check.write_text(CHECK)
        check.chmod(0o755)
        settings = store.agent_settings() + f"hooks: {{intact: {check}}}\n"
        restore = ("restore", store.url, "--start", "--confirm-lost", "--json")
        with own_cluster(lab, lab.a, settings) as old, own_cluster(lab, lab.b, settings) as new:
            guest = Writer(lab)
            guest.start(lab.a)
            guest.recovered(lab.a)
            static = guest.static_data(lab.a)
            wait_until_listed(old)
            dwcp(old, "replicate", VM, "--to", store.url, "--rpo", "16s", "--keep", "20s", "--wait")
            old.kill()
            next_archived_point(old.start())
            dwcp(old, "drill", VM, "--check", "intact")
            expect(not files_of(lab.a, ".dwcp-replica*"), "the drill has left its images")
            refused = new.ask(*restore, limit=300)
            expect("still runs" in refused["detail"] and not lab.b.virsh("list", "--all"), f"{refused}")

            written = guest.said(r"wrote=(\d+)\.", lab.a)[-1][1]
            next_archived_point(old)
            lab.a.kill()
            for directory in (lab.a.path(IMAGES), lab.a.folder / "etc", lab.a.folder / "agent"):
                shutil.rmtree(directory)
            restored = new.ask(*restore, limit=300)
            expect(restored["state"] == "succeeded", f"{restored}")
            expect(restored["downloaded_bytes"] < refused["downloaded_bytes"] / 2, f"it did not resume: {restored}")
            _, newest = guest.recovered(lab.b)
            expect(newest >= written, f"record {written} is lost; the newest is {newest}")
            expect(guest.static_data(lab.b) == static, "the static data differs")
            return f"booted in another cluster with {newest} records"


def seaweedfs(short):
    return outlives_its_cluster(SeaweedFs)


def azurite(short):
    return outlives_its_cluster(Azurite)


def beside_a_replica(short):
    """Duplicate data, a disk that ends within a chunk, compaction, and a listing of two pages."""
    with replicated_pair(None) as pair, (store := SeaweedFs(lab := pair.lab)).running():
        agent, image = pair.agents[lab.a], f"{IMAGES}/{VM}.img"
        agent.stop()
        agent.settings = store.agent_settings()
        agent.start()
        lab.a.path(image).write_bytes(os.urandom(8 * MIB) * 9 + os.urandom(512))
        define(lab, lab.a, VM, disk_xml("vda", image))
        lab.a.virsh("start", VM)
        wait_until_listed(agent)
        for target in "B", store.url:
            dwcp(agent, "replicate", VM, "--to", target, "--rpo", "2s", "--keep", "off", "--wait")
        expect((status := next_archived_point(agent))["stored_bytes"] < 9 * MIB, f"no deduplication: {status}")
        guest_io(lab.a, "vda", "write -z 1M 70M")
        wait_until(lambda: next_archived_point(agent)["stored_bytes"] < 3 * MIB, 120, "compaction")
        dwcp(agent, "replicate", VM, "--bucket", "--off")
        pair.wait_for_point(VM, lab.a)
        expect("replication.resync" not in agent.log(), "one target has ended the other's change tracking")
        expect(store.put(f"box/dwcp/{status['uuid']}/points/-foreign-[1-1001]"), "SeaweedFS refuses objects")
        dwcp(agent, "restore", store.url, "--image", str(lab.folder), *store.flags())
        for copy in lab.folder / f"{VM}-vda.img", files_of(lab.b, ".dwcp-replica*")[0]:
            expect(copy.read_bytes() == lab.a.path(image).read_bytes(), f"{copy} differs")
        return "bucket and replica are identical"


def key_rotation(short):
    """By the manual, and then with the old key retired before the agent has the new one."""
    with Lab() as lab, (store := SeaweedFs(lab)).running(), own_cluster(lab, lab.a, store.agent_settings()) as agent:
        installed, old, new = Path(store.settings["key_file"]), lab.folder / "old.key", lab.folder / "new.key"
        access = [flag for flag in store.flags() if not flag.startswith("--key-file")]

        def rotate(*options):
            lab.a.run([agent.program, "archive", "rotate-key", store.url, "--key-file", old, "--new-key-file", new,
                       *access, *options])

        def is_reported():
            errors = [one for one in agent.get("/v1/health")["findings"] if one["severity"] == "error"]
            return "wrong key" in str(errors)

        lab.a.path(f"{IMAGES}/{VM}.img").write_bytes(os.urandom(MIB))
        define(lab, lab.a, VM, disk_xml("vda", f"{IMAGES}/{VM}.img"))
        lab.a.virsh("start", VM, "--paused")
        wait_until_listed(agent)
        dwcp(agent, "replicate", VM, "--to", store.url, "--rpo", "2s", "--quiesce", "--wait")
        for by_the_manual in True, False:
            for file, text in (old, installed.read_text()), (new, os.urandom(32).hex()):
                file.touch(0o600)
                file.write_text(text)
            rotate(*["--keep-old"] * by_the_manual)
            if not by_the_manual:
                wait_until(is_reported, 90, "the retired key to be reported", step=2)
            installed.write_text(new.read_text())
            starts = agent.log().count('"agent.ready"')
            agent.process.send_signal(signal.SIGHUP)
            wait_until(lambda: agent.log().count('"agent.ready"') > starts, 60, "the reload", step=0.5)
            if by_the_manual:
                rotate()
            next_archived_point(agent)
            dwcp(agent, "archive", "check", store.url)
            expect(not is_reported(), "the current key is reported")
        return "two rotations under a running agent"


CASES = [seaweedfs, azurite, beside_a_replica, key_rotation]
