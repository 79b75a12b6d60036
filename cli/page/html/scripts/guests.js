// The page of one guest.
'use strict';
(() => {
  const {element} = report;
  const {ask, button, buttons, chip, confirm, duration, many, section} = cluster;
  const migrations_max = 5;
  const path_of = (guest, more) => `guests/${encodeURIComponent(guest.uuid)}/${more}`;

  // Only its replica can take a replicated guest over, so its protection is a setting of the replication.
  function replicated_protection(guest, replica) {
    const on = replica.max_data_loss_s > 0;
    return section('protection', 'High availability',
      element('p', {}, on ? `Protected: it fails over to ${replica.to} if its host is confirmed dead, and it loses at most ${duration(replica.max_data_loss_s)}.`
        : 'Not protected: it fails over only on request.'),
      buttons(button(on ? 'Unprotect\u2026' : 'Protect\u2026', () => confirm({
        title: `${on ? 'Unprotect' : 'Protect'} ${guest.name}`, verb: on ? 'Unprotect' : 'Protect', danger: on,
        consequence: on ? 'It fails over only on request.' : `If its host is confirmed dead, it boots on ${replica.to} from its newest recovery point.`,
        fields: [!on && {name: 'max_data_loss_s', label: 'Largest acceptable data loss in seconds', value: Math.max(60, 2 * replica.rpo_s)}],
        act: (values) => ask('PUT', path_of(guest, 'replication'), {max_data_loss_s: 0, ...values}),
      }))));
  }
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
      preview: choices.length > 0 && ((values) => cluster.forecastLine(guest, values)),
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
      buttons(move ? [staging && button('Switch over\u2026', () => cluster.switchOver(move)), button('Cancel\u2026', () => cluster.cancelMigration(move))]
        : [button('Migrate\u2026', () => start(guest, false), may), button('Stage\u2026', () => start(guest, true), may)]),
      ended.length > 0 && cluster.table(['Ended', 'Route', 'Outcome'], ended.map((one) => [cluster.date(one.ended_at), `${one.from} \u2192 ${one.to}`,
        one.outcome === 'completed' ? `in ${duration(one.report.total_time_s)}, downtime ${duration(one.report.downtime_s)}` : [chip(one.outcome, 'failed'), ` ${one.reason}`]])));
  }

  function history(slo) {
    const periods = slo.guests?.[0]?.periods;
    return section('history', 'History', periods?.length ? cluster.periodChart(periods[0].from, slo.to, periods)
      : element('p', {class: slo.error ? 'bad' : 'note'}, slo.error ? `No history: ${slo.error.message}` : 'Nothing is recorded yet.'));
  }

  // A paragraph that gets the forecast when it arrives.
  cluster.forecastLine = (guest, options) => {
    const line = element('p', {class: 'forecast'}, 'Forecasting\u2026');
    const range = (one) => `${duration(one.likely)} (${duration(one.least)} to ${duration(one.most)})`;
    ask('GET', `${path_of(guest, 'forecast')}?${new URLSearchParams(options)}`).then((one) => {
      if (one.refusal) return `${one.to} would refuse it: ${one.refusal}`;
      if (!one.total_time_s) return `No forecast for ${one.to}: ${one.unknown.join('; ') || one.text}`;
      return `Forecast for ${one.to}: ${range(one.total_time_s)}${one.downtime_s ? `, with a downtime of ${range(one.downtime_s)}` : ''}.`;
    }, (error) => `No forecast: ${error.message}`).then((text) => cluster.put(line, text));
    return line;
  };

  async function load(uuid) {
    const replica = cluster.replication.has(uuid) ? await cluster.find(path_of({uuid}, 'replication')) : null;
    const {archives} = await cluster.find('archives') || {archives: []}, listed = archives.find((one) => one.uuid === uuid);
    const archive = listed && await cluster.find(path_of({uuid}, 'archive')).catch((error) => ({...listed, problem: error.message}));
    return {replica, archive, slo: await cluster.loadSlo(uuid).catch((error) => ({error}))};
  }
  cluster.view('guest', 'guests', load, ({replica, archive, slo}, uuid) => {
    const guest = cluster.guestOf(uuid);
    if (!guest) return element('p', {class: 'note'}, 'The cluster has no such guest.');
    return [section('guest', guest.name, element('p', {}, cluster.stateOf(guest), ' on ', cluster.hostLink(guest.host),
      guest.memory_bytes ? ` \u00b7 ${cluster.size(guest.memory_bytes)} \u00b7 ${many(guest.vcpus, 'vCPU')} \u00b7 ` : ' \u00b7 ',
      element('a', {href: `#slo/${encodeURIComponent(guest.name)}`}, 'availability')),
    element('p', {class: 'note'}, guest.uuid), guest.note && element('p', {class: 'bad'}, guest.note)),
    migration(guest), replica && replica.state !== 'stopped' ? replicated_protection(guest, replica) : protection(guest),
    cluster.replicaSection(guest, replica), cluster.archiveSection(guest, archive), history(slo)];
  });
})();
