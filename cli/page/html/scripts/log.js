// Events as they come, newest first, made of what changed.
'use strict';
(() => {
  const {element, units} = report;
  const kept = 200, history_ms = 24 * 3600e3;
  const list = document.getElementById('log');
  const marks = {good: '\u2713', bad: '\u2717', warn: '!', plain: '\u00b7'};
  const strong = (text) => element('b', {}, text);

  function tell(kind, time, ...words) {
    const item = element('li', {class: kind}, element('time', {datetime: new Date(time).toISOString()}, cluster.clock(time)),
      element('span', {class: 'mark', 'aria-hidden': 'true'}, marks[kind]), element('span', {}, words));
    let before = list.firstChild;  // of what happened earlier than others, and is told later
    while (before && before.firstChild.dateTime > item.firstChild.dateTime) before = before.nextSibling;
    list.insertBefore(item, before);
    if (list.children.length > kept) list.lastChild.remove();
  }
  function migration(now, before) {
    const was = before ? before.state : null;
    if (!now || now.state === was) return;
    if (now.state !== 'ended') {
      if (!was) tell('plain', now.asked_at || Date.now(), strong(now.guest), ` is migrating from ${now.from} to ${now.to}`);
      return;
    }
    const r = now.report || {}, at = now.ended_at || Date.now();
    if (now.outcome === 'completed')
      tell('good', at, strong(now.guest), ` runs on ${now.to}${r.total_time_s ? `, after ${units.text(r.total_time_s, 's')}` : ''}${r.downtime_s ? `; downtime ${units.text(r.downtime_s, 's')}` : ''}`);
    else
      tell(now.outcome === 'cancelled' ? 'plain' : 'bad', at, strong(now.guest), ` ${now.outcome === 'undecided' ? `: ownership is in doubt between ${now.from} and ${now.to}` : `stays on ${now.from}`}${now.reason ? `: ${now.reason}` : ''}`);
    for (const warning of r.warnings || []) tell('warn', at, strong(now.guest), `: ${warning}`);
  }
  const of_kind = {
    migration,
    host(now, before) {
      if (!now || !before) return cluster.about.cluster && cluster.seen && tell('plain', Date.now(), strong((now || before).name), now ? ' joined the cluster' : ' left the cluster');
      if (now.state !== before.state) tell(now.state === 'alive' ? 'good' : 'warn', Date.now(), strong(now.name), now.state === 'alive' ? ' is reachable again' : ` is ${now.state}${now.text ? `: ${now.text}` : ''}`);
      if (now.takes_guests && !before.takes_guests) tell('plain', Date.now(), strong(now.name), ' accepts guests again');
    },
    guest(now, before) {
      if (!cluster.seen) return;
      if (!now || !before) return tell('plain', Date.now(), strong((now || before).name), now ? ` is on ${now.host}` : ` is gone from ${before.host}`);
      if (now.state !== before.state && !now.migration && !before.migration) tell('plain', Date.now(), strong(now.name), ` is ${now.state}`);
    },
    path(now, before) {
      if (now && before && now.mode !== before.mode) tell('plain', Date.now(), strong(`${now.from} \u2192 ${now.to}`), ` ${now.text || now.mode || 'is no longer known'}`);
    },
    replication(now, before) {
      const say = (kind, text) => tell(kind, Date.now(), strong((now || before).guest), text);
      if (!now?.from) return before?.from && say('plain', ' is no longer replicated');
      if (now.from !== before?.from || now.to !== before.to) return say('plain', ` replicates from ${now.from} to ${now.to}`);
      if (now.state === 'failing_over' && before.state !== now.state) say('warn', ` is failing over to ${now.to}`);
      if (now.rpo_missed !== before.rpo_missed) say(now.rpo_missed ? 'bad' : 'good', now.rpo_missed ? ' misses its RPO' : ' no longer misses its RPO');
      const drill = now.drills.at(-1), earlier = before.drills.at(-1);
      if (drill && before.point_count && drill.state !== 'running' && (drill.id !== earlier?.id || drill.state !== earlier.state))
        say(drill.state === 'passed' ? 'good' : 'bad', ` ${drill.state} its drill: ${drill.detail}`);
    },
    plan(now, before) {
      if (!now || !before || now.state === before.state) return;
      if (now.state === 'running') tell('plain', Date.now(), strong(now.subject || now.host || 'A plan'), now.kind === 'rebalance' ? ' is being rebalanced' : ' is being drained');
    },
  };
  // The incidents from before the page was opened, from the agents' history.
  cluster.tellHistory = async () => {
    const opened = Date.now();
    try {
      const {incidents} = await cluster.ask('GET', `slo?from=${new Date(opened - history_ms).toISOString()}`);
      for (const one of incidents.slice(-kept)) {
        const who = () => strong(cluster.someNames(one.hosts.length ? one.hosts : one.guests) || 'The cluster');
        const what = ['host', 'guest'].includes(one.kind) ? 'went down' : one.kind === 'unreachable' ? 'became unreachable' : `had a problem: ${one.kind}`;
        if (Date.parse(one.started_at) < opened) tell('bad', one.started_at, who(), ` ${what}`);
        if (one.ended_at) tell('good', one.ended_at, who(), ` recovered after ${cluster.duration(one.recover_s)}`);
      }
    } catch (error) {
      tell('warn', opened, `Earlier events are unknown: ${error.message}`);
    }
  };
  // Of the first snapshot only migrations are told, which say when they were.
  cluster.heard((kind, now, before) => { if (kind === 'migration' || cluster.seen) of_kind[kind](now, before); });
})();
