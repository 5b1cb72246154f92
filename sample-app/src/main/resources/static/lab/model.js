// The state built from the events: instances, claims and writes, for the timeline and the log.

/** How long ended things stay, in ms: longer than the widest timeline shows. */
const KEPT = 30000;

export class Model {
  constructor() { this.reset(); }

  reset() {
    this.instances = new Map();   // id → { id, is, periods: [{ is, from, to }] }
    this.claims = new Map();      // holder → { holder, instance, mode, store, from, granted, token, until, work, renewals, failures, after, isAbsent, to, end }
    this.writes = [];
    this.settings = {};
    this.fences = [];             // [{ from, to }]: when the fence was on
    this.seen = 0;                // the latest token
    this.stock = undefined;
    this.count = 0;               // the number of events
  }

  apply(event) {
    const { type, at, instance: id, holder } = event;
    this.#prune(at - KEPT);
    const claim = this.claims.get(holder);
    this.count++;
    if (type === 'settings') this.#settings(event);
    else if (type === 'instance') this.#instance(event);
    else if (type === 'claim') this.#claim(event);
    else if (!claim) return;
    else if (type === 'grant') this.#grant(claim, event);
    else if (type === 'renew') { claim.renewals.push(at); claim.until = event.until; }
    else if (type === 'renewal-failed') claim.failures.push(at);
    else if (type === 'write') this.#write(event);
    else this.#end(id, at, type);                              // release, withdrawn, lost
  }

  #settings(event) {
    const wasFenced = this.fenced;
    this.settings = event;
    if (this.fenced && !wasFenced) this.fences.push({ from: event.at });
    if (wasFenced && !this.fenced) this.fences.at(-1).to = event.at;
  }

  #claim({ at, instance, holder, mode, store = this.settings.store }) {
    this.#end(instance, at, 'withdrawn');                      // an instance has one claim at a time
    this.claims.set(holder, { holder, instance, mode, store, from: at, renewals: [], failures: [] });
  }

  #grant(claim, { at, token, until, after, how, work = claim.mode === 'SHARED' ? 'reads' : 'sells' }) {
    Object.assign(claim, { granted: at, token, until, after, work });
    const before = this.claims.get(after);
    if (before && how === 'expiry') before.until = Math.min(before.until, at);      // only the store knows exactly when
  }

  #write(event) {
    this.writes.push(event);
    this.seen = event.seen;
    this.stock = event.outcome === 'refused' ? event.before : event.stock;
  }

  #end(id, to, end) {
    const claim = this.current(id);
    if (claim) Object.assign(claim, { to, end });
  }

  #instance({ at, instance: id, is }) {
    const known = this.instances.get(id) ?? { id, periods: [] };
    const open = known.periods.at(-1);
    if (open) open.to ??= at;
    const claim = this.current(id);
    if (claim && claim.granted === undefined) claim.isAbsent = /stalled|crashed|cut/.test(is);
    if (is === 'crashed' || is === 'gone') this.#end(id, at, is);
    if (is === 'gone') return void this.instances.delete(id);
    if (is !== 'up') known.periods.push({ is, from: at });
    this.instances.set(id, Object.assign(known, { is }));
  }

  /** A fence needs an exclusive holder, so it does not apply to a semaphore or without a lock. */
  get fenced() { return this.settings.fence && /EXCLUSIVE|SHARED/.test(this.settings.kind); }

  /** The instance's active claim. */
  current(id) { return [...this.claims.values()].findLast(claim => claim.instance === id && !claim.to); }

  /** When the lock ended, or will end, in the store. */
  storeEnd({ end, to, until }) { return end === 'release' ? Math.min(to, until ?? Infinity) : until ?? to ?? Infinity; }

  /** The holders, from the chosen store's point of view. */
  holders(now) { return this.#inStore().filter(claim => claim.token && this.storeEnd(claim) > now); }

  #inStore() { return [...this.claims.values()].filter(({ store }) => store === this.settings.store); }

  /** The waiters, in order of arrival. */
  waiting() {
    return [...this.claims.values()].filter(({ granted, to, instance }) =>
      granted === undefined && !to && this.instances.get(instance)?.is === 'up');
  }

  /** The claim that all waiters wait for, although it has no grant: the first in the queue, whose instance is absent. */
  blocker(now) {
    const [next] = this.waiting(), claims = this.#inStore();
    if (!claims.includes(next) || this.holders(now).length) return;
    const ahead = claims.slice(claims.findLastIndex(claim => claim.token) + 1, claims.indexOf(next));
    return ahead.find(({ isAbsent, end = 'crashed' }) => isAbsent && end === 'crashed');
  }

  #prune(before) {
    for (const [holder, claim] of this.claims) {
      if (claim.to && Math.max(claim.to, this.storeEnd(claim)) < before) this.claims.delete(holder);
    }
    for (const { periods } of this.instances.values()) while (periods[0]?.to < before) periods.shift();
    while (this.writes[0]?.at < before) this.writes.shift();
    while (this.fences[0]?.to < before) this.fences.shift();
  }
}
