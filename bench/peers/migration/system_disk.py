"""A local disk that travels with the guest: as a system's, it holds programs and libraries, and is half empty."""
from pathlib import Path

from hosts import Disk, Failed
from hosts.host import Host

FILLED_MIB = 512
TAKEN_FROM = (Path("/usr/bin"), Path("/usr/lib"))


class SystemDisk(Disk):
    def __init__(self) -> None:
        super().__init__(mib=2 * FILLED_MIB, format="raw")

    def create(self, host: Host) -> None:
        self.create_empty(host)
        files = (file for folder in TAKEN_FROM for file in sorted(folder.rglob("*")) if file.is_file() and not file.is_symlink())
        with open(host.path(self.path), "r+b") as image:
            for file in files:
                image.write(file.read_bytes()[:(FILLED_MIB << 20) - image.tell()])
                if image.tell() == FILLED_MIB << 20:
                    return
        raise Failed(f"{' and '.join(map(str, TAKEN_FROM))} hold less than the {FILLED_MIB} MiB that the disk is to have")

    def create_empty(self, host: Host) -> None:
        super().create(host)

    def remove(self, host: Host) -> None:
        host.path(self.path).unlink(missing_ok=True)
