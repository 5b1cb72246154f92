# A second instance alongside the first: a different port, the same data directory.
server.port: 8081
