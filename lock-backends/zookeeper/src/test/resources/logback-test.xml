<configuration>
    <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
            <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} - %msg%n</pattern>
        </encoder>
    </appender>
    <!-- The client and the server warn about each lost connection, which these tests cause on purpose. -->
    <logger name="org.apache" level="ERROR"/>
    <root level="WARN">
        <appender-ref ref="console"/>
    </root>
</configuration>
