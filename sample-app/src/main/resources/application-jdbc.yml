# Needs no server: the locks are in a table of the shop's database.
# An instance that uses another lock store must not share that database.
lock.backend: jdbc
sample.data-directory: ./data/jdbc
