// dwcp capacity: whether each cluster can lose a host or a rack, and how long each host takes to drain.
'use strict';
(() => {
  const element = (...parts) => report.element(...parts);
  const time = (seconds) => report.units.text(seconds, 's');
  const named = (name, key, more) => ({name, value: (row) => row[key], show: (row) => row[key], ...more});
  const figure = (name, key, unit) => ({name, number: true, value: (row) => row[key], show: (row) => report.figure(row[key], unit)});
  const count = (name, key) => named(name, key, {number: true, show: (row) => String(row[key])});
  const verdict = (name, key) => ({name, value: (row) => (row[key] === null ? null : Number(row[key])),
    show: (row) => (row[key] === null ? element('span', {class: 'muted', title: 'It has one rack, or its racks are not known.'}, '\u2013')
      : element('span', {class: `chip ${row[key] ? 'passed' : 'failed'}`}, row[key] ? '\u2713 yes' : '\u2717 no'))});
  const usedShare = (cluster) => cluster.used_bytes / cluster.memory_bytes;

  function clusters(data) {
    const toAdd = (n) => n > 0 && element('span', {class: 'sub'}, `Add ${n} ${n > 1 ? 'hosts' : 'host'} like its largest.`);
    return report.table([
      named('Cluster', 'name'), verdict('Can lose any host', 'can_lose_host'), verdict('Any rack', 'can_lose_rack'),
      count('Hosts', 'hosts'), count('VMs', 'vms'),
      {name: 'Memory used', number: true, value: usedShare, show: (one) => report.figure(usedShare(one), 'share')},
      figure('Patch round', 'patch_round_s', 's'),
      data.clusters.some((one) => one.missing) && named('What is missing', 'missing', {wide: true, show: (one) => [one.missing, toAdd(one.hosts_to_add)]}),
    ].filter(Boolean), data.clusters, {sort: 1, filter: true, label: 'Clusters'});
  }

  function hosts(data) {
    const problem = (host) => host.problem || (host.simulated_problem && `In the simulation: ${host.simulated_problem}`);
    const worstFirst = data.hosts.slice().sort((a, b) => Number(a.passed) - Number(b.passed) || (b.time_s ?? 0) - (a.time_s ?? 0));
    return report.table([
      named('Host', 'name'), data.clusters.length > 1 && named('Cluster', 'cluster'), verdict(data.deadline_s ? 'Drains in time' : 'Drains', 'passed'),
      count('VMs', 'vms'), figure('Memory', 'memory_bytes', 'B'), figure('Drain time', 'time_s', 's'),
      {name: 'Range', number: true, value: (host) => host.time_most_s,
        show: (host) => (host.time_s ? `${time(host.time_least_s)} to ${time(host.time_most_s)}` : '')},
      data.hosts.some((host) => host.simulated_time_s) && figure('Simulated', 'simulated_time_s', 's'),
      {name: 'Limit', wide: true, value: (host) => problem(host) || host.limit, show: (host) => (problem(host) ? element('span', {class: 'bad'}, problem(host))
        : [host.limit, host.limit_where && element('span', {class: 'muted'}, ` ${host.limit_where}`)])},
    ].filter(Boolean), worstFirst, {filter: true, label: 'Hosts'});
  }

  const racks = (data) => data.racks.length > 0 && report.table([
    named('Rack', 'name'), data.clusters.length > 1 && named('Cluster', 'cluster'), verdict('Drains', 'can_drain'), count('VMs', 'vms'),
    figure('Memory', 'memory_bytes', 'B'), figure('Free elsewhere', 'free_elsewhere_bytes', 'B'),
    data.racks.some((rack) => rack.problem) && named('Problem', 'problem', {wide: true}),
  ].filter(Boolean), data.racks, {filter: true, label: 'Racks'});

  report.page('capacity', (data, main) => {
    const able = (key) => data.clusters.filter((one) => one[key]).length;
    const withRacks = data.clusters.filter((one) => one.can_lose_rack !== null).length;
    main.append(...[
      element('div', {class: 'head'}, element('div', {}, element('h1', {}, 'Capacity'), element('p', {class: 'about'}, data.scenario)), report.theme.button()),
      element('div', {class: `verdict ${data.passed ? 'passed' : 'failed'}`, role: 'status'}, element('strong', {}, `${data.passed ? '\u2713' : '\u2717'} ${data.answer}`)),
      data.caveat && element('div', {class: 'failure caveat'}, data.caveat),
      report.cards([
        ['Can lose any host', `${able('can_lose_host')} of ${data.clusters.length}`, 'clusters'],
        withRacks > 0 && ['Can lose any rack', `${able('can_lose_rack')} of ${withRacks}`, 'clusters with several racks'],
        ['Patch round', report.figure(data.patch_round_s, 's'), data.patch_round_s === null ? 'not possible for every cluster'
          : `one host per cluster at a time, ${time(data.maintenance_s)} of maintenance each`],
        ['Fleet', `${data.hosts.length} hosts`, `${data.clusters.reduce((sum, one) => sum + one.vms, 0)} VMs; ${data.at_once} migrations at once per host`],
      ]),
      report.section('Clusters', {}, clusters(data)),
      report.section('Hosts', {}, hosts(data)),
      report.section('Racks', {}, racks(data)),
      report.section('Assumptions', {}, data.assumptions.length > 0 && element('ul', {}, data.assumptions.map((one) => element('li', {}, one)))),
    ].filter(Boolean));
  });
})();
