"""Debian packages: installed from the machine's own sources, or unpacked from bookworm-backports into a folder.

The machine's sources are never changed and nothing is removed: what is newer than the machine's distribution comes through
lists of the lab's own, and a package that conflicts with an installed one is unpacked into the lab's cache.
"""
import contextlib
import functools
import os
import re
import stat
import sys
import tempfile
from pathlib import Path

from . import cache
from .process import Failed, run

POLICY = Path("/usr/sbin/policy-rc.d")
KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")


def missing(packages):
    known = run(["dpkg-query", "-W", "-f=${db:Status-Abbrev} ${Package}\n", *packages], check=False).stdout
    installed = {line.split()[1] for line in known.splitlines() if line.startswith(("ii", "hi"))}
    return [package for package in packages if package not in installed]


@contextlib.contextmanager
def no_daemon_starts():
    """Debian's way to say so: policy-rc.d answers 101. One that is there already is left alone."""
    if POLICY.exists():
        yield
        return
    POLICY.write_text("#!/bin/sh\nexit 101\n")
    POLICY.chmod(POLICY.stat().st_mode | stat.S_IXUSR | stat.S_IXGRP | stat.S_IXOTH)
    try:
        yield
    finally:
        POLICY.unlink(missing_ok=True)


def removed_by(packages: list[str]) -> list[str]:
    """The installed packages that apt would remove to install these."""
    command = ["apt-get", "--simulate", "--no-install-recommends", "install", *packages]
    plan = run(command, timeout=180, check=False)
    if plan.returncode != 0:  # a container may have no package lists yet
        run(["apt-get", "-q", "update"], timeout=300, check=False)
        plan = run(command, timeout=180)
    return re.findall(r"^Remv (\S+)", plan.stdout, re.M)


def without_conflicts(packages: list[str]) -> list[str]:
    """Those that can be installed together without removing anything."""
    if not removed_by(packages):
        return packages
    kept: list[str] = []
    for package in packages:
        if not removed_by([*kept, package]):
            kept.append(package)
    return kept


def unpack_with_needs(packages: list[str], into: Path) -> None:
    """Unpacks the packages, and their dependencies that this machine lacks. Installs and removes nothing."""
    with tempfile.TemporaryDirectory(prefix=".apt.", dir=cache.folder()) as work:
        (Path(work) / "archives/partial").mkdir(parents=True)
        run(["apt-get", "-q", "-o", f"Dir::Cache={work}", "-o", "Debug::NoLocking=1", "-o", "APT::Sandbox::User=root", "install",
             "--download-only", "--reinstall", "-y", "--no-install-recommends", *packages], timeout=600)
        for package in Path(work).glob("archives/*.deb"):
            run(["dpkg-deb", "-x", package, into], timeout=120)


def unpacked(package: str) -> Path:
    return cache.folder() / "unpacked" / package


def use_unpacked(package: str) -> None:
    """Puts the package's programs and libraries first on the search paths of this process and of those that it starts."""
    root = unpacked(package)
    with cache.alone("unpacked"):
        if not root.exists():
            print(f"lab: unpacking {package} into {root}, because installing it would remove another package", file=sys.stderr)
            with cache.appearing(root) as staging:
                unpack_with_needs([package], staging)
    for variable, patterns in (("PATH", ("bin", "sbin")), ("LD_LIBRARY_PATH", ("lib/*-linux-*",))):
        found = [str(path) for pattern in patterns for top in (root, root / "usr") for path in top.glob(pattern)]
        if found:
            others = [path for path in os.environ.get(variable, "").split(":") if path and path not in found]
            os.environ[variable] = ":".join(found + others)


def install(packages):
    absent = missing(packages)
    wanted = [package for package in absent if not unpacked(package).exists()]
    if wanted and os.geteuid() != 0:
        raise Failed(f"the lab needs root, and these packages: {' '.join(wanted)}")
    if wanted := wanted and without_conflicts(wanted):
        install_on_machine(wanted)
    for package in absent:
        if package not in wanted:
            use_unpacked(package)


def install_on_machine(wanted: list[str]) -> None:
    print(f"lab: installing {len(wanted)} packages: {' '.join(wanted)}", file=sys.stderr)
    command = ["apt-get", "-q", "install", "-y", "--no-install-recommends", "--no-remove", *wanted]
    environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
    with no_daemon_starts():
        if run(command, timeout=900, check=False, env=environment).returncode != 0:
            # Lists that are older than the mirror name files that are gone.
            run(["apt-get", "-q", "update"], timeout=300, check=False)
            run(command, timeout=900, env=environment)


@functools.lru_cache(maxsize=None)  # without apt's own cache it reads all lists, which takes half a minute on a busy machine
def candidate(package: str):
    """The version that the machine's sources offer, without epoch, as (major, minor), or None."""
    policy = run(["apt-cache", "policy", package], timeout=180, check=False, env={**os.environ, "LC_ALL": "C"}).stdout
    found = re.search(r"Candidate: (?:\d+:)?(\d+)\.(\d+)", policy)
    return (int(found[1]), int(found[2])) if found else None


def debian_mirror() -> str:
    """The Debian mirror of this machine's own sources, which may be a nearer or a tolerated one."""
    targets = run(["apt-get", "indextargets", "--format", "$(REPO_URI) $(ORIGIN)", "Created-By: Packages"]).stdout
    for line in targets.splitlines():
        uri, _, origin = line.partition(" ")
        if origin == "Debian" and "security" not in uri:
            return uri
    return "http://deb.debian.org/debian"


class Backports:
    """bookworm-backports, through lists in a folder of the lab's own."""

    suite = "bookworm-backports"

    def __init__(self, folder: Path):
        self.folder = folder
        self.archives = folder / "archives"
        (folder / "lists" / "partial").mkdir(parents=True, exist_ok=True)
        (self.archives / "partial").mkdir(parents=True, exist_ok=True)
        signed = f"[signed-by={KEYRING}] " if KEYRING.exists() else ""
        mirror = debian_mirror()
        (folder / "sources.list").write_text(
            "".join(f"deb {signed}{mirror} {suite} main\n" for suite in ("bookworm", self.suite)))

    def apt(self, *arguments, timeout=600):
        settings = {"Dir::Etc::SourceList": self.folder / "sources.list", "Dir::Etc::SourceParts": "/dev/null",
                    "Dir::State::lists": self.folder / "lists", "Dir::Cache": self.folder,
                    "APT::Sandbox::User": "root", "Debug::NoLocking": "1"}
        options = [word for key, value in settings.items() for word in ("-o", f"{key}={value}")]
        return run(["apt-get", "-q", *options, *arguments], timeout=timeout, cwd=self.archives)

    def download_with_needs(self, *packages):
        """The packages and what this machine has not of what they need."""
        self.apt("update")
        self.apt("install", "--download-only", "-y", "--no-install-recommends", "-t", self.suite, *packages)

    def download(self, *packages):
        self.apt("update")
        self.apt("download", "-t", self.suite, *packages)

    def unpack(self, into: Path):
        for package in sorted(self.archives.glob("*.deb")):
            run(["dpkg-deb", "-x", package, into], timeout=120)
