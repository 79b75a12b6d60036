"""Simulates a case from its definition and its guest's content. No figure of the lab's migration is an input."""
import json
import subprocess
from pathlib import Path
from typing import Any

from cases import DISK_MIB, TEXT, WORKING_SET_MIB, ZERO, Case, Link

KINDS: dict[str, dict[str, bool]] = {
    "auto": {},
    "carry": {"carry": True},
    "encode": {"carry": False},
    "post-copy": {"post_copy": True},
}
BLOCKS_PER_MIB = 16


def content_keys(content: dict[str, int]) -> dict[str, str]:
    """Mixes program data (compresses threefold) with text (twentyfold) or random pages to the same size."""
    filled, ratio = content["filled"] / content["memory"], content["compressed"] / content["filled"]
    text, random = max(0, (1 / 3 - ratio) / (1 / 3 - 1 / 20)), max(0, (ratio - 1 / 3) / (1 - 1 / 3))
    shares = {
        "zero": 1 - filled,
        "repetitive": filled * text,
        "low_entropy": filled * (1 - text - random),
        "random": filled * random,
    }
    return {key: f"{100 * share:.6f}%" for key, share in shares.items()}


def link_keys(link: Link) -> dict[str, Any]:
    queue_ms = 100 if link.rtt_ms else 20  # as in the WAN emulator and tbf
    return {
        "between": ["a", "b"],
        "rate": f"{link.mbit}Mbit/s",
        "delay": f"{500 * link.rtt_ms or 25}us",
        "loss": f"{link.loss_percent}%",
        "queue": f"{125 * link.mbit * queue_ms}B",
    }


def scenario(case: Case, content: dict[str, int], cores: int) -> dict[str, Any]:
    vm: dict[str, Any] = {"host": "a", "memory": f"{case.memory_mib}MiB", "vcpus": 1, "content": content_keys(content)}
    if case.dirty_mib_s:
        whole_page = {"changed": "100%", "writes": {"text": f"{ZERO + TEXT}%", "random": f"{100 - ZERO - TEXT}%"}}
        vm["dirty"] = {
            "pattern": "constant",
            "rate": f"{case.dirty_mib_s}MiB/s",
            "working_set": f"{WORKING_SET_MIB}MiB",
            **(whole_page if case.write == "page" else {"changed": "1%", "writes": {"counters": "100%"}}),
        }
    if case.disk_data_mib:
        vm["disks"] = {
            "vda": {
                "size": f"{DISK_MIB}MiB",
                "filled": f"{100 * case.disk_data_mib / DISK_MIB}%",
                "writes": BLOCKS_PER_MIB * case.disk_mib_s,
            }
        }
    return {
        "name": f"calibration/{case.name}",
        "vms": {"vm": vm},
        "topology": {
            "mtu": "1500B",
            "hosts": {"a": {"cores": cores}, "b": {"cores": cores}},
            "links": [link_keys(case.link)],
        },
        "events": [{"at": "1s", "migrate": {"vm": "vm", "to": "b", "copy_disks": "disks" in vm, **KINDS[case.kind]}}],
    }


def simulate(program: str, document: dict[str, Any], file: Path) -> Any:
    """Returns the migration's report, and leaves the scenario in `file`."""
    file.write_text(json.dumps(document, indent=1) + "\n")
    done = subprocess.run(
        [program, "run", str(file), "--json", "--quiet", "--out", str(file.parent)], stdout=subprocess.PIPE, check=True
    )
    report = json.loads(done.stdout)["migrations"][0]
    if report["outcome"] != "completed":
        raise RuntimeError(f"{file}: the migration did not complete: {report['reason']}")
    return report
