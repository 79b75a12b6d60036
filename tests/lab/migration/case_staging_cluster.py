"""Staged guests in a cluster: every host can cancel them, and none moves to a host in maintenance."""
from bare import expect, expect_completed
from hosts import wait_until
from staged import stage, staging_states, start_bare, states, succeed, three_hosts, wait_known, wait_only_on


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


CASES = [cancel_on_any_host, drain_redirects]
