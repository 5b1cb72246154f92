local value, ofSlot, ofName, gone = unpack(redis.call('mget', lock, slotToken, nameToken, unpack({tombstone})))
