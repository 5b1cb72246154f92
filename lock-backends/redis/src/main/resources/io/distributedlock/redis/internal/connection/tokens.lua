-- A range of tokens ends just below the clock (us), unless earlier tokens force it higher. It starts at most this far
-- below the clock, so that tokens keep increasing after data loss. batch.lua has the same limit.
local MAX_BACKDATING = 1024

-- Earlier versions do not read slotToken: they continue at the clock, or above nameToken. nameToken is therefore
-- written only for a token that has reached the clock, and expires a second after the clock has passed it.
local function storeLastToken(token, now)
  redis.call('set', slotToken, token, 'px', tokenRetention)
  if token >= now then
    redis.call('set', nameToken, token, 'px', math.min(math.ceil((token - now) / 1000) + 1000, tokenRetention))
  end
end
