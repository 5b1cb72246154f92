local value, slotLast, nameLast, gone = unpack(redis.call('mget', lock, slotToken, nameToken, unpack({tombstone})))
