-- Reclaims several grants. KEYS and ARGV: those of reclaim.lua, for each grant in turn.
-- Returns one character per grant: 1 if it was restored, otherwise 0. An error concerns only its own grant.
local KEYS_EACH, ARGUMENTS_EACH = 6, 7
local restored = {}
for i = 1, #KEYS / KEYS_EACH do
  local keys = {unpack(KEYS, (i - 1) * KEYS_EACH + 1, i * KEYS_EACH)}
  local arguments = {unpack(ARGV, (i - 1) * ARGUMENTS_EACH + 1, i * ARGUMENTS_EACH)}
  local hasRun, isRestored = pcall(reclaim, keys, arguments)
  restored[i] = hasRun and isRestored and '1' or '0'
end
return table.concat(restored)
