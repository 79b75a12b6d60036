"""Edge hosts behind NAT. The shop has the hosts s and t; k and l are sites of their own."""
import unittest

from harness import FENCED, ScenarioTest, at, outage, protected, star, vm

SHOP = {"edge": True, "site": "shop"}


def sites(core="a", rate="100Mbit/s", **link):
    topology = star(core + "klst", rate, k={"edge": True}, l={"edge": True}, s=SHOP, t=SHOP)
    return {**topology, "sites": ["shop"], "links": [one | link for one in topology["links"]]}


def move(seconds, to, **keys):
    return at(seconds, migrate={"vm": "pos", "to": to}, **keys)


class Edge(ScenarioTest):
    defaults = {"topology": sites(), "vms": {"pos": vm("s")}}

    def test_an_edge_host_orders_migrations_only_within_its_site(self):
        run = self.play(events=[move(5, "a", via="s"), move(10, "k", via="s"), move(15, "t", via="s")],
                        expect=["migrations.completed == 1"])
        self.assertEqual(run.moves, [("pos", "s", "t")])
        self.assertTrue(run.events("migration.refused", source="a/agent"))

    def test_an_edge_host_that_reports_a_core_guest_neither_stops_nor_hides_it(self):
        run = self.play(topology=sites("abc"), vms={"pos": protected("a")}, events=[move(60, "b", via="c")],
                        faults=[at(10, virsh={"do": "start", "vm": "pos", "host": "k"})], duration="65s", status=1)
        self.assertEqual({one["checker"] for one in run.result["violations"]}, {"one_owner"})  # the planted copy
        self.assertEqual(run.moves, [("pos", "a", "b")])
        self.assertEqual(run.copies("pos"), {"b": "running", "k": "running"})

    def test_a_permit_works_once(self):
        run = self.play(events=[move(5, "k"), move(10, "s"), move(15, "k", via="s")],
                        expect=["migrations.completed == 2"])
        self.assertEqual(run.copies("pos"), {"s": "running"})
        self.assertTrue(run.events("migration.refused", source="k/agent"))

    def test_a_revoked_host_stays_locked_out_of_its_site_while_the_core_is_down(self):
        run = self.play(events=[at(5, revoke="s"), move(20, "t", via="s")],
                        faults=[outage(10, "kill", "a", 20), outage(12, "crash", "t", 1)],
                        expect=["migrations.completed == 0", "edge.connected == 3"])
        self.assertEqual(run.copies("pos"), {"s": "running"})

    def test_plans_use_edge_hosts_only_when_they_are_named(self):
        run = self.play(topology=sites("ab"), vms={"pos": vm("s", count=3), "web": vm("a")},
                        events=[at(8, rebalance={}), at(15, evacuate={"host": "a"}),
                                at(25, evacuate={"host": "b", "to": ["k"]}), at(35, evacuate={"host": "k"})])
        self.assertEqual(run.moves[:2], [("web", "a", "b"), ("web", "b", "k")])
        self.assertIn(run.moves[2:], ([("web", "k", "a")], [("web", "k", "b")]))

    def test_silence_neither_fences_an_edge_host_nor_starts_its_guest(self):
        run = self.play(topology=sites("abc"), agent=FENCED, vms={"pos": protected("a")},
                        events=[move(8, "k"), at(10, unprotect="pos"), move(12, "l")],
                        faults=[at(20, cut={"link": "to-l", "for": "90s"})], expect=["migrations.completed == 1"])
        self.assertEqual(run.moves, [("pos", "a", "l")])
        self.assertEqual(run.copies("pos"), {"l": "running"})

    def test_the_relay_keeps_its_rate(self):
        run = self.play(agent={"edge": {"relay_rate": "1Mbit/s"}}, vms={"pos": vm("s", "8MiB")}, events=[move(5, "k")])
        metrics = run.result["metrics"]
        burst = 4096 + 2500  # one piece, and 20 ms
        rate = 8 * (metrics["edge.relayed_bytes"] - burst) / run.result["migrations"][0]["total_time_s"]
        self.assertTrue(0.7e6 < rate <= 1e6, rate)

    def test_thin_links_lose_no_stream(self):
        topology = {**sites(rate="1Mbit/s", delay="40ms", queue="256KiB"), "mtu": "1500B"}
        topology["links"][0]["rate"] = "1Gbit/s"
        events = [{"migrate": {"vm": "pos", "to": to, "policy": {"downtime": "3s"}}, "name": to, **when}
                  for to, when in (("k", {"at": "8s"}), ("l", {"after": "k"}), ("a", {"after": "l"}))]
        run = self.play(fidelity="packet", mode=None, topology=topology, vms={"pos": vm("a", "8MiB")}, events=events,
                        expect=["migrations.completed == 3", "amst.bytes_resent == 0"])
        self.assertEqual(run.events("edge.uplink_lost") + run.events("amst.stream_lost"), [])

    def test_an_idle_host_keeps_its_nat_mappings_with_little_traffic(self):
        run = self.play(topology=sites("ab"), events=[at(400, status={})], expect=["edge.bytes_per_day <= 10000000"])
        self.assertEqual(run.events("edge.uplink_lost"), [])
        self.assertEqual(len(run.events("edge.uplink_connected")), 8)

    def test_a_host_joins_its_site_later(self):
        run = self.play(events=[at(5, join="t"), move(15, "t", via="s")], expect=["edge.relayed_bytes == 0"])
        self.assertEqual(run.moves, [("pos", "s", "t")])

    def test_renewed_certificates_keep_role_and_site(self):
        run = self.play(cluster={"certificate_lifetime": "2min"},
                        events=[move(150, "t", via="s"), move(155, "a", via="t"), move(160, "k")],
                        expect=["migrations.completed == 2"])
        self.assertEqual(run.moves, [("pos", "s", "t"), ("pos", "t", "k")])

    def test_a_ca_rotation_waits_for_an_offline_host(self):
        run = self.play(events=[at(8, rotate_ca="a"), move(70, "k")], faults=[outage(5, "kill", "k", 20)],
                        expect=["edge.connected == 4"])
        self.assertEqual(run.moves, [("pos", "s", "k")])
        self.assertEqual(len(run.events("security.renewed", source="k/agent")), 3)  # trust, reissue, retire

    def test_edge_hosts_need_a_cluster(self):
        self.assertIn("'k'", self.play(status=104, cluster=None, events=[move(5, "t")]).errors)


if __name__ == "__main__":
    unittest.main()
