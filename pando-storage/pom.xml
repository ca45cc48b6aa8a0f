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

  <artifactId>pando-storage</artifactId>

  <name>Pando storage</name>
  <description>The log on disk.</description>

  <properties>
    <pando.testJvm>${pando.longTestJvm}</pando.testJvm>
    <pando.testForks>1</pando.testForks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pando</groupId>
      <artifactId>pando-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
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
      <!-- The simulated disk is test code here and ships in pando-testkit, to avoid a dependency cycle. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>src/testing/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- The tests cause thousands of crashes and corruptions, each of which would be logged. -->
            <org.slf4j.simpleLogger.defaultLogLevel>error</org.slf4j.simpleLogger.defaultLogLevel>
          </systemPropertyVariables>
        </configuration>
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
    <profile>
      <id>full</id>
      <build>
        <plugins>
          <!-- Runs the tests again with the simulated disk following the rules of Windows. -->
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>simulated-windows</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <excludes>
                    <exclude>**/*$*</exclude>
                    <exclude>**/*FileDiskTest</exclude>
                    <exclude>**/ArchitectureTest</exclude>
                    <!-- CrashTest chooses its platforms itself. The others spend their time on flipped bits. -->
                    <exclude>**/CrashTest</exclude>
                    <exclude>**/ChainReconstructorTest</exclude>
                    <exclude>**/FlippedReadTest</exclude>
                    <exclude>**/LogCorruptionTest</exclude>
                  </excludes>
                  <reportNameSuffix>windows</reportNameSuffix>
                  <systemPropertyVariables>
                    <pando.simulatedDisk>windows</pando.simulatedDisk>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>packages</id>
      <build>
        <plugins>
          <!-- The published Javadoc omits the packages that are labelled internal or exported only to named modules. -->
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <excludePackageNames>dev.pando.storage.access,dev.pando.storage.ancestry,dev.pando.storage.directory,dev.pando.storage.host,dev.pando.storage.journal,dev.pando.storage.offline,dev.pando.storage.permissions,dev.pando.storage.snapshot,dev.pando.storage.store</excludePackageNames>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
