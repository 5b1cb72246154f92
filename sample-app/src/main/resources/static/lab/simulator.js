// Simulates the story's instances, lock store and stock in virtual time. Emits the events that the server would send.

const LEASE = 4000;
const RENEWAL = LEASE / 3;

export class Simulator {
  now = 0;
  #onEvent;
  #timers = [];
  #instances = new Map();
  #queue = [];
  #claims = 0;
  #token = 0;
  #seen = 0;
  #stock = 9;
  #settings = { kind: 'NONE', permits: 2, store: 'redis', stores: ['redis'], storeReplies: true, fence: false,
    hasLease: false, hasTokens: false, planned: '', lease: LEASE, canStall: true };

  /** `script`: [time in ms, method, …arguments]. */
  constructor(onEvent, script) {
    this.#onEvent = onEvent;
    this.change({});
    for (const [at, method, ...rest] of script) this.#at(at, () => this[method](...rest));
  }

  /** Advances virtual time to `time`. */
  advance(time) {
    for (;;) {
      const next = this.#timers.reduce((a, b) => (a && a.at <= b.at ? a : b), undefined);
      if (!next || next.at > time) break;
      this.#timers.splice(this.#timers.indexOf(next), 1);
      this.now = next.at;
      next.run();
    }
    this.now = time;
  }

  change(settings) {
    Object.assign(this.#settings, settings);
    this.#onEvent({ type: 'settings', at: this.now, ...this.#settings });
  }

  start(id) {
    this.#instances.set(id, { id, life: 0 });
    this.#become(this.#instances.get(id), 'up');
  }

  /** The instance requests the lock, and needs `time` to sell a chair under it. */
  work(id, time) {
    const instance = this.#instances.get(id);
    const claim = { instance, holder: id + ++this.#claims, time };
    instance.claim = claim;
    this.#emit('claim', claim, { mode: 'EXCLUSIVE' });
    if (this.#settings.kind === 'NONE') return this.#grant(claim);
    this.#queue.push(claim);
    if (this.#queue.length === 1) this.#grant(claim);
  }

  crash(id) {
    const instance = this.#instances.get(id);
    this.#interrupt(instance, 'crashed', 2500, () => {
      instance.claim = undefined;
      this.#become(instance, 'starting');
      this.#become(instance, 'up');
    });
  }

  /** Pauses the instance until `beyond` ms after its lease expires. */
  stall(id, beyond) {
    const instance = this.#instances.get(id);
    const { claim } = instance;
    this.#interrupt(instance, 'stalled', beyond, () => {
      this.#become(instance, 'up');
      this.#after(instance, 900, () => this.#write(claim));               // unaware that its lease has expired
      this.#after(instance, 1700, () => this.#emit('lost', claim, { reason: 'PAUSED' }));
    });
  }

  #interrupt(instance, is, beyond, then) {
    instance.life++;
    this.#become(instance, is);
    this.#after(instance, instance.claim.until + beyond - this.now, then);
  }

  #grant(claim, before, how) {
    const { instance, time } = claim;
    const isLocked = this.#settings.kind !== 'NONE';
    const hasLease = isLocked && this.#settings.hasLease;
    this.#after(instance, time - 200, () => this.#write(claim));
    this.#after(instance, time, () => this.#release(claim));
    claim.stock = this.#stock;
    claim.token = isLocked ? ++this.#token : 0;
    claim.until = hasLease ? this.now + LEASE : undefined;
    const work = `${claim.stock} − 1 = ${claim.stock - 1}`;
    this.#emit('grant', claim, { token: claim.token, until: claim.until, after: before?.holder, how, work });
    if (!hasLease) return;
    this.#after(instance, RENEWAL, () => this.#renew(claim));
    this.#expire(claim);
  }

  #renew(claim) {
    claim.until = this.now + LEASE;
    this.#emit('renew', claim, { until: claim.until });
    this.#after(claim.instance, RENEWAL, () => this.#renew(claim));
  }

  #expire(claim) {
    this.#at(claim.until, () => {
      if (this.#queue[0] !== claim) return;
      if (claim.until > this.now) this.#expire(claim); else this.#next('expiry');
    });
  }

  #release(claim) {
    claim.instance.life++;                                                // cancels the remaining timers of this claim
    this.#emit('release', claim);
    if (this.#queue[0] === claim) this.#next('release');
  }

  #next(how) {
    const before = this.#queue.shift();
    if (this.#queue.length) this.#grant(this.#queue[0], before, how);
  }

  #write(claim) {
    const { token } = claim;
    const before = this.#stock, stock = claim.stock - 1;
    const isOld = claim.stock !== before;                                 // another instance has sold since it read the stock
    const outcome = !isOld ? 'accepted' : this.#settings.fence ? 'refused' : 'clash';
    if (outcome !== 'refused') this.#stock = stock;
    this.#seen = Math.max(this.#seen, token);
    this.#emit('write', claim, { token, outcome, seen: this.#seen, before, stock });
  }

  #become(instance, is) { this.#onEvent({ type: 'instance', at: this.now, instance: instance.id, is }); }
  #emit(type, { instance, holder }, data) { this.#onEvent({ type, at: this.now, instance: instance.id, holder, ...data }); }
  #at(at, run) { this.#timers.push({ at, run }); }

  /** Schedules a task, which is cancelled if the instance is interrupted first. */
  #after(instance, delay, run) {
    const { life } = instance;
    this.#at(this.now + delay, () => instance.life === life && run());
  }
}
