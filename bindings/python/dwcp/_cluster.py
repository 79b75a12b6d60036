"""A live cluster, as any of its agents shows it."""

from __future__ import annotations

import os
import threading
import time
import urllib.parse
import weakref
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from . import _html
from ._cache import Cache
from ._administration import Administration
from ._archives import Archives
from ._agents import SOCKET, Agents, PathLike, find_certificate, place_of, tls_context
from ._cluster_frames import frame as frame
from ._disk_index import build_index
from ._duration import Seconds
from ._evacuation import Plan
from ._events import Events, Feed
from ._forecast import Forecast, question
from ._heard import Heard, seconds_of
from ._line import Line
from ._moving import Migration
from ._plan_request import evacuation, plan_options, rebalancing
from ._printable import escape, printable
from ._replication import Replication
from ._rollout import Rollout
from ._world import BLOCKING, LOOP, Place, World, run
from .errors import ClusterError, Conflict, NotFound

if TYPE_CHECKING:
    import pandas


def connect(
    address: str | None = None, *, socket: PathLike | None = None, certificate: PathLike | None = None,
    key: PathLike | None = None, authorities: PathLike | None = None,
) -> Cluster:
    """Connects to a live cluster through any of its agents.

    :param address: `HOST` or `HOST:PORT` of any agent (port 4700 by default); without it, this machine's agent by its socket.
    :param socket: the UNIX socket of a local agent, if not the default.
    :param certificate: a user certificate, or the directory that `dwcp pki issue --role operator NAME` wrote, with its key and
        `ca.pem`. Default: the directory DWCP_PKI, `~/.config/dwcp/pki` or `/etc/dwcp/pki`.
    :param key: the certificate's key; `node.key` beside it by default.
    :param authorities: the CA certificates used to verify agents; `ca.pem` beside the certificate by default.

    Raises Unreachable when no agent answers there, Error if a file is invalid.
    """
    return run(_connect(BLOCKING, address, socket, certificate, key, authorities))


async def connect_async(address: str | None = None, **options: Any) -> Cluster:
    """:func:`dwcp.connect`, with its options, for asyncio. What ends in `_async` then lets other tasks go on, as does all that is
    awaited or iterated over by `async for`."""
    names = ("socket", "certificate", "key", "authorities")
    if unknown := sorted(options.keys() - set(names)):
        raise TypeError(f"connect_async() has no option '{unknown[0]}'; it has {', '.join(names)}")
    return await _connect(LOOP, address, *(options.get(name) for name in names))


async def _connect(
    world: World, address: str | None, socket: PathLike | None, certificate: PathLike | None, key: PathLike | None,
    authorities: PathLike | None,
) -> Cluster:
    if address is None:
        if certificate is not None or key is not None or authorities is not None:
            raise ValueError("a UNIX socket takes no certificate; use an address, such as connect('host-a', certificate=...)")
        agents = Agents(Place(socket=os.fspath(SOCKET if socket is None else socket)), None)
    elif socket is not None:
        raise ValueError(f"address={address!r} and socket={socket!r} are mutually exclusive")
    else:
        agents = Agents(place_of(address), tls_context(find_certificate(certificate, key, authorities)))
    line = Line(agents, world)
    try:
        asked = time.time()
        data = await line.get("/v1/cluster")
        ahead_s = (seconds_of(data.get("time")) or asked) - (asked + time.time()) / 2
        cluster = Cluster(agents, data, ahead_s)
        if agents.tls is not None:
            agents.learn((await line.get("/v1/hosts"))["hosts"])
        return cluster
    finally:
        line.close()


class Cluster:
    """A live cluster. Created by :func:`dwcp.connect`.

    Frames are fetched on each access and need pandas; `snapshot()` returns the same data without it. Methods that end in `_async`
    are for asyncio. Migrations and plans continue after this program exits.
    """

    def __init__(self, agents: Agents, data: Mapping[str, Any], clock_ahead_s: float = 0.0) -> None:
        self.data: dict[str, Any] = dict(data)
        """The agent's response at connection time: cluster, answered_by, version, you, ..."""
        agents.cluster = self.name
        self._agents, self._ahead_s = agents, clock_ahead_s
        self._line = Line(agents, BLOCKING)
        self._one_at_a_time = threading.Lock()
        weakref.finalize(self, self._line.close)

    @property
    def name(self) -> str:
        """The cluster's name."""
        return str(self.data["cluster"])

    @property
    def role(self) -> str:
        """Your role: "viewer", "operator" or "admin"; anyone with access to an agent's socket is an "admin"."""
        return str((self.data.get("you") or {"role": "admin"})["role"])

    @property
    def admin(self) -> Administration:
        """Health, protection, membership, certificates and backups."""
        return Administration(lambda method, target, body: run(self._ask_in(BLOCKING, method, target, body)))

    @property
    def hosts(self) -> pandas.DataFrame:
        """One row per host: name, state, guests, processors, memory_free_bytes, takes_guests, ..."""
        return self._frame("hosts")

    @property
    def guests(self) -> pandas.DataFrame:
        """One row per guest: name, host, state, memory_bytes, vcpus, migration, ..."""
        return self._frame("guests")

    @property
    def paths(self) -> pandas.DataFrame:
        """One row per path from a host to another: from, to, mode, rtt_s, rate_bps, loss, ..."""
        return self._frame("paths")

    @property
    def migrations(self) -> pandas.DataFrame:
        """One row per migration, newest first: id, guest, from, to, state, outcome, total_time_s, downtime_s, ..., times of day."""
        return self._frame("migrations")

    @property
    def plans(self) -> pandas.DataFrame:
        """One row per plan: id, kind, host, state, ... `plan(id)` has its moves."""
        return self._frame("plans")

    def cache(self, host: str | None = None) -> Cache:
        """A host's content cache; by default that of the host that receives the requests."""
        return Cache(lambda method, target, body: run(self._ask_in(BLOCKING, method, target, body)), host)

    @property
    def replications(self) -> pandas.DataFrame:
        """One row per replicated guest: guest, from, to, state, lag_s, rpo_missed, ..."""
        return self._frame("replications")

    @property
    def replication(self) -> Replication:
        """Replication, failover and drills."""
        return Replication(lambda method, target, body: run(self._ask_in(BLOCKING, method, target, body)))

    @property
    def archives(self) -> Archives:
        """Replication to object storage, and restores from it."""
        return Archives(lambda method, target, body: run(self._ask_in(BLOCKING, method, target, body)))

    def _frame(self, what: str) -> pandas.DataFrame:
        return frame(what, self._ask("GET", f"/v1/{what}")[what])

    def find(self, what: str, *, limit: int = 1000, **filters: str | bool) -> Iterator[dict[str, Any]]:
        """Yields the matching objects of a list: `cluster.find("guests", host="host-a", state="running")`.

        :param what: "hosts", "guests", "paths", "migrations", "plans" or "replications".
        :param limit: objects per request.
        :param filters: as in the HTTP API; write `from_` for `from`.
        """
        query = {name.rstrip("_"): str(value).lower() if isinstance(value, bool) else value for name, value in filters.items()}
        while True:
            text = urllib.parse.urlencode({**query, "limit": limit}, quote_via=urllib.parse.quote)
            page = self._ask("GET", f"/v1/{urllib.parse.quote(what, safe='')}?{text}")
            yield from page[what]
            if "next" not in page:
                return
            query["cursor"] = page["next"]

    def trace_id(self, which: str) -> str:
        """The ID of the distributed trace of a migration or plan, by its id. Raises NotFound unless the agents trace."""
        return str(self._ask("GET", _path("traces", which))["trace_id"])

    def snapshot(self) -> dict[str, Any]:
        """The current state from the API: cluster, and lists of hosts, guests, paths, migrations and plans."""
        return run(self._snapshot(BLOCKING))

    async def snapshot_async(self) -> dict[str, Any]:
        """:meth:`snapshot` for asyncio."""
        return await self._snapshot(LOOP)

    async def _snapshot(self, world: World) -> dict[str, Any]:
        feed = Feed(self._agents, world)
        try:
            while (event := await feed.next()).kind != "snapshot":
                pass
            return event.data
        finally:
            feed.close()

    def events(self) -> Events:
        """An endless event stream: `for event in cluster.events()`, or `async for`. The first event is a snapshot. After a
        reconnect, the stream continues with the missed events or a new snapshot."""
        return Events(self._agents)

    def migrate(
        self, guest: str, *, to: str | None = None, post_copy: bool | None = None, carry: bool | None = None,
        encode: bool | None = None, mode: str | None = None, copy_storage: bool | None = None,
        copy_disks: Iterable[str] | None = None, keep_disks: Iterable[str] | None = None, overwrite: bool | None = None,
        eject: bool | None = None, downtime_max_s: Seconds | None = None, timeout_s: Seconds | None = None,
        on_timeout: str | None = None, throttle_max_percent: int | None = None,
        within_s: Seconds | None = None, priority: int | None = None, sync_writes: bool | None = None,
        rounds_max: int | None = None, not_converging: str | None = None, switchover_timeout_s: Seconds | None = None,
        escalate_s: Seconds | None = None, allow_post_copy: bool | None = None, bandwidth_max_bps: float | None = None,
        offline: bool | None = None, map: Iterable[str] | None = None, stage: bool | None = None,
        stage_limit_s: Seconds | None = None, switchover_in_s: Seconds | None = None, switchover_at: str | None = None,
    ) -> Migration:
        """Starts a live migration and returns immediately: `cluster.migrate("web-1", to="host-b").wait()`.

        :param guest: its name, or its UUID where several hosts have one of that name.
        :param to: a host; the cluster chooses one by default.
        :param post_copy: whether the guest may resume on the destination before all of its memory has arrived.
        :param carry: whether to pass the hypervisor's stream through without encoding.
        :param encode: whether memory is encoded, regardless of the path.
        :param mode: the path's class: "auto", "datacenter", "hybrid" or "internet".
        :param copy_storage: whether disks that the hosts do not share are copied.
        :param copy_disks: disks to copy, such as ["vda"].
        :param keep_disks: disks that the destination already has.
        :param overwrite: whether existing disks on the destination may be overwritten.
        :param eject: whether removable media are ejected.
        :param sync_writes: whether writes to copied disks wait for the destination, so that their copy catches up.
        :param downtime_max_s: the downtime limit.
        :param timeout_s: the time limit until the guest is paused.
        :param on_timeout: the action on timeout: "cancel", "pause" or "post-copy".
        :param throttle_max_percent: auto-converge limit: the CPU time that a guest may lose if it dirties memory too fast.
        :param within_s: a deadline; the migration gets the bandwidth on shared links that it needs to meet it.
        :param priority: its priority on shared links, from 0 to 9.
        :param rounds_max: the number of pre-copy rounds before `not_converging` applies.
        :param not_converging: "stop-guest", "cancel" or "go-on".
        :param switchover_timeout_s: a paused guest resumes at the source if the destination is not ready by then.
        :param escalate_s: if throttling is not enough, the downtime limit rises up to this cap.
        :param allow_post_copy: whether escalation or :meth:`Migration.tune` may switch to post-copy.
        :param bandwidth_max_bps: the bandwidth limit while the guest runs at the source.
        :param offline: whether a guest that is shut off moves, too.
        :param map: names at the destination, such as ["bridge:br0=br1", "path:/data=/srv"].
        :param stage: whether to copy the guest ahead of time, and wait for :meth:`Migration.switchover`.
        :param stage_limit_s: a staged migration is cancelled if no switchover is requested by then.
        :param switchover_in_s: a staged migration switches over after this time.
        :param switchover_at: a time of day in RFC 3339 instead, which follows corrections of the source's clock.

        Defaults come from the source agent's configuration. Raises NotFound, Conflict if the guest is already migrating or its name is
        ambiguous, NotAllowed for a viewer.
        """
        order = {key: value for key, value in locals().items() if key != "self" and value is not None}
        return run(self._migrate(BLOCKING, order))

    async def migrate_async(self, guest: str, **options: Any) -> Migration:
        """:meth:`migrate`, with its options, for asyncio. `await` the migration to have its result."""
        return await self._migrate(LOOP, {"guest": guest, **{k: v for k, v in options.items() if v is not None}})

    async def _migrate(self, world: World, order: dict[str, Any]) -> Migration:
        for disks in ("copy_disks", "keep_disks", "map"):
            if disks in order:
                order[disks] = [order[disks]] if isinstance(order[disks], str) else list(order[disks])
        if "to" not in order:
            order["to"] = await self._best_place(world, order["guest"], {key: order.get(key) for key in ("offline", "map")})
        return self._migration(await self._ask_in(world, "POST", "/v1/migrations", order))

    async def _best_place(self, world: World, guest: str, options: dict[str, Any]) -> str:
        plan = await self._ask_in(world, "POST", "/v1/plans", {"place": guest, **plan_options(options)})
        if not plan["moves"]:
            reasons = "; ".join(str(one["reason"]) for one in plan["stay"])
            raise Conflict(f"'{guest}' has no eligible destination" + (f": {reasons}" if reasons else ""))
        if len(plan["moves"]) > 1:
            raise Conflict(f"'{guest}' fits only if other guests move: place('{guest}') moves all, to=... only this one")
        return str(plan["moves"][0]["to"])

    def forecast(
        self, guest: str, to: str | None = None, *, try_path: bool = False, index: bool = False, **options: Any,
    ) -> Forecast:
        """Forecasts `migrate` with the same options, and whether it meets its limits; nothing is migrated.

        :param guest: its name, or its UUID where several hosts have one of that name.
        :param to: a host; the cluster chooses one by default.
        :param try_path: first measure the path's throughput for a few seconds. Requires the operator role.
        :param index: first index the guest's shared disks on `to`, for disk lookups. Requires the operator role.
        :param options: as for `migrate`, such as `downtime_max_s=0.1, timeout_s=600`.

        Takes a second if the dirty rate was not measured recently. Unknown values are None, and `unknown` says how to obtain
        them. Raises as `migrate` does.
        """
        return run(self._forecast(BLOCKING, guest, to, try_path, index, options))

    async def forecast_async(
        self, guest: str, to: str | None = None, *, try_path: bool = False, index: bool = False, **options: Any,
    ) -> Forecast:
        """:meth:`forecast` for asyncio."""
        return await self._forecast(LOOP, guest, to, try_path, index, options)

    async def _forecast(
        self, world: World, guest: str, to: str | None, try_path: bool, index: bool, options: dict[str, Any],
    ) -> Forecast:
        query = question({"to": to, **options})
        if index:
            await build_index(lambda method: self._ask_in(world, method, _path("guests", guest) + "/index" + query), world)
        target = _path("guests", guest) + "/forecast" + query
        return Forecast(await self._ask_in(world, "POST" if try_path else "GET", target))

    def _migration(self, data: Mapping[str, Any]) -> Migration:
        return Migration(self._agents, data, Heard(self._ahead_s), str(self.data["version"]))

    def migration(self, which: str) -> Migration:
        """Finds a migration by id, or a guest's latest migration, to follow it, cancel it or get its result."""
        try:
            return self._migration(self._ask("GET", _path("migrations", which)))
        except NotFound:
            for one in self._ask("GET", "/v1/migrations")["migrations"]:
                if which in (one["guest"], one.get("uuid")):
                    return self._migration(one)
            raise

    def evacuate(
        self, host: str | Iterable[str] | None = None, *, rack: str | None = None, site: str | None = None, dry_run: bool = False,
        within_s: Seconds | None = None, **options: Any,
    ) -> Plan:
        """Drains a host, rack or site. The hosts stay in maintenance mode until `release`.

        :param host: a name, or a list of names.
        :param rack: in place of a host: "RACK", or "SITE/RACK" where several sites have one of that name.
        :param site: likewise.
        :param dry_run: only plans: inspect `moves` and `stay`, then `run()`. Otherwise the plan is running when this returns.
        :param within_s: a deadline for all migrations, which get the bandwidth on shared links that they need; the plan's
            `keeps` and `forecast` say whether it will be met.
        :param options: `to` (allowed destinations), `first` (guests that move first), `at_once`, `at_once_per_host`, `minimize_cost`, and the
            options of :meth:`migrate`, which apply to every migration.
        """
        return run(self._plan(BLOCKING, evacuation(host, rack, site) | plan_options(options), dry_run, within_s))

    async def evacuate_async(
        self, host: str | Iterable[str] | None = None, *, rack: str | None = None, site: str | None = None, dry_run: bool = False,
        within_s: Seconds | None = None, **options: Any,
    ) -> Plan:
        """:meth:`evacuate` for asyncio."""
        return await self._plan(LOOP, evacuation(host, rack, site) | plan_options(options), dry_run, within_s)

    def rebalance(self, *, consolidate: bool = False, dry_run: bool = False, within_s: Seconds | None = None,
                  **options: Any) -> Plan:
        """Fixes rule violations and moves guests from full hosts to emptier ones. Options: as :meth:`evacuate`.

        :param consolidate: packs the guests onto few hosts instead; the plan's `idle_hosts` lists the others.
        """
        return run(self._plan(BLOCKING, rebalancing(consolidate) | plan_options(options), dry_run, within_s))

    async def rebalance_async(
        self, *, consolidate: bool = False, dry_run: bool = False, within_s: Seconds | None = None, **options: Any,
    ) -> Plan:
        """:meth:`rebalance` for asyncio."""
        return await self._plan(LOOP, rebalancing(consolidate) | plan_options(options), dry_run, within_s)

    @property
    def rollout(self) -> Rollout:
        """Staged upgrades of the hosts."""
        return Rollout(lambda method, target, body: run(self._ask_in(BLOCKING, method, target, body)))

    @property
    def rules(self) -> pandas.DataFrame:
        """One row per placement rule: id, rule text, and current violations."""
        return self._frame("rules")

    def add_rule(self, rule: str) -> int:
        """Adds a placement rule for future plans, such as "spread db-* over racks", and returns its number."""
        return int(run(self._ask_in(BLOCKING, "POST", "/v1/rules", {"rule": rule}))["id"])

    def remove_rule(self, number: int) -> None:
        """Removes a placement rule."""
        self._ask("DELETE", _path("rules", str(number)))

    def place(self, guest: str, *, dry_run: bool = False) -> Plan:
        """Migrates a guest to the best host, or with `dry_run` reports that host and the reason."""
        return run(self._plan(BLOCKING, {"place": guest}, dry_run))

    async def _plan(self, world: World, wanted: Mapping[str, Any], dry_run: bool,
                    within_s: Seconds | None = None) -> Plan:
        terms = {} if within_s is None else {"within_s": within_s}
        plan = self._plan_of(await self._ask_in(world, "POST", "/v1/plans", {**wanted, **terms}))
        if not dry_run:
            await plan._run(world)
        return plan

    def _plan_of(self, data: Mapping[str, Any]) -> Plan:
        return Plan(self._agents, data, Heard(self._ahead_s), str(self.data["version"]))

    def plan(self, which: str) -> Plan:
        """Finds a plan by id."""
        return self._plan_of(self._ask("GET", _path("plans", which)))

    def release(self, host: str) -> None:
        """Takes a drained host out of maintenance mode."""
        self._ask("POST", _path("hosts", host) + "/release")

    async def release_async(self, host: str) -> None:
        """:meth:`release` for asyncio."""
        await self._ask_in(LOOP, "POST", _path("hosts", host) + "/release")

    def _ask(self, method: str, target: str) -> Any:
        with self._one_at_a_time:
            return run(self._line.ask(method, target))

    async def _ask_in(self, world: World, method: str, target: str, body: Mapping[str, Any] | None = None) -> Any:
        line = Line(self._agents, world)
        try:
            return await line.ask(method, target, body)
        finally:
            line.close()

    def close(self) -> None:
        """Closes the connection; the next request reconnects. Migrations and plans continue."""
        self._line.close()

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return printable(f"<dwcp.Cluster {self.name} by {self.data.get('answered_by')}, as {self.role}>")

    def _repr_html_(self) -> str:
        head = f"<p>{escape(repr(self)[1:-1])}</p>"
        try:
            hosts = self._ask("GET", "/v1/hosts")["hosts"]
        except ClusterError as error:
            return head + f"<p>{escape(str(error))}</p>"
        rows = [
            (escape(str(host["name"])), escape(str(host["state"])), str(host.get("guests") or 0),
             _html.size(host.get("memory_free_bytes") or 0), escape(str(host.get("text") or "")))
            for host in hosts[: _html.ROWS_MAX]
        ]  # fmt: skip
        more = f"<p><small>and {len(hosts) - len(rows)} more</small></p>" if len(hosts) > len(rows) else ""
        return head + _html.table(("host", "", "guests", "memory free", ""), rows) + more


def _path(kind: str, name: str) -> str:
    return f"/v1/{kind}/{urllib.parse.quote(name, safe='')}"
