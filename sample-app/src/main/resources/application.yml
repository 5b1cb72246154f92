spring:
  application.name: sample
  # Instances share this file: the first serves it to the others, and another takes over if it dies.
  datasource.url: "jdbc:h2:file:${sample.data-directory}/shop;AUTO_SERVER=TRUE;WRITE_DELAY=0"
  sql.init:
    mode: always
    # The second script creates the table for lock.backend=jdbc, which the laboratory offers as a second store.
    schema-locations: classpath:schema.sql,classpath:io/distributedlock/jdbc/schema-h2.sql
  # See MongoDbConfiguration.
  autoconfigure.exclude: org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration
  mvc.problemdetails.enabled: true

lock:
  backend: zookeeper
  # In ZooKeeper, a lease lasts for at most two thirds of the session timeout.
  lease-time: 10s
  zookeeper.session-timeout: 15s
  # Tables are created automatically only in an in-memory database, and this one is a file.
  fencing.jdbc.initialize-schema: always
  jdbc.initialize-schema: always

sample:
  data-directory: ./data
  instance: ${server.port}
  report-cron: "0 0 2 * * *"
  # Reminders for unpaid orders. Each mail is slow enough to let you kill the instance during the job.
  reminder-cron: "0 * * * * *"
  reminder-takes: 2s
  # How long a laboratory instance works under one lock.
  laboratory.work-time: 2500ms

server.port: 8080

management:
  endpoints.web.exposure.include: health,locks,metrics,prometheus
  endpoint.health.show-details: always

logging.level:
  io.etcd.jetcd: error
  org.apache.curator: warn
  org.apache.zookeeper: warn
  org.apache.zookeeper.server: error
  org.mongodb.driver: warn
