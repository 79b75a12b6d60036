"""A live cluster, driven from Python: against `dwcp try`."""

from __future__ import annotations

import asyncio
import importlib.util
import os
import pickle
import shutil
import signal
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

import dwcp
from support import SMALL, needs, wait_until
from trial import Cable, TrialCase

DETACHED = """
import dwcp, sys
migration = dwcp.connect(socket=sys.argv[1]).migrate(sys.argv[2], to=sys.argv[3])
print(migration.id, flush=True)
{follow}
"""


class Live(TrialCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="dwcp-test-"))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)

    def test_a_guest_moves_and_has_a_result_as_simulated_ones(self) -> None:
        cluster = self.cluster()
        guest, to = self.guest(cluster)
        migration = cluster.migrate(guest, to=to)
        steps = list(migration)
        self.assertEqual((steps[-1].state, steps[-1].outcome), ("ended", "completed"))
        self.assertEqual(self.host_of(cluster, guest), to)
        result = migration.result
        self.assertIsInstance(result, dwcp.Result)
        self.assertIs(result.check(), result)
        self.assertGreater(result.metric("migration.total_time_s"), 0)
        self.assertEqual(result.event_list[0]["event"], "migration.started")
        self.assertEqual(pickle.loads(pickle.dumps(result)).data, result.data)
        with self.subTest("it is kept"):
            kept = migration.wait(out=self.folder)
            loaded = dwcp.load(self.folder)
            assert isinstance(loaded, dwcp.Results)
            self.assertEqual(loaded[0].data, kept.data)
        with self.subTest("it compares with a simulated one"):
            compared = dwcp.compare(result, dwcp.simulate(SMALL))
            self.assertIn("migration.total_time_s", [m["metric"] for m in compared.data["groups"][0]["metrics"]])
        if importlib.util.find_spec("pandas"):
            with self.subTest("frames"):
                self.look_at_frames(cluster, guest, to)
        if importlib.util.find_spec("matplotlib"):
            with self.subTest("pictures"):
                axes = result.plot().axes[0]
                self.assertEqual(axes.get_xlabel(), "time (s)")
                self.assertIn(f"{guest} is paused", axes.get_legend_handles_labels()[1])
                self.assertEqual(migration.plot().axes[0].get_title(loc="left"), f"{guest}: ended")

    def look_at_frames(self, cluster: dwcp.Cluster, guest: str, to: str) -> None:
        self.assertEqual(sorted(cluster.hosts["name"]), sorted(host["name"] for host in self.where["hosts"]))
        self.assertEqual(cluster.guests.set_index("name").loc[guest, "host"], to)
        newest = cluster.migrations.iloc[0]
        self.assertEqual((newest["guest"], newest["outcome"]), (guest, "completed"))
        self.assertLessEqual(newest["began_at"], newest["ended_at"])
        self.assertGreater(newest["total_time_s"], 0)
        self.assertEqual(set(cluster.paths["from"]) - set(cluster.hosts["name"]), set())
        self.assertIn("<table>", cluster._repr_html_())

    def test_a_host_is_emptied_and_takes_guests_again(self) -> None:
        cluster = self.cluster()
        host = cluster.snapshot()["guests"][0]["host"]
        plan = cluster.evacuate(host, dry_run=True)
        self.assertEqual(plan.state, "planned")
        with self.assertRaisesRegex(dwcp.Error, "run\\(\\) starts it"):
            plan.wait()
        moves = [step for step in plan.run() if step.state == "completed"]
        self.assertEqual(len(moves), len(plan.data["moves"]))
        self.assertEqual(len(plan.result.data["migrations"]), len(moves))
        self.assertEqual(plan.result.passed, not plan.data["stay"])
        now = cluster.snapshot()
        left = {guest["name"] for guest in now["guests"] if guest["host"] == host}
        self.assertEqual(left, {one["guest"] for one in plan.data["stay"]})
        self.assertFalse(next(one for one in now["hosts"] if one["name"] == host)["takes_guests"])
        cluster.release(host)
        self.assertTrue(next(one for one in cluster.snapshot()["hosts"] if one["name"] == host)["takes_guests"])

    def test_plans_keep_rules_that_are_set_and_taken_back(self) -> None:
        cluster = self.cluster()

        def rules() -> dict[int, str]:
            return {one["id"]: one["rule"] for one in cluster._ask("GET", "/v1/rules")["rules"]}

        first, second = [one["name"] for one in cluster.snapshot()["guests"] if one["state"] == "running"][:2]
        number = cluster.add_rule(f"apart {first}  {second}")
        self.addCleanup(lambda: number in rules() and cluster.remove_rule(number))
        self.assertEqual(rules()[number], f"apart {first} {second}")
        with self.assertRaisesRegex(dwcp.Error, "'over racks'"):
            cluster.add_rule("spread a b")
        cluster.rebalance().wait()
        where = {one["name"]: one["host"] for one in cluster.snapshot()["guests"]}
        self.assertNotEqual(where[first], where[second])
        packed = cluster.rebalance(consolidate=True, dry_run=True)
        self.assertTrue(packed.data["consolidate"])
        self.assertFalse(set(packed.idle_hosts) & {move["to"] for move in packed.data["moves"]})
        plan = cluster.evacuate(where[first], dry_run=True)
        self.assertNotIn(where[second], [move["to"] for move in plan.data["moves"] if move["guest"] == first])
        cluster.remove_rule(number)
        self.assertNotIn(number, rules())

    def test_asyncio(self) -> None:
        async def drive() -> None:
            cluster = await dwcp.connect_async(socket=self.where["hosts"][1]["socket"])
            now = await cluster.snapshot_async()
            guest = next(one for one in now["guests"] if one["state"] == "running" and not one["migration"])
            turns = 0

            async def others() -> None:
                nonlocal turns
                while True:
                    turns += 1
                    await asyncio.sleep(0.01)

            beside = asyncio.create_task(others())
            migration = await cluster.migrate_async(guest["name"])
            to = migration.data["to"]
            told = [step async for step in migration]
            self.assertEqual(told[-1].outcome, "completed")
            self.assertTrue((await migration).passed)
            plan = await cluster.evacuate_async(to, dry_run=True)
            self.assertEqual(len((await plan.run_async()).data["migrations"]), len(plan.data["moves"]))
            await cluster.release_async(to)
            beside.cancel()
            self.assertGreater(turns, 5)

        asyncio.run(drive())

    def test_over_the_network_with_a_certificate(self) -> None:
        cluster = dwcp.connect(self.where["hosts"][2]["endpoint"], **self.where["admin"])
        self.addCleanup(cluster.close)
        self.assertEqual(cluster.role, "admin")
        self.assertEqual(len(cluster.snapshot()["hosts"]), 3)
        self.assertRegex(repr(cluster), "as admin")

    def test_a_certificate_of_others_is_refused_by_name(self) -> None:
        program = dwcp.find_program()
        pki = self.folder / "pki"
        for command in (["init", "--cluster", "try"], ["issue", "--role", "operator", "eve"]):
            subprocess.run([program, "pki", *command, "--folder", pki], check=True, stdout=subprocess.DEVNULL)
        with self.assertRaisesRegex(dwcp.Unreachable, "trusted CA"):
            dwcp.connect(self.where["hosts"][0]["endpoint"], certificate=pki / "eve")
        with self.assertRaisesRegex(dwcp.Unreachable, "refuses our certificate"):
            dwcp.connect(self.where["hosts"][0]["endpoint"], certificate=pki / "eve", authorities=self.where["admin"]["authorities"])

    def test_refusals_are_the_agents_words(self) -> None:
        cluster = self.cluster()
        with self.assertRaisesRegex(dwcp.NotFound, "no-such-guest") as raised:
            cluster.migrate("no-such-guest", to="host-b")
        self.assertEqual(raised.exception.status, 404)
        again = pickle.loads(pickle.dumps(raised.exception))
        self.assertEqual((str(again), again.status), (str(raised.exception), 404))
        with self.assertRaises(dwcp.NotFound):
            cluster.migration("host-a.0.1")
        with self.assertRaisesRegex(dwcp.Unreachable, "no agent answers at .*'dwcp agent --config FILE'"):
            dwcp.connect(socket=self.folder / "nobody.sock")

    def test_an_interrupt_detaches_and_another_program_follows(self) -> None:
        for follow, number, status in (
            ("migration.wait()", signal.SIGINT, -signal.SIGINT),
            ("for step in migration: pass", signal.SIGKILL, -signal.SIGKILL),
            ("import asyncio; asyncio.run(migration.wait_async())", signal.SIGINT, -signal.SIGINT),
        ):
            with self.subTest(follow):
                cluster = self.cluster()
                guest, to = self.guest(cluster, large=True)
                program = subprocess.Popen(
                    [os.environ.get("DWCP_PYTHON", "/usr/bin/python3"), "-c", DETACHED.format(follow=follow),
                     self.where["hosts"][0]["socket"], guest, to],
                    stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                )  # fmt: skip
                assert program.stdout is not None
                name = program.stdout.readline().strip()
                program.send_signal(number)
                said = program.communicate(timeout=60)[1]
                self.assertEqual(program.returncode, status, said)
                self.goes_on(cluster.migration(name))

    def goes_on(self, migration: dwcp.Migration) -> None:
        """Until this calls it off, or it has arrived."""
        sent = migration.progress.bytes_sent
        for step in migration:
            self.assertFalse(migration.data["cancel_asked"])
            if step.bytes_sent > sent or step.outcome == "completed":
                break
        else:
            self.fail(f"{migration} did not go on")
        try:
            migration.cancel()
        except dwcp.Conflict:  # it has arrived
            pass
        self.assertIn(migration.wait().verdict, ("aborted", "passed"))

    @needs("ipykernel", "jupyter_client")
    def test_a_notebooks_stop_button_detaches(self) -> None:
        from jupyter_client.manager import start_new_kernel

        cluster = self.cluster()
        guest, to = self.guest(cluster, large=True)
        manager, client = start_new_kernel(env={**os.environ, "PYDEVD_DISABLE_FILE_VALIDATION": "1"})
        self.addCleanup(manager.shutdown_kernel, now=True)
        self.addCleanup(client.stop_channels)
        asked = client.execute(
            f"import dwcp\nmigration = dwcp.connect(socket={self.where['hosts'][0]['socket']!r}).migrate({guest!r}, to={to!r})\n"
            "print(migration.id)\nmigration.wait()"
        )

        def printed() -> str | None:
            message = client.get_iopub_msg(timeout=60)
            return message["content"]["text"].strip() if message["msg_type"] == "stream" else None

        name = wait_until(printed, "the migration has begun")
        manager.interrupt_kernel()
        while (reply := client.get_shell_msg(timeout=60))["parent_header"]["msg_id"] != asked:
            pass  # what the kernel said of itself
        self.assertEqual(reply["content"].get("ename"), "KeyboardInterrupt", reply["content"])
        self.goes_on(cluster.migration(name))

    def test_events_go_on_where_a_broken_connection_stopped(self) -> None:
        cable = Cable(str(self.folder / "cable.sock"), self.where["hosts"][0]["socket"])
        seen: list[dwcp.Event] = []
        done = threading.Event()

        def listen() -> None:
            for event in dwcp.connect(socket=cable.path).events():
                seen.append(event)
                if done.is_set():
                    return

        listener = threading.Thread(target=listen, daemon=True)
        listener.start()
        wait_until(lambda: seen, "there is a snapshot")
        self.assertEqual(seen[0].kind, "snapshot")
        cluster = self.cluster()
        guest, to = self.guest(cluster)
        cable.cut()
        migration = cluster.migrate(guest, to=to)
        migration.cancel()
        migration.wait()
        before = cable.connections
        cable.mend()

        def knows() -> bool:
            told = [event for event in seen[1:] if event.kind in ("migration", "snapshot")]
            newest = [one for event in told for one in event.data.get("migrations", [event.data])]
            return any(one["id"] == migration.id and one["outcome"] == migration.outcome for one in newest)

        wait_until(knows, "what was missed is told")
        self.assertGreater(cable.connections, before)
        done.set()

    def test_waiting_outlives_a_broken_connection(self) -> None:
        cable = Cable(str(self.folder / "cable.sock"), self.where["hosts"][0]["socket"])
        cluster = dwcp.connect(socket=cable.path)
        guest, to = self.guest(cluster)
        migration = cluster.migrate(guest, to=to)
        cable.cut()
        threading.Timer(0.5, cable.mend).start()
        self.assertTrue(migration.wait().passed)


if __name__ == "__main__":
    unittest.main()
