"""A guest with real application memory: CPython holds the syntax trees of its library, and keeps rebuilding them."""
import functools
import shutil
import tempfile
from pathlib import Path

from hosts import guest_agent, initramfs, kernel, setup

PYTHON = Path("/usr/bin/python3").resolve()
READY = "GUEST application ready"
PROGRAM = f"""#!{PYTHON} -S
import ast, gc, itertools, pathlib, time
gc.disable()
files = sorted(pathlib.Path(ast.__file__).parent.rglob("*.py"))
trees = {{file: ast.parse(file.read_bytes()) for file in files}}
print("{READY}", flush=True)
for file in itertools.cycle(files):
    trees[file] = ast.parse(file.read_bytes())
    time.sleep(0.5)
"""


@functools.cache
def root_image() -> Path:
    with tempfile.TemporaryDirectory() as directory:
        root, library = Path(directory), Path("usr/lib") / PYTHON.name
        shutil.copytree("/" / library, root / library, ignore=shutil.ignore_patterns("test*", "config-*"))
        places = {file: guest_agent.place_of(file) for file in guest_agent.needs(PYTHON, root)}
        for file, place in {**places, PYTHON: f"usr/bin/{PYTHON.name}"}.items():
            (root / place).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, root / place)
        (root / "application").write_text(PROGRAM)
        return Path(setup.seen_by_hosts(initramfs.initramfs(kernel.kernel(), root)))
