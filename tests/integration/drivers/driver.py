"""The Python SDK's side of sdk_test.py."""

import asyncio
import sys

import dwcp


def drive(case, path, agent=None, *_):
    cluster = dwcp.connect(agent, certificate=path) if agent else dwcp.connect(socket=path)
    if case == "list":
        print(*(guest["name"] for guest in cluster.find("guests", host="host-b", protected=False, limit=1)), sep="\n")
    elif case == "events":
        for kind, data in cluster.events():
            if kind == "snapshot":
                print(kind, data["cluster"]["answered_by"])
            elif kind == "guest":
                print(data["name"], data["host"])
    elif case == "replicate":
        print(cluster.replication.start("web-2", "site-3", rpo_s=4, wait=True)["to"])
        print(cluster.replication.drill("web-2")[0]["drill"]["state"])
    elif case == "failover":
        point = cluster.replication.status("web-2")["oldest_point"]
        print(cluster.replication.failover(site="site-2", point=point, confirm_lost=True)[0]["to"])
        print(cluster.replication.stop("web-2")["state"])
    elif case == "hold":
        cluster.admin.hold_host("host-b", "fans & more")
    elif case == "evacuate":
        with dwcp.request_options(idempotency_key="drain",
                                  traceparent="00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"):
            plan = cluster.evacuate("host-b")
        plan.wait()
        print(len(plan.data["moves"]), cluster.trace_id(plan.id), sep="\n")
    else:
        migration = cluster.migrate("web-2", to="host-c", bandwidth_max_bps=None if case == "migrate" else 1e6)
        if case == "cancel":
            try:
                asyncio.run(asyncio.wait_for(migration.wait_async(), 0.3))
            except TimeoutError:
                print("wait aborted", cluster.migration(migration.id).state, sep="\n")
            migration.cancel()
        for progress in migration:
            if case == "follow":
                print(progress.phase)
        print(migration.outcome)
        if case == "migrate":
            print(migration.data["report"]["bytes_memory"])


try:
    drive(*sys.argv[1:])
except dwcp.NotAllowed:
    print("forbidden")
except dwcp.Unreachable:
    print("no connection")
