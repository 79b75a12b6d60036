// The page of one host: its state, its guests, and its incidents.
'use strict';
(() => {
  const {element} = report;
  const {chip, many, section, size, table} = cluster;

  cluster.hostLink = (name) => element('a', {href: `#host/${encodeURIComponent(name)}`}, name);

  function facts(host) {
    const down = cluster.isDown(host.name);
    return [element('p', {}, chip(down || host.takes_guests ? host.state : 'maintenance', down ? 'failed' : 'neutral'), ' ',
      [host.site && `site ${host.site}`, host.rack && `rack ${host.rack}`, host.version && `dwcp ${host.version}`, host.endpoints.join(', ')].filter(Boolean).join(' \u00b7 ')),
    down ? element('p', {class: 'bad'}, host.text) : element('p', {class: 'note'}, [`agent up ${cluster.duration(host.uptime_s)}`,
      host.memory_bytes > 0 && `${size(host.memory_free_bytes)} of ${size(host.memory_bytes)} free`,
      host.processors > 0 && `${(host.processors_used || 0).toFixed(1)} of ${many(host.processors, 'CPU')} busy`].filter(Boolean).join(' \u00b7 '))];
  }
  function history(name, slo) {
    const incidents = slo.incidents.filter((one) => one.hosts.includes(name));
    return section('incidents', 'Incidents', slo.history_from && cluster.periodChart(slo.history_from, slo.to,
      incidents.map((one) => ({from: one.started_at, to: one.ended_at || slo.to, state: 'incident', cause: one.kind}))), cluster.incidentTable(incidents));
  }
  cluster.view('host', '', () => cluster.loadSlo('').catch((error) => ({error})), (slo, name) => {
    const host = cluster.host.get(name);
    if (!host) return element('p', {class: 'note'}, 'The cluster has no such host.');
    return [section('host', name, facts(host)), slo.error ? element('p', {class: 'bad'}, `No history: ${slo.error.message}`) : history(name, slo),
      section('host-guests', many(cluster.guestsOf(name).size, 'guest'), table(['Guest', 'State', 'Memory', 'Protected'],
        [...cluster.guestsOf(name).values()].sort(cluster.byName).map((guest) => [cluster.link(guest.uuid, guest.name), cluster.stateOf(guest),
          size(guest.memory_bytes), guest.protected ? 'yes' : 'no'])))];
  });
})();
