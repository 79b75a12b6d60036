// Headings for sites and racks between the host cards. Each one summarises its hosts, and can collapse them.
'use strict';
(() => {
  const {element} = report;
  const {put, many} = cluster;
  const expanded_max = 30;  // hosts; in larger clusters the innermost groups start collapsed
  const hover_ms = 600;     // until a group opens under a dragged guest
  const chosen = new Map();  // by group key: whether the user expanded it
  let groups = [], groups_of = new Map();  // the latter by host, outermost first

  const expanded = (group) => chosen.get(group.key) ?? (!group.innermost || cluster.host.size <= expanded_max);
  cluster.isCollapsed = (host) => !(groups_of.get(host) || []).every(expanded);
  cluster.reveal = (host) => {
    for (const group of groups_of.get(host) || []) chosen.set(group.key, true);
    cluster.drawHosts();
  };
  function set_expanded(group, open) {
    chosen.set(group.key, open);
    cluster.drawHosts();
  }

  // [{name, hosts}] by name; hosts without the field come last.
  function split(hosts, field) {
    const parts = new Map(hosts.map((host) => [host[field] || '', []]));
    for (const host of hosts) parts.get(host[field] || '').push(host);
    return [...parts].map(([name, members]) => ({name, hosts: members})).sort((a, b) => !a.name - !b.name || cluster.byName(a, b));
  }

  function make_group(kind, {name, hosts}, parent) {
    const group = {key: JSON.stringify([parent?.key, kind, name]), parent, hosts: hosts.map((host) => host.name),
      innermost: kind === 'rack' || !hosts.some((host) => host.rack)};
    const title = name ? `${kind === 'site' ? 'Site' : 'Rack'} ${name}` : `No ${kind}`;
    const path = kind === 'rack' && hosts[0].site ? `${hosts[0].site}/${name}` : name;
    group.toggle = element('button', {type: 'button', class: 'toggle', onclick: () => set_expanded(group, !expanded(group))}, title);
    group.summary = element('span', {class: 'muted'});
    group.alert = element('span', {class: 'chip failed'});
    group.activity = element('span', {class: 'chip neutral'});
    group.drain = element('button', {type: 'button', class: 'drain', hidden: !name, 'aria-label': `Drain ${kind} ${path}`,
      onclick: () => cluster.evacuateGroup(kind, path, group.hosts[0], group.drain)}, 'Drain\u2026');
    group.tiles = element('div', {class: 'tiles'});
    let timer = 0;
    group.node = element('div', {class: `group ${kind}`, onpointerleave: () => clearTimeout(timer), onpointerenter: (event) => {
      if (event.buttons && event.pointerType !== 'touch') timer = setTimeout(() => cluster.carrying && set_expanded(group, true), hover_ms);
    }}, element('div', {}, group.toggle, group.summary, group.alert, group.activity, group.tiles), group.drain);
    groups.push(group);
    for (const host of group.hosts) groups_of.get(host).push(group);
    return group;
  }

  // Groups the hosts, and returns their names in the order of their cards. placeGroups() then inserts the headings.
  cluster.groupHosts = () => {
    for (const group of groups) group.node.remove();
    const hosts = [...cluster.host.values()].sort(cluster.byName);
    groups = [];
    groups_of = new Map(hosts.map((host) => [host.name, []]));
    const sites = split(hosts, 'site');
    return sites.flatMap((site) => {
      const parent = sites.length > 1 ? make_group('site', site) : null, racks = split(site.hosts, 'rack');
      if (racks[0].name && (parent || racks.length > 1)) for (const rack of racks) make_group('rack', rack, parent);
      return racks.flatMap((rack) => rack.hosts.map((host) => host.name));
    });
  };
  cluster.placeGroups = (order) => {
    for (const host of order)
      for (const group of groups_of.get(host)) if (!group.node.isConnected) cluster.cardOf(host).node.before(group.node);
  };

  function put_counts(chip, counts) {
    put(chip, counts.filter(([list]) => list.length).map(([list, what]) => `${list.length} ${what}`).join(', '));
    chip.hidden = !chip.textContent;
  }
  // A collapsed group still shows each host, with its memory in use. The search is the keyboard's way to a host.
  function tile_of(host) {
    const used = host.state === 'alive' && host.memory_bytes > 0 ? 1 - host.memory_free_bytes / host.memory_bytes : 0;
    const state = host.state !== 'alive' ? 'no answer' : host.takes_guests ? many(host.guests || 0, 'guest') : 'maintenance';
    return element('a', {href: cluster.hostLink(host.name).hash, tabindex: '-1', draggable: 'false', title: `${host.name}: ${state}`,
      class: host.state !== 'alive' ? 'down' : host.takes_guests ? 'up' : 'held'},
    element('b', {}, host.name), element('span', {}, state), element('i', {style: {width: `${Math.round(100 * used)}%`}}));
  }
  // A search shows its matches in collapsed groups too.
  cluster.drawGroups = (searching) => {
    const moves = [...cluster.migration.values()].filter((move) => move.state !== 'ended');
    for (const group of groups) {
      group.node.hidden = searching ? group.hosts.every((name) => cluster.cardOf(name).node.hidden) : Boolean(group.parent) && !expanded(group.parent);
      if (group.node.hidden) continue;
      const hosts = group.hosts.map((name) => cluster.host.get(name)).filter(Boolean), names = new Set(group.hosts);
      const guests = group.hosts.flatMap((name) => [...cluster.guestsOf(name).values()]);
      const usable = hosts.filter((host) => host.state === 'alive' && host.takes_guests && host.memory_bytes > 0);
      const free = usable.length ? ` \u00b7 ${cluster.size(usable.reduce((sum, host) => sum + host.memory_free_bytes, 0))} free` : '';
      put(group.summary, `${many(hosts.length, 'host')} \u00b7 ${many(guests.length, 'guest')}${free}`);
      put_counts(group.alert, [[hosts.filter((host) => host.state !== 'alive'), 'not answering'],
        [guests.filter((guest) => guest.duplicates?.length), 'with a second copy'],
        [hosts.filter((host) => host.hand_overs_unsettled), 'with hand-overs in doubt']]);
      const moving = (from, to) => moves.filter((move) => names.has(move.from) === from && names.has(move.to) === to);
      put_counts(group.activity, [[hosts.filter((host) => host.state === 'alive' && !host.takes_guests), 'in maintenance'],
        [moving(true, false), 'outgoing'], [moving(false, true), 'incoming'], [moving(true, true), 'migrating within']]);
      cluster.patch(group.tiles, group.innermost && !searching && !expanded(group) && hosts.map(tile_of));
      group.toggle.setAttribute('aria-expanded', searching || expanded(group));
      group.toggle.disabled = searching;
      group.drain.disabled = !cluster.mayAct();
    }
  };
})();
