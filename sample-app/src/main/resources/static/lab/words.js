// One sentence for each event: what happened, and why. `weight` 2: important enough for the headline.

export const STORES = {
  redis: { name: 'Redis', how: 'A lock is a key that expires, and a script changes it in one step.' },
  'redis-quorum': { name: 'Redis quorum', hasNoQueue: true, how: 'A lock counts when most of several independent servers agree.' },
  zookeeper: { name: 'ZooKeeper', how: 'A claim is a node in a queue, and the first node holds the lock. It ends with its session.' },
  etcd: { name: 'etcd', how: 'A claim is a key with a lease, and the oldest key holds the lock.' },
  mongodb: { name: 'MongoDB', how: 'A lock is a document, and a change counts only if it saw the latest version.' },
  jdbc: { name: 'H2', how: 'A lock is a row, and a change counts only if it saw the latest version.' },
};

const KINDS = {
  NONE: ['There is no lock now.', 'Every instance sells when it likes. Watch the stock.'],
  EXCLUSIVE: ['One at a time.', 'The lock has one holder, and the others wait for it.'],
  SHARED: ['Readers together, writers alone.', 'A writer waits for the readers before it, and later readers wait for the writer.'],
  SEMAPHORE: ['Two at a time.', 'The lock has two permits. A third instance waits for one of them. Here, all only read.'],
};

const silent = name => [`${name} does not reply.`, 'No instance gets the lock, and none works without it. This page will say when the store is back.'];

/** The headline when there is no recent event. */
export function yourTurn({ kind = 'EXCLUSIVE', fence = true, store, storeReplies = true }) {
  if (!storeReplies) return silent(STORES[store].name);
  if (/NONE|SEMAPHORE/.test(kind)) return KINDS[kind];
  return ['Your turn.', `These are real processes that take real locks. Pause the holder. Then turn the fence ${fence ? 'off' : 'on'}, and pause it again.`];
}

const FAULTS = {                 // tone, what happened, and the consequence with and without the lock
  stalled: ['stale', 'is paused.', 'It cannot renew its lease, which ends in', 'It does not hold the lock, so the others go on.'],
  crashed: ['bad', 'has crashed.', 'It cannot release the lock, but its lease ends in', 'It did not hold the lock, so the others go on.'],
  cut: ['bad', 'cannot reach the store.', 'It works on for as long as its lease lasts, which ends in', 'It gets no lock until the network is back.'],
};

const BACK = { stalled: 'runs on', starting: 'is ready', cut: 'reaches the store again' };

const say = (tone, what, why, weight = 1) => ({ tone, what, why, weight });

/** Call this after the model has applied the event. Most events have no description. */
export function describe(event, model) {
  if (event.type === 'instance') return describeInstance(event, model);
  const claim = model.claims.get(event.holder);
  if (!claim) return;                                              // the claim began before the visit
  if (event.type === 'grant' && event.token) return describeGrant(event, model, claim);
  if (event.type === 'write') return describeWrite(event, model, claim);
  const hasSuccessor = [...model.claims.values()].some(({ after }) => after === claim.holder);      // its report may come first
  if (event.type === 'release' && claim.token && !model.waiting().length && !hasSuccessor) {
    return say('wait', `${event.instance} releases the lock.`, 'No instance waits for it.');
  }
  if (event.type === 'lost') {
    return event.reason === 'PAUSED'
      ? say('stale', `${event.instance} notices that it has lost the lock.`, 'Its lease ended while it was paused. It stops, and will ask again.')
      : say('bad', `${event.instance} stops its work.`, 'It could not renew its lease, so it stops before another instance can get the lock.', 2);
  }
}

function describeGrant({ instance, token, after, how }, model, { mode }) {
  const before = model.claims.get(after)?.instance;
  const why = !before ? (mode === 'SHARED' ? 'There was room for one more.' : 'The lock was free.')
    : how === 'expiry' ? `The lease of ${before} has ended.` : `${before} has released it.`;
  return say('hold', `${instance} gets the lock${mode === 'SHARED' ? ' to read' : ''}, with token ${token}.`, why, before && how === 'expiry' ? 2 : 1);
}

function describeWrite({ at, instance, token, seen, outcome, ofOtherStore, before, stock }, model, claim) {
  const stale = ofOtherStore ? `Token ${token} is from before the change of store` : `Token ${token} is older than ${seen}`;
  if (outcome === 'refused') {
    const fence = model.fenced ? '' : `, and the fence was on when ${instance} got the lock`;
    return say('bad', `The stock refuses ${instance}.`, `${stale}${fence}. So no sale is lost.`, 2);
  }
  if (outcome === 'clash' && token) {
    const fence = model.fenced ? `was off when ${instance} got the lock` : 'is off';
    return say('bad', `${instance} overwrites newer sales.`, `The stock should be ${before - 1} now, but is ${stock}. ${stale}, but the fence ${fence}.`, 2);
  }
  if (outcome === 'accepted' && token && model.storeEnd(claim) < at) {
    return say('stale', `${instance} writes without the lock.`, `Its lease has ended, but the stock has seen no newer token than ${token}. So the write is accepted.`, 2);
  }
  if (outcome === 'clash' && model.settings.kind !== 'NONE') {
    return say('bad', 'A sale is lost.', `${instance} began when there was no lock, so it has no token that a fence could refuse.`, 2);
  }
  if (outcome === 'clash') return say('bad', 'A sale is lost.', `${instance} has overwritten what another instance wrote a moment ago.`, 2);
  if (outcome === 'read' && model.storeEnd(claim) < at) {
    return say('bad', `${instance} reads without the lock.`, 'Its lease has ended while it was paused. A fence refuses only writes.', 2);
  }
}

function describeInstance({ at, instance: id, is }, model) {
  if (is === 'leaving') return;
  if (is === 'gone') return say('wait', `${id} has left.`, 'An orderly shutdown releases all locks first.', 2);
  const periods = model.instances.get(id).periods;
  if (is === 'starting') {
    return periods.at(-2)?.is === 'crashed' ? say('wait', `${id} starts again.`, 'It asks for the lock like any other instance.')
      : say('wait', `${id} starts.`, 'It is a process of its own, and knows the store, but none of the others.', 2);
  }
  if (is === 'up') {
    const last = periods.at(-1)?.is;
    if (!last || last === 'starting') return;
    return last === 'stalled' && model.current(id)?.token ? say('stale', `${id} runs on.`, 'It does not know how long it was paused, and thinks that it still has the lock.', 2)
      : say('wait', `${id} ${BACK[last]}.`, 'It may ask for the lock like any other instance.');
  }
  const [tone, what, holding, idle] = FAULTS[is];
  if (model.settings.kind === 'NONE') return say(tone, `${id} ${what}`, 'There is no lock, so the others go on as before.', 2);
  const holders = model.holders(at);
  const held = holders.find(({ instance }) => instance === id);
  const isQueued = hasQueue(model) && [...model.claims.values()].findLast(({ instance }) => instance === id)?.isAbsent;
  if (isQueued) return say(tone, `${id} ${what}`, 'It keeps its place in the queue for some seconds. If its turn comes in that time, the others wait for it.', 2);
  return say(tone, `${id} ${what}`, held ? `${holding} ${Math.max(1, Math.round((held.until - at) / 1000))} s. ${afterwards(model, holders)}` : idle, 2);
}

/** What the end of a lease means for the others. */
function afterwards(model, { length }) {
  const next = model.waiting()[0]?.instance;
  if (next) return model.settings.kind === 'EXCLUSIVE' && hasQueue(model) ? `Then ${next} gets the lock.` : 'Then there is room for those who wait.';
  return length > 1 ? 'The others hold the lock, too.' : 'Then the lock is free.';
}

const hasQueue = ({ settings: { store } }) => !STORES[store].hasNoQueue;

/** Describes a change of the settings. */
export function describeChange(before, now) {
  if (!before.kind) return;                                        // the first settings are no change
  const { name, how } = STORES[now.store];
  const isNewStore = before.store !== now.store && before.kind === now.kind && before.fence === now.fence;
  if (before.epoch !== now.epoch && !isNewStore) return say('wait', 'The laboratory starts over.', `The lock is exclusive and in ${name}, and the fence is on.`, 2);
  if (isNewStore) return say('wait', `The locks are in ${name} now.`, how, 2);
  if (before.storeReplies !== now.storeReplies) {
    return now.storeReplies ? say('wait', `${name} replies again.`, 'The instances take locks as before.', 2)
      : say('bad', ...silent(name), 2);
  }
  if (before.kind !== now.kind) return say('wait', ...KINDS[now.kind], 2);
  if (before.planned !== now.planned && now.planned) {
    const what = { stall: 'paused', crash: 'killed', cut: 'cut off' }[now.planned];
    return say('wait', `The next holder will be ${what}.`, 'That happens a moment after it gets the lock.', 2);
  }
  if (before.fence !== now.fence) {
    return now.fence ? say('wait', 'The fence is on.', 'From the next holder on, the stock refuses a token that is older than the latest it has seen.', 2)
      : say('wait', 'The fence is off.', 'From the next holder on, the stock accepts every write. Now press Pause.', 2);
  }
}

/** A short label for an instance's current state. */
export function state(id, model, now) {
  const claim = model.current(id);
  const held = model.holders(now).find(({ instance }) => instance === id);
  const left = held?.until && `${Math.ceil((held.until - now) / 1000)} s left`;
  const { is } = model.instances.get(id);
  if (is !== 'up') return [{ cut: 'cut off', stalled: 'paused' }[is] ?? is, left].filter(Boolean).join(', ');
  if (!claim) return '';
  if (claim.granted) return left ?? (claim.until ? 'lease has ended' : claim.work);
  const place = model.waiting().indexOf(claim);
  if (!hasQueue(model) || !model.settings.storeReplies) return 'waits';
  const blocker = model.blocker(now);
  if (blocker) return `waits for ${blocker.instance}`;
  return place ? `${place + 1}${['nd', 'rd'][place - 1] ?? 'th'} in queue` : 'next';
}

/** The labels for the current state of the store and the resource. */
export function summary(model, now) {
  const ids = model.holders(now).map(claim => claim.instance).sort();
  const blocker = hasQueue(model) && model.blocker(now);
  const key = model.settings.kind === 'NONE' ? 'no lock' : !model.settings.storeReplies ? 'does not reply' : ids.length > 3 ? `${ids.length} holders`
    : ids.length > 1 ? `${ids.join(', ')} hold it` : ids.length ? `${ids} holds the lock`
    : blocker ? `all wait for ${blocker.instance}` : 'the lock is free';
  const { kind, hasLease = true } = model.settings;
  return { key, axis: kind !== 'NONE' && hasLease ? 'now | lease left' : 'now',
    stock: model.stock === undefined ? '' : `stock: ${model.stock}`, seen: model.fenced && model.seen ? `latest token: ${model.seen}` : '' };
}
