# Three members and any number of clients of one image, on one host (README.md).
name: guests

x-instance: &instance
  image: guests:1
  pull_policy: never
  # Uses only bash, because not every Temurin image has curl. Docker restarts no container for being unhealthy, so an
  # instance may wait for its peers or for a majority.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /actuator/health/readiness HTTP/1.0\r\n\r\n' >&3
        && read -r _ status _ <&3 && [[ $$status == 200 ]]
    interval: 5s
    timeout: 5s
    start_period: 2m
  mem_limit: 2g
  restart: on-failure
  stop_grace_period: 90s
  cap_drop: [ALL]

x-member: &member
  <<: *instance
  environment:
    # Spring replaces HOSTNAME.
    SPRING_DATASOURCE_URL: "jdbc:pando:/var/lib/pando/member\
      ?peers=guests-1:10240,guests-2:10240,guests-3:10240\
      &listen=0.0.0.0:10240\
      &advertise=$${HOSTNAME}:10240\
      &tls-dir=/etc/pando/tls\
      &access-file=/etc/pando/access/access.policy"
    # For the CLI, in `docker compose exec`.
    PANDO_TLS_DIR: /etc/pando/tls
    PANDO_VIA: guests-1:10240,guests-2:10240,guests-3:10240

# No service depends on another: all three members must run before any is healthy, and clients must be able to start
# while one is down.
# The access file's directory is mounted, because a mounted file stays the old one when an editor replaces it.
services:
  guests-1:
    <<: *member
    hostname: guests-1
    volumes:
      - guests-1:/var/lib/pando
      - ./private/pando-tls-holders/member-guests-1:/etc/pando/tls:ro
      - ./private/access:/etc/pando/access:ro
    ports: ["127.0.0.1:8081:8080"]
  guests-2:
    <<: *member
    hostname: guests-2
    volumes:
      - guests-2:/var/lib/pando
      - ./private/pando-tls-holders/member-guests-2:/etc/pando/tls:ro
      - ./private/access:/etc/pando/access:ro
    ports: ["127.0.0.1:8082:8080"]
  guests-3:
    <<: *member
    hostname: guests-3
    volumes:
      - guests-3:/var/lib/pando
      - ./private/pando-tls-holders/member-guests-3:/etc/pando/tls:ro
      - ./private/access:/etc/pando/access:ro
    ports: ["127.0.0.1:8083:8080"]
  # Scale only this service.
  client:
    <<: *instance
    environment:
      SPRING_DATASOURCE_URL: "jdbc:pando://guests-1:10240,guests-2:10240,guests-3:10240?tls-dir=/etc/pando/tls"
    volumes:
      - ./private/pando-tls-holders/client-guests:/etc/pando/tls:ro
    # The image declares a volume here, which Docker would otherwise create for each client.
    tmpfs: ["/var/lib/pando:mode=1777"]
    # Each client gets a free port of the host.
    ports: ["127.0.0.1::8080"]

volumes:
  guests-1:
  guests-2:
  guests-3:
