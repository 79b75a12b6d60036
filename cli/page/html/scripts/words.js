// Small things that all parts use.
'use strict';
(() => {
  const {units} = report;
  const names = new Intl.Collator(undefined, {numeric: true});
  cluster.byName = (a, b) => names.compare(a.name, b.name);
  // Changes text only where it differs: what a reader marked stays marked, and nothing is laid out again.
  cluster.put = (node, text) => { if (node.textContent !== text) node.textContent = text; };
  cluster.say = (text) => { document.getElementById('said').textContent = text; };
  // A guest has a little more memory than its round figure: "1 GiB", not "1.00 GiB".
  cluster.size = (bytes) => units.text(bytes, 'B').replace(/(\.\d*?)0+(?=\D)/, '$1').replace(/\.(?=\D)/, '');
  cluster.many = (count, word) => `${count} ${word}${count === 1 ? '' : 's'}`;
  cluster.clock = (time) => new Date(time).toLocaleTimeString([], {hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23'});

  cluster.done = (move) => {
    const p = move.progress || {};
    const sent = (p.bytes_sent || 0) + (p.disk_bytes_copied || 0);
    const all = (p.bytes_sent || 0) + (p.bytes_remaining || 0) + (p.disk_bytes_total || 0);
    return all > 0 ? Math.min(1, sent / all) : 0;
  };
  cluster.phase = (move) => {
    const p = move.progress || {};
    if (move.cancel_asked) return 'cancelling';
    if (move.state === 'waiting') return 'queued';
    if (p.staging) return p.staging.state === 'copying' ? 'staging' : `staged: ${p.staging.state.replace('_', ' ')}`;
    if (p.phase === 'copying') return `round ${p.round}`;
    if (p.phase === 'switching_over') return 'paused for switchover';
    if (p.phase === 'fetching') return 'post-copy, fetching pages';
    return 'starting';
  };
  cluster.pathWords = (path) => {
    if (!path) return 'path not measured yet';
    const parts = [path.mode || 'mode not known yet'];
    if (path.rate_bps) parts.push(`${path.rate_is_least ? '\u2265 ' : ''}${units.text(path.rate_bps, 'bit/s')}`);
    if (path.rtt_s) parts.push(units.text(path.rtt_s, 's'));
    return parts.join(' \u00b7 ');
  };
})();
