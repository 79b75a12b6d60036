// Emptying hosts, and evening out the cluster: first it is shown who would go where and why, and who stays; then it is done.
'use strict';
(() => {
  const {element} = report;
  const {many, put} = cluster;
  const dialog = document.getElementById('plan');

  const row = (guest, where, why) => element('tr', {}, element('td', {}, guest), element('td', {}, where), element('td', {class: 'muted'}, why));
  const table = (heads, rows) => element('div', {class: 'scroll'}, element('table', {},
    element('thead', {}, element('tr', {}, heads.map((head) => element('th', {scope: 'col'}, head)))), element('tbody', {}, rows)));
  // What is told of a plan; agents of before name the host only.
  const subject = (plan) => plan.subject || plan.host;
  const emptied = (plan) => plan.emptied || (plan.kind === 'evacuate' ? [plan.host] : []);

  function moves_of(plan) {
    const several = new Set(plan.moves.map((move) => move.from)).size > 1, waves = new Set(plan.moves.map((move) => move.wave)).size > 1;
    return table(['Guest', 'Destination', 'Reason'], plan.moves.map((move) => row(
      [element('b', {}, move.guest), ` ${cluster.size(move.memory_bytes)}`, several && ` from ${move.from}`],
      [move.to, waves && element('span', {class: 'muted'}, move.wave === 1 ? ' first' : ` after wave ${move.wave - 1}`)],
      [move.why, move.elsewhere && element('div', {class: 'elsewhere'}, `Elsewhere: ${move.elsewhere}`)])));
  }
  function words_for(plan) {
    if (plan.kind === 'rebalance') {
      return {title: 'Rebalance the cluster', about: plan.moves.length ? 'Guests are live-migrated to balance load and satisfy placement rules.'
        : 'All rules are satisfied and the load is balanced: no migrations needed.', none: ''};
    }
    if (!emptied(plan).length) return {title: `Migrate ${many(plan.moves.length, 'guest')}`, about: 'Guests keep running while they migrate.', none: ''};
    const hosts = emptied(plan), one = hosts.length === 1;
    return {title: `Drain ${subject(plan)}`, about: plan.moves.length || plan.stay.length
      ? `Guests keep running while they migrate. ${one ? 'The host accepts' : `${hosts.length > 6 ? many(hosts.length, 'host') : hosts.join(', ')} accept`} no guests until ${one ? 'it is' : 'they are'} released.`
      : 'No guests to migrate. None are accepted until you release it.', none: 'Enter maintenance mode'};
  }

  // `also`: more buttons.
  function show(plan, also) {
    const words = words_for(plan), problem = element('p', {class: 'bad', role: 'alert', hidden: true});
    const go = element('button', {type: 'button', class: 'main', onclick: async () => {
      go.disabled = true;
      try {
        cluster.take('plan', await cluster.ask('POST', `plans/${encodeURIComponent(plan.id)}/run`));
        dialog.close();
      } catch (error) {
        problem.textContent = error.message;
        problem.hidden = false;
        go.disabled = false;
      }
    }}, plan.moves.length ? `Migrate ${many(plan.moves.length, 'guest')}` : words.none);
    const leave = element('button', {type: 'button', onclick: () => dialog.close()}, 'Close');
    dialog.replaceChildren(element('div', {},
      element('h2', {id: 'plan-title'}, words.title),
      element('p', {class: 'about'}, words.about),
      plan.moves.length > 0 && element('p', {class: 'forecast'}, plan.forecast ? `Forecast: ${plan.forecast}` : 'No forecast: the paths are not measured yet.'),
      plan.moves.length > 0 && moves_of(plan),
      plan.stay.length > 0 && element('h3', {}, `${many(plan.stay.length, 'guest')} cannot migrate`),
      plan.stay.length > 0 && table(['Guest', 'Stays on', 'Reason'], plan.stay.map((stay) => row(element('b', {}, stay.guest), stay.host || plan.host, stay.reason))),
      problem,
      element('div', {class: 'buttons'}, go.textContent && go, also, leave)));
    if (!dialog.open) dialog.showModal();
    (go.textContent ? go : leave).focus();
  }
  cluster.showPlan = show;
  // Of a host in a rack that others stand in as well: all of them at once.
  function whole_rack(host) {
    const {rack, site} = cluster.host.get(host);
    const others = [...cluster.host.values()].filter((other) => rack && other.rack === rack && other.site === site);
    if (others.length < 2) return false;
    const button = element('button', {type: 'button', onclick: () => cluster.evacuateGroup('rack', site ? `${site}/${rack}` : rack, host, button)},
      `Drain all of ${rack}\u2026`);
    return button;
  }
  // `kind`: 'site' or 'rack'. An error is shown on the card of `host`.
  cluster.evacuateGroup = async (kind, name, host, button) => {
    button.disabled = true;
    try {
      show(await cluster.ask('POST', 'plans', {[`evacuate_${kind}`]: name}));
    } catch (error) {
      dialog.close();
      cluster.note(host, `Drain ${name}`, error.message);
    }
    button.disabled = false;
  };
  cluster.evacuate = async (host, button) => {
    button.disabled = true;
    try {
      show(await cluster.ask('POST', 'plans', {evacuate: host}), whole_rack(host));
    } catch (error) {
      cluster.note(host, `Drain ${host}`, error.message);
    }
    button.disabled = false;
  };
  const even = document.getElementById('even');
  even.addEventListener('click', async () => {
    even.disabled = true;
    try {
      show(await cluster.ask('POST', 'plans', {rebalance: true}));
    } catch (error) {
      cluster.note([...cluster.host.keys()][0], 'Rebalance the cluster', error.message);
    }
    even.disabled = false;
  });
  cluster.drawn(() => { even.disabled = !cluster.mayAct(); });
  async function release(host) {
    try {
      const now = await cluster.ask('POST', `hosts/${encodeURIComponent(host)}/release`);
      cluster.take('host', now);
      if (now.holds?.length) cluster.note(host, `${host} stays in maintenance mode`, `Held by: ${now.holds.map((hold) => hold.owner).join(', ')}`);
    } catch (error) {
      cluster.note(host, `Release ${host}`, error.message);
    }
  }
  cluster.release = (hosts) => cluster.confirm({
    title: `Release ${cluster.someNames(hosts)}`, verb: 'Release', consequence: 'Maintenance mode ends, and guests can be placed there again.',
    act: () => Promise.all(hosts.map(release)),
  });

  // Those that run, and of hosts that stay empty the last, which says what became of their guests.
  const closed = (plan) => emptied(plan).filter((name) => cluster.host.has(name) && !cluster.host.get(name).takes_guests);
  cluster.toldPlans = () => {
    const last = new Map();
    for (const plan of cluster.plan.values())
      if (plan.state === 'running' || (plan.state !== 'planned' && closed(plan).length)) last.set(subject(plan), plan);
    return [...last.values()];
  };
  cluster.makePlan = (id) => {
    const one = {title: element('b'), sum: element('span', {class: 'way'}), done: element('i'), percent: element('span', {class: 'percent'}), list: element('ul', {class: 'left'}), again: element('p', {class: 'note'})};
    one.act = element('button', {type: 'button', onclick: () => {
      const plan = cluster.plan.get(id);
      if (plan.state !== 'running') return cluster.release(closed(plan));
      cluster.confirm({
        title: `Cancel the plan for ${subject(plan)}`, verb: 'Cancel it', consequence: 'Guests that have migrated stay at their destinations. The others stay where they are.',
        act: async () => cluster.take('plan', await cluster.ask('DELETE', `plans/${encodeURIComponent(id)}`)),
      });
    }});
    one.node = element('article', {class: 'move emptying'}, element('header', {}, element('div', {}, one.title, one.sum), one.act),
      element('div', {class: 'progress'}, element('span', {class: 'bar', 'aria-hidden': 'true'}, one.done), one.percent), one.again, one.list);
    return one;
  };
  cluster.drawPlan = (one, plan) => {
    const gone = plan.moves.filter((move) => move.state === 'completed').length;
    const left = [...plan.moves.filter((move) => move.reason && move.state !== 'completed'), ...plan.stay];
    const running = plan.state === 'running';
    const what = subject(plan), doing = plan.kind === 'rebalance' ? 'Rebalancing' : plan.kind === 'place' ? 'Migrating' : 'Draining';
    put(one.title, running ? `${doing} ${what}` : plan.state === 'cancelled' ? `${doing} ${what} was cancelled`
      : plan.silent_hosts?.length ? `${what} is partly drained; no answer from ${plan.silent_hosts.join(', ')}` : left.length ? `${what} is partly drained, ${many(left.length, 'guest')} stay${left.length === 1 ? 's' : ''}` : `${what} is drained`);
    put(one.sum, `${gone} of ${many(plan.moves.length, 'guest')} migrated`);
    one.done.style.width = `${plan.moves.length ? gone / plan.moves.length * 100 : 100}%`;
    put(one.percent, `${gone}/${plan.moves.length}`);
    const earlier = plan.earlier || [];
    put(one.again, earlier.length ? `Replanned${earlier.length > 1 ? ` ${earlier.length} times` : ''}: ${earlier.at(-1).reason}${running && plan.forecast ? `; ${plan.forecast}` : ''}` : '');
    put(one.act, running ? 'Cancel\u2026' : 'Release\u2026');
    one.act.disabled = !cluster.mayAct();
    one.list.replaceChildren(...left.map((stay) => element('li', {}, element('b', {}, stay.guest), ` ${stay.reason}`)));
  };
})();
