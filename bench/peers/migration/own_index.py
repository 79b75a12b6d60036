"""The source agent's background index: what it costs, and a larger one in its place."""
import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import causes
from hosts import wait_until
from migration.padded_index import pad
from processors import Processors


def wait_indexed(agent: Any) -> None:
    wait_until(lambda: "migration.index_ready" in agent.log(), 600, "the source's index", step=0.5)


def digest_files(agent: Any) -> list[Path]:
    return list(agent.host.folder.glob("agent/**/lookup-layers/*"))


def index_cost(agent: Any) -> dict[str, float]:
    """Waits for the index. Later runs in a lab reuse the digests of the backing images."""
    with Processors(agent.host) as used:
        wait_indexed(agent)
    images = [json.loads(line) for line in agent.log().splitlines() if '"migration.image_indexed"' in line]
    return {"read_bytes": sum(image["bytes"] for image in images), "cpu_s": used.by_program.get("dwcp", 0.0),
            "stored_bytes": sum(file.stat().st_size for file in digest_files(agent))}


@contextmanager
def padded(agent: Any, data_bytes: int) -> Iterator[None]:
    """Restarts the agent with an index as large as that of `data_bytes`."""
    agent.stop()
    largest = max(digest_files(agent), key=lambda file: file.stat().st_size)
    original = largest.read_bytes()
    try:
        pad(largest, data_bytes)
        agent.start()
        wait_indexed(agent)
        yield
    finally:
        largest.write_bytes(original)


def peak_memory(agent: Any) -> int:
    """Resident bytes."""
    statuses = (Path(f"/proc/{pid}/status").read_text() for pid in causes.agents_beside([agent.host.init]))
    return max(int(kib) << 10 for status in statuses for kib in re.findall(r"VmHWM:\s+(\d+)", status))
