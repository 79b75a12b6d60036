"""The aged guests' root: Debian with nginx, PostgreSQL and MariaDB, and a table of 1 GB in each database."""
import hashlib
import itertools
import os
import random
import shutil
import sys
import tempfile
from pathlib import Path

from corpus import kernel
from corpus.root import debootstrap
from hosts import apt, cache
from hosts.process import run

HERE = Path(__file__).resolve().parent
SIZE_MIB = 8192
ROWS, WORDS_PER_ROW = 1_500_000, 64


def write_rows(root: Path) -> None:
    draw = random.Random(1)
    words = [word for word in (root / "usr/share/dict/words").read_text().split() if word.isascii() and word.isalpha()]
    draw.shuffle(words)
    weights = list(itertools.accumulate(1 / rank for rank in range(1, len(words) + 1)))
    zipf = draw.choices(words, cum_weights=weights, k=1 << 22)  # a table is faster than a search for each word
    with open(root / "rows.tsv", "w") as rows:
        for row in range(ROWS):
            rows.write(f"{row}\t{' '.join(draw.choices(zipf, k=WORDS_PER_ROW))}\n")


def build(image: Path, modules: Path) -> None:
    print("lab: making the root of the aged guests, some minutes", file=sys.stderr)
    with tempfile.TemporaryDirectory(prefix=".aged-root.", dir=cache.folder()) as work:
        root = Path(work) / "root"
        root.mkdir(mode=0o755)
        debootstrap(root, (HERE / "packages").read_text().split())
        shutil.copytree(modules, root / "usr/lib/modules", dirs_exist_ok=True)
        shutil.rmtree(root / "var/cache/apt/archives")
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        write_rows(root)
        shutil.copy(HERE / "load-tables", root)
        isolated = ["unshare", "--mount", "--net", "--ipc", "--pid", "--fork", "chroot", str(root)]
        run([*isolated, "sh", "/load-tables"], timeout=1800)
        (root / "rows.tsv").unlink()
        run(["mke2fs", "-q", "-t", "ext4", "-d", root, Path(work) / "image", f"{SIZE_MIB}M"], timeout=900)
        os.replace(Path(work) / "image", image)


def root_image() -> Path:
    apt.install(["debootstrap", "e2fsprogs", "kmod"])
    modules = kernel.kernel() / "lib/modules"
    made_of = [(HERE / name).read_text() for name in ("packages", "load-tables")] + os.listdir(modules)
    image = cache.folder() / f"aged-root-{hashlib.sha256(repr((made_of, ROWS)).encode()).hexdigest()[:16]}.raw"
    with cache.alone("aged-root"):
        if not image.exists():
            build(image, modules)
    return image
