# List every member of a cluster in both jobs, under one `cluster` label.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: pyralog-chain
    static_configs:
      - targets: ["node:26660"]
        labels: { cluster: main }
  # With TLS on the data port, add `scheme: https` and a `tls_config`.
  - job_name: pyralog-data
    static_configs:
      - targets: ["node:2379"]
        labels: { cluster: main }
