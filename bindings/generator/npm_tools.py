"""The TypeScript SDK's tools, installed under build/ or DWCP_TOOLS so that the sources stay free of node_modules."""

import os
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLS = Path(os.environ.get("DWCP_TOOLS") or ROOT / "build/tools")


def workspace() -> Path:
    """Return a current copy of bindings/typescript with its development dependencies."""
    source, copy = ROOT / "bindings/typescript", TOOLS / "typescript"
    if not shutil.which("npm"):
        raise SystemExit("npm was not found; install Node.js 26 or later")
    for stale in ("src", "dist"):
        shutil.rmtree(copy / stale, ignore_errors=True)
    shutil.copytree(source, copy, dirs_exist_ok=True, ignore=shutil.ignore_patterns("node_modules"))
    lock, installed = (source / "package-lock.json").read_text(), copy / "node_modules/.installed"
    if not installed.exists() or installed.read_text() != lock:
        subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=copy, check=True)
        installed.write_text(lock)
    return copy
