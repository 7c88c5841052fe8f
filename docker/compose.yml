# A cluster of three Meerkat nodes with all the services that it can use. In this directory, run `./create-env`, then
# `docker compose up -d`. See docs/install/docker.md. The file must stay valid for docker-compose 1.29.
# To run only one node, add `--scale meerkat-2=0 --scale meerkat-3=0`, and delete the others from monitoring/prometheus.yml.

x-service: &service
  restart: unless-stopped
  logging: { driver: json-file, options: { max-size: 50m, max-file: "3" } }
  depends_on:
    prepare: { condition: service_completed_successfully }

x-environment: &environment
  MEERKAT__GENERAL__ENVIRONMENT: ${ENVIRONMENT:-production}
  MEERKAT__GENERAL__HOSTS: ${DOMAIN:-localhost}
  MEERKAT__STORAGE__MAIN: postgres
  MEERKAT__STORAGE__POSTGRES__URL: postgres://meerkat:${POSTGRES_PASSWORD:-}@postgres/meerkat
  MEERKAT__STORAGE__REDIS__URL: redis://:${REDIS_PASSWORD:-}@redis
  MEERKAT__STORAGE__KAFKA__BROKERS: kafka:9092
  MEERKAT__STORAGE__S3__ENDPOINT: http://minio:9000
  MEERKAT__STORAGE__S3__BUCKET: meerkat
  MEERKAT__STORAGE__S3__ACCESS_KEY: meerkat
  MEERKAT__STORAGE__S3__SECRET_KEY: ${S3_PASSWORD:-}
  MEERKAT__MODULES__UPLOAD__STORE: s3
  # For Prometheus. The port is not published.
  MEERKAT__LISTEN__METRICS__0__IP: "::"
  CLUSTER_COOKIE: ${CLUSTER_COOKIE:-}

x-node: &node
  <<: *service
  extends: { file: kafka-login.yml, service: node }
  image: ${MEERKAT_IMAGE:-meerkat}
  pull_policy: ${MEERKAT_PULL_POLICY:-if_not_present}
  # Longer than a drain (general.drain_seconds) plus 25 seconds.
  stop_grace_period: 60s
  depends_on: &backends
    postgres: { condition: service_healthy }
    redis: { condition: service_healthy }
    kafka: { condition: service_healthy }
    minio: { condition: service_healthy }

services:
  # A node is named after its host: the first creates the cluster, and the others join it. A node's URLs contain the port of its
  # HTTPS listener, so that port is the same inside and outside the container.
  meerkat-1:
    <<: *node
    # Only this node has the section, because parallel builds of one tag conflict. The others depend on it, so that
    # docker-compose 1.29 builds the image before it creates them.
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args:
        IMAGE: "${MEERKAT_IMAGE:-meerkat}"
        MEERKAT_PROJECT_URL: "${MEERKAT_PROJECT_URL:-}"
        REVISION: "${MEERKAT_COMMIT:-}"
    hostname: meerkat-1
    environment: *environment
    ports: ["5222:5222", "5223:5223", "5280:5280", "5443:5443"]
    volumes: ["${DATA_DIR:-}/meerkat-1:/var/lib/meerkat:z", "${DATA_DIR:-}/member:/member:ro,z"]
  meerkat-2:
    <<: *node
    depends_on: { <<: *backends, meerkat-1: { condition: service_started } }
    hostname: meerkat-2
    environment: { <<: *environment, MEERKAT__LISTEN__HTTP__1__PORT: 6443, MEERKAT__LISTEN__HTTP__1__TLS: direct }
    ports: ["6222:5222", "6223:5223", "6280:5280", "6443:6443"]
    volumes: ["${DATA_DIR:-}/meerkat-2:/var/lib/meerkat:z", "${DATA_DIR:-}/member:/member:ro,z"]
  meerkat-3:
    <<: *node
    depends_on: { <<: *backends, meerkat-1: { condition: service_started } }
    hostname: meerkat-3
    environment: { <<: *environment, MEERKAT__LISTEN__HTTP__1__PORT: 7443, MEERKAT__LISTEN__HTTP__1__TLS: direct }
    ports: ["7222:5222", "7223:5223", "7280:5280", "7443:7443"]
    volumes: ["${DATA_DIR:-}/meerkat-3:/var/lib/meerkat:z", "${DATA_DIR:-}/member:/member:ro,z"]

  prepare:
    image: ${POSTGRES_IMAGE:-postgres:15}
    user: root
    entrypoint: [sh, /prepare]
    network_mode: none
    environment:
      ENVIRONMENT: ${ENVIRONMENT:-production}
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?create docker/.env with docker/create-env}
      REDIS_PASSWORD: ${REDIS_PASSWORD:?create docker/.env with docker/create-env}
      S3_PASSWORD: ${S3_PASSWORD:?create docker/.env with docker/create-env}
      GRAFANA_PASSWORD: ${GRAFANA_PASSWORD:?create docker/.env with docker/create-env}
      CLUSTER_COOKIE: ${CLUSTER_COOKIE:?create docker/.env with docker/create-env}
      KAFKA_USERNAME: ${KAFKA_USERNAME:-}
      KAFKA_PASSWORD: ${KAFKA_PASSWORD:-}
    volumes: ["./prepare:/prepare:ro,z", "${DATA_DIR:?create docker/.env with docker/create-env}:/data:z"]

  postgres:
    <<: *service
    # A later major version cannot read an existing stack's data, and from 18 on it keeps its data at another path.
    image: ${POSTGRES_IMAGE:-postgres:15}
    ports: ["${SERVICES_ADDRESS:-127.0.0.1}:15432:5432"]
    environment: { POSTGRES_USER: meerkat, POSTGRES_PASSWORD: "${POSTGRES_PASSWORD:-}", POSTGRES_DB: meerkat }
    volumes:
      - ${DATA_DIR:-}/postgres:/var/lib/postgresql/data:z
      - ../priv/pgsql.sql:/docker-entrypoint-initdb.d/pgsql.sql:ro,z
    # Check over TCP: during initialization, PostgreSQL listens only on its Unix socket.
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1, -U, meerkat], interval: 2s, timeout: 5s, retries: 60 }
    shm_size: 256m
  redis:
    <<: *service
    image: ${REDIS_IMAGE:-redis:8}
    # A cache: evict the least recently used keys, and persist nothing.
    command: [redis-server, --requirepass, "${REDIS_PASSWORD:-}", --save, "", --maxmemory, 256mb, --maxmemory-policy, allkeys-lru]
    ports: ["${SERVICES_ADDRESS:-127.0.0.1}:16379:6379"]
    healthcheck: { test: [CMD-SHELL, "redis-cli ping | grep -q ."], interval: 2s, timeout: 5s, retries: 30 }
  kafka:
    <<: *service
    image: ${KAFKA_IMAGE:-apache/kafka:4.4.0}
    command: [bash, /start-kafka]
    ports: ["${SERVICES_ADDRESS:-127.0.0.1}:19094:19094"]
    environment:
      # The image would turn names that start with KAFKA_ into broker properties.
      SASL_USERNAME: ${KAFKA_USERNAME:-}
      SASL_PASSWORD: ${KAFKA_PASSWORD:-}
      CLUSTER_ID: TWVlcmthdCBjb21wb3NlIQ
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LISTENERS: INTERNAL://:9092,CONTROLLER://:9093,EXTERNAL://:19094
      # The second address is for clients on the host.
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:9092,EXTERNAL://localhost:19094
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_LOG_RETENTION_BYTES: 1073741824
      KAFKA_HEAP_OPTS: -Xmx512m
    volumes: ["./start-kafka:/start-kafka:ro,z", "${DATA_DIR:-}/kafka:/var/lib/kafka/data:z"]
    healthcheck: { test: [CMD, bash, -c, "</dev/tcp/localhost/9092"], interval: 2s, timeout: 5s, start_period: 5m }
  # Silo is a maintained fork of MinIO, with the same variables, command and on-disk format.
  minio:
    <<: *service
    image: ${MINIO_IMAGE:-pgsty/silo:RELEASE.2027-01-01T00-00-00Z}
    command: [server, /data, --console-address, ":9001"]
    ports: ["${SERVICES_ADDRESS:-127.0.0.1}:10005:9000", "${SERVICES_ADDRESS:-127.0.0.1}:19090:9001"]
    environment: { MINIO_ROOT_USER: meerkat, MINIO_ROOT_PASSWORD: "${S3_PASSWORD:-}" }
    volumes: ["${DATA_DIR:-}/minio:/data:z"]
    healthcheck: { test: [CMD, curl, -sf, "http://localhost:9000/minio/health/live"], interval: 2s, timeout: 5s, retries: 30 }

  prometheus:
    <<: *service
    profiles: [monitoring, m]
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.17.1}
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.size=10GB]
    ports: ["${SERVICES_ADDRESS:-127.0.0.1}:19091:9090"]
    volumes: ["./monitoring:/etc/prometheus:ro,z", "${DATA_DIR:-}/prometheus:/prometheus:z"]
  alertmanager:
    <<: *service
    profiles: [monitoring, m]
    image: ${ALERTMANAGER_IMAGE:-prom/alertmanager:v0.35.1}
    ports: ["${SERVICES_ADDRESS:-127.0.0.1}:19093:9093"]
    volumes: ["./monitoring:/etc/alertmanager:ro,z", "${DATA_DIR:-}/alertmanager:/alertmanager:z"]
  grafana:
    <<: *service
    profiles: [monitoring, m]
    image: ${GRAFANA_IMAGE:-grafana/grafana:13.3.2}
    ports: ["${SERVICES_ADDRESS:-127.0.0.1}:13000:3000"]
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:-}
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/overview.json
    volumes:
      - ./monitoring/grafana/provisioning:/etc/grafana/provisioning:ro,z
      - ./monitoring/grafana/dashboards:/etc/grafana/dashboards:ro,z
      - ${DATA_DIR:-}/grafana:/var/lib/grafana:z
  node-exporter:
    <<: *service
    profiles: [monitoring, m]
    image: ${NODE_EXPORTER_IMAGE:-prom/node-exporter:v1.13.1}
    command: [--path.rootfs=/host]
    pid: host
    # Never add `z` here: it would relabel the whole machine for SELinux.
    volumes: ["/:/host:ro"]
