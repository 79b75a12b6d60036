// The task log: the migrations and plans that the agents know, newest first.
'use strict';
(() => {
  const {element} = report;
  const {chip, many} = cluster;
  const rows_max = 200;

  const of_migration = (one) => ({at: one.asked_at, by: one.asked_by, what: ['Migrate ', cluster.link(one.uuid, one.guest), ` from ${one.from} to ${one.to}`],
    text: `${one.guest} ${one.from} ${one.to} ${one.outcome}`, result: one.state !== 'ended' ? cluster.phase(one)
      : one.outcome === 'completed' ? 'completed' : [chip(one.outcome, one.outcome === 'cancelled' ? 'neutral' : 'failed'), ` ${one.reason}`]});
  const of_plan = (one) => ({at: one.began_at || one.asked_at, by: one.asked_by, text: `${one.subject} ${one.kind}`,
    what: `${{evacuate: 'Drain', rebalance: 'Rebalance'}[one.kind] || 'Place'} ${one.subject || one.host}`,
    result: `${one.state}, ${one.moves.filter((move) => move.state === 'completed').length} of ${many(one.moves.length, 'guest')} migrated`});

  cluster.view('tasks', 'tasks', async () => ({}), () => {
    const text = document.getElementById('find').value.trim().toLowerCase();
    const tasks = [...[...cluster.migration.values()].map(of_migration), ...[...cluster.plan.values()].filter((one) => one.state !== 'planned').map(of_plan)]
      .filter((task) => task.text.toLowerCase().includes(text)).sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
    return cluster.section('tasks', 'Tasks', tasks.length ? cluster.table(['Requested', 'Task', 'By', 'Result'],
      tasks.slice(0, rows_max).map((task) => [cluster.date(task.at), task.what, task.by || '\u2013', task.result])) : element('p', {class: 'note'}, 'None.'),
    tasks.length > rows_max && element('p', {class: 'note'}, `The newest ${rows_max} of ${tasks.length}; search for the others`));
  });
})();
