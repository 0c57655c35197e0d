# Runs three controllers and three brokers: docker compose up --build --wait
# The brokers serve HTTP on 127.0.0.1:8081 to 8083 and the Kafka protocol on 127.0.0.1:9092 to 9094. Kafka clients in
# containers connect to broker-1:9092. `down` keeps the data, and `down -v` deletes it.
# All volumes are on the same disk, so replication protects against process failures but not against loss of that disk.
x-node: &node
  image: ottla:${OTTLA_TAG:-dev}
  pull_policy: never # The controller-1 service builds the image, which is not in any registry.
  user: "10001:10001"
  read_only: true
  # The exec option is required because the compression libraries are unpacked into /tmp.
  tmpfs: ["/tmp:rw,exec,nosuid,nodev,size=64m,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  depends_on: {secrets: {condition: service_completed_successfully}}
  # Newer Docker engines default to a soft limit of 1024. If the value exceeds the host's limit, the container does not
  # start.
  ulimits:
    nofile:
      soft: ${OTTLA_NOFILE:-16384}
      hard: ${OTTLA_NOFILE:-16384}
  logging: {driver: json-file, options: {max-size: 20m, max-file: "5"}}
  # The health check tests readiness, so `up --wait` returns when the cluster accepts produce requests. No service
  # depends on the health of another: controllers need each other to become ready, and brokers retry until they reach
  # the controllers. Docker's overhead for starting a check exceeds the cost of the request. Each check therefore waits
  # up to 20 s for a node to become ready, and first sleeps for 60 s if the previous check succeeded.
  healthcheck:
    test: ["CMD", "/opt/ottla/bin/healthcheck", "readiness", "20", "60"]
    interval: 2s
    timeout: 100s
    retries: 3
    start_period: 10m

x-cluster: &cluster
  OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS: 1@controller-1:9090,2@controller-2:9090,3@controller-3:9090
  # Six nodes share this machine with other workloads, so a node may get no CPU time for several seconds. The timeouts
  # are long enough that such a pause is not treated as a failure. If a node really exits, its closed connections reveal
  # the failure long before these timeouts expire.
  OTTLA_CONTROLLER_QUORUM_HEARTBEAT_INTERVAL_MS: "250"
  OTTLA_CONTROLLER_QUORUM_REQUEST_TIMEOUT_MS: "1500"
  OTTLA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MIN_MS: "2000"
  OTTLA_CONTROLLER_QUORUM_CHECK_QUORUM_WINDOW_MS: "3000"
  OTTLA_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MAX_MS: "4000"
  OTTLA_BROKER_SESSION_TIMEOUT_MS: "9000"
  OTTLA_BROKER_SECRET_FILE: /run/secrets/broker/secret
  # Set it to true for the rollout that adds the secrets to a running cluster.
  OTTLA_SECRET_OPTIONAL: ${OTTLA_SECRET_OPTIONAL:-false}
  # Without this setting, an image of 0.4.0 does not protect the published ports from DNS rebinding.
  OTTLA_HTTP_ALLOWED_HOSTS: localhost

x-controller: &controller
  <<: *node
  # With the default of 10 s, Docker would kill the node, and the next start would have to run recovery.
  stop_grace_period: 60s
  networks: [internal]
  # No node has a CPU limit: a throttled node appears to hang, and Docker rejects a limit above its number of CPUs.
  deploy: {resources: {limits: {memory: 512m}}}

x-controller-settings: &controller-settings
  <<: *cluster
  OTTLA_PROCESS_ROLES: controller
  OTTLA_CONTROLLER_SECRET_FILE: /run/secrets/controller/secret

x-broker: &broker
  <<: *node
  stop_grace_period: 150s
  networks: [internal, client]
  deploy: {resources: {limits: {memory: 1g}}}

# A Kafka client connects to the addresses that the brokers advertise for the listener that it contacted first, so
# containers (KAFKA) and the host (KAFKA_HOST) each need their own listener.
x-broker-settings: &broker-settings
  <<: *cluster
  OTTLA_PROCESS_ROLES: broker
  OTTLA_LISTENERS: CLIENT://0.0.0.0:8082,INTERNAL://0.0.0.0:9090,KAFKA://0.0.0.0:9092,KAFKA_HOST://0.0.0.0:19092

services:
  # Creates the secrets with which the nodes authenticate each other, unless they exist, and exits. It runs as root,
  # which owns a new volume, and the nodes read the files through their group.
  secrets:
    image: ottla:${OTTLA_TAG:-dev}
    pull_policy: never
    user: "0:10001"
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    network_mode: none
    healthcheck: {disable: true}
    working_dir: /run/secrets
    entrypoint:
      - bash
      - -ec
      - |
        umask 027
        for file in broker/secret controller/secret; do
          [ -s $$file ] || head -c 32 /dev/urandom | base64 > $$file
          sync $$file
        done
    volumes: ["broker-secret:/run/secrets/broker", "controller-secret:/run/secrets/controller"]
  controller-1:
    <<: *controller
    build: . # If every service had this key, Compose would build the same image six times.
    hostname: controller-1
    environment: {<<: *controller-settings, OTTLA_NODE_ID: "1"}
    volumes:
      - controller-1:/var/lib/ottla
      - broker-secret:/run/secrets/broker:ro
      - controller-secret:/run/secrets/controller:ro
  controller-2:
    <<: *controller
    hostname: controller-2
    environment: {<<: *controller-settings, OTTLA_NODE_ID: "2"}
    volumes:
      - controller-2:/var/lib/ottla
      - broker-secret:/run/secrets/broker:ro
      - controller-secret:/run/secrets/controller:ro
  controller-3:
    <<: *controller
    hostname: controller-3
    environment: {<<: *controller-settings, OTTLA_NODE_ID: "3"}
    volumes:
      - controller-3:/var/lib/ottla
      - broker-secret:/run/secrets/broker:ro
      - controller-secret:/run/secrets/controller:ro
  broker-1:
    <<: *broker
    hostname: broker-1
    environment:
      <<: *broker-settings
      OTTLA_NODE_ID: "101"
      OTTLA_ADVERTISED_LISTENERS: KAFKA://broker-1:9092,KAFKA_HOST://127.0.0.1:${OTTLA_KAFKA_PORT_1:-9092}
    ports: ["127.0.0.1:${OTTLA_PORT_1:-8081}:8082", "127.0.0.1:${OTTLA_KAFKA_PORT_1:-9092}:19092"]
    volumes: ["broker-1:/var/lib/ottla", "broker-secret:/run/secrets/broker:ro"]
  broker-2:
    <<: *broker
    hostname: broker-2
    environment:
      <<: *broker-settings
      OTTLA_NODE_ID: "102"
      OTTLA_ADVERTISED_LISTENERS: KAFKA://broker-2:9092,KAFKA_HOST://127.0.0.1:${OTTLA_KAFKA_PORT_2:-9093}
    ports: ["127.0.0.1:${OTTLA_PORT_2:-8082}:8082", "127.0.0.1:${OTTLA_KAFKA_PORT_2:-9093}:19092"]
    volumes: ["broker-2:/var/lib/ottla", "broker-secret:/run/secrets/broker:ro"]
  broker-3:
    <<: *broker
    hostname: broker-3
    environment:
      <<: *broker-settings
      OTTLA_NODE_ID: "103"
      OTTLA_ADVERTISED_LISTENERS: KAFKA://broker-3:9092,KAFKA_HOST://127.0.0.1:${OTTLA_KAFKA_PORT_3:-9094}
    ports: ["127.0.0.1:${OTTLA_PORT_3:-8083}:8082", "127.0.0.1:${OTTLA_KAFKA_PORT_3:-9094}:19092"]
    volumes: ["broker-3:/var/lib/ottla", "broker-secret:/run/secrets/broker:ro"]

  # To start Prometheus and Grafana, run `docker compose --profile monitoring up`. See docs/guides/monitoring.md.
  prometheus:
    image: ${OTTLA_PROMETHEUS:-prom/prometheus:v3.17.0}
    profiles: [monitoring]
    restart: unless-stopped
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    networks: [internal, client]
    ports: ["127.0.0.1:${OTTLA_PROMETHEUS_PORT:-9090}:9090"]
    volumes: ["./monitoring:/etc/prometheus:ro", "prometheus:/prometheus"]
  grafana:
    image: ${OTTLA_GRAFANA:-grafana/grafana:13.4.1}
    profiles: [monitoring]
    restart: unless-stopped
    # Anonymous users can view dashboards. Changes require the password.
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true"}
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
  broker-secret: {}
  controller-secret: {}
  prometheus: {}
