# Three members on one host, for trying Pando (docs/operations/deployment.md). From the repository's root:
#   mvn package -DskipTests
#   docker build --file deploy/image/Dockerfile --tag pando:0.8.0 .
#   PATH="$PWD:$PATH" deploy/compose/prepare
#   docker compose --file deploy/compose/compose.yaml up --wait
name: pando

x-member: &member
  image: pando:0.8.0
  pull_policy: never
  command: [run, --peers, "pando-1,pando-2,pando-3", --access-file, /etc/pando/access/access.policy]
  environment:
    PANDO_DATA: /var/lib/pando/member
    PANDO_MAP: settings
    PANDO_TLS_DIR: /etc/pando/tls
    PANDO_HTTP: 0.0.0.0:8080
    # For `docker compose exec`.
    PANDO_VIA: pando-1:10240,pando-2:10240,pando-3:10240
    PANDO_JVM: -Xmx1g
  # Uses only bash and OpenSSL, because not every Temurin image has curl.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        printf 'GET /health/ready HTTP/1.0\r\n\r\n' | openssl s_client -quiet -connect 127.0.0.1:8080
        | { read -r _ status _ && [[ $$status == 200 ]]; }
    interval: 5s
    timeout: 5s
    start_period: 1m
  restart: on-failure
  stop_grace_period: 90s
  cap_drop: [ALL]

# No member depends on another: all three must run before any is healthy.
# The access file's directory is mounted, because a mounted file stays the old one when an editor replaces it.
services:
  pando-1:
    <<: *member
    volumes:
      - pando-1:/var/lib/pando
      - ./private/pando-tls-holders/member-pando-1:/etc/pando/tls:ro
      - ./private/access:/etc/pando/access:ro
    ports: ["127.0.0.1:8081:8080"]
  pando-2:
    <<: *member
    volumes:
      - pando-2:/var/lib/pando
      - ./private/pando-tls-holders/member-pando-2:/etc/pando/tls:ro
      - ./private/access:/etc/pando/access:ro
    ports: ["127.0.0.1:8082:8080"]
  pando-3:
    <<: *member
    volumes:
      - pando-3:/var/lib/pando
      - ./private/pando-tls-holders/member-pando-3:/etc/pando/tls:ro
      - ./private/access:/etc/pando/access:ro
    ports: ["127.0.0.1:8083:8080"]

volumes:
  pando-1:
  pando-2:
  pando-3:
