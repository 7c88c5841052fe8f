global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [rules/*.yml]

alerting:
  alertmanagers:
    - static_configs: [{ targets: ["alertmanager:9093"] }]

scrape_configs:
  # Static targets, so that a failed node stays a target and its alert fires. Remove the nodes that you do not run.
  - job_name: meerkat
    static_configs: [{ targets: ["meerkat-1:9100", "meerkat-2:9100", "meerkat-3:9100"] }]
  - job_name: node
    static_configs: [{ targets: ["node-exporter:9100"] }]
  - job_name: prometheus
    static_configs: [{ targets: ["localhost:9090", "alertmanager:9093"] }]
