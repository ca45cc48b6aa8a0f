# Scrapes the two Kubernetes manifests in the namespace "default" (docs/operations/monitoring.md). Keep the job that you
# need, and mount the CA's certificate and the token, which has only the role monitor (docs/operations/deployment.md).
# Elsewhere, replace dns_sd_configs by static_configs with each member's HTTP address.
rule_files: [alerts.yaml]

scrape_configs:
  # The headless Service lists every pod, ready or not. The client Service would answer with a different pod each time.
  - job_name: pando
    scrape_interval: 15s
    scheme: https
    tls_config: {ca_file: /etc/prometheus/pando-scrape/ca.crt}
    authorization: {credentials_file: /etc/prometheus/pando-scrape/prometheus.token}
    dns_sd_configs:
      - names: [_http._tcp.pando.default.svc.cluster.local]

  - job_name: pando-host
    scrape_interval: 15s
    scheme: https
    tls_config: {ca_file: /etc/prometheus/pando-host-scrape/ca.crt}
    authorization: {credentials_file: /etc/prometheus/pando-host-scrape/prometheus.token}
    dns_sd_configs:
      - names: [_http._tcp.pando-host.default.svc.cluster.local]
