-- Returns a text that changes when the server restarts or is replaced; '' if there is none. If the script may run INFO,
-- the text also changes with a promotion. Otherwise it begins with "process".
-- KEYS[1], if any: an unused key. Deleting it fails for as long as the server takes no writes.
if KEYS[1] then redis.call('del', KEYS[1]) end
local info = redis.pcall('info')
local run = type(info) == 'string' and string.match(info, 'run_id:(%w+)')
if not run then
  -- The address of a Lua library differs from process to process, because the system randomizes addresses.
  local address = string.match(tostring(string), '0x%x+')
  return address and 'process ' .. address or ''
end
-- master_replid would also change when the first replica connects.
return run .. ' ' .. (string.match(info, 'master_replid2:(%w+)') or '')
