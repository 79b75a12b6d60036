"""The controller against a real kube-apiserver, with the permissions of its manifests."""

import json
import subprocess
import urllib.request
from pathlib import Path

from demo_cluster import CRAWL, ROOT, eventually, run
from servers import ServerCase, conda, go

SOURCE = ROOT / "bindings/kubernetes"
SERVER = "https://127.0.0.1:6443"
KUBECTL = ["kubectl", "--server", SERVER, "--token", "test", "--certificate-authority", "apiserver.crt"]


def install(home):
    conda("kubernetes", "kubernetes-server=1.34", "kubernetes-client=1.34", "etcd")
    go("vet", cwd=SOURCE)
    go("build", "-o", home / "dwcp-controller", cwd=SOURCE)


class Kubernetes(ServerCase):
    def kubectl(self, *arguments, **options):
        return run(*KUBECTL, *arguments, cwd=self.folder, **options)

    def setUp(self):
        super().setUp()
        (self.folder / "tokens").write_text("test,admin,1,system:masters\n")
        run("openssl", "genrsa", "-out", self.folder / "sa.key", "2048")
        self.serve(2379, "etcd")
        self.serve(6443, *f"""kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir . --bind-address 127.0.0.1
            --advertise-address 127.0.0.1 --endpoint-reconciler-type none --token-auth-file tokens
            --authorization-mode RBAC --service-account-key-file sa.key --service-account-signing-key-file sa.key
            --service-account-issuer {SERVER} --service-cluster-ip-range 10.0.0.0/24""".split())
        eventually(lambda: subprocess.run([*KUBECTL, "get", "--raw", "/readyz"], cwd=self.folder,
                                          capture_output=True).returncode == 0, 300)
        self.kubectl("apply", "--warnings-as-errors", "-f", SOURCE / "manifests")
        self.kubectl("wait", "--for=condition=Established", "crd", "--all")
        (self.folder / "token").write_text(self.kubectl("create", "token", "-n", "dwcp", "dwcp-controller"))
        self.start_cluster()
        self.operator = self.user("operator")
        self.start_controller()

    def start_controller(self):
        agents = ",".join(host["endpoint"] for host in self.hosts.values())
        self.controller = self.spawn(Path.home() / "dwcp-controller", "-agents", agents, "-pki", self.operator,
                                     "-api-server", SERVER, "-token-file", "token", "-ca-file", "apiserver.crt",
                                     "-probes", "127.0.0.1:8081", cwd=self.folder)

    def create(self, name, **spec):
        kind, name = name.split("/")
        resource = {"apiVersion": "dwcp.internal/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec}
        self.kubectl("apply", "-f", "-", input=json.dumps(resource))

    def wait(self, name, condition):
        self.kubectl("wait", f"--for=condition={condition}", "--timeout=90s", name)
        return json.loads(self.kubectl("get", "-o", "json", name))["status"]

    def test_resources_drive_the_cluster(self):
        self.invalid_resources_are_refused()
        self.an_evacuation_survives_a_restart()
        self.a_lost_status_does_not_migrate_twice()
        self.conventions_are_kept()
        self.a_restarted_agent_does_not_migrate_twice()
        self.deleting_cancels()
        self.an_annotation_switches_over()
        print(self.kubectl("get", "dwcp"))
        self.kubectl("delete", "dwcp", "--all", "--timeout=90s")

    def invalid_resources_are_refused(self):
        with self.assertRaisesRegex(AssertionError, "exactly one"):
            self.create("Evacuation/both", host="host-a", rack="r1")
        self.create("Migration/unknown", guest="nobody")
        self.create("Migration/typo", guest="web-1", options={"downtime": 1})
        for name, word in (("Migration/unknown", "nobody"), ("Migration/typo", "downtime")):
            self.assertIn(word, self.wait(name, "Failed")["conditions"][-1]["message"])
        for change in ({"guest": "web-2", "options": {"downtime": 1}}, {"guest": "web-1", "options": {"downtime": 2}}):
            with self.assertRaisesRegex(AssertionError, "immutable"):
                self.create("Migration/typo", **change)

    def an_evacuation_survives_a_restart(self):
        self.create("Evacuation/a", host="host-a", atOnce=1, options=CRAWL)
        eventually(lambda: self.migrations("state=running"))
        self.controller.kill()
        self.start_controller()
        eventually(lambda: self.speed_up() or not self.get("/v1/guests?host=host-a")["guests"])
        status = self.wait("Evacuation/a", "Complete")
        self.assertEqual((status["phase"], status["progress"]), ("Succeeded", "2/2"))
        self.assertEqual([plan["id"] for plan in self.get("/v1/plans")["plans"]], [status["id"]])
        self.assertEqual(len(self.migrations("outcome=completed")), 2)

    def a_lost_status_does_not_migrate_twice(self):
        self.create("Migration/once", guest="web-2")
        first = self.wait("Migration/once", "Complete")
        # As after a crash between the request and the status update.
        self.kubectl("patch", "Migration/once", "--subresource=status", "--type=merge",
                     "-p", json.dumps({"status": {"phase": "Starting", "id": "", "conditions": []}}))
        self.assertEqual(self.wait("Migration/once", "Complete")["id"], first["id"])

    def conventions_are_kept(self):
        status = self.wait("Migration/once", "Complete")
        self.assertEqual({one["observedGeneration"] for one in [status, *status["conditions"]]}, {1})
        for name, kind, reason in (("a", "Normal", "Succeeded"), ("unknown", "Warning", "Failed")):
            selector = f"involvedObject.name={name},type={kind},reason={reason}"
            eventually(lambda: self.kubectl("get", "events", "-o", "name", "--field-selector", selector))
        for probe in ("livez", "readyz"):
            with urllib.request.urlopen(f"http://127.0.0.1:8081/{probe}") as response:
                self.assertEqual(response.status, 200)

    def a_restarted_agent_does_not_migrate_twice(self):
        for verb in ("kill", "start"):
            for name in self.hosts:
                self.order(f"{verb} {name}")
        eventually(lambda: all(host.get("ready") for host in self.get("/v1/hosts")["hosts"]))
        self.kubectl("patch", "Migration/once", "--subresource=status", "--type=merge",
                     "-p", json.dumps({"status": {"phase": "Starting", "id": "", "conditions": []}}))
        self.assertEqual(self.wait("Migration/once", "Failed")["conditions"][-1]["reason"], "Lost")
        self.assertEqual(self.migrations(), [])

    def deleting_cancels(self):
        for name, spec in (("Migration/slow", {"guest": "db-3"}), ("Evacuation/slow", {"host": "host-c"})):
            self.create(name, options=CRAWL, **spec)
            running = eventually(lambda: self.migrations("state=running&from=host-c"))
            self.controller.kill()  # the finalizer keeps the resource until the controller is back
            self.kubectl("delete", "--wait=false", name)
            self.start_controller()
            self.kubectl("wait", "--for=delete", "--timeout=90s", name)
            for migration in running:
                self.assertEqual(self.get(f"/v1/migrations/{migration['id']}")["outcome"], "cancelled")

    def an_annotation_switches_over(self):
        for name, spec in (("Migration/staged", {"guest": "db-3"}), ("Evacuation/staged", {"host": "host-c"})):
            self.create(name, options={"stage": True}, **spec)
            staged = eventually(lambda: [one for one in self.migrations("state=running&from=host-c")
                                         if (one["progress"] or {}).get("staging")])
            self.kubectl("annotate", name, "dwcp.internal/switchover=soon")
            eventually(lambda name=name: "InvalidAnnotation" in self.kubectl("get", "-o", "json", name))
            self.assertEqual(self.get(f"/v1/guests/{staged[0]['uuid']}")["host"], "host-c")
            self.kubectl("annotate", "--overwrite", name, "dwcp.internal/switchover=now")
            self.wait(name, "Complete")
            self.assertNotEqual(self.get(f"/v1/guests/{staged[0]['uuid']}")["host"], "host-c")
