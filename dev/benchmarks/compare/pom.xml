<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.pando</groupId>
    <artifactId>pando-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>compare</artifactId>
  <packaging>pom</packaging>

  <name>Comparison of Raft libraries</name>
  <description>A separate build, which keeps the compared libraries out of Pando's own.</description>

  <modules>
    <module>../../test-support</module>
    <module>../../../pando-core</module>
    <module>../../../pando-storage</module>
    <module>../../../pando-transport</module>
    <module>../../../pando-runtime</module>
    <module>../../../pando-testkit</module>
    <module>../../../pando-recipes</module>
    <module>../../../pando-rocksdb</module>
    <module>harness</module>
    <module>pando</module>
    <module>ratis</module>
    <module>jraft</module>
    <module>aeron</module>
    <module>microraft</module>
    <module>jgroups</module>
    <module>store</module>
    <module>etcd</module>
  </modules>

  <properties>
    <ratis.version>3.3.0</ratis.version>
    <jraft.version>1.4.1</jraft.version>
    <aeron.version>1.51.0</aeron.version>
    <microraft.version>0.7</microraft.version>
    <jgroups-raft.version>1.1.4.Final</jgroups-raft.version>
    <jetcd.version>0.8.6</jetcd.version>
    <!-- The version that JRaft and MicroRaft are built against. -->
    <slf4j1.version>1.7.36</slf4j1.version>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
