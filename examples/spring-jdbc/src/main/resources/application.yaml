# Members and clients share this file. A deployment sets only SPRING_DATASOURCE_URL.
spring:
  datasource:
    url: jdbc:pando:./data
    # A client that starts before the members waits five minutes for them. It then exits with the reason.
    hikari.initialization-fail-timeout: 300000
  sql.init.mode: always
pando:
  # A member that restarts without a majority keeps waiting for the others, instead of exiting after a minute.
  join-timeout: 30d
management:
  endpoint.health:
    probes.enabled: true
    # Liveness must not include pando or db: restarting an instance does not bring a lost majority back.
    group.readiness.include: readinessState, pando
