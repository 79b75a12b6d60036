"""The files that have changed in a checkout."""

from __future__ import annotations

import subprocess
from pathlib import Path


class Refusal(Exception):
    """A failure whose message names the thing and the remedy."""


def git(root: Path, *arguments: str) -> str:
    result = subprocess.run(["git", "-C", root, *arguments], capture_output=True, text=True)
    if result.returncode:
        raise Refusal(f"git {' '.join(arguments)} failed: {result.stderr.strip()}")
    return result.stdout


def commit_of(root: Path, name: str) -> str | None:
    try:
        return git(root, "rev-parse", "--verify", "--quiet", f"{name}^{{commit}}").strip()
    except Refusal:
        return None


def names(output: str) -> list[str]:
    return [name.lstrip("\n") for name in output.split("\0") if name.strip()]


def uncommitted(root: Path) -> list[str]:
    return names(git(root, "diff", "-z", "--name-only", "--no-renames", "HEAD")
                 + git(root, "ls-files", "-z", "--others", "--exclude-standard"))


def changed_since(root: Path, base: str) -> list[str]:
    """Return the uncommitted files, then those of the commits after `base`, newest first, deleted ones too."""
    if not commit_of(root, base):
        raise Refusal(f"'{base}' is not a commit; expected a name such as HEAD~3 or origin/main")
    committed = names(git(root, "log", "-z", "--format=", "--name-only", "--no-renames", f"{base}..HEAD"))
    return list(dict.fromkeys(uncommitted(root) + committed))


def default_base(root: Path) -> str:
    """Return the commit before the work in hand: uncommitted edits, or else unpushed commits, or else the last one."""
    if uncommitted(root):
        return "HEAD"
    if commit_of(root, "@{upstream}") and git(root, "rev-list", "-1", "@{upstream}..HEAD"):
        return "@{upstream}"
    return "HEAD~1" if commit_of(root, "HEAD~1") else "HEAD"
