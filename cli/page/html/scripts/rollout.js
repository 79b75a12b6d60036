// The current rollout, its commands, and the start of a new one after a preview.
'use strict';
(() => {
  const {element} = report;
  const {ask, button, chip, confirm, many, table} = cluster;
  const steps = {drain: 'draining', hook: 'hook and return', doctor: 'health check', trial: 'trial migration', release: 'leaving maintenance'};
  const active = ['running', 'rolling_back', 'paused'];
  // Action, label, the states that allow it, consequence, and whether that is destructive.
  const commands = [
    ['pause', 'Pause', ['running', 'rolling_back'], 'The drain is cancelled and no more hooks start. A running hook continues.'],
    ['resume', 'Resume', ['paused'], 'The failed step is repeated. After a stage\'s evaluation, this accepts that stage.'],
    ['roll_back', 'Roll back', [...active, 'completed'], 'Every changed host is drained again, and runs the rollback hook.', true],
    ['cancel', 'Cancel', active, 'All hosts stay as they are, also in maintenance mode. The rollout cannot be rolled back afterwards.', true],
    ['finalize', 'Finalize', ['completed'], 'A rollback is no longer possible, and the cluster may store the new release\'s formats.', true],
  ];

  async function preview(values) {
    const request = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== '' && value !== 'none'));
    const plan = await ask('POST', 'rollout', {...request, dry_run: true});
    return () => confirm({
      title: `Roll out ${plan.hook}`, verb: 'Start', danger: true, act: !plan.reason && (() => ask('POST', 'rollout', request)),
      consequence: [plan.reason ? `It cannot start: ${plan.reason}` : `Each host is drained and runs the hook, with ${many(plan.moves.length, 'migration')} plus trials.`,
        !plan.rollback_hook && 'Without a rollback hook, a bad release pauses the rollout.',
        table(['Stage', 'Host', 'Guests to move'], plan.hosts.map((host) => [String(host.stage), host.name, String(plan.moves.filter((move) => move.from === host.name).length)]))],
    });
  }
  const start = (hooks) => confirm({
    title: 'Start a rollout', verb: 'Preview', act: hooks.length > 0 && preview,
    consequence: hooks.length ? 'The next step shows the stages and migrations.' : 'This host\'s configuration has no hooks; add them to every host first.',
    fields: hooks.length ? [{name: 'hook', label: 'Hook', choices: hooks}, {name: 'rollback_hook', label: 'Rollback hook', choices: ['none', ...hooks]},
      {name: 'wait_for', label: 'A host has returned after', choices: [['reboot', 'its reboot'], ['restart', 'its agent\'s restart'], ['exit', 'the hook\'s exit']]},
      {name: 'soak_s', label: 'Seconds between stages', value: 300}, {name: 'window', label: 'Window, such as Sat,Sun 22:00-04:00 Europe/Berlin; optional'}] : [],
  });
  const command = (rollout, [action, label, , consequence, danger]) => button(`${label}\u2026`, () => confirm({
    title: `${label} rollout ${rollout.id}`, verb: `${label} it`, consequence, danger,
    fields: [action === 'resume' && {name: 'skip', label: 'Hosts to leave as they are, with commas; optional'}],
    act: ({skip}) => ask('POST', 'rollout/actions', {action, ...skip && {skip: skip.split(/\s*,\s*/)}}),
  }), cluster.isAdmin());

  // On the overview, while one is active. Events do not carry rollouts, so the cluster's summary tells when to fetch it.
  const banner = document.getElementById('rollout-now'), poll_ms = 3000;
  let shown_revision = 0;
  function show_banner({id, hook, state, stage, stages, hosts, reason}) {
    const busy = hosts.filter((host) => steps[host.step]).map((host) => `${host.name} (${steps[host.step]})`);
    banner.hidden = !active.includes(state);
    cluster.patch(banner, element('a', {href: '#rollout'}, `Rollout ${id}: ${hook}`), chip(state, state === 'running' ? 'neutral' : 'failed'),
      element('span', {}, [`stage ${stage} of ${stages}`, cluster.someNames(busy), reason].filter(Boolean).join(' \u00b7 ')));
  }
  async function poll_banner() {
    const {rollout_revision: revision = 0} = cluster.live ? await ask('GET', 'cluster') : {};
    if (!revision || revision === shown_revision) return;
    show_banner(await ask('GET', 'rollout'));
    shown_revision = revision;
  }
  (async () => {
    for (;;) {
      await poll_banner().catch(() => { shown_revision = 0; });  // the page already tells when its agent is away
      await new Promise((done) => setTimeout(done, poll_ms));
    }
  })();

  const load = async () => ({rollout: await cluster.find('rollout'), ...await ask('GET', 'hooks')});
  cluster.view('rollout', 'rollout', load, ({rollout, hooks}) => cluster.section('rollout', rollout ? `Rollout ${rollout.id}: ${rollout.hook}` : 'Rollout',
    rollout ? [
      element('p', {}, chip(rollout.state, ['running', 'completed', 'finalized'].includes(rollout.state) ? 'neutral' : 'failed'),
        ` stage ${rollout.stage} of ${rollout.stages} \u00b7 started ${cluster.date(rollout.started_at)}${rollout.asked_by ? ` by ${rollout.asked_by}` : ''}`),
      [rollout.reason, rollout.rollback_cause && `Cause of the rollback: ${rollout.rollback_cause}`].filter(Boolean)
        .map((text) => element('p', {class: rollout.state === 'running' ? 'note' : 'bad'}, text)),
      table(['Stage', 'Host', 'State', 'Trial'], rollout.hosts.map((host) => [String(host.stage), host.name,
        steps[host.step] || host.state.replace('_', ' '), host.trial === 'none' ? '\u2013' : host.trial.replace('_', ' ')])),
    ] : element('p', {class: 'note'}, 'There has been no rollout.'),
    cluster.buttons(commands.filter(([, , states]) => states.includes(rollout?.state)).map((one) => command(rollout, one)),
      !active.includes(rollout?.state) && button('Start a rollout\u2026', () => start(hooks), cluster.isAdmin()))));
})();
