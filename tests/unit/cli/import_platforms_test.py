"""dwcp scenario import: workbooks, the exports of other platforms, and a note for all that is not taken as it is."""

import json
import os
import resource
import subprocess
import unittest
import zipfile

from import_case import HEADER, ImportCase
from program_case import INVALID, PROGRAM, USAGE
from workbook import write_workbook

V_INFO = ["VM", "Powerstate", "Template", "Annotation", "CPUs", "Memory", "Host"]


class Platforms(ImportCase):
    def vms(self, words):
        self.scenario = self.imported(words)
        self.hosts = self.scenario["topology"]["hosts"]
        self.closed = [event["close"]["host"] for event in self.scenario["events"] if "close" in event]
        return {name: (vm["host"], vm["memory"], vm.get("vcpus")) for name, vm in self.scenario["vms"].items()}

    def test_a_workbook_equals_its_sheets_as_csv(self):
        self.assertEqual(self.imported("rvtools.xlsx")["vms"], self.imported("vInfo.csv vHost.csv")["vms"])

    def test_rvtools_workbook(self):
        write_workbook(self.folder / "a.xlsx", {
            "vInfo": [V_INFO, ["a & b", "poweredOn", False, None, 2, 1024.0, "esx1"],
                      ["gold", "poweredOff", True, "x", 1, 512, "esx1"]],
            "vCPU": [["VM", "CPUs", "Host", "Memory"], ["a & b", 2, "esx1", 1]],
            "vHost": [["Host", "in Maintenance Mode", "# Cores", "# Memory"], ["esx1", False, 8, 4096],
                      ["esx2", True, 8, 4096], ["esx3", False, 8, 4096]]}, blank_rows=200_000)
        self.assertEqual(self.vms("a.xlsx"), {"a & b": ("esx1", "1GiB", 2)})
        self.assertEqual(self.closed, ["esx2"])
        moved = self.json_of("run s.yaml --set fidelity=fleet --no-report")["migrations"]
        self.assertEqual([one["to"] for one in moved], ["esx3"])

    def test_stored_numbers_and_numbers_as_text(self):
        for cell, size in (1.125, "1152KiB"), ("4.096", "4GiB"), ("4,096", "4GiB"), ("4\u00a0096", "4GiB"):
            row = ["a", "poweredOn", 0.0, None, 2, cell, "esx1"]
            write_workbook(self.folder / "a.xlsx", {"vInfo": [V_INFO, row]})
            self.file("a.json", json.dumps([dict(zip(V_INFO, row))]))
            for file in "a.xlsx", "a.json":
                self.assertEqual(self.vms(file)["a"][1], size, (file, cell))

    def test_proxmox(self):
        self.assertEqual(self.vms("proxmox.json"), {"web": ("pve1", "8GiB", 2), "db": ("pve2", "16GiB", 4)})
        self.assertEqual((self.hosts["pve1"]["memory"], self.hosts["pve1"]["cores"]), ("127GiB", 16))
        self.assertEqual(self.closed, ["pve3"])
        for word in "proxy", "golden", "'mem'", "lists none":
            self.assertIn(word, self.notes)
        self.file("t.txt", "┌──┬──┐\n│ id │ maxmem │ mem │ name │ node │\n╞══╪══╡\n"
                           "│ qemu/1 │ 8.00 GiB │ 399.36 MiB │ web │ pve1 │\n├──┼──┤\n└──┴──┘\n")
        self.assertEqual(self.vms("t.txt"), {"web": ("pve1", "8GiB", None)})

    def test_openstack(self):
        self.assertEqual(self.vms("servers.json hypervisors.json flavors.json"),
                         {"web": ("cmp1.example.org", "2GiB", 1), "db": ("cmp2.example.org", "8GiB", 4)})
        self.assertEqual((len(self.hosts), self.closed), (3, ["cmp3.example.org"]))
        self.assertIn("cmp1 = cmp1.example.org", self.notes)
        self.rejects(self.text_of("servers.json"), "m1.small", "flavor list")
        self.file("nova.json", json.dumps({"servers": [{"name": "web", "status": "ACTIVE", "OS-EXT-SRV-ATTR:host": "c",
                                                        "flavor": {"ram": 2048, "vcpus": 2, "disk": 20}}]}))
        self.assertEqual(self.vms("nova.json --local-disks"), {"web": ("c", "2GiB", 2)})
        self.assertEqual(self.scenario["vms"]["web"]["disks"]["vda"]["size"], "20GiB")

    def test_netbox(self):
        self.assertEqual(self.vms("netbox_devices.csv netbox_vms.csv"),
                         {"web": ("kvm1", "4GiB", 2), "db": ("kvm2", "16GiB", 8)})
        self.assertEqual({name: host["rack"] for name, host in self.hosts.items()},
                         {"kvm1": "A1", "kvm2": "A2", "kvm3": "A2"})
        self.assertIn("tor-a1", self.notes)
        self.assertRegex(self.notes, "'floating' has no host")

    def test_markdown_and_index_columns(self):
        self.assertEqual(self.vms("fleet.markdown"), {"web|1": ("h1", "4GiB", None), "db": ("h2", "8GiB", None)})
        self.assertEqual(self.hosts["h2"]["rack"], "r2")
        expected, lines = self.links("latency.csv"), self.text_of("latency.csv").splitlines()
        for first in 0, 1:
            self.file("m.csv", f",site{lines[0]}\n" + "".join(f"{i},{x}\n" for i, x in enumerate(lines[1:], first)))
            self.assertEqual(self.links("m.csv"), expected)
            self.assertIn("first column", self.notes)

    def test_one_bad_row_is_a_note(self):
        for row, cause in (("b,h,lots", "lots"), ("b,,4", "no host"), ("b,h,4,096", "4 cells"),
                           ("b,h,1000 TiB", "TiB")):
            text = HEADER + f"a,h,4\n{row}\nc,h,4\n"
            self.rejects(text, "line 3", cause, words="--strict")
            self.assertEqual(list(self.vms("bad")), ["a", "c"])
            self.assertRegex("\n".join(self.scenario["assumptions"]), f"line 3.*{cause}")

    def test_hosts_that_match_no_table_are_named(self):
        self.file("v.csv", HEADER + "a,oldesx1,4\n")
        self.imported("v.csv vHost.csv")
        self.assertRegex(self.text_of("s.yaml"), "(?m)^# Note.*oldesx1(.|\n)*^# Note.*: esx1")

    def test_unconnected_nodes_are_named(self):
        self.file("l.csv", "from,to,rtt\na,b,1\nb,c,1\nx,y,1\n")
        self.imported("l.csv")
        self.assertRegex(self.notes, "topology: x, y")

    def test_clusters_need_not_share_storage(self):
        self.file("v.csv", "VM,Host,Cluster,RAM MB\na,h1,c1,8\nb,h2,c1,4\nc,h3,c2,4\n")
        self.imported("v.csv")
        self.assertRegex(self.notes, "--scope.*c1, c2")
        self.assertEqual(self.imported("v.csv --shared-storage cluster")["events"][0]["evacuate"]["to"], ["h2"])
        self.rejects(self.text_of("v.csv"), "--local-disks", words="--shared-storage cluster --evacuate c1")

    def test_absurd_input_is_refused_within_little_memory(self):
        def status_of(words):
            def cap():
                if not os.environ.get("DWCP_SANITIZE"):  # a sanitizer maps terabytes of shadow memory when it starts
                    resource.setrlimit(resource.RLIMIT_DATA, (768 << 20, 768 << 20))
            done = subprocess.run([PROGRAM, *words.split()], cwd=self.folder, capture_output=True, preexec_fn=cap)
            self.assertLess(len(done.stderr), 2000)
            self.assertNotIn(b"alloc", done.stderr)
            return done.returncode

        for line in "x", ",", "|", "[", "a ":
            self.file("long", line * (60_000_000 // len(line)))
            self.assertEqual(status_of("scenario import long"), USAGE, line)
        with zipfile.ZipFile(self.folder / "bomb.xlsx", "w", zipfile.ZIP_DEFLATED, compresslevel=1) as bomb:
            bomb.writestr("xl/_rels/workbook.xml.rels", bytes(300 << 20))
        self.assertEqual(status_of("scenario import bomb.xlsx"), USAGE)
        self.file("v.csv", HEADER + "a,h1,4\nb,h2,4\n")
        self.imported("v.csv")
        self.file("s.yaml", self.text_of("s.yaml").replace("7d", "520w"))
        for values in ("vms.a.memory=1000TiB --set topology.hosts.h1.memory=2000TiB",
                       'events=[{"at":"1s","churn":{"every":"1ms","until":"500w"}}]'):
            self.assertEqual(status_of(f"run s.yaml --set {values}"), INVALID)


if __name__ == "__main__":
    unittest.main()
