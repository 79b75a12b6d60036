// Migrations, events, and what the run was made with.
'use strict';
(() => {
  const outcomes = {completed: 'good', rolled_back: 'bad', undecided: 'bad', unfinished: 'bad', not_begun: 'bad'};

  // What was said of a migration at its begin, and whether it came so.
  const before = (m) => m.forecast && m.forecast.before;
  const said = (m, key, unit) => {
    const range = before(m)[key], came = (before(m).came_so || {})[key];
    return [`${report.units.text(range.least, unit)} to ${report.units.text(range.most, unit)}`, came === undefined ? '' :
      came ? report.element('span', {class: 'good'}, ' \u2713') : m[key] < range.least ? ' (less)' : ' (more)'];
  };
  const foretold = (m) => {
    if (!before(m)) return '';
    const {ends, came_so: came = {}, after_s: after} = before(m);
    const end = {yes: 'converges', no: 'does not converge', perhaps: 'may not converge'}[ends];
    const tick = came.ends === undefined ? '' : report.element('span', {class: came.ends ? 'good' : 'bad'}, came.ends ? ' \u2713' : ' \u2717');
    const sub = (...parts) => report.element('span', {class: 'sub whole'}, ...parts);
    return [...(ends === 'no' ? [] : [report.element('span', {style: {whiteSpace: 'nowrap'}}, ...said(m, 'total_time_s', 's')), before(m).downtime_s.most > 0 && sub('downtime ', ...said(m, 'downtime_s', 's')),
      sub(...said(m, 'bytes_wire', 'B'))]),
      sub(end, tick), after > 0 && sub(`predicted ${report.units.text(after, 's')} after the start`)];
  };

  const withQemu = (m) => Object.entries(m.qemu || {}).map(([method, one]) => report.element('span', {class: 'sub whole'},
    `${method.replace('_', ' + ')}: ${one.completed ? report.units.text(one.total_time_s, 's') : 'does not converge'}`));

  report.migrations = (migrations, leftOut) => migrations.length > 0 && [report.table([
    {name: 'VM', value: (m) => m.vm, show: (m) => [m.vm, report.element('span', {class: 'sub whole'}, `${m.from} \u2192 ${m.to}`)]},
    {name: 'Outcome', value: (m) => m.outcome, show: (m) => [report.element('span', {class: outcomes[m.outcome] || ''}, m.outcome.replace('_', ' ')),
      m.reason && report.element('span', {class: 'sub'}, m.reason)]},
    {name: 'Started', number: true, value: (m) => m.started_s, show: (m) => report.figure(m.started_s, 's')},
    {name: 'Total time', number: true, value: (m) => m.total_time_s, show: (m) => report.figure(m.total_time_s, 's')},
    {name: 'Downtime', number: true, value: (m) => m.downtime_s, show: (m) => [report.figure(m.downtime_s, 's'),
      report.overLimit(m) && report.element('span', {class: 'sub bad'}, `over ${report.units.text(m.forecast.downtime_max_s, 's')}`),
      m.forecast && m.forecast.downtime_s > 0 && report.element('span', {class: 'sub'}, `${report.units.text(m.forecast.downtime_s, 's')} forecast`)]},
    ...(migrations.some(before) ? [{name: 'Forecast', value: (m) => (before(m) ? before(m).total_time_s.likely : 0), show: foretold}] : []),
    ...(migrations.some((m) => m.qemu) ? [{name: 'QEMU', number: true, value: (m) => m.qemu?.multifd_zstd?.total_time_s, show: withQemu}] : []),
    {name: 'Rounds', number: true, value: (m) => m.rounds, show: (m) => String(m.rounds)},
    {name: 'Goodput', number: true, value: (m) => m.goodput_bps, show: (m) => [report.figure(m.goodput_bps, 'bit/s'),
      m.path_capacity_bps > 0 && m.goodput_bps > 0 && report.element('span', {class: 'sub'}, `${report.units.text(m.goodput_bps / m.path_capacity_bps, 'share')} of the path`)]},
    {name: 'Guest memory', number: true, value: (m) => m.bytes_guest, show: (m) => report.figure(m.bytes_guest, 'B')},
    {name: 'On the wire', number: true, value: (m) => m.bytes_wire, show: (m) => report.figure(m.bytes_wire, 'B')},
    {name: 'Resent', number: true, value: (m) => m.bytes_resent, show: (m) => report.figure(m.bytes_resent, 'B')},
  ], migrations, {filter: true, label: 'Migrations'}),
  leftOut > 0 && report.element('p', {class: 'note'}, `${leftOut} more migrations are in result.json.`)];

  report.distributionsOf = (migrations) => {
    const done = migrations.filter((m) => m.outcome === 'completed');
    const parts = [['Total time', 's', (m) => m.total_time_s], ['Downtime', 's', (m) => m.downtime_s], ['On the wire', 'B', (m) => m.bytes_wire],
      ['Goodput', 'bit/s', (m) => m.goodput_bps]].map(([name, unit, of]) => report.distribution(name, unit, done.map(of))).filter(Boolean);
    return parts.length > 0 && report.element('div', {class: 'multiples'}, parts);
  };

  report.events = (events, leftOut) => {
    if (!events || !events.length) return null;
    const details = (e) => Object.entries(e).filter(([key]) => !['t_s', 'source', 'event'].includes(key))
      .map(([key, value]) => `${key} ${typeof value === 'string' ? value : JSON.stringify(value)}`).join(' \u00b7 ');
    const missing = Object.entries(leftOut || {}).map(([kind, n]) => `${n} ${kind}`);
    return [report.element('details', {}, report.element('summary', {}, `${events.length} events`), report.table([
      {name: 'Time', number: true, value: (e) => e.t_s, show: (e) => report.figure(e.t_s, 's')},
      {name: 'Where', value: (e) => e.source, show: (e) => e.source},
      {name: 'Event', value: (e) => e.event, show: (e) => report.element('code', {}, e.event)},
      {name: 'Details', wide: true, value: details, show: details},
    ], events, {filter: true, label: 'Events'})),
    missing.length > 0 && report.element('p', {class: 'note'}, `Omitted (see events.jsonl): ${missing.join(', ')}.`)];
  };

  report.environment = (pairs) => report.element('dl', {class: 'pairs'}, pairs.filter(([, value]) => value !== undefined && value !== null && value !== '')
    .map(([name, value]) => [report.element('dt', {}, name), report.element('dd', {}, value)]));
  report.versionPairs = (versions) => Object.entries(versions || {})
    // What Debian's ns-3 says of itself is no version.
    .map(([name, value]) => [name, String(value).replace(/^NONEXISTENT_TAG\S*$/, 'Debian build')]);
  report.machineText = (machine) => machine && `${machine.processor}, ${machine.cores} cores, ${machine.system}`;
})();
