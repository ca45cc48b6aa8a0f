<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.pando</groupId>
    <artifactId>pando-parent</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>

  <artifactId>pando-core</artifactId>

  <name>Pando core</name>
  <description>The Raft core: a deterministic state machine without threads, clocks, files or sockets.</description>

  <profiles>
    <profile>
      <id>packages</id>
      <build>
        <plugins>
          <!-- The published Javadoc has only the types that the API, LogStore and Transport mention in their signatures. -->
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourceFileIncludes>
                <include>module-info.java</include>
                <include>**/package-info.java</include>
                <include>dev/pando/core/HardState.java</include>
                <include>dev/pando/core/Ready.java</include>
                <include>dev/pando/core/SnapshotPoint.java</include>
                <include>dev/pando/core/StoredLog.java</include>
                <include>dev/pando/core/TermRun.java</include>
                <include>dev/pando/core/entry/EntryKind.java</include>
                <include>dev/pando/core/entry/InvalidEntryException.java</include>
                <include>dev/pando/core/entry/LogEntry.java</include>
                <include>dev/pando/core/entry/Proposal.java</include>
                <include>dev/pando/core/membership/Change.java</include>
                <include>dev/pando/core/membership/ClusterId.java</include>
                <include>dev/pando/core/membership/Configuration.java</include>
                <include>dev/pando/core/membership/MemberId.java</include>
                <include>dev/pando/core/membership/Reconfiguration.java</include>
                <include>dev/pando/core/membership/Server.java</include>
                <include>dev/pando/core/message/Message.java</include>
                <!-- Internal, but the javadoc of JDK 17 crashes on an omitted record that has a nested type. -->
                <include>dev/pando/core/FollowerStatus.java</include>
              </sourceFileIncludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
