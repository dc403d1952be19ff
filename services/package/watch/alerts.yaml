# Alerts for Prometheus. The labels carrier, subsystem and process come from the list of
# targets that a province keeps: targets.json in its data directory (docs/alerts.md).
groups:
  - name: qianma
    rules:
      - alert: QianmaProcessDown
        expr: 'up{job="qianma"} == 0'
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} does not answer'
          runbook: 'docs/alerts.md#qianmaprocessdown'
      - alert: QianmaNoLeader
        expr: 'max by (carrier, subsystem, shard) (qianma_replica_has_leader or 0 * qianma_replica_voters_wanted) == 0'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'nobody leads {{ $labels.subsystem }} shard {{ $labels.shard }} at {{ $labels.carrier }}'
          runbook: 'docs/alerts.md#qianmanoleader'
      - alert: QianmaLostMajority
        expr: 'max by (carrier, subsystem, shard) (qianma_replica_lost_majority) == 1'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'most replicas of {{ $labels.subsystem }} shard {{ $labels.shard }} at {{ $labels.carrier }} came back without their disks'
          runbook: 'docs/alerts.md#qianmalostmajority'
      - alert: QianmaVoteMissing
        expr: 'max by (carrier, subsystem, shard) (qianma_replica_voters) < on (carrier, subsystem) group_left () (min by (carrier, subsystem) (qianma_replica_voters_wanted) or count by (carrier, subsystem) (up{job="qianma"}))'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.subsystem }} shard {{ $labels.shard }} at {{ $labels.carrier }} has {{ $value }} votes, fewer than it should'
          runbook: 'docs/alerts.md#qianmavotemissing'
      - alert: QianmaElections
        expr: 'changes(qianma_replica_term[15m]) > 4'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} sees a new leader every few minutes'
          runbook: 'docs/alerts.md#qianmaelections'
      - alert: QianmaSyncSlow
        expr: 'histogram_quantile(0.99, sum by (process, le) (rate(qianma_replica_sync_seconds_bucket[5m]))) > 0.5'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'writes of {{ $labels.process }} take {{ $value | humanizeDuration }} to reach the disk'
          runbook: 'docs/alerts.md#qianmasyncslow'
      - alert: QianmaDiskLow
        expr: 'qianma_disk_free_bytes / qianma_disk_size_bytes < 0.1'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'the disk of {{ $labels.process }} is {{ $value | humanizePercentage }} free'
          runbook: 'docs/alerts.md#qianmadisklow'
      - alert: QianmaDiskFills
        expr: 'predict_linear(qianma_disk_free_bytes[6h], 4 * 24 * 3600) < 0'
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'the disk of {{ $labels.process }} will be full within four days'
          runbook: 'docs/alerts.md#qianmadiskfills'
      - alert: QianmaEndsSoon
        expr: '(qianma_ends_timestamp_seconds{what!="https.pem"} - time()) / 86400 < 60 or (qianma_ends_timestamp_seconds - time()) / 86400 < 14'
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'the {{ $labels.what }} of {{ $labels.process }} ends in {{ $value | humanize }} days'
          runbook: 'docs/alerts.md#qianmaendssoon'
      - alert: QianmaDiverged
        expr: 'max by (process, origin) (qianma_feed_diverged) == 1'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.process }} holds other facts of {{ $labels.origin }} than its peers'
          runbook: 'docs/alerts.md#qianmadiverged'
      - alert: QianmaFactsAside
        expr: 'qianma_replica_aside_facts > 0 or qianma_middlestore_aside_facts > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} does not understand {{ $value }} facts'
          runbook: 'docs/alerts.md#qianmafactsaside'
      - alert: QianmaBehind
        expr: 'qianma_feed_age_seconds > 300'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'what {{ $labels.process }} knows of {{ $labels.origin }} is {{ $value | humanizeDuration }} old'
          runbook: 'docs/alerts.md#qianmabehind'
      - alert: QianmaPartition
        expr: 'max by (carrier) (min by (carrier, origin) (qianma_feed_other_carrier_age_seconds{origin=~"[^/]+/(nucleic|display)/.*"})) > 60'
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.carrier }} lacks the last {{ $value | humanizeDuration }} of results or restrictions from the other carrier'
          runbook: 'docs/alerts.md#qianmapartition'
      - alert: QianmaClockOff
        expr: 'abs(qianma_clock_off_seconds) > 0'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'the clock of {{ $labels.process }} is {{ $value }} s off'
          runbook: 'docs/alerts.md#qianmaclockoff'
      - alert: QianmaRetentionStalled
        expr: 'qianma_retention_lag_seconds > 172800'
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} does not delete what has expired or is erased'
          runbook: 'docs/alerts.md#qianmaretentionstalled'
      - alert: QianmaBookingsStalled
        expr: 'qianma_bookings_stalled > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} cannot sell or confirm bookings'
          runbook: 'docs/alerts.md#qianmabookingsstalled'
      - alert: QianmaDiseasesStalled
        expr: 'qianma_diseases_stalled > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} does not learn of published tests and outbreaks'
          runbook: 'docs/alerts.md#qianmadiseasesstalled'
      - alert: QianmaShedding
        expr: 'sum by (process) (rate(qianma_http_shed_total[5m])) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} refuses {{ $value | humanize }} requests a second'
          runbook: 'docs/alerts.md#qianmashedding'
      - alert: QianmaOldCodes
        expr: 'sum by (carrier) (rate(qianma_display_answers_total{source=~"last_known|none"}[5m])) > 0'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.carrier }} shows codes from last-known copies, or says that data is missing'
          runbook: 'docs/alerts.md#qianmaoldcodes'
      - alert: QianmaEtcdFull
        expr: 'max by (carrier, alarm) (qianma_backbone_etcd_alarm or qianma_registry_etcd_alarm) == 1'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'etcd of {{ $labels.carrier }} has the alarm {{ $labels.alarm }}'
          runbook: 'docs/alerts.md#qianmaetcdfull'
      - alert: QianmaUnequalLevels
        expr: 'max by (carrier) (qianma_display_unequal_groups) > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'people of {{ $value }} places are under different levels, and nothing says why'
          runbook: 'docs/alerts.md#qianmaunequallevels'
      - alert: QianmaBulkReading
        expr: 'max by (carrier) (qianma_access_unusual_readers) > 0'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} grants have looked up unusually many people, or issued unusually many sign-in codes'
          runbook: 'docs/alerts.md#qianmabulkreading'
      - alert: QianmaExchangeFails
        expr: 'qianma_exchange_failing > 0'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'the peer {{ $labels.peer }} takes no messages from {{ $labels.process }}'
          runbook: 'docs/alerts.md#qianmaexchangefails'
      - alert: QianmaExchangeRefused
        expr: 'sum by (carrier, process) (increase(qianma_exchange_refused_total[15m]) or increase(qianma_exchange_ignored_total[15m])) > 0'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} has refused a message or a file of the exchange, or ignored a measure'
          runbook: 'docs/alerts.md#qianmaexchangerefused'
      - alert: QianmaPositiveOverdue
        expr: 'max by (state) (qianma_display_positive_tubes_overdue) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} positive tubes have been {{ $labels.state }} for over two hours'
          runbook: 'docs/alerts.md#qianmapositiveoverdue'
      - alert: QianmaSupplierSilent
        expr: 'max by (supplier) (qianma_display_supplier_silent) > 0'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'the supplier {{ $labels.supplier }} is overdue'
          runbook: 'docs/alerts.md#qianmasuppliersilent'
      - alert: QianmaAreaEditionOld
        expr: 'max(qianma_display_area_edition_old) > 0'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'the national edition of risk areas is over two days old'
          runbook: 'docs/alerts.md#qianmaareaeditionold'
      - alert: QianmaDayKeyOverdue
        expr: 'max(qianma_places_keys_overdue) > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'the key of a day is held past its date'
          runbook: 'docs/alerts.md#qianmadaykeyoverdue'
      - alert: QianmaTripSourceSilent
        expr: 'max(qianma_places_sources_silent) > 0'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'a source of trips has sent nothing for two days'
          runbook: 'docs/alerts.md#qianmatripsourcesilent'
      - alert: QianmaPeerSilent
        expr: 'max by (province) (qianma_display_peer_silent) > 0'
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'the peer {{ $labels.province }} is silent'
          runbook: 'docs/alerts.md#qianmapeersilent'
      - alert: QianmaJobFails
        expr: 'max by (carrier, process, name) (qianma_display_job_stuck == 1 or qianma_display_job_failing == 1 or increase(qianma_display_job_failures_total{cause="panic"}[20m]) > 0)'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'the background job {{ $labels.name }} of {{ $labels.process }} keeps failing, panics or does not end'
          runbook: 'docs/alerts.md#qianmajobfails'
      - alert: QianmaGatewayFails
        expr: 'max by (carrier) (qianma_display_webhook_failing) > 0'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'the gateway takes no messages from {{ $labels.carrier }}'
          runbook: 'docs/alerts.md#qianmagatewayfails'
      - alert: QianmaNoTargets
        expr: 'absent(up{job="qianma"})'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus watches no process of the province'
          runbook: 'docs/alerts.md#qianmanotargets'
      - alert: QianmaServerErrors
        expr: 'sum by (process) (rate(qianma_http_requests_total{status=~"5.."}[5m])) / sum by (process) (rate(qianma_http_requests_total[5m])) > 0.05'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} fails {{ $value | humanizePercentage }} of its requests'
          runbook: 'docs/alerts.md#qianmaservererrors'
      - alert: QianmaPassesRefused
        expr: 'sum by (carrier, code) (rate(qianma_access_refused_total{mode="enforce"}[5m])) > 1'
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.carrier }} refuses {{ $value | humanize }} passes a second as {{ $labels.code }}'
          runbook: 'docs/alerts.md#qianmapassesrefused'
      - alert: QianmaBreakerOpen
        expr: 'max by (process, peer) (qianma_breaker_state) > 0'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.process }} has stopped calling {{ $labels.peer }}'
          runbook: 'docs/alerts.md#qianmabreakeropen'
      - alert: QianmaNATSAway
        expr: 'count by (carrier) (qianma_broker_connected == 0 or qianma_broker_streams_refused == 1)'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} processes of {{ $labels.carrier }} have no NATS'
          runbook: 'docs/alerts.md#qianmanatsaway'
      - alert: QianmaEtcdAway
        expr: 'count by (carrier) (qianma_registry_up == 0)'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} processes of {{ $labels.carrier }} have no etcd'
          runbook: 'docs/alerts.md#qianmaetcdaway'
      - alert: QianmaBackupOld
        expr: 'time() - qianma_backup_taken_timestamp_seconds > 3 * 3600'
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: 'the last backup of {{ $labels.province }} is {{ $value | humanizeDuration }} old'
          runbook: 'docs/alerts.md#qianmabackupold'
      - alert: QianmaBackupUnverified
        expr: 'time() - qianma_backup_verified_timestamp_seconds > 50 * 3600'
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'the newest backup of {{ $labels.province }} that is known to open is {{ $value | humanizeDuration }} old'
          runbook: 'docs/alerts.md#qianmabackupunverified'
      - alert: QianmaBackupUnknown
        expr: 'absent(qianma_backup_taken_timestamp_seconds) or absent(qianma_backup_verified_timestamp_seconds)'
        for: 2d
        labels: {severity: warning}
        annotations:
          summary: 'nothing tells of a backup that was taken and verified'
          runbook: 'docs/alerts.md#qianmabackupunknown'

  # Three objectives, for each carrier (docs/operate/monitoring.md):
  #   99.9% of codes are answered, 99% within 1 s, and 99% of results reach the code within 10 s.
  # A fast burn (14.4 times the allowed rate) uses 2% of a month's error budget in an hour,
  # a slow burn (6 times) 5% in six hours. The short window ends an alert soon after its cause.
  - name: qianma-objectives
    rules:
      # After a code server's 503 the proxy asks a display, and the request counts there.
      - record: process:codes:rate2m
        expr: 'rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)"}[2m]) unless rate(qianma_http_requests_total{subsystem="codeserver", status="503"}[2m])'
      - record: carrier:codes:rate2m
        expr: 'sum by (carrier) (process:codes:rate2m)'
      - record: carrier:codes_failed:rate2m
        expr: 'sum by (carrier) (process:codes:rate2m{status=~"5..|429"} or rate(qianma_display_answers_total{source="none", subsystem!="codeserver"}[2m])) or 0 * carrier:codes:rate2m'
      - record: carrier:codes_slow:rate2m
        expr: 'sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le="+Inf"}[2m])) - sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le=~"1|1[.]0"}[2m]))'
      - record: carrier:results_late:bool
        expr: 'max by (carrier) (1 - qianma_probe_success * (qianma_probe_delivery_seconds <= bool 10) and time() - qianma_probe_timestamp_seconds < 180)'
      - alert: QianmaNoCodes
        expr: >-
          max(up{job="qianma", subsystem=~"display|codeserver"}) == 0
          or max(qianma_probe_code_success and time() - qianma_probe_timestamp_seconds < 180) == 0
          or sum(carrier:codes_failed:rate2m) / sum(carrier:codes:rate2m) > 0.99
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'no code is served at any carrier'
          runbook: 'docs/alerts.md#qianmanocodes'
      - alert: QianmaCodesFail
        expr: >-
          sum_over_time(carrier:codes_failed:rate2m[1h]) / sum_over_time(carrier:codes:rate2m[1h]) > 14.4 * 0.001
          and sum_over_time(carrier:codes_failed:rate2m[5m]) / sum_over_time(carrier:codes:rate2m[5m]) > 14.4 * 0.001
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value | humanizePercentage }} of codes at {{ $labels.carrier }} fail'
          runbook: 'docs/alerts.md#qianmacodesfail'
      - alert: QianmaCodesFail
        expr: >-
          sum_over_time(carrier:codes_failed:rate2m[6h]) / sum_over_time(carrier:codes:rate2m[6h]) > 6 * 0.001
          and sum_over_time(carrier:codes_failed:rate2m[30m]) / sum_over_time(carrier:codes:rate2m[30m]) > 6 * 0.001
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of codes at {{ $labels.carrier }} fail'
          runbook: 'docs/alerts.md#qianmacodesfail'
      - alert: QianmaCodesSlow
        expr: >-
          sum_over_time(carrier:codes_slow:rate2m[1h]) / sum_over_time(carrier:codes:rate2m[1h]) > 14.4 * 0.01
          and sum_over_time(carrier:codes_slow:rate2m[5m]) / sum_over_time(carrier:codes:rate2m[5m]) > 14.4 * 0.01
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value | humanizePercentage }} of codes at {{ $labels.carrier }} take over a second'
          runbook: 'docs/alerts.md#qianmacodesslow'
      - alert: QianmaCodesSlow
        expr: >-
          sum_over_time(carrier:codes_slow:rate2m[6h]) / sum_over_time(carrier:codes:rate2m[6h]) > 6 * 0.01
          and sum_over_time(carrier:codes_slow:rate2m[30m]) / sum_over_time(carrier:codes:rate2m[30m]) > 6 * 0.01
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of codes at {{ $labels.carrier }} take over a second'
          runbook: 'docs/alerts.md#qianmacodesslow'
      - alert: QianmaResultsLate
        expr: >-
          avg_over_time(carrier:results_late:bool[1h]) > 14.4 * 0.01
          and avg_over_time(carrier:results_late:bool[5m]) > 14.4 * 0.01
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value | humanizePercentage }} of probes at {{ $labels.carrier }} fail or take over 10 s to reach the code'
          runbook: 'docs/alerts.md#qianmaresultslate'
      - alert: QianmaResultsLate
        expr: >-
          avg_over_time(carrier:results_late:bool[6h]) > 6 * 0.01
          and avg_over_time(carrier:results_late:bool[30m]) > 6 * 0.01
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of probes at {{ $labels.carrier }} fail or take over 10 s to reach the code'
          runbook: 'docs/alerts.md#qianmaresultslate'
      - alert: QianmaProxyRefuses
        expr: 'qianma_probe_refused_ratio > 0.1 and time() - qianma_probe_timestamp_seconds < 180'
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'the proxy of {{ $labels.carrier }} refuses {{ $value | humanizePercentage }} of phones with a saved code'
          runbook: 'docs/alerts.md#qianmaproxyrefuses'
      # The last hour counts, so that a failed handshake does not resolve the alert.
      - alert: QianmaProxyCertificate
        expr: '(max_over_time(qianma_probe_certificate_expiry_timestamp_seconds[1h]) - time()) / 86400 < 7'
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'the certificate of the proxy of {{ $labels.carrier }} has {{ $value | humanize }} days left'
          runbook: 'docs/alerts.md#qianmaproxycertificate'
      - alert: QianmaProxyCertificate
        expr: '(max_over_time(qianma_probe_certificate_expiry_timestamp_seconds[1h]) - time()) / 86400 < 14'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'the certificate of the proxy of {{ $labels.carrier }} has {{ $value | humanize }} days left'
          runbook: 'docs/alerts.md#qianmaproxycertificate'
      - alert: QianmaProbeFails
        expr: 'qianma_probe_success == 0 and time() - qianma_probe_timestamp_seconds < 180'
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: 'the probe fails through the public address of {{ $labels.carrier }}'
          runbook: 'docs/alerts.md#qianmaprobefails'
      - alert: QianmaProbeStale
        expr: 'time() - qianma_probe_timestamp_seconds > 300'
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'the last probe of {{ $labels.carrier }} is {{ $value | humanizeDuration }} old'
          runbook: 'docs/alerts.md#qianmaprobestale'
