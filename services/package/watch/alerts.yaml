# Generated from internal/alerts/conditions.yaml. Do not edit.
groups:
  - name: qianma
    interval: 15s
    rules:
      - alert: QianmaHeartbeat
        expr: >-
          vector(1) and on () up{job="qianma"}
        for: 0s
        labels: {severity: none}
        annotations:
          summary: "monitoring works"
          description: "It fires while Prometheus has processes to watch, so that a watcher outside the province notices when it stops. If the watcher misses it, check the control machine, Prometheus and Alertmanager. See the control machine is lost (`docs/incidents/control-machine-lost.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaHeartbeat'
      - alert: QianmaDrill
        expr: >-
          max(qianma_drill_under_way) == 1
        for: 0s
        labels: {severity: none}
        annotations:
          summary: "a drill is under way"
          description: "Alerts about lost processes and links are silenced. Alerts about codes are not. If people suffer, run `qianma drill abort`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDrill'
      - alert: QianmaUpgrade
        expr: >-
          max(qianma_maintenance_end_timestamp_seconds{host=""}) > time()
        for: 0s
        labels: {severity: none}
        annotations:
          summary: "an upgrade is under way"
          description: "Alerts about restarting processes are silenced until `qianma upgrade` ends, for four hours at most. Wait for the command to end."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaUpgrade'
      - alert: QianmaDrain
        expr: >-
          max by (carrier, host) (qianma_maintenance_end_timestamp_seconds{host!=""}) > time()
        for: 0s
        labels: {severity: none}
        annotations:
          summary: "{{ $labels.host }} is drained"
          description: "Alerts about that host are silenced for four hours. Running `qianma drain` again renews the silence. When the work is done, run `qianma drain --undo HOST`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDrain'
      - alert: QianmaNoCodes
        expr: >-
          max(up{job="qianma", subsystem=~"display|codeserver"}) == 0 unless on () (up{subsystem=~"display|codeserver"} and (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m]))) or max(qianma_probe_code_success and time() - qianma_probe_timestamp_seconds < 180) == 0 and max(up{job="qianma", subsystem="middlestore"}) == 1 unless on () last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m])
        for: 1m15s
        labels: {severity: critical}
        annotations:
          summary: "no code is served at any carrier"
          description: "Every display and code server is down, or the probe gets no code at any public address. Phones show their saved codes until those expire. Run `qianma status`, then follow a carrier is down (`docs/incidents/carrier-down.md`). If status is healthy, the fault is in the proxies, their certificates or DNS."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaNoCodes'
      - alert: QianmaDiskFull
        expr: >-
          min by (carrier, host) ((min_over_time(qianma_disk_free_bytes[45s]) or last_over_time(qianma_disk_free_bytes[30m])) / last_over_time(qianma_disk_size_bytes[30m])) < 0.01
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ or $labels.host $labels.carrier }} is full"
          description: "Less than 1% is free, and processes stop. Nothing acknowledged is lost. Free space as in disk full (`docs/incidents/disk-full.md`). The processes then return by themselves."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDiskFull'
      - record: qianma:condition
        labels: {alertname: QianmaCarrierDown}
        expr: >-
          max by (carrier) (up{job="qianma"}) == 0
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaCarrierDown}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaCarrierDown"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaCarrierDown"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaCarrierDown"} > time() - 80 and last_over_time(qianma:condition{alertname="QianmaCarrierDown"}[5s])
      - alert: QianmaCarrierDown
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaCarrierDown"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaCarrierDown"}
        for: 45s
        labels: {severity: critical}
        annotations:
          summary: "carrier {{ $labels.carrier }} is down or unreachable: none of its processes answers"
          description: "The other carrier serves everybody, without a spare. Run `qianma probe`, and follow a carrier is down (`docs/incidents/carrier-down.md`). Clients fail over by themselves. If its proxy is down too, take its address out of DNS."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaCarrierDown'
      - record: qianma:condition
        labels: {alertname: QianmaMiddleStoresDown}
        expr: >-
          max by (subsystem) (up{job="qianma", subsystem="middlestore"}) == 0 and on () up{job="qianma"} == 1 unless on (subsystem) (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m]))
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaMiddleStoresDown}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaMiddleStoresDown"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaMiddleStoresDown"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaDrill"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaMiddleStoresDown"} > time() - 80 and last_over_time(qianma:condition{alertname="QianmaMiddleStoresDown"}[5s])
      - alert: QianmaMiddleStoresDown
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaMiddleStoresDown"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaMiddleStoresDown"}
        for: 45s
        labels: {severity: critical}
        annotations:
          summary: "every middle store is down: green codes turn yellow"
          description: "Green codes turn yellow, \"Data missing\", unless a display has a last-known copy of the person. New results reach no code. Run `qianma start --subsystem middlestore`. If they exit again, `qianma logs --subsystem middlestore` says why."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaMiddleStoresDown'
      - record: qianma:condition
        labels: {alertname: QianmaSubsystemDown}
        expr: >-
          max by (subsystem) (up{job="qianma", subsystem=~"nucleic|vaccine|display|places"}) == 0 and on () up{job="qianma"} == 1 unless on (subsystem) (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m]))
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaSubsystemDown}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaSubsystemDown"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaSubsystemDown"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaDrill"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaSubsystemDown"} > time() - 80 and last_over_time(qianma:condition{alertname="QianmaSubsystemDown"}[5s])
      - alert: QianmaSubsystemDown
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaSubsystemDown"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaSubsystemDown"}
        for: 45s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subsystem }} is down at every carrier"
          description: "No carrier can stand in.{{ if eq $labels.subsystem \"display\" }} Without display, offices cannot work.{{ end }}{{ if eq $labels.subsystem \"nucleic\" }} Without nucleic, swabs and results wait.{{ end }}{{ if eq $labels.subsystem \"places\" }} Without places, trip cards and visits fail on phones.{{ end }}{{ if eq $labels.subsystem \"vaccine\" }} Without vaccine, doses wait.{{ end }} Run `qianma start --subsystem {{ $labels.subsystem }}`. If its processes exit again, `qianma logs --subsystem {{ $labels.subsystem }}` says why."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaSubsystemDown'
      - record: qianma:condition
        labels: {alertname: QianmaNoLeader}
        expr: >-
          max by (carrier, subsystem, shard) (qianma_replica_has_leader or 0 * qianma_replica_voters_wanted and on () up{job="qianma"} unless on (carrier, subsystem) (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m]))) == 0 or max by (carrier, subsystem) (up{job="qianma", subsystem=~"nucleic|vaccine|display|places"}) == 0 unless 2 * count by (carrier, subsystem) ((scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m]))) > count by (carrier, subsystem) (up{job="qianma"})
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaNoLeader}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaNoLeader"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaNoLeader"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown|QianmaDiskFull"}[5s])
          unless on (subsystem) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaSubsystemDown"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaNoLeader"} > time() - 65 and last_over_time(qianma:condition{alertname="QianmaNoLeader"}[5s])
      - alert: QianmaNoLeader
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaNoLeader"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaNoLeader"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "quorum lost: no leader of {{ $labels.subsystem }} at {{ $labels.carrier }}"
          description: "A shard has no leader, or none of its replicas answers. Uploads fail over to the other carrier, and codes are served. Follow quorum lost (`docs/incidents/quorum-lost.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaNoLeader'
      - record: qianma:condition
        labels: {alertname: QianmaHostDown}
        expr: >-
          max by (carrier, host) (up{job="qianma", host!=""}) == 0 unless on (carrier, host) (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m]))
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaHostDown}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaHostDown"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaHostDown"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill|QianmaUpgrade"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown"}[5s])
          unless on (carrier, host) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull"}[5s])
          unless on (host) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrain"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaHostDown"} > time() - 65 and last_over_time(qianma:condition{alertname="QianmaHostDown"}[5s])
      - alert: QianmaHostDown
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaHostDown"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaHostDown"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "no process answers on {{ $labels.host }}"
          description: "The other hosts of its carrier keep serving. One more loss may stop that carrier's writes. Restore the machine or its network; its processes start by themselves. If it was drained, run `qianma drain --undo HOST`. If it is lost, replace it (`docs/operate/deploy.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaHostDown'
      - record: qianma:condition
        labels: {alertname: QianmaOverloaded}
        expr: >-
          ((sum by (carrier) (rate(qianma_http_shed_total{class!="optional"}[45s])) > 0.03) / sum by (carrier) (rate(qianma_http_requests_total[45s])) > 0.0144 or max by (carrier) (qianma_probe_refused_ratio > 0.1 and time() - qianma_probe_timestamp_seconds < 180) or max by (carrier) (last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m])) and on (carrier) (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m])) and on (carrier) up{job="qianma"} == 1 and on () (sum(rate(qianma_http_shed_total{class!="optional"}[45s])) > 0.03) / sum(rate(qianma_http_requests_total[45s])) > 0.0144)
          and ((sum by (carrier) (rate(qianma_http_shed_total{class!="optional"}[5m])) > 0.03) / sum by (carrier) (rate(qianma_http_requests_total[5m])) > 0.0144 or max by (carrier) (qianma_probe_refused_ratio > 0.1 and time() - qianma_probe_timestamp_seconds < 180) or max by (carrier) (last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m])) and on (carrier) (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m])) and on (carrier) up{job="qianma"} == 1 and on () (sum(rate(qianma_http_shed_total{class!="optional"}[5m])) > 0.03) / sum(rate(qianma_http_requests_total[5m])) > 0.0144)
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaOverloaded}
        expr: >-
          timestamp((last_over_time(qianma:condition{alertname="QianmaOverloaded"}[5s]) or last_over_time(qianma:condition{alertname="QianmaOverloaded"}[2m]) and on (carrier) ALERTS{alertname="QianmaOverloaded", alertstate="firing"} and on (carrier) min_over_time(up{job="qianma"}[25s]) == 0) unless ((last_over_time(qianma:condition{alertname="QianmaOverloaded"}[5s]) or last_over_time(qianma:condition{alertname="QianmaOverloaded"}[2m]) and on (carrier) ALERTS{alertname="QianmaOverloaded", alertstate="firing"} and on (carrier) min_over_time(up{job="qianma"}[25s]) == 0)
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaNoLeader"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaOverloaded"} > time() - 50 and (last_over_time(qianma:condition{alertname="QianmaOverloaded"}[5s]) or last_over_time(qianma:condition{alertname="QianmaOverloaded"}[2m]) and on (carrier) ALERTS{alertname="QianmaOverloaded", alertstate="firing"} and on (carrier) min_over_time(up{job="qianma"}[25s]) == 0)
      - alert: QianmaOverloaded
        expr: >-
          (last_over_time(qianma:condition{alertname="QianmaOverloaded"}[5s]) or last_over_time(qianma:condition{alertname="QianmaOverloaded"}[2m]) and on (carrier) ALERTS{alertname="QianmaOverloaded", alertstate="firing"} and on (carrier) min_over_time(up{job="qianma"}[25s]) == 0) unless qianma:explained:timestamp_seconds{alertname="QianmaOverloaded"}
        for: 1m15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.carrier }} is overloaded ({{ $value | humanizePercentage }} of requests are refused)"
          description: "The processes refuse over 1.44% of requests, or the proxy refuses a tenth of the probe's. Phones show their saved codes, and uploads are repeated. Follow overload (`docs/incidents/overload.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaOverloaded'
      - record: qianma:condition
        labels: {alertname: QianmaPartition}
        expr: >-
          max by (carrier) (min by (carrier, origin) (qianma_feed_other_carrier_age_seconds{origin=~"[^/]+/(nucleic|display)/.*"}
            unless on (process) min_over_time(up{job="qianma"}[45s]) == 0)) > 20
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaPartition}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaPartition"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaPartition"}[5s])
          unless on () last_over_time(ALERTS{alertname=~"QianmaOverloaded"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown|QianmaDiskFull|QianmaDrill|QianmaNoLeader|QianmaSubsystemDown"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaPartition"} > time() - 65 and last_over_time(qianma:condition{alertname="QianmaPartition"}[5s])
      - alert: QianmaPartition
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaPartition"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaPartition"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "partition: results or restrictions of the other carrier do not reach {{ $labels.carrier }}"
          description: "Both carriers run, but one's copy of the other's results or restrictions is over 20 seconds old. Somebody who tested positive there may still be green here. Follow partition (`docs/incidents/partition.md`): check the link, and restart nothing. The alert lasts until the backlog has drained."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaPartition'
      - record: qianma:condition
        labels: {alertname: QianmaOldCodes}
        expr: >-
          ((sum by (carrier) (rate(qianma_display_answers_total{source=~"last_known|none"}[45s])) > 0.03) / sum by (carrier) (rate(qianma_display_answers_total[45s])) > 0.0144)
          and ((sum by (carrier) (rate(qianma_display_answers_total{source=~"last_known|none"}[5m])) > 0.03) / sum by (carrier) (rate(qianma_display_answers_total[5m])) > 0.0144)
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaOldCodes}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaOldCodes"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaOldCodes"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaMiddleStoresDown"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaOverloaded"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaOldCodes"} > time() - 50 and last_over_time(qianma:condition{alertname="QianmaOldCodes"}[5s])
      - alert: QianmaOldCodes
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaOldCodes"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaOldCodes"}
        for: 1m15s
        labels: {severity: critical}
        annotations:
          summary: "codes at {{ $labels.carrier }} use old data or none ({{ $value | humanizePercentage }})"
          description: "Middle stores run, but do not answer the displays. Over 1.44% of codes are shown with their age, or are yellow for missing data. `qianma status` says whether the middle stores are still catching up, or lack facts. If they are ready, check the network between them and the displays."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaOldCodes'
      - record: qianma:condition
        labels: {alertname: QianmaCodesFail}
        expr: >-
          ((sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)", status=~"5..|429"}[45s])
            unless rate(qianma_http_requests_total{subsystem="codeserver", status="503"}[45s])) > 0.03)
          / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)"}[45s])) > 0.0144 or 1 - sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le=~"1|1[.]0"}[45s])) / (sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le="+Inf"}[45s])) > 0.2) > 0.144)
          and ((sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)", status=~"5..|429"}[5m])
            unless rate(qianma_http_requests_total{subsystem="codeserver", status="503"}[5m])) > 0.03)
          / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)"}[5m])) > 0.0144 or 1 - sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le=~"1|1[.]0"}[5m])) / (sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le="+Inf"}[5m])) > 0.2) > 0.144)
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaCodesFail}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaCodesFail"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaCodesFail"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaMiddleStoresDown|QianmaNoCodes"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaOldCodes|QianmaOverloaded"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaCodesFail"} > time() - 50 and last_over_time(qianma:condition{alertname="QianmaCodesFail"}[5s])
      - alert: QianmaCodesFail
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaCodesFail"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaCodesFail"}
        for: 1m15s
        labels: {severity: critical}
        annotations:
          summary: "codes at {{ $labels.carrier }} fail or are slow ({{ $value | humanizePercentage }})"
          description: "Over 1.44% of requests for codes at one carrier get 429 or 5xx, or over 14.4% take more than a second. The objectives allow 0.1% and 1%. Run `qianma status`. Start the processes that are down. If all are ready, follow overload (`docs/incidents/overload.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaCodesFail'
      - record: qianma:condition
        labels: {alertname: QianmaUploadsFail}
        expr: >-
          ((sum by (carrier) (rate(qianma_http_requests_total{pattern=~"POST /v1/(registrations|results|doses)(/batch)?", status=~"5..|429"}[45s])) > 0.03) / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"POST /v1/(registrations|results|doses)(/batch)?"}[45s])) > 0.0144)
          and ((sum by (carrier) (rate(qianma_http_requests_total{pattern=~"POST /v1/(registrations|results|doses)(/batch)?", status=~"5..|429"}[5m])) > 0.03) / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"POST /v1/(registrations|results|doses)(/batch)?"}[5m])) > 0.0144)
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaUploadsFail}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaUploadsFail"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaUploadsFail"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill|QianmaOverloaded"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaNoLeader"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaUploadsFail"} > time() - 50 and last_over_time(qianma:condition{alertname="QianmaUploadsFail"}[5s])
      - alert: QianmaUploadsFail
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaUploadsFail"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaUploadsFail"}
        for: 1m15s
        labels: {severity: critical}
        annotations:
          summary: "uploads at {{ $labels.carrier }} fail ({{ $value | humanizePercentage }})"
          description: "Over 1.44% of swabs, results and doses at one carrier get 429 or 5xx. Senders keep them, and try again at both carriers. Run `qianma status`, and read `qianma logs --subsystem nucleic --level warn`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaUploadsFail'
      - record: qianma:condition
        labels: {alertname: QianmaProbeFails}
        expr: >-
          max by (carrier) (qianma_probe_code_success == 0 and time() - qianma_probe_timestamp_seconds < 180)
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaProbeFails}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaProbeFails"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaProbeFails"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaDrill|QianmaMiddleStoresDown|QianmaNoCodes"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown|QianmaCodesFail|QianmaOldCodes|QianmaOverloaded"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaProbeFails"} > time() - 50 and last_over_time(qianma:condition{alertname="QianmaProbeFails"}[5s])
      - alert: QianmaProbeFails
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaProbeFails"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaProbeFails"}
        for: 1m15s
        labels: {severity: critical}
        annotations:
          summary: "the probe gets no code through the public address of {{ $labels.carrier }}"
          description: "The probe got no code at one carrier. Phones have to fail over to the other. Follow the probe fails (`docs/incidents/probe-failed.md`). If `qianma probe --direct` passes, the fault is in the carrier's proxy, its certificate or DNS."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaProbeFails'
      - record: qianma:condition
        labels: {alertname: QianmaResultsLate}
        expr: >-
          max by (carrier) ((qianma_probe_success == 0 or qianma_probe_delivery_seconds > 10) and qianma_probe_code_success == 1 and time() - qianma_probe_timestamp_seconds < 180)
      - record: qianma:explained:timestamp_seconds
        labels: {alertname: QianmaResultsLate}
        expr: >-
          timestamp(last_over_time(qianma:condition{alertname="QianmaResultsLate"}[5s]) unless (last_over_time(qianma:condition{alertname="QianmaResultsLate"}[5s])
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaDrill|QianmaMiddleStoresDown|QianmaOverloaded|QianmaSubsystemDown"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaNoLeader|QianmaUploadsFail"}[5s])))
          or qianma:explained:timestamp_seconds{alertname="QianmaResultsLate"} > time() - 50 and last_over_time(qianma:condition{alertname="QianmaResultsLate"}[5s])
      - alert: QianmaResultsLate
        expr: >-
          last_over_time(qianma:condition{alertname="QianmaResultsLate"}[5s]) unless qianma:explained:timestamp_seconds{alertname="QianmaResultsLate"}
        for: 1m15s
        labels: {severity: critical}
        annotations:
          summary: "results at {{ $labels.carrier }} take over 10 s to reach the code"
          description: "The probe could not upload, or waited over 10 seconds for its result to reach the code. Run `qianma probe`, which names the failing step. For `delivery`, trace the tube (`docs/incidents/missing-result.md`) that it prints."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaResultsLate'
      - alert: QianmaDiskLow
        expr: >-
          (min by (carrier, host) (qianma_disk_free_bytes / qianma_disk_size_bytes) < 0.1)
          unless on (carrier, host) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull"}[5s])
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ or $labels.host $labels.carrier }} is {{ $value | humanizePercentage }} free"
          description: "Less than 10% of a disk is free, counted as `df` does, without reserved blocks. A process stops when its disk is full. Follow disk full (`docs/incidents/disk-full.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDiskLow'
      - alert: QianmaProxyCertificate
        expr: >-
          (max_over_time(qianma_probe_certificate_expiry_timestamp_seconds[1h]) - time()) / 86400 < 7
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the certificate of the proxy of {{ $labels.carrier }} expires soon ({{ $value | humanize }} days are left)"
          description: "The certificate at a carrier's public address expires within 7 days. Then no phone or booth can connect, usually at both carriers at once. replace the proxies' certificate (`docs/operate/access.md`), and run `qianma probe`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaProxyCertificate'
      - alert: QianmaLostMajority
        expr: >-
          max by (carrier, subsystem, shard) (qianma_replica_lost_majority) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "most replicas of {{ $labels.subsystem }} shard {{ $labels.shard }} at {{ $labels.carrier }} came back without their disks"
          description: "Most replicas of a shard came back with empty disks. The group cannot elect a leader by itself. Preview the repair with `qianma recover --dry-run`, then run `qianma recover`. See quorum lost (`docs/incidents/quorum-lost.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaLostMajority'
      - alert: QianmaDiverged
        expr: >-
          max by (process, origin) (qianma_feed_diverged) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} holds other facts of {{ $labels.origin }} than its peers"
          description: "Two stores hold different facts under the same event id. Neither is overwritten. `qianma verify` names the replicas that differ. See an old copy of the disks (`docs/incidents/recovery.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDiverged'
      - alert: QianmaProcessDown
        expr: >-
          (up{job="qianma"} == 0 unless (scrape_duration_seconds{job="qianma"} > 5 and on (carrier) last_over_time(qianma:condition{alertname="QianmaOverloaded"}[1m])))
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill|QianmaUpgrade"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown"}[5s])
          unless on (carrier, host) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaHostDown"}[5s])
          unless on (carrier, subsystem) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaNoLeader"}[5s])
          unless on (host) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrain"}[5s])
          unless on (subsystem) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaMiddleStoresDown|QianmaSubsystemDown"}[5s])
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} does not answer"
          description: "People notice nothing while its group has a majority. `qianma status` and `qianma logs PROCESS` say why it went down. Fix that, and run `qianma start PROCESS`, or `qianma release PROCESS` if it is held. If the machine is lost, replace it (`docs/operate/deploy.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaProcessDown'
      - alert: QianmaVoteMissing
        expr: >-
          max by (carrier, subsystem, shard) (qianma_replica_voters) < min by (carrier, subsystem, shard) (qianma_replica_voters_wanted)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subsystem }} shard {{ $labels.shard }} at {{ $labels.carrier }} has {{ $value }} votes, fewer than it should"
          description: "A shard has fewer voting replicas than `qianma_replica_voters_wanted`, so it survives fewer losses than it should. Run `qianma apply` or `qianma member add NAME` to make the missing replica a voter. A replica that is being resynchronised becomes a voter automatically."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaVoteMissing'
      - alert: QianmaHostBusy
        expr: >-
          (min by (carrier, host) (rate(qianma_host_cpu_idle_seconds_total[2m]) / rate(qianma_host_cpu_seconds_total[2m])) < 0.05)
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaOverloaded"}[5s])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.host $labels.carrier }} has no idle CPU"
          description: "Requests queue, and syncs and elections take longer although disks and networks are sound. Look for other programs on the host with `top`, then follow overload (`docs/incidents/overload.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaHostBusy'
      - alert: QianmaShedding
        expr: >-
          (sum by (carrier) (rate(qianma_http_shed_total[1m])) > 0)
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaOverloaded"}[5s])
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.carrier }} refuses {{ $value | humanize }} requests a second"
          description: "For 15 minutes, processes have refused their least important requests. Follow overload (`docs/incidents/overload.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaShedding'
      - alert: QianmaErrorBudget
        expr: >-
          ((sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)", status=~"5..|429"}[30m])
            unless rate(qianma_http_requests_total{subsystem="codeserver", status="503"}[30m]))
          / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)"}[30m])) > 0.006 or 1 - sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le=~"1|1[.]0"}[30m])) / (sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le="+Inf"}[30m])) > 0.2) > 0.06)
          and (sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)", status=~"5..|429"}[6h])
            unless rate(qianma_http_requests_total{subsystem="codeserver", status="503"}[6h]))
          / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)"}[6h])) > 0.006 or 1 - sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le=~"1|1[.]0"}[6h])) / (sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le="+Inf"}[6h])) > 0.2) > 0.06))
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCodesFail|QianmaDiskFull|QianmaOverloaded"}[5s])
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "codes at {{ $labels.carrier }} use their error budget six times too fast"
          description: "For six hours, over 0.6% of codes have failed, or over 6% have taken more than a second. Find the hours on the dashboard, and follow overload (`docs/incidents/overload.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaErrorBudget'
      - alert: QianmaElections
        expr: >-
          (changes(qianma_replica_term[15m]) > 4)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill|QianmaUpgrade"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaHostBusy|QianmaOverloaded"}[5s])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} sees a new leader every few minutes"
          description: "The leader changes every few minutes, and writes pause at each election. List the elections with `qianma logs --grep leader --since 30m`. Look for a slow disk (`qianma doctor`), a host short of CPU, or packet loss between hosts."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaElections'
      - alert: QianmaSyncSlow
        expr: >-
          (1 - max by (carrier, host, process) (rate(qianma_replica_sync_seconds_bucket{le=~"0[.]4.*|0[.]5"}[5m])) / max by (carrier, host, process) (rate(qianma_replica_sync_seconds_bucket{le="+Inf"}[5m])) > 0.01)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaOverloaded"}[5s])
          unless on (carrier, host) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaHostBusy"}[5s])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes of {{ $labels.process }} take over half a second to reach the disk"
          description: "One in a hundred writes waits half a second for the disk. Measure the disk with `qianma doctor`. Look for what else uses the disk; replace a failing disk."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaSyncSlow'
      - alert: QianmaDiskFills
        expr: >-
          (min by (carrier, host) (qianma_disk_free_bytes / (0 - deriv(qianma_disk_free_bytes[6h])) / 86400 > 0) < 4)
          unless on (carrier, host) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaDiskLow"}[5s])
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ or $labels.host $labels.carrier }} will be full within four days"
          description: "At the rate of the last six hours, the disk will be full within four days. If a bulk upload is running, check again when it ends. Otherwise follow disk full (`docs/incidents/disk-full.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDiskFills'
      - alert: QianmaEndsSoon
        expr: >-
          (qianma_ends_timestamp_seconds{what!="https.pem"} - time()) / 86400 < 60 or (qianma_ends_timestamp_seconds - time()) / 86400 < 14 or (qianma_probe_certificate_expiry_timestamp_seconds - time()) / 86400 < 14
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the {{ or $labels.what \"proxy certificate\" }} of {{ or $labels.process $labels.carrier }} ends in {{ $value | humanize }} days"
          description: "A certificate or key should have been renewed a month ago, or `secrets/https.pem` or a proxy's certificate has less than 14 days left. `qianma renew` says what prevents the renewal. With several hosts, `qianma apply` then copies the renewed files to the hosts. You replace `secrets/https.pem` yourself. See certificates (`docs/operate/access.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaEndsSoon'
      - alert: QianmaGrantsEnd
        expr: >-
          max(qianma_access_grants_ending) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} grants end within 30 days"
          description: "Booths, labs or staff lose their access within 30 days. Grants that were given on one day end together. `qianma access list --state enrolled` and the office's page show when each grant ends. Give each principal a new grant with `qianma access grant`, and have its device enrol again. Revoke the grants that nobody needs."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaGrantsEnd'
      - alert: QianmaFactsAside
        expr: >-
          qianma_replica_aside_facts > 0 or qianma_middlestore_aside_facts > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} does not understand {{ $value }} facts"
          description: "The process has received facts from a newer build. It stores them, but cannot apply them. Finish the upgrade: the process tries them again when it starts with the new build. See upgrades (`docs/operate/upgrade.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaFactsAside'
      - alert: QianmaBehind
        expr: >-
          (qianma_feed_age_seconds > 300)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown|QianmaDiskFull|QianmaDrill|QianmaNoLeader|QianmaOverloaded|QianmaPartition|QianmaSubsystemDown"}[5s])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "what {{ $labels.process }} knows of {{ $labels.origin }} is {{ $value | humanizeDuration }} old"
          description: "A process has received nothing from one carrier or subsystem for five minutes. Codes show the age of their data. The label `origin` begins with that carrier and subsystem. Start any of their processes that are down. If all run, follow partition (`docs/incidents/partition.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaBehind'
      - alert: QianmaClockOff
        expr: >-
          (abs(qianma_clock_off_seconds) > 0)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill"}[5s])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.process }} is {{ $value }} s off"
          description: "The machine's clock is wrong. The process uses the time of its peers. Correct the clock: `timedatectl set-ntp true`, or the time service of the site."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaClockOff'
      - alert: QianmaRetentionStalled
        expr: >-
          qianma_retention_lag_seconds > 172800
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} does not delete what has expired or is erased"
          description: "Expired records have not been deleted for two days, or for six hours before the first sweep. Either a carrier has not confirmed the date, or sweeps do not finish. The day on an erasure's receipt may be missed. `qianma retention show` names a carrier that is unreachable or paused. After a pause, check the clocks and publish the policy again. Otherwise the log of the shard's leader says why it does not sweep."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaRetentionStalled'
      - alert: QianmaBookingsStalled
        expr: >-
          (qianma_bookings_stalled > 0)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown|QianmaDiskFull|QianmaNoLeader|QianmaOverloaded|QianmaPartition|QianmaSubsystemDown"}[5s])
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} cannot sell or confirm bookings"
          description: "Bookings have been stuck for 15 minutes: they stay provisional, a recovering carrier accepts none, or their expiry cannot start. Testing is not affected. Restore the inter-carrier link, the other carrier's nucleic, or this carrier's display. The process logs the reason as `appointments wait`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaBookingsStalled'
      - alert: QianmaDiseasesStalled
        expr: >-
          (qianma_diseases_stalled > 0)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaSubsystemDown"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaNoLeader"}[5s])
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} does not learn of published tests and outbreaks"
          description: "For 15 minutes a shard of nucleic has not heard from its display which tests and outbreaks are published. Uploads use the last known state, so the findings of a new outbreak may be counted but not stored. Bring back this carrier's display; the process logs the reason. Then have booths and labs resend the rows that got the code `counted`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDiseasesStalled'
      - alert: QianmaEtcdFull
        expr: >-
          max by (carrier, alarm) (qianma_backbone_etcd_alarm or qianma_registry_etcd_alarm) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "etcd of {{ $labels.carrier }} has the alarm {{ $labels.alarm }}"
          description: "etcd is full, and refuses writes. Processes read each other's addresses from files instead, so uploads and codes are not affected. An embedded etcd makes room by itself. If the alarm stays, stop the backbone, delete its directory and start it. An external etcd needs `etcdctl compact`, `defrag` and `alarm disarm`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaEtcdFull'
      - alert: QianmaBulkReading
        expr: >-
          max by (carrier) (qianma_access_unusual_readers) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} grants have looked up unusually many people, or issued unusually many sign-in codes"
          description: "A grant has looked up unusually many people, or issued unusually many sign-in codes, in this hour or the last. The office's page and `GET /v1/reports/unusual` name the grant. Ask the office above it why. If the work does not explain the numbers, run `qianma access revoke NAME`, and have an auditor search the audit log (`docs/operate/personal-data.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaBulkReading'
      - alert: QianmaRowsRejected
        expr: >-
          sum by (kind) (increase(qianma_batches_rejected_total[15m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "every row of a batch of {{ $labels.kind }} was rejected"
          description: "A batch of ten or more rows had no row accepted. Those people get no result, although the request succeeded. `qianma senders` names the sender and the code. Have the sender correct the rows, and send them again. The alert ends 15 minutes after the last rejected batch."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaRowsRejected'
      - alert: QianmaExchangeFails
        expr: >-
          qianma_exchange_failing > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the peer {{ $labels.peer }} takes no messages from {{ $labels.process }}"
          description: "No address of a peer takes this carrier's messages. Questions and statements wait, and travellers' codes use the data received earlier. The process's log has the peer's answer. For `unknown_key`, have the peer trust our newest card. For `wrong_receiver` or a bad certificate, trust theirs. In a long outage, exchange files (`docs/features/exchange.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaExchangeFails'
      - alert: QianmaExchangeRefused
        expr: >-
          sum by (carrier, process) (increase(qianma_exchange_refused_total[15m]) or increase(qianma_exchange_ignored_total[15m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} has refused a message or a file of the exchange, or ignored a measure"
          description: "A message from another province was refused, or a restriction in it was ignored. The labels of `qianma_exchange_refused_total` and `qianma_exchange_ignored_total` say why. Call the peer, and compare cards and clocks. Anybody who reaches a display can cause `malformed`, `unknown_key` and `bad_signature`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaExchangeRefused'
      - alert: QianmaDayKeyOverdue
        expr: >-
          max(qianma_places_keys_overdue) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the key of a day is held past its date"
          description: "A key for one day's trips and visits should have been destroyed. It is disabled, but still on disk. Either the clocks are ahead, or all of places was down. Check the clocks. If they are right, run `qianma trips keys --today DATE`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaDayKeyOverdue'
      - alert: QianmaPeerSilent
        expr: >-
          max by (province) (qianma_display_peer_silent) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the peer {{ $labels.province }} is silent"
          description: "Another province or the hub has sent nothing for 15 minutes, or for 36 hours if it sends only files. Its earlier records still count; new tests, measures and releases are missing. `qianma exchange status` shows when its last message arrived. Check the link, and call its operators. Until it is back, import its daily files or enter tests (`docs/features/exchange.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaPeerSilent'
      - alert: QianmaGatewayFails
        expr: >-
          max by (carrier) (qianma_display_webhook_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the gateway takes no messages from {{ $labels.carrier }}"
          description: "The webhook's gateway takes no messages. They wait, and are dropped after a day. `qianma logs --grep gateway` has the gateway's answer. Call its operator."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaGatewayFails'
      - alert: QianmaJobFails
        expr: >-
          (max by (carrier, process, name) (qianma_display_job_stuck == 1 or qianma_display_job_failing == 1 or increase(qianma_display_job_failures_total{cause="panic"}[20m]) > 0))
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDiskFull|QianmaMiddleStoresDown|QianmaSubsystemDown"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaNoLeader"}[5s])
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the background job {{ $labels.name }} of {{ $labels.process }} keeps failing, panics or does not end"
          description: "A background job of a display keeps failing, panics, or runs on past its deadline. Codes are shown; its figures, tasks and offline restriction lists grow old. `qianma logs --grep job` has the error, or the stack of a panic, which you should report. A job that does not end keeps a processor busy until `qianma restart` of that process."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaJobFails'
      - alert: QianmaServerErrors
        expr: >-
          (sum by (carrier, process) (rate(qianma_http_requests_total{status=~"5.."}[1m])) / sum by (carrier, process) (rate(qianma_http_requests_total[1m])) > 0.05)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill|QianmaMiddleStoresDown|QianmaSubsystemDown"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCodesFail|QianmaDiskFull|QianmaNoLeader|QianmaOverloaded|QianmaUploadsFail"}[5s])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} fails {{ $value | humanizePercentage }} of its requests"
          description: "More than one request in twenty is answered with 5xx. Clients retry at other processes. `qianma status` shows what the process lacks, and its log has each failure by its request id."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaServerErrors'
      - alert: QianmaPassesRefused
        expr: >-
          sum by (carrier, code) (rate(qianma_access_refused_total{mode="enforce"}[1m])) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.carrier }} refuses {{ $value | humanize }} passes a second as {{ $labels.code }}"
          description: "More than one access token a second is refused. Devices may have lost their grant, or somebody is guessing tokens. The label `code` gives the reason, and `qianma access show` the mode and the issuers. Check the clocks, and whether a key was rotated without `qianma apply`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaPassesRefused'
      - alert: QianmaBreakerOpen
        expr: >-
          (max by (process, peer) (qianma_breaker_state) > 0)
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaCarrierDown|QianmaDiskFull|QianmaDrain|QianmaDrill|QianmaHostDown|QianmaMiddleStoresDown|QianmaNoLeader|QianmaOverloaded|QianmaPartition|QianmaProcessDown|QianmaSubsystemDown"}[5s])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.process }} has stopped calling {{ $labels.peer }}"
          description: "A process has stopped calling a peer and uses its fallback. `qianma status --detail` lists the breakers and their fallbacks. If the peer runs, check the network between the two."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaBreakerOpen'
      - alert: QianmaNATSAway
        expr: >-
          (count by (carrier) (qianma_broker_connected == 0 or qianma_broker_streams_refused == 1))
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrain|QianmaHostDown"}[5s])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} processes of {{ $labels.carrier }} have no NATS"
          description: "Processes do not reach NATS, or it refuses their streams. Facts are pulled, about a second later. Start the backbones, or your own servers (`docs/reference/own-servers.md`). `qianma status` has the reason for a refusal: most often `max_file_store` is too small."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaNATSAway'
      - alert: QianmaEtcdAway
        expr: >-
          (count by (carrier) (qianma_registry_up == 0))
          unless on () last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrill"}[5s])
          unless on (carrier) last_over_time(ALERTS{alertstate="firing", alertname=~"QianmaDrain|QianmaHostDown"}[5s])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} processes of {{ $labels.carrier }} have no etcd"
          description: "Processes do not reach etcd. Addresses come from files, so a host that moves is found only after a restart. Start the backbones, or your own servers (`docs/reference/own-servers.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaEtcdAway'
      - alert: QianmaProbeStale
        expr: >-
          time() - qianma_probe_timestamp_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the last probe of {{ $labels.carrier }} is {{ $value | humanizeDuration }} old"
          description: "The probe has stopped running, so nothing measures the public addresses or the time from result to code. Read `journalctl -u 'qianma-probe@*'` on the control machine, and check the timer (`docs/operate/monitoring.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaProbeStale'
      - alert: QianmaNoTargets
        expr: >-
          absent(up{job="qianma"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus watches no process of the province"
          description: "Prometheus has no target in the job `qianma`, so no other alert can fire, and the heartbeat stops. Check that Prometheus can read `targets.json`, and that the job has this name."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaNoTargets'
      - alert: QianmaScrapesRare
        expr: >-
          max(count_over_time(up{job="qianma"}[5m])) < 15
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus scrapes too seldom for the alerts about codes and uploads"
          description: "The alerts about codes and uploads need several samples in 45 seconds, and cannot fire. Set `scrape_interval: 15s` for the job `qianma`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaScrapesRare'
      - alert: QianmaBackupOld
        expr: >-
          time() - qianma_backup_taken_timestamp_seconds > 3 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the last backup of {{ $labels.province }} is {{ $value | humanizeDuration }} old"
          description: "No backup has succeeded for three hours. `journalctl -u 'qianma-backup@*'` on the control machine says why."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaBackupOld'
      - alert: QianmaBackupUnverified
        expr: >-
          time() - qianma_backup_verified_timestamp_seconds > 50 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the newest backup of {{ $labels.province }} that is known to open is {{ $value | humanizeDuration }} old"
          description: "No backup of the last 50 hours has been verified. Run `qianma backup FOLDER --verify`, which says what is wrong. If a chunk is damaged, remove it and back up again."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaBackupUnverified'
      - alert: QianmaBackupUnknown
        expr: >-
          absent(qianma_backup_taken_timestamp_seconds) or absent(qianma_backup_verified_timestamp_seconds)
        for: 48h
        labels: {severity: warning}
        annotations:
          summary: "nothing tells of a backup that was taken and verified"
          description: "For two days, Prometheus has had no metric about backups, or no metric about their verification. Set up the timers and their metrics (`docs/operate/backup.md`)."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaBackupUnknown'
      - alert: QianmaPositiveOverdue
        expr: >-
          max by (state) (qianma_display_positive_tubes_overdue) > 0
        for: 5m
        labels: {severity: warning, team: office}
        annotations:
          summary: "{{ $value }} positive tubes have been {{ $labels.state }} for over two hours"
          description: "A positive tube has waited over two hours for a call (`awaiting_call`) or for its owner to be found (`stray`). The owner of a stray may still be green. `qianma positives` names the oldest tube and its office. Call that office's duty officer."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaPositiveOverdue'
      - alert: QianmaUnequalLevels
        expr: >-
          max by (carrier) (qianma_display_unequal_groups) > 0
        for: 15m
        labels: {severity: warning, team: office}
        annotations:
          summary: "people of {{ $value }} places are under different levels, and nothing says why"
          description: "People whom one office restricted on one day, for one reason and on the same evidence, have different risk levels. `GET /v1/reports/unequal` names the office, the evidence and one of the people. Either a risk level is wrong, or the evidence has to say why they differ."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaUnequalLevels'
      - alert: QianmaSupplierSilent
        expr: >-
          max by (supplier) (qianma_display_supplier_silent) > 0
        for: 1m
        labels: {severity: warning, team: office}
        annotations:
          summary: "the supplier {{ $labels.supplier }} is overdue"
          description: "A supplier's delivery is overdue. Codes carry a note but keep their colours, so people on the missing list are still green. `qianma suppliers list` names its office, and any list that is not approved. Have such a list approved, or call the supplier. If the supplier had nobody to report, an officer runs `qianma suppliers nothing-new ID`."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaSupplierSilent'
      - alert: QianmaAreaEditionOld
        expr: >-
          max(qianma_display_area_edition_old) > 0
        for: 1m
        labels: {severity: warning, team: office}
        annotations:
          summary: "the national edition of risk areas is over two days old"
          description: "The national list of risk areas is over two days old. Phones say so, and after seven days it lapses. No colour changes. Have an officer of the province send the newest list with `qianma upload areas FILE`, and have it approved."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaAreaEditionOld'
      - alert: QianmaTripSourceSilent
        expr: >-
          max(qianma_places_sources_silent) > 0
        for: 15m
        labels: {severity: warning, team: office}
        annotations:
          summary: "a source of trips has sent nothing for two days"
          description: "A company has sent no trips for two days. Trip cards show the gap. No colour changes. Run `qianma trips sources`, and call the company."
          runbook_url: '{{ $externalLabels.ops_url }}/ops#alerts/QianmaTripSourceSilent'
