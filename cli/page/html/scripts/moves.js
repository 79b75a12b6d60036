// What is on the move: migrations with what they do at this moment, and hosts that are being emptied.
'use strict';
(() => {
  const {element, svg, units} = report;
  const {put} = cluster;
  const samples_max = 120, samples_least = 24, roomy_max = 3, shown_max = 20, width = 300, height = 34;
  const box = document.getElementById('moves');
  const rates = new Map();  // migration's id to its last rates

  cluster.heard((kind, now, before) => {
    if (kind !== 'migration') return;
    if (!now || now.state === 'ended') return rates.delete((now || before).id);
    if (now.state !== 'running' || !now.progress) return;
    const list = rates.get(now.id) || [];
    list.push(now.progress.goodput_bps || 0);
    if (list.length > samples_max) list.shift();
    rates.set(now.id, list);
  });

  const figure = (name) => {
    const value = element('dd');
    return {node: element('div', {}, element('dt', {}, name), value), value};
  };
  function make(id) {
    const one = {title: element('b'), way: element('span', {class: 'way'}), phase: element('span', {class: 'muted'}), done: element('i'), percent: element('span', {class: 'percent'}),
      rate: figure('rate'), left: figure('time left'), downtime: figure('downtime now'), line: svg('path', {class: 'line'}), area: svg('path', {class: 'area'}), note: element('p', {class: 'note'})};
    one.downtime.node.title = 'Predicted downtime of a switchover now. Switchover starts once this is within the limit.';
    one.off = element('button', {type: 'button', onclick: () => cluster.cancelMigration(cluster.migration.get(id))}, 'Cancel\u2026');
    one.over = element('button', {type: 'button', class: 'main', onclick: () => cluster.switchOver(cluster.migration.get(id))}, 'Switch over\u2026');
    one.progress = element('div', {class: 'progress', role: 'progressbar', 'aria-label': 'Progress'}, element('span', {class: 'bar'}, one.done), one.percent);
    one.node = element('article', {class: 'move'},
      element('header', {}, element('div', {}, one.title, one.way), one.off),
      one.progress,
      element('dl', {class: 'figures'}, one.rate.node, one.left.node, one.downtime.node),
      svg('svg', {viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: 'none', class: 'rates', 'aria-hidden': 'true'}, one.area, one.line),
      one.phase, one.note, one.over);
    return one;
  }
  cluster.cancelMigration = (move) => cluster.confirm({
    title: `Cancel the migration of ${move.guest}`, verb: 'Cancel it', consequence: `It keeps running on ${move.from}, and the copy is dropped.`,
    act: async () => cluster.take('migration', await cluster.ask('DELETE', `migrations/${encodeURIComponent(move.id)}`)),
  });
  function draw_rates(one, list) {
    const top = Math.max(...list, 1) * 1.1, step = width / (Math.max(list.length, samples_least) - 1), first = width - (list.length - 1) * step;
    const points = list.map((rate, at) => `${(first + at * step).toFixed(1)},${(height - rate / top * height).toFixed(1)}`).join('L');
    one.line.setAttribute('d', `M${points}`);
    one.area.setAttribute('d', `M${first},${height}L${points}L${width},${height}Z`);
  }
  function draw(one, move) {
    const p = move.progress || {}, copies = p.phase === 'copying' || p.phase === 'switching_over';
    put(one.title, move.guest);
    put(one.way, `${move.from} \u2192 ${move.to}`);
    one.done.style.width = `${(cluster.done(move) * 100).toFixed(1)}%`;
    put(one.percent, `${Math.floor(cluster.done(move) * 100)} %`);
    one.progress.setAttribute('aria-valuenow', Math.floor(cluster.done(move) * 100));
    put(one.rate.value, p.goodput_bps ? units.text(p.goodput_bps, 'bit/s') : '\u2013');
    put(one.left.value, p.eta_s ? units.text(Math.max(1, Math.round(p.eta_s)), 's') : '\u2013');
    put(one.downtime.value, copies && p.downtime_predicted_s ? `~ ${units.text(p.downtime_predicted_s, 's')}` : '\u2013');
    const more = [cluster.phase(move)];
    if (copies && p.dirty_rate_bps) more.push(`dirty rate ${units.text(p.dirty_rate_bps, 'bit/s')}`);
    if (p.throttle_percent) more.push(`throttled ${p.throttle_percent} %`);
    if (p.silent_for_s) more.push(`${move.to} has not answered for ${units.text(p.silent_for_s, 's')}`);
    if (move.asked_by) more.push(`requested by ${move.asked_by}`);
    put(one.phase, more.join(' \u00b7 '));
    put(one.note, p.note || '');
    one.over.hidden = !p.staging;
    one.over.disabled = !cluster.mayAct();
    one.off.disabled = move.cancel_asked || !cluster.mayAct();
    const list = rates.get(move.id) || [];
    if (list.length > 1) draw_rates(one, list);
  }

  const empty = element('p', {class: 'note'}, 'None in progress. Drag a guest to another host to live-migrate it.');
  const migrations = element('div'), plans = element('div'), shown = new Map(), shown_plans = new Map();
  const rest = element('p', {class: 'note'});
  box.append(plans, migrations, rest, empty);
  let selected = null;
  cluster.showMove = (id) => {
    if (shown.has(id)) return shown.get(id).off.focus();
    selected = id;
    cluster.touch('migration');
    requestAnimationFrame(() => shown.get(id)?.off.focus());
  };
  cluster.drawn(({kinds}) => {
    if (!['all', 'migration', 'plan', 'host'].some((kind) => kinds.has(kind))) return;
    const active = [...cluster.migration.values()].filter((move) => move.state !== 'ended');
    // Where not all fit: the one that the user selected, then running before queued.
    if (active.length > shown_max) active.sort((a, b) => (b.id === selected) - (a.id === selected) || (a.state === 'waiting') - (b.state === 'waiting'));
    cluster.keep(migrations, shown, active.slice(0, shown_max).map((move) => [move.id, (one) => draw(one, move)]), make);
    const told = cluster.toldPlans();
    cluster.keep(plans, shown_plans, told.map((plan) => [plan.id, (one) => cluster.drawPlan(one, plan)]), cluster.makePlan);
    empty.hidden = active.length + told.length > 0;
    box.classList.toggle('tight', active.length > roomy_max);
    put(rest, active.length > shown_max ? `${active.length - shown_max} more` : '');
  });
})();
