"""dwcp scenario import: what each source becomes, and that the result runs."""

import json
import re
import time
import unittest

from import_case import HEADER, ROOT, ImportCase
from program_case import PASSED, USAGE
from workbook import write_workbook


class Import(ImportCase):
    def test_rvtools(self):
        scenario = self.imported("vInfo.csv vHost.csv --evacuate prod --local-disks")
        self.assertEqual({name: (vm["host"][:4], vm["memory"], vm["vcpus"]) for name, vm in scenario["vms"].items()},
                         {"web 1": ("esx1", "4GiB", 2), "büro": ("esx2", "16GiB", 8), "mail": ("esx3", "512MiB", 1)})
        self.assertEqual(scenario["vms"]["web 1"]["disks"], {"vda": {"size": "40GiB", "filled": "25%"}})
        self.assertEqual(scenario["topology"]["hosts"]["esx4.example.org"],
                         {"site": "London", "rack": "DR", "pool": "London/DR", "memory": "128GiB", "cores": 16})
        self.assertEqual(scenario["events"][0]["evacuate"], {"rack": "Paris/Prod", "at_once": 4, "copy_disks": True})
        self.assertEqual(scenario["fidelity"], "fleet")
        self.assertRegex(self.notes, "(?s)old.*golden")
        self.assertEqual(len(self.imported("vInfo.csv --powered-off")["vms"]), 4)
        self.file("racks.csv", "Host,Rack\nESX1.example.org,A7\n")
        self.assertEqual(self.imported("vInfo.csv racks.csv")["topology"]["hosts"]["esx1.example.org"]["rack"], "A7")

    def test_files_as_spreadsheets_save_them(self):
        text, expected = self.text_of("vInfo.csv"), self.imported("vInfo.csv")["vms"]
        for data in (("sep=;\nMy VMs;;\n\n" + text.replace(",", ";").replace("16384", "16.384")).encode("cp1252"),
                     text.replace(",", "\t").replace("\n", "\r\n").encode("utf-16"),
                     (text.replace("16384", '"16,384"').replace("shop,", 'a ""b""\n')
                      + ",,,\nTotal,,,15,25088\n").encode("utf-8-sig"),
                     text.replace("16384", "16 GB").encode()):
            (self.folder / "v.csv").write_bytes(data)
            self.assertEqual(self.imported("v.csv")["vms"], expected)

    def test_ambiguity_is_named_and_can_be_resolved(self):
        text = "Server;Box;RAM\nweb;a;1,500\n"
        words = "--column name=Server --column host=box"
        self.rejects(text, "Server, Box, RAM", "--column")
        self.rejects(text, "line 2", "memory=RAM:GiB", words=words)
        words += " --column memory=RAM:GB"
        self.rejects(text, "line 2", "1,500", "--decimal", words=words)
        self.assertEqual(self.imported(f"bad {words} --decimal comma")["vms"]["web"]["memory"], "1536MiB")
        self.rejects("VM,Host,Rack,RAM MB\nweb,a,a,4\n", "host=a, rack=a", words="--evacuate a")

    def test_bad_input(self):
        for row, cause in (("web,a,lots", "lots"), ("web,a,-4", "-4"), ("web,,4", "no host"),
                           ("web,a,4,096", "4 cells"), ('"web,a,4', "quot")):
            self.rejects(HEADER + row, "line 2", cause)
        self.rejects(HEADER + "web,a,4", "rack=Row", words="--column rack=Row")
        self.rejects(HEADER + "web,a,4\n" * 10001, "10000")
        self.rejects(HEADER + "web,esx1,4\ndb,esx1.example.org,4", "esx1.example.org")
        self.rejects(HEADER + "web,a,4", "--port-rate", words="--port-rate 0G")
        self.rejects("PK\x03\x04", "CSV")
        self.rejects("<domain>\n<name></domain>", "line 2")
        self.rejects(HEADER + "web,a,4", "host 'a'", "London", words="latency.csv")
        self.rejects(HEADER + "web,a,4", "--force", words="--out vHost.csv")

    def test_names_stay_text(self):
        names = ["NULL", "007", "*a", "a: {b} #c", "<<", "true"]
        self.file("v.csv", HEADER + "".join(f"{name},1,4\n" for name in names) + "twin,1,4\ntwin,2,4\n")
        self.assertCountEqual(self.imported("v.csv")["vms"], names + ["twin@1", "twin@2"])
        self.assertEqual([vm["count"] for vm in self.imported("v.csv --group")["vms"].values()], [7, 1])

    def test_patterns_match_only_their_rack(self):
        racks = {"h1": "a", "h10": "b", "h11": "b", "h20": "a", "h21": "a", "t1": "b", "t2": "b"}
        self.file("v.csv", "VM,Host,Rack,RAM MB\n" + "".join(f"v{h},{h},{rack},4\n" for h, rack in racks.items()))
        self.assertIn("h2* tor-a", self.links("v.csv --uplink-rate 40G"))
        self.assertEqual(self.summary["links"], len(racks) + 2)

    def test_libvirt(self):
        self.file("dumps/kvm1/db.xml", self.text_of("domain.xml"))
        self.file("two.xml", "<domain><name>a</name><memory unit='MB'>4096</memory></domain>"
                             "<domain><name>b</name><memory>2048</memory></domain>")
        vms = self.imported("dumps kvm2=two.xml")["vms"]
        self.assertEqual({name: (vm["host"], vm["memory"]) for name, vm in vms.items()},
                         {"db": ("kvm1", "4GiB"), "a": ("kvm2", "4000000KiB"), "b": ("kvm2", "2MiB")})
        self.assertEqual(vms["db"]["vcpus"], 4)
        self.assertEqual(len(self.imported("domain.xml")["topology"]["hosts"]), 2)
        self.rejects(self.text_of("domain.xml"), "UUID", words="dumps")

    def test_graphml(self):
        links = self.links("backbone.graphml vInfo.csv")
        self.assertEqual(links["sw-Paris sw-Zürich"], ("2500Mbit/s", "4500us"))
        self.assertEqual(links["sw-London sw-Paris"], ("10Gbit/s", "1717us"))  # 343.5 km
        self.assertIn("esx3.example.org sw-London", links)
        edge = '<edge source="{}" target="{}"><data key="bandwidth">{}</data></edge>'.format
        graph = ('<graphml><graph edgedefault="directed"><node id="a"/><node id="b"/>'
                 f'{edge("a", "b", 50)}{edge("b", "a", 20)}</graph></graphml>')
        self.rejects(graph, "--rate-unit")
        self.assertEqual(self.links("bad --rate-unit Mbps --wan-delay 3ms")["sw-a sw-b"], ("20Mbit/s", "3ms"))
        self.assertEqual(self.summary["links"], 3)

    def test_latencies(self):
        expected = self.links("latency.csv")
        self.assertEqual(expected["sw-London sw-Paris"][1], "4250us")
        self.assertEqual(self.links("latency.csv --one-way")["sw-London sw-Paris"][1], "8500us")
        for text in (";Paris;London;New York\nParis;-;8,5;90\nLondon;;-;70 ms\nNew York\n",
                     'Paris London "New York"\nParis 0 8 90\nLondon 9 0 70\n',
                     "from,to,rtt (us)\nParis,London,8500\nParis,New York,90000\nNew York,London,70000\n"):
            self.file("m.csv", text)
            self.assertEqual(self.links("m.csv"), expected)
        self.file("m.csv", self.text_of("latency.csv") + "Average,33,26,53\n")
        self.assertEqual(self.links("m.csv"), expected)
        self.rejects("0,8,90\n8,0,70\n90,70,0\n", "names")
        self.rejects(",a,b\n,us,us\na,0,5\nb,5,0\n", "line 2", "--latency-unit")

    def test_sites_form_a_mesh_or_a_star(self):
        for sites, wan_links in ((4, 6), (40, 40)):
            self.file("v.csv", "VM,Host,Site,RAM MB\n" + "".join(f"v{i},h{i},s{i},4\n" for i in range(sites)))
            self.assertEqual(self.json_of("scenario import v.csv")["links"], sites + wan_links)

    def test_a_live_cluster(self):
        cluster = self.start("try --hosts 2 --guests 1 --memory 1MiB --json --no-page")
        socket = json.loads(cluster.stdout.readline())["hosts"][0]["socket"]
        for _ in range(600):
            status, output, _ = self.dwcp(f"scenario import --cluster --socket {socket} --json")
            if status == PASSED and json.loads(output)["vms"] == 2:
                break
            time.sleep(0.1)
        vms = self.imported(f"--cluster --socket {socket}")["vms"]
        size = "2304KiB"  # with the firmware and video memory that the hypervisor reports
        self.assertEqual(sorted((vm["host"], vm["memory"]) for vm in vms.values()),
                         [("host-a", size), ("host-b", size)])
        self.assertNotIn("*content", self.text_of("s.yaml"), "each guest was sampled")
        self.imported(f"--cluster --no-sample --socket {socket}")
        self.assertEqual(self.text_of("s.yaml").count("*content"), 2)
        cluster.terminate()
        self.end_of(cluster)

    def test_a_directory_may_hold_unrelated_files_and_the_same_table_twice(self):
        rows = [["VM", "Host", "Memory (MiB)"], ["web", "h1", "4"], ["web", "h1", "4"], ["db", "h2", "8"]]
        self.file("export/vInfo.csv", "".join(",".join(row) + "\n" for row in rows))
        self.file("export/job.json", '{"exported": "nightly"}')
        write_workbook(self.folder / "export/all.xlsx", {"vInfo": rows})
        self.assertEqual(len(self.imported("export")["vms"]), 3)
        self.assertIn("job.json", self.notes)
        for words in "export --strict", "export/vInfo.csv export/job.json":
            self.assertEqual(self.dwcp(f"scenario import {words}")[0], USAGE)

    def test_an_imported_scenario_still_runs_after_show_has_expanded_its_anchors(self):
        self.file("small.csv", HEADER + "web-1,kvm1,4\nweb-2,kvm2,4\n")
        self.assertIn("range", self.imported("small.csv"))
        self.file("shown.yaml", self.output("scenario show s.yaml"))
        status, output, diagnostics = self.dwcp("run shown.yaml --range --no-report --quiet --json")
        self.assertEqual(status, PASSED, diagnostics)
        self.assertEqual(json.loads(output)["metrics"]["migrations.completed"], 1)

    def test_the_tutorial_is_valid_at_full_size_and_runs_small(self):
        commands = re.findall(r"^\./dwcp (.*)$", (ROOT / "docs/tutorial-import.md").read_text(), re.MULTILINE)
        path = "scenarios/common/inventory.csv"
        header, *rows = self.file(path, (ROOT / path).read_text()).read_text().splitlines()
        self.assertEqual(self.json_of(commands[0])["vms"], sum("poweredOn" in row for row in rows))
        self.output(commands[1])
        self.file(path, header + "\n" + "".join(f"v{i},poweredOn,1,1 MiB,h{i},r{i // 2 + 1},1,2\n" for i in range(3)))
        self.output(commands[0] + " --force --dirty-rate 100kB/s")
        self.assertEqual(self.json_of(commands[2] + " --quiet")["metrics"]["migrations.completed"], 2)
        self.assertTrue((self.folder / "results/imported/fleet/latest/report.html").is_file())
        self.assertTrue(self.json_of(commands[3])["changes"])


if __name__ == "__main__":
    unittest.main()
