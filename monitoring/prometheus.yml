# Prometheus configuration for the cluster in docker-compose.yml: docker compose --profile monitoring up
# For another deployment, change the targets and the `cluster` label, which the alerts and the dashboard use to
# distinguish clusters.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: ottla
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["controller-1:9091", "controller-2:9091", "controller-3:9091", "broker-1:9091", "broker-2:9091", "broker-3:9091"]
        labels: {cluster: compose}
