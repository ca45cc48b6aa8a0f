server:
  shutdown: graceful           # requests are finished before the member stops
management:
  endpoint.health:
    probes.enabled: true       # /actuator/health/liveness and /readiness
    group.readiness.include: readinessState, pando
