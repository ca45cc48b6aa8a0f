<?xml version="1.0" encoding="UTF-8"?>
<!-- Has no parent, because importing the BOM would also import the parent's dependency versions. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.pando</groupId>
  <artifactId>pando-bom</artifactId>
  <version>0.8.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Pando bill of materials</name>
  <description>Matching versions of all Pando modules, for import into dependencyManagement.</description>

  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-recipes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-s3</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-service</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-sqlite</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pando</groupId>
        <artifactId>pando-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- Repeats the parent POM's checks and signing, because registries reject incomplete or unsigned artifacts. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <version>3.8.0</version>
            <executions>
              <execution>
                <id>enforce-release-requirements</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireReleaseVersion>
                      <message>A release version must not end in -SNAPSHOT: see docs/releasing.md.</message>
                    </requireReleaseVersion>
                    <requireProperty>
                      <property>project.model.name</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires name in ${project.file}.</message>
                    </requireProperty>
                    <requireProperty>
                      <property>project.description</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires description in ${project.file}.</message>
                    </requireProperty>
                    <requireProperty>
                      <property>project.url</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires url in ${project.file}.</message>
                    </requireProperty>
                    <requireProperty>
                      <property>project.licenses[0].name</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires licenses/license/name in ${project.file}.</message>
                    </requireProperty>
                    <requireProperty>
                      <property>project.licenses[0].url</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires licenses/license/url in ${project.file}.</message>
                    </requireProperty>
                    <requireProperty>
                      <property>project.developers[0].name</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires developers/developer/name in ${project.file}.</message>
                    </requireProperty>
                    <requireProperty>
                      <property>project.scm.url</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires scm/url in ${project.file}.</message>
                    </requireProperty>
                    <requireProperty>
                      <property>project.scm.connection</property>
                      <regex>(?s).+</regex>
                      <message>Maven Central requires scm/connection in ${project.file}.</message>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>signatures</id>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
