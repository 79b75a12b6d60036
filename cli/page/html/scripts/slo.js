// Availability, error budgets and incidents of the last 30 days.
'use strict';
(() => {
  const {element} = report;
  const {chip, date, section, table} = cluster;
  const rows_max = 100, report_ms = 15e3;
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

  async function load(guest) {
    if (last.guest !== guest || performance.now() - last.at > report_ms)
      last = {guest, at: performance.now(), slo: await cluster.ask('GET', `slo${guest ? `?guest=${encodeURIComponent(guest)}` : ''}`)};
    return last.slo;
  }
  cluster.view('slo', 'slo', load, (slo) => {
    const worst = [...slo.guests].sort((a, b) => a.service.availability_min - b.service.availability_min).slice(0, rows_max);
    return [section('availability', 'Availability',
      element('p', {class: 'note'}, `Objective ${Number((100 * slo.objective).toFixed(6))} % \u00b7 ${slo.history_from ? `since ${date(slo.history_from)}` : 'no history'}`),
      slo.missing.map((text) => element('p', {class: 'bad'}, text)),
      table(['Guest', 'Availability', 'Pauses', 'Outages', 'Unknown', 'Error budget'], worst.map(({guest, uuid, service}) => [cluster.link(uuid, guest),
        percent(service.availability, 4), time(service.pause_s), time(service.outage_s), time(service.unknown_s), verdict(service, slo.objective)])),
      slo.guests.length > rows_max && element('p', {class: 'note'}, `The worst ${rows_max} of ${slo.guests.length} guests`)),
    section('incidents', 'Incidents', slo.incidents.length ? table(['Start', 'Kind', 'Affected', 'Detected in', 'Lasted'], slo.incidents.slice(-rows_max).reverse().map((one) => [
      date(one.started_at), one.kind, [...one.hosts, ...one.guests].join(', '), time(one.detect_s), one.ended_at ? time(one.recover_s) : chip('ongoing', 'failed')]))
      : element('p', {class: 'note'}, 'None.'))];
  });
})();
