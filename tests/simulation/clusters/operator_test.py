"""What an operator, libvirtd and the guest itself do during an ordinary migration."""
import unittest

from harness import ScenarioTest, at, star, vm

RANDOM = {"zero": "0%", "repetitive": "0%", "low_entropy": "0%", "random": "100%"}


def virsh(seconds, command, **keys):
    return at(seconds, virsh={"do": command, "vm": "g", **keys})


class DuringMigration(ScenarioTest):
    """The migration lasts from 5 s to about 12 s. The checker `operator_state` judges run state and definition."""
    defaults = {"topology": star("abc", "20Mbit/s"), "vms": {"g": vm("a", "16MiB", content=RANDOM)},
                "events": [at(5, migrate={"vm": "g", "to": "b"})]}

    def starts(self, run):
        return [(change["host"], round(change["time_ns"] / 1e9))
                for change in run.events("guest.changed", vm="g", state="running")]

    def test_a_paused_guest_arrives_paused_and_runs_when_resumed(self):
        for fault in (virsh(7, "suspend", **{"for": "53s"}), at(7, io_error={"vm": "g", "for": "53s"})):
            run = self.play(faults=[fault])
            self.assertEqual((run.moves, self.starts(run)), ([("g", "a", "b")], [("a", 0), ("b", 60)]))

    def test_a_resume_waits_for_the_rollback(self):
        run = self.play(faults=[virsh(6, "suspend"), virsh(7, "resume"), at(9, libvirt_restart="a")])
        self.assertEqual(self.starts(run), [("a", 0)], "the restart drops the waiting command")
        run = self.play(faults=[virsh(6, "suspend"), virsh(7, "resume"), at(9, libvirt_restart="b")])
        self.assertEqual((run.moves, self.starts(run)), ([], [("a", 0), ("a", 9)]))

    def test_an_edit_and_a_reboot_arrive(self):
        plain = self.play()
        run = self.play(faults=[virsh(7, "edit"), at(10, guest_reboot="g")])
        self.assertEqual((run.moves, run.events("scenario.virsh_failed")), ([("g", "a", "b")], []))
        sent = [one.events("migration.ended")[0]["bytes_wire"] for one in (plain, run)]
        self.assertGreater(sent[1], sent[0] + 100_000)

    def test_a_killed_incoming_qemu_is_noticed_before_the_guest_is_paused(self):
        for keys in ({}, {"stage": True, "switchover_in": "30s"}):
            run = self.play(events=[at(5, migrate={"vm": "g", "to": "b", **keys})],
                            faults=[at(7, qemu_crash={"vm": "g", "incoming": True})])
            first = run.events("migration.ended")[0]
            self.assertEqual((first["completed"], first["downtime_ns"], round(first["time_ns"] / 1e9)), (False, 0, 7))


if __name__ == "__main__":
    unittest.main()
