"""The packaged agent under systemd and AppArmor, with guests on the kernel's NFS server (root_squash) and on Ceph.

The hosts mount two exports: their image directory, and one that the agent's unit may only read. The filer is also the
cluster's witness.
"""

import json
import os
import re
from concurrent.futures import ThreadPoolExecutor

from demo_cluster import ROOT, eventually, run
from machines import HOSTS, MACHINES, SSH, MachineCase, build_image, make_network

from hosts import ceph

LIMIT_S = 5400
IMAGES, POOL, LOCAL = "/var/lib/libvirt/images", "/srv/pool", "/srv/local"
DATA, ROM = "/usr/share/qemu/lab.data", "/srv/lab.rom"  # AppArmor lets QEMU read there
DATA_BYTES, DATA_ADDRESS = 40 << 20, 4 << 20
FILER = f"""mkdir -p -m 711 /export/images /export/pool; cd /export
cp {DATA} images/raw.img; fallocate -l 260M images/raw.img
qemu-img convert -f raw -O qcow2 -o extended_l2=on {DATA} pool/base.img
qemu-img create -q -f qcow2 -F qcow2 -b base.img pool/layered.img
chmod 600 */*; chown -R libvirt-qemu: images pool
echo '/export 10.77.0.0/24(rw,root_squash,no_subtree_check)' >/etc/exports
printf '[nfsd]\\nlease-time=30\\ngrace-time=10\\n' >/etc/nfs.conf; systemctl start nfs-server"""
# The firmware consists of HLT instructions. Only the link to the other host is slow.
HOST = f"""mkdir {POOL} {LOCAL}; mount {MACHINES["filer"]}:/export/images {IMAGES}
mount {MACHINES["filer"]}:/export/pool {POOL}; nic=$(ls /sys/class/net | grep ^e)
head -c 64K /dev/zero | tr '\\0' '\\364' >{ROM}
tc qdisc add dev $nic root handle 1: htb; tc class add dev $nic parent 1: classid 1:1 htb rate 10mbit
for host in {" ".join(HOSTS.values())}; do tc filter add dev $nic u32 match ip dst $host flowid 1:1; done"""
GUEST = f"""<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'><name>{{name}}</name>
<memory unit='MiB'>68</memory><os><type arch='x86_64' machine='pc'>hvm</type><loader type='rom'>{ROM}</loader></os>
<features><acpi/></features><devices>{{disk}}<controller type='usb' model='none'/><memballoon model='none'/></devices>
<qemu:commandline><qemu:arg value='-device'/>
<qemu:arg value='loader,file={DATA},addr={DATA_ADDRESS},force-raw=on'/></qemu:commandline></domain>"""
# libvirt's AppArmor helper cannot read the overlay's header.
BASE = f"<backingStore type='file'><format type='qcow2'/><source file='{POOL}/base.img'/><backingStore/></backingStore>"
SHARED = "raw", "layered", "rbd"
REPLICATED = "raw", "rbd"
# Lookups end at the switchover, so the data must not fit into the downtime.
OPTIONS = f"--to host-b --max-downtime 10s --map path:{LOCAL}={IMAGES}"


def install(home):
    build_image()
    ceph.unpacked()


def setUpModule():
    make_network()


def each(function, items):
    with ThreadPoolExecutor(len(items)) as pool:
        return list(pool.map(function, items))


def file_disk(path, image_format="raw", more=""):
    return (f"<disk type='file'><driver name='qemu' type='{image_format}' cache='none'/><source file='{path}'/>"
            f"{more}<target dev='vda' bus='virtio'/></disk>")


class SharedStorage(MachineCase):
    def setUp(self):
        super().setUp()
        self.data = self.folder / "lab.data"
        self.data.write_bytes(os.urandom(DATA_BYTES))
        self.ceph = self.enterContext(ceph.Ceph(self.folder / "ceph", "10.77.0.254"))
        self.ceph.run("rbd", "import", self.data, "vms/rbd")
        self.power_on(MACHINES)
        each(lambda address: run("scp", *SSH, self.data, f"{address}:{DATA}"), MACHINES.values())
        each(lambda host: self.on(host, "apt-get install -y dwcp"), MACHINES)

    def mount_storage(self):
        self.on("filer", FILER)
        each(lambda host: self.on(host, f"{HOST}\n{self.ceph.secret_script()}"), HOSTS)
        self.assertIn("Permission denied", self.on("host-a", f"! head -c1 {IMAGES}/raw.img 2>&1"))

    def form_cluster(self):
        self.on("host-a", "dwcp cluster init --name office --prepare")
        for host in "host-b", "filer":
            invitation = self.on("host-a", "dwcp cluster invite")
            self.on(host, re.search(r"dwcp cluster join \S+ --token \S+", invitation)[0] + " --prepare")
        self.on("filer", "sed -i '/^registry:/a\\  witness: true' /etc/dwcp/agent.yaml; systemctl restart dwcp-agent")

    def start_guests(self):
        """One of them also has a local disk, which its migration copies onto NFS."""
        self.on("host-a", f"head -c 1M {DATA} >{LOCAL}/copied.img")
        local = file_disk(f"{LOCAL}/copied.img").replace("vda", "vdb")
        disks = {"raw": file_disk(f"{IMAGES}/raw.img"), "rbd": self.ceph.disk_xml("rbd"),
                 "layered": file_disk(f"{POOL}/layered.img", "qcow2", BASE) + local}
        for name, disk in disks.items():
            self.on("host-a", f'echo "{GUEST.format(name=name, disk=disk)}" >vm.xml\n'
                              f'virsh "define vm.xml; start {name}"')

    def running(self, host):
        return set(self.on(host, "virsh list --name --state-running").split())

    def index(self):
        """Only qemu-nbd can read the layered guest's base, so it gets no background index."""
        for name in "raw", "rbd":
            self.on("host-a", "timeout 600 sh -c 'until journalctl -u dwcp-agent | "
                              f"grep -q index_ready.vm={name}; do sleep 10; done'")
        reloads = "dmesg | grep -c profile_replace"
        before = self.on("host-a", reloads)
        self.on("host-a", f"dwcp migrate layered {OPTIONS} --dry-run --index")
        self.assertEqual(self.on("host-a", reloads), before, "the dry run has reloaded an AppArmor profile")

    def migrate(self, name):
        """Returns how much memory the destination has read from the disk."""
        report = json.loads(self.on("host-a", f"dwcp migrate {name} {OPTIONS} --json"))
        self.assertEqual(report["warnings"], [])
        self.on("host-b", f"dump=$(echo /var/lib/libvirt/qemu/domain-*-{name})/memory\n"
                          f"virsh qemu-monitor-command {name} --hmp pmemsave {DATA_ADDRESS} {DATA_BYTES} "
                          f'\\"$dump\\"; cmp $dump {DATA}')
        return report["classes"].get("disk", {}).get("bytes_in", 0)

    def migrate_all(self):
        """One at a time, because lookups rightly stop on overloaded hosts."""
        found = {name: self.migrate(name) for name in SHARED}
        print(f"bytes read from disk: {found}")
        self.assertEqual(each(self.running, HOSTS), [set(), set(SHARED)])
        self.on("filer", f"cmp -n 1M /export/images/copied.img {DATA}")
        self.assertGreater(min(found.values()), 0, found)

    def replicate(self, name):
        self.on("host-b", f"dwcp replicate {name} --to host-a --rpo 10min --wait\n"
                          f"virsh qemu-monitor-command {name} --hmp 'qemu-io -d "
                          "/machine/peripheral/virtio-disk0/virtio-backend \"write -f -P 7 0 64k\"'\n"
                          f"dwcp replicate sync {name}")

    def lose_host_b(self):
        self.on("host-b", "dwcp protect layered")
        self.machines["host-b"].kill()
        self.on("host-a", "timeout 120 sh -c 'until dwcp cluster lost host-b --yes; do sleep 3; done'")
        eventually(lambda: self.running("host-a") == {"layered"}, 400)

    def start_replica(self, name):
        self.on("host-a", f"dwcp failover {name} --confirm-lost")
        image = self.on("host-a", f"virsh -q domblklist {name}").split()[1].replace(IMAGES, "/export/images")
        self.assertNotEqual(image, "/export/images/raw.img")
        self.on("filer", f"qemu-io -r -U -f raw -c 'read -P 7 0 64k' {image}\n"
                         f"cmp -i 64K -n {DATA_BYTES - 65536} {image} {DATA}")

    def keep_logs(self):
        for host, machine in self.machines.items():
            if machine.poll() is None:
                (ROOT / f"build/storage-{host}.log").write_text(self.on(host, "journalctl --no-pager"))

    def test_migration_lookups_replication_and_failover(self):
        self.addCleanup(self.keep_logs)
        self.mount_storage()
        self.form_cluster()
        self.start_guests()
        self.index()
        self.migrate_all()
        each(self.replicate, REPLICATED)
        self.lose_host_b()
        for name in REPLICATED:
            self.start_replica(name)
