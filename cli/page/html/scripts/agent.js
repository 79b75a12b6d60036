// The way to the agent: orders, and its events for ever. Errors carry its own words.
'use strict';
(() => {
  const quiet_max = 40e3, again_first = 1e3, again_max = 10e3;  // ms; the agent says something every 15 s
  const gone = 'dwcp page does not answer; it may have exited. Restart it, and open the address that it prints';

  async function call(path, options) {
    let answer;
    try {
      answer = await fetch(path, {credentials: 'same-origin', cache: 'no-store', ...options});
    } catch (error) {
      throw new Error(error.name === 'AbortError' ? 'the agent has not responded for 40 s' : gone);
    }
    if (answer.ok) return answer;
    const problem = await answer.json().catch(() => ({}));
    throw Object.assign(new Error(problem.detail || problem.title || `HTTP ${answer.status} ${answer.statusText}`), {status: answer.status});
  }
  cluster.ask = async (method, path, body) => {
    const answer = await call(`/v1/${path}`, body === undefined ? {method}
      : {method, headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)});
    const text = await answer.text();
    return text ? JSON.parse(text) : {};
  };

  let last = '';
  // Server-sent events (HTML standard, 9.2.6). Not by EventSource, which tells neither why it failed nor that nothing comes.
  async function follow(found, heard) {
    const stop = new AbortController();
    let alarm = 0;
    const awake = () => { clearTimeout(alarm); alarm = setTimeout(() => stop.abort(), quiet_max); };
    awake();
    try {
      const answer = await call('/v1/events', {signal: stop.signal, headers: last ? {'Last-Event-ID': last} : {}});
      if (last) found();  // what was missed comes now, or all of it
      const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
      let rest = '', event = '', data = [];
      for (;;) {
        const {done, value} = await reader.read().catch(() => ({done: true}));
        if (done) throw new Error(stop.signal.aborted ? 'the agent has not responded for 40 s' : 'the agent disconnected');
        awake();
        const lines = (rest + value).split('\n');
        rest = lines.pop();
        for (const raw of lines) {
          const line = raw.endsWith('\r') ? raw.slice(0, -1) : raw;
          const [, name, text] = /^([^:]*):? ?(.*)$/.exec(line);
          if (name === 'event') event = text;
          else if (name === 'data') data.push(text);
          else if (name === 'id') last = text;
          else if (line === '') {
            if (data.length) heard(event, JSON.parse(data.join('\n')));
            event = '';
            data = [];
          }
        }
      }
    } finally {
      clearTimeout(alarm);
      stop.abort();
    }
  }

  let wake = () => {};
  cluster.tryNow = () => wake();
  // changed({live, why, since}) whenever the agent is found or lost.
  cluster.listen = async (changed) => {
    let wait = again_first, since = null;
    const found = () => {
      cluster.live = true;
      wait = again_first;
      since = null;
      changed({live: true});
    };
    window.addEventListener('online', () => wake());
    for (;;) {
      try {
        await follow(found, (kind, object) => {
          cluster.take(kind, object);
          if (!cluster.live) found();
        });
      } catch (error) {
        cluster.live = false;
        since = since || new Date();
        changed({live: false, why: error.message, since});
      }
      await new Promise((done) => { wake = done; setTimeout(done, wait); });
      wait = Math.min(wait * 2, again_max);
    }
  };
})();
