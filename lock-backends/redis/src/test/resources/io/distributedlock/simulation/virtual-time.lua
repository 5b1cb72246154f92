-- Runs an unchanged script in virtual time. The script replaces the marker in `run`, and sees the `redis` defined here:
-- the clock, expiry and pub/sub are simulated, and all other commands are real.
-- The last five arguments: the simulated server's reply to INFO, its database, its time (us), its channels with a
-- subscriber, and whether to return the locks even if nothing has changed.
-- Returns the script's result, the published channels and messages in turn, and the state of each lock among KEYS.
local real = redis
local changed = table.remove(ARGV) == 'true'
local channels, now, database = table.remove(ARGV), tonumber(table.remove(ARGV)), table.remove(ARGV)
local info = table.remove(ARGV)
local ms, published = math.floor(now / 1000), {}
real.call('select', database)

-- A sorted set of the keys by their expiry (ms).
local EXPIRIES = 'expiries'
for _, key in ipairs(real.call('zrangebyscore', EXPIRIES, '-inf', ms - 1)) do
  real.call('del', key)
  real.call('zrem', EXPIRIES, key)
  changed = true
end

local function expire(key, at)
  if real.call('exists', key) == 0 then return 0 end
  if tonumber(at) <= ms then return real.call('del', key) end
  real.call('zadd', EXPIRIES, at, key)
  return 1
end

local function subscribers(channel) return string.find(channels, ' ' .. channel .. ' ', 1, true) and 1 or 0 end

local simulated = {
  time = function() return {string.format('%.0f', math.floor(now / 1e6)), string.format('%.0f', now % 1e6)} end,
  pexpire = function(key, ttl) return expire(key, ms + ttl) end,
  pexpireat = expire,
  info = function() return info end,
  pttl = function(key)
    if real.call('exists', key) == 0 then return -2 end
    local at = real.call('zscore', EXPIRIES, key)
    return at and at - ms or -1
  end,
  pubsub = function(_, channel) return {channel, subscribers(channel)} end,
  publish = function(channel, message)
    published[#published + 1], published[#published + 2] = channel, message
    return subscribers(channel)
  end,
  set = function(key, value, unit, time, option)
    if not unit then
      real.call('zrem', EXPIRIES, key)
      return real.call('set', key, value)
    end
    assert(unit == 'px' or unit == 'pxat', 'of the expiries of SET, only PX and PXAT are simulated')
    local reply
    if option == 'get' then -- which Redis 6.0 lacks
      reply = real.call('getset', key, value)
    else
      reply = real.call('set', key, value, unpack({option}))
    end
    if reply or option ~= 'nx' then real.call('zadd', EXPIRIES, unit == 'px' and ms + time or time, key) end
    return reply
  end,
}

local READS = ' exists get mget hget hgetall info pttl publish pubsub time zrange zrangebyscore zscore '
local REMOVALS = ' del hdel zrem zremrangebyscore '

local function through(send)
  return function(command, key, ...)
    local word = ' ' .. command .. ' '
    if string.find(REMOVALS, word, 1, true) then
      local removed = send(command, key, ...)
      changed = changed or removed ~= 0
      return removed
    end
    changed = changed or not string.find(READS, word, 1, true)
    if simulated[command] then return simulated[command](key, ...) end
    -- A new key must not inherit the expiry of a deleted one.
    if (command == 'zadd' or command == 'hset') and real.call('exists', key) == 0 then real.call('zrem', EXPIRIES, key) end
    return send(command, key, ...)
  end
end

local redis = {call = through(real.call), pcall = through(real.pcall)}

local function run()
-- SCRIPT
end

-- Returns a key's expiry, followed by its value, its fields and values, or its members and scores.
local function dump(key)
  local kind, content = real.call('type', key).ok, nil
  if kind == 'none' then return {} end
  if kind == 'string' then content = {real.call('get', key)} end
  if kind == 'hash' then content = real.call('hgetall', key) end
  if kind == 'zset' then content = real.call('zrange', key, 0, -1, 'withscores') end
  table.insert(content, 1, (assert(real.call('zscore', EXPIRIES, key), key .. ' never expires')))
  return content
end

local result, locks = run(), {}
for _, key in ipairs(KEYS) do
  if changed and string.sub(key, -1) == '}' then
    locks[#locks + 1] = {key, dump(key), dump(key .. ':queue'), dump(key .. ':holders'), dump(key .. ':leases')}
  end
end
return {result, published, locks}
