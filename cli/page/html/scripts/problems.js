// What `dwcp doctor` finds, above every view.
'use strict';
(() => {
  const {element} = report;
  const poll_ms = 15e3, settle_ms = 1000, shown_max = 3;
  const box = document.getElementById('problems'), rest = element('details'), first = element('div', {style: {display: 'contents'}});
  let timer = 0, busy = false;
  box.append(first, rest);

  const node_of = (one) => element('div', {class: `finding ${one.severity}`},
    element('b', {}, `${one.severity === 'error' ? '\u2717' : '!'} ${one.host || 'cluster'}: `), one.message, element('span', {}, `\u2192 ${one.remedy}`));
  function draw(findings) {
    const errors = findings.filter((one) => one.severity === 'error'), shown = errors.slice(0, shown_max);
    const others = findings.filter((one) => !shown.includes(one));
    box.hidden = !findings.length;
    rest.hidden = !others.length;
    cluster.patch(first, shown.map(node_of));
    cluster.patch(rest, element('summary', {}, cluster.many(others.length, errors.length > shown_max ? 'more problem' : 'warning')), others.map(node_of));
  }
  async function poll() {
    timer = setTimeout(poll, poll_ms);
    if (busy || !cluster.live) return;
    busy = true;
    draw(await cluster.ask('GET', 'health').then((health) => health.findings,
      (error) => [{severity: 'error', message: `health is unknown: ${error.message}`, remedy: 'run dwcp doctor'}]));
    busy = false;
  }
  cluster.heard((kind, now, before) => {
    if (kind !== 'host' || now?.state === before?.state) return;
    clearTimeout(timer);
    timer = setTimeout(poll, settle_ms);
  });
})();
