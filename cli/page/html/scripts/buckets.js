// Object storage: a guest's archive, the contents of a bucket, and the jobs that read or maintain it.
'use strict';
(() => {
  const {element} = report;
  const {ask, button, buttons, chip, confirm, date, many, section, table} = cluster;
  const poll_ms = 500, listing_ms = 30e3;
  const href = (url) => `#buckets/${encodeURIComponent(url)}`;
  let listed = {};  // providers charge for each listing

  // The dialog stays open until the job has ended. Closing it leaves the job running.
  async function run_job(path, request) {
    let job = await ask('POST', path, request);
    while (!['succeeded', 'failed'].includes(job.state)) {
      await new Promise((done) => setTimeout(done, poll_ms));
      job = await ask('GET', `${path}/${encodeURIComponent(job.id)}`);
    }
    listed = {};
    if (job.state === 'failed') {
      const found = (job.guests || []).flatMap((one) => [one.problem, ...one.damaged.map((point) => `${one.guest} #${point.sequence}: ${point.problem}`)]);
      throw new Error([job.detail, ...found].filter(Boolean).join('; '));
    }
    return job;
  }
  const result = (title, consequence) => () => confirm({title, consequence});
  const sum = (job, key) => job.guests.reduce((all, one) => all + one[key], 0);

  function restore(url, guest, point) {
    confirm({
      title: `Restore ${guest.guest}`, verb: 'Restore', danger: true,
      consequence: [`It is defined from ${point ? `the point of ${date(point.time)}` : 'its newest point'}, without later writes.`,
        'If you start it while the original runs, the guest runs twice. Before a start, dwcp watches for its heartbeat for up to 90 s.'],
      fields: [{name: 'host', label: 'Host', choices: cluster.destinations('')},
        {name: 'start', label: 'The original is off: start it (needs the admin role)', tick: true}],
      act: async ({host, start}) => {
        await run_job('recoveries', {url, guest: guest.uuid, host, start, confirm_lost: start, ...point && {sequence: point.sequence}});
        return result(`${guest.guest} is restored`, `It ${start ? 'runs' : 'is defined'} on ${host}.`);
      },
    });
  }
  const verify = (url, guest) => confirm({
    title: `Verify ${guest.guest}`, verb: 'Verify', consequence: 'This downloads its newest recovery point, which your provider may charge for.',
    act: async () => result('The point is intact', date((await run_job('recoveries', {url, guest: guest.uuid, action: 'verify'})).point)),
  });
  const check = (url) => confirm({
    title: `Check ${url}`, verb: 'Check', consequence: 'This downloads all recovery points, which your provider may charge for.',
    act: async () => result('The bucket is intact', many(sum(await run_job('bucket/maintenance', {url, action: 'check'}), 'point_count'), 'recovery point')),
  });
  const prune = (url) => confirm({
    title: `Prune ${url}`, verb: 'Preview', consequence: 'The next step shows what would be deleted.',
    fields: [{name: 'keep_s', label: 'Keep the points of the last seconds before the newest', value: 604800}],
    act: async ({keep_s}) => {
      const request = {url, action: 'prune', keep_s}, preview = await run_job('bucket/maintenance', {...request, dry_run: true});
      return () => confirm({
        title: `Prune ${url}`, verb: 'Delete', danger: true, act: () => run_job('bucket/maintenance', request),
        consequence: `This permanently deletes ${many(sum(preview, 'deleted_points'), 'recovery point')}; ${sum(preview, 'point_count')} remain.`,
      });
    },
  });

  cluster.archiveSection = (guest, archive) => {
    const path = `guests/${encodeURIComponent(guest.uuid)}/archive`;
    const configure = () => confirm({
      title: `Replicate ${guest.name} to a bucket`, verb: archive ? 'Save' : 'Replicate',
      consequence: `The bucket must be in the hosts' configuration.${archive ? ' A shorter history deletes the older recovery points.' : ''}`,
      fields: [{name: 'to', label: 'URL, such as s3://backups/dwcp', value: archive?.to, required: true},
        {name: 'rpo_s', label: 'RPO in seconds', value: archive?.rpo_s ?? 900}, {name: 'keep_s', label: 'History in seconds', value: archive?.keep_s ?? 604800}],
      act: (values) => ask('PUT', path, values),
    });
    return section('archive', 'Bucket', archive ? [
      cluster.replicationLines(archive), cluster.timeline(archive.points, (point) => restore(archive.to, archive, point)),
      buttons(button('Settings\u2026', configure), cluster.syncButton(guest, true), button('Verify\u2026', () => verify(archive.to, archive)),
        button('Stop\u2026', () => confirm({
          title: `Stop replicating ${guest.name} to its bucket`, verb: 'Stop', danger: true,
          consequence: 'No new recovery points are made. The present ones stay in the bucket.', act: () => ask('DELETE', path),
        }))),
    ] : [element('p', {}, 'Not replicated to a bucket.'), buttons(button('Replicate\u2026', configure))]);
  };

  async function load(url) {
    if (url && (listed.url !== url || performance.now() - listed.at > listing_ms))
      listed = {url, at: performance.now(), ...await ask('GET', `bucket?url=${encodeURIComponent(url)}`).catch((error) => ({error: error.message}))};
    return {...await ask('GET', 'archives'), bucket: url && listed};
  }
  const open = () => confirm({
    title: 'Open a bucket', verb: 'Open', consequence: 'Any bucket in this host\'s configuration, also one that another cluster has written.',
    fields: [{name: 'url', label: 'URL', required: true}], act: async ({url}) => { location.hash = href(url); },
  });
  cluster.view('buckets', 'buckets', load, ({archives, bucket}, url) => [
    section('archives', 'Guests in buckets', archives.length ? table(['Guest', 'Bucket', 'State', 'Newest point', 'Stored'], archives.map((one) => [
      cluster.link(one.uuid, one.guest), element('a', {href: href(one.to)}, one.to),
      [chip(one.state, one.problem ? 'failed' : 'neutral'), ' ', one.rpo_missed && chip('RPO missed', 'failed'), element('span', {class: 'sub'}, one.problem)],
      one.newest_point ? date(one.newest_point) : 'none', cluster.size(one.stored_bytes)]))
      : element('p', {class: 'note'}, 'None. Start on a guest\'s page.'), buttons(button('Open a bucket\u2026', open, true))),
    bucket && section('bucket', url, bucket.error ? element('p', {class: 'bad', role: 'alert'}, bucket.error) : [
      table(['Guest', 'Points', 'Newest point', 'Stored', ''], bucket.guests.map((one) => [[one.guest, element('span', {class: 'sub'}, one.problem || one.uuid)],
        String(one.point_count), one.newest_point ? date(one.newest_point) : 'none', cluster.size(one.stored_bytes),
        buttons(button('Verify\u2026', () => verify(url, one)), button('Restore\u2026', () => restore(url, one, null)))])),
      buttons(button('Check\u2026', () => check(url)), button('Prune\u2026', () => prune(url)))]),
  ]);
})();
