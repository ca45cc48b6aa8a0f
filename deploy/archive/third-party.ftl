lib/pando.jar contains the libraries below. The licenses directory has their licence and notice files, under pando-cli
if their jars ship none. LICENSE is the text of the Apache License 2.0. Each library's site has its source code.
jdbc/pando-jdbc-all.jar contains Jackson 2, JSpecify, SLF4J and sqlite-jdbc, with their licence files.

uPlot
  MIT
  https://github.com/leeoniya/uPlot

Protocol Buffers, inside io.prometheus:prometheus-metrics-exposition-formats
  BSD-3-Clause
  https://github.com/protocolbuffers/protobuf
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
<#list entry.getValue() as licence>
  ${licence}
</#list>
<#if library.url??>
  ${library.url}
</#if>
</#list>
