// The visitor's controls: turns clicks and key presses into POST requests.

import { STORES } from './words.js';

const $ = id => document.getElementById(id);
const FAULTS = { p: 'stall', c: 'crash', x: 'cut' };
const NEIGHBOUR = { ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling' };
const MAX_INSTANCES = 12;

/** Returns a function that updates the controls from the model's instances and settings. */
export function controls(post, model) {
  const form = $('controls');
  const { who, store, kind, fence } = form.elements;
  const removed = new WeakSet();                                   // so that the next click removes the next instance
  const staying = () => [...model.instances.values()].filter(one => one.is !== 'leaving' && !removed.has(one)).map(({ id }) => id).sort();
  const disturb = (action, id = who.value || 'holder') => post(`/instances/${id}/${action}`);

  form.addEventListener('submit', event => event.preventDefault());
  form.addEventListener('click', ({ target, detail: clicks }) => {
    if (target.dataset.do && target.ariaDisabled !== 'true' && clicks < 2) disturb(target.dataset.do);
  });
  form.addEventListener('change', ({ target }) => {
    if (target === who) update();
    else post('/settings', { [target.name]: target.type === 'checkbox' ? target.checked : target.value });
  });
  $('more').addEventListener('click', () => model.instances.size < MAX_INSTANCES && post('/instances'));
  $('fewer').addEventListener('click', () => {
    if (staying().length < 2) return;
    const id = staying().at(-1);
    removed.add(model.instances.get(id));
    post(`/instances/${id}/stop`);
  });

  $('instances').addEventListener('click', ({ target }) => {
    const { row = '' } = target.closest('[data-row]')?.dataset ?? {};
    who.value = who.value === row ? '' : row;
    update();
  });
  $('instances').addEventListener('keydown', event => {
    const row = event.target.closest('[data-row]');
    const action = FAULTS[event.key.toLowerCase()];
    const neighbour = NEIGHBOUR[event.key];
    if (event.ctrlKey || event.metaKey || event.altKey || !(action || neighbour)) return;
    event.preventDefault();
    if (action) disturb(action, row.dataset.row); else row[neighbour]?.focus();
  });

  function update() {
    const { settings, instances } = model;
    const ids = [...instances.keys()].sort();
    const chosen = ids.includes(who.value) ? who.value : '';
    choose(who, [['the holder', ''], ...ids.map(id => [`instance ${id}`, id])], chosen);
    choose(store, settings.stores.map(id => [STORES[id].name, id]), settings.store);
    kind.value = settings.kind;
    fence.checked = settings.fence;
    fence.disabled = /NONE|SEMAPHORE/.test(settings.kind);
    for (const button of form.querySelectorAll('[data-do]')) {
      button.ariaDisabled = Boolean(chosen) && instances.get(chosen).is !== 'up' || button.dataset.do === 'stall' && !settings.canStall;
    }
    $('no-stall').hidden = settings.canStall;
    $('count').value = staying().length;
    $('fewer').ariaDisabled = staying().length < 2;
    $('more').ariaDisabled = ids.length >= MAX_INSTANCES;
    $('store').textContent = STORES[settings.store].name;
    rows(ids, chosen);
  }
  return update;
}

function choose(select, options, value) {
  const wanted = options.map(([, id]) => id).join();
  if (select.dataset.options !== wanted) select.replaceChildren(...options.map(([text, id]) => new Option(text, id)));
  select.dataset.options = wanted;
  select.value = value;
}

function rows(ids, chosen) {
  const list = $('instances');
  for (const row of list.querySelectorAll(':scope > :not(.leaving)')) {
    if (ids.includes(row.dataset.row)) continue;
    row.classList.add('leaving');
    row.removeAttribute('data-row');
    setTimeout(() => row.remove(), 300);
  }
  ids.forEach((id, i) => {
    let row = list.querySelector(`[data-row="${id}"]`);
    if (!row) {
      row = $('row').content.firstElementChild.cloneNode(true);
      row.dataset.row = row.querySelector('b').textContent = id;
      list.insertBefore(row, list.children[i] ?? null);
    }
    row.ariaPressed = id === chosen;
  });
}
