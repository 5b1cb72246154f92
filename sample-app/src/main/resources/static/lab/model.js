// The state built from the events: instances, claims and writes, for the timeline and the log.

export class Model {
  constructor() { this.reset(); }

  reset() {
    this.instances = new Map();   // id → { id, is, periods: [{ is, from, to }] }
    this.claims = new Map();      // holder → { holder, instance, mode, from, granted, token, until, work, renewals, failures, after, to, end }
    this.writes = [];
    this.settings = {};
    this.fencedSince = undefined;
    this.seen = 0;                // the latest token
    this.stock = undefined;
    this.since = undefined;       // the time of the first event; events with an earlier time are replayed history
  }

  apply(event) {
    const { type, at, instance: id, holder } = event;
    const claim = this.claims.get(holder);
    this.since ??= at;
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
    const since = this.settings.kind ? event.at : 0;             // the first settings also apply to the history
    this.settings = event;
    this.fencedSince = this.fenced ? this.fencedSince ?? since : undefined;
  }

  #claim({ at, instance, holder, mode }) {
    this.#end(instance, at, 'withdrawn');                      // an instance has one claim at a time
    this.claims.set(holder, { holder, instance, mode, from: at, renewals: [], failures: [] });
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

  /** The holders, from the store's point of view. */
  holders(now) { return [...this.claims.values()].filter(claim => claim.token && this.storeEnd(claim) > now); }

  /** The waiters, in order of arrival. */
  waiting() {
    return [...this.claims.values()].filter(({ granted, to, instance }) =>
      granted === undefined && !to && this.instances.get(instance)?.is === 'up');
  }

  prune(before) {
    for (const [holder, claim] of this.claims) {
      if (claim.to && Math.max(claim.to, this.storeEnd(claim)) < before) this.claims.delete(holder);
    }
    for (const { periods } of this.instances.values()) while (periods[0]?.to < before) periods.shift();
    while (this.writes[0]?.at < before) this.writes.shift();
  }
}
