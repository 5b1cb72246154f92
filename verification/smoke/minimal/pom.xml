<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>smoke</groupId>
        <artifactId>smoke</artifactId>
        <version>1</version>
    </parent>

    <artifactId>minimal</artifactId>

    <name>Smallest application</name>
    <description>Has no optional library of the starter except the actuator, excludes a store, and is processed ahead of time.</description>

    <dependencies>
        <dependency>
            <groupId>io.distributedlock</groupId>
            <artifactId>lock-spring-boot-starter</artifactId>
            <exclusions>
                <exclusion>
                    <groupId>io.distributedlock</groupId>
                    <artifactId>lock-zookeeper</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-actuator</artifactId>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>${web-starter}</artifactId>
        </dependency>
        <dependency>
            <groupId>com.github.codemonstur</groupId>
            <artifactId>embedded-redis</artifactId>
            <version>1.4.4</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-maven-plugin</artifactId>
                <version>${spring-boot.version}</version>
                <executions>
                    <execution>
                        <phase>process-classes</phase>
                        <goals>
                            <goal>process-aot</goal>
                        </goals>
                        <configuration>
                            <jvmArguments>${argLine}</jvmArguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
