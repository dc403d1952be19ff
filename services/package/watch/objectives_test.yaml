# What fires the alerts of the objectives, for `make alerts`. Each case names all that fire.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: within the objectives
    interval: 1m
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="200"}', values: '0+10000x90'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="503"}', values: '0+5x90'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="503", subsystem="codeserver"}', values: '0+3000x90'}
      - {series: 'qianma_display_answers_total{carrier="unicom", source="none", subsystem="codeserver"}', values: '0+3000x90'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="401"}', values: '0+900x90'}
      - {series: 'qianma_http_seconds_bucket{carrier="unicom", pattern="GET /v1/code", le="1"}', values: '0+9950x90'}
      - {series: 'qianma_http_seconds_bucket{carrier="unicom", pattern="GET /v1/code", le="+Inf"}', values: '0+10000x90'}
      - {series: 'qianma_probe_timestamp_seconds{carrier="unicom"}', values: '0+60x90'}
      - {series: 'qianma_probe_success{carrier="unicom"}', values: '1x90'}
      - {series: 'qianma_probe_code_success{carrier="unicom"}', values: '1x90'}
      - {series: 'qianma_probe_delivery_seconds{carrier="unicom"}', values: '1x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples: []
  - name: 2% of codes are shed
    interval: 1m
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="200"}', values: '0+10000x90'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="429"}', values: '0+200x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaCodesFail", severity="critical"}', value: 1}
          - {labels: '{alertname="QianmaCodesFail", severity="warning"}', value: 1}
  - name: 1% of codes lack their data
    interval: 1m
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="200"}', values: '0+10000x90'}
      - {series: 'qianma_display_answers_total{carrier="unicom", source="none"}', values: '0+100x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaCodesFail", severity="warning"}', value: 1}
  - name: failures that ended page nobody
    interval: 1m
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="200"}', values: '0+10000x90'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="503"}', values: '0+2000x50 100000x40'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaCodesFail", severity="warning"}', value: 1}
  - name: 20% of codes are slow
    interval: 1m
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="200"}', values: '0+10000x90'}
      - {series: 'qianma_http_seconds_bucket{carrier="unicom", pattern="GET /v1/code", le="1.0"}', values: '0+8000x90'}
      - {series: 'qianma_http_seconds_bucket{carrier="unicom", pattern="GET /v1/code", le="+Inf"}', values: '0+10000x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaCodesSlow", severity="critical"}', value: 1}
          - {labels: '{alertname="QianmaCodesSlow", severity="warning"}', value: 1}
  - name: results take 20 s
    interval: 1m
    input_series:
      - {series: 'qianma_probe_timestamp_seconds{carrier="unicom"}', values: '0+60x90'}
      - {series: 'qianma_probe_success{carrier="unicom"}', values: '1x90'}
      - {series: 'qianma_probe_code_success{carrier="unicom"}', values: '1x90'}
      - {series: 'qianma_probe_delivery_seconds{carrier="unicom"}', values: '20x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaResultsLate", severity="critical"}', value: 1}
          - {labels: '{alertname="QianmaResultsLate", severity="warning"}', value: 1}
  - name: one public address fails
    interval: 1m
    input_series:
      - {series: 'qianma_probe_timestamp_seconds{carrier="unicom"}', values: '0+60x90'}
      - {series: 'qianma_probe_success{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_code_success{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_delivery_seconds{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_timestamp_seconds{carrier="mobile"}', values: '0+60x90'}
      - {series: 'qianma_probe_success{carrier="mobile"}', values: '1x90'}
      - {series: 'qianma_probe_code_success{carrier="mobile"}', values: '1x90'}
      - {series: 'qianma_probe_delivery_seconds{carrier="mobile"}', values: '1x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaResultsLate", severity="critical"}', value: 1}
          - {labels: '{alertname="QianmaResultsLate", severity="warning"}', value: 1}
          - {labels: '{alertname="QianmaProbeFails", severity="warning"}', value: 1}
  - name: one proxy refuses a crowd, and the other proxy a burst
    interval: 1m
    input_series:
      - {series: 'qianma_probe_timestamp_seconds{carrier="unicom"}', values: '0+60x9'}
      - {series: 'qianma_probe_refused_ratio{carrier="unicom"}', values: '0.7x9'}
      - {series: 'qianma_probe_timestamp_seconds{carrier="mobile"}', values: '0+60x9'}
      - {series: 'qianma_probe_refused_ratio{carrier="mobile"}', values: '0 0.1 0.1 0.7 0x5'}
    promql_expr_test:
      - expr: 'count by (carrier) (ALERTS{alertstate="firing", alertname="QianmaProxyRefuses"})'
        eval_time: 3m
        exp_samples:
          - {labels: '{carrier="unicom"}', value: 1}
  - name: certificates with 5, 10 and 30 days left, and one that was renewed
    interval: 1m
    input_series:
      - {series: 'qianma_probe_certificate_expiry_timestamp_seconds{carrier="a"}', values: '432000x10 stale'}
      - {series: 'qianma_probe_certificate_expiry_timestamp_seconds{carrier="b"}', values: '864000x20'}
      - {series: 'qianma_probe_certificate_expiry_timestamp_seconds{carrier="c"}', values: '2592000x20'}
      - {series: 'qianma_probe_certificate_expiry_timestamp_seconds{carrier="d"}', values: '432000x10 8640000x10'}
    promql_expr_test:
      - expr: 'count by (carrier, severity) (ALERTS{alertstate="firing", alertname="QianmaProxyCertificate"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{carrier="a", severity="critical"}', value: 1}
          - {labels: '{carrier="a", severity="warning"}', value: 1}
          - {labels: '{carrier="b", severity="warning"}', value: 1}
  - name: every public address fails
    interval: 1m
    input_series:
      - {series: 'qianma_probe_timestamp_seconds{carrier="unicom"}', values: '0+60x90'}
      - {series: 'qianma_probe_success{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_code_success{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_delivery_seconds{carrier="unicom"}', values: '0x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QianmaNoCodes", severity="critical"}', value: 1}
  - name: all displays are down
    interval: 1m
    input_series:
      - {series: 'up{job="qianma", subsystem="display"}', values: '0x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaNoCodes", severity="critical"}', value: 1}
  - name: the probe stopped after a failure
    interval: 1m
    input_series:
      - {series: 'qianma_probe_timestamp_seconds{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_success{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_code_success{carrier="unicom"}', values: '0x90'}
      - {series: 'qianma_probe_delivery_seconds{carrier="unicom"}', values: '0x90'}
    promql_expr_test:
      - expr: 'count by (alertname, severity) (ALERTS{alertstate="firing", alertname=~"Qianma(NoCodes|Codes.*|ResultsLate|Probe.*)"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="QianmaProbeStale", severity="warning"}', value: 1}
