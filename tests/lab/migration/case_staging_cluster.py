"""Staged guests in a cluster: every host can cancel them, and none moves to a host in maintenance."""
import time

from bare import expect, expect_completed
from hosts import wait_until
from staged import (stage, staging_states, start_bare, states, succeed, three_hosts, wait_known, wait_only_on,
                    wait_staging)

OUTAGE_S = 25  # longer than an agent waits for another's response


def cancel_on_any_host(short):
    with three_hosts() as (a, b, c):
        start_bare(a, "web")
        for agent in b, c, a:
            wait_known(agent, "web")
            stage(a, "web")
            status = succeed(b, "status", "--here")
            expect("staged" in status and "to commit" not in status, f"the destination's status:\n{status}")
            succeed(agent, "cancel", "web")
            expect("web" not in staging_states(a), f"still staged after a cancel on {agent.host.name}")
            wait_only_on(a, "web")
        return "cancelled on the destination, on a third host and on the source"


def drain_redirects(short):
    with three_hosts() as (a, b, c):
        start_bare(a, "web")
        start_bare(b, "resident")
        wait_known(c, "web", "resident")
        stage(a, "web")
        succeed(c, "evacuate", "B")
        wait_until(lambda: not b.host.virsh("list", "--all", "--name"), 60, "the drained host to be empty", step=0.5)
        expect(not b.get("/v1/hosts/B")["takes_guests"], "the drained host accepts guests")
        wait_until(lambda: states(a.lab, "web") == {"A": "running", "C": "paused"}
                   and staging_states(a).get("web") == "ready", 90, "the guest to be staged for C", step=0.5)
        expect_completed(a.ask("switchover", "web", "--json"))
        wait_only_on(c, "web")
        return "the drain ended, and the guest that was staged for that host moved to the third"


def plan_cancelled_in_an_outage(short):
    """C coordinates the plan, and cannot reach the source when the plan is cancelled."""
    with three_hosts() as (a, b, c):
        start_bare(a, "web")
        wait_known(c, "web")
        plan = c.ask("evacuate", "A", "B", "--stage", "--detach", "--json")["id"]
        expect(plan.startswith("C."), f"another host coordinates plan {plan}")
        wait_staging(a, "web", "ready")
        a.lab.link.set_port(a.host, up=False)
        cancel = c.command("cancel", "--plan", plan)
        time.sleep(OUTAGE_S)
        a.lab.link.set_port(a.host, up=True)
        wait_until(lambda: "web" not in staging_states(a), 60, "the source to end the staging", step=0.5)
        wait_only_on(a, "web")
        output = "".join(cancel.communicate(timeout=60))
        expect(cancel.returncode == 0, f"the cancellation exited with {cancel.returncode}: {output}")
        return f"the source learned of it after {OUTAGE_S} s without a link"


CASES = [cancel_on_any_host, drain_redirects, plan_cancelled_in_an_outage]
