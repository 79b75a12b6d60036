// The views besides the overview: their tabs, their refresh, and what they are made of.
'use strict';
(() => {
  const {element, units} = report;
  const refresh_ms = 2000;
  const box = document.getElementById('view'), views = new Map();
  let current = null, data = null, failure = '', turn = 0, timer = 0;

  // load(argument) fetches what events do not carry. draw(data, argument) returns the nodes.
  cluster.view = (name, tab, load, draw) => views.set(name, {tab, load, draw});

  // Changes the nodes in place, so that focus and a click in progress survive a refresh.
  function patch(parent, wanted) {
    wanted.forEach((node, at) => {
      const old = parent.childNodes[at];
      if (!old) return parent.append(node);
      if (old.nodeName !== node.nodeName) return old.replaceWith(node);
      if (!node.attributes) return cluster.put(old, node.textContent);
      for (const name of old.getAttributeNames()) if (!node.hasAttribute(name)) old.removeAttribute(name);
      for (const name of node.getAttributeNames())
        if (name !== 'style' && old.getAttribute(name) !== node.getAttribute(name)) old.setAttribute(name, node.getAttribute(name));
      old.style.left = node.style.left;
      old.style.width = node.style.width;
      const {onclick, onchange, checked, value} = node;
      Object.assign(old, {onclick, onchange});
      patch(old, [...node.childNodes]);
      if (node.nodeName === 'INPUT') old.checked = checked;
      if (node.nodeName === 'SELECT' && old.value !== value) old.value = value;
    });
    while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
  }
  cluster.patch = (parent, ...nodes) => patch(parent, [...element('div', {}, nodes.flat(3).filter(Boolean)).childNodes]);

  function draw() {
    if (!current) return;
    cluster.patch(box, failure && element('p', {class: 'bad', role: 'alert'}, `Not up to date: ${failure}`),
      data ? current.view.draw(data, current.argument) : !failure && element('p', {class: 'note'}, 'Loading\u2026'));
  }
  cluster.refresh = async () => {
    const own = ++turn;
    clearTimeout(timer);
    if (!current) return;
    const [loaded, why] = await current.view.load(current.argument).then((all) => [all, ''], (error) => [data, error.message]);
    if (own !== turn) return;
    [data, failure] = [loaded, why];
    draw();
    timer = setTimeout(cluster.refresh, refresh_ms);
  };
  cluster.route = () => {
    const [name, argument = ''] = location.hash.slice(1).split(/\/(.*)/);
    current = views.has(name) ? {view: views.get(name), argument: new URLSearchParams(`a=${argument}`).get('a')} : null;
    [data, failure] = [null, ''];
    box.replaceChildren();
    box.hidden = !current;
    document.querySelector('main').hidden = Boolean(current);
    for (const tab of document.querySelectorAll('#tabs a')) {
      if (tab.hash.slice(1) === (current ? current.view.tab : '')) tab.setAttribute('aria-current', 'page');
      else tab.removeAttribute('aria-current');
    }
    draw();
    cluster.refresh();
    cluster.touchAll();
  };
  window.addEventListener('hashchange', cluster.route);
  cluster.redraw = draw;
  cluster.drawn(({kinds}) => { if (kinds.size > 1 || !kinds.has('path')) draw(); });
  document.getElementById('find').addEventListener('input', draw);

  // Null where the thing does not exist.
  cluster.find = (path) => cluster.ask('GET', path).catch((error) => {
    if (error.status !== 404) throw error;
    return null;
  });
  cluster.isAdmin = () => cluster.mayAct() && cluster.about.you?.role !== 'operator';
  cluster.destinations = (from) => [...cluster.host.values()].filter((host) => host.name !== from && cluster.takesGuests(host))
    .sort(cluster.byName).map((host) => host.name);
  cluster.duration = (seconds) => units.text(seconds, 's').replace(/\.0+(?=\D)/, '');
  cluster.date = (time) => new Date(time).toLocaleString([], {hourCycle: 'h23'});
  cluster.link = (uuid, name) => element('a', {href: `#guest/${encodeURIComponent(uuid)}`}, name);
  cluster.chip = (text, style) => element('span', {class: `chip ${style}`}, text.replaceAll('_', ' '));
  cluster.section = (id, title, ...children) => element('section', {id}, element('h2', {}, title), children.flat(3).filter(Boolean));
  cluster.buttons = (...buttons) => element('div', {class: 'buttons'}, buttons);
  cluster.table = (heads, rows) => element('div', {class: 'scroll', tabindex: '0'}, element('table', {},
    element('thead', {}, element('tr', {}, heads.map((head) => element('th', {scope: 'col'}, head)))),
    element('tbody', {}, rows.map((cells) => element('tr', {}, cells.map((cell) => element('td', {}, cell)))))));
  cluster.button = (text, onclick, allowed = cluster.mayAct()) => Object.assign(element('button', {type: 'button', disabled: !allowed}, text), {onclick});

  // Recovery points in time. `choose(point)` is called for a click.
  cluster.timeline = (points, choose, allowed = cluster.mayAct()) => {
    const dots_max = 60;
    if (!points.length) return element('p', {class: 'note'}, 'No recovery point yet.');
    const first = Date.parse(points[0].time), span = Date.parse(points.at(-1).time) - first, step = Math.ceil(points.length / dots_max);
    const dots = points.filter((point, at) => at === 0 || (points.length - 1 - at) % step === 0).map((point) => {
      const dot = cluster.button('', () => choose(point), allowed);
      dot.title = `#${point.sequence}, ${cluster.date(point.time)}${point.quiesced ? ', quiesced' : ''}`;
      dot.setAttribute('aria-label', `Recovery point ${dot.title}`);
      dot.className = point.quiesced ? 'quiesced' : '';
      dot.style.left = `${span > 0 ? Math.max(0, Math.min(100, 100 * (Date.parse(point.time) - first) / span)) : 100}%`;
      return dot;
    });
    return [element('div', {class: 'points', role: 'group', 'aria-label': 'Recovery points'}, dots), element('p', {class: 'note span'},
      [cluster.date(points[0].time), cluster.many(points.length, 'point'), cluster.date(points.at(-1).time)].map((text) => element('span', {}, text)))];
  };
})();
