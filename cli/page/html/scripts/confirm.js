// Every action of the views goes through this dialog: first its consequence and its settings, then the request.
'use strict';
(() => {
  const {element} = report;
  const dialog = document.getElementById('confirm');

  // A field has a name and a label, and `choices` ([value, text] or texts), `tick`, or a `value`; a number makes it numeric.
  function input_for({name, label, choices, tick, value, required}) {
    if (tick) return element('label', {class: 'tick'}, element('input', {type: 'checkbox', name, required}), label);
    const options = choices?.map((one) => (Array.isArray(one) ? one : [one, one]));
    return element('label', {}, element('b', {}, label), options
      ? element('select', {name, required: true}, options.map(([key, text]) => element('option', {value: key, selected: key === value}, text)))
      : element('input', {name, value, required, ...typeof value === 'number' && {type: 'number', min: 0, step: 'any', required: true}}));
  }
  const value_of = (input) => (input.type === 'checkbox' ? input.checked : input.type === 'number' ? Number(input.value) : input.value.trim());

  // `act(values)` sends the request. If it returns a function, that opens the next step. Its error stays in the dialog.
  // `preview(values)` returns a node that is replaced whenever the values change.
  cluster.confirm = ({title, consequence, fields = [], verb, danger, act, preview}) => {
    const values = () => Object.fromEntries(fields.filter(Boolean).map(({name}) => [name, value_of(form.elements[name])]));
    const previewed = element('div', {'aria-live': 'polite'}), show_preview = () => preview && previewed.replaceChildren(preview(values()));
    const problem = element('p', {class: 'bad', role: 'alert', hidden: true});
    const go = act && element('button', {type: 'submit', class: danger ? 'danger' : 'main'}, verb);
    const leave = element('button', {type: 'button', onclick: () => dialog.close()}, 'Close');
    const form = element('form', {onchange: show_preview, onsubmit: async (event) => {
      event.preventDefault();
      if (!act || go.disabled) return;
      go.disabled = true;
      try {
        const next = await act(values());
        if (typeof next === 'function') next();
        else dialog.close();
        cluster.refresh();
      } catch (error) {
        problem.textContent = error.message;
        problem.hidden = false;
        go.disabled = false;
      }
    }}, element('h2', {id: 'confirm-title'}, title), [consequence].flat().filter(Boolean).map((part) => (part.nodeName ? part : element('p', {}, part))),
    fields.filter(Boolean).map(input_for), previewed, problem, element('div', {class: 'buttons'}, go, leave));
    dialog.replaceChildren(form);
    show_preview();
    if (!dialog.open) dialog.showModal();
    (danger || !go ? leave : form.elements[0]).focus();
  };
})();
