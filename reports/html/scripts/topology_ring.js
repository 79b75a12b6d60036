// Many places and the lines between them: the places on a ring, where no straight line meets a third one, or, on narrow pages,
// below one another with the lines beside them.
'use strict';
(() => {
  const text = (value, unit) => report.units.text(value, unit);
  const boxWidth = 144, boxHeight = 42, room = 16, wordWidth = 6.3;
  const clipped = (name, most = 19) => (name.length > most ? `${name.slice(0, most - 1)}\u2026` : name);
  const counted = (count, one) => `${count} ${one}${count === 1 ? '' : 's'}`;

  function summary(place) {
    const vms = place.hosts.flatMap((host) => host.vms);
    const [first] = place.hosts, alone = place.hosts.length === 1 && !first.label;
    const title = place.site || (alone ? first.name : place.switches[0] || first.name);
    const hosts = alone ? first.name !== title && first.name : first && (first.label || counted(place.hosts.length, 'host'));
    const vmCount = place.hosts.reduce((sum, host) => sum + (host.vmCount ?? host.vms.length), 0);
    const guests = vms.length === 1 ? vms[0] : vmCount > 0 && counted(vmCount, 'VM');
    return {title, below: [hosts, guests].filter(Boolean).join(', '),
      all: [place.site, ...place.switches, ...place.hosts.map((h) => (h.vms.length ? `${h.name}: ${h.vms.join(', ')}` : h.name))].filter(Boolean).join('\n')};
  }

  // The order on the ring in which lines are short: parts of it turn round, and places change seats, while that helps.
  function seated(count, pairs) {
    const order = [], near = Array.from({length: count}, (_, at) => pairs.filter((pair) => pair.includes(at)).map(([a, b]) => (a === at ? b : a)));
    const follow = (at) => {
      if (order.includes(at)) return;
      order.push(at);
      near[at].forEach(follow);
    };
    Array.from({length: count}, (_, at) => at).sort((a, b) => near[a].length - near[b].length).forEach(follow);
    const length = (seats) => {
      const place = new Map(seats.map((at, seat) => [at, seat]));
      return pairs.reduce((sum, [a, b]) => {
        const apart = Math.abs(place.get(a) - place.get(b));
        return sum + Math.min(apart, count - apart) ** 1.5;
      }, 0);
    };
    let best = order, least = length(order);
    for (let turn = 0, better = true; better && turn < 30; ++turn) {
      better = false;
      for (let a = 0; a < count; ++a)
        for (let b = a + 1; b < count; ++b) {
          const turned = [...best.slice(0, a), ...best.slice(a, b + 1).reverse(), ...best.slice(b + 1)], changed = best.slice();
          [changed[a], changed[b]] = [best[b], best[a]];
          for (const seats of [turned, changed]) {
            const now = length(seats);
            if (now < least - 1e-9) { best = seats; least = now; better = true; }
          }
        }
    }
    return Array.from({length: count}, (_, at) => best.indexOf(at));
  }

  // A place that all lines touch, but for those between neighbours, stands in the middle.
  function hubOf(count, pairs) {
    if (count < 5) return -1;
    const degrees = Array.from({length: count}, (_, at) => new Set(pairs.filter((pair) => pair.includes(at)).flat()).size - 1);
    const hub = degrees.indexOf(Math.max(...degrees));
    return degrees[hub] >= (count - 1) / 2 && pairs.every((pair) => pair.includes(hub)) ? hub : -1;
  }

  function onRing(places, pairs, width) {
    const hub = hubOf(places.length, pairs), others = places.map((_, at) => at).filter((at) => at !== hub), count = others.length;
    const seats = seated(count, pairs.map((pair) => pair.map((at) => others.indexOf(at))).filter((pair) => !pair.includes(-1)));
    const step = 2 * Math.PI / count, rx = Math.min((width - boxWidth) / 2 - 2, Math.max(240, count * 62));
    const ry = Math.max(hub < 0 ? 110 : 130, (boxHeight + room) / Math.sin(Math.min(step, Math.PI / 2)));
    const middle = {x: width / 2, y: ry + boxHeight / 2 + 4}, spots = new Map();
    others.forEach((at, n) => {
      const angle = step * (seats[n] + (count % 2 ? 0 : 0.5)) - Math.PI / 2;
      spots.set(at, {x: middle.x + rx * Math.cos(angle), y: middle.y + ry * Math.sin(angle), seat: seats[n]});
    });
    if (hub >= 0) spots.set(hub, {...middle, hub: true});
    return {spots, middle, count, height: 2 * ry + boxHeight + 8};
  }

  const overlap = (a, b) => a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;

  function drawRing(places, lines, tell, width) {
    const {spots, middle, count, height} = onRing(places, lines.map((line) => line.ends), width);
    const boxes = [...spots.values()].map((spot) => ({x: spot.x - boxWidth / 2 - 3, y: spot.y - boxHeight / 2 - 2, w: boxWidth + 6, h: boxHeight + 4}));
    const wires = [], labels = [], taken = boxes.slice(), several = new Map();
    for (const line of lines) {
      const [a, b] = line.ends.map((at) => spots.get(at)), key = line.ends.slice().sort().join();
      several.set(key, (several.get(key) || 0) + 1);
      const gap = a.hub || b.hub ? 1 : Math.min(Math.abs(a.seat - b.seat), count - Math.abs(a.seat - b.seat));
      // Inwards, away from the places that it passes; further lines of the same two ends beside the first.
      const pull = (gap > 1 ? 0.35 : 0) + 0.28 * (several.get(key) - 1);
      const half = {x: (a.x + b.x) / 2, y: (a.y + b.y) / 2};
      const control = a.hub || b.hub ? {x: half.x + 50 * (several.get(key) - 1), y: half.y} :
        {x: half.x + (middle.x - half.x) * pull, y: half.y + (middle.y - half.y) * pull};
      const on = (t) => ({x: (1 - t) ** 2 * a.x + 2 * t * (1 - t) * control.x + t * t * b.x, y: (1 - t) ** 2 * a.y + 2 * t * (1 - t) * control.y + t * t * b.y});
      wires.push(report.svg('path', {class: `wire${line.matters ? ' busiest' : ''}`, 'stroke-width': line.matters ? 4 : 2,
        d: `M${a.x},${a.y} Q${control.x},${control.y} ${b.x},${b.y}`}, report.svg('title', {}, `${line.link.name}: ${tell(line).slice(1).join(', ')}`)));
      // What there is no room for stands in the table of links.
      const words = tell(line), w = Math.max(...words.map((word) => word.length)) * wordWidth + 6, h = words.length * 14 + 2;
      for (const t of [0.5, 0.42, 0.58, 0.34, 0.66, 0.27, 0.73]) {
        const at = on(t), box = {x: at.x - w / 2, y: at.y - h / 2, w, h};
        if (box.x < 0 || box.x + w > width || taken.some((other) => overlap(box, other))) continue;
        taken.push(box);
        labels.push(report.svg('rect', {class: 'ground', x: box.x, y: box.y, width: w, height: h, rx: 3}),
          words.map((word, n) => report.svg('text', {x: at.x, y: box.y + 12 + n * 14, 'text-anchor': 'middle',
            class: n ? 'muted small' : 'strong small'}, word)));
        break;
      }
    }
    return {spots, wires, labels, height};
  }

  // Lanes at the right: a line takes the first that is free between its ends.
  function drawColumn(places, lines, tell, width) {
    const seats = seated(places.length, lines.map((line) => line.ends));
    const spots = new Map(places.map((_, at) => [at, {x: boxWidth / 2 + 1, y: boxHeight / 2 + 2 + seats[at] * (boxHeight + room)}]));
    const lanes = [], used = new Map(), wires = [], labels = [];
    const span = (line) => Math.abs(seats[line.ends[0]] - seats[line.ends[1]]);
    for (const line of lines.slice().sort((a, b) => span(a) - span(b))) {
      const [from, to] = line.ends.map((at) => seats[at]).sort((a, b) => a - b);
      let lane = lanes.findIndex((ends) => ends.every(([first, last]) => to <= first || last <= from));
      if (lane < 0) lane = lanes.push([]) - 1;
      lanes[lane].push([from, to]);
      // Where it leaves a place, a line keeps off the others there.
      const leaves = (seat) => {
        used.set(seat, (used.get(seat) || 0) + 1);
        return boxHeight / 2 + 2 + seat * (boxHeight + room) + [0, 6, -6, 12, -12, 16, -16][(used.get(seat) - 1) % 7];
      };
      line.track = {lane, top: leaves(from), bottom: leaves(to)};
    }
    const step = Math.max(4, Math.min(14, (width - boxWidth - 20) / Math.max(lanes.length, 1)));
    for (const line of lines) {
      const x = boxWidth + 10 + line.track.lane * step;
      wires.push(report.svg('path', {class: `wire${line.matters ? ' busiest' : ''}`, 'stroke-width': line.matters ? 3.5 : 1.8,
        d: `M${boxWidth},${line.track.top} H${x} V${line.track.bottom} H${boxWidth}`}, report.svg('title', {}, `${line.link.name}: ${tell(line).slice(1).join(', ')}`)));
    }
    const first = boxWidth + 18 + lanes.length * step, busiest = lines.find((line) => line.matters);
    if (busiest && width - first > 90)
      labels.push(tell(busiest).map((word, n) => report.svg('text', {x: first, y: (busiest.track.top + busiest.track.bottom) / 2 - 12 + n * 15,
        class: `halo ${n ? 'muted small' : 'strong small'}`}, clipped(word, Math.floor((width - first) / wordWidth)))));
    return {spots, wires, labels, height: places.length * (boxHeight + room)};
  }

  const linesBetween = (topology, places) => {
    const placeOf = new Map(places.flatMap((place, at) => [...place.switches, ...place.hosts.map((h) => h.name)].map((name) => [name, at])));
    return topology.links.map((link) => ({link, ends: link.between.map((name) => placeOf.get(name))})).filter(({ends}) => ends[0] !== ends[1]);
  };

  // Whether lines join places in other ways than each with one in the middle or with a row above.
  report.isRing = (topology) => {
    const places = report.topologyPlaces(topology), lines = linesBetween(topology, places);
    if (places.length < 3 || places.length > 24 || !lines.length) return false;
    if (!topology.switches.length) return lines.some(({ends}) => !lines.every((line) => line.ends.includes(ends[0]))) && hubOf(places.length, lines.map((l) => l.ends)) < 0;
    const above = (at) => !places[at].hosts.length;
    const rows = places.filter((place) => !place.hosts.length).length;
    return rows < 2 || lines.some(({ends}) => !above(ends[0]) && !above(ends[1]));
  };

  // `used`: by name, what the run made of each link; may be empty.
  report.drawRing = (topology, used, width) => {
    const places = report.topologyPlaces(topology), lines = linesBetween(topology, places);
    const share = (line) => (used.get(line.link.name) || {utilisation: 0}).utilisation;
    const busiest = Math.max(0, ...lines.map(share));
    for (const line of lines) line.matters = busiest > 0 && share(line) === busiest;
    lines.sort((a, b) => share(b) - share(a));  // who comes first is told first
    const tell = ({link, matters}) => [clipped(link.name, 26), `${text(link.rate_bps, 'bit/s')} \u00b7 ${text(link.delay_s, 's')}`,
      matters && `${text(busiest, 'share')} used`].filter(Boolean);
    const upright = width < 680, {spots, wires, labels, height} = (upright ? drawColumn : drawRing)(places, lines, tell, width);
    const nodes = [...spots].map(([at, spot]) => {
      const {title, below, all} = summary(places[at]), x = spot.x - boxWidth / 2, y = spot.y - boxHeight / 2;
      return report.svg('g', {}, report.svg('title', {}, all),
        report.svg('rect', {class: places[at].hosts.length ? 'host' : 'switch', x, y, width: boxWidth, height: boxHeight, rx: places[at].hosts.length ? 6 : 18}),
        report.svg('text', {x: spot.x, y: spot.y + (below ? -3 : 4), 'text-anchor': 'middle', class: 'strong'}, clipped(title, 17)),
        below && report.svg('text', {x: spot.x, y: spot.y + 13, 'text-anchor': 'middle', class: 'muted small'}, clipped(below, 21)));
    });
    return report.svg('svg', {class: 'topology', width, height, viewBox: `0 0 ${width} ${height}`, role: 'img', style: {maxWidth: 'none'},
      'aria-label': `${places.length} locations, ${lines.length} links between them: ${lines.map((line) => line.link.name).join(', ')}`}, wires, nodes, labels);
  };
})();
