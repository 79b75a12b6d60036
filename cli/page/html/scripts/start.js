// The head of the page, and its beginning.
'use strict';
(() => {
  const {element} = report;
  const {put, many} = cluster;
  const by_id = (id) => document.getElementById(id);
  const key = 'dwcp.colours';

  report.theme.start();
  const colours = report.theme.button();
  colours.addEventListener('change', () => localStorage.setItem(key, colours.selectedIndex));
  colours.selectedIndex = Number(localStorage.getItem(key)) || 0;
  colours.dispatchEvent(new Event('change'));
  document.querySelector('.top').append(colours);
  // The token of the address has done its work.
  if (location.search) history.replaceState(null, '', location.pathname + location.hash);
  cluster.route();

  cluster.drawn(({kinds}) => {
    if (kinds.size === 1 && kinds.has('path')) return;
    const moving = [...cluster.migration.values()].filter((move) => move.state !== 'ended').length;
    const away = [...cluster.host.values()].filter((host) => host.state !== 'alive').length;
    const late = [...cluster.replication.values()].filter((one) => one.rpo_missed).length;
    put(by_id('name'), cluster.about.cluster || 'dwcp');
    put(by_id('sum'), [many(cluster.host.size, 'host') + (away ? `, ${away} not answering` : ''), many(cluster.guest.size, 'guest'), moving ? `${moving} migrating` : null,
      late ? `RPO missed for ${many(late, 'guest')}` : null].filter(Boolean).join(' \u00b7 '));
    document.title = `${moving ? `(${moving}) ` : ''}${cluster.about.cluster || 'dwcp'} \u00b7 dwcp`;
  });

  const lost = by_id('lost'), title = element('b'), reason = element('span');
  lost.append(element('div', {}, title, reason), element('button', {type: 'button', onclick: () => cluster.tryNow()}, 'Retry now'));
  // Another agent may take over at any time.
  cluster.drawn(() => {
    const {answered_by: by, you} = cluster.about;
    put(by_id('link'), cluster.live ? `live from ${by}${you ? ` \u00b7 ${you.name}, ${you.role}` : ''}` : 'no agent');
  });
  cluster.listen(({live, why, since}) => {
    document.body.classList.toggle('stale', !live);
    by_id('link').className = `link ${live ? 'live' : 'away'}`;
    lost.hidden = live;
    if (!live) {
      put(title, cluster.host.size ? `No response from the agent since ${cluster.clock(since)}. The data shown may be stale.` : 'No agent answers.');
      put(reason, `${why}. Reconnecting automatically.`);
    }
    if (live && !cluster.seen) cluster.tellHistory();
    if (live) cluster.checkHealth();
    cluster.seen = cluster.seen || live;
    cluster.touchAll();
  });
})();
