// Hosts as cards, with their guests. Only cards of hosts that changed are drawn again, and of a card what changed.
'use strict';
(() => {
  const {element, units} = report;
  const {put, many} = cluster;
  const roomy_max = 12, some_max = 20, few_max = 30;  // hosts; with more, cards are smaller and begin with fewer guests, or with none
  const cards = new Map(), box = document.getElementById('cards'), find = document.getElementById('find');
  const roomy = () => cluster.host.size <= roomy_max;

  function meter(name) {
    const bar = element('i'), more = element('i', {class: 'more'}), figure = element('span', {class: 'figure'});
    return {node: element('div', {class: 'meter'}, element('span', {class: 'muted'}, name),
      element('span', {class: 'bar', 'aria-hidden': 'true'}, bar, more), figure), bar, more, figure};
  }
  // "12 of 32 GiB free": the unit once, where it is the same.
  function free_of(host) {
    const [free, unit] = cluster.size(host.memory_free_bytes).split('\u00a0'), all = cluster.size(host.memory_bytes);
    return `${free}${all.endsWith(`\u00a0${unit}`) ? '' : `\u00a0${unit}`} of ${all} free`;
  }
  const width = (share) => `${(Math.max(0, Math.min(1, share)) * 100).toFixed(1)}%`;

  function make(name) {
    const card = {name, guests: new Map(), ghosts: new Map(), doubles: new Map(), all: false, memory: meter('memory'), processors: meter('CPUs')};
    card.title = element('h3', {}, Object.assign(cluster.hostLink(name), {draggable: false, onclick: () => !cluster.carrying}));
    card.state = element('span', {class: 'chip'});
    card.sub = element('p', {class: 'sub'});
    card.act = element('button', {type: 'button', class: 'act'});
    card.drop = element('button', {type: 'button', class: 'drop', onclick: (event) => { event.stopPropagation(); cluster.drop(name); }}, 'Drop here');
    card.list = element('div', {class: 'guests', role: 'group', 'aria-label': `Guests of ${name}`, onkeydown: walk});
    card.rest = element('button', {type: 'button', class: 'rest', onclick: () => { card.all = !card.all; draw(card); }});
    card.notes = element('div', {class: 'notes'});
    card.alerts = element('div', {class: 'notes', role: 'alert'});
    card.node = element('article', {class: 'host', 'aria-label': `Host ${name}`, onclick: (event) => { if (!event.target.closest('.rest, .problem')) cluster.drop(name); }},
      element('header', {}, element('div', {}, element('div', {class: 'line'}, card.title, card.state), card.sub), card.act, card.drop),
      card.memory.node, card.processors.node, card.list, card.rest, card.alerts, card.notes);
    card.node.dataset.host = name;
    card.act.addEventListener('click', (event) => {
      event.stopPropagation();
      if (cluster.host.get(name).takes_guests) cluster.evacuate(name, card.act);
      else cluster.release([name]);
    });
    return card;
  }

  // One guest of a card can be reached by Tab, the others from there by arrow keys.
  function walk(event) {
    const all = [...event.currentTarget.querySelectorAll('button.guest')];
    const step = {ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1, Home: -all.length, End: all.length}[event.key];
    if (!step || cluster.carrying) return;
    event.preventDefault();
    const to = all[Math.max(0, Math.min(all.length - 1, all.indexOf(document.activeElement) + step))];
    for (const one of all) one.tabIndex = one === to ? 0 : -1;
    to.focus();
  }

  const landed = new Set();  // guests that came from another host, and have not been drawn since
  cluster.heard((kind, now, before) => {
    if (kind === 'guest' && now && before && now.host !== before.host) landed.add(now.uuid);
    else if (kind === 'guest' && !now) landed.delete(before.uuid);
  });
  function make_guest(uuid) {
    const done = element('i', {class: 'done'}), name = element('b'), more = element('span');
    const node = element('button', {type: 'button', class: 'guest', tabindex: '-1'}, done, name, more);
    node.dataset.guest = uuid;
    if (landed.delete(uuid)) node.dataset.landed = '';
    return {node, done, name, more};
  }
  function draw_guest(shown, guest, move) {
    const {node, done, name, more} = shown, state = cluster.isDown(guest.host) ? 'unknown' : guest.state;
    put(name, guest.name);
    put(more, move ? `\u2192 ${move.to}` : state === 'running' ? cluster.size(guest.memory_bytes) : state);
    node.className = `guest ${state}${move ? ' leaving' : ''}`;
    done.style.width = move ? width(cluster.done(move)) : '0';
    node.title = `${guest.name}\n${state}, ${cluster.size(guest.memory_bytes)}, ${many(guest.vcpus, 'vCPU')}\n${guest.uuid}${guest.note ? `\n${guest.note}` : ''}`;
    node.setAttribute('aria-label', `${guest.name}, ${state}, ${cluster.size(guest.memory_bytes)}${move ? `, migrating to ${move.to}` : ''}`);
  }

  // Nodes for `wanted` [key, draw] in this order, taken from `have` where they are there.
  function keep(list, have, wanted, make_one) {
    const left = new Set(have.keys());
    let after = null;
    for (const [key, show] of wanted) {
      left.delete(key);
      if (!have.has(key)) have.set(key, make_one(key));
      const one = have.get(key);
      show(one);
      const place = after ? after.nextSibling : list.firstChild;
      if (place !== one.node) list.insertBefore(one.node, place);
      after = one.node;
    }
    for (const key of left) {
      have.get(key).node.remove();
      have.delete(key);
    }
  }
  cluster.keep = keep;

  const wanted_text = () => find.value.trim().toLowerCase();
  function draw(card) {
    const host = cluster.host.get(card.name);
    if (!host) return;
    const text = wanted_text(), by_name = [card.name, `${host.site || ''}/${host.rack || ''}`].some((name) => name.toLowerCase().includes(text));
    card.node.hidden = !text && cluster.isCollapsed(card.name);
    if (card.node.hidden) return;
    const all = [...cluster.guestsOf(card.name).values()].sort(cluster.byName);
    const fitting = by_name ? all : all.filter((guest) => guest.name.toLowerCase().includes(text) || guest.uuid.startsWith(text));
    card.node.hidden = !by_name && !fitting.length;
    if (card.node.hidden) return;

    const answers = host.state === 'alive';
    card.node.classList.toggle('away', !answers);
    card.node.classList.toggle('closed', !host.takes_guests);
    const word = !answers ? host.state : host.ready === false ? 'not ready yet' : host.takes_guests ? 'alive' : 'maintenance';
    put(card.state, word);
    card.state.title = host.text || '';
    card.state.className = `chip ${word === 'alive' ? 'unseen' : host.state === 'dead' ? 'failed' : answers ? 'neutral' : 'aborted'}`;
    card.title.title = [card.name, host.version && `dwcp ${host.version}`, host.uptime_s && `up ${units.text(host.uptime_s, 's')}`, ...host.endpoints || []].filter(Boolean).join('\n');
    put(card.act, host.takes_guests ? 'Drain\u2026' : 'Release\u2026');
    card.act.setAttribute('aria-label', host.takes_guests ? `Drain ${card.name}` : `Release ${card.name} from maintenance mode`);
    card.act.disabled = !cluster.mayAct() || !answers;
    draw_room(card, host);
    const doubles = all.filter((guest) => guest.duplicates?.length);
    keep(card.alerts, card.doubles, doubles.map((guest) => [guest.uuid, (one) => {
      one.text.replaceChildren(element('b', {}, `${guest.name} has a second copy`), guest.note);
    }]), () => {
      const text = element('div');
      return {text, node: element('div', {class: 'problem'}, text)};
    });

    const arriving = [...cluster.migration.values()].filter((move) => move.state !== 'ended' && move.to === card.name && move.from !== card.name);
    const most = card.all || (text && !by_name) ? Infinity : roomy() ? 36 : cluster.host.size <= some_max ? 6 : cluster.host.size <= few_max ? 2 : 0;
    const moving = fitting.filter((guest) => cluster.movingOf(guest));
    const few = fitting.length <= most ? fitting : fitting.filter((guest, at) => at < most || moving.includes(guest));
    keep(card.list, card.guests, [
      ...few.map((guest) => [guest.uuid, (one) => draw_guest(one, guest, cluster.movingOf(guest))]),
      ...arriving.map((move) => [`to ${move.id}`, (one) => {
        put(one.name, move.guest);
        put(one.more, `${Math.floor(cluster.done(move) * 100)} %`);
        one.done.style.width = width(cluster.done(move));
      }]),
    ], (key) => (key.startsWith('to ') ? make_ghost(key.slice(3)) : make_guest(key)));
    const guests = card.list.querySelectorAll('button.guest');
    if (guests.length && ![...guests].some((one) => one.tabIndex === 0)) guests[0].tabIndex = 0;
    card.rest.hidden = few.length === fitting.length && !card.all;
    put(card.rest, card.all ? 'Show fewer' : few.length ? `${fitting.length - few.length} more` : 'Show guests');
    card.rest.setAttribute('aria-expanded', card.all);
  }
  function make_ghost(id) {
    const done = element('i', {class: 'done'}), name = element('b'), more = element('span');
    const node = element('div', {class: 'guest arriving'}, done, name, more);
    node.dataset.arriving = id;
    return {node, done, name, more};
  }

  const holders = (host) => (host.holds || []).map((hold) => [hold.owner, hold.asked_by, hold.reason].filter(Boolean).join(', ')).join('; ');
  // What a guest that is picked up would take shows in the bar of each host.
  function draw_room(card, host) {
    const guest = cluster.carrying, known = host.memory_bytes > 0, here = guest && guest.host === card.name;
    const used = known ? host.memory_bytes - host.memory_free_bytes : 0;
    card.memory.bar.style.width = width(known ? used / host.memory_bytes : 0);
    card.memory.more.style.width = width(known && guest && !here ? guest.memory_bytes / host.memory_bytes : 0);
    card.memory.node.classList.toggle('full', Boolean(known && guest && !here && guest.memory_bytes > host.memory_free_bytes));
    // Some hypervisors do not say what their host has.
    put(card.memory.figure, known ? free_of(host) : `${cluster.size([...cluster.guestsOf(card.name).values()].reduce((sum, one) => sum + one.memory_bytes, 0))} in guests`);
    card.memory.node.classList.toggle('unknown', !known);
    card.processors.bar.style.width = width(host.processors ? host.processors_used / host.processors : 0);
    put(card.processors.figure, host.processors ? `${(host.processors_used || 0).toFixed(1)} of ${host.processors} busy` : '');
    card.memory.node.hidden = host.state !== 'alive';
    card.processors.node.hidden = !host.processors || host.state !== 'alive';
    const path = guest && !here ? cluster.pathWords(cluster.pathBetween(guest.host, card.name)) : '';
    put(card.sub, host.state !== 'alive' ? host.text || 'never seen' : here ? 'current host' : holders(host) || path || many(host.guests || 0, 'guest')
      + (host.hand_overs_unsettled ? `, ${many(host.hand_overs_unsettled, 'hand-over')} in doubt` : ''));
    card.sub.title = card.sub.textContent;
    card.node.classList.toggle('here', Boolean(here));
    card.drop.disabled = Boolean(here);
    card.drop.hidden = !here && !cluster.takesGuests(host);
    if (guest) card.drop.setAttribute('aria-label', `Drop ${guest.name} on ${card.name}: ${card.memory.figure.textContent}, ${path}`);
  }

  // Beside what was tried: what the agent said of it.
  cluster.note = (host, title, text) => {
    const card = cards.get(host);
    if (!card) return;
    const note = element('div', {class: 'problem', role: 'alert'}, element('div', {}, element('b', {}, title), element('span', {}, text)),
      element('button', {type: 'button', 'aria-label': 'Close', onclick: (event) => { event.stopPropagation(); note.remove(); }}, '\u00d7'));
    card.notes.replaceChildren(note);
    cluster.reveal(host);
    card.node.scrollIntoView({block: 'nearest'});
  };
  cluster.cardOf = (host) => cards.get(host);
  cluster.shownCards = () => [...cards.values()].filter((card) => !card.node.hidden);
  cluster.drawHosts = () => {
    for (const card of cards.values()) draw(card);
    cluster.drawGroups(Boolean(wanted_text()));
    const none = document.getElementById('none');
    none.hidden = !wanted_text() || cluster.shownCards().length > 0;
    put(none, `No site, rack, host or guest has \u201c${find.value.trim()}\u201d in its name.`);
  };
  find.addEventListener('input', cluster.drawHosts);

  let regroup = false;
  cluster.heard((kind, now, before) => {
    if (kind === 'host' && (!now || !before || now.site !== before.site || now.rack !== before.rack)) regroup = true;
  });
  cluster.drawn(({hosts, kinds}) => {
    const all = regroup || kinds.has('all');
    if (regroup) {
      regroup = false;
      box.classList.toggle('many', !roomy());
      const order = cluster.groupHosts();
      keep(box, cards, order.map((name) => [name, () => {}]), make);
      cluster.placeGroups(order);
    }
    if (all) return cluster.drawHosts();
    for (const name of hosts) if (cards.has(name)) draw(cards.get(name));
    if (hosts.size) cluster.drawGroups(Boolean(wanted_text()));
  });
})();
