"""`dwcp slo` and `dwcp evidence` with a real guest."""
import tempfile
import time

from bare import expect_completed
from case_disks import disk_of_all
from case_registry import Scene, confirm_lost
from case_restarts import LOAD
from hosts import Failed


def migration_and_host_loss(short: bool) -> str:
    """The migration is a pause and the loss of the new host one incident, as a third host reports them."""
    with disk_of_all() as disk, Scene(disk, LOAD) as scene:
        a, b, c = scene.agents.values()
        scene.protect()
        expect_completed(migration := a.migrate("web", b.host))
        time.sleep(7)  # other hosts copy the history every 5 s
        b.host.kill()
        confirm_lost(c, "B")
        scene.must_boot_once(time.monotonic())
        report = c.ask("slo", "web", "--timeline", "--json")
        states = {period["state"] for period in report["guests"][0]["periods"]}
        incidents = [(one["kind"], one["hosts"], one["ended_at"] is not None) for one in report["incidents"]]
        if not {"up", "pause", "outage"} <= states or incidents != [("host", ["B"], True)]:
            raise Failed(f"{migration}\n{report}")
        with tempfile.TemporaryDirectory() as directory:
            evidence = c.ask("evidence", "--json", "--out", directory)
        if evidence["findings"] or evidence["signer"] != "C":
            raise Failed(str(evidence))
        return f"the migration reported {migration['downtime_s']:.3f} s; " + ", ".join(
            f"{state} {report['total'][state + '_s']:.3f} s" for state in ("pause", "outage", "unknown"))


CASES = [migration_and_host_loss]
