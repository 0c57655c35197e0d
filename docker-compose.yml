# Three controllers and three brokers: docker compose up --build --wait
# Brokers answer on 127.0.0.1:8081 to 8083. `down` keeps the data, `down -v` removes it.
# All volumes are on one disk here: replicas protect from the loss of processes, not of that disk.
x-node: &node
  image: ottla:${OTTLA_TAG:-dev}
  pull_policy: never # controller-1 builds the image; no registry has it
  user: "10001:10001"
  read_only: true
  tmpfs: ["/tmp:rw,exec,nosuid,nodev,size=64m,mode=1777"] # exec: compression libraries are unpacked there
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  # The soft default of newer engines is 1024. More than the host allows would keep the container from starting.
  ulimits:
    nofile:
      soft: ${OTTLA_NOFILE:-16384}
      hard: ${OTTLA_NOFILE:-16384}
  logging: {driver: json-file, options: {max-size: 20m, max-file: "5"}}
  # Readiness, so that `up --wait` ends when the cluster takes a produce. Nobody waits for anybody's health: controllers need each other
  # to become ready, and brokers look for controllers until they find them. Docker's part of a check costs more than
  # the question: it waits up to 20 s for a node on its way, and rests a minute when the last answer was yes.
  healthcheck:
    test: ["CMD", "/opt/ottla/bin/healthcheck", "readiness", "20", "60"]
    interval: 2s
    timeout: 100s
    retries: 3
    start_period: 10m

x-cluster: &cluster
  OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS: 1@controller-1:9090,2@controller-2:9090,3@controller-3:9090
  # Six nodes share this machine with whatever else it does, and can go without a processor for seconds. That must not look like a failure;
  # a node that really ends is noticed by its closed connections, long before these times are over.
  OTTLA_CONTROLLER_QUORUM_HEARTBEAT_INTERVAL_MS: "250"
  OTTLA_CONTROLLER_QUORUM_REQUEST_TIMEOUT_MS: "1500"
  OTTLA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MIN_MS: "2000"
  OTTLA_CONTROLLER_QUORUM_CHECK_QUORUM_WINDOW_MS: "3000"
  OTTLA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MAX_MS: "4000"
  OTTLA_BROKER_SESSION_TIMEOUT_MS: "9000"
  # Protects the published loopback ports from DNS rebinding. An older image ignores the setting in this form, so a rollback still starts.
  SPRING_APPLICATION_JSON: '{"http.allowed.hosts":"localhost"}'

x-controller: &controller
  <<: *node
  stop_grace_period: 60s # the default of 10 s would kill it, and the next start would have to recover
  networks: [internal]
  deploy: {resources: {limits: {memory: 512m, cpus: "1"}}}

x-broker: &broker
  <<: *node
  stop_grace_period: 150s
  networks: [internal, client]
  deploy: {resources: {limits: {memory: 1g, cpus: "2"}}}

services:
  controller-1:
    <<: *controller
    build: . # on one service only, or the same image is built six times
    hostname: controller-1
    environment: {<<: *cluster, OTTLA_PROCESS_ROLES: controller, OTTLA_NODE_ID: "1"}
    volumes: ["controller-1:/var/lib/ottla"]
  controller-2:
    <<: *controller
    hostname: controller-2
    environment: {<<: *cluster, OTTLA_PROCESS_ROLES: controller, OTTLA_NODE_ID: "2"}
    volumes: ["controller-2:/var/lib/ottla"]
  controller-3:
    <<: *controller
    hostname: controller-3
    environment: {<<: *cluster, OTTLA_PROCESS_ROLES: controller, OTTLA_NODE_ID: "3"}
    volumes: ["controller-3:/var/lib/ottla"]
  broker-1:
    <<: *broker
    hostname: broker-1
    environment: {<<: *cluster, OTTLA_PROCESS_ROLES: broker, OTTLA_NODE_ID: "101"}
    ports: ["127.0.0.1:${OTTLA_PORT_1:-8081}:8082"]
    volumes: ["broker-1:/var/lib/ottla"]
  broker-2:
    <<: *broker
    hostname: broker-2
    environment: {<<: *cluster, OTTLA_PROCESS_ROLES: broker, OTTLA_NODE_ID: "102"}
    ports: ["127.0.0.1:${OTTLA_PORT_2:-8082}:8082"]
    volumes: ["broker-2:/var/lib/ottla"]
  broker-3:
    <<: *broker
    hostname: broker-3
    environment: {<<: *cluster, OTTLA_PROCESS_ROLES: broker, OTTLA_NODE_ID: "103"}
    ports: ["127.0.0.1:${OTTLA_PORT_3:-8083}:8082"]
    volumes: ["broker-3:/var/lib/ottla"]

  # docker compose --profile monitoring up; see docs/guides/monitoring.md
  prometheus:
    image: ${OTTLA_PROMETHEUS:-prom/prometheus:v3.5.0}
    profiles: [monitoring]
    restart: unless-stopped
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    networks: [internal, client]
    ports: ["127.0.0.1:${OTTLA_PROMETHEUS_PORT:-9090}:9090"]
    volumes: ["./monitoring:/etc/prometheus:ro", "prometheus:/prometheus"]
  grafana:
    image: ${OTTLA_GRAFANA:-grafana/grafana:12.1.0}
    profiles: [monitoring]
    restart: unless-stopped
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true"} # to look; changes want the password
    networks: [client]
    ports: ["127.0.0.1:${OTTLA_GRAFANA_PORT:-3000}:3000"]
    volumes:
      - ./monitoring/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./monitoring/grafana/dashboards:/var/lib/grafana/dashboards:ro

networks:
  internal: {internal: true} # controllers cannot be reached from outside
  client: {}

volumes:
  controller-1: {}
  controller-2: {}
  controller-3: {}
  broker-1: {}
  broker-2: {}
  broker-3: {}
  prometheus: {}
