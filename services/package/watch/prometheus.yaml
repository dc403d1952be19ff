# Prometheus for a province whose data directory is /srv/province/data. Its user reads the
# folder monitoring after: chgrp -R prometheus /srv/province/data/monitoring
rule_files: [/usr/share/qianma/alerts.yaml]
scrape_configs:
  - job_name: qianma
    scrape_interval: 15s
    file_sd_configs: [{files: [/srv/province/data/targets.json]}]
    tls_config: {ca_file: /srv/province/data/monitoring/ca.pem}
    authorization: {credentials_file: /srv/province/data/monitoring/metrics.pass}
