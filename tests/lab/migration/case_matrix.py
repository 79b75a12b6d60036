"""If `virsh migrate` can move a guest, so can dwcp, and the dry run predicts every refusal.

Each stack's results must equal its column in docs/guest-support.md. DWCP_UPDATE_SNAPSHOTS=1 rewrites that;
MATRIX_ONLY=REGEX selects shapes.
"""
import contextlib
import os
import re

import support_table
from agents import Agents
from bare import expect, expect_completed, expect_refused
from case_firmware import enable_swtpm
from hosts import Failed, Lab, Veth, apt
from hosts.ceph import Ceph
from hosts.stacks import HOLD
from shapes import DATA, DATA_BYTES, SHAPES, Shape, clean, shell

RBD = "Ceph RBD"


def by_dwcp(lab, agents, shape, source, *kind):
    """Returns the optimisations that took effect."""
    arguments = ("vm", lab.other(source), *shape.options)
    forecast = agents[source].migrate(*arguments, kind[0], "--dry-run")
    report = agents[source].migrate(*arguments, *kind, limit=90)
    expect(not forecast["unchecked"], f"the dry run skipped the destination: {forecast['unchecked']}")
    if shape.refusal:
        expect_refused(report, shape.refusal)
        expect(str(forecast["refusal"]) in report["reason"], f"dry run: {forecast['refusal']}; run: {report['reason']}")
        shape.verify(lab, source)
        return "refused"
    staging = (report.get("progress") or {}).get("staging") or {}
    if staging:
        expect(source.virsh("domstate", "vm") == shape.state, "it has moved before the order")
        report = agents[source].ask("switchover", "vm", "--json", limit=90)
    expect_completed(report)
    expect(not forecast["refusal"], f"only the dry run refuses: {forecast['refusal']}")
    shape.verify(lab, lab.other(source))
    shell(lab.other(source), shape.check)
    if shape.state == "shut off":
        return "moves"
    sizes = {name: sums["bytes_in"] for name, sums in report["classes"].items()}
    effects = {"encoded": sizes.get("zero"), "lookups": sizes.get("disk"),
               "staged": staging.get("state") == "ready"}
    return ", ".join(name for name, seen in effects.items() if seen) or "moves"


def by_virsh(lab, shape):
    """It copies into the images that dwcp has left at the destination."""
    flags = ["--offline"] if shape.state == "shut off" else ["--live"] + ["--copy-storage-all"] * shape.copies
    try:
        lab.a.virsh("migrate", "vm", "--persistent", "--undefinesource", *flags, lab.b.peer_uri)
    except Failed:
        return False
    expect(not shape.refusal, "only virsh moves it")
    shape.verify(lab, lab.b)
    return True


def cell(lab, agents, shape):
    is_live = not shape.refusal and shape.state != "shut off"
    is_sampled = shape.copies and shape.has_data
    if is_live and not is_sampled:
        agents[lab.a].migrate("vm", lab.b, "--dry-run", "--index")
    # Without an index, lookups begin with the answer to a sample. At the link's rate, DATA can leave before a busy
    # destination has answered.
    pace = ["--bandwidth=20Mbit/s"] * (is_live and is_sampled)
    result = by_dwcp(lab, agents, shape, lab.a, "--encode", *["--stage"] * is_live, *pace)
    by_dwcp(lab, agents, shape, lab.a if shape.refusal else lab.b, "--carry")
    return result if by_virsh(lab, shape) or shape.refusal else f"{result}; virsh fails"


def selected_shapes(lab, stack):
    """Ceph starts last, so that it takes no CPU time from the others. The oldest stack's QEMU has no RBD driver."""
    wanted = re.compile(os.environ.get("MATRIX_ONLY", ""))
    yield from (shape for shape in SHAPES if wanted.search(shape.name))
    if lab.libvirt and wanted.search(RBD):
        ceph = stack.enter_context(Ceph(lab.folder / "ceph", lab.b.address, ["ip", "netns", "exec", lab.b.namespace]))
        ceph.run("rbd", "import", lab.a.path(DATA), "vms/vm")
        yield Shape(RBD, ceph.disk_xml("vm"), both=ceph.secret_script(), has_data=True)


def column(heading, libvirt, qemu_arguments=()):
    apt.install(["ovmf", "swtpm", "swtpm-tools"])
    cells, failures, data = {}, [], os.urandom(DATA_BYTES)
    with Lab(Veth("100mbit"), libvirt=libvirt) as lab, contextlib.ExitStack() as stack:
        for host in lab.hosts.values():
            enable_swtpm(host)
            host.path(DATA).write_bytes(data)
        agents = stack.enter_context(Agents(lab))
        for shape in selected_shapes(lab, stack):
            try:
                shape.caching_data(qemu_arguments).start(lab)
                cells[shape.name] = cell(lab, agents, shape)
            except Failed as failure:
                failures.append(f"{shape.name}: {str(failure)[:900]}")
            clean(lab)
        if os.environ.get("DWCP_UPDATE_SNAPSHOTS") == "1":
            support_table.update(heading, cells, [*(shape.name for shape in SHAPES), RBD])
        failures += support_table.differences(heading, cells)
        expect(not failures, "\n".join(failures))
    return f"{len(cells)} shapes"


def oldest(short):
    return column("Debian 12", None)


def debian13(short):
    return column("Debian 13", "debian13")


def newest(short):
    return column("Debian unstable", "newest", HOLD)


def kvm(short):
    """Firmware runs under nested KVM even where Linux does not."""
    if not os.path.exists("/dev/kvm"):
        return "SKIPPED: no /dev/kvm"
    lab, shape = Lab(qemu_user="root"), Shape("KVM", kind="kvm", both="mknod -m 600 /dev/kvm c 10 232")
    lab._keep_capabilities = lambda host: None  # later labs have no KVM
    with lab, Agents(lab) as agents:
        try:
            shape.start(lab)
            expect(by_virsh(lab, shape), "virsh cannot migrate it")
        except Failed as failure:
            return f"SKIPPED: KVM does not work here: {failure}"
        by_dwcp(lab, agents, shape, lab.b, "--encode")
        by_dwcp(lab, agents, shape, lab.a, "--carry")
        return "moved by virsh, encoded and by pass-through"


CASES = [oldest, debian13, newest, kvm]
