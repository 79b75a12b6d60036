// A guest is picked up, carried to a host, and dropped: by dragging it, by two clicks or taps, or by keyboard.
'use strict';
(() => {
  const {element} = report;
  const {many, say} = cluster;
  const bar = document.getElementById('carried'), find = document.getElementById('find'), box = document.getElementById('cards');
  const far = 5, edge = 70, edge_step = 14;  // pixels: a drag begins; where the page scrolls, and how fast
  let from = null, found = '', drag = null, how = null;
  cluster.carrying = null;

  function lift(uuid) {
    const guest = cluster.guest.get(uuid);
    if (!guest || cluster.carrying) return false;
    if (!cluster.mayAct() || cluster.isDown(guest.host)) {
      location.hash = `#guest/${encodeURIComponent(uuid)}`;
      return false;
    }
    const move = cluster.movingOf(guest);
    if (move) {
      cluster.showMove(move.id);  // it can be called off there
      return false;
    }
    cluster.carrying = guest;
    from = document.querySelector(`button.guest[data-guest="${CSS.escape(uuid)}"]`);
    found = find.value;  // every host shall be there to drop it on
    find.value = '';
    find.placeholder = 'Find a destination host';
    document.body.classList.add('carrying');
    from.classList.add('lifted');
    how = cluster.moveOptions(() => aim(targets()[0]));
    bar.replaceChildren(element('div', {}, element('b', {}, guest.name),
      element('span', {class: 'muted'}, `${cluster.size(guest.memory_bytes)}, ${many(guest.vcpus, 'vCPU')}, ${guest.state} on ${guest.host}${guest.note ? `; ${guest.note}` : ''}`)),
      element('p', {class: 'hint'}, element('span', {class: 'keys'}, 'Drop it on a host: click one, or choose with the arrow keys and Enter. O opens options.'),
        element('span', {class: 'tap'}, 'Tap the destination host.')),
      element('div', {class: 'buttons'},
        element('button', {type: 'button', class: 'main', onclick: () => cluster.drop(null)}, 'Let the cluster choose'),
        element('button', {type: 'button', onclick: () => { lay_back(); location.hash = `#guest/${encodeURIComponent(uuid)}`; }}, 'Details'),
        element('button', {type: 'button', onclick: () => lay_back(), 'aria-keyshortcuts': 'Escape'}, 'Cancel')),
      how.node);
    bar.hidden = false;
    cluster.reveal(guest.host);
    return true;
  }
  function let_go() {
    const uuid = cluster.carrying.uuid;
    cluster.carrying = null;
    document.body.classList.remove('carrying');
    if (from) from.classList.remove('lifted');
    for (const target of document.querySelectorAll('.host.target')) target.classList.remove('target');
    bar.hidden = true;
    find.value = found;
    find.placeholder = 'Find a host or guest';
    cluster.drawHosts();
    const guest = document.querySelector(`button.guest[data-guest="${CSS.escape(uuid)}"]`);
    if (guest) guest.focus({preventScroll: true});
  }
  function lay_back() {
    say(`${cluster.carrying.name} stays on ${cluster.carrying.host}`);
    let_go();
  }

  const ours = new Set();  // migrations that were begun here: their end is said
  cluster.heard((kind, now) => {
    if (kind !== 'migration' || !now || now.state !== 'ended' || !ours.delete(now.id)) return;
    say(now.outcome === 'completed' ? `${now.guest} runs on ${now.to}` : `${now.guest} did not migrate: ${now.reason}`);
  });

  // On the host of this name; null: on the best one.
  cluster.drop = (host) => {
    const guest = cluster.carrying;
    if (!guest) return;
    if (host === guest.host) return lay_back();
    if (host && !cluster.takesGuests(cluster.host.get(host))) return say(`${host} accepts no guests`);
    const options = how.order();
    if (!options) return;
    let_go();
    const order = {...host && {to: host}, ...options};
    cluster.confirm({
      title: `Migrate ${guest.name} to ${host || 'the best host'}`, verb: 'Migrate',
      consequence: options.post_copy ? 'It resumes at the destination first. Until its memory has arrived, it needs both hosts.'
        : 'It keeps running, except for a short pause at the end.',
      preview: () => cluster.forecastLine(guest, order),
      act: async () => {
        const asked = await cluster.ask('POST', 'migrations', {guest: guest.uuid, ...order});
        say(`${guest.name} is migrating to ${asked.to}`);
        ours.add(asked.id);
        if (!cluster.migration.has(asked.id)) cluster.take('migration', asked);
      },
    });
  };

  cluster.heard((kind, now, before) => {
    if (kind === 'guest' && !now && cluster.carrying && before.uuid === cluster.carrying.uuid) {
      say(`${before.name} is gone`);
      end_drag();
      let_go();
    }
  });

  // ---- by keyboard: focus goes from host to host, as they lie
  const targets = () => cluster.shownCards().filter((card) => card.name !== cluster.carrying.host && cluster.takesGuests(cluster.host.get(card.name)));
  function aim(card) {
    if (!card) return;
    card.drop.focus();
    card.node.scrollIntoView({block: 'nearest'});
  }
  function neighbour(key) {
    const all = targets(), now = all.find((card) => card.drop === document.activeElement);
    if (!now) return all[0];
    const middle = (card) => { const r = card.node.getBoundingClientRect(); return [r.left + r.width / 2, r.top + Math.min(r.height, 60) / 2]; };
    const [x, y] = middle(now), across = key === 'ArrowLeft' || key === 'ArrowRight', sign = key === 'ArrowLeft' || key === 'ArrowUp' ? -1 : 1;
    let best = null, least = Infinity;
    for (const card of all) {
      const [cx, cy] = middle(card), ahead = (across ? cx - x : cy - y) * sign, aside = Math.abs(across ? cy - y : cx - x);
      if (ahead > 4 && ahead + aside * 3 < least) [best, least] = [card, ahead + aside * 3];
    }
    return best || all[(all.indexOf(now) + sign + all.length) % all.length];
  }
  document.addEventListener('keydown', (event) => {
    if (document.querySelector('dialog[open]')) return;
    if (event.key === '/' && document.activeElement !== find) {
      event.preventDefault();
      find.focus();
    } else if (cluster.carrying && event.key === 'Escape') {
      event.preventDefault();
      end_drag();
      lay_back();
    } else if (cluster.carrying && how.hasFocus()) {
      return;
    } else if (cluster.carrying && event.key === 'o' && document.activeElement !== find && !event.ctrlKey && !event.metaKey && !event.altKey) {
      event.preventDefault();
      how.open();
    } else if (cluster.carrying && event.key.startsWith('Arrow') && (document.activeElement !== find || event.key === 'ArrowDown')) {
      event.preventDefault();
      aim(neighbour(event.key));
    } else if (cluster.carrying && event.key === 'Enter' && document.activeElement === find) {
      aim(targets()[0]);
    }
  });
  box.addEventListener('click', (event) => {
    const guest = event.target.closest('button.guest');
    if (!guest) return;
    event.stopPropagation();  // a click on a guest is never one on its host
    if (cluster.carrying) {
      const is_same = cluster.carrying.uuid === guest.dataset.guest;
      lay_back();
      if (is_same) return;
    }
    if (!lift(guest.dataset.guest)) return;
    say(`${cluster.carrying.name} is picked up. Arrow keys choose a host, Enter drops it there, O opens options, Escape cancels.`);
    if (event.detail === 0) aim(targets()[0]);  // it was a key
  }, true);

  // ---- by dragging; a finger scrolls the page, and taps
  function end_drag() {
    if (!drag) return;
    if (drag.shade) drag.shade.remove();
    cancelAnimationFrame(drag.frame);
    drag = null;
  }
  function follow() {
    const up = drag.y < edge ? -1 : drag.y > innerHeight - edge ? 1 : 0;
    if (up) scrollBy(0, up * edge_step);
    drag.shade.style.transform = `translate(${drag.x + 10}px, ${drag.y + 8}px)`;
    const under = document.elementFromPoint(drag.x, drag.y), card = under && under.closest('.host');
    for (const old of document.querySelectorAll('.host.target')) if (old !== card) old.classList.remove('target');
    drag.over = card ? card.dataset.host : null;
    drag.best = Boolean(under && under.closest('.carried .main'));
    if (card && drag.over !== cluster.carrying.host && cluster.takesGuests(cluster.host.get(drag.over))) card.classList.add('target');
    drag.frame = requestAnimationFrame(follow);
  }
  box.addEventListener('pointerdown', (event) => {
    const guest = event.target.closest('button.guest');
    if (guest && event.button === 0 && event.pointerType !== 'touch' && !cluster.carrying) drag = {uuid: guest.dataset.guest, x0: event.clientX, y0: event.clientY};
  });
  document.addEventListener('pointermove', (event) => {
    if (!drag) return;
    [drag.x, drag.y] = [event.clientX, event.clientY];
    if (drag.shade || Math.hypot(drag.x - drag.x0, drag.y - drag.y0) < far) return;
    if (!lift(drag.uuid)) return end_drag();
    drag.shade = element('div', {class: 'shade', 'aria-hidden': 'true'}, cluster.carrying.name);
    document.body.append(drag.shade);
    follow();
  });
  document.addEventListener('pointerup', () => {
    if (!drag) return;
    const {shade, over, best} = drag;
    end_drag();
    if (!shade) return;  // a click, which picks it up
    document.addEventListener('click', swallow, {capture: true, once: true});
    setTimeout(() => document.removeEventListener('click', swallow, true), 0);
    if (best || cluster.takesGuests(cluster.host.get(over))) cluster.drop(best ? null : over);
    else lay_back();
  });
  document.addEventListener('pointercancel', () => {
    const carried = drag && drag.shade;
    end_drag();
    if (carried) lay_back();
  });
  function swallow(event) {
    event.stopPropagation();
    event.preventDefault();
  }
})();
