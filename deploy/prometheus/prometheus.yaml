# Scrapes the two Kubernetes manifests in the namespace "default" (docs/operations/monitoring.md). Keep the job that you
# need, and mount its token. Elsewhere, replace dns_sd_configs by static_configs with each member's HTTP address.
rule_files: [alerts.yaml]

scrape_configs:
  # The headless Service lists every pod, ready or not. The client Service would answer with a different pod each time.
  - job_name: pando
    scrape_interval: 15s
    authorization: {credentials_file: /etc/prometheus/pando-http/token}
    dns_sd_configs:
      - names: [_http._tcp.pando.default.svc.cluster.local]

  - job_name: pando-host
    scrape_interval: 15s
    scheme: https
    tls_config: {ca_file: /etc/prometheus/pando-host-tls/ca.crt}
    authorization: {credentials_file: /etc/prometheus/pando-host-http/token}
    dns_sd_configs:
      - names: [_http._tcp.pando-host.default.svc.cluster.local]
