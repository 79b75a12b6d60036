// What the hosts think of the ways between them: each from and to each where there is room, else those of one host.
'use strict';
(() => {
  const {element, units} = report;
  const {put} = cluster;
  const column = 118;  // pixels that one takes at least
  const section = document.getElementById('paths'), box = document.getElementById('between');
  const choice = element('select', {'aria-label': 'Paths from', onchange: () => lay_out()});
  const cells = new Map();  // "from>to" to its cell, of those that are shown
  let laid = '';

  function cell(from, to) {
    const one = {rate: element('b'), more: element('span', {class: 'sub'})};
    one.node = element('td', {}, one.rate, one.more);
    cells.set(`${from}>${to}`, one);
    draw(one, cluster.pathBetween(from, to));
    return one.node;
  }
  function draw(one, path) {
    one.node.className = path ? `path ${path.mode || ''}` : 'muted';
    one.node.title = path ? path.text : '';
    put(one.rate, !path ? '\u2013' : path.rate_bps ? `${path.rate_is_least ? '\u2265 ' : ''}${units.text(path.rate_bps, 'bit/s')}` : 'not measured');
    put(one.more, !path ? '' : [path.mode || 'not known yet', path.rtt_s ? units.text(path.rtt_s, 's') : null,
      path.loss ? `${units.text(path.loss, 'share')} loss` : null].filter(Boolean).join(' \u00b7 '));
  }

  function matrix(hosts) {
    return [element('div', {class: 'scroll'}, element('table', {class: 'matrix'},
      element('thead', {}, element('tr', {}, element('th', {}, 'from \\ to'), hosts.map((to) => element('th', {scope: 'col'}, to)))),
      element('tbody', {}, hosts.map((from) => element('tr', {}, element('th', {scope: 'row'}, from),
        hosts.map((to) => (from === to ? element('td', {class: 'self'}) : cell(from, to))))))))];
  }
  function list(hosts) {
    const from = hosts.includes(choice.value) ? choice.value : hosts[0];
    if (choice.length !== hosts.length || choice.value !== from) choice.replaceChildren(...hosts.map((host) => element('option', {value: host}, host)));
    choice.value = from;
    const known = hosts.filter((to) => cluster.pathBetween(from, to));
    return [element('p', {class: 'from'}, 'from ', choice), known.length ? element('table', {class: 'ways'}, element('tbody', {}, known.map((to) =>
      element('tr', {}, element('th', {scope: 'row'}, to), cell(from, to))))) : element('p', {class: 'note'}, `${from} has measured no paths yet.`)];
  }
  function lay_out() {
    const hosts = [...cluster.host.values()].sort(cluster.byName).map((host) => host.name);
    const focused = document.activeElement === choice;
    cells.clear();
    section.hidden = hosts.length < 2;
    if (!cluster.path.size) box.replaceChildren(element('p', {class: 'note'}, 'No measurements yet. Paths are measured when hosts exchange data.'));
    else if (!section.hidden) box.replaceChildren(...(section.clientWidth >= column * (hosts.length + 1) ? matrix(hosts) : list(hosts)));
    if (focused) choice.focus();
  }
  // Laid out again only when hosts, paths or room have become others: a reader's place in the table stays.
  cluster.drawn(({kinds}) => {
    const now = `${cluster.host.size} ${cluster.path.size} ${document.body.clientWidth}`;
    if (now !== laid) lay_out();
    else if (kinds.has('path') || kinds.has('all')) for (const [name, one] of cells) draw(one, cluster.path.get(name));
    laid = now;
  });
  window.addEventListener('resize', () => cluster.touch('path'));
})();
