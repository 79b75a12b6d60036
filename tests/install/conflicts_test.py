"""Installed packages do not block the launcher or the lab.

The real apt-get runs on a package source and a dpkg database in a temporary directory. It starts without
package lists, as in a container. A script that only logs stands in for dpkg.
"""
import hashlib
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/lab"))
from hosts import apt  # noqa: E402

# The relations are Debian 12's, except for the last three.
PACKAGES = {
    "cmake": "", "ccache": "", "swtpm": "", "fuse": "", "libfuse3-3": "",
    "libcurl4-gnutls-dev": "", "libcurl4-nss-dev": "",
    "libcurl4-openssl-dev": "Conflicts: libcurl4-gnutls-dev, libcurl4-nss-dev\n",
    "fuse3": "Provides: fuse\nBreaks: fuse\nReplaces: fuse\nDepends: libfuse3-3\n",
    "bindfs": "Depends: fuse\n",
    "old-library": "", "new-library": "Conflicts: old-library\n", "tool": "Depends: new-library\n",
}
FILES = {"fuse3": "bin/fusermount3", "libfuse3-3": "lib/x86_64-linux-gnu/libfuse3.so.3"}
LAUNCHER = """say() { echo "$*" >&2; }; fail() { say "$@"; exit 1; }
for part in packages private_prefix build; do source "$0/cmake/launch/$part.sh"; done
ensure_boost() { :; }; ensure_valijson() { :; }
"""


def control(package):
    return f"Package: {package}\nVersion: 1\nArchitecture: all\nMaintainer: dwcp\nDescription: x\n{PACKAGES[package]}"


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


@unittest.skipUnless(shutil.which("apt-get"), "needs apt")
class Conflicts(unittest.TestCase):
    def machine(self, installed, offered, state="install"):
        self.work = work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        index = ""
        for package in offered:
            write(work / "trees" / package / "DEBIAN/control", control(package))
            (work / "trees" / package / "DEBIAN").chmod(0o755)
            write(work / "trees" / package / FILES.get(package, f"usr/share/{package}"), "#!/bin/sh\n")
            deb = work / f"trees/{package}.deb"
            subprocess.run(["dpkg-deb", "-Znone", "-b", deb.with_suffix(""), deb], check=True, capture_output=True)
            index += f"{control(package)}Filename: {deb.name}\nSize: {deb.stat().st_size}\n"
            index += f"SHA256: {hashlib.sha256(deb.read_bytes()).hexdigest()}\n\n"
        write(work / "trees/Packages", index)
        write(work / "dpkg/status", "".join(f"{control(one)}Status: {state} ok installed\n\n" for one in installed))
        write(work / "etc/apt/sources.list", f"deb [trusted=yes] copy:{work}/trees ./\n")
        write(work / "bin/log-dpkg", f'#!/bin/sh\necho "$*" >>{work}/dpkg.log\n')
        write(work / "bin/sudo", '#!/bin/sh\nexec "$@"\n')
        write(work / "dpkg.log", "")
        for directory in ("var/lib/apt/lists/partial", "var/cache/apt/archives/partial", "var/log/apt", "build"):
            (work / directory).mkdir(parents=True)
        write(work / "apt.conf", f'Dir "{work}"; Dir::State::status "{work}/dpkg/status";\n'
                                 f'Dir::Bin::dpkg "{work}/bin/log-dpkg"; Dpkg::Use-Pty "false";\n'
                                 'APT::Sandbox::User "root"; Debug::NoLocking "true";\n')
        self.enterContext(mock.patch.dict(os.environ, APT_CONFIG=f"{work}/apt.conf", DPKG_ADMINDIR=f"{work}/dpkg",
                                          DWCP_LAB_CACHE=f"{work}/lab", PATH=f"{work}/bin:{os.environ['PATH']}"))
        self.enterContext(mock.patch.object(apt, "POLICY", work / "policy-rc.d"))
        self.enterContext(mock.patch.object(os, "geteuid", lambda: 0))

    def launch(self, packages):
        script = f"root={self.work}\n{LAUNCHER}program_packages=({packages}); ensure_packages program"
        done = subprocess.run(["bash", "-euo", "pipefail", "-c", script, ROOT],
                              capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def installed(self):
        log = (self.work / "dpkg.log").read_text()
        self.assertNotRegex(log, r"--(remove|purge) (?!--pending)")
        return {package for package in PACKAGES if f"/{package}_1_all.deb" in log}

    def test_the_launcher_uses_any_flavour_of_libcurl(self):
        for flavour, state in (("libcurl4-gnutls-dev", "install"), ("libcurl4-nss-dev", "hold")):
            with self.subTest(flavour):
                self.machine([flavour], ["cmake", "libcurl4-openssl-dev", "ccache"], state)
                self.assertNotIn("libcurl", self.launch("cmake libcurl4-openssl-dev"))
                self.assertEqual(self.installed(), {"cmake", "ccache"})

    def test_the_launcher_installs_libcurl_where_there_is_none(self):
        self.machine(["ccache"], ["libcurl4-openssl-dev"])
        self.launch("libcurl4-openssl-dev")
        self.assertEqual(self.installed(), {"libcurl4-openssl-dev"})

    def test_the_launcher_names_and_leaves_out_a_package_whose_dependency_conflicts(self):
        self.machine(["old-library", "ccache"], ["cmake", "tool", "new-library"])
        self.assertRegex(self.launch("tool cmake"), "tool.*old-library")
        self.assertEqual(self.installed(), {"cmake"})

    def test_the_launcher_goes_on_without_ccache_and_says_so_once(self):
        self.machine([], ["cmake"])
        self.assertIn("ccache", self.launch("cmake"))
        self.assertEqual(self.installed(), {"cmake"})
        self.assertNotIn("ccache", self.launch("cmake"))

    def test_the_lab_unpacks_a_conflicting_package_with_its_libraries(self):
        self.machine(["fuse"], ["swtpm", "fuse3", "libfuse3-3", "bindfs"])
        apt.install(["swtpm", "fuse3", "bindfs"])
        self.assertEqual(self.installed(), {"swtpm", "bindfs"})
        self.assertEqual(shutil.which("fusermount3"), f"{self.work}/lab/unpacked/fuse3/bin/fusermount3")
        self.assertTrue((Path(os.environ["LD_LIBRARY_PATH"].split(":")[0]) / "libfuse3.so.3").exists())
        path = os.environ["PATH"]
        shutil.rmtree(self.work / "trees")
        apt.install(["fuse3"])
        self.assertEqual(os.environ["PATH"], path)

    def test_the_lab_installs_the_same_package_without_the_conflict(self):
        self.machine([], ["fuse3", "libfuse3-3"])
        apt.install(["fuse3"])
        self.assertEqual(self.installed(), {"fuse3", "libfuse3-3"})


if __name__ == "__main__":
    unittest.main()
