"""The disk images of the benchmark. Each Debian image is a separate installation on a new ext4 file system."""
import shutil
import subprocess
import tempfile
from pathlib import Path

SIZE = "512M"
BLOCK = 4096
MIRROR = "http://deb.debian.org/debian"
EXTRA_PACKAGES: dict[str, list[str]] = {"first": [], "rebuilt": [], "nginx": ["--include=nginx"]}
UNRELATED_FILES = Path("/usr/lib/gcc")


def image(directory: Path, name: str) -> Path:
    """Builds the image unless `directory` has it."""
    path = directory / f"{name}.raw"
    if path.exists():
        return path
    with tempfile.TemporaryDirectory(dir=directory) as work:
        root, unfinished = Path(work, "root"), Path(work, "image")
        if name in EXTRA_PACKAGES:
            subprocess.run(["unshare", "--mount", "mmdebstrap", "--quiet", "--variant=apt", *EXTRA_PACKAGES[name],
                            "bookworm", str(root), MIRROR], check=True)
            (root / "etc/hostname").write_text(name + "\n")
        else:
            shutil.copytree(UNRELATED_FILES, root, symlinks=True)
        subprocess.run(["mke2fs", "-q", "-t", "ext4", "-b", str(BLOCK), "-d", str(root), str(unfinished), SIZE],
                       check=True, stdout=subprocess.DEVNULL)
        unfinished.rename(path)
    return path


def nonzero_bytes(path: Path) -> int:
    with open(path, "rb") as file:
        return sum(BLOCK for block in iter(lambda: file.read(BLOCK), b"") if block != bytes(BLOCK))
