"""Staging with the QEMU, libvirt and OVN of Debian unstable."""
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from agents import Agents
from bare import expect, expect_completed
from hosts import Guest, Lab, Load, wait_until
from hosts.stacks import HOLD
from reachable import HOOKS, IDLE, EchoGuest, hook_settings
from shapes import shell
from staged import succeed

PORT = "0a000000-0000-4000-8000-000000000001"
# All state is in each host's own /run. The datapath runs in user space, and the tunnels have a link of their own.
OVN = """export PATH=$PATH:/usr/lib/openvswitch-switch OVS_LOGDIR=/run/ovn OVN_LOGDIR=/run/ovn OVS_DBDIR=/run/ovn
export OVS_SYSCONFDIR=/run OVN_NB_DB=tcp:{central}:6641 OVN_SB_DB=tcp:{central}:6642
mkdir -p /run/ovn /run/openvswitch; cd /run/ovn; D='--detach --no-chdir --log-file -vconsole:off'
"""
CENTRAL = """for db in nb sb; do ovsdb-tool create $db.db /usr/share/ovn/ovn-$db.ovsschema; done
ovsdb-server $D --unixctl=/run/ovn/nb.ctl --remote=ptcp:6641:{central} nb.db
ovsdb-server $D --unixctl=/run/ovn/sb.ctl --remote=ptcp:6642:{central} sb.db
ovn-nbctl init; ovn-sbctl init; ovn-northd $D
ovn-nbctl ls-add lan -- lsp-add lan {port} -- lsp-set-addresses {port} {mac}
ovn-nbctl lsp-add lan client -- lsp-set-addresses client 52:54:00:00:00:99"""
CHASSIS = """ovsdb-tool create conf.db /usr/share/openvswitch/vswitch.ovsschema
ovsdb-server $D --remote=punix:/run/openvswitch/db.sock conf.db; ovs-vsctl --no-wait init; ovs-vswitchd $D --pidfile
ovs-vsctl add-br br-under -- set bridge br-under datapath_type=netdev -- add-port br-under under
ip addr flush br0; ip link set under up; ip addr add {ip}/24 dev br-under; ip link set br-under up
ovs-vsctl set open . external_ids:system-id=chassis-{name} external_ids:ovn-remote=$OVN_SB_DB \
  external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip={ip} external_ids:ovn-bridge-datapath-type=netdev
ovn-controller $D; ovs-vsctl --timeout=20 wait-until bridge br-int"""
CLIENT = """ovs-vsctl add-port br-int client -- set interface client type=internal external_ids:iface-id=client
ip link set client address 52:54:00:00:00:99 up; ip addr add 10.78.0.99/24 dev client"""


def stage(agent, guest, state):
    progress = agent.migrate(guest.name, agent.lab.other(agent.host), "--stage")["progress"]
    expect(progress["staging"]["state"] == state, str(progress))
    return progress["note"]


def staging(short):
    """The default machine type stays staged with the property that the manual names, and is deferred without it."""
    rounds = 2 if short else 20
    with Lab(libvirt="newest") as lab, Agents(lab) as agents:
        plain, *guests = (Guest(lab, f"g{number}", 128, IDLE, qemu_arguments=HOLD if number else ())
                          for number in range(5))
        for guest in plain, *guests:
            guest.start(lab.a)
        for guest in plain, *guests:
            guest.wait_filled()

        def move(guest, source, state="ready"):
            note = stage(agents[source], guest, state)
            expect(guest.host() is source, f"{guest.name} has moved early")
            expect_completed(agents[source].ask("switchover", guest.name, "--json"))
            expect(guest.host() is not source, f"{guest.name} has not moved")
            return note

        note = move(plain, lab.a, "deferred")
        expect(" ".join(HOLD) in note, note)
        with ThreadPoolExecutor(len(guests)) as pool:
            for source in [lab.a, lab.b] * (rounds // 2):
                list(pool.map(move, guests, [source] * len(guests)))
            guests[0].migrate(lab.b)  # the property must not hinder virsh
            expect(all(health.whole for health in pool.map(Guest.check, [plain, *guests])), "a guest is damaged")
    return f"{rounds * len(guests)} staged migrations"


def post_copy_by_virsh(guest, source):
    source.virsh("migrate-setmaxdowntime", guest.name, "1")
    target = guest.lab.other(source)
    guest.migrate(target, "--postcopy", "--postcopy-after-precopy", "--bandwidth=30", "--postcopy-bandwidth=30")


def check_after_each(lab, moves):
    """Three busy guests go through the moves at once."""
    load = Load(fill=16, dirty=20, working_set=8, check=20, beat_ms=50, tick_ms=20)

    def travel(guest):
        guest.start(lab.a)
        guest.wait_filled()
        for number, move in enumerate(moves):
            move(guest, lab.b if number % 2 else lab.a)
            health = guest.check()
            expect(health.whole, f"{guest.name} is damaged after move {number}, {move.__name__}: {health}")

    guests = [Guest(lab, f"g{number}", 128, load) for number in range(3)]
    for host in lab.hosts.values():
        host.popen(["sh", "-c", "stdbuf -oL virsh event --event lifecycle --loop >/run/events"])
    with ThreadPoolExecutor(len(guests)) as pool:
        list(pool.map(travel, guests))
    count = sum(host.path("/run/events").read_text().count("Resumed Post-copy") for host in lab.hosts.values())
    expect(count > 0, "no migration has entered post-copy")
    return f"{len(moves) * len(guests)} migrations; {count} entered post-copy"


def post_copy_without_dwcp(short):
    """No agent runs, so damage here is QEMU's or libvirt's."""
    with Lab(libvirt="newest") as lab:
        return check_after_each(lab, [post_copy_by_virsh] * (2 if short else 40))


def post_copy_after_dwcp(short):
    with Lab(libvirt="newest") as lab, Agents(lab) as agents:
        def encoded(guest, source):
            expect_completed(agents[source].migrate(guest.name, lab.other(source), "--encode"))

        def post_copy(guest, source):
            expect_completed(agents[source].migrate(guest.name, lab.other(source), "--post-copy"))

        return check_after_each(lab, [encoded, post_copy, encoded, post_copy_by_virsh] * (1 if short else 10))


def ovn(lab, host, script, **values):
    return host.run(["sh", "-ec", (OVN + script).format(central=lab.a.address, port=PORT, **values)]).stdout.strip()


def start_ovn(lab, guest):
    subprocess.run(["ip", "link", "add", "under", "netns", lab.a.namespace, "type", "veth",
                    "peer", "name", "under", "netns", lab.b.namespace], check=True)
    ovn(lab, lab.a, CENTRAL, mac=guest.mac)
    for number, host in enumerate(lab.hosts.values(), 1):
        ovn(lab, host, CHASSIS, name=host.name, ip=f"10.79.0.{number}")
    shell(lab.b, CLIENT)


def ovn_port(short):
    """A staged copy never claims the guest's port, and a client's connection survives the switchover."""
    with Lab(libvirt="newest") as lab:
        def claims(host):
            return host.path("/run/ovn/ovn-controller.log").read_text().count(f"Changing chassis for lport {PORT}")

        def pin():
            return ovn(lab, lab.a, "ovn-nbctl lsp-get-options {port}")

        def stays_with(agent, state):
            before = claims(lab.other(agent.host))
            stage(agent, guest, state)
            time.sleep(3)
            guest.wait_for_echo()
            expect(claims(lab.other(agent.host)) == before, "the destination has claimed the port")

        guest = EchoGuest(lab, 0, "<source bridge='br-int'/><virtualport type='openvswitch'>"
                                  f"<parameters interfaceid='{PORT}'/></virtualport>")
        start_ovn(lab, guest)
        guest.start(lab.a)
        guest.connect_from(lab.b)
        with Agents(lab) as agents:
            stays_with(agents[lab.a], "deferred")
            succeed(agents[lab.a], "cancel", guest.name)
        script = f"{OVN.format(central=lab.a.address)}{HOOKS}/ovn"
        with Agents(lab, hook_settings(lab, script, "prepare", "resume", "rollback")) as agents:
            stays_with(agents[lab.a], "ready")
            succeed(agents[lab.a], "cancel", guest.name)
            wait_until(lambda: not pin(), 20, "the rollback hook")
            for source, wanted in (lab.a, ""), (lab.b, "requested-chassis=chassis-A"):
                if wanted:
                    ovn(lab, lab.a, "ovn-nbctl lsp-set-options {port} requested-chassis=chassis-B")
                stays_with(agents[source], "ready")
                expect_completed(agents[source].ask("switchover", guest.name, "--json"))
                guest.wait_for_echo()
                expect(pin() == wanted, f"the port's options are '{pin()}'")
        return f"the client waited at most {max(guest.delays()[1:]):.2f} s"


CASES = [staging, post_copy_without_dwcp, post_copy_after_dwcp, ovn_port]
