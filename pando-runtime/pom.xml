<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.pando</groupId>
    <artifactId>pando-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
  </parent>

  <artifactId>pando</artifactId>

  <name>Pando</name>
  <description>The Pando API and runtime: a Raft replicated log and state machines, with dynamic membership.</description>

  <properties>
    <pando.testForks>${pando.waitingTestForks}</pando.testForks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pando</groupId>
      <artifactId>pando-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pando</groupId>
      <artifactId>pando-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pando</groupId>
      <artifactId>pando-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- For JsonCodec, which uses the Jackson line that the application has. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.reactivestreams</groupId>
      <artifactId>reactive-streams-tck-flow</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pando</groupId>
      <artifactId>pando-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- HostMemoryTest needs java.management, which the library's module does not read. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Lets the CLI be built without compiling tests: -Dmaven.test.skip leaves no test-jars to depend on. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.pando</groupId>
          <artifactId>pando-storage</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.pando</groupId>
          <artifactId>pando-transport</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>packages</id>
      <build>
        <plugins>
          <!-- The published Javadoc omits the packages that are exported only to named modules. -->
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <excludePackageNames>dev.pando.access,dev.pando.archive,dev.pando.backup,dev.pando.client,dev.pando.client.connection,dev.pando.client.groups,dev.pando.client.hosts,dev.pando.client.tail,dev.pando.host.fleet.metadata,dev.pando.host.fleet.placement,dev.pando.host.fleet.protocol,dev.pando.host.fleet.survey,dev.pando.internal,dev.pando.internal.argument,dev.pando.internal.call,dev.pando.internal.command,dev.pando.internal.descent,dev.pando.internal.evolution,dev.pando.internal.format,dev.pando.internal.limit,dev.pando.internal.loop,dev.pando.internal.service,dev.pando.host.mux,dev.pando.runtime.bootstrap,dev.pando.runtime.offline,dev.pando.runtime.env,dev.pando.host.runtime,dev.pando.runtime.repair,dev.pando.runtime.local,dev.pando.runtime.statemachine.offline,dev.pando.runtime.archive,dev.pando.runtime.statemachine.instance</excludePackageNames>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
