"""What release a435e2f0 (0.3.0) stored. The SHA-256 sums were computed from the bytes written to the guest."""
import contextlib
import hashlib
import json
import shutil
import subprocess
import unittest
from pathlib import Path

import dwcp as module
from agents import HOSTS, Agent, Cluster, command, dwcp, free_address, get, localize, status_for, wait_until
from mock_bucket import MockBucket
from release_case import ReleaseCase, main_in_own_network, pick

VM, URL = "web", "s3://box/dwcp"
NEW_HOST = """control: {socket: FOLDER/live/new/control.sock}
libvirt: {uri: 'test:///default', socket: FOLDER/unused.sock, runtime: FOLDER/live/new/run,
  disk_folders: [FOLDER/live/new/disks], replication: {reserve: 1MiB}}
"""
needs_qemu_utils = unittest.skipUnless(shutil.which("qemu-nbd"), "needs the package qemu-utils")


class Files(ReleaseCase):
    release = "a435e2f0"

    def test_results(self):
        self.check_results("move")

    def test_imported_scenario(self):
        self.assert_kept(json.loads(dwcp("scenario", "show", "imported.yaml", "--json")), self.stored["imported"])
        dwcp("run", "imported.yaml", "--no-report", "--out", "imported")
        self.assertEqual(module.load("imported")[0].metric("migrations.completed"), 2)

    def test_evidence_verifies_until_it_is_altered(self):
        verify = "evidence --verify evidence --ca pki/ca.pem --json".split()
        self.assert_kept(self.names.printed("evidence --verify", json.loads(dwcp(*verify))), self.stored["evidence"])
        with open("evidence/evidence.json", "a") as file:
            file.write(" ")
        dwcp(*verify, status=1)


class Hosts(ReleaseCase):
    """Real agents with libvirt's test driver, and a guest with a raw and a qcow2 disk."""

    release = "a435e2f0"

    @contextlib.contextmanager
    def stored_agent(self, host, **options):
        shutil.rmtree("live", ignore_errors=True)
        shutil.copytree(f"hosts/{host}", f"live/{host}")
        for file in (f"live/{host}/agent.yaml", *Path(f"live/{host}").rglob("*.json")):
            localize(file)
        with Agent(host, **options) as agent:
            agent.wait_until_ready()
            yield
        self.assert_agents_read_everything()

    def stored_bucket(self):
        """Returns the settings with which to reach it."""
        bucket = MockBucket(self)
        files = filter(Path.is_file, Path("bucket").rglob("*"))
        bucket.objects.update({str(file.relative_to("bucket")): file.read_bytes() for file in files})
        return bucket.settings | {"key_file": str(self.folder / "archive.key")}

    def select(self, point, kind):
        return [] if point is self.stored["points"][-1] else ["--point", point[kind]]

    def assert_disks(self, directory, point):
        for disk, checksum in point["sha256"].items():
            file, = Path(directory).glob(f"{VM}-{disk}.*")
            if file.suffix == ".qcow2":
                subprocess.run([*"qemu-img convert -U -f qcow2 -O raw".split(), file, "converted.img"], check=True)
                file = Path("converted.img")
            self.assertEqual(hashlib.sha256(file.read_bytes()).hexdigest(), checksum, f"{disk} at {point}")

    def assert_guest(self, host, keys):
        path = f"/v1/guests?here&name={VM}"
        wait_until("the guest is listed", lambda: get(host, path)["guests"])
        self.assert_kept(get(host, path)["guests"], [pick(self.stored["guest"], keys)])

    @needs_qemu_utils
    def test_archive_without_an_agent(self):
        access = [f"--{key.replace('_', '-')}={value}" for key, value in self.stored_bucket().items()]

        def restore(*words):
            return json.loads(dwcp("restore", URL, VM, *words, *access, "--json"))

        self.assert_kept(self.names.printed("restore --list", restore("--list")), self.stored["bucket"])
        for number, point in enumerate(self.stored["points"]):
            Path(directory := f"point-{number}").mkdir()
            self.names.printed("restore", restore("--image", directory, *self.select(point, "archive")))
            self.assert_disks(directory, point)

    @needs_qemu_utils
    def test_archive_restored_by_a_new_cluster(self):
        dwcp(*"cluster init --name try --node new --folder live/new --state live/new/state".split(),
             "--listen", free_address())
        Path("live/new/disks").mkdir()
        with open("live/new/agent.yaml", "a") as file:
            print(f"{NEW_HOST}buckets:", {"offsite": {"url": URL, **self.stored_bucket()}}, file=file)
        localize("live/new/agent.yaml")
        self.enterContext(Agent("new")).wait_until_ready()
        command("new", "restore", URL, VM)
        self.assert_disks("live/new/disks", self.stored["points"][-1])
        self.assert_guest("new", "name uuid")

    @needs_qemu_utils
    def test_replica_fails_over_to_each_point(self):
        for point in self.stored["points"]:  # a failover deletes the other points
            with self.stored_agent("replica", keeps_guests=True):
                wait_until("the host has a quorum", lambda: get("replica", "/v1/registry")["leader"])
                wait_until("the replica is listed", lambda: get("replica", "/v1/replications")["replications"])
                self.names.printed("replicate", command("replica", "replicate", VM))
                self.assert_kept({
                    "points": get("replica", f"/v1/guests/{VM}/replication")["points"],
                    "policies": get("replica", "/v1/backup")["replicated"],
                    "cache": self.names.printed("cache status", command("replica", "cache", "status")),
                }, self.stored["replica"])
                command("replica", "failover", VM, "--confirm-lost", *self.select(point, "replication"))
                self.assert_disks("live/replica/disks", point)
                self.assert_guest("replica", "name uuid memory_bytes vcpus")
                if point is self.stored["points"][0]:  # the cache has the blocks of the first copy
                    disks = self.folder / "live/replica/disks"
                    template = shutil.copy(disks / f"{VM}-vda.raw", disks / "template.raw")
                    self.assertEqual(command("replica", "cache", "warm", template)["warming"]["added_bytes"], 0)

    def test_offline_edge_host_knows_its_site(self):
        with self.stored_agent("shop-a"):
            self.assertEqual(sorted(host["name"] for host in get("shop-a", "/v1/hosts")["hosts"]), self.stored["site"])


class Clusters(ReleaseCase):
    """Three hosts that were killed during an evacuation, with a paused rollout."""

    release = "a435e2f0"

    def test_backup_restores_into_a_new_cluster(self):
        cluster = self.enterContext(Cluster())
        cluster.read_reply()
        cluster.wait_for_all()
        command("host-a", "cluster", "restore", "backup.json", "--yes")
        self.assert_kept(get("host-a", "/v1/backup"), self.stored["together"]["backup"])

    def test_state_directories(self):
        cluster = self.enterContext(Cluster())
        endpoint = cluster.read_reply()["hosts"][0]["endpoint"]
        cluster.order("kill", *HOSTS)
        for host in HOSTS:
            for name in ("pki", "state"):
                cluster.replace(host, name, f"hosts/{host}/{name}")
            shutil.copy(f"hosts/{host}/agent.quorum", f"live/{host}")
            with open(f"live/{host}/agent.yaml", "a") as file:
                file.write("history: {keep: 36500d}\nhooks: {upgrade: /bin/true, downgrade: /bin/true}\n")
        for host in self.each_host_alone(cluster):
            self.check_without_quorum(host)
        cluster.order("start", *HOSTS)
        cluster.wait_for_all()
        self.check_with_quorum()
        self.check_next_migration()
        self.check_names()
        self.assertEqual(status_for("revoked", endpoint, "GET", "/v1/guests"), 403)
        self.check_roles_and_audit_log(cluster, endpoint)

    def check_without_quorum(self, host):
        slo = command(host, "slo", "--timeline", *self.stored["period"])
        self.assert_kept({
            "registry": get(host, "/v1/registry"),
            "revocations": get(host, "/v1/pki"),
            "edge hosts": get(host, "/v1/edge")["hosts"],
            "availability": slo["total"],
            "timelines": {guest["guest"]: guest["periods"] for guest in slo["guests"]},
        }, self.stored["alone"], host)
        wait_until(f"{host} has the plan", lambda: self.stored["plan"] in str(get(host, "/v1/registry")["plans"]))

    def check_with_quorum(self):
        rollout = command("host-b", "rollout")
        self.assert_kept({"backup": get("host-b", "/v1/backup"), "rules": get("host-b", "/v1/rules")["rules"],
                          "rollout": rollout, "rollout's hosts": rollout["hosts"]}, self.stored["together"])
        wait_until("the stored plan has evacuated host-c", lambda: not get("host-c", "/v1/guests?here")["guests"])
        wait_until("the stored plan has ended", lambda: not get("host-c", "/v1/registry")["plans"])
        self.assertEqual(len(get("host-b", "/v1/guests?here")["guests"]), 4, "host-b is the plan's only destination")
        self.assertFalse(get("host-c", "/v1/hosts/host-c")["takes_guests"])

    def check_names(self):
        period = self.stored["period"]
        self.names.printed("evacuate", command("host-c", "evacuate", "host-c", "--detach"))
        self.names.metrics(get("host-a", "/metrics"))
        arguments = {"slo": period, "evidence": ["--out", "new-evidence", *period], "cluster backup": ["new.json"]}
        for name in ("status", "status --here", "cluster status", "cluster registry", "cluster rules", "rollout",
                     "doctor", *arguments):
            self.names.printed(name, command("host-a", *name.split(), *arguments.get(name, [])))
        self.assert_names_kept("metric")


if __name__ == "__main__":
    main_in_own_network()
