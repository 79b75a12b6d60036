"""dwcp scenario import accounts for all of its input, and uses what an export holds."""

import json
import random
import unittest

from import_case import ImportCase
from workbook import write_workbook

V_INFO = "VM,Powerstate,Template,CPUs,Memory,Cluster,Host,Path\n"
V_HOST = "Host,Cluster,in Maintenance Mode,# Cores,# Memory\n"


class Ledger(ImportCase):
    def skipped(self):
        return "\n".join(f"{one['item']}: {one['reason']}" for one in self.summary["ledger"]["skipped"])

    def test_each_row_of_a_random_inventory_is_imported_or_skipped(self):
        draw = random.Random(1)
        states = ["running"] * 8 + ["poweredOff", "paused", "stopped", "mysterious"]
        for _ in range(40):
            rows = [[f"vm{i}", f"h{draw.randint(1, 3)}", draw.choice(states), draw.choice(["512"] * 9 + ["many", ""]),
                     draw.choice(["False"] * 7 + ["True"])] for i in range(draw.randint(1, 10))]
            rows += [[f"sure{i}", "h1", "running", "512", "False"] for i in range(12)]
            draw.shuffle(rows)
            self.file("v.csv", "VM,Host,State,Memory (MiB),Template\n" + "".join(",".join(row) + "\n" for row in rows))
            vms = self.imported("v.csv")["vms"]
            self.assertEqual(self.summary["ledger"]["unaccounted"], [])
            for line, row in enumerate(rows, 2):
                self.assertNotEqual(row[0] in vms, f"line {line}:" in self.skipped(), row)

    def test_nothing_of_the_sample_exports_is_unaccounted(self):
        for words in ("rvtools.xlsx", "vInfo.csv vHost.csv", "proxmox.json", "backbone.graphml", "latency.csv",
                      "servers.json hypervisors.json flavors.json", "netbox_vms.csv netbox_devices.csv",
                      "fleet.markdown", "kvm1=domain.xml"):
            self.imported(words)
            self.assertEqual(self.summary["ledger"]["unaccounted"], [], words)
            self.assertGreater(self.summary["ledger"]["used"], 0, words)

    def test_a_node_without_an_edge_is_noted(self):
        self.file("g.graphml", '<graphml><graph edgedefault="undirected"><node id="north"/><node id="south"/>'
                               '<node id="island"/><edge source="north" target="south"/></graph></graphml>')
        self.imported("g.graphml")
        self.assertIn("island", self.notes)
        self.assertIn("island", self.skipped())

    def test_states(self):
        self.file("n.csv", "name,host,vm_state,memory_mb\nup1,h1,active,8192\noff1,h1,stopped,8192\n" + "".join(
            f"{state},h2,{state},64\n" for state in ("VERIFY_RESIZE", "MIGRATING", "REBOOT", "PASSWORD", "RESCUE")))
        self.assertEqual(len(self.imported("n.csv")["vms"]), 6)
        self.assertIn("off1", self.notes)

    def test_a_container_takes_memory_from_its_node(self):
        gib = 2 ** 30
        self.file("r.json", json.dumps([
            {"id": "qemu/1", "type": "qemu", "name": "web", "node": "pve1", "status": "running", "maxmem": 16 * gib},
            {"id": "lxc/2", "type": "lxc", "name": "search", "node": "pve2", "status": "running", "maxmem": 28 * gib},
            *({"id": f"node/{name}", "type": "node", "node": name, "status": "online", "maxmem": 32 * gib}
              for name in ("pve1", "pve2"))]))
        self.assertEqual(self.imported("r.json")["topology"]["hosts"]["pve2"]["memory"], "4GiB")

    def test_rvtools_adapters_consumed_memory_and_datastores(self):
        self.file("x/RVTools_tabvInfo.csv", V_INFO + "a,poweredOn,False,2,1024,c,esx1,[fast] a/a.vmx\n"
                                                     "b,poweredOn,False,2,512,c,esx3,[all] b/b.vmx\n")
        self.file("x/RVTools_tabvHost.csv", V_HOST + "esx1,c,False,8,4096\nesx2,c,False,8,65536\nesx3,c,False,8,4096\n")
        self.file("x/RVTools_tabvNIC.csv", "Host,Network Device,Speed\n" + "".join(
            f"esx{i},vmnic0,1000\nesx{i},vmnic1,25000\n" for i in (1, 2, 3)))
        self.file("x/RVTools_tabvMemory.csv", "VM,Consumed,Host\na,256,esx1\n")
        self.file("x/RVTools_tabvDatastore.csv", 'Name,Capacity MiB,# Hosts,Hosts\nfast,1,2,"esx1, esx3"\n'
                                                 'all,1,3,"esx1, esx2, esx3"\n')
        self.file("x/budget.csv", "Quarter,Cost\nQ1,5\n")
        scenario = self.imported("x")
        self.assertEqual({link["rate"] for link in scenario["topology"]["links"]}, {"25Gbit/s"})
        self.assertEqual(scenario["vms"]["a"]["untouched"], "75%")
        self.assertIn("budget.csv", self.skipped())
        self.assertEqual([one["to"] for one in self.json_of("run s.yaml --no-report")["migrations"]], ["esx3"])

    def test_a_list_of_flows_is_no_latency_matrix(self):
        write_workbook(self.folder / "i.xlsx", {
            "Servers": [["VM", "Host", "RAM (GB)"], ["shop", "h1", 4], ["mail", "h2", 4]],
            "Flows": [["Source", "Target", "Port"], ["shop", "mail", 443], ["shop", "shop", 443],
                      ["mail", "mail", 22]]})
        self.assertEqual(set(self.imported("i.xlsx")["vms"]), {"shop", "mail"})
        self.assertIn("Flows", self.notes)

    def test_a_guest_in_two_files_is_one_guest(self):
        self.file("a.csv", "VM,Host,RAM (GB),VM UUID\nweb,h1,4,42-1\ndb,h2,1,42-2\n")
        self.file("b.csv", "VM,Host,RAM (GB),VM UUID\nweb,h2,4,42-1\n")
        self.assertEqual(set(self.imported("a.csv b.csv")["vms"]), {"web", "db"})


if __name__ == "__main__":
    unittest.main()
