// Availability, error budgets and incidents of the last 30 days.
'use strict';
(() => {
  const {element} = report;
  const {chip, date, section, table} = cluster;
  const rows_max = 100, periods_max = 500, report_ms = 15e3;
  let last = {};  // a report reads the history of all hosts

  // Rounded down, so that downtime never shows as 100 %.
  const percent = (share, digits) => (share === null ? 'unknown' : `${(Math.floor(share * 10 ** (digits + 2)) / 10 ** digits).toFixed(digits)} %`);
  const time = (seconds) => (seconds ? cluster.duration(seconds) : '\u2013');
  function verdict(service, objective) {
    if (service.budget_left < 0) return chip('budget exhausted', 'failed');
    if (service.alert !== 'none') return chip(`burning: ${service.alert}`, 'failed');
    if (service.availability === null || service.availability_min < objective) return chip('not fully observed', 'aborted');
    return `${percent(service.budget_left, 0)} left`;
  }

  // Of one guest, with its periods, or of all.
  cluster.loadSlo = async (guest) => {
    if (last.guest !== guest || performance.now() - last.at > report_ms)
      last = {guest, at: performance.now(), slo: await cluster.ask('GET', `slo${guest ? `?timeline=true&guest=${encodeURIComponent(guest)}` : ''}`)};
    return last.slo;
  };
  // A bar from `from` to `to`, with a mark for each period.
  cluster.periodChart = (from, to, periods) => {
    const start = Date.parse(from), span = Math.max(1, Date.parse(to) - start), share = (ms) => `${(100 * Math.max(0, ms) / span).toFixed(3)}%`;
    const shown = periods.slice(-periods_max), states = [...new Set(shown.map((one) => one.state))];
    return [element('div', {class: 'periods', role: 'img', 'aria-label': `Timeline with ${cluster.many(shown.length, 'period')}`}, shown.map((one) => element('i', {
      class: one.state, title: `${one.state}${one.cause ? `: ${one.cause}` : ''}, ${date(one.from)} to ${date(one.to)}`,
      style: {left: share(Date.parse(one.from) - start), width: share(Date.parse(one.to) - Math.max(start, Date.parse(one.from)))}}))),
    element('p', {class: 'note span'}, element('span', {}, date(from)),
      element('span', {class: 'legend'}, states.map((state) => [element('i', {class: state}), state])), element('span', {}, date(to)))];
  };
  cluster.incidentTable = (incidents) => (incidents.length ? table(['Start', 'Kind', 'Affected', 'Detected in', 'Lasted'], incidents.slice(-rows_max).reverse().map((one) => [
    date(one.started_at), one.kind, cluster.someNames([...one.hosts, ...one.guests]), time(one.detect_s), one.ended_at ? time(one.recover_s) : chip('ongoing', 'failed')]))
    : element('p', {class: 'note'}, 'None.'));

  cluster.view('slo', 'slo', cluster.loadSlo, (slo) => {
    const worst = [...slo.guests].sort((a, b) => a.service.availability_min - b.service.availability_min).slice(0, rows_max);
    return [section('availability', 'Availability',
      element('p', {class: 'note'}, `Objective ${Number((100 * slo.objective).toFixed(6))} % \u00b7 ${slo.history_from ? `since ${date(slo.history_from)}` : 'no history'}`),
      slo.missing.map((text) => element('p', {class: 'bad'}, text)),
      table(['Guest', 'Availability', 'Pauses', 'Outages', 'Unknown', 'Error budget'], worst.map(({guest, uuid, service}) => [cluster.link(uuid, guest),
        percent(service.availability, 4), time(service.pause_s), time(service.outage_s), time(service.unknown_s), verdict(service, slo.objective)])),
      slo.guests.length > rows_max && element('p', {class: 'note'}, `The worst ${rows_max} of ${slo.guests.length} guests`)),
    section('incidents', 'Incidents', cluster.incidentTable(slo.incidents))];
  });
})();
