// Unreachable hosts lead the page: what is down, since when, what dwcp waits for, and the next step.
'use strict';
(() => {
  const {element} = report;
  const {ask, button, confirm, many} = cluster;
  const box = document.getElementById('outage');
  const names_max = 8, requests_at_once = 8;
  const last_heard = new Map();  // by name of an unreachable host
  let awaiting = [];  // doctor's findings of protected guests that wait for a confirmation; it knows them without their host
  let registry = null, reported = new Set();  // the latter: hosts that doctor reports, which excludes edge hosts; null if unknown

  cluster.heard((kind, now, before) => {
    if (kind !== 'host') return;
    if (!now || now.state === 'alive') last_heard.delete((now || before).name);
    else if (!last_heard.has(now.name) && now.known_s_ago !== null) last_heard.set(now.name, Date.now() - 1000 * now.known_s_ago);
  });
  cluster.someNames = (names) => names.slice(0, names_max).join(', ') + (names.length > names_max ? ` and ${names.length - names_max} more` : '');
  cluster.isDown = (name) => cluster.host.has(name) && cluster.host.get(name).state !== 'alive';
  cluster.canFailOver = (one) => Boolean(one?.from) && cluster.isDown(one.from) && (one.point_count > 0 || Boolean(one.previous_replica));

  // Calls `send` for every item, and then throws if any call failed.
  cluster.forEach = async (items, name_of, send) => {
    const waiting = [...items], failures = [];
    await Promise.all(Array.from({length: requests_at_once}, async () => {
      for (let item; (item = waiting.shift());) await send(item).catch((error) => failures.push(`${name_of(item)}: ${error.message}`));
    }));
    if (failures.length) throw new Error(`${failures.length} of ${items.length} failed. ${failures.slice(0, 3).join('; ')}`);
  };
  // A failover reports each guest's refusal in a successful response.
  async function request_failover(request) {
    const failed = (await ask('POST', 'failovers', {...request, confirm_lost: true})).guests.filter((one) => one.error);
    if (failed.length) throw new Error(cluster.someNames(failed.map((one) => (request.site ? `${one.guest}: ${one.error}` : one.error))));
  }
  cluster.failOver = async (replications) => {
    for (const order of [...new Set(replications.map((one) => one.start_order))].sort((a, b) => a - b))
      await cluster.forEach(replications.filter((one) => one.start_order === order), (one) => one.guest, (one) => request_failover({guest: one.uuid}));
  };
  cluster.dataLoss = (replications) => {
    const oldest = Math.min(...replications.map((one) => Date.parse(one.newest_point)));
    return `${many(replications.length, 'replicated guest')} will boot from the newest recovery point, and lose later writes${
      Number.isFinite(oldest) ? `; the oldest such point is from ${cluster.date(oldest)}` : ''}.`;
  };

  // The hosts of one site are one outage.
  function outages() {
    const sites = new Map();
    for (const host of [...cluster.host.values()].sort(cluster.byName))
      if (host.state !== 'alive' && (reported?.has(host.name) ?? true)) sites.set(host.site, [...sites.get(host.site) || [], host.name]);
    return [...sites].map(([site, hosts]) => {
      const guests = hosts.flatMap((name) => [...cluster.guestsOf(name).values()]).sort(cluster.byName);
      const replications = [...cluster.replication.values()].filter((one) => hosts.includes(one.from))
        .sort((a, b) => cluster.byName({name: a.guest}, {name: b.guest}));
      const local = guests.filter((guest) => !cluster.replication.get(guest.uuid)?.from);
      return {site, hosts, whole: Boolean(site) && [...cluster.host.values()].every((host) => host.site !== site || hosts.includes(host.name)),
        unlisted: awaiting.filter((one) => hosts.includes(one.host) && cluster.guestsOf(one.host).size === 0),
        unseen: hosts.some((name) => cluster.host.get(name).known_s_ago === null),
        unconfirmed: hosts.filter((name) => !registry?.lost.includes(name)), restartable: local.filter((guest) => guest.protected),
        unprotected: local.filter((guest) => !guest.protected), replicated: replications.filter(cluster.canFailOver),
        stranded: replications.filter((one) => !cluster.canFailOver(one))};
    });
  }
  const subject_of = ({site, hosts, whole}) => (whole ? `site ${site}` : cluster.someNames(hosts));

  function recover(outage) {
    const {site, whole, unconfirmed, restartable, unlisted, replicated, stranded, unprotected} = outage;
    confirm({
      title: `Recover the guests of ${subject_of(outage)}`, verb: 'Recover', danger: true,
      consequence: [restartable.length > 0 && `${many(restartable.length, 'protected guest')} will boot on other hosts.`,
        unlisted.length > 0 && `The protected guests of ${cluster.someNames(unlisted.map((one) => one.host))} will boot on other hosts.`,
        replicated.length > 0 && cluster.dataLoss(replicated),
        stranded.length + unprotected.length > 0 && `${many(stranded.length + unprotected.length, 'other guest')} will stay where they are.`,
        'If one of these hosts is still running, its guests run twice, which corrupts shared disks.'],
      fields: [{name: 'confirm_lost', label: `I confirm that ${subject_of(outage)} is powered off`, tick: true, required: true}],
      act: async () => {
        try {
          await cluster.forEach(unconfirmed, (name) => name, (name) => ask('POST', `hosts/${encodeURIComponent(name)}/lost`));
          if (replicated.length) await (whole && !stranded.length ? request_failover({site}) : cluster.failOver(replicated));
        } finally {
          cluster.checkHealth();
        }
      },
    });
  }

  function next_step({hosts, unconfirmed, unlisted, unseen, restartable, replicated, stranded, unprotected}) {
    if (!registry) return ['The registry does not answer, so it is unknown whether guests can restart.', false];
    if (registry.no_majority_s !== null) return ['There is no quorum, so no guest can restart. Bring voters back, or see dwcp cluster recover.', false];
    if (hosts.some((name) => cluster.host.get(name).state !== 'dead')) return ['dwcp waits to see whether the silence lasts.', false];
    if (restartable.length + unlisted.length > 0 && unconfirmed.length) {
      return [!registry.fence ? 'dwcp waits for you to confirm the loss.'
        : registry.fence_trouble ? `Fencing failed: ${registry.fence_trouble}` : 'dwcp waits for the fence agent.', true];
    }
    if (replicated.length) return ['dwcp waits for you to fail the replicated guests over.', true];
    if (restartable.length) return ['The loss is confirmed, and protected guests are restarting.', false];
    if (unseen) return ['This agent has not heard from them, so their other guests are unknown.', false];
    return [stranded.length + unprotected.length ? 'These guests stay where they are until their hosts return.' : 'No guest is known to be there.', false];
  }
  function node_of(outage) {
    const {hosts, whole, restartable, replicated, stranded, unprotected} = outage;
    const times = hosts.map((name) => last_heard.get(name)).filter(Boolean), [waiting, can_recover] = next_step(outage);
    const line = (list, what, name_of) => list.length > 0 && element('li', {}, element('b', {}, `${list.length} ${what}: `), cluster.someNames(list.map(name_of)));
    const go = can_recover && button('Recover\u2026', () => recover(outage), cluster.isAdmin());
    if (go) go.className = 'danger';
    return element('article', {}, element('div', {},
      element('h2', {}, `No answer from ${subject_of(outage)}${whole ? ` (${many(hosts.length, 'host')})` : ''}`,
        times.length > 0 && ` since ${cluster.clock(Math.max(...times))}`),
      element('ul', {}, line(restartable, 'protected', (one) => one.name), line(replicated, 'replicated', (one) => one.guest),
        outage.unlisted.map((one) => element('li', {}, `${one.host}: ${one.message}`)),
        line(stranded, 'without a reachable replica', (one) => one.guest), line(unprotected, 'unprotected, state unknown', (one) => one.name)),
      element('p', {}, waiting, go && !cluster.isAdmin() && ' This needs the admin role.')),
    cluster.buttons(go, element('a', {href: '#guests/unknown'}, 'List the guests')));
  }
  function draw() {
    const all = outages();
    box.hidden = !all.length;
    cluster.patch(box, all.map(node_of));
  }
  cluster.drawn(({kinds}) => { if (kinds.size > 1 || !kinds.has('path')) draw(); });
  // `findings` is null if they are unknown.
  cluster.showOutage = async (findings) => {
    const hosts = findings && new Set(findings.filter((one) => one.check === 'hosts').map((one) => one.host));
    if (hosts?.size !== 0) registry = await ask('GET', 'registry').catch(() => null);
    reported = hosts;
    awaiting = findings?.filter((one) => one.operation?.path.endsWith('/lost')) || [];
    draw();
  };
})();
