lock:
  backend: redis-quorum
  lease-time: 4s
  # Newly started servers grant no locks for this long, so the shop opens after 5 seconds instead of 30.
  redis.quorum.max-lease-time: 4s
