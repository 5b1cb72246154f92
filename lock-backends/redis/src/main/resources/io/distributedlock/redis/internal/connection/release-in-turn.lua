-- Tells the first `count` waiters to retry at time `at` (ms).
local function notifyRetry(count, at)
  for _, waiting in ipairs(redis.call('zrange', queue, 0, count - 1)) do
    local other, inbox = string.match(waiting, '^(%S+) (%S+)')
    local left = text(math.max(0, at - math.floor(clock() / 1000)))
    if inbox then redis.pcall('publish', inbox, table.concat({'look', other, left}, ' ')) end
  end
end

-- After a restart or failover, the waiters take the lock themselves, once all holders have reclaimed theirs.
if defersHandOff then advance = function() notifyRetry(100, 0) end end

-- A server that has reached its maxmemory refuses SET as the first write of a script: another write precedes each SET.
local turn, ends, from
if had and keep ~= '0' then
  redis.call('pexpire', lock, keep)
  local token, tokens, who = string.match(value, '^%S+ (%d+) (%d+) %d+ %d+ (.*)$')
  put('', token, tokens, text(clock()), after(keep), isShared(who) and string.match(who, '^%S+ ') or '')
elseif had then
  turn = advance(nil, head)
  if value and string.find(value, mine, 1, true) == 1 then redis.call('del', lock) end
else
  ends = leave(holder, keep)
  had = ends ~= nil
  if not had then
    -- Rare: a lost lease, or a claim that its client no longer tracks.
    -- A release that is repeated after a failover may name another wait time than its entry, which is near the head.
    if queuedClaim == '' or redis.call('zrem', queue, queuedClaim) == 0 then
      for _, entry in ipairs(redis.call('zrange', queue, 0, queuedClaim == '' and -1 or 15)) do
        if string.find(entry, mine, 1, true) == 1 then redis.call('zrem', queue, entry) end
      end
    end
  end
  if not value or isSharedLock() then turn, from = advance() end
end
if had and keep ~= '0' then
  -- No script runs when the keep time expires, and the waiters might not retry until much later.
  notifyRetry(100, after(keep))
elseif ends and from and from < ends then
  -- The first waiter may get the lock earlier than it was told, because the lease that it was waiting for is gone.
  notifyRetry(1, from)
end
if tombstoneTime ~= '0' then
  redis.call('del', tombstone)
  redis.call('set', tombstone, '', 'px', tombstoneTime)
end
return (had and 1 or 0) + (turn == 'more' and 2 or 0)
