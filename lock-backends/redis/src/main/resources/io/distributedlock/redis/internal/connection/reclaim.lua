-- Restores a grant that the server has lost in a restart or failover, with its token. Returns false if the lock may
-- have been granted or forcibly released since.
-- holder: begins with a space if it has released the lock, which is only kept. lease: 0 if there is nothing to restore.
-- age: the time since the former server last confirmed it, in ms.
local _, holder, token, count, lease, info, age = unpack(ARGV)
if lease == '0' then return false end
local last = token + count - 1

-- Each grant and forced release raises slotToken, and each reclaim nameToken. Shared holders reclaim in any order.
local latest = isShared(info) and tonumber(slotLast or 0) or lastToken
if latest > last then
  -- A token that is older than both this process and the last confirmation is that of another lock, from a snapshot.
  local server = redis.pcall('info', 'server')
  local uptime = type(server) == 'string' and string.match(server, 'uptime_in_seconds:(%d+)')
  if not uptime or latest > clock() - 1000 * math.max(1000 * uptime, tonumber(age)) - 1000000 then return false end
end

-- Another value is outdated if its token is lower: that holder had left before this grant was made.
local joins = isShared(info) and isSharedLock()
local present = value and string.match(value, '^%S* (%d+) ')
if value and not joins and (not present or tonumber(present) > last) then return false end

if string.sub(holder, 1, 1) == ' ' then
  local function isListed(id) return string.match(redis.call('hget', holders, id) or '', '^%d+') == token end
  if present == token or hasSeveralHolders() and (isListed('') or isListed(string.sub(holder, 2))) then return true end
  holder, info = joins and holder or '', isShared(info) and string.match(info, '^%S+ ') or ''
end

reserve = function() return token, count end -- slotToken stays, or the other holders in this slot could not reclaim
if joins then
  join(holder, count, info, lease)
else
  redis.call('del', holders, leases)
  grant(holder, count, info, lease)
end
-- Later tokens must be greater, even if this server's clock is behind.
redis.call('set', nameToken, math.max(last, tonumber(nameLast or 0)), 'px', tokenRetention)

-- The server may still list the claim as waiting, and would hand it the lock after its release.
for _, entry in ipairs(redis.call('zrange', queue, 0, 99)) do
  if string.find(entry, holder .. ' ', 1, true) == 1 then redis.call('zrem', queue, entry) end
end
return true
