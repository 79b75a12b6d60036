"""If `virsh migrate` can move a guest, so can dwcp, and the dry run predicts every refusal.

The results must equal the table in docs/guest-support.md. DWCP_UPDATE_SNAPSHOTS=1 rewrites it;
MATRIX_ONLY=REGEX selects shapes.
"""
import os
import re
from pathlib import Path

from agents import Agents
from bare import expect, expect_completed, expect_refused
from case_firmware import enable_swtpm
from hosts import Failed, Lab, apt
from shapes import SHAPES, Shape, clean, shell

MANUAL = Path(__file__).resolve().parents[3] / "docs/guest-support.md"
HEADER = "| Guest | `virsh migrate` | dwcp, encoded | dwcp, pass-through |\n|---|---|---|---|\n"


def by_dwcp(lab, agents, shape, source, kind):
    arguments = ("vm", lab.other(source), kind, *shape.options)
    forecast = agents[source].migrate(*arguments, "--dry-run")
    report = agents[source].migrate(*arguments, limit=90)
    expect(not forecast["unchecked"], f"the dry run skipped the destination: {forecast['unchecked']}")
    if shape.refusal:
        expect_refused(report, shape.refusal)
        expect(str(forecast["refusal"]) in report["reason"], f"dry run: {forecast['refusal']}; run: {report['reason']}")
        shape.verify(lab, source)
        return "refuses"
    expect_completed(report)
    expect(not forecast["refusal"], f"only the dry run refuses: {forecast['refusal']}")
    shape.verify(lab, lab.other(source))
    shell(lab.other(source), shape.check)
    return "moves"


def by_virsh(lab, shape):
    """It copies into the images that dwcp has left at the destination."""
    flags = ["--offline"] if shape.state == "shut off" else ["--live"] + ["--copy-storage-all"] * shape.copies
    try:
        lab.a.virsh("migrate", "vm", "--persistent", "--undefinesource", *flags, lab.b.peer_uri)
    except Failed:
        return "fails"
    expect(not shape.refusal, "only virsh moves it")
    shape.verify(lab, lab.b)
    return "moves, without disks" if "--offline" in flags else "moves"


def row(lab, agents, shape):
    encoded = by_dwcp(lab, agents, shape, lab.a, "--encode")
    passed = by_dwcp(lab, agents, shape, lab.a if shape.refusal else lab.b, "--carry")
    return f"| {shape.name} | {by_virsh(lab, shape)} | {encoded} | {passed} |\n"


def shapes(short):
    apt.install(["ovmf", "swtpm", "swtpm-tools"])
    selected = [shape for shape in SHAPES if re.search(os.environ.get("MATRIX_ONLY", ""), shape.name)]
    rows, failures = [], []
    with Lab() as lab:
        for host in lab.hosts.values():
            enable_swtpm(host)
        with Agents(lab) as agents:
            for shape in selected:
                try:
                    shape.start(lab)
                    rows.append(row(lab, agents, shape))
                except Failed as failure:
                    failures.append(f"{shape.name}: {str(failure)[:600]}")
                clean(lab)
    expect(not failures, "\n".join(failures))
    if os.environ.get("DWCP_UPDATE_SNAPSHOTS") == "1" and selected == SHAPES:
        MANUAL.write_text(re.sub(re.escape(HEADER) + r"(\|.*\n)*", HEADER + "".join(rows), MANUAL.read_text()))
    outdated = [line for line in rows if line not in MANUAL.read_text()]
    expect(not outdated, "docs/guest-support.md lacks:\n" + "".join(outdated))
    return f"{len(rows)} shapes"


def kvm(short):
    """Firmware runs under nested KVM even where Linux does not."""
    if not os.path.exists("/dev/kvm"):
        return "SKIPPED: no /dev/kvm"
    lab, shape = Lab(qemu_user="root"), Shape("KVM", kind="kvm", both="mknod -m 600 /dev/kvm c 10 232")
    lab._keep_capabilities = lambda host: None  # later labs have no KVM
    with lab, Agents(lab) as agents:
        try:
            shape.start(lab)
            expect(by_virsh(lab, shape) == "moves", "virsh cannot migrate it")
        except Failed as failure:
            return f"SKIPPED: KVM does not work here: {failure}"
        by_dwcp(lab, agents, shape, lab.b, "--encode")
        by_dwcp(lab, agents, shape, lab.a, "--carry")
        return "moved by virsh, encoded and by pass-through"


CASES = [shapes, kvm]
