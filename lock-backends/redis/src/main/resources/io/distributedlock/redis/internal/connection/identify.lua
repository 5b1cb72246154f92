-- Returns a text that changes when the server restarts, is replaced or is promoted; '' if the user may not run INFO.
-- KEYS[1], if any: an unused key. Deleting it fails for as long as the server takes no writes.
if KEYS[1] then redis.call('del', KEYS[1]) end
local info = redis.pcall('info')
local run = type(info) == 'string' and string.match(info, 'run_id:(%w+)')
-- master_replid would also change when the first replica connects.
return run and run .. ' ' .. (string.match(info, 'master_replid2:(%w+)') or '') or ''
