// The table of replicated guests. Those with a problem come first.
'use strict';
(() => {
  const {element, units} = report;
  const {put, many} = cluster;
  const rows_max = 50;
  const rows = new Map(), by_id = (id) => document.getElementById(id);
  const time = (seconds) => units.text(seconds, 's').replace(/\.0+(?=\D)/, '');
  const obstacle = (one) => (one.point_count ? one.obstacle : '');
  const is_broken = (one) => ['failing', 'source_unreachable'].includes(one.state);
  const has_problem = (one) => one.rpo_missed || is_broken(one) || obstacle(one) !== '' || one.hook_error !== '';

  function cell(tag = 'span') {
    const main = element(tag), sub = element('span', {class: 'sub'});
    return {node: element('td', {}, main, sub), show(text, detail, style = '') {
      put(main, text);
      put(sub, detail);
      main.className = style;
    }};
  }
  function make(uuid) {
    const cells = {guest: cell('a'), lag: cell(), state: cell(), failover: cell(), drill: cell()}, row = {...cells};
    row.button = element('button', {type: 'button', onclick: () => cluster.drill(cluster.replication.get(uuid))}, 'Drill\u2026');
    cells.guest.node.firstChild.href = `#guest/${encodeURIComponent(uuid)}`;
    row.node = element('tr', {}, Object.values(cells).map((one) => one.node), element('td', {}, row.button));
    return row;
  }
  function draw(row, one) {
    const active = one.state !== 'stopped', drill = one.drills.at(-1);
    const share = one.state === 'syncing' && one.to_compare_bytes ? ` ${Math.floor(100 * one.compared_bytes / one.to_compare_bytes)} %` : '';
    const notes = [one.hook_error, one.problem || (active && many(one.point_count, 'recovery point')), ...one.preserved.map((disks) => `disks preserved on ${disks.host}`)];
    row.guest.show(one.guest, active ? `${one.from} \u2192 ${one.to}` : one.to);
    row.lag.show(one.lag_s === null ? '\u2013' : one.lag_s < 60 ? `${one.lag_s.toFixed(1)} s` : time(one.lag_s),
      active ? `RPO ${time(one.rpo_s)}${one.rpo_missed ? ' missed' : ''}` : '', one.rpo_missed ? 'chip failed' : '');
    row.state.show(one.state.replaceAll('_', ' ') + share, notes.filter(Boolean).join(' \u00b7 '), is_broken(one) ? 'chip failed' : '');
    if (!active || !one.point_count) row.failover.show('unavailable', '', 'muted');
    else if (obstacle(one)) row.failover.show('blocked', obstacle(one), 'chip failed');
    else if (one.max_data_loss_s) row.failover.show('automatic', `loses at most ${time(one.max_data_loss_s)}`);
    else row.failover.show('manual', '');
    if (!drill) row.drill.show('none', '', 'muted');
    else if (drill.state === 'passed') row.drill.show(`passed in ${time(drill.recovery_time_s)}`, new Date(drill.started_at).toLocaleString([], {hourCycle: 'h23'}));
    else row.drill.show(drill.state, drill.detail, drill.state === 'failed' ? 'chip failed' : '');
    row.button.disabled = !cluster.mayAct() || !active || !one.point_count || drill?.state === 'running';
    row.button.setAttribute('aria-label', `Drill ${one.guest}`);
  }

  by_id('find').addEventListener('input', () => cluster.touch('replication'));
  cluster.drawn(({kinds}) => {
    if (!kinds.has('replication') && !kinds.has('all')) return;
    const text = by_id('find').value.trim().toLowerCase();
    const found = [...cluster.replication.values()].filter((one) => [one.guest, one.from, one.to].some((name) => name.toLowerCase().includes(text)));
    found.sort((a, b) => has_problem(b) - has_problem(a) || cluster.byName({name: a.guest}, {name: b.guest}));
    by_id('replication').hidden = !found.length;
    put(by_id('replicated'), found.length > rows_max ? `${rows_max} of ${found.length} guests; search for the others` : many(found.length, 'guest'));
    cluster.keep(by_id('replications'), rows, found.slice(0, rows_max).map((one) => [one.uuid, (row) => draw(row, one)]), make);
  });
})();
