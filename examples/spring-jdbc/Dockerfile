# Run `mvn package` first, then:
#   docker build --tag guests:1 .
# The base has Java, the user 10240, and the pando CLI, which the manifest's preStop hook and backups need.
FROM pando:0.8.0

COPY jvm.flags /opt/app/jvm.flags
COPY target/spring-jdbc-1.0-SNAPSHOT.jar /opt/app/app.jar
EXPOSE 8080

ENTRYPOINT ["java", "@/opt/app/jvm.flags", "-jar", "/opt/app/app.jar"]
CMD []
