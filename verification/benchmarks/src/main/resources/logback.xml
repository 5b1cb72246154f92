<configuration>
    <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder>
            <pattern>%-5level %logger{20} - %msg%n</pattern>
        </encoder>
    </appender>
    <!-- Servers log at length when another server stops, which trials cause on purpose. -->
    <logger name="org.apache.zookeeper" level="OFF"/>
    <root level="ERROR">
        <appender-ref ref="console"/>
    </root>
</configuration>
