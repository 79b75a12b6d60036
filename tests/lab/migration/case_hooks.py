"""Migration hooks, with the shipped route example and the manual's BIRD configuration."""
import re
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from agents import Agents
from bare import expect, expect_completed, expect_refused
from hosts import Lab, Switch, apt, wait_until
from reachable import HOOKS, EchoGuest, hook_settings
from shapes import Shape, nic, shell

MANUAL = HOOKS.parents[1] / "docs/migration-hooks.md"
ROUTER = """protocol device {}
protocol kernel { ipv4 { export all; }; }
protocol bgp { local as 65000; neighbor 10.77.0.1 as 65001; ipv4 { import all; export none; }; }
protocol bgp { local as 65000; neighbor 10.77.0.2 as 65001; ipv4 { import all; export none; }; }"""


def start_routing(lab):
    """Host C is router and client. The bridges of A and B are not joined."""
    of_sites = "\n".join(re.findall(r"^ +(protocol .*)", MANUAL.read_text(), re.M))
    for host in lab.hosts.values():
        host.path("/run/bird.conf").write_text(f"router id {host.address};\n{ROUTER if host is lab['C'] else of_sites}")
        shell(host, "bird -c /run/bird.conf -s /run/bird.ctl >/dev/null")
    shell(lab["C"], "ip link delete br0; ip route add blackhole 10.78.0.0/24")
    for host in lab.a, lab.b:
        shell(host, "ip link set br0 address 02:00:00:00:00:01; cd /proc/sys/net/ipv4; "
                    "echo 1 >ip_forward; echo 1 >conf/br0/proxy_arp")


def routed_sites(short):
    rounds, stalls = 2 if short else 20, []
    apt.install(["bird2"])
    with Lab(Switch(), libvirt="11") as lab:
        start_routing(lab)
        guests = [EchoGuest(lab, number, "<source bridge='br0'/>") for number in range(4)]
        (lab.folder / "routes").write_text("".join(f"{guest.name} {guest.address} br0\n" for guest in guests))
        script = f"[ ! -e /run/broken ] || {{ echo no router; exit 1; }}\nDWCP_ROUTES={lab.folder}/routes {HOOKS}/route"
        for guest in guests:
            guest.start(lab.a)
            shell(lab.a, f"ip route replace {guest.address} dev br0 proto 77")
        for guest in guests:
            guest.connect_from(lab["C"])
        with Agents(lab, hook_settings(lab, script, "resume", "release", "rollback")) as agents:
            def move(guest, source):
                before = len(guest.delays())
                report = agents[source].migrate(guest.name, lab.other(source))
                expect(report["outcome"] == "completed" and not report["warnings"], str(report))
                guest.wait_for_echo()
                return max(guest.delays()[before:])

            with ThreadPoolExecutor(len(guests)) as pool:
                for source in [lab.a, lab.b] * (rounds // 2):
                    stalls += pool.map(move, guests, [source] * len(guests))
            recover_from_failed_hook(lab, agents, guests[0])
        expect(all(guest.check().whole for guest in guests), "a guest is damaged")
    return f"{len(stalls)} migrations; clients waited {statistics.median(stalls):.2f} s, at most {max(stalls):.2f} s"


def recover_from_failed_hook(lab, agents, guest):
    lab.b.path("/run/broken").touch()
    report = agents[lab.a].migrate(guest.name, lab.b)
    expect(report["outcome"] == "completed" and "no router" in str(report["warnings"]), str(report))
    count = len(guest.delays())
    time.sleep(1)
    expect(len(guest.delays()) == count, "the guest is reachable without its route")
    agents[lab.b].kill()
    lab.b.path("/run/broken").unlink()
    agents[lab.b].start()
    guest.wait_for_echo()


def prepared_bridge(short):
    """The hook creates what the destination's checks need, and removes it after it has hung once."""
    script = r"""[ $DWCP_ROLE = destination ] || exit 0
bridge=$(echo "$DWCP_DEFINITION" | sed -n "s/.*bridge='\(.*\)'.*/\1/p")
[ $DWCP_EVENT = migration-prepare ] || exec ip link delete $bridge
ip link add $bridge type bridge || exit
[ -e /run/hung ] || { touch /run/hung; sleep 60; }"""
    shape = Shape("", nic("bridge", "br9"), before="ip link add br9 type bridge")
    with (Lab(libvirt="11") as lab,
          Agents(lab, hook_settings(lab, script, "prepare", "rollback")) as agents):
        shape.start(lab)
        forecast = agents[lab.a].migrate("vm", lab.b, "--dry-run")
        expect(not forecast["refusal"] and "br9" in forecast["unchecked"], str(forecast))
        expect(not lab.b.path("/run/hung").exists(), "the dry run ran the hook")
        expect_refused(agents[lab.a].migrate("vm", lab.b), "prepare")
        shape.verify(lab, lab.a)
        wait_until(lambda: "br9" not in lab.b.run(["ip", "link"]).stdout, 20, "the rollback hook")
        expect_completed(agents[lab.a].migrate("vm", lab.b))
        shape.verify(lab, lab.b)
    return "refused at the timeout, then moved"


CASES = [routed_sites, prepared_bridge]
