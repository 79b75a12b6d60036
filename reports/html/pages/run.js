// One run.
'use strict';
report.page('run', (data, main) => {
  const {result} = data, {migrations, metrics, bottleneck} = result;
  const done = migrations.filter((m) => m.outcome === 'completed');
  const one = migrations.length === 1 ? migrations[0] : null;
  const metric = (name) => (typeof metrics[name] === 'number' ? metrics[name] : undefined);
  const figure = (name) => report.figure(metric(name), report.units.unitOf(name));
  const drills = metric('drills.passed') + metric('drills.failed');
  const many = migrations.length > 1 ? 'longest' : null;
  const forecast = one && one.forecast && one.forecast.downtime_max_s > 0 ? `limit ${report.units.text(one.forecast.downtime_max_s, 's')}` : many;

  const sample = !result.not_verified && /^flow 1:(\d+)$/.exec(result.fidelity);
  main.append(report.element('div', {class: 'head'},
    report.element('div', {}, report.element('h1', {}, result.scenario), report.element('p', {class: 'about'}, result.about),
      ...(sample ? [report.element('p', {class: 'about'}, `Sampled: one page represents ${sample[1]}. Individual downtimes are approximate.`)] : [])),
    report.theme.button()));
  main.append(...[report.answer(result), report.verdict(result), report.unmet(result.unmet), report.overDowntime(result)].filter(Boolean));
  main.append(report.cards([
    migrations.length > 1 && ['Migrations', `${metric('migrations.completed') ?? done.length} of ${migrations.length + data.migrations_left_out}`, 'completed'],
    metric('evacuation.finished') > 0 && ['Evacuation', figure('evacuation.last_s'),
      metric('evacuation.left_behind') > 0 ? `${metric('evacuation.left_behind')} left behind` : 'until the last VM left'],
    metric('migration.total_time_s') > 0 && ['Total time', figure('migration.total_time_s'), many],
    metric('migration.downtime_s') !== undefined && done.length > 0 && ['Downtime', figure('migration.downtime_s'), forecast],
    one && one.rounds > 0 && ['Rounds', String(one.rounds), metric('migration.throttle_percent') > 0 ? `throttled to ${metric('migration.throttle_percent')} %` : 'not throttled'],
    one && metric('amst.goodput_bps') > 0 && ['Goodput', figure('amst.goodput_bps'),
      metric('amst.link_utilisation') !== undefined ? `${report.units.text(metric('amst.link_utilisation'), 'share')} of the paths` : null],
    !one && metric('amst.link_utilisation') > 0 && ['Paths used', figure('amst.link_utilisation'), 'while migrating'],
    metric('migration.bytes_wire') > 0 && ['On the wire', figure('migration.bytes_wire'),
      metric('hde.ratio') ? (metric('hde.ratio') < 1.05 ? 'as much as guest memory' : `guest memory is ${report.units.text(metric('hde.ratio'), '\u00d7')} that`) : null],
    bottleneck && result.topology.links.length > 1 && [bottleneck.saturated ? 'Bottleneck' : 'Busiest link', report.figure(bottleneck.utilisation, 'share'), bottleneck.link],
    ...report.outageCards(result),
    metric('failovers.completed') > 0 && ['Failovers', figure('failovers.completed'), `within ${report.units.text(metric('failover.recovery_s'), 's')} of the loss`],
    metric('failover.data_loss_s') !== undefined && ['Data loss', figure('failover.data_loss_s'), 'maximum'],
    metric('replication.lag_s') > 0 && ['Replication lag', figure('replication.lag_s'), `maximum; RPO misses: ${metric('replication.rpo_misses')}`],
    drills > 0 && ['Drills', `${metric('drills.passed')} of ${drills}`, 'passed'],
    metric('faults.injected') > 0 && ['Faults', figure('faults.injected'), metric('agents.restarts') > 0 ? `agent restarts: ${metric('agents.restarts')}` : null],
  ]));
  main.append(...[report.alternatives(result), report.thresholds(result.thresholds), report.assumptions(result), report.notVerified([result])].filter(Boolean));
  main.append(report.replay(result.reproduce));

  const all = migrations.length + data.migrations_left_out;
  const partial = (some, why) => some.length > 0 && some.length < all && report.element('p', {class: 'note'},
    `This covers ${some.length} of ${all} migrations: ${data.migrations_left_out > 0 ? 'the others are in result.json' : why}.`);
  const timelines = report.timelineSection(data);
  const parts = [
    report.section('Violations', {}, report.violations(result.violations)),
    report.section('Outages and recovery', {}, report.outages(result)),
    report.section('Limits', {}, report.limits(result.limits, all)),
    report.section('Topology', {}, report.bottleneck(bottleneck), report.topology(result.topology, result.links, result.lost_sites)),
    timelines && timelines[0],
    report.section('Bytes by encoding class', {}, report.bytes(migrations), partial(migrations.filter((m) => m.bytes_guest > 0), 'pass-through has no classes')),
    report.section('Distribution of migrations', {}, report.distributionsOf(migrations), done.length >= 5 && partial(done, 'those that completed')),
    report.section('Migrations', {}, report.migrations(migrations, data.migrations_left_out)),
    report.section('Events', {}, report.events(data.events, data.events_left_out)),
    report.section('All metrics', {}, report.element('details', {}, report.element('summary', {}, `${Object.keys(metrics).length} metrics`), report.table([
      {name: 'Metric', value: (m) => m[0], show: (m) => report.element('code', {}, m[0])},
      {name: 'Value', number: true, value: (m) => m[1], show: (m) => report.figure(m[1], report.units.unitOf(m[0]))},
    ], Object.entries(metrics).flatMap(([name, value]) => (typeof value === 'number' ? [[name, value]]
      : Object.entries(value).map(([which, v]) => [`${name}.${which}`, v]))), {filter: true, label: 'Metrics'}))),
    report.section('Environment', {}, report.environment([
      ['world', result.world === 'sim' ? `simulated, ${result.fidelity} fidelity` : 'live'], ['seed', String(result.seed)], ['file', result.file],
      ...Object.entries(result.swept || {}), ['scenario time', report.figure(result.virtual_time_s, 's')],
      ['wall time', report.figure(result.wall_time_s, 's')], ['simulator events', result.events ? report.figure(result.events, '1') : ''],
      ['security', [...new Set(migrations.map((m) => m.security).filter(Boolean))].join('; ')], ['commit', result.commit],
      ['machine', report.machineText(result.machine)], ...report.versionPairs(result.versions)])),
  ].filter(Boolean);
  main.append(...parts);
  if (timelines) timelines[1]();
});
