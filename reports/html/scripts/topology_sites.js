// Places with lines between them: each a box with its switches above its hosts, and the lines between the boxes, level where they
// can be, with what they carry.
'use strict';
(() => {
  const text = (value, unit) => report.units.text(value, unit);
  const placesMax = 5, hostsMax = 6;
  const inner = 136, side = 24, boxWidth = inner + 2 * side, bar = 24, rowHeight = 62, hostLine = 16, gapMin = 170;
  const hostHeight = (host) => 30 + hostLine * Math.min(host.vms.length, 4) + (host.vms.length ? 6 : 0);

  // Hosts and switches that stand together: those of a site, or joined without a line between switches.
  function placesOf(topology) {
    const parent = new Map();
    const root = (name) => { while (parent.get(name) !== name) name = parent.get(name); return name; };
    const join = (a, b) => parent.set(root(a), root(b));
    const siteOf = new Map(topology.hosts.map((host) => [host.name, host.site]));
    for (const name of [...topology.hosts.map((h) => h.name), ...topology.switches]) parent.set(name, name);
    const first = new Map();
    for (const host of topology.hosts) {
      if (!host.site) continue;
      if (first.has(host.site)) join(host.name, first.get(host.site));
      else first.set(host.site, host.name);
    }
    for (const link of topology.links)
      if (siteOf.has(link.between[0]) !== siteOf.has(link.between[1])) join(...link.between);
    const places = new Map();
    for (const host of topology.hosts) {
      const key = root(host.name);
      if (!places.has(key)) places.set(key, {site: '', hosts: [], switches: []});
      places.get(key).hosts.push(host);
      places.get(key).site = places.get(key).site || host.site;
    }
    for (const name of topology.switches) {
      const key = root(name);
      if (!places.has(key)) places.set(key, {site: '', hosts: [], switches: []});
      places.get(key).switches.push(name);
    }
    return withBackups(topology, [...places.values()]);
  }
  report.topologyPlaces = placesOf;

  // A switch without hosts belongs to the place next to it, when all others are far away: it is that place's second one.
  function withBackups(topology, places) {
    const at = (name) => places.find((place) => place.switches.includes(name) || place.hosts.some((host) => host.name === name));
    for (const place of places.filter((p) => !p.hosts.length && p.switches.length === 1)) {
      const lines = topology.links.filter((link) => link.between.includes(place.switches[0])).sort((a, b) => a.delay_s - b.delay_s);
      const home = lines.length && at(lines[0].between.find((name) => name !== place.switches[0]));
      if (!home || !home.hosts.length) continue;
      const others = lines.filter((link) => !link.between.some((name) => at(name) === home));
      if (others.some((link) => link.delay_s < 5 * lines[0].delay_s)) continue;
      home.switches.push(...place.switches.splice(0));
    }
    return places.filter((place) => place.hosts.length || place.switches.length);
  }

  // Switches that lines join stand in one row, so that these are level.
  function rowsOf(topology, places) {
    const placeOf = new Map(places.flatMap((place, at) => [...place.switches, ...place.hosts.map((h) => h.name)].map((name) => [name, at])));
    const lines = topology.links.filter((link) => placeOf.get(link.between[0]) !== placeOf.get(link.between[1]));
    const rows = new Map(), taken = places.map(() => new Set());
    const put = (name, wanted) => {
      let row = wanted;
      while (taken[placeOf.get(name)].has(row)) ++row;
      taken[placeOf.get(name)].add(row);
      rows.set(name, row);
    };
    const fastest = lines.slice().sort((a, b) => b.rate_bps - a.rate_bps);
    let next = 0;
    for (const start of fastest) {
      const open = start.between.filter((name) => topology.switches.includes(name) && !rows.has(name));
      if (!open.length) continue;
      const known = start.between.find((name) => rows.has(name)), row = known === undefined ? next++ : rows.get(known);
      for (const name of open) put(name, row);
      for (let grown = true; grown;) {
        grown = false;
        for (const line of fastest) {
          const [a, b] = line.between;
          for (const [from, to] of [[a, b], [b, a]])
            if (rows.get(from) === row && topology.switches.includes(to) && !rows.has(to)) { put(to, row); grown = true; }
        }
      }
    }
    for (const name of topology.switches) if (!rows.has(name)) put(name, 0);
    return {rows, lines, placeOf, count: Math.max(1, ...[...rows.values()].map((row) => row + 1))};
  }

  // Whether a topology is drawn so: a few places that have room, and lines between switches.
  report.hasPlaces = (topology, width) => {
    const places = placesOf(topology), across = boxWidth * places.length + gapMin * (places.length - 1);
    return topology.switches.length > 1 && places.length > 1 && places.length <= placesMax && (isUpright(width) || across <= width) &&
      places.every((place) => place.hosts.length <= hostsMax && place.switches.length <= 4) && places.filter((p) => p.hosts.length).length > 1;
  };
  const isUpright = (width) => width < boxWidth * 2 + gapMin;

  const clipped = (name, most) => (name.length > most ? `${name.slice(0, most - 1)}\u2026` : name);
  const label = (x, y, lines, anchor = 'middle') => lines.map((line, n) => report.svg('text',
    {x, y: y + n * 15, 'text-anchor': anchor, class: `halo ${n ? 'muted small' : 'strong'}`}, line));

  // `used`: by name, what the run made of each link; may be empty.
  report.drawPlaces = (topology, used, width) => {
    const places = placesOf(topology), {rows, lines, placeOf, count} = rowsOf(topology, places);
    // Whoever has most lines stands in the middle of three.
    const degree = (at) => lines.filter((line) => line.between.some((name) => placeOf.get(name) === at)).length;
    let order = places.map((_, at) => at);
    if (order.length === 3) {
      const hub = order.reduce((best, at) => (degree(at) > degree(best) ? at : best));
      const others = order.filter((at) => at !== hub);
      order = [others[0], hub, others[1]];
    }
    const upright = isUpright(width);
    const gap = upright ? 22 : Math.max(gapMin, Math.min(260, (width - boxWidth * places.length) / Math.max(places.length - 1, 1)));
    const top = upright ? 0 : 34, heights = places.map((place) => 30 + count * rowHeight + place.hosts.reduce((sum, host) => sum + hostHeight(host) + 12, 0));
    const boxes = new Map();
    let across = 0, down = top;
    for (const at of order) {
      boxes.set(at, upright ? {x: 0, y: down} : {x: across, y: top});
      across += boxWidth + gap;
      down += heights[at] + gap;
    }
    const wide = upright ? width : Math.max(width, across - gap), offset = upright ? 0 : Math.max(0, (width - (across - gap)) / 2);
    const spots = new Map(), parts = [];
    for (const [at, box] of boxes) {
      const place = places[at], x = box.x + offset;
      parts.push(report.svg('rect', {class: 'site', x: x + 0.5, y: box.y + 0.5, width: boxWidth - 1, height: heights[at] - 1, rx: 8}),
        place.site && report.svg('text', {x: x + 12, y: box.y + 19, class: 'strong'}, clipped(place.site, 22)));
      for (const name of place.switches)
        spots.set(name, {x: x + boxWidth / 2, y: box.y + 30 + rows.get(name) * rowHeight + rowHeight / 2 - 6, w: inner, h: bar});
      let y = box.y + 30 + count * rowHeight;
      for (const host of place.hosts) {
        spots.set(host.name, {x: x + boxWidth / 2, y: y + hostHeight(host) / 2, w: inner, h: hostHeight(host), host});
        y += hostHeight(host) + 12;
      }
    }
    const said = (link) => [text(link.rate_bps, 'bit/s'), text(link.delay_s, 's') + (link.jitter_s ? ` \u00b1 ${text(link.jitter_s, 's')}` : ''),
      link.loss && `${text(link.loss, 'share')} loss`].filter(Boolean);
    const tell = (link) => said(link).join(' \u00b7 ');
    const title = (link) => report.svg('title', {}, `${link.name}: ${tell(link)}`);

    // Within a place: a bracket at the left for the first row of switches, at the right for the second, and so on.
    const brackets = topology.links.filter((link) => placeOf.get(link.between[0]) === placeOf.get(link.between[1])).map((link) => {
      const [a, b] = link.between.map((name) => spots.get(name)), upper = a.y < b.y ? a : b, lower = a.y < b.y ? b : a;
      const row = Math.min(...link.between.map((name) => (rows.has(name) ? rows.get(name) : Infinity)));
      const sign = row % 2 ? 1 : -1, out = sign * (inner / 2 + 8 + 5 * Math.floor(row / 2)), edge = sign * inner / 2;
      return report.svg('path', {class: 'access', d: `M${upper.x + edge},${upper.y} H${upper.x + out} V${lower.y} H${lower.x + edge}`}, title(link));
    });
    const together = new Map();
    for (const line of lines) {
      const key = line.between.slice().sort().join('\u0000');
      together.set(key, [...(together.get(key) || []), line]);
    }
    const busiest = Math.max(0, ...lines.map((line) => (used.get(line.name) || {utilisation: 0}).utilisation));
    const wires = [], labels = [];
    let arcs = 0, told = 0;
    for (const same of together.values()) same.forEach((line, n) => {
      const [a, b] = line.between.map((name) => spots.get(name)), left = a.x < b.x ? a : b, right = a.x < b.x ? b : a;
      const use = used.get(line.name), matters = use && use.utilisation > 0 && use.utilisation === busiest;
      const lines_ = [line.name, tell(line), use && use.bytes > 0 && `${text(use.utilisation, 'share')} used`].filter(Boolean);
      const spread = (n - (same.length - 1) / 2) * 64, attributes = {class: `wire${matters ? ' busiest' : ''}`, 'stroke-width': matters ? 4 : 2.5};
      if (upright) {
        // At the right of the boxes, with what is said of each beside it, none over another.
        const upper = a.y < b.y ? a : b, lower = a.y < b.y ? b : a, x = boxWidth + 10 + 12 * wires.length;
        const words = [line.name, ...said(line), ...lines_.slice(2)];
        wires.push(report.svg('path', {...attributes, d: `M${upper.x + inner / 2},${upper.y} H${x} V${lower.y} H${lower.x + inner / 2}`}, title(line)));
        const y = Math.max((upper.y + lower.y - words.length * 15) / 2, told);
        labels.push(label(boxWidth + 16 + 12 * lines.length, y, words, 'start'));
        told = y + words.length * 15 + 12;
      } else if (right.x - left.x < (boxWidth + gap) * 1.5) {
        const from = left.x + inner / 2, to = right.x - inner / 2, middle = (from + to) / 2, y = (left.y + right.y) / 2 + spread;
        wires.push(report.svg('path', {...attributes, d: `M${from},${left.y} C${middle - 30},${left.y} ${from + 30},${y} ${middle},${y} S${middle + 30},${right.y} ${to},${right.y}`}, title(line)));
        labels.push(label(middle, y - 7, lines_.slice(0, 1)), label(middle, y + 15, ['', ...lines_.slice(1)]).slice(1).map((node, at) => {
          node.setAttribute('y', y + 15 + at * 14);
          return node;
        }));
      } else {  // over the boxes between
        const y = top - 12 - 8 * arcs++;
        wires.push(report.svg('path', {...attributes, d: `M${left.x},${left.y - bar / 2} C${left.x},${y} ${left.x},${y} ${left.x + 40},${y} H${right.x - 40} C${right.x},${y} ${right.x},${y} ${right.x},${right.y - bar / 2}`}, title(line)));
        labels.push(label((left.x + right.x) / 2, y - 5, [lines_.join(' \u00b7 ')]));
      }
    });
    const nodes = [];
    for (const [name, spot] of spots) {
      const y = spot.y - spot.h / 2;
      nodes.push(report.svg('rect', {class: spot.host ? 'host' : 'switch', x: spot.x - spot.w / 2, y, width: spot.w, height: spot.h, rx: spot.host ? 6 : 12}),
        report.svg('text', {x: spot.x, y: spot.host ? y + 20 : y + 16, 'text-anchor': 'middle', class: spot.host ? 'strong' : 'small'}, clipped(spot.host?.label || name, 19)));
      if (!spot.host) continue;
      const shown = spot.host.vms.slice(0, spot.host.vms.length > 4 ? 3 : 4), more = spot.host.vms.length - shown.length;
      [...shown, more > 0 && `and ${more} more`].filter(Boolean).forEach((vm, n) =>
        nodes.push(report.svg('text', {x: spot.x, y: y + 38 + n * hostLine, 'text-anchor': 'middle', class: 'muted small'}, clipped(vm, 19))));
    }
    const height = (upright ? down - gap : top + Math.max(...heights)) + 4;
    return report.svg('svg', {class: 'topology', width: wide, height, viewBox: `0 0 ${wide} ${height}`, role: 'img', style: {maxWidth: 'none'},
      'aria-label': `${places.length} locations, ${lines.length} links between them: ${lines.map((line) => line.name).join(', ')}`},
    parts, brackets, wires, nodes, labels);
  };
})();
