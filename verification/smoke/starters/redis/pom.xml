<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>smoke</groupId>
        <artifactId>starters</artifactId>
        <version>1</version>
    </parent>

    <artifactId>starter-redis</artifactId>

    <name>The starter for Redis</name>

    <properties>
        <backends>redis</backends>
        <folders>lock-starters/redis</folders>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.distributedlock</groupId>
            <artifactId>lock-spring-boot-starter-redis</artifactId>
        </dependency>
    </dependencies>
</project>
