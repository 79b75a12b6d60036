// What the agent said last of hosts, guests, paths, migrations and plans, and who wants to hear of changes.
'use strict';
const cluster = {
  about: {}, live: false,
  host: new Map(), guest: new Map(), path: new Map(), migration: new Map(), plan: new Map(), replication: new Map(),
};
(() => {
  const kinds = ['host', 'guest', 'path', 'migration', 'plan', 'replication'];
  const key = {
    host: (o) => o.name, guest: (o) => o.uuid, path: (o) => `${o.from}>${o.to}`, migration: (o) => o.id, plan: (o) => o.id,
    replication: (o) => o.uuid,
  };
  const listeners = [], drawers = [];
  const at = new Map();  // host's name to its guests by UUID
  let changed = null;

  // heard(kind, now, before) is called at once for each change; `now` or `before` is undefined for what came or went.
  cluster.heard = (listener) => listeners.push(listener);
  // draw({hosts: names with a change, kinds}) is called once a frame at most, and not while nobody looks.
  cluster.drawn = (drawer) => drawers.push(drawer);
  cluster.guestsOf = (host) => at.get(host) || new Map();
  cluster.pathBetween = (from, to) => cluster.path.get(`${from}>${to}`);
  cluster.movingOf = (guest) => {
    const move = guest.migration && cluster.migration.get(guest.migration);
    return move && move.state !== 'ended' ? move : null;
  };
  cluster.takesGuests = (host) => Boolean(host?.state === 'alive' && host.takes_guests && host.ready !== false);
  cluster.mayAct = () => cluster.live && !(cluster.about.you && cluster.about.you.role === 'viewer');

  cluster.touch = (kind, ...hosts) => {
    if (!changed) {
      changed = {kinds: new Set(), hosts: new Set()};
      requestAnimationFrame(() => {
        const now = changed;
        changed = null;
        for (const draw of drawers) draw(now);
      });
    }
    changed.kinds.add(kind);
    for (const host of hosts) changed.hosts.add(host);
  };
  cluster.touchAll = () => cluster.touch('all', ...cluster.host.keys());

  // An agent that takes over may never have seen the hosts that are down. What the former one said of them stays, until they answer.
  const is_unseen = (host) => Boolean(host) && host.state !== 'alive' && host.known_s_ago === null;
  const remembered = new WeakSet();  // guests of such hosts
  function put(kind, name, told) {
    const before = cluster[kind].get(name);
    const now = kind === 'host' && before && is_unseen(told) ? {...before, state: told.state, text: told.text} : told;
    if (kind === 'host' && now?.state === 'alive' && before?.state !== 'alive')
      for (const guest of [...cluster.guestsOf(name).values()]) if (remembered.has(guest)) put('guest', guest.uuid);
    if (now) cluster[kind].set(name, now);
    else cluster[kind].delete(name);
    if (kind === 'guest') {
      if (before) cluster.guestsOf(before.host).delete(name);
      if (now && !at.has(now.host)) at.set(now.host, new Map());
      if (now) at.get(now.host).set(name, now);
    }
    for (const one of [before, now])
      if (one) cluster.touch(kind, ...(kind === 'host' ? [one.name] : kind === 'guest' ? [one.host] : kind === 'migration' ? [one.from, one.to] : []));
    for (const listener of listeners) listener(kind, now, before);
  }
  cluster.take = (kind, object) => {
    if (kind === 'snapshot') {
      cluster.about = object.cluster;
      const unseen = new Set(object.hosts.filter(is_unseen).map(key.host));
      for (const each of kinds) {
        const list = [...object[`${each}s`] || []];
        if (each === 'migration') list.reverse();  // told newest first
        const there = new Set(list.map(key[each]));
        for (const [name, one] of [...cluster[each]]) {
          if (there.has(name)) continue;
          if (each === 'guest' && unseen.has(one.host)) remembered.add(one);
          else put(each, name);
        }
        for (const one of list) put(each, key[each](one), one);
      }
      cluster.touchAll();
    } else if (kind === 'gone') {
      if (kinds.includes(object.kind)) put(object.kind, object.key);
    } else if (kinds.includes(kind)) {
      put(kind, key[kind](object), object);
    }
  };
})();
