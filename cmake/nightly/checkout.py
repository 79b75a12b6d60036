"""Which commit a checkout is."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import NamedTuple

from shard import Refusal


class Checkout(NamedTuple):
    history: tuple[str, ...]  # HEAD, then its ancestors; empty without git
    changes: tuple[str, ...]  # modified and untracked files

    @property
    def commit(self) -> str | None:
        """HEAD, if the files are exactly that."""
        return self.history[0] if self.history and not self.changes else None


def git(root: Path, *arguments: str) -> str:
    result = subprocess.run(["git", "--no-optional-locks", "-C", root, *arguments], capture_output=True, text=True)
    if result.returncode:
        raise Refusal(f"git {' '.join(arguments)} failed: {result.stderr.strip()}")
    return result.stdout


def read_checkout(root: Path) -> Checkout:
    if not (root / ".git").exists():
        return Checkout((), ())
    changes = git(root, "status", "--porcelain", "--untracked-files=normal").splitlines()
    return Checkout(tuple(git(root, "rev-list", "--topo-order", "HEAD").split()), tuple(line[3:] for line in changes))


def is_visible_to_git(root: Path, directory: Path) -> bool:
    """Whether a file in this directory would count as a change."""
    if not directory.is_relative_to(root) or not (root / ".git").exists():
        return False
    return subprocess.call(["git", "-C", root, "check-ignore", "--quiet", directory / "file"]) == 1
