# Three members on one host, for trying Pando (docs/operations/deployment.md). From the repository's root:
#   mvn package -DskipTests
#   docker build --file deploy/image/Dockerfile --tag pando:0.4.0 .
#   openssl rand -hex 32 > deploy/compose/token && chmod 644 deploy/compose/token
#   docker compose --file deploy/compose/compose.yaml up --wait
name: pando

x-member: &member
  image: pando:0.4.0
  pull_policy: never
  command: [run, --peers, "pando-1,pando-2,pando-3"]
  environment:
    PANDO_DATA: /var/lib/pando/member
    PANDO_MAP: settings
    # The Raft port is unauthenticated, so it is not published. The HTTP port requires the token.
    PANDO_INSECURE: "true"
    PANDO_HTTP: 0.0.0.0:8080
    PANDO_HTTP_TOKEN_FILE: /run/secrets/token
    # For `docker compose exec`.
    PANDO_VIA: pando-1:10240,pando-2:10240,pando-3:10240
    PANDO_JVM: -Xmx1g
  secrets: [token]
  # Uses only bash, because not every Temurin image has curl.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3
        && read -r _ status _ <&3 && [[ $$status == 200 ]]
    interval: 5s
    timeout: 5s
    start_period: 1m
  restart: on-failure
  stop_grace_period: 90s
  cap_drop: [ALL]

# No member depends on another: all three must run before any is healthy.
services:
  pando-1:
    <<: *member
    volumes: ["pando-1:/var/lib/pando"]
    ports: ["127.0.0.1:8081:8080"]
  pando-2:
    <<: *member
    volumes: ["pando-2:/var/lib/pando"]
    ports: ["127.0.0.1:8082:8080"]
  pando-3:
    <<: *member
    volumes: ["pando-3:/var/lib/pando"]
    ports: ["127.0.0.1:8083:8080"]

volumes:
  pando-1:
  pando-2:
  pando-3:

secrets:
  token:
    file: ./token
