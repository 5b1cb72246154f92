// Wires up the page: events update the model, the log and the headline; each frame redraws the timeline.

import { Simulator } from './simulator.js';
import { Live } from './live.js';
import { Model } from './model.js';
import { Timeline } from './timeline.js';
import { STEPS, SCRIPT } from './story.js';
import { describe, describeChange, state, summary, yourTurn } from './words.js';
import { controls } from './controls.js';

const $ = id => document.getElementById(id);
const still = matchMedia('(prefers-reduced-motion: reduce)');
const TRY = STEPS.length;                                          // the step after the story: the visitor's turn
const MAX_LOG = 40;
const MAX_LOG_AGE = 1500;                                          // in events; the server replays more (EventStream)
const HEADLINE_TIME = 9000;                                        // ms after which a headline is out of date
const ICONS = { stop: 'M5 3v10M11 3v10', run: 'M5 3l8 5-8 5z', again: 'M3.5 8a4.5 4.5 0 1 0 1.5-3.4M5 1.8v3h3' };
const model = new Model();
const live = new Live(onEvent);
const timeline = new Timeline($('stage'), model);
const update = controls(post, model);
let source, step, playing, changed, headlineUntil, newHolder;

function begin(next) {
  model.reset();
  $('log').replaceChildren();
  source = next;
}

function onEvent(event) {
  if (event.type === 'connected') return begin(live);
  if (event.type === 'replayed') return headline(...yourTurn(model.settings));
  if (event.type === 'disconnected') return headline('The sample does not reply.', 'The picture stands still until it is back.');
  if (event.type === 'visitors') return write($('visitors'), event.count > 1 ? ` · ${event.count} visitors` : '');
  const before = model.settings;
  model.apply(event);
  if (event.type === 'settings' || event.type === 'instance') changed = true;
  if (source !== live) return;
  if (event.type === 'release' && event.holder === newHolder) headlineUntil = event.at;
  while (model.count - $('log').lastChild?.count > MAX_LOG_AGE) $('log').lastChild.remove();
  const words = event.type === 'settings' ? describeChange(before, event) : describe(event, model);
  if (!words) return;
  log(words, event);
  if (words.weight < 2) return;
  headline(words.what, words.why);
  headlineUntil = event.at + HEADLINE_TIME;
  if (event.type === 'grant') newHolder = event.holder;
}

function log({ tone, what, why }, { at }) {
  $('log').insertAdjacentHTML('afterbegin', '<li><b></b> <span></span></li>');
  const entry = $('log').firstChild;
  entry.className = tone;
  entry.dataset.at = at;
  entry.count = model.count;
  entry.firstChild.textContent = what;
  entry.lastChild.textContent = why;
  $('log').children[MAX_LOG]?.remove();
}

function headline(title, text) {
  $('now').firstChild.textContent = title;
  $('now').lastChild.textContent = text;
  headlineUntil = Infinity;
  newHolder = undefined;
}

/** Shows a step of the story, or lets the visitor play. */
function go(to) {
  const focused = document.activeElement;
  step = Math.max(0, Math.min(TRY, to));
  playing = step === TRY || !still.matches;
  history.replaceState(null, '', step < TRY ? `#${step + 1}` : '#try');
  if (step < TRY - 1 || step < TRY && source === live) live.disconnect();
  if (step >= TRY - 1) live.connect();                             // the instances start while the visitor reads the code
  if (step < TRY) tell(STEPS[step], STEPS[step - 1]?.to ?? 0);
  else if (source !== live) {
    begin(live);
    headline(...yourTurn(model.settings));
  }
  const isCode = Boolean(STEPS[step]?.isCode);
  document.body.className = step < TRY ? 'story' : 'trying';
  $('code').hidden = !isCode;
  $('lab').hidden = isCode;
  $('instances').inert = step < TRY;
  buttons();
  if (!focused.checkVisibility() || focused.closest('[inert]')) $(step < TRY ? 'next' : 'play').focus();
}

function tell({ to, title, text }, from) {
  const time = still.matches ? to : from;
  if (!source || source === live || source.now > time) {
    begin();
    source = new Simulator(onEvent, SCRIPT);
  }
  source.advance(time);
  headline(title, text);
}

const isStepComplete = () => source.now >= STEPS[step]?.to;

function buttons() {
  [...$('steps').children].forEach((button, i) => { button.ariaCurrent = i === step ? 'step' : null; });
  const [icon, label] = playing ? ['stop', 'Stop the picture'] : isStepComplete() ? ['again', 'Show again'] : ['run', 'Run the picture'];
  $('play').querySelector('path').setAttribute('d', ICONS[icon]);
  $('play').querySelector('span').textContent = label;
  $('play').hidden = Boolean(STEPS[step]?.isCode) || still.matches && step < TRY;
  $('back').hidden = step === 0;
  $('next').hidden = step === TRY;
  $('next').textContent = step === TRY - 1 ? 'Try it with real processes' : 'Continue';
}

function toggle() {
  if ($('play').hidden) return;
  if (!playing && isStepComplete()) return go(step);
  playing = !playing;
  buttons();
}

async function post(path, body) {
  playing = true;
  buttons();
  const refusal = await live.post(path, body);
  if (refusal) headline('That did not work.', refusal);
  changed = true;                                                  // show the actual state, not the requested one
}

const write = (element, text) => { if (element.textContent !== text) element.textContent = text; };

function draw(now) {
  if (changed) {
    update();
    $('key').parentElement.hidden = step < TRY && model.settings.kind === 'NONE';      // not yet part of the story
  }
  changed = false;
  timeline.draw(now);
  for (const { dataset: { row }, lastElementChild } of $('instances').children) {
    if (model.instances.has(row)) write(lastElementChild, state(row, model, now));
  }
  for (const [id, text] of Object.entries(summary(model, now))) write($(id), text);
}

let last = performance.now(), passed = 0;
function frame(time) {
  if (playing) passed += Math.min(100, time - last);
  last = time;
  if (passed > (still.matches ? 1000 : 0)) {                       // with reduced motion, redraws once per second
    source.advance(step < TRY ? Math.min(source.now + passed, STEPS[step].to) : source.now + passed);
    passed = 0;
  }
  if (playing && isStepComplete()) {                               // the visitor continues when ready
    playing = false;
    buttons();
  }
  if (source.now > headlineUntil) headline(...yourTurn(model.settings));
  if (model.settings.kind && !$('lab').hidden) draw(source.now);
  requestAnimationFrame(frame);
}

$('steps').innerHTML = STEPS.map(({ title }, i) => `<button type="button" title="${title}" aria-label="Step ${i + 1}: ${title}"><i></i></button>`).join('')
  + '<button type="button" class="try">Try it</button>';
$('words').insertAdjacentHTML('beforeend',                         // hidden copies reserve space for the longest text
  STEPS.map(({ title, text }) => `<div aria-hidden="true"><h2>${title}</h2><p>${text}</p></div>`).join(''));
$('steps').addEventListener('click', ({ target }) => target !== $('steps') && go([...$('steps').children].indexOf(target.closest('button'))));
$('back').addEventListener('click', () => go(step - 1));
$('next').addEventListener('click', () => go(step + 1));
$('play').addEventListener('click', toggle);
addEventListener('keydown', event => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, select, pre, #log')) return;
  if (event.key === 'ArrowRight') go(step + 1);
  else if (event.key === 'ArrowLeft') go(step - 1);
  else if (event.key === ' ' && !event.target.closest('button')) { event.preventDefault(); toggle(); }
});
// Browsers limit the connections per server.
document.addEventListener('visibilitychange', () => document.hidden && live.disconnect());

const goToAddress = () => go(location.hash === '#try' ? TRY : (parseInt(location.hash.slice(1)) || 1) - 1);
addEventListener('hashchange', goToAddress);
goToAddress();
requestAnimationFrame(frame);
