"""./dwcp test --integration PART [TEST...]: install what the part needs, then run it with loopback alone."""

import importlib
import os
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
PATHS = [str(HERE), str(HERE.parent / "api"), str(HERE.parents[1] / "bindings/generator")]


def main(part, *tests):
    sys.path[:0] = PATHS
    if part == "sdk-build":
        return importlib.import_module("sdk_packages").build_compiled_sdks()
    module = part.replace("-", "_") + "_test"
    with tempfile.TemporaryDirectory() as home:
        importlib.import_module(module).install(Path(home))
        passed_on = ("PATH", "DWCP_PROGRAM", "DWCP_TOOLS", "DWCP_LAB_CACHE")
        environment = {name: os.environ[name] for name in passed_on if name in os.environ}
        environment |= {"HOME": home, "PYTHONPATH": os.pathsep.join(PATHS), "AWS_EC2_METADATA_DISABLED": "true",
                        "CHECKPOINT_DISABLE": "1", "REDOCLY_TELEMETRY": "off", "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true"}
        isolated = ["unshare", *(["--map-root-user"] if os.geteuid() else []), "--net", "--pid", "--fork",
                    "--kill-child", "--mount-proc", "sh", "-c", 'ip link set lo up && timeout "$@"', "sh",
                    str(getattr(sys.modules[module], "LIMIT_S", 1800))]
        names = [f"{module}.{test}" for test in tests] or [module]
        return subprocess.call([*isolated, sys.executable, "-B", "-m", "unittest", "-v", *names],
                               env=environment, cwd=home)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
