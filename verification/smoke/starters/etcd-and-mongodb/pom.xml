<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>smoke</groupId>
        <artifactId>starters</artifactId>
        <version>1</version>
    </parent>

    <artifactId>starter-etcd-and-mongodb</artifactId>

    <name>The backends that no starter includes</name>

    <properties>
        <backends>redis,etcd,mongodb</backends>
        <folders>lock-backends/etcd,lock-backends/mongodb</folders>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.distributedlock</groupId>
            <artifactId>lock-spring-boot-starter-redis</artifactId>
        </dependency>
        <dependency>
            <groupId>io.distributedlock</groupId>
            <artifactId>lock-etcd</artifactId>
        </dependency>
        <dependency>
            <groupId>io.distributedlock</groupId>
            <artifactId>lock-mongodb</artifactId>
        </dependency>
    </dependencies>
</project>
