// A guest's replica: its settings and recovery points, failover, and the undoing of one.
'use strict';
(() => {
  const {element} = report;
  const {ask, button, buttons, chip, confirm, date, duration, many} = cluster;
  const path_of = (guest, more = 'replication') => `guests/${encodeURIComponent(guest.uuid)}/${more}`;

  // Failovers and drills report each guest's refusal in a successful response.
  async function recover(path, request) {
    const [{error}] = (await ask('POST', path, request)).guests;
    if (error) throw new Error(error);
  }
  const point_field = (points, chosen) => ({name: 'sequence', label: 'Recovery point', value: String(chosen.sequence),
    choices: [...points].reverse().map((point) => [String(point.sequence), `#${point.sequence}, ${date(point.time)}`])});

  function configure(guest, replica) {
    // A replica in the guest's own site is lost with that site, so other sites come first.
    const site_of = (name) => cluster.host.get(name)?.site, is_near = (name) => Boolean(site_of(name)) && site_of(name) === site_of(guest.host);
    const hosts = cluster.destinations(guest.host).sort((a, b) => is_near(a) - is_near(b));
    const choices = [...new Set(replica ? [replica.to, ...hosts] : hosts)]
      .map((name) => [name, site_of(name) ? `${name} (${is_near(name) ? 'same site' : site_of(name)})` : name]);
    confirm({
      title: `Replicate ${guest.name}`, verb: replica ? 'Save' : 'Replicate',
      consequence: replica ? 'A shorter history deletes the older recovery points. Another host starts with a full copy.'
        : 'Its disks are copied to another host, and kept current.',
      fields: [{name: 'to', label: 'Host', choices}, {name: 'rpo_s', label: 'RPO in seconds', value: replica?.rpo_s ?? 10},
        {name: 'keep_s', label: 'History in seconds', value: replica?.keep_s ?? 3600},
        {name: 'max_data_loss_s', label: 'Fail over automatically up to this data loss in seconds; 0: never', value: replica?.max_data_loss_s ?? 0}],
      act: (values) => ask('PUT', path_of(guest), values),
    });
  }
  function fail_over(guest, replica, point) {
    const is_lost = cluster.host.get(replica.from)?.state !== 'alive';
    confirm({
      title: `Fail ${guest.name} over to ${replica.to}`, verb: 'Fail over', danger: true,
      consequence: ['It boots from the recovery point. All writes after that point are lost.',
        is_lost ? `If ${replica.from} is still running, the guest runs twice.` : `${replica.from} answers: shut the guest down first, or migrate it instead.`],
      fields: [point && point_field(replica.points, point),
        is_lost && {name: 'confirm_lost', label: `${replica.from} is powered off (needs the admin role)`, tick: true, required: true}],
      act: ({sequence, ...more}) => recover('failovers', {guest: guest.uuid, ...more, ...sequence && {sequence: Number(sequence)}}),
    });
  }
  function kept_points(guest, replica) {
    const is_active = guest.state !== 'off';
    const undo = (point) => confirm({
      title: `Undo the failover of ${guest.name}`, verb: 'Start from this point', danger: true,
      consequence: ['It boots again from another of the kept points, and loses what it has written since the failover.',
        is_active && 'If that point can be used, the guest is powered off first, without a clean shutdown.'],
      fields: [point_field(replica.kept_points, point), is_active && {name: 'power_off', label: `Power ${guest.name} off`, tick: true, required: true}],
      act: ({sequence, ...more}) => recover('failovers', {guest: guest.uuid, sequence: Number(sequence), ...more}),
    });
    return element('section', {id: 'kept'}, element('h3', {}, 'Before the failover'), element('p', {class: 'note'}, `Kept until ${date(replica.kept_until)}.`),
      cluster.timeline(replica.kept_points, undo),
      buttons(button('Undo\u2026', () => undo(replica.kept_points.at(-1))), button('Commit\u2026', () => confirm({
        title: `Commit the failover of ${guest.name}`, verb: 'Delete them', danger: true,
        consequence: `This deletes ${many(replica.kept_point_count, 'recovery point')} from before the failover, which then cannot be undone.`,
        act: () => ask('POST', path_of(guest, 'replication/commit')),
      }))));
  }

  cluster.drill = ({uuid, guest, to}) => confirm({
    title: `Drill ${guest}`, verb: 'Drill', consequence: `${to} boots the replica in isolation. The guest is not affected.`,
    act: () => recover('drills', {guest: uuid}),
  });

  // Of a replication or an archive.
  cluster.replicationLines = (one) => [
    element('p', {}, `To ${one.to}: `, chip(one.state, ['failing', 'source_unreachable'].includes(one.state) ? 'failed' : 'neutral'),
      ` lag ${one.lag_s === null ? 'unknown' : duration(one.lag_s)}, RPO ${duration(one.rpo_s)} `, one.rpo_missed && chip('RPO missed', 'failed')),
    [one.problem, one.warning, one.hook_error, one.point_count && one.obstacle].filter(Boolean).map((text) => element('p', {class: 'bad'}, text))];
  cluster.syncButton = (guest, bucket) => button('New point\u2026', () => confirm({
    title: `Make a recovery point of ${guest.name}`, verb: 'Make it', consequence: 'It appears on the timeline once its data has arrived.',
    act: () => ask('POST', path_of(guest, 'syncs'), {bucket}),
  }));

  cluster.replicaSection = (guest, found) => {
    const replica = found && found.state !== 'stopped' ? found : null, usable = cluster.mayAct() && replica?.point_count > 0;
    const drill = replica?.drills.at(-1);
    return cluster.section('replica', 'Replica', replica ? [
      cluster.replicationLines(replica), cluster.timeline(replica.points, (point) => fail_over(guest, replica, point)),
      drill && element('p', {class: drill.state === 'failed' ? 'bad' : 'note'}, `Last drill, ${date(drill.started_at)}: ${drill.state} ${drill.detail}`),
      buttons(button('Settings\u2026', () => configure(guest, replica)), cluster.syncButton(guest, false),
        button('Drill\u2026', () => cluster.drill(replica), usable),
        button('Fail over\u2026', () => fail_over(guest, replica, null), usable),
        button('Stop\u2026', () => confirm({
          title: `Stop replicating ${guest.name}`, verb: 'Delete the replica', danger: true,
          consequence: `This deletes the replica on ${replica.to} with ${many(replica.point_count, 'recovery point')}.`,
          act: () => ask('DELETE', path_of(guest)),
        }))),
    ] : [element('p', {}, 'Not replicated to a host.'), buttons(button('Replicate\u2026', () => configure(guest, null)))],
    found?.kept_points.length > 0 && kept_points(guest, found));
  };
})();
