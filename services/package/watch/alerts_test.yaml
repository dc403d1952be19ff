# What fires each alert, for `promtool test rules`: `make alerts`. Each has a test in
# which it fires, and all stay silent on a quiet day. Whole incidents are in internal/alerts/incidents_test.go.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: QianmaProcessDown
    interval: 1m
    input_series:
      - {series: 'up{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0x500'}
      - {series: 'up{carrier="unicom", job="qianma", process="unicom-nucleic-2", subsystem="nucleic"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaProcessDown", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaNoLeader
    interval: 1m
    input_series:
      - {series: 'qianma_replica_has_leader{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '0x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaNoLeader", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: Prometheus sees that all holders of a shard are down
    interval: 1m
    input_series:
      - {series: 'up{job="qianma"}', values: '1x500'}
      - {series: 'qianma_replica_has_leader{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '1x500'}
      - {series: 'qianma_replica_voters_wanted{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '3x500'}
      - {series: 'qianma_replica_voters_wanted{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="1", subsystem="nucleic"}', values: '3x500'}
    promql_expr_test:
      - {expr: 'count by (shard) (ALERTS{alertname="QianmaNoLeader", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{shard="1"}', value: 1}]}
  - name: Prometheus tells only of the subsystem that is down
    interval: 1m
    input_series:
      - {series: 'up{job="qianma", subsystem="vaccine"}', values: '0x9'}
      - {series: 'up{job="qianma", subsystem="nucleic"}', values: '1x9'}
    external_labels: {ops_url: 'https://code.example'}
    alert_rule_test:
      - alertname: QianmaSubsystemDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, subsystem: vaccine}
            exp_annotations:
              summary: vaccine is down at every carrier
              description: No carrier can stand in. Without vaccine, doses wait. Run `qianma start --subsystem vaccine`. If its processes exit again, `qianma logs --subsystem vaccine` says why.
              runbook_url: https://code.example/ops#alerts/QianmaSubsystemDown
  - name: QianmaLostMajority
    interval: 1m
    input_series:
      - {series: 'qianma_replica_lost_majority{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaLostMajority", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaElections
    interval: 1m
    input_series:
      - {series: 'qianma_replica_term{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '1+1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaElections", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaSyncSlow
    interval: 1m
    input_series:
      - {series: 'qianma_replica_sync_seconds_bucket{carrier="unicom", instance="10.0.0.1:7110", job="qianma", le="0.5", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0x500'}
      - {series: 'qianma_replica_sync_seconds_bucket{carrier="unicom", instance="10.0.0.1:7110", job="qianma", le="1", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0+60x500'}
      - {series: 'qianma_replica_sync_seconds_bucket{carrier="unicom", instance="10.0.0.1:7110", job="qianma", le="+Inf", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0+60x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaSyncSlow", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaDiskLow
    interval: 1m
    input_series:
      - {series: 'qianma_disk_free_bytes{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '5x500'}
      - {series: 'qianma_disk_size_bytes{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '100x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaDiskLow", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaDiskFills
    interval: 1m
    input_series:
      - {series: 'qianma_disk_free_bytes{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '5000-1x500'}
      - {series: 'qianma_disk_size_bytes{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '10000x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaDiskFills", alertstate="firing"})', eval_time: 2h, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaEndsSoon
    interval: 1m
    input_series:
      - {series: 'qianma_ends_timestamp_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic", what="certificate"}', values: '864000x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaEndsSoon", alertstate="firing"})', eval_time: 2h, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaEndsSoon
    interval: 1m
    input_series:
      - {series: 'qianma_ends_timestamp_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic", what="https.pem"}', values: '864000x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaEndsSoon", alertstate="firing"})', eval_time: 2h, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaDiverged
    interval: 1m
    input_series:
      - {series: 'qianma_feed_diverged{carrier="unicom", instance="10.0.0.1:7110", job="qianma", origin="o", process="unicom-nucleic-1", subsystem="nucleic"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaDiverged", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaFactsAside
    interval: 1m
    input_series:
      - {series: 'qianma_replica_aside_facts{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '2x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaFactsAside", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaBehind
    interval: 1m
    input_series:
      - {series: 'qianma_feed_age_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", origin="o", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0+60x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaBehind", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaPartition
    interval: 1m
    input_series:
      - {series: 'qianma_feed_other_carrier_age_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", origin="mobile/nucleic/0/1", process="unicom-nucleic-1", subsystem="nucleic"}', values: '1+60x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaPartition", alertstate="firing", severity="critical"})', eval_time: 3m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaClockOff
    interval: 1m
    input_series:
      - {series: 'qianma_clock_off_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '-300x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaClockOff", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaRetentionStalled
    interval: 1m
    input_series:
      - {series: 'qianma_retention_lag_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '200000x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaRetentionStalled", alertstate="firing"})', eval_time: 7h, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaBookingsStalled
    interval: 1m
    input_series:
      - {series: 'qianma_bookings_stalled{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaBookingsStalled", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaDiseasesStalled
    interval: 1m
    input_series:
      - {series: 'qianma_diseases_stalled{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaDiseasesStalled", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaShedding
    interval: 1m
    input_series:
      - {series: 'qianma_http_shed_total{carrier="unicom", class="normal", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0+60x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaShedding", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaEtcdFull
    interval: 1m
    input_series:
      - {series: 'qianma_backbone_etcd_alarm{alarm="nospace", carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaEtcdFull", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaUnequalLevels
    interval: 1m
    input_series:
      - {series: 'qianma_display_unequal_groups{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-display-1", subsystem="display"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaUnequalLevels", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaBulkReading
    interval: 1m
    input_series:
      - {series: 'qianma_access_unusual_readers{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-display-1", subsystem="display"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaBulkReading", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaGrantsEnd
    interval: 1m
    input_series:
      - {series: 'qianma_access_grants_ending{carrier="unicom", process="unicom-display-1"}', values: '3x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaGrantsEnd", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaExchangeFails
    interval: 1m
    input_series:
      - {series: 'qianma_exchange_failing{carrier="unicom", peer="120000", process="unicom-display-1"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaExchangeFails", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaExchangeRefused
    interval: 1m
    input_series:
      - {series: 'qianma_exchange_refused_total{carrier="unicom", code="unknown_key", process="unicom-display-1"}', values: '0+1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaExchangeRefused", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaPositiveOverdue
    interval: 1m
    input_series:
      - {series: 'qianma_display_positive_tubes_overdue{carrier="unicom", job="qianma", process="unicom-display-1", state="stray"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaPositiveOverdue", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaSupplierSilent
    interval: 1m
    input_series:
      - {series: 'qianma_display_supplier_silent{carrier="unicom", job="qianma", process="unicom-display-1", supplier="rail"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaSupplierSilent", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaAreaEditionOld
    interval: 1m
    input_series:
      - {series: 'qianma_display_area_edition_old{carrier="unicom", job="qianma", process="unicom-display-1"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaAreaEditionOld", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaDayKeyOverdue
    interval: 1m
    input_series:
      - {series: 'qianma_places_keys_overdue{carrier="unicom", job="qianma", process="unicom-places-1"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaDayKeyOverdue", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaTripSourceSilent
    interval: 1m
    input_series:
      - {series: 'qianma_places_sources_silent{carrier="unicom", job="qianma", process="unicom-places-1"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaTripSourceSilent", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaPeerSilent
    interval: 1m
    input_series:
      - {series: 'qianma_display_peer_silent{carrier="unicom", job="qianma", process="unicom-display-1", province="120000"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaPeerSilent", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaJobFails
    interval: 1m
    input_series:
      - {series: 'qianma_display_job_stuck{carrier="unicom", job="qianma", name="survey", process="unicom-display-1"}', values: '1x500'}
      - {series: 'qianma_display_job_failures_total{carrier="unicom", cause="panic", job="qianma", name="count", process="unicom-display-1"}', values: '0+1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaJobFails", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 2}]}
  - name: QianmaJobFails
    interval: 1m
    input_series:
      - {series: 'qianma_display_job_failing{carrier="unicom", job="qianma", name="survey", process="unicom-display-1"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaJobFails", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaGatewayFails
    interval: 1m
    input_series:
      - {series: 'qianma_display_webhook_failing{carrier="unicom", job="qianma", process="unicom-display-1"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaGatewayFails", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaNoTargets
    interval: 1m
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaNoTargets", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaServerErrors
    interval: 1m
    input_series:
      - {series: 'qianma_http_requests_total{pattern="p", process="unicom-nucleic-1", status="500"}', values: '0+60x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaServerErrors", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaPassesRefused
    interval: 1m
    input_series:
      - {series: 'qianma_access_refused_total{carrier="unicom", code="pass_expired", mode="enforce"}', values: '0+600x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaPassesRefused", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaBreakerOpen
    interval: 1m
    input_series:
      - {series: 'qianma_breaker_state{kind="k", peer="p", process="unicom-display-1"}', values: '2x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaBreakerOpen", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaNATSAway
    interval: 1m
    input_series:
      - {series: 'qianma_broker_connected{carrier="unicom", process="unicom-nucleic-1"}', values: '0x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaNATSAway", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaEtcdAway
    interval: 1m
    input_series:
      - {series: 'qianma_registry_up{carrier="unicom", process="unicom-nucleic-1"}', values: '0x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaEtcdAway", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaBackupOld
    interval: 1m
    input_series:
      - {series: 'qianma_backup_taken_timestamp_seconds{province="guizhou"}', values: '0x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaBackupOld", alertstate="firing"})', eval_time: 4h, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaBackupUnverified
    interval: 1m
    input_series:
      - {series: 'qianma_backup_verified_timestamp_seconds{province="guizhou"}', values: '-200000x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaBackupUnverified", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaBackupUnknown
    interval: 1m
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaBackupUnknown", alertstate="firing"})', eval_time: 49h, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaVoteMissing
    interval: 1m
    input_series:
      - {series: 'qianma_replica_voters{carrier="unicom", shard="0"}', values: '2x500'}
      - {series: 'qianma_replica_voters_wanted{carrier="unicom", shard="0"}', values: '3x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaVoteMissing", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaDiskFull
    interval: 1m
    input_series:
      - {series: 'qianma_disk_free_bytes{carrier="unicom"}', values: '0x500'}
      - {series: 'qianma_disk_size_bytes{carrier="unicom"}', values: '100x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaDiskFull", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaHostBusy
    interval: 1m
    input_series:
      - {series: 'qianma_host_cpu_idle_seconds_total{carrier="unicom"}', values: '0+1x500'}
      - {series: 'qianma_host_cpu_seconds_total{carrier="unicom"}', values: '0+120x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaHostBusy", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaRowsRejected
    interval: 1m
    input_series:
      - {series: 'qianma_batches_rejected_total{kind="results"}', values: '0+1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaRowsRejected", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaOverloaded
    interval: 15s
    input_series:
      - {series: 'qianma_http_shed_total{carrier="unicom", class="vital"}', values: '0+20x50'}
      - {series: 'qianma_http_requests_total{carrier="unicom"}', values: '0+1000x50'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaOverloaded", alertstate="firing"})', eval_time: 10m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaOldCodes
    interval: 15s
    input_series:
      - {series: 'qianma_display_answers_total{carrier="unicom", source="last_known"}', values: '0+20x50'}
      - {series: 'qianma_display_answers_total{carrier="unicom", source="middle_store"}', values: '0+1000x50'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaOldCodes", alertstate="firing"})', eval_time: 10m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaCodesFail
    interval: 15s
    input_series:
      - {series: 'qianma_http_seconds_bucket{carrier="unicom", pattern="GET /v1/code", le="1.0"}', values: '0+800x50'}
      - {series: 'qianma_http_seconds_bucket{carrier="unicom", pattern="GET /v1/code", le="+Inf"}', values: '0+1000x50'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaCodesFail", alertstate="firing"})', eval_time: 10m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaUploadsFail
    interval: 15s
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="POST /v1/results/batch", status="503"}', values: '0+20x50'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="POST /v1/results/batch", status="200"}', values: '0+1000x50'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaUploadsFail", alertstate="firing"})', eval_time: 10m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaErrorBudget
    interval: 1m
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="503"}', values: '0+10x500'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="200"}', values: '0+1000x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaErrorBudget", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaProxyCertificate
    interval: 1m
    input_series:
      - {series: 'qianma_probe_certificate_expiry_timestamp_seconds{carrier="unicom"}', values: '432000x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaProxyCertificate", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaProbeStale
    interval: 1m
    input_series:
      - {series: 'qianma_probe_timestamp_seconds{carrier="unicom"}', values: '0x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaProbeStale", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaScrapesRare
    interval: 1m
    input_series:
      - {series: 'up{job="qianma"}', values: '1x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaScrapesRare", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: QianmaUpgrade
    interval: 1m
    input_series:
      - {series: 'qianma_maintenance_end_timestamp_seconds', values: '9999x500'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QianmaUpgrade", alertstate="firing"})', eval_time: 20m, exp_samples: [{labels: '{}', value: 1}]}
  - name: a code server's 503 is no failure
    interval: 15s
    input_series:
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="200"}', values: '0+1000x50'}
      - {series: 'qianma_http_requests_total{carrier="unicom", pattern="GET /v1/code", status="503", subsystem="codeserver"}', values: '0+30x50'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="QianmaCodesFail"}', eval_time: 10m, exp_samples: []}
  - name: a quiet day
    interval: 1m
    input_series:
      - {series: 'up{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '1x500'}
      - {series: 'up{carrier="unicom", instance="10.0.0.2:7110", job="qianma", process="unicom-nucleic-2", subsystem="nucleic"}', values: '1x500'}
      - {series: 'up{carrier="unicom", instance="10.0.0.3:7110", job="qianma", process="unicom-nucleic-3", subsystem="nucleic"}', values: '1x500'}
      - {series: 'qianma_replica_has_leader{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '1x500'}
      - {series: 'qianma_replica_lost_majority{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '0x500'}
      - {series: 'qianma_replica_voters{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '3x500'}
      - {series: 'qianma_replica_term{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '2x500'}
      - {series: 'qianma_replica_sync_seconds_bucket{carrier="unicom", instance="10.0.0.1:7110", job="qianma", le="0.5", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0+60x500'}
      - {series: 'qianma_replica_sync_seconds_bucket{carrier="unicom", instance="10.0.0.1:7110", job="qianma", le="+Inf", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0+60x500'}
      - {series: 'qianma_disk_free_bytes{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '90x500'}
      - {series: 'qianma_disk_size_bytes{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '100x500'}
      - {series: 'qianma_ends_timestamp_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic", what="certificate"}', values: '20000000x500'}
      - {series: 'qianma_ends_timestamp_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic", what="https.pem"}', values: '2600000x500'}
      - {series: 'qianma_feed_diverged{carrier="unicom", instance="10.0.0.1:7110", job="qianma", origin="o", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0x500'}
      - {series: 'qianma_replica_aside_facts{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", shard="0", subsystem="nucleic"}', values: '0x500'}
      - {series: 'qianma_feed_age_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", origin="o", process="unicom-nucleic-1", subsystem="nucleic"}', values: '1x500'}
      - {series: 'qianma_clock_off_seconds{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0x500'}
      - {series: 'qianma_http_shed_total{carrier="unicom", class="normal", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '7x500'}
      - {series: 'qianma_display_answers_total{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", source="last_known", subsystem="nucleic"}', values: '7x500'}
      - {series: 'qianma_display_answers_total{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", source="middle_store", subsystem="nucleic"}', values: '0+600x500'}
      - {series: 'qianma_backbone_etcd_alarm{alarm="nospace", carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-nucleic-1", subsystem="nucleic"}', values: '0x500'}
      - {series: 'qianma_display_unequal_groups{carrier="unicom", instance="10.0.0.1:7110", job="qianma", process="unicom-display-1", subsystem="display"}', values: '0x500'}
      - {series: 'qianma_http_requests_total{pattern="p", process="unicom-nucleic-1", status="200"}', values: '0+600x500'}
      - {series: 'qianma_http_requests_total{pattern="p", process="unicom-nucleic-1", status="503"}', values: '0+1x500'}
      - {series: 'qianma_access_refused_total{carrier="unicom", code="pass_expired", mode="enforce"}', values: '0+1x500'}
      - {series: 'qianma_breaker_state{kind="k", peer="p", process="unicom-display-1"}', values: '0x500'}
      - {series: 'qianma_broker_connected{carrier="unicom", process="unicom-nucleic-1"}', values: '1x500'}
      - {series: 'qianma_registry_up{carrier="unicom", process="unicom-nucleic-1"}', values: '1x500'}
      - {series: 'qianma_backup_taken_timestamp_seconds{province="guizhou"}', values: '0+60x500'}
      - {series: 'qianma_backup_verified_timestamp_seconds{province="guizhou"}', values: '0x500'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname!~"QianmaHeartbeat|QianmaScrapesRare"}', eval_time: 2h, exp_samples: []}
