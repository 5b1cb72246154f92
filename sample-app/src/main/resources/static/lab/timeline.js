// Draws the model over the rows of the stage. The timeline scrolls left; right of "now" it shows each lease's
// remainder.

import { Pen } from './pen.js';

/** The minimum visible history in ms: enough for a holder that is paused until its lease has expired. */
const PAST = 8500;

const ease = x => 1 - (1 - Math.min(1, Math.max(0, x))) ** 3;
const still = matchMedia('(prefers-reduced-motion: reduce)');
const COLOURS = { accepted: 'good', read: 'reader', refused: 'bad', clash: 'bad' };

/** The vertical positions, within the stock's row, of the fence and of the writes that passed it. */
const FENCE = .34, GROUND = .72;

export class Timeline {
  constructor(stage, model) {
    Object.assign(this, { stage, model, pen: new Pen(stage.querySelector('canvas')) });
  }

  draw(now) {
    const { model, pen } = this;
    const ahead = this.stage.querySelector('.state').offsetWidth;
    this.now = now;
    this.present = pen.width - ahead;
    this.perMs = Math.min((ahead - 8) / model.settings.lease, this.present / PAST);
    this.past = now - this.present / this.perMs;
    this.rows = Object.fromEntries([...this.stage.querySelectorAll('[data-row]')].map(({ dataset, offsetTop: top, offsetHeight: h }) =>
      [dataset.row, { top, h, y: top + h / 2, bar: Math.min(36, h * .64) }]));
    const claims = [...model.claims.values()].filter(claim => this.rows[claim.instance] && model.instances.has(claim.instance));
    const grants = claims.filter(claim => claim.token);

    pen.clear();
    for (const instance of model.instances.values()) if (this.rows[instance.id]) this.#life(instance);
    for (const grant of grants) this.#handOff(grant);
    this.#fence();
    for (const write of model.writes) this.#fall(write);
    for (const claim of claims) this.#claim(claim);
    this.#store(grants);
    this.#stock();
    pen.line('text', 1.5, this.present, 0, this.present, pen.height);
  }

  x(time) { return this.present + (time - this.now) * this.perMs; }

  /** The thin line behind the bars: whether the instance is running and can reach the store. */
  #life({ id, periods }) {
    const { y } = this.rows[id];
    let from = this.past;
    for (const { is, from: start, to = this.now } of [...periods, { from: this.now }]) {
      if (start > from) this.pen.line('line', 1.5, this.x(from), y, this.x(start), y);
      if (is === 'cut') this.pen.line('bad', 1.5, this.x(start), y, this.x(to), y, { dash: [2, 6] });
      if (is === 'crashed') this.pen.cross('bad', this.x(start) + 9, y, 4);
      from = to;
    }
  }

  /** A hand-off: from the previous holder, or from the store, to the next holder. */
  #handOff({ granted, instance, after }) {
    const before = this.rows[this.model.claims.get(after)?.instance];
    const from = (before ?? this.rows.store).y, to = this.rows[instance].y;
    const x = this.x(granted), age = this.now - granted;
    this.pen.line('accent', before ? 2 : 1, x, from, x, to);
    if (age < 700 && !still.matches) this.pen.dot('accent', x, from + (to - from) * ease(age / 700), 7);
  }

  #claim(claim) {
    const { pen, now } = this;
    const { y, h: room, bar: h } = this.rows[claim.instance];
    const { from, granted, to: end = now, renewals, work } = claim;
    const size = h > 24 ? 12 : 11;
    const says = (colour, text, x1, x2) => {
      const left = Math.max(x1, 0), fitting = [size, size - 1.5].find(size => x2 - left > pen.widthOf(text, { size }) + 8);
      if (fitting) pen.text(colour, text, left + 5, y, { size: fitting });
    };
    if ((granted ?? end) > from) pen.line('quiet', h > 24 ? 3 : 2, this.x(from), y, this.x(granted ?? end) - 4, y, { dash: [.1, 7] });
    if (granted === undefined) return;
    const start = this.x(granted), stop = this.x(end);
    const pause = this.model.instances.get(claim.instance).periods.find(({ is, from }) => is === 'stalled' && from < end && from > granted);
    if (!claim.token) {
      pen.bar('card', start, stop, y, h);
      pen.bar('quiet', start, stop, y, h, { alpha: .35 });
      if (!pause) return says('text', work, start, stop);
      pen.bar('stall', this.x(pause.from), this.x(Math.min(pause.to ?? now, end)), y, h);
      return says('ink', 'paused', this.x(pause.from), stop);
    }

    const colour = claim.mode === 'SHARED' ? 'reader' : 'accent';
    const lease = this.model.storeEnd(claim);
    const over = this.x(Math.min(end, lease));                     // where the instance stops holding the lock
    if (claim.until && lease > end && claim.end !== 'release') {
      const jump = still.matches || !renewals.length ? 0 : 1 - ease((now - renewals.at(-1)) / 350);
      pen.bar(colour, stop - 6, this.x(lease - jump * this.model.settings.lease / 3), y, h, { alpha: .2 });
      if (claim.end === 'crashed') says('text', 'crashed', stop + 14, this.x(Math.min(lease, now)));
    }
    if (lease < end) pen.bar('card', over - 8, stop, y, h, { edge: 'stall' });
    pen.bar(colour, start, over, y, h);
    const paused = pause ? this.x(pause.from) : over, awake = pause ? this.x(Math.min(pause.to ?? now, end)) : over;
    pen.bar('stall', paused, awake, y, h);
    if (lease < end) {
      pen.line('ink', 2, over, y - h / 2, over, y + h / 2);
      says('busy', work, Math.max(over, awake), stop);
      if (room > 70) pen.text('busy', 'lease end', over + 6, y - h / 2 - 10, { size: 12 });
    }

    let left = Math.max(start, 0) + 5;
    if ((this.model.settings.hasTokens ?? true) && over - left > 14) left += this.#token(claim.token, left, y, colour, size) + 8;
    says('card', work, left - 5, paused);
    says('ink', 'paused', Math.max(paused, left - 5), Math.min(over, awake));
    for (const x of renewals.map(at => this.x(at))) if (x > Math.max(start, 0)) pen.line('card', 2, x, y - h / 2 + 2, x, y - h * .28);
    for (const at of claim.failures) pen.cross('bad', this.x(at), y - h / 2 - 6, 3);
    if (claim.end === 'lost') pen.cross('bad', stop + 9, y, 4);
  }

  #token(token, x, y, colour, size) {
    const width = this.pen.widthOf(token, { size, weight: 700 }) + 8;
    this.pen.bar('card', x - 2, x - 2 + width, y, size + 5);
    this.pen.text(colour, token, x + 2, y, { size, weight: 700 });
    return width - 4;
  }

  /** A write on its way from the instance down to the stock. */
  #fall({ at, instance, outcome }) {
    const from = this.rows[instance]?.y;
    const age = still.matches ? 9000 : this.now - at;
    const bad = outcome === 'refused' || outcome === 'clash';
    if (!from || (age > 1600 && !bad)) return;
    const { top, h } = this.rows.stock;
    const x = this.x(at), y = from + (top + h * (outcome === 'refused' ? FENCE : GROUND) - from) * ease(age / 500);
    this.pen.line(COLOURS[outcome], 1.5, x, from, x, y, { alpha: bad ? .7 : 1 - ease((age - 500) / 1100) });
    if (age < 500) this.pen.dot(COLOURS[outcome], x, y, 5);
  }

  /** The store's view: one line for each holder it knows. */
  #store(grants) {
    const { y, h } = this.rows.store;
    const lines = [];
    for (const grant of grants) {
      const end = this.model.storeEnd(grant);
      const free = lines.findIndex(until => until <= grant.granted);
      const line = free < 0 ? lines.length : free;
      lines[line] = end;
      const x1 = this.x(grant.granted) + 2, x2 = Math.max(x1, this.x(Math.min(end, this.now)) - 3), at = y + h * .2 + Math.min(line, 2) * 5;
      this.pen.line('accent', 3, x1, at, x2, at);
      if (grant.mode === 'EXCLUSIVE' && x2 - Math.max(x1, 0) > 10) this.pen.text('quiet', grant.instance, Math.max(x1, 0), y - h * .14, { size: 12 });
    }
  }

  /** The fence, wherever it was on. A write meets the fence of its grant, which may have been turned on or off since. */
  #fence() {
    const { pen, model: { fences, writes }, rows: { stock: { top, h } } } = this;
    const y = top + h * FENCE;
    const line = (x1, x2) => pen.line('quiet', 1.5, x1, y, x2, y, { dash: [1, 5] });
    for (const { from, to } of fences) {
      const x1 = Math.max(0, this.x(from)), x2 = this.x(to ?? this.now);
      if (x2 > x1) line(x1, x2);
      if (to === undefined || x2 - x1 > 42) pen.text('quiet', 'fence', Math.min(x1 + 6, this.present - 36), y - 14, { size: 12 });
    }
    for (const { at, outcome } of writes) {
      if (outcome === 'refused') line(this.x(at) - 20, Math.min(this.present, this.x(at) + 20));
      if (outcome === 'clash') pen.bar('card', this.x(at) - 20, Math.min(this.present, this.x(at) + 20), y, 6);
    }
  }

  /** Labels each write with its effect on the stock, if there is room. */
  #stock() {
    const { pen, model: { writes }, rows: { stock: { top, h } } } = this;
    const fence = top + h * FENCE, ground = top + h * GROUND;
    let free = 0;                                                  // where the last warning ends
    for (const [i, { at, token, before, stock, outcome }] of writes.entries()) {
      const x = this.x(at);
      if (!still.matches && this.now - at < 500) continue;
      if (outcome === 'refused') {
        pen.dot('bad', x, fence, 9);
        pen.cross('card', x, fence, 3);
        free = this.#warn(`${token} refused`, x, fence, free, x + 14);
      } else if (outcome === 'clash') {
        pen.dot('bad', x, ground, 9);
        pen.text('card', '!', x, ground, { weight: 800, align: 'center' });
        free = this.#warn(`${before} → ${stock}, sale lost`, x, fence, free);
      } else {
        pen.dot(COLOURS[outcome], x, ground, outcome === 'read' ? 4 : 6);
        const room = Math.min(this.present, this.x(writes[i + 1]?.at ?? Infinity) - 8) - x - 12;
        const text = outcome === 'read' ? undefined : [`${before} → ${stock}`, `${stock}`].find(text => pen.widthOf(text, { size: 12 }) < room);
        if (text && x > 0) pen.text('text', text, x + 10, ground, { size: 12 });
      }
    }
  }

  /** Draws a warning left of x, or at `other` if there is no room, unless it overlaps the last one. Returns its end. */
  #warn(text, x, y, free, other = 4) {
    const style = { size: 14, weight: 700 };
    const width = this.pen.widthOf(text, style);
    const left = x - 14 - width > 4 ? x - 14 - width : other;
    if (x < 0 || left < free) return free;
    this.pen.bar('card', left - 4, left + width + 4, y, 18);
    this.pen.text('bad', text, left, y, style);
    return left + width + 8;
  }
}
