// The steps of the story, and the script that the simulator plays.

/** `to`: when the step's part of the script ends, in ms. The timeline then freezes on what the text describes. */
export const STEPS = [
  { to: 4800, title: 'An instance sells a chair.',
    text: 'An instance is one running copy of a program. It reads the stock, takes one off, and writes it back: 9 → 8.' },
  { to: 11700, title: 'Two instances sell at the same time.',
    text: 'Both read 8, and both write 7. Two chairs are sold, but the stock went down by one: a sale is lost.' },
  { to: 19400, title: 'So they take a lock first.',
    text: 'A distributed lock is an entry in a store that all instances reach, such as Redis. Only its holder sells; the other one waits.' },
  { to: 28400, title: 'A lock has a lease.',
    text: 'A crashed holder cannot release its lock. So a lock ends after 4 s, its lease, unless the holder renews it (the white marks).' },
  { to: 37400, title: 'But a paused holder does not notice the end.',
    text: 'B is paused, as by garbage collection, for longer than its lease. A gets the lock, and sells. Then B runs on, knows nothing, and overwrites that sale.' },
  { to: 46400, title: 'So each lock comes with a number.',
    text: 'Each new holder gets a greater one, its fencing token. The stock has seen token 8 of A, so its fence refuses token 7 of B. This time, no sale is lost.' },
  { to: 46400, title: 'In Spring, this is one line.', isCode: true,
    text: 'The library “Distributed locks for Spring Boot” takes the lock, renews its lease, and releases it after the commit.' },
];

/** B gets the lock, and is paused for longer than its lease. */
const pausedHolder = start => [
  [start + 500, 'work', 'B', 99000], [start + 1600, 'stall', 'B', 2200], [start + 1900, 'work', 'A', 1800],
];

export const SCRIPT = [
  [0, 'start', 'A'], [700, 'work', 'A', 3200],
  [4900, 'start', 'B'], [5600, 'work', 'A', 3200], [6600, 'work', 'B', 3900],
  [11800, 'change', { kind: 'EXCLUSIVE' }], [12300, 'work', 'A', 3200], [13100, 'work', 'B', 3200],
  [19500, 'change', { hasLease: true }], [20000, 'work', 'A', 99000], [21500, 'work', 'B', 2400], [22600, 'crash', 'A'],
  ...pausedHolder(28400),
  [37500, 'change', { fence: true, hasTokens: true }], ...pausedHolder(37400),
];
