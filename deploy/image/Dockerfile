# Container image of the pando CLI. Run `mvn package` first, then:
#   docker build --file deploy/image/Dockerfile --tag pando:0.8.0 .
# The health check in compose.yaml needs the base's bash and openssl.
# The base is pinned by digest. To get security updates, update the digest and rebuild.
FROM eclipse-temurin:25.0.5.1_2-jre-noble@sha256:2ec98aa522c472deadfd2b7c5b39bca680e33ef522a53a72f10789bdf89a6bb5

# ADD unpacks the archive. If the ln fails, deploy/target holds several versions: run `mvn clean package`.
ADD deploy/target/pando-*.tar.gz /opt/
RUN ln -s /opt/pando-* /opt/pando && ln -s /opt/pando/bin/pando /usr/bin/pando \
    && PANDO_CDS=install pando version \
    && mkdir -m 700 /var/lib/pando && chown 10240:10240 /var/lib/pando
USER 10240:10240
WORKDIR /var/lib/pando
VOLUME /var/lib/pando
EXPOSE 10240

ENTRYPOINT ["/usr/bin/pando"]
CMD ["--help"]
