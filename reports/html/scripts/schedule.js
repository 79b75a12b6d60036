// The timeline of migrations with a named row for each VM. It follows the zoom of the charts.
'use strict';
(() => {
  const {element} = report;
  const time = (seconds) => report.units.text(seconds, 's');
  const route = (phase) => `${phase.from} \u2192 ${phase.to}`;
  const names = new Intl.Collator('en', {numeric: true});
  const orders = {
    'start': (a, b) => a.phases[0].begin - b.phases[0].begin,
    'duration': (a, b) => b.duration - a.duration,
    'VM': (a, b) => names.compare(a.vm, b.vm),
    'source': (a, b) => names.compare(a.phases[0].from, b.phases[0].from),
    'destination': (a, b) => names.compare(a.phases[0].to, b.phases[0].to),
  };

  // The style sheet positions it within the visible time range.
  function span(attributes, {begin, end = begin}, text) {
    const node = element('span', attributes, text);
    node.style.setProperty('--begin', begin);
    node.style.setProperty('--end', end);
    return node;
  }

  function row(vm, phases) {
    const outcome = (phase) => phase.outcome.replace('_', ' ');
    const bars = phases.map((phase) => {
      const title = `${vm}: ${route(phase)}, ${outcome(phase)}\n${time(phase.begin)} to ${time(phase.end)}, downtime ${time(phase.downtime)}`;
      return [span({class: phase.outcome === 'completed' ? 'copy' : 'incomplete', title}, phase),
        phase.stopped && span({class: 'pause', title}, phase.stopped)];
    });
    const duration = phases.reduce((sum, phase) => sum + phase.end - phase.begin, 0);
    const failed = phases.some((phase) => phase.outcome !== 'completed');
    const where = phases.length > 1 ? `${phases.length} migrations` : route(phases[0]);
    return {vm, phases, duration, text: [vm, ...phases.map(route), ...phases.map(outcome)].join(' ').toLowerCase(),
      node: element('div', {class: 'row'}, element('span', {class: failed ? 'bad' : null, title: vm}, failed && '\u2715 ', vm),
        element('span', {class: 'route muted', title: where}, where), element('div', {class: 'track'}, bars),
        element('span', {class: 'muted'}, time(duration)))};
  }

  // {box, show(low, high)}, times in seconds.
  report.schedule = (board) => {
    const byVm = new Map(board.phases.map((phase) => [phase.vm, []]));
    for (const phase of board.phases) byVm.get(phase.vm).push(phase);
    const rows = [...byVm].map(([vm, phases]) => row(vm, phases));
    const axis = element('div', {class: 'track'}), list = element('div', {class: 'rows'}), count = element('span', {class: 'muted'});
    const filter = element('input', {class: 'filter', type: 'search', placeholder: 'VM, host or outcome', 'aria-label': 'Filter migrations', oninput: arrange});
    const order = element('select', {'aria-label': 'Sort migrations', onchange: arrange},
      Object.keys(orders).map((name) => element('option', {value: name}, `by ${name}`)));
    function arrange() {
      const wanted = filter.value.trim().toLowerCase(), shown = rows.filter((one) => one.text.includes(wanted));
      list.replaceChildren(...shown.sort(orders[order.value]).map((one) => one.node));
      count.textContent = `${shown.length} of ${rows.length} VMs`;
    }
    arrange();
    const box = element('div', {class: 'chart schedule'}, element('h3', {}, 'Migrations by VM'),
      rows.length > 1 && element('div', {class: 'controls'}, filter, order, count),
      element('div', {class: 'frame', tabindex: '0', role: 'region', 'aria-label': 'Migrations by VM'},
        element('div', {class: 'row scale-row muted'}, element('span', {}, 'VM'), element('span', {class: 'route'}, 'Hosts'), axis, element('span', {}, 'Took')), list),
      element('div', {class: 'key'}, [['copy', 'migrating'], ['pause', 'guest paused'], ['incomplete', '\u2715 not completed']]
        .map(([name, text]) => element('span', {}, element('i', {class: name}), text))));
    return {box, show(low, high) {
      box.style.setProperty('--low', low);
      box.style.setProperty('--range', high - low);
      const labelWidth = (high - low) * 55 / axis.clientWidth;
      axis.replaceChildren(...report.ticks(Math.max(low, 0), high, Math.max(3, axis.clientWidth / 70), 's').filter((t) => t + labelWidth < high)
        .map((t) => span({}, {begin: t}, report.tickText(t, 's', board.end))));
    }};
  };
})();
