"""Lints and packages each SDK, and builds its driver and its README's example against that package alone."""

import os
import re
import shutil
import sys
import time
import zipfile
from pathlib import Path

from demo_cluster import ROOT, run
from npm_tools import workspace
from servers import TOOLS, conda, go

BINDINGS, DRIVERS = ROOT / "bindings", ROOT / "tests/integration/drivers"


def example(language):
    return re.search(rf"```{language}.*?\n(.*?)```", (BINDINGS / language / "README.md").read_text(), re.DOTALL)[1]


def python(place):
    wheel = run(sys.executable, "-B", "-c", "import build_backend, sys; print(build_backend.build_wheel(sys.argv[1]))",
                place, cwd=BINDINGS / "python", env=os.environ | {"DWCP_PYTHON_NATIVE": "0"}).strip()
    run(sys.executable, "-m", "venv", place)
    run(place / "bin/pip", "install", "--no-index", place / wheel)
    shutil.copy(DRIVERS / "driver.py", place)


def golang(place):
    go("vet", cwd=BINDINGS / "go")
    versions = place / "proxy/dwcp.internal/sdk/@v"
    versions.mkdir(parents=True)
    shutil.copy(BINDINGS / "go/go.mod", versions / "v0.4.0.mod")
    (versions / "v0.4.0.info").write_text('{"Version": "v0.4.0"}')
    with zipfile.ZipFile(versions / "v0.4.0.zip", "w") as archive:
        for file in (BINDINGS / "go").iterdir():
            archive.write(file, f"dwcp.internal/sdk@v0.4.0/{file.name}")
    (place / "go.mod").write_text("module driver\ngo 1.19\nrequire dwcp.internal/sdk v0.4.0\n")
    (place / "example.go").write_text(example("go"))
    shutil.copy(DRIVERS / "driver.go", place)
    for program in ("driver.go", "example.go"):
        go("build", "-mod=mod", program, cwd=place, proxy=f"file://{place}/proxy", GOMODCACHE=str(place / "cache"))


def typescript(place):
    if not shutil.which("npm"):
        conda("node", "nodejs=26")
    tools = workspace()
    run("npm", "run", "lint", cwd=tools)
    package = run("npm", "pack", "--pack-destination", place, cwd=tools).split()[-1]
    (place / "package.json").write_text('{"type": "module"}')
    run("npm", "install", "--offline", "--no-audit", f"./{package}", cwd=place)
    (place / "example.ts").write_text(example("typescript"))
    shutil.copy(DRIVERS / "driver.ts", place)
    run(tools / "node_modules/.bin/tsc", *"--strict --skipLibCheck --module nodenext --types node".split(),
        "--typeRoots", tools / "node_modules/@types", "driver.ts", "example.ts", cwd=place)


def rust(place):
    def cargo(*arguments, cwd):  # the distribution's toolchain and crates
        run("cargo", *arguments, cwd=cwd, env=os.environ | {
            "PATH": "/usr/bin:/bin", "CARGO_HOME": str(place), "CARGO_TARGET_DIR": str(TOOLS / "rust")})

    registry = place / "registry"
    registry.mkdir()
    for prefix in Path("/"), *TOOLS.glob("crates/curl*"):
        for crate in prefix.glob("usr/share/cargo/registry/*"):
            if not (registry / crate.name).exists():
                (registry / crate.name).symlink_to(crate)
    (place / "config.toml").write_text('net.offline = true\nsource.crates-io.replace-with = "system"\n'
                                       f'source.system.directory = "{registry}"\n')
    source = shutil.copytree(BINDINGS / "rust", place / "source", ignore=shutil.ignore_patterns("target", "*.lock"))
    cargo("clippy", "--", "-D", "warnings", cwd=source)
    cargo("package", "--no-verify", cwd=source)
    run("tar", "-xmf", TOOLS / "rust/package/dwcp-0.4.0.crate", cwd=place)
    (place / "Cargo.toml").write_text('package = {name = "driver", version = "0.0.0", edition = "2021"}\n'
                                      'dependencies.dwcp.path = "dwcp-0.4.0"\n')
    (place / "src/bin").mkdir(parents=True)
    (place / "src/bin/example.rs").write_text(example("rust"))
    shutil.copy(DRIVERS / "driver.rs", place / "src/bin")
    cargo("build", cwd=place)
    shutil.copy(TOOLS / "rust/debug/driver", place)


def build_compiled_sdks():
    """Builds in the same directory each time, because cargo's and Go's caches depend on paths."""
    for build in (golang, typescript, rust):
        place, began = TOOLS / "packages" / build.__name__, time.monotonic()
        shutil.rmtree(place, ignore_errors=True)
        place.mkdir(parents=True)
        build(place)
        print(f"sdk: {build.__name__} built in {time.monotonic() - began:.0f} s", flush=True)
