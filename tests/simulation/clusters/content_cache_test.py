"""Disk copies and replication through the content cache. The checkers compare every disk block."""
import unittest
from typing import Any

from harness import Run, ScenarioTest, at, outage, star, vm

DATA = 4 << 20


def guest(host: str, image: str = "debian") -> Any:
    return vm(host, disks={"vda": {"size": "8MiB", "filled": "50%", "image": image, "writes": 1, "write_size": "4KiB"}})


def move(seconds: float, name: str) -> Any:
    return at(seconds, migrate={"vm": name, "to": "c", "copy_disks": True})


def hit_ratios(run: Run) -> list[float]:
    return [round(use["hit_bytes"] / DATA, 1) for use in run.events("cache.used")]


class ContentCache(ScenarioTest):
    defaults = {"agent": {"cache": {"size": "32MiB"}},
                "vms": {"one": guest("a"), "two": guest("b"), "three": guest("a"), "other": guest("a", "fedora")}}

    def test_a_copy_fills_the_cache_for_the_same_image_until_it_is_cleared(self) -> None:
        run = self.play(events=[move(10, "one"), move(20, "two"), move(25, "other"), at(30, clear_cache="c"),
                                move(31, "three")], faults=[outage(15, "kill", "c", 1)])
        self.assertEqual(hit_ratios(run), [0, 1, 0, 0])
        first, second = (one["bytes_wire"] for one in run.result["migrations"][:2])
        self.assertLess(second, first - 0.9 * DATA)

    def test_replication_fills_and_uses_the_cache_and_survives_damage(self) -> None:
        run = self.play(events=[at(10, replicate={"vm": "one", "to": "c"}), at(20, replicate={"vm": "two", "to": "c"}),
                                at(25, drill="two"), move(26, "three")],
                        faults=[at(18, storage={"host": "c", "corrupt_cache": True})],
                        expect=["drills.passed == 1", "cache.damaged_bytes > 0"])
        self.assertEqual(hit_ratios(run), [0, 0.9, 1])
        self.assertLess(run.events("replication.point", vm="two")[0]["bytes"], DATA / 8)

    def test_a_power_loss_costs_only_hits(self) -> None:
        run = self.play(events=[at(10, warm_cache={"host": "c", "image": "debian"}), move(20, "one"), move(25, "two")],
                        faults=[outage(12, "power", "c", 1)])
        self.assertEqual((len(run.moves), hit_ratios(run)[1]), (2, 1))

    def test_trust_domains_do_not_share_blocks(self) -> None:
        run = self.play(topology=star("abcd"), cluster={"domains": {f"of-{host}": [host] for host in "abcd"}},
                        events=[at(10, warm_cache={"host": "c", "image": "debian", "sender": "a"}),
                                move(12, "one"), move(15, "two")])
        self.assertEqual(hit_ratios(run), [1, 0])


if __name__ == "__main__":
    unittest.main()
