# Container image of the pando CLI. Run `mvn package` first, then:
#   docker build --file deploy/image/Dockerfile --tag pando:0.4.0 .
FROM eclipse-temurin:17-jre

# ADD unpacks the archive. If the ln fails, deploy/target holds several versions: run `mvn clean package`.
ADD deploy/target/pando-*.tar.gz /opt/
RUN ln -sT /opt/pando-* /opt/pando && ln -s /opt/pando/bin/pando /usr/bin/pando \
    && PANDO_CDS=install pando version \
    && install --directory --owner=10240 --group=10240 --mode=700 /var/lib/pando
USER 10240:10240
WORKDIR /var/lib/pando
VOLUME /var/lib/pando
EXPOSE 10240

ENTRYPOINT ["/usr/bin/pando"]
CMD ["--help"]
