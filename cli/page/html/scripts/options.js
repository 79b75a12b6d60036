// How a guest that was picked up is to move. Keys and words are those of the API's MigrationOrder; what is left as it is, is not
// sent, so that the agent's configuration decides.
'use strict';
(() => {
  const {element} = report;
  const longest = 604800;  // seconds
  const ways = {cancel: 'cancel: stay on the source', pause: 'pause: finish with the guest paused', 'post-copy': 'post-copy: resume at the destination'};

  const tick = (key, name, about) => element('label', {class: 'tick'}, element('input', {type: 'checkbox', name: key}),
    element('span', {}, element('b', {}, name), element('span', {class: 'muted'}, about)));
  const seconds = (key, name, about) => element('label', {}, element('b', {}, name), element('span', {class: 'muted'}, about),
    element('span', {class: 'unit'}, element('input', {type: 'number', name: key, min: 0, max: longest, step: 'any', placeholder: 'as configured', inputmode: 'decimal'}), ' s'));

  // `done` is called when Enter says that they are as they should be.
  cluster.moveOptions = (done) => {
    const chosen = element('span', {class: 'muted'});
    const form = element('form', {},
      tick('post_copy', 'Post-copy', 'Resume at the destination first, then fetch memory.'),
      tick('copy_storage', 'Copy storage', 'Also copy disks that are not on shared storage.'),
      seconds('downtime_max_s', 'Downtime', 'Maximum pause at switchover.'),
      seconds('timeout_s', 'Timeout', 'Maximum duration; 0 is unlimited.'),
      element('label', {}, element('b', {}, 'On timeout'), element('span', {class: 'muted'}, 'Action when the timeout expires.'),
        element('select', {name: 'on_timeout'}, element('option', {value: ''}, 'as configured'),
          Object.entries(ways).map(([value, text]) => element('option', {value}, text)))));
    const node = element('details', {class: 'options'}, element('summary', {'aria-keyshortcuts': 'o'}, 'Options', chosen), form);
    const order = () => {
      const keys = {};
      for (const field of form.elements) {
        if (field.type === 'checkbox' ? field.checked : field.value !== '')
          keys[field.name] = field.type === 'checkbox' ? true : field.type === 'number' ? Number(field.value) : field.value;
      }
      return keys;
    };
    form.addEventListener('input', () => {
      const names = Object.keys(order()).map((key) => form.elements[key].closest('label').querySelector('b').textContent.toLowerCase());
      cluster.put(chosen, names.length ? `: ${names.join(', ')}` : '');
    });
    form.addEventListener('submit', (event) => event.preventDefault());
    form.addEventListener('keydown', (event) => {  // there is no button that would send it
      if (event.key !== 'Enter') return;
      event.preventDefault();
      if (form.reportValidity()) done();
    });
    return {
      node,
      // Null, and the browser says why, when a figure is none.
      order: () => {
        if (!form.checkValidity()) node.open = true;
        return form.reportValidity() ? order() : null;
      },
      open: () => {
        node.open = true;
        form.elements[0].focus();
      },
      // Its arrow keys are its own.
      hasFocus: () => form.contains(document.activeElement)
    };
  };
})();
