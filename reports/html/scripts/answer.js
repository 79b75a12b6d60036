// What leads a run's report: its answer, the range and QEMU beside it, what limited it, and what was assumed.
'use strict';
(() => {
  const element = (...parts) => report.element(...parts);  // element.js loads later
  const time = (seconds) => report.units.text(seconds, 's');
  const overLimit = (m) => m.outcome === 'completed' && m.forecast?.downtime_max_s > 0 && m.downtime_s > m.forecast.downtime_max_s;
  report.overLimit = overLimit;

  function spread(result) {
    const range = (result.alternatives || []).filter((one) => one.kind === 'range');
    if (!range.length) return null;
    const times = [result.answer.time_s, ...range.filter((one) => !one.problem).map((one) => one.time_s)];
    const failing = range.filter((one) => one.problem).map((one) => ` With ${one.name}: ${one.problem}.`);
    return `Under other assumptions: ${time(Math.min(...times))} to ${time(Math.max(...times))}.${failing.join('')} `;
  }

  report.answer = (result) => result.answer && element('div', {class: 'answer'},
    element('strong', {}, result.answer.text, result.answer.problem && element('span', {class: 'bad'}, `; ${result.answer.problem}`)),
    element('p', {}, spread(result), result.answer.limited_by && `Limited by ${result.answer.limited_by}.`));

  report.overDowntime = (result) => {
    const namedMax = 8, over = result.migrations.filter(overLimit).sort((a, b) => b.downtime_s - a.downtime_s);
    const count = result.metrics['migrations.over_downtime'] ?? over.length;
    const named = over.slice(0, namedMax).map((m) => `${m.vm} (${time(m.downtime_s)} of ${time(m.forecast.downtime_max_s)})`);
    return count > 0 && element('div', {class: 'failure caveat over-limit'},
      element('strong', {}, `${count} ${count > 1 ? 'migrations' : 'migration'} exceeded the downtime limit`),
      element('p', {}, named.join(', '), count > named.length && ` and ${count - named.length} more`));
  };

  report.alternatives = (result) => {
    if (!result.alternatives || !result.answer) return null;
    const own = {name: 'This run', about: '', problem: result.answer.problem, time_s: result.answer.time_s,
      downtime_s: result.metrics['migration.downtime_s'], bytes_wire: result.metrics['migration.bytes_wire']};
    const rows = [own, ...result.alternatives], longest = Math.max(...rows.map((one) => one.time_s));
    const plain = (overrides) => overrides.replaceAll('"', '').replace(/[,:]/g, '$& ');
    const isQemu = (one) => one.kind === 'qemu';
    return report.table([
      {name: 'Variant', show: (one) => [isQemu(one) ? one.about : one.name,
        one.problem && element('span', {class: 'sub bad'}, one.problem),
        element('span', {class: 'sub'}, isQemu(one) ? 'a model of virsh migrate, with the assumptions of this run' : plain(one.about))]},
      {name: '', show: (one) => element('div', {class: 'meter'}, element('i', {class: one === own ? 'own' : null, style: {width: `${100 * one.time_s / longest}%`}}))},
      {name: 'Time', number: true, show: (one) => report.figure(one.time_s || null, 's')},
      {name: 'Ratio', number: true, show: (one) => report.figure(one.problem ? null : one.time_s / own.time_s, '\u00d7')},
      {name: 'Longest downtime', number: true, show: (one) => report.figure(one.time_s ? one.downtime_s : null, 's')},
      {name: 'On the wire', number: true, show: (one) => report.figure(one.bytes_wire, 'B')},
    ], rows, {label: 'Variants'});
  };

  report.assumptions = (result) => result.assumptions && element('div', {class: 'failure caveat'}, element('strong', {}, 'Assumptions'),
    element('ul', {}, result.assumptions.map((one) => element('li', {}, one))),
    result.overrides && element('p', {class: 'note'}, `Changed for this run: ${result.overrides.join(', ')}`));

  report.limits = (limits, migrations) => {
    if (!limits) return null;
    const phases = [...new Set(limits.map((one) => one.phase))].map((name) => {
      const parts = limits.filter((one) => one.phase === name);
      return {name, parts, time: parts.reduce((sum, one) => sum + one.time_s, 0)};
    });
    const part = (phase, one) => `${one.limit}${one.where && ` (${one.where})`} ${Math.round(100 * one.time_s / phase.time)}\u00a0%`;
    return [report.table([
      {name: 'Phase', show: (phase) => phase.name},
      {name: 'Mean time', number: true, show: (phase) => report.figure(phase.time / migrations, 's')},
      {name: 'Limited by', wide: true, show: (phase) => phase.parts.map((one) => part(phase, one)).join(', ')},
    ], phases, {label: 'Limits'}), element('p', {class: 'note'}, element('code', {}, 'dwcp advise'), ' simulates changes, and ranks them by their gain.')];
  };
})();
