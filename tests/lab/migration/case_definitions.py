"""The destination checks a guest's pending changes, and keeps those that are valid there."""
from agents import Agents
from bare import IMAGES, define, expect, expect_completed, expect_refused
from case_disks import storage_of_both
from hosts import Lab


def pending_changes(short: bool) -> str:
    with storage_of_both() as storage, Lab() as lab, Agents(lab) as agents:
        shared, local = str(storage / "disk.raw"), f"{IMAGES}/data.raw"
        for host in (lab.a, lab.b):
            host.run(["truncate", "-s", "1M", local])
        define(lab, lab.a, "web")
        lab.a.virsh("start", "web")
        lab.a.virsh("setmaxmem", "web", "256M", "--config")
        lab.a.virsh("attach-disk", "web", shared, "vdb", "--config")
        lab.a.virsh("attach-disk", "web", local, "vdc", "--config")
        lab.a.virsh("attach-disk", "web", f"{IMAGES}/gone.iso", "hda", "--type", "cdrom", "--config")
        lab.a.virsh("attach-interface", "web", "bridge", "br7", "--model", "virtio", "--config")
        expect_refused(agents[lab.a].migrate("web", lab.b), "needs at its next start")

        lab.b.run(["ip", "link", "add", "br7", "type", "bridge"])
        expect_completed(agents[lab.a].migrate("web", lab.b))
        lab.b.virsh("destroy", "web")
        lab.b.virsh("start", "web")
        xml = lab.b.virsh("dumpxml", "web")
        for kept in (">262144</memory>", shared, "br7", "hda"):
            expect(kept in xml, f"{kept} was lost:\n{xml}")
        expect(local not in xml, "the guest has host B's disk")
        expect(f"disk vdc ({local})" in agents[lab.b].log(), "the removed disk was not logged")
        return "memory, NIC and shared disk are kept; the local disk and the missing medium are removed"


CASES = [pending_changes]
