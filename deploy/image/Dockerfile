# Container image of the pando CLI. Run `mvn verify` first, then:
#   docker build --file deploy/image/Dockerfile --tag pando:0.1.0 .
FROM eclipse-temurin:17-jre

COPY --chmod=755 deploy/image/pando deploy/image/pando-pod /usr/bin/
COPY --chmod=644 pando-cli/target/pando.jar /usr/lib/pando/
COPY --chmod=644 LICENSE /usr/share/doc/pando/

RUN install --directory --owner=10240 --group=10240 --mode=700 /var/lib/pando
USER 10240:10240
WORKDIR /var/lib/pando
VOLUME /var/lib/pando
EXPOSE 10240

ENTRYPOINT ["/usr/bin/pando"]
CMD ["--help"]
