"""The contract of the Hypervisor port (tests/unit/hypervisor/contract) on two real hosts, without agents."""
import os
import re
import signal
import subprocess
from pathlib import Path

from bare import IMAGES, define, expect, file_disk
from hosts import Lab, cache, wait_until

BUILD = Path(os.environ.get("DWCP_BUILD") or cache.repository / "build" / "release")
PROGRAM = BUILD / "tests/lab/contract/test_lab_contract"
SOURCE_WORKERS = 37  # as in hosts.hpp


def list_cases():
    """GTEST_FILTER selects some."""
    listed = subprocess.run([PROGRAM, "--gtest_list_tests", "-", "-"], capture_output=True, text=True, check=True)
    return re.findall(r"^  (\w+)", listed.stdout, re.MULTILINE)


def set_workers(host, count):
    with open(host.path("/etc/libvirt/libvirtd.conf"), "a") as file:
        file.write(f"max_workers = {count}\n")
    pid = host.path("/run/libvirtd.pid").read_text().strip()
    host.stop_libvirtd(signal.SIGTERM)
    wait_until(lambda: host.run(["kill", "-0", pid], check=False).returncode != 0, 30, "libvirtd to exit")
    host.start_libvirtd()


def reset_guests(lab):
    for host, name in ((lab.a, "source-local"), (lab.b, "destination-local")):
        for old in host.virsh("list", "--all", "--name").split():
            host.virsh(f"destroy {old}; undefine {old}", check=False)
        host.run(["rm", "-rf", "/run/dwcp"])
        host.run(["truncate", "-s", "16M", f"{IMAGES}/{name}.raw"])
        define(lab, host, name, file_disk(f"{IMAGES}/{name}.raw"))
    for name in ("first", "second"):
        define(lab, lab.a, name)


def failure_of(lab, case):
    """The output of a case that has failed, else None."""
    socket = lab.folder / "contract.sock"
    socket.unlink(missing_ok=True)
    server = lab.b.popen([PROGRAM, "serve", socket], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    try:
        wait_until(lambda: socket.exists() or server.poll() is not None, 60, "the destination's port")
        done = lab.a.run(["timeout", "-s", "KILL", "150", PROGRAM, f"--gtest_filter=*.{case}", socket, lab.b.uri],
                         timeout=180, check=False)
    finally:
        server.terminate()
        try:
            log = server.communicate(timeout=30)[0]
        except subprocess.TimeoutExpired:
            server.kill()
            log = server.communicate()[0] + "it did not exit within 30 s"
    if done.returncode == 0 and server.returncode == 0 and "[  PASSED  ] 1 test." in done.stdout:
        return None
    return (f"{case}: status {done.returncode}\n{done.stdout}{done.stderr}"
            f"destination: status {server.returncode}\n{log}")


def hypervisor_port(short):
    expect(PROGRAM.exists(), f"{PROGRAM} is not built; build the target test_lab_contract")
    cases, failures = list_cases(), []
    expect(cases, "GTEST_FILTER selects no case")
    with Lab(libvirt="11") as lab:
        set_workers(lab.a, SOURCE_WORKERS)
        for case in cases:
            reset_guests(lab)
            if failure := failure_of(lab, case):
                failures.append(failure)
        expect(not failures, f"{len(failures)} of {len(cases)} cases failed:\n" + "\n".join(failures))
    return f"{len(cases)} cases"


CASES = [hypervisor_port]
