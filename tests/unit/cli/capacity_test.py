"""dwcp capacity: its verdicts against exhaustive search, its times against simulations, and its exit status."""

import itertools
import random
import unittest

from import_case import ImportCase
from program_case import PASSED, THRESHOLD, USAGE

HEADER = "VM,Host,Cluster,Rack,Memory (GiB),Host memory (GiB)\n"


def can_place(leaving, hosts):
    """By trying every sequence of migrations, also of VMs that make room. A host is its free memory and its VMs."""
    if sum(leaving) > sum(free for free, _ in hosts):
        return False

    def without(sizes, index):
        return sizes[:index] + sizes[index + 1:]

    def arrivals(size, others):
        for i, (free, sizes) in enumerate(others):
            if free >= size:
                yield (*without(others, i), (free - size, tuple(sorted((*sizes, size)))))

    waiting, seen = [(tuple(sorted(leaving)), tuple(hosts))], set()
    while waiting:
        leaving, hosts = waiting.pop()
        if not leaving:
            return True
        if (state := (leaving, tuple(sorted(hosts)))) in seen:
            continue
        seen.add(state)
        for i, (free, sizes) in enumerate(hosts):
            for j, size in enumerate(sizes):
                waiting += [(leaving, (*others, (free + size, without(sizes, j))))
                            for others in arrivals(size, without(hosts, i))]
        for j, size in enumerate(leaving):
            waiting += [(without(leaving, j), others) for others in arrivals(size, hosts)]
    return False


class Capacity(ImportCase):
    def capacity(self, words, status=PASSED):
        return self.json_of(f"capacity {words} --no-report", status)

    def inventory(self, hosts):
        """`hosts` maps (cluster, rack, name) to its memory and the sizes of its VMs."""
        self.file("v.csv", HEADER + "".join(
            f"{name}-{i},{name},{cluster},{rack},{size},{memory}\n"
            for (cluster, rack, name), (memory, sizes) in hosts.items() for i, size in enumerate(sizes)))

    def test_verdicts_agree_with_exhaustive_search(self):
        for seed in range(1, 5):
            self.compare_verdicts(random.Random(seed))

    def compare_verdicts(self, draw):
        hosts = {}
        for cluster in range(150):
            for number in range(draw.randint(2, 4)):
                sizes = [draw.randint(1, 12) for _ in range(draw.randint(1, 4))]
                hosts[f"c{cluster}", f"c{cluster}r{number % 2}", f"c{cluster}h{number}"] = (
                    sum(sizes) + draw.randint(0, 30), sizes)
        self.inventory(hosts)
        found = self.capacity("v.csv --confirm 0", THRESHOLD)

        def can_lose(cluster, lost):
            members = {key: host for key, host in hosts.items() if key[0] == cluster}
            sizes = itertools.chain.from_iterable(sizes for key, (_, sizes) in members.items() if lost in key)
            return can_place(list(sizes), [(memory - sum(sizes), tuple(sorted(sizes)))
                                           for key, (memory, sizes) in members.items() if lost not in key])

        drains = found["hosts"] + found["racks"]
        self.assertEqual((len(found["hosts"]), len(found["racks"])), (len(hosts), 300))
        wrong = [one["name"] for one in drains if one["can_drain"] != can_lose(one["cluster"], one["name"])]
        self.assertEqual(wrong, [])
        self.assertEqual({one["can_drain"] for one in drains}, {True, False})

    def test_room_in_another_cluster_does_not_count(self):
        self.inventory({("west", "r1", "w1"): (8, [2, 2, 2]), ("west", "r1", "w2"): (8, [5]),
                        ("east", "r2", "e1"): (64, [4]), ("east", "r2", "e2"): (64, [4])})
        clusters = {one["name"]: one for one in self.capacity("v.csv --confirm 0", THRESHOLD)["clusters"]}
        self.assertEqual([clusters[name]["can_lose_host"] for name in ("east", "west")], [True, False])
        self.assertEqual(clusters["west"]["hosts_to_add"], 1)
        self.assertIsNone(clusters["west"]["patch_round_s"])
        self.assertTrue(self.capacity("v.csv --confirm 0 --scope everywhere")["passed"])

    def test_times_agree_with_their_simulations(self):
        self.inventory({("c", "r1", "h1"): (64, [2, 3, 4]), ("c", "r1", "h2"): (64, [6]),
                        ("c", "r2", "h3"): (64, [1, 1])})
        for rate in "1Gbps", "10Gbps":
            for host in self.capacity(f"v.csv --port-rate {rate}")["hosts"]:
                self.assertAlmostEqual(host["time_s"] / host["simulated_time_s"], 1, delta=0.2, msg=(rate, host))
                self.assertTrue(host["time_least_s"] <= host["simulated_time_s"] <= host["time_most_s"], host)

    def test_a_scenario_gives_the_same_answer_as_its_inventory(self):
        self.inventory({("c", "r1", "h1"): (16, [2, 3]), ("c", "r2", "h2"): (16, [6])})
        self.imported("v.csv")
        self.assertEqual(self.capacity("s.yaml --confirm 0")["hosts"], self.capacity("v.csv --confirm 0")["hosts"])
        self.assertEqual(self.dwcp("capacity s.yaml --port-rate 1Gbps")[0], USAGE)

    def test_a_deadline_and_racks_decide_the_exit_status(self):
        self.inventory({("c", "r1", "h1"): (8, [5]), ("c", "r1", "h2"): (8, [5]), ("c", "r2", "h3"): (8, [1])})
        hosts = self.capacity("v.csv --confirm 0 --host-cores 8", PASSED)["hosts"]
        self.capacity(f"v.csv --confirm 0 --deadline {max(one['time_s'] for one in hosts) / 2:.3f}s", THRESHOLD)
        self.capacity("v.csv --confirm 0 --racks", THRESHOLD)

    def test_names_stay_text_in_the_report(self):
        self.file("v.csv", HEADER + "a,h1,</script><b>,r,1,8\nb,h2,</script><b>,r,1,8\nc,h3,other,r,1,8\n")
        self.output("capacity v.csv --confirm 0", THRESHOLD)
        self.assertNotIn("</script><b>", self.text_of("capacity.html"))


if __name__ == "__main__":
    unittest.main()
