"""Fleet fidelity: the same decisions as with every byte, at sizes where that is unaffordable."""
import unittest

from harness import ROOT, Run, ScenarioTest, at, outage, star, vm

BUSY = {"pattern": "zipf", "rate": "2MB/s", "working_set": "16MiB"}


def move(**options):
    return [at(3, migrate={"vm": "db", "to": "b", **options})]


class Fleet(ScenarioTest):
    defaults = {"fidelity": "fleet", "mode": None, "vms": {"db": vm("a", "48MiB", dirty=BUSY)}, "events": move()}

    def test_each_kind_of_migration_agrees_with_flow(self):
        vms = {"db": vm("a", "48MiB", dirty=BUSY, disks={"vda": {"size": "32MiB", "writes": 5}})}
        topology = star("ab", "50Mbit/s")
        for link in topology["links"]:
            link["queue"] = "512KiB"  # the default holds four packets here, and chance timeouts would dominate
        for options in {}, {"carry": True}, {"post_copy": True}:
            with self.subTest(options):
                flow, fleet = (self.play(fidelity=fidelity, vms=vms, topology=topology,
                                         events=move(copy_disks=True, **options)).result["migrations"][0]
                               for fidelity in ("flow", "fleet"))
                self.assertEqual(fleet["movement"], flow["movement"])
                for figure in "total_time_s", "bytes_wire":
                    self.assertAlmostEqual(fleet[figure] / flow[figure], 1, delta=0.1)

    def test_disk_lookups_agree_with_flow(self):
        index = at(1, index={"vm": "db", "to": "b"})
        for shared, events in ((True, [index, *move()]), (False, move(copy_disks=True))):
            disk = {"size": "48MiB", "filled": "100%", "shared": shared}
            vms = {"db": vm("a", "48MiB", aged="nginx", disks={"vda": disk})}
            flow, fleet = (self.play(fidelity=fidelity, vms=vms, events=events, cluster=None).result["migrations"][0]
                           for fidelity in ("flow", "fleet"))
            # Without a stored index, the real lookups begin only when a sample was found.
            self.assertAlmostEqual(fleet["classes"]["disk"]["bytes_in"], flow["classes"]["disk"]["bytes_in"],
                                   delta=(2 if shared else 8) << 20)
            self.assertAlmostEqual(fleet["bytes_wire"] / flow["bytes_wire"], 1, delta=0.2)

    def test_without_an_index_a_shared_disk_is_not_looked_up(self):
        vms = {"db": vm("a", "48MiB", aged="nginx", disks={"vda": {"size": "1TiB", "filled": "50%", "shared": True}})}
        self.assertEqual(self.play(vms=vms).result["migrations"][0]["classes"]["disk"]["bytes_in"], 0)

    def test_a_fast_link_agrees_with_flow(self):
        world = {"topology": star("ab", "25Gbit/s", a={"cores": 32}, b={"cores": 32}), "cluster": None,
                 "vms": {"db": vm("a", "256MiB")}}
        flow, fleet = (self.play(fidelity=fidelity, **world).result["migrations"][0] for fidelity in ("flow", "fleet"))
        self.assertAlmostEqual(fleet["total_time_s"] / flow["total_time_s"], 1, delta=0.1)

    def test_a_large_scenario_gets_it_and_reports_true_rates(self):
        large = {"memory": "64GiB", "cores": 32}
        run = self.play(fidelity=None, topology=star("ab", "25Gbit/s", a=large, b=large), vms={"db": vm("a", "16GiB")})
        self.assertEqual(run.result["fidelity"], "fleet")
        self.assertIn("fleet", run.errors)
        self.assertTrue(run.result["not_verified"])
        self.assertAlmostEqual(run.result["migrations"][0]["goodput_bps"], 23e9, delta=2e9)
        self.assertEqual(run.events("amst.stream_lost"), [])

    def test_a_small_scenario_verifies_everything(self):
        run = self.play(fidelity=None, vms={"db": vm("a")})
        self.assertEqual((run.result["fidelity"], run.result.get("not_verified"), run.errors), ("packet", None, ""))

    def test_one_page_in_selects_it_whatever_its_value(self):
        expected = self.play().log
        for factor in 2, 4096:
            self.assertEqual(self.play(fidelity="flow", one_page_in=factor).log, expected)

    def test_a_cut_delays_a_migration_and_a_killed_destination_rolls_it_back(self):
        run = self.play(faults=[at(3.4, cut={"link": "to-b", "for": "5s"})])
        self.assertEqual(run.copies("db"), {"b": "running"})
        self.assertGreater(run.result["migrations"][0]["total_time_s"], 5)
        run = self.play(faults=[outage(3.4, "kill", "b", 2)], expect=["migrations.completed == 0"])
        self.assertEqual(run.copies("db"), {"a": "running"})

    def test_few_hosts_of_a_large_cluster_watch_a_plan_and_one_resumes_it(self):
        hosts = [f"h{number:02}" for number in range(20)]
        run = self.play(topology=star(hosts, h18={"rack": "r"}, h19={"rack": "r"}),
                        vms={"db": vm("h19", "128MiB", count=4)},
                        events=[at(10, evacuate={"rack": "r", "at_once": 1}, via="h00")],
                        faults=[outage(15, "kill", "h00", 60)])
        self.assertEqual((len(run.moves), len(run.events("plans.goes_on"))), (4, 1))
        self.assertLessEqual(len({seen["source"] for seen in run.events("cluster.host_seen")}), 7)

    def test_random_faults_violate_no_invariant(self):
        for seed in range(1, 9):
            run = Run(ROOT / "scenarios/chaos/cluster.yaml", "--set", "fidelity=fleet", "--seed", str(seed))
            self.assertEqual(run.status, 0, (seed, run.errors, run.result.get("violations")))


if __name__ == "__main__":
    unittest.main()
