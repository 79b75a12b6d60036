// The table of all guests: sorting, filters, pages, and actions on a selection.
'use strict';
(() => {
  const {element} = report;
  const {ask, button, chip, confirm, many} = cluster;
  const page_size = 200, find = document.getElementById('find');
  const filters = {state: '', site: '', rack: ''}, selected = new Set();
  let order = {column: null, sign: 1}, page = 0, shown_for = null;

  // A guest whose host is lost may be known only by its replica.
  cluster.guestOf = (uuid) => {
    const replica = cluster.replication.get(uuid);
    return cluster.guest.get(uuid) || (replica && {uuid, name: replica.guest, host: replica.from, state: 'unknown', duplicates: []});
  };
  cluster.stateOf = (guest) => {
    if (cluster.isDown(guest.host)) return chip(`unknown: its host is ${cluster.host.get(guest.host).state}`, 'failed');
    return guest.duplicates.length ? chip('split brain', 'failed') : guest.state;
  };
  function row_of(uuid) {
    const guest = cluster.guestOf(uuid), host = cluster.host.get(guest.host), down = cluster.isDown(guest.host);
    const found = cluster.replication.get(uuid), replica = found?.state === 'stopped' ? null : found;
    return {guest, replica, name: guest.name, host: guest.host, site: host?.site || '', rack: host?.rack || '', memory: guest.memory_bytes || 0,
      state: down ? 'unknown' : guest.duplicates.length ? 'split brain' : guest.state, host_state: down ? host.state : '',
      protection: guest.tie ? 'cannot fail over' : guest.protected ? 'yes' : 'no', to: replica?.to || '',
      urgency: down || guest.duplicates.length ? 2 : Number(Boolean(guest.tie || replica?.rpo_missed))};
  }
  const columns = [
    ['Guest', 'name', ({guest}) => cluster.link(guest.uuid, guest.name)], ['Host', 'host', ({host}) => cluster.hostLink(host)],
    ['Site', 'site'], ['Rack', 'rack'], ['State', 'state', ({guest}) => cluster.stateOf(guest)],
    ['Memory', 'memory', ({memory}) => (memory ? cluster.size(memory) : '\u2013')],
    ['Protected', 'protection', ({guest, protection}) => (guest.tie ? chip(protection, 'failed') : protection)],
    ['Replica', 'to', ({replica}) => (replica ? [replica.to, ' ', replica.rpo_missed && chip('RPO missed', 'failed')] : 'none')],
  ];
  function compare(a, b) {
    const {column, sign} = order;
    if (!column) return b.urgency - a.urgency || cluster.byName(a, b);
    return sign * (column === 'memory' ? a.memory - b.memory : cluster.byName({name: a[column]}, {name: b[column]})) || cluster.byName(a, b);
  }
  const all_rows = () => [...new Set([...cluster.guest.keys(), ...cluster.replication.keys()])].map(row_of);
  const wanted_text = () => find.value.trim().toLowerCase();
  const matches = (row, text) => `${row.name} ${row.host} ${row.site}/${row.rack} ${row.state} ${row.host_state}`.toLowerCase().includes(text);
  const changing = (change) => (event) => {
    change(event.target);
    cluster.redraw();
  };

  function filter_for(name, rows) {
    const values = [...new Set([...rows.map((row) => row[name]), filters[name]])].filter(Boolean).map((value) => ({name: value})).sort(cluster.byName);
    return values.length > 0 && Object.assign(element('select', {'aria-label': `Filter by ${name}`, name}, element('option', {value: ''}, `Any ${name}`),
      values.map((one) => element('option', {value: one.name}, one.name))),
    {value: filters[name], onchange: changing(({value}) => { [filters[name], page] = [value, 0]; })});
  }
  const checkbox = (label, rows) => Object.assign(element('input', {type: 'checkbox', 'aria-label': label}), {
    checked: rows.length > 0 && rows.every(({guest}) => selected.has(guest.uuid)),
    onchange: changing(({checked}) => rows.forEach(({guest}) => selected[checked ? 'add' : 'delete'](guest.uuid))),
  });
  const heading = ([title, column]) => element('th', {scope: 'col', 'aria-sort': order.column === column && (order.sign > 0 ? 'ascending' : 'descending')},
    Object.assign(element('a', {href: location.hash}, title), {onclick: changing(() => { order = {column, sign: order.column === column ? -order.sign : 1}; })}));

  function actions(rows) {
    const names = (some) => cluster.someNames(some.map((row) => row.name));
    const action = (verb, fits, dialog, allowed = cluster.mayAct()) => {
      const some = rows.filter(fits), others = rows.length - some.length;
      return button(`${verb}\u2026`, () => {
        const {consequence, ...rest} = dialog(some);
        confirm({title: `${verb} ${many(some.length, 'guest')}`, verb, ...rest,
          consequence: [names(some), consequence, others > 0 && `This does not apply to ${many(others, 'other selected guest')}.`]});
      }, allowed && some.length > 0);
    };
    const protection = (method) => (some) => cluster.forEach(some, (row) => row.name, ({guest}) => ask(method, `guests/${encodeURIComponent(guest.uuid)}/protection`));
    return [
      action('Migrate', (row) => row.state === 'running', (some) => ({
        verb: 'Preview', consequence: 'The next step shows the plan and its forecast.', fields: [{name: 'to', label: 'Destination', choices: cluster.destinations(null)}],
        act: async ({to}) => {
          const plan = await ask('POST', 'plans', {moves: some.filter((row) => row.host !== to).map(({guest}) => ({guest: guest.uuid, to}))});
          cluster.showPlan(plan);
        }})),
      action('Protect', (row) => !row.guest.protected && !row.replica && row.state !== 'unknown', (some) => ({
        consequence: 'If a host is confirmed dead, other hosts boot its guests from their disks.', act: () => protection('POST')(some)})),
      action('Unprotect', (row) => row.guest.protected && !row.replica, (some) => ({
        danger: true, consequence: 'They stay off if their host fails.', act: () => protection('DELETE')(some)})),
      action('Fail over', (row) => cluster.canFailOver(row.replica), (some) => ({
        danger: true, consequence: `${cluster.dataLoss(some.map((row) => row.replica))} If their hosts are still running, they run twice.`,
        fields: [{name: 'confirm_lost', label: 'I confirm that their hosts are powered off', tick: true, required: true}],
        act: () => cluster.failOver(some.map((row) => row.replica))}), cluster.isAdmin()),
    ];
  }

  // The argument presets the filter by state.
  cluster.view('guests', 'guests', async () => ({}), (data, state) => {
    if (shown_for !== state) [shown_for, filters.state, page] = [state, state, 0];
    const rows = all_rows(), text = wanted_text();
    const found = rows.filter((row) => matches(row, text) && Object.entries(filters).every(([name, value]) => !value || row[name] === value)).sort(compare);
    const chosen = found.filter(({guest}) => selected.has(guest.uuid)), pages = Math.max(1, Math.ceil(found.length / page_size));
    const used = columns.filter(([, column]) => !['site', 'rack'].includes(column) || rows.some((row) => row[column]));
    page = Math.min(page, pages - 1);
    const turn = (label, step) => button(label, changing(() => { page += step; }), page + step >= 0 && page + step < pages);
    return cluster.section('guest-list', 'Guests',
      cluster.buttons(Object.keys(filters).map((name) => filter_for(name, rows)),
        element('span', {class: 'note'}, `${found.length} of ${many(rows.length, 'guest')}${chosen.length ? `, ${chosen.length} selected` : ''}`), actions(chosen),
        pages > 1 && [turn('Previous', -1), element('span', {class: 'note'}, `Page ${page + 1} of ${pages}`), turn('Next', 1)]),
      element('div', {class: 'scroll', tabindex: '0'}, element('table', {},
        element('thead', {}, element('tr', {}, element('th', {scope: 'col'}, checkbox(`Select all ${found.length}`, found)), used.map(heading))),
        element('tbody', {}, found.slice(page * page_size, (page + 1) * page_size).map((row) => element('tr', {},
          element('td', {}, checkbox(`Select ${row.name}`, [row])), used.map(([, column, cell]) => element('td', {}, cell ? cell(row) : row[column]))))))));
  });

  // Enter opens the host or guest of that name, or else the only guest that matches.
  find.addEventListener('keydown', (event) => {
    const text = wanted_text();
    if (event.key !== 'Enter' || cluster.carrying || !text) return;
    const host = [...cluster.host.keys()].find((name) => name.toLowerCase() === text), found = all_rows().filter((row) => matches(row, text));
    const exact = found.filter((row) => row.name.toLowerCase() === text), [row, second] = exact.length ? exact : found;
    if (host) location.hash = `#host/${encodeURIComponent(host)}`;
    else location.hash = row && !second ? `#guest/${encodeURIComponent(row.guest.uuid)}` : '#guests';
  });
})();
