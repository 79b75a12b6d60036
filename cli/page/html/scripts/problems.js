// What `dwcp doctor` finds, above every view, with a button for each remedy that is a request.
'use strict';
(() => {
  const {element} = report;
  const poll_ms = 15e3, outage_poll_ms = 3000, settle_ms = 1000, shown_max = 3, listed_max = 200;
  const box = document.getElementById('problems'), rest = element('details'), first = element('div', {style: {display: 'contents'}});
  let timer = 0, busy = false;
  box.append(first, rest);

  async function send({method, path, body}) {
    const refused = (await cluster.ask(method, path.replace(/^\/v1\//, ''), body ? JSON.parse(body) : undefined)).guests?.[0]?.error;
    cluster.checkHealth();
    if (refused) throw new Error(refused);
  }
  const declares_loss = ({path, body}) => path.endsWith('/lost') || Boolean(body && JSON.parse(body).confirm_lost);
  const remedy_button = ({message, host, operation}) => cluster.button(`${operation.label}\u2026`, () => cluster.confirm({
    title: `${operation.label}: ${host || 'cluster'}`, verb: operation.label, danger: operation.destructive,
    consequence: [message, operation.consequence, element('p', {class: 'note'}, element('code', {}, operation.command))],
    fields: [declares_loss(operation) && {name: 'confirm_lost', label: `I confirm that ${host} is powered off`, tick: true, required: true}],
    act: () => send(operation),
  }), operation.role === 'admin' ? cluster.isAdmin() : cluster.mayAct());
  const node_of = (one) => element('div', {class: `finding ${one.severity}`}, element('div', {},
    element('b', {}, `${one.severity === 'error' ? '\u2717' : '!'} ${one.host || 'cluster'}: `), one.message, element('span', {}, `\u2192 ${one.remedy}`)),
  one.operation && remedy_button(one));

  // The outage above sums up the problems of unreachable hosts.
  function draw(findings) {
    const shown = findings.filter((one) => one.severity === 'error' && !cluster.isDown(one.host)).slice(0, shown_max);
    const others = findings.filter((one) => !shown.includes(one)), has_errors = others.some((one) => one.severity === 'error');
    box.hidden = !findings.length;
    rest.hidden = !others.length;
    cluster.patch(first, shown.map(node_of));
    cluster.patch(rest, element('summary', {}, cluster.many(others.length, has_errors ? 'more problem' : 'warning')), others.slice(0, listed_max).map(node_of),
      others.length > listed_max && element('p', {class: 'note'}, 'dwcp doctor lists the others.'));
  }
  async function poll() {
    timer = setTimeout(poll, [...cluster.host.keys()].some(cluster.isDown) ? outage_poll_ms : poll_ms);
    if (busy || !cluster.live) return;
    busy = true;
    const {findings, error} = await cluster.ask('GET', 'health').catch((why) => ({error: why}));
    await cluster.showOutage(findings || null);
    draw(findings || [{severity: 'error', message: `health is unknown: ${error.message}`, remedy: 'run dwcp doctor'}]);
    busy = false;
  }
  cluster.checkHealth = () => {
    clearTimeout(timer);
    timer = setTimeout(poll, settle_ms);
  };
  cluster.heard((kind, now, before) => { if (kind === 'host' && now?.state !== before?.state) cluster.checkHealth(); });
})();
