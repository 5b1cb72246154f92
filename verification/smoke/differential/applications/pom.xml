<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>smoke</groupId>
        <artifactId>smoke</artifactId>
        <version>1</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>applications</artifactId>
    <packaging>pom</packaging>

    <name>Class paths of the differential test</name>
    <description>Each module lists the libraries of one application, and writes its class path and what the starter adds to it.</description>

    <modules>
        <module>worker</module>
        <module>mvc</module>
        <module>webflux</module>
        <module>batch</module>
        <module>jedis</module>
    </modules>

    <dependencies>
        <!-- The scope separates the jars that only the starter brings from those of the application. -->
        <dependency>
            <groupId>io.distributedlock</groupId>
            <artifactId>lock-spring-boot-starter</artifactId>
            <scope>provided</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <version>3.11.0</version>
                <executions>
                    <execution>
                        <id>application</id>
                        <goals>
                            <goal>build-classpath</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputFile>${project.build.directory}/application.classpath</outputFile>
                        </configuration>
                    </execution>
                    <execution>
                        <id>starter</id>
                        <goals>
                            <goal>build-classpath</goal>
                        </goals>
                        <configuration>
                            <includeScope>provided</includeScope>
                            <outputFile>${project.build.directory}/starter.classpath</outputFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
