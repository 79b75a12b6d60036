// The list of guests, and the page of one.
'use strict';
(() => {
  const {element} = report;
  const {ask, button, buttons, chip, confirm, duration, many, section} = cluster;
  const rows_max = 200, migrations_max = 5;
  const path_of = (guest, more) => `guests/${encodeURIComponent(guest.uuid)}/${more}`;

  function state_of(guest) {
    const host = cluster.host.get(guest.host);
    if (host && host.state !== 'alive') return chip(`unknown: its host is ${host.state}`, 'failed');
    return guest.duplicates.length ? chip('split brain', 'failed') : guest.state;
  }
  // A guest whose host is lost may be known only by its replica.
  const absent = (one) => ({uuid: one.uuid, name: one.guest, host: one.from, state: 'unknown', duplicates: []});
  const guest_of = (uuid) => cluster.guest.get(uuid) || (cluster.replication.has(uuid) && absent(cluster.replication.get(uuid)));

  cluster.view('guests', 'guests', async () => ({}), () => {
    const text = document.getElementById('find').value.trim().toLowerCase();
    const found = [...new Set([...cluster.guest.keys(), ...cluster.replication.keys()])].map(guest_of)
      .filter((guest) => `${guest.name} ${guest.host}`.toLowerCase().includes(text)).sort(cluster.byName);
    return section('guest-list', 'Guests', cluster.table(['Guest', 'Host', 'State', 'Memory', 'Protected', 'Replica'], found.slice(0, rows_max).map((guest) => {
      const replica = cluster.replication.get(guest.uuid);
      return [cluster.link(guest.uuid, guest.name), guest.host, state_of(guest), guest.memory_bytes ? cluster.size(guest.memory_bytes) : '\u2013',
        guest.tie ? chip('cannot fail over', 'failed') : guest.protected ? 'yes' : 'no',
        replica && replica.state !== 'stopped' ? [replica.to, ' ', replica.rpo_missed && chip('RPO missed', 'failed')] : 'none'];
    })), found.length > rows_max && element('p', {class: 'note'}, `${rows_max} of ${found.length} guests; search for the others`));
  });

  function protection(guest) {
    const on = guest.protected;
    return section('protection', 'High availability',
      element('p', {}, on ? 'Protected: it restarts on another host if its host is confirmed dead.' : 'Not protected: it stays off if its host fails.'),
      guest.tie && element('p', {class: 'bad'}, `It cannot fail over: ${guest.tie}`),
      buttons(button(on ? 'Unprotect\u2026' : 'Protect\u2026', () => confirm({
        title: `${on ? 'Unprotect' : 'Protect'} ${guest.name}`, verb: on ? 'Unprotect' : 'Protect', danger: on,
        consequence: on ? 'It stays off if its host fails.' : 'If its host is confirmed dead, another host boots it from its disks. Its memory is lost then.',
        act: () => ask(on ? 'DELETE' : 'POST', path_of(guest, 'protection')),
      }))));
  }

  cluster.switchOver = (move) => confirm({
    title: `Switch ${move.guest} over to ${move.to}`, verb: 'Switch over',
    consequence: move.progress.staging.state === 'ready' ? `It pauses for about ${duration(move.progress.downtime_predicted_s)}.`
      : 'It is not ready, so the switchover takes as long as an ordinary migration may.',
    fields: [{name: 'in_s', label: 'Delay in seconds', value: 0}],
    act: (values) => ask('POST', `migrations/${encodeURIComponent(move.id)}/switchover`, values),
  });
  function start(guest, stage) {
    const choices = cluster.destinations(guest.host);
    confirm({
      title: `${stage ? 'Stage' : 'Migrate'} ${guest.name}`, verb: stage ? 'Stage' : 'Migrate',
      consequence: !choices.length ? 'No other host accepts guests now.' : stage
        ? 'It is copied and kept current until you switch over, for at most a day. Meanwhile its replication pauses, and libvirt refuses its backups.'
        : 'It keeps running, except for a short pause at the end.',
      fields: choices.length ? [{name: 'to', label: 'Destination', choices}, {name: 'copy_storage', label: 'Also copy disks that are not shared', tick: true}] : [],
      act: choices.length > 0 && ((values) => ask('POST', 'migrations', {guest: guest.uuid, stage, ...values})),
    });
  }
  function migration(guest) {
    const move = cluster.movingOf(guest), staging = move?.progress?.staging;
    const ended = [...cluster.migration.values()].filter((one) => one.uuid === guest.uuid && one.state === 'ended').slice(-migrations_max).reverse();
    const may = cluster.mayAct() && guest.state === 'running' && cluster.host.get(guest.host)?.state === 'alive';
    return section('migration', 'Migration',
      element('p', {}, move ? `To ${move.to}: ${cluster.phase(move)}${staging ? `, ${cluster.size(move.progress.bytes_remaining)} left` : ''}` : 'None in progress.'),
      staging?.warning && element('p', {class: 'note'}, staging.warning),
      buttons(move ? [staging && button('Switch over\u2026', () => cluster.switchOver(move)), button('Cancel\u2026', () => confirm({
        title: `Cancel the migration of ${guest.name}`, verb: 'Cancel it', consequence: `It keeps running on ${move.from}, and the copy is dropped.`,
        act: () => ask('DELETE', `migrations/${encodeURIComponent(move.id)}`),
      }))] : [button('Migrate\u2026', () => start(guest, false), may), button('Stage\u2026', () => start(guest, true), may)]),
      ended.length > 0 && cluster.table(['Ended', 'Route', 'Outcome'], ended.map((one) => [cluster.date(one.ended_at), `${one.from} \u2192 ${one.to}`,
        one.outcome === 'completed' ? `in ${duration(one.report.total_time_s)}, downtime ${duration(one.report.downtime_s)}` : [chip(one.outcome, 'failed'), ` ${one.reason}`]])));
  }

  async function load(uuid) {
    const replica = cluster.replication.has(uuid) ? await cluster.find(path_of({uuid}, 'replication')) : null;
    const {archives} = await cluster.find('archives') || {archives: []}, listed = archives.find((one) => one.uuid === uuid);
    const archive = listed && await cluster.find(path_of({uuid}, 'archive')).catch((error) => ({...listed, problem: error.message}));
    return {replica, archive};
  }
  cluster.view('guest', 'guests', load, ({replica, archive}, uuid) => {
    const guest = guest_of(uuid);
    if (!guest) return element('p', {class: 'note'}, 'The cluster has no such guest.');
    return [section('guest', guest.name, element('p', {}, state_of(guest), ` on ${guest.host}`,
      guest.memory_bytes ? ` \u00b7 ${cluster.size(guest.memory_bytes)} \u00b7 ${many(guest.vcpus, 'vCPU')} \u00b7 ` : ' \u00b7 ',
      element('a', {href: `#slo/${encodeURIComponent(guest.name)}`}, 'availability')),
    element('p', {class: 'note'}, guest.uuid), guest.note && element('p', {class: 'bad'}, guest.note)),
    migration(guest), protection(guest), cluster.replicaSection(guest, replica), cluster.archiveSection(guest, archive)];
  });
})();
