"""One version number stands for one API and one set of stored formats, and every package carries it."""
import hashlib
import json
import os
import re
import unittest

from agents import ROOT, dwcp
from surface import Surface

RECORD = ROOT / "tests/compat/releases/version.json"
SOURCES = "agent", "engine", "hypervisor/libvirt", "reports", "scenarios"
CONSTANTS = re.compile(r"^\s*(?:static |inline )?constexpr [\w:]+ ([^;(){}]*);", re.MULTILINE)
MARKER = re.compile(r'(\w+) = (\d+\b|"\w+")')
NAMES = re.compile(r"(^|_)(version|layout|format|magic)(_|$)")
PACKAGES = {"bindings/python/dwcp/__init__.py": r'__version__ = "(.*)"',
            "bindings/python/pyproject.toml": r'(?m)^version = "(.*)"',
            "bindings/rust/Cargo.toml": r'(?m)^version = "(.*)"',
            "bindings/typescript/package.json": r'"version": "(.*)"',
            "bindings/kubernetes/go.mod": r"dwcp.internal/sdk v(\S+)",
            "bindings/kubernetes/manifests/controller.yaml": r"dwcp-controller:(\S+)"}


def markers_in(text):
    """The constants that number a format, such as `entry_version = 4`."""
    return [f"{name} = {value}" for constants in CONSTANTS.findall(text) for name, value in MARKER.findall(constants)
            if NAMES.search(name) and not re.search(r"^at_|_at$|pages_max$", name)]


def present():
    api = Surface()
    api.api(json.loads(dwcp("schema", "--api")))
    files = (file for folder in SOURCES for file in (ROOT / folder).rglob("*.[ch]pp"))
    return {"version": re.search(r"\d+\.\d+\.\d+", dwcp("--version"))[0],
            "api": hashlib.sha256(api.text().encode()).hexdigest(),
            "formats": sorted(marker for file in files for marker in markers_in(file.read_text()))}


def objection(record, now, may_update=False):
    changes = ["the API"] * (record["api"] != now["api"]) + sorted(set(record["formats"]) ^ set(now["formats"]))
    is_same = all(record[key] == now[key] for key in now)
    if now["version"] in record["released"] and not is_same:
        return f"{now['version']} is released, so raise the version; changed: {changes}"
    if not is_same and not may_update:
        return (f"changed since {record['version']} was recorded: {changes}. If {now['version']} is released, add it "
                f"to 'released' in {RECORD.name} and raise the version. Otherwise run with DWCP_UPDATE_SNAPSHOTS=1")
    return None


class Version(unittest.TestCase):
    def test_the_api_and_the_formats_change_only_with_the_version(self):
        record, now = json.loads(RECORD.read_text()), present()
        may_update = bool(os.environ.get("DWCP_UPDATE_SNAPSHOTS"))
        self.assertIsNone(objection(record, now, may_update))
        self.assertIn("entry_version = 4", now["formats"], "the ownership journal's marker is found")
        if may_update:
            RECORD.write_text(json.dumps({**record, **now}, indent=1) + "\n")

    def test_every_package_has_the_version_of_the_program(self):
        version = present()["version"]
        found = {file: re.search(pattern, (ROOT / file).read_text())[1] for file, pattern in PACKAGES.items()}
        self.assertEqual(found, dict.fromkeys(PACKAGES, version))
        cluster = re.search(r"this_release\{(\d+), (\d+)\}",
                            (ROOT / "engine/node/rollout/cluster_version.hpp").read_text())
        self.assertEqual(list(cluster.groups()), version.split(".")[:2])

    def test_a_released_version_cannot_be_recorded_again(self):
        now = {"version": "1.2.0", "api": "a", "formats": markers_in("constexpr int plan_layout = 5, size = 9;")}
        record = {**now, "released": ["1.2.0"]}
        self.assertIsNone(objection(record, now))
        for change in {"api": "b"}, {"formats": markers_in("constexpr int plan_layout = 6;")}:
            self.assertTrue(objection(record, now | change, may_update=True))
            self.assertTrue(objection(record, now | change | {"version": "1.3.0"}))
            self.assertIsNone(objection(record, now | change | {"version": "1.3.0"}, may_update=True))


if __name__ == "__main__":
    unittest.main()
