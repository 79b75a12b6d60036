#!/usr/bin/env python3
"""Regenerate the SDKs' types and calls from the program's OpenAPI description."""

import argparse
import hashlib
import json
import subprocess
import sys
import tempfile

import emit_go
import emit_rust
import emit_typescript
from api_model import NOTICE, Api
from npm_tools import ROOT, workspace

EMITTERS = {"go/generated.go": emit_go.emit, "rust/src/generated.rs": emit_rust.emit,
            "typescript/src/generated.ts": emit_typescript.emit}
SCHEMA = ROOT / "bindings/typescript/src/schema.ts"


def sealed(description: str, types: str) -> str:
    """Prefix a digest of input and output, so that --check finds a stale or edited file without running npm."""
    return f"// sha256 {hashlib.sha256((description + types).encode()).hexdigest()}\n{types}"


def typescript_types(description: str) -> str:
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        file.write(description)
        file.flush()
        return subprocess.check_output([workspace() / "node_modules/.bin/openapi-typescript", file.name], text=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", nargs="?", default=ROOT / "dwcp", help="the program dwcp")
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is stale")
    options = parser.parse_args()
    description = subprocess.check_output([options.program, "schema", "--api"], text=True)
    api = Api(json.loads(description))
    files = {ROOT / "bindings" / name: "\n".join([NOTICE, *emit(api), ""]) for name, emit in EMITTERS.items()}
    types = SCHEMA.read_text().partition("\n")[2] if options.check else typescript_types(description)
    files[SCHEMA] = sealed(description, types)
    stale = [path for path, text in files.items() if not path.exists() or path.read_text() != text]
    if options.check and stale:
        sys.exit(f"stale: {', '.join(path.name for path in stale)}; run bindings/generator/generate.py")
    for path in stale:
        path.write_text(files[path])
        print("wrote", path.relative_to(ROOT))


if __name__ == "__main__":
    main()
