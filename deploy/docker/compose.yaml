# One node and a Prometheus that evaluates the alert rules. See deploy/README.md.
# The image has not been built or run by the project's tests.
name: pyralog
services:
  node:
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    image: pyralog
    init: true
    restart: unless-stopped
    stop_grace_period: 30s
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits:
      nofile: 65535
    environment:
      PYRALOG_P2P_LADDR: tcp://0.0.0.0:26656
      PYRALOG_RPC_LADDR: tcp://0.0.0.0:26657
      PYRALOG_CLUSTER_LADDR: tcp://0.0.0.0:2379
      PYRALOG_CLUSTER_ALLOWED_HOSTS: node
      PYRALOG_INSTRUMENTATION_PROMETHEUS_LISTEN_ADDR: tcp://0.0.0.0:26660
    ports:
      # Only the peer port is public.
      - "26656:26656"
      - "127.0.0.1:26657:26657"
      - "127.0.0.1:2379:2379"
    volumes:
      - home:/var/lib/pyralog
  prometheus:
    image: prom/prometheus:v2.42.0
    restart: unless-stopped
    ports:
      - "127.0.0.1:9090:9090"
    volumes:
      - ../prometheus:/etc/prometheus:ro
      - metrics:/prometheus
volumes:
  home:
  metrics:
