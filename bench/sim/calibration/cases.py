"""The migrations of the benchmark. The profile is fitted on TRAINING and judged on VALIDATION."""
from typing import NamedTuple

ZERO, TEXT = 20, 30  # percent of a guest's filled memory; the rest is random
WORKING_SET_MIB = 16
DISK_MIB = 256


class Link(NamedTuple):
    mbit: int
    rtt_ms: int = 0  # 0: veth with tbf; otherwise the WAN emulator
    loss_percent: float = 0

    def __str__(self) -> str:
        rate = f"{self.mbit / 1000:g} Gbit/s" if self.mbit >= 1000 else f"{self.mbit} Mbit/s"
        return (
            rate
            + (f", {self.rtt_ms} ms" if self.rtt_ms else "")
            + (f", {self.loss_percent} % loss" if self.loss_percent else "")
        )


class Case(NamedTuple):
    name: str
    link: Link
    kind: str  # a flag of dwcp migrate, or "auto"
    memory_mib: int
    fill_mib: int
    dirty_mib_s: int
    write: str = "page"  # or one "word" of each page
    disk_data_mib: int = 0
    disk_mib_s: int = 0


TRAINING = (
    Case("fit-1", Link(5000), "carry", 384, 224, 4),
    Case("fit-2", Link(5000), "encode", 192, 48, 2),
    Case("fit-3", Link(2000), "encode", 384, 192, 8, "word"),
    Case("fit-4", Link(2000), "post-copy", 192, 64, 4),
    Case("fit-5", Link(400), "carry", 192, 32, 1),
)

VALIDATION = (
    Case("10g-idle", Link(10000), "carry", 512, 320, 0),
    Case("10g-busy", Link(10000), "carry", 256, 128, 40),
    Case("10g-encoded", Link(10000), "encode", 256, 128, 10),
    Case("10g-disk", Link(10000), "carry", 256, 64, 5, disk_data_mib=128, disk_mib_s=2),
    Case("1g-auto", Link(1000), "auto", 512, 256, 5, "word"),
    Case("1g-busy", Link(1000), "encode", 256, 128, 30),
    Case("1g-post-copy", Link(1000), "post-copy", 256, 128, 20),
    Case("1g-disk", Link(1000), "encode", 256, 64, 2, disk_data_mib=96),
    Case("metro-carried", Link(200, 20), "carry", 256, 64, 2),
    Case("metro-post-copy", Link(200, 20), "post-copy", 256, 64, 5),
    Case("metro-disk", Link(200, 20), "auto", 256, 32, 2, "word", disk_data_mib=48, disk_mib_s=1),
    Case("wan-idle", Link(100, 50, 0.1), "auto", 256, 64, 0),
    Case("wan-busy", Link(100, 50, 0.1), "auto", 256, 48, 4),
)
