// Lost sites, host outages, and the recovery time of each VM.
'use strict';
(() => {
  const {element} = report;
  const textColumn = (name, value) => ({name, value, show: value});
  const timeColumn = (name, value) => ({name, number: true, value, show: (row) => report.figure(value(row), 's')});
  const interrupted = (result) => (result.outages || []).flatMap((outage) => outage.vms.map((vm) => ({...outage, ...vm})));
  const recovered = (vm) => vm.recovery_s !== null;

  report.outageCards = (result) => {
    const vms = interrupted(result), times = vms.filter(recovered).map((vm) => vm.recovery_s);
    const sites = [...new Set((result.lost_sites || []).map((lost) => lost.site))];
    return [sites.length > 0 && ['Sites lost', String(sites.length), sites.slice(0, 3).join(', ') + (sites.length > 3 ? ', \u2026' : '')],
      vms.length > 0 && ['Longest recovery', report.figure(times.length ? Math.max(...times) : null, 's'),
        element('span', {class: times.length < vms.length ? 'bad' : null}, `${times.length} of ${vms.length} VMs recovered`)]];
  };

  report.outages = (result) => {
    const {outages = [], lost_sites: sites = []} = result, vms = interrupted(result);
    if (!outages.length) return null;
    const folded = (label, columns, rows) => rows.length > 0 && element('details', {open: rows.length <= 12},
      element('summary', {}, `${label} (${rows.length})`), report.table(columns, rows, {filter: true, label}));
    const place = [textColumn('Host', (row) => row.host), ...(outages.some((o) => o.site) ? [textColumn('Site', (row) => row.site)] : []),
      timeColumn('Down at', (row) => row.time_s)];
    const wait = (vm) => vm.recovery_s ?? Number.MAX_VALUE;
    return [
      sites.length > 0 && report.table([textColumn('Lost site', (s) => s.site), timeColumn('Down at', (s) => s.time_s),
        {...textColumn('Hosts', (s) => s.hosts), number: true},
        {name: 'VMs recovered', number: true, value: (s) => s.recovered,
          show: (s) => element('span', {class: s.recovered < s.vms ? 'bad' : 'good'}, `${s.recovered} of ${s.vms}`)},
        timeColumn('Longest recovery', (s) => s.recovery_s)], sites, {label: 'Lost sites'}),
      folded('Interrupted VMs', [textColumn('VM', (vm) => vm.vm), ...place,
        {name: 'Recovered on', value: (vm) => vm.recovered_on || 'still down', show: (vm) => vm.recovered_on || element('span', {class: 'bad'}, 'still down')},
        timeColumn('Recovery time', (vm) => vm.recovery_s)], vms.sort((a, b) => wait(b) - wait(a))),
      folded('Host outages', [...place, {...timeColumn('Back at', (o) => o.back_s),
        show: (o) => (o.back_s !== null ? report.figure(o.back_s, 's') : o.permanent ? 'lost permanently' : 'still down')}], outages),
      element('p', {class: 'note'}, 'Recovery time lasts from the loss of the host until the VM runs again. It excludes the boot of the guest\u2019s operating system.'),
    ];
  };
})();
