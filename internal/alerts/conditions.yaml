# Every condition that Qianma alerts on. Condition in conditions.go explains the fields, and a cause stands before its symptoms.
# After a change, add a case to services/package/watch/alerts_test.yaml, and run
#   go test ./internal/alerts -args -rewrite

# Planned work, and the heartbeat. None of these reaches a person.

- name: QianmaHeartbeat
  severity: none
  when: vector(1) and on () up{job="qianma"}
  checked_by: [prometheus]
  summary: monitoring works
  en:
    title: Monitoring works
    effect: It fires while Prometheus has processes to watch, so that a watcher outside the province notices when it stops.
    advice: If the watcher misses it, check the control machine, Prometheus and Alertmanager. See [the control machine is lost](incidents/control-machine-lost.md).
  zh:
    title: 监控正常
    effect: 此告警始终触发；一旦停止，省外的监视服务就能发现监控已中断。
    advice: 监视服务收不到它时，检查控制机、Prometheus 和 Alertmanager。

- name: QianmaDrill
  severity: none
  when: max(qianma_drill_under_way) == 1
  checked_by: [prometheus]
  summary: a drill is under way
  en:
    title: A drill is under way
    effect: Alerts about lost processes and links are silenced. Alerts about codes are not.
    advice: If people suffer, run `qianma drill abort`.
  zh:
    title: 正在演练
    effect: 进程和线路中断的告警暂停，亮码的告警照常。
    advice: 影响到群众的，运行 `qianma drill abort`。

- name: QianmaUpgrade
  severity: none
  when: max(qianma_maintenance_end_timestamp_seconds{host=""}) > time()
  checked_by: [prometheus]
  summary: an upgrade is under way
  en:
    title: An upgrade is under way
    effect: Alerts about restarting processes are silenced until `qianma upgrade` ends, for four hours at most.
    advice: Wait for the command to end.
  zh:
    title: 正在升级
    effect: 进程重启的告警暂停，直到 `qianma upgrade` 结束，最长四小时。
    advice: 等待命令结束。

- name: QianmaDrain
  severity: none
  when: max by (carrier, host) (qianma_maintenance_end_timestamp_seconds{host!=""}) > time()
  checked_by: [status]
  summary: '{{ $labels.host }} is drained'
  en:
    title: A host is drained
    effect: Alerts about that host are silenced for four hours. Running `qianma drain` again renews the silence.
    advice: When the work is done, run `qianma drain --undo HOST`.
  zh:
    title: 主机正在维护
    effect: 该主机的告警暂停四小时。再次运行 `qianma drain` 可以延长。
    advice: 维护结束后运行 `qianma drain --undo HOST`。

# Pages about causes.

- name: QianmaNoCodes
  severity: critical
  when: >-
    max(up{job="qianma", subsystem=~"display|codeserver"}) == 0 unless on () (up{subsystem=~"display|codeserver"} and $slow)
    or max(qianma_probe_code_success and time() - qianma_probe_timestamp_seconds < 180) == 0 and max(up{job="qianma", subsystem="middlestore"}) == 1
    unless on () $overload
  for: 75s
  checked_by: [status]
  problem: no_codes
  summary: no code is served at any carrier
  en:
    title: No code is served
    effect: Every display and code server is down, or the probe gets no code at any public address. Phones show their saved codes until those expire.
    advice: Run `qianma status`, then follow [a carrier is down](incidents/carrier-down.md). If status is healthy, the fault is in the proxies, their certificates or DNS.
  zh:
    title: 无法亮码
    effect: 亮码进程全部中断，或所有公网地址都取不到码。手机只能显示已保存的码。
    advice: 运行 `qianma status`。状态正常的，检查代理、证书和 DNS。

- name: QianmaDiskFull
  severity: critical
  # A full disk ends the processes that report it, and each frees a little space as it restarts.
  when: >-
    min by (carrier, host) ((min_over_time(qianma_disk_free_bytes[45s]) or last_over_time(qianma_disk_free_bytes[30m]))
    / last_over_time(qianma_disk_size_bytes[30m])) < 0.01
  for: 15s
  checked_by: [process, status]
  problem: disk_full
  summary: the disk of {{ or $labels.host $labels.carrier }} is full
  en:
    title: A disk is full
    effect: Less than 1% is free, and processes stop. Nothing acknowledged is lost.
    advice: Free space as in [disk full](incidents/disk-full.md). The processes then return by themselves.
  zh:
    title: 磁盘已满
    effect: 剩余不足百分之一，进程会停止。已确认的数据不会丢失。
    advice: 清理或扩容，进程随后自行恢复。

- name: QianmaCarrierDown
  severity: critical
  # No overload excuses this: a carrier is most likely to be lost on its worst morning.
  when: max by (carrier) (up{job="qianma"}) == 0
  for: 45s
  caused_by: {QianmaDiskFull: [carrier], QianmaDrill: []}
  checked_by: [status]
  problem: carrier_down
  summary: 'carrier {{ $labels.carrier }} is down or unreachable: none of its processes answers'
  en:
    title: A carrier is down
    effect: The other carrier serves everybody, without a spare.
    advice: Run `qianma probe`, and follow [a carrier is down](incidents/carrier-down.md). Clients fail over by themselves. If its proxy is down too, take its address out of DNS.
  zh:
    title: 一家运营商中断
    effect: 由另一家运营商承担全部服务，已没有备用。
    advice: 在控制机上运行 `qianma status`，分清是机房故障还是线路中断。客户端会自动切换；如果它的代理也已中断，请从 DNS 中摘除其地址。留意另一方是否出现限流。恢复后用 `qianma verify` 核对两地数据。

- name: QianmaMiddleStoresDown
  severity: critical
  when: max by (subsystem) (up{job="qianma", subsystem="middlestore"}) == 0 and on () up{job="qianma"} == 1 unless on (subsystem) $slow
  for: 45s
  caused_by: {QianmaDiskFull: [], QianmaDrill: []}
  checked_by: [status]
  problem: old_data
  summary: 'every middle store is down: green codes turn yellow'
  en:
    title: All middle stores are down
    effect: Green codes turn yellow, "Data missing", unless a display has a last-known copy of the person. New results reach no code.
    advice: Run `qianma start --subsystem middlestore`. If they exit again, `qianma logs --subsystem middlestore` says why.
  zh:
    title: 中间库全部中断
    effect: 没有留存数据的人，绿码会变成黄码（缺少数据）。新的结果到不了码上。
    advice: 运行 `qianma start --subsystem middlestore`。再次退出的，用 `qianma logs --subsystem middlestore` 查看原因。

- name: QianmaSubsystemDown
  severity: critical
  when: max by (subsystem) (up{job="qianma", subsystem=~"nucleic|vaccine|display|places"}) == 0 and on () up{job="qianma"} == 1 unless on (subsystem) $slow
  for: 45s
  caused_by: {QianmaDiskFull: [], QianmaDrill: []}
  checked_by: [status]
  problem: quorum_lost
  summary: '{{ $labels.subsystem }} is down at every carrier'
  en:
    title: A subsystem is down at every carrier
    effect: No carrier can stand in.
    effect_of:
      nucleic: Without nucleic, swabs and results wait.
      vaccine: Without vaccine, doses wait.
      places: Without places, trip cards and visits fail on phones.
      display: Without display, offices cannot work.
    advice: Run `qianma start --subsystem SUBSYSTEM`. If its processes exit again, `qianma logs --subsystem SUBSYSTEM` says why.
  zh:
    title: 一个子系统在两地都已中断
    effect: 两家运营商都无法接替。
    effect_of:
      nucleic: 核酸中断，采样和结果无法上传。
      vaccine: 疫苗中断，接种无法登记。
      places: 行程和场所中断，手机上的行程卡和场所登记不可用。
      display: 亮码中断，疾控无法办公。
    advice: 运行 `qianma start --subsystem SUBSYSTEM`。再次退出的，用 `qianma logs --subsystem SUBSYSTEM` 查看原因。

- name: QianmaNoLeader
  severity: critical
  # voters_wanted names the shards whose holders are all down. A single process, which has no `up`, cannot tell.
  # A group of which nobody answers may have a leader if most of its processes are only slow.
  when: >-
    max by (carrier, subsystem, shard) (qianma_replica_has_leader or 0 * qianma_replica_voters_wanted and on () up{job="qianma"} unless on (carrier, subsystem) $slow) == 0
    or max by (carrier, subsystem) (up{job="qianma", subsystem=~"nucleic|vaccine|display|places"}) == 0
    unless 2 * count by (carrier, subsystem) ($slow) > count by (carrier, subsystem) (up{job="qianma"})
  for: 1m
  caused_by: {QianmaDiskFull: [carrier], QianmaCarrierDown: [carrier], QianmaSubsystemDown: [subsystem], QianmaDrill: []}
  checked_by: [process, status]
  problem: quorum_lost
  summary: 'quorum lost: no leader of {{ $labels.subsystem }} at {{ $labels.carrier }}'
  en:
    title: A group has no leader
    effect: A shard has no leader, or none of its replicas answers. Uploads fail over to the other carrier, and codes are served.
    advice: Follow [quorum lost](incidents/quorum-lost.md).
  zh:
    title: 没有主节点
    effect: 这一组不能写入。上传改走另一运营商，亮码不受影响。
    advice: 启动已停止的副本。若 `qianma status` 显示多数副本丢了磁盘，运行 `qianma recover`。

- name: QianmaHostDown
  severity: critical
  when: max by (carrier, host) (up{job="qianma", host!=""}) == 0 unless on (carrier, host) $slow
  for: 1m
  caused_by: {QianmaDiskFull: [carrier, host], QianmaCarrierDown: [carrier], QianmaDrain: [host], QianmaDrill: [], QianmaUpgrade: []}
  checked_by: [status]
  problem: host_down
  summary: no process answers on {{ $labels.host }}
  en:
    title: A host is down
    effect: The other hosts of its carrier keep serving. One more loss may stop that carrier's writes.
    advice: Restore the machine or its network; its processes start by themselves. If it was drained, run `qianma drain --undo HOST`. If it is lost, [replace it](operate/deploy.md#changing-the-province).
  zh:
    title: 一台主机中断
    effect: 同一运营商的其他主机继续服务。再停一台，可能就不能写入。
    advice: 恢复机器或网络，进程会自行启动。维护中的，运行 `qianma drain --undo HOST`。机器已损坏的，改 `province.yaml` 里的 `address` 后运行 `qianma apply`。

- name: QianmaOverloaded
  severity: critical
  # Processes that time out report no refusals. So an overloaded carrier at which some processes time out, and
  # others answer, stays overloaded while the province as a whole refuses requests.
  when: >-
    (sum by (carrier) (rate(qianma_http_shed_total{class!="optional"}[$window])) > 0.03)
    / sum by (carrier) (rate(qianma_http_requests_total[$window])) > 0.0144
    or max by (carrier) (qianma_probe_refused_ratio > 0.1 and time() - qianma_probe_timestamp_seconds < 180)
    or max by (carrier) ($overload) and on (carrier) $slow and on (carrier) up{job="qianma"} == 1
    and on () (sum(rate(qianma_http_shed_total{class!="optional"}[$window])) > 0.03) / sum(rate(qianma_http_requests_total[$window])) > 0.0144
  for: 75s
  caused_by: {QianmaNoLeader: [carrier]}
  intermittent: true
  problem: overload
  summary: '{{ $labels.carrier }} is overloaded ({{ $value | humanizePercentage }} of requests are refused)'
  en:
    title: Overload
    effect: The processes refuse over 1.44% of requests, or the proxy refuses a tenth of the probe's. Phones show their saved codes, and uploads are repeated.
    advice: Follow [overload](incidents/overload.md).
  zh:
    title: 过载
    effect: 请求超过了进程或代理的能力，一部分被拒绝。手机显示已保存的码，上传会自动重试。
    advice: 用 `qianma status` 查看各主机空闲的处理器。暂停批量任务和压测，或给主机增加处理器。

- name: QianmaPartition
  severity: critical
  # A process that has just returned is still catching up.
  when: >-
    max by (carrier) (min by (carrier, origin) (qianma_feed_other_carrier_age_seconds{origin=~"[^/]+/(nucleic|display)/.*"}
      unless on (process) min_over_time(up{job="qianma"}[45s]) == 0)) > 20
  for: 1m
  caused_by: {QianmaDiskFull: [], QianmaCarrierDown: [], QianmaSubsystemDown: [], QianmaNoLeader: [], QianmaOverloaded: [], QianmaDrill: []}
  backlog: true
  checked_by: [process, status]
  problem: partition
  summary: 'partition: results or restrictions of the other carrier do not reach {{ $labels.carrier }}'
  en:
    title: The other carrier's data does not arrive
    effect: Both carriers run, but one's copy of the other's results or restrictions is over 20 seconds old. Somebody who tested positive there may still be green here.
    advice: 'Follow [partition](incidents/partition.md): check the link, and restart nothing. The alert lasts until the backlog has drained.'
  zh:
    title: 收不到另一运营商的数据
    effect: 在另一运营商录入的阳性结果或管控措施尚未到达，相关人员在本侧可能仍是绿码。
    advice: 运行 `qianma status`。若两侧都在运行，请检查两地之间的线路，不要重启进程。

- name: QianmaFactsMissing
  severity: critical
  when: qianma_facts_missing == 1
  no_rule: true
  checked_by: [status]
  summary: facts of {{ $labels.subsystem }} are missing
  en:
    title: Facts that the province has had are missing
    effect: No process that answers holds them. While those of nucleic or display are missing, nobody is green.
    advice: If a restore is under way, run `qianma restore` again. Otherwise start what is down. If all disks are lost, see [recovery](incidents/recovery.md).
  zh:
    title: 本省有过的数据不见了
    effect: 有回应的进程都没有这些数据。缺少核酸或亮码的数据时，没有人是绿码。
    advice: 正在恢复备份的，再运行一次 `qianma restore`。否则先启动停止的进程；磁盘全部丢失的，见 `docs/incidents/recovery.md`。

# Pages about what people feel. 1.44% is 14.4 times what an objective of 99.9% allows, and 0.03 a second is ten in five minutes.

- name: QianmaOldCodes
  severity: critical
  when: >-
    (sum by (carrier) (rate(qianma_display_answers_total{source=~"last_known|none"}[$window])) > 0.03)
    / sum by (carrier) (rate(qianma_display_answers_total[$window])) > 0.0144
  for: 75s
  caused_by: {QianmaDiskFull: [], QianmaMiddleStoresDown: [], QianmaOverloaded: [carrier], QianmaFactsMissing: []}
  problem: old_data
  summary: codes at {{ $labels.carrier }} use old data or none ({{ $value | humanizePercentage }})
  en:
    title: Codes were shown from old data
    effect: Middle stores run, but do not answer the displays. Over 1.44% of codes are shown with their age, or are yellow for missing data.
    advice: '`qianma status` says whether the middle stores are still catching up, or lack facts. If they are ready, check the network between them and the displays.'
  zh:
    title: 亮码用了旧数据
    effect: 中间库在运行，但没有回应亮码服务。健康码会注明数据时间，或因缺少数据显示黄码。
    advice: 用 `qianma status` 查看中间库是否还在追数据。已经就绪的，检查它与亮码服务之间的网络。

- name: QianmaCodesFail
  severity: critical
  # After a code server's 503 the proxy asks a display, and the request counts there.
  when: >-
    (sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)", status=~"5..|429"}[$window])
      unless rate(qianma_http_requests_total{subsystem="codeserver", status="503"}[$window])) > 0.03)
    / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)"}[$window])) > 0.0144
    or 1 - sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le=~"1|1[.]0"}[$window]))
    / (sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le="+Inf"}[$window])) > 0.2) > 0.144
  for: 75s
  caused_by: {QianmaNoCodes: [], QianmaDiskFull: [carrier], QianmaMiddleStoresDown: [], QianmaOverloaded: [carrier], QianmaOldCodes: [carrier]}
  problem: overload
  summary: codes at {{ $labels.carrier }} fail or are slow ({{ $value | humanizePercentage }})
  en:
    title: Codes fail or are slow
    effect: Over 1.44% of requests for codes at one carrier get 429 or 5xx, or over 14.4% take more than a second. The [objectives](operate/monitoring.md#objectives) allow 0.1% and 1%.
    advice: Run `qianma status`. Start the processes that are down. If all are ready, follow [overload](incidents/overload.md).
  zh:
    title: 亮码失败或缓慢
    effect: 一家运营商超过 1.44% 的亮码请求失败，或超过 14.4% 用时超过一秒。
    advice: 运行 `qianma status`，启动已停止的进程。全部就绪的，按过载处理。

- name: QianmaUploadsFail
  severity: critical
  when: >-
    (sum by (carrier) (rate(qianma_http_requests_total{pattern=~"POST /v1/(registrations|results|doses)(/batch)?", status=~"5..|429"}[$window])) > 0.03)
    / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"POST /v1/(registrations|results|doses)(/batch)?"}[$window])) > 0.0144
  for: 75s
  caused_by: {QianmaDiskFull: [carrier], QianmaNoLeader: [carrier], QianmaOverloaded: [], QianmaDrill: []}
  problem: uploads_fail
  summary: uploads at {{ $labels.carrier }} fail ({{ $value | humanizePercentage }})
  en:
    title: Uploads fail
    effect: Over 1.44% of swabs, results and doses at one carrier get 429 or 5xx. Senders keep them, and try again at both carriers.
    advice: Run `qianma status`, and read `qianma logs --subsystem nucleic --level warn`.
  zh:
    title: 上传失败增多
    effect: 一家运营商超过 1.44% 的采样、结果和接种上传失败。发送方会保留数据，并向两地重试。
    advice: 运行 `qianma status`，并查看 `qianma logs --subsystem nucleic --level warn`。

- name: QianmaProbeFails
  severity: critical
  when: max by (carrier) (qianma_probe_code_success == 0 and time() - qianma_probe_timestamp_seconds < 180)
  for: 75s
  caused_by: {QianmaDiskFull: [], QianmaNoCodes: [], QianmaCarrierDown: [carrier], QianmaMiddleStoresDown: [], QianmaOverloaded: [carrier], QianmaOldCodes: [carrier], QianmaCodesFail: [carrier], QianmaDrill: []}
  checked_by: [status]
  problem: probe_failed
  summary: the probe gets no code through the public address of {{ $labels.carrier }}
  en:
    title: A public address serves no code
    effect: The probe got no code at one carrier. Phones have to fail over to the other.
    advice: Follow [the probe fails](incidents/probe-failed.md). If `qianma probe --direct` passes, the fault is in the carrier's proxy, its certificate or DNS.
  zh:
    title: 一个公网地址无法亮码
    effect: 探测在一家运营商取不到码。手机要改连另一家。
    advice: 运行 `qianma probe --direct`。能通过的，检查该运营商的代理、证书和 DNS；否则运行 `qianma status`。

- name: QianmaResultsLate
  severity: critical
  when: max by (carrier) ((qianma_probe_success == 0 or qianma_probe_delivery_seconds > 10) and qianma_probe_code_success == 1 and time() - qianma_probe_timestamp_seconds < 180)
  for: 75s
  caused_by: {QianmaDiskFull: [], QianmaMiddleStoresDown: [], QianmaSubsystemDown: [], QianmaNoLeader: [carrier], QianmaOverloaded: [], QianmaUploadsFail: [carrier], QianmaDrill: []}
  checked_by: [status]
  problem: probe_failed
  summary: results at {{ $labels.carrier }} take over 10 s to reach the code
  en:
    title: Results are late
    effect: The probe could not upload, or waited over 10 seconds for its result to reach the code.
    advice: Run `qianma probe`, which names the failing step. For `delivery`, [trace the tube](incidents/missing-result.md) that it prints.
  zh:
    title: 结果迟迟不到码
    effect: 探测无法上传，或结果超过十秒才到码。
    advice: 运行 `qianma probe`，它会指出失败的步骤。

# Pages about what is about to run out.

- name: QianmaDiskLow
  severity: critical
  when: min by (carrier, host) (qianma_disk_free_bytes / qianma_disk_size_bytes) < 0.1
  for: 5m
  caused_by: {QianmaDiskFull: [carrier, host]}
  summary: the disk of {{ or $labels.host $labels.carrier }} is {{ $value | humanizePercentage }} free
  en:
    title: Less than a tenth of a disk is free
    effect: Less than 10% of a disk is free, counted as `df` does, without reserved blocks. A process stops when its disk is full.
    advice: Follow [disk full](incidents/disk-full.md).
  zh:
    title: 磁盘剩余不足一成
    effect: 磁盘写满时进程会停止。
    advice: 删除无关的文件，给主机扩容，或换一台磁盘更大的主机。

- name: QianmaProxyCertificate
  severity: critical
  # The last hour counts, so that a failed handshake does not resolve the alert.
  when: (max_over_time(qianma_probe_certificate_expiry_timestamp_seconds[1h]) - time()) / 86400 < 7
  for: 5m
  checked_by: [status]
  problem: proxy_certificate
  summary: the certificate of the proxy of {{ $labels.carrier }} expires soon ({{ $value | humanize }} days are left)
  en:
    title: A proxy's certificate expires
    effect: The certificate at a carrier's public address expires within 7 days. Then no phone or booth can connect, usually at both carriers at once.
    advice: '[replace the proxies'' certificate](operate/access.md#certificates-and-keys), and run `qianma probe`.'
  zh:
    title: 代理的证书即将到期
    effect: 公网地址的证书七天内到期，届时手机和采样点都无法连接。
    advice: 更换代理的证书，再运行 `qianma probe`。

# Tickets.

- name: QianmaLostMajority
  when: max by (carrier, subsystem, shard) (qianma_replica_lost_majority) == 1
  for: 1m
  summary: most replicas of {{ $labels.subsystem }} shard {{ $labels.shard }} at {{ $labels.carrier }} came back without their disks
  en:
    title: Most replicas have lost their disks
    effect: Most replicas of a shard came back with empty disks. The group cannot elect a leader by itself.
    advice: Preview the repair with `qianma recover --dry-run`, then run `qianma recover`. See [quorum lost](incidents/quorum-lost.md).
  zh:
    title: 多数副本丢了磁盘
    effect: 这一组不能自行恢复。
    advice: 先用 `qianma recover --dry-run` 看会做什么，再运行 `qianma recover`。

- name: QianmaDiverged
  when: max by (process, origin) (qianma_feed_diverged) == 1
  for: 1m
  summary: '{{ $labels.process }} holds other facts of {{ $labels.origin }} than its peers'
  en:
    title: Stores hold different facts
    effect: Two stores hold different facts under the same event id. Neither is overwritten.
    advice: '`qianma verify` names the replicas that differ. See [an old copy of the disks](incidents/recovery.md#an-old-copy-of-the-disks).'
  zh:
    title: 数据不一致
    effect: 两个存储在同一位置的记录不同。两份都不会被覆盖。
    advice: '`qianma verify` 会指出谁不一致，然后按 `docs/incidents/recovery.md` 处理。'

- name: QianmaProcessDown
  when: up{job="qianma"} == 0 unless $slow
  for: 2m
  caused_by: {QianmaDiskFull: [carrier, host], QianmaCarrierDown: [carrier], QianmaMiddleStoresDown: [subsystem], QianmaSubsystemDown: [subsystem], QianmaNoLeader: [carrier, subsystem], QianmaHostDown: [carrier, host], QianmaDrain: [host], QianmaDrill: [], QianmaUpgrade: []}
  checked_by: [status]
  summary: '{{ $labels.process }} does not answer'
  en:
    title: A process does not answer
    effect: People notice nothing while its group has a majority.
    advice: '`qianma status` and `qianma logs PROCESS` say why it went down. Fix that, and run `qianma start PROCESS`, or `qianma release PROCESS` if it is held. If the machine is lost, [replace it](operate/deploy.md#changing-the-province).'
  zh:
    title: 进程没有回应
    effect: 只要同组仍有多数进程，群众不受影响。
    advice: 运行 `qianma status` 查看它是否停止及原因，日志在所在主机的 `logs/`。排除原因后运行 `qianma start 进程名`；状态为 `held` 的，运行 `qianma release 进程名`。机器已损坏的，改 `province.yaml` 里的 `address` 后运行 `qianma apply`。

- name: QianmaVoteMissing
  when: max by (carrier, subsystem, shard) (qianma_replica_voters) < min by (carrier, subsystem, shard) (qianma_replica_voters_wanted)
  for: 15m
  summary: '{{ $labels.subsystem }} shard {{ $labels.shard }} at {{ $labels.carrier }} has {{ $value }} votes, fewer than it should'
  en:
    title: A process has no vote
    effect: A shard has fewer voting replicas than `qianma_replica_voters_wanted`, so it survives fewer losses than it should.
    advice: Run `qianma apply` or `qianma member add NAME` to make the missing replica a voter. A replica that is being resynchronised becomes a voter automatically.
  zh:
    title: 有进程没有投票权
    effect: 这一组能承受的故障比应有的少。
    advice: 运行 `qianma apply` 或 `qianma member add NAME`。正在补数据的进程会自行获得投票权。

- name: QianmaHostBusy
  when: min by (carrier, host) (rate(qianma_host_cpu_idle_seconds_total[2m]) / rate(qianma_host_cpu_seconds_total[2m])) < 0.05
  for: 5m
  caused_by: {QianmaOverloaded: [carrier]}
  summary: '{{ or $labels.host $labels.carrier }} has no idle CPU'
  en:
    title: A host has no idle CPU
    effect: Requests queue, and syncs and elections take longer although disks and networks are sound.
    advice: Look for other programs on the host with `top`, then follow [overload](incidents/overload.md).
  zh:
    title: 主机没有空闲的处理器
    effect: 请求排队；即使磁盘和网络正常，写盘和选主也会变慢。
    advice: 用 `top` 查看主机上有没有其他程序，再按过载处理。

- name: QianmaShedding
  when: sum by (carrier) (rate(qianma_http_shed_total[1m])) > 0
  for: 15m
  caused_by: {QianmaOverloaded: [carrier]}
  summary: '{{ $labels.carrier }} refuses {{ $value | humanize }} requests a second'
  en:
    title: Requests are refused
    effect: For 15 minutes, processes have refused their least important requests.
    advice: Follow [overload](incidents/overload.md).
  zh:
    title: 过载限流
    effect: 请求超过了进程的能力或调用方的配额。最不要紧的请求先被拒绝。
    advice: 把请求分散到所有进程。全都在限流的，给主机增加处理器。

- name: QianmaErrorBudget
  when: >-
    sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)", status=~"5..|429"}[$long])
      unless rate(qianma_http_requests_total{subsystem="codeserver", status="503"}[$long]))
    / sum by (carrier) (rate(qianma_http_requests_total{pattern=~"GET /v1/(code|opening)"}[$long])) > 0.006
    or 1 - sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le=~"1|1[.]0"}[$long]))
    / (sum by (carrier) (rate(qianma_http_seconds_bucket{pattern=~"GET /v1/(code|opening)", le="+Inf"}[$long])) > 0.2) > 0.06
  for: 15m
  caused_by: {QianmaDiskFull: [carrier], QianmaOverloaded: [carrier], QianmaCodesFail: [carrier]}
  checked_by: [prometheus]
  summary: codes at {{ $labels.carrier }} use their error budget six times too fast
  en:
    title: Codes miss their objectives
    effect: For six hours, over 0.6% of codes have failed, or over 6% have taken more than a second.
    advice: Find the hours on the dashboard, and follow [overload](incidents/overload.md).
  zh:
    title: 亮码未达服务目标
    effect: 六小时内，超过 0.6% 的亮码失败，或超过 6% 用时超过一秒。
    advice: 在仪表盘上找出时段，按过载处理。

- name: QianmaElections
  when: changes(qianma_replica_term[15m]) > 4
  for: 5m
  caused_by: {QianmaOverloaded: [carrier], QianmaHostBusy: [carrier], QianmaDrill: [], QianmaUpgrade: []}
  summary: '{{ $labels.process }} sees a new leader every few minutes'
  en:
    title: Leaders change again and again
    effect: The leader changes every few minutes, and writes pause at each election.
    advice: List the elections with `qianma logs --grep leader --since 30m`. Look for a slow disk (`qianma doctor`), a host short of CPU, or packet loss between hosts.
  zh:
    title: 主节点频繁更换
    effect: 每换一次，写入就停顿片刻。
    advice: 检查磁盘是否过慢、处理器是否不足、主机之间的线路是否不稳。`qianma doctor` 可以测磁盘。

- name: QianmaSyncSlow
  when: >-
    1 - max by (carrier, host, process) (rate(qianma_replica_sync_seconds_bucket{le=~"0[.]4.*|0[.]5"}[5m]))
    / max by (carrier, host, process) (rate(qianma_replica_sync_seconds_bucket{le="+Inf"}[5m])) > 0.01
  for: 10m
  caused_by: {QianmaOverloaded: [carrier], QianmaHostBusy: [carrier, host], QianmaDrill: []}
  summary: '{{ $value | humanizePercentage }} of the writes of {{ $labels.process }} take over half a second to reach the disk'
  en:
    title: The disk is slow
    effect: One in a hundred writes waits half a second for the disk.
    advice: Measure the disk with `qianma doctor`. Look for what else uses the disk; replace a failing disk.
  zh:
    title: 写盘缓慢
    effect: 超过百分之一的写入要等磁盘半秒以上。
    advice: 用 `qianma doctor` 测磁盘。查看还有什么在用这块盘；有故障的要更换。

- name: QianmaDiskFills
  when: min by (carrier, host) (qianma_disk_free_bytes / (0 - deriv(qianma_disk_free_bytes[6h])) / 86400 > 0) < 4
  for: 1h
  caused_by: {QianmaDiskFull: [carrier, host], QianmaDiskLow: [carrier, host]}
  summary: the disk of {{ or $labels.host $labels.carrier }} will be full within four days
  en:
    title: A disk will be full within four days
    effect: At the rate of the last six hours, the disk will be full within four days.
    advice: If a bulk upload is running, check again when it ends. Otherwise follow [disk full](incidents/disk-full.md).
  zh:
    title: 磁盘四天内将写满
    effect: 磁盘占用增长得比以往快。
    advice: 正在批量上传的，等上传结束再看。否则清理或扩容。

- name: QianmaEndsSoon
  when: >-
    (qianma_ends_timestamp_seconds{what!="https.pem"} - time()) / 86400 < 60
    or (qianma_ends_timestamp_seconds - time()) / 86400 < 14
    or (qianma_probe_certificate_expiry_timestamp_seconds - time()) / 86400 < 14
  for: 1h
  summary: the {{ or $labels.what "proxy certificate" }} of {{ or $labels.process $labels.carrier }} ends in {{ $value | humanize }} days
  en:
    title: A certificate or key expires soon
    effect: A certificate or key should have been renewed a month ago, or `secrets/https.pem` or a proxy's certificate has less than 14 days left.
    advice: '`qianma renew` says what prevents the renewal. With several hosts, `qianma apply` then copies the renewed files to the hosts. You replace `secrets/https.pem` yourself. See [certificates](operate/access.md#certificates-and-keys).'
  zh:
    title: 证书或密钥即将到期
    effect: 它早就该续期了。
    advice: '`qianma renew` 会说明没能续期的原因。有多台主机的，再运行 `qianma apply` 下发。`secrets/https.pem` 须自行更换。'

- name: QianmaGrantsEnd
  when: max(qianma_access_grants_ending) > 0
  for: 15m
  summary: '{{ $value }} grants end within 30 days'
  en:
    title: Grants end soon
    effect: Booths, labs or staff lose their access within 30 days. Grants that were given on one day end together.
    advice: '`qianma access list --state enrolled` and the office''s page show when each grant ends. Give each principal a new grant with `qianma access grant`, and have its device enrol again. Revoke the grants that nobody needs.'
  zh:
    title: 有授权即将到期
    effect: 采样点、实验室或工作人员将在 30 天内无法登录。同一天发放的授权会同时到期。
    advice: '`qianma access list --state enrolled` 和疾控页面列有到期日。用 `qianma access grant` 重新授权，并让设备重新登记；不再需要的，收回授权。'

- name: QianmaFactsAside
  when: qianma_replica_aside_facts > 0 or qianma_middlestore_aside_facts > 0
  for: 15m
  summary: '{{ $labels.process }} does not understand {{ $value }} facts'
  en:
    title: Some facts are not understood
    effect: The process has received facts from a newer build. It stores them, but cannot apply them.
    advice: 'Finish the upgrade: the process tries them again when it starts with the new build. See [upgrades](operate/upgrade.md).'
  zh:
    title: 有记录读不懂
    effect: 新版本写入的记录已保存，但没有生效。
    advice: 完成升级：进程用新版本启动后会重新处理。

- name: QianmaBehind
  when: qianma_feed_age_seconds > 300
  for: 5m
  caused_by: {QianmaDiskFull: [], QianmaCarrierDown: [], QianmaSubsystemDown: [], QianmaNoLeader: [], QianmaOverloaded: [], QianmaPartition: [], QianmaDrill: []}
  summary: what {{ $labels.process }} knows of {{ $labels.origin }} is {{ $value | humanizeDuration }} old
  en:
    title: Facts do not arrive
    effect: A process has received nothing from one carrier or subsystem for five minutes. Codes show the age of their data.
    advice: The label `origin` begins with that carrier and subsystem. Start any of their processes that are down. If all run, follow [partition](incidents/partition.md).
  zh:
    title: 数据同步落后
    effect: 另一运营商或某个子系统的记录没有到达。健康码会注明数据时间。
    advice: 检查两地之间的线路，以及 `origin` 所指的进程。

- name: QianmaClockOff
  when: abs(qianma_clock_off_seconds) > 0
  for: 10m
  caused_by: {QianmaDrill: []}
  summary: the clock of {{ $labels.process }} is {{ $value }} s off
  en:
    title: A machine's clock is wrong
    effect: The machine's clock is wrong. The process uses the time of its peers.
    advice: 'Correct the clock: `timedatectl set-ntp true`, or the time service of the site.'
  zh:
    title: 主机时钟不准
    effect: 进程暂时采用其他进程的时间。
    advice: 校准时钟：运行 `timedatectl set-ntp true`，或使用机房的授时服务。

- name: QianmaRetentionStalled
  when: qianma_retention_lag_seconds > 172800
  for: 6h
  summary: '{{ $labels.process }} does not delete what has expired or is erased'
  en:
    title: Deletion has stopped
    effect: Expired records have not been deleted for two days, or for six hours before the first sweep. Either a carrier has not [confirmed the date](internals/replication.md#deletion), or sweeps do not finish. The day on an erasure's receipt may be missed.
    advice: '`qianma retention show` names a carrier that is unreachable or paused. After a pause, check the clocks and publish the policy again. Otherwise the log of the shard''s leader says why it does not sweep.'
  zh:
    title: 数据删除已停止
    effect: 到期或已批准删除的数据没有按时清除：一地失联、时钟跳变，或清理没有完成。
    advice: '`qianma retention show` 会说明原因。因时钟暂停的，校准时钟后重新发布保存期限。'

- name: QianmaBookingsStalled
  when: qianma_bookings_stalled > 0
  for: 15m
  caused_by: {QianmaDiskFull: [], QianmaCarrierDown: [], QianmaSubsystemDown: [], QianmaNoLeader: [], QianmaOverloaded: [], QianmaPartition: []}
  summary: '{{ $labels.process }} cannot sell or confirm bookings'
  en:
    title: Bookings are not confirmed
    effect: '[Bookings](features/mass-testing.md#testing-sites) have been stuck for 15 minutes: they stay provisional, a recovering carrier accepts none, or their expiry cannot start. Testing is not affected.'
    advice: Restore the inter-carrier link, the other carrier's nucleic, or this carrier's display. The process logs the reason as `appointments wait`.
  zh:
    title: 预约无法确认
    effect: 预约一直待确认，或一地数据清空后尚未恢复预约。采样不受影响。
    advice: 恢复两地线路、对方的核酸服务或本地的亮码服务。原因见进程日志。

- name: QianmaDiseasesStalled
  when: qianma_diseases_stalled > 0
  for: 15m
  caused_by: {QianmaDiskFull: [carrier], QianmaSubsystemDown: [], QianmaNoLeader: [carrier]}
  summary: '{{ $labels.process }} does not learn of published tests and outbreaks'
  en:
    title: Nucleic hears of no new tests and outbreaks
    effect: For 15 minutes a shard of nucleic has not heard from its display which tests and outbreaks are published. Uploads use the last known state, so the findings of a new outbreak may be counted but not stored.
    advice: Bring back this carrier's display; the process logs the reason. Then have booths and labs resend the rows that got the code `counted`.
  zh:
    title: 核酸服务收不到病种和疫情的更新
    effect: 上传按最后收到的执行：新宣布的疫情，其结果只计数，不保存。
    advice: 恢复本地的亮码服务，再请实验室重传只计数的结果。原因见进程日志。

- name: QianmaEtcdFull
  when: max by (carrier, alarm) (qianma_backbone_etcd_alarm or qianma_registry_etcd_alarm) == 1
  for: 5m
  summary: etcd of {{ $labels.carrier }} has the alarm {{ $labels.alarm }}
  en:
    title: etcd is full
    effect: etcd is full, and refuses writes. Processes read each other's addresses from files instead, so uploads and codes are not affected.
    advice: An embedded etcd makes room by itself. If the alarm stays, stop the backbone, delete its directory and start it. An external etcd needs `etcdctl compact`, `defrag` and `alarm disarm`.
  zh:
    title: etcd 已满
    effect: etcd 不能写入。地址改从文件读取，服务不受影响。
    advice: 内置的 etcd 会自行腾出空间；告警不消失的，停止总线进程，删除其目录后再启动。自备的 etcd 要运行 `etcdctl compact`、`defrag` 和 `alarm disarm`。

- name: QianmaBulkReading
  when: max by (carrier) (qianma_access_unusual_readers) > 0
  for: 1m
  summary: '{{ $value }} grants have looked up unusually many people, or issued unusually many sign-in codes'
  en:
    title: Somebody reads in bulk
    effect: A grant has [looked up unusually many people](operate/access.md#bulk-reading), or issued unusually many sign-in codes, in this hour or the last.
    advice: The office's page and `GET /v1/reports/unusual` name the grant. Ask the office above it why. If the work does not explain the numbers, run `qianma access revoke NAME`, and have an auditor search the [audit log](operate/personal-data.md#the-audit-log).
  zh:
    title: 有人在大量查阅
    effect: 某个授权在一小时内查看的人数或发放的登录码异常多。
    advice: 疾控页面和 `GET /v1/reports/unusual` 会给出该授权。请其上级单位核实；无法解释的，运行 `qianma access revoke NAME`，并请审计人员查阅日志。

- name: QianmaRowsRejected
  when: sum by (kind) (increase(qianma_batches_rejected_total[15m])) > 0
  for: 1m
  summary: every row of a batch of {{ $labels.kind }} was rejected
  en:
    title: A sender's rows are all rejected
    effect: A batch of ten or more rows had no row accepted. Those people get no result, although the request succeeded.
    advice: '`qianma senders` names the sender and the code. Have the sender correct the rows, and send them again. The alert ends 15 minutes after the last rejected batch.'
  zh:
    title: 有单位的数据被整批拒收
    effect: 一批十行以上的数据没有一行被接收。请求本身成功，但这些人收不到结果。
    advice: '`qianma senders` 会给出单位和原因。请该单位改正后重新上传。最后一次整批拒收 15 分钟后，告警解除。'

- name: QianmaExchangeFails
  when: qianma_exchange_failing > 0
  for: 10m
  summary: the peer {{ $labels.peer }} takes no messages from {{ $labels.process }}
  en:
    title: Another province takes no messages
    effect: No address of a [peer](features/exchange.md) takes this carrier's messages. Questions and statements wait, and travellers' codes use the data received earlier.
    advice: The process's log has the peer's answer. For `unknown_key`, have the peer trust our newest card. For `wrong_receiver` or a bad certificate, trust theirs. In a long outage, [exchange files](features/exchange.md#exchange-by-file).
  zh:
    title: 无法向互认省份发送消息
    effect: 查询和答复在排队；入省人员按此前收到的信息赋码。
    advice: 在该进程的日志中查看对方的答复，核对双方的名片。长时间中断时用 `qianma exchange export` 交换文件。

- name: QianmaExchangeRefused
  when: sum by (carrier, process) (increase(qianma_exchange_refused_total[15m]) or increase(qianma_exchange_ignored_total[15m])) > 0
  for: 1m
  summary: '{{ $labels.process }} has refused a message or a file of the exchange, or ignored a measure'
  en:
    title: Messages of another province are refused
    effect: A message from another province was refused, or a restriction in it was ignored. The labels of `qianma_exchange_refused_total` and `qianma_exchange_ignored_total` [say why](reference/metrics.md).
    advice: Call the peer, and compare cards and clocks. Anybody who reaches a display can cause `malformed`, `unknown_key` and `bad_signature`.
  zh:
    title: 互认消息被拒收
    effect: 有消息被整条拒收，或有管控措施未被采用。
    advice: 联系对方，核对名片和时钟。

- name: QianmaDayKeyOverdue
  when: max(qianma_places_keys_overdue) > 0
  for: 15m
  summary: the key of a day is held past its date
  en:
    title: The key of a day is overdue
    effect: A [key for one day's trips and visits](reference/places.md#keys-of-the-day) should have been destroyed. It is disabled, but still on disk. Either the clocks are ahead, or all of places was down.
    advice: Check the clocks. If they are right, run `qianma trips keys --today DATE`.
  zh:
    title: 有密钥逾期未销毁
    effect: 时钟超前，或行程和场所服务曾全部停机。逾期密钥不再使用，但仍在磁盘上。
    advice: 先核对时钟。日期无误时运行 `qianma trips keys --today DATE`。

- name: QianmaPeerSilent
  when: max by (province) (qianma_display_peer_silent) > 0
  for: 1m
  summary: the peer {{ $labels.province }} is silent
  en:
    title: Another province is silent
    effect: Another province or the hub has sent nothing for 15 minutes, or for 36 hours if it sends only files. Its earlier records still count; new tests, measures and releases are missing.
    advice: '`qianma exchange status` shows when its last message arrived. Check the link, and call its operators. Until it is back, import its daily files or [enter tests](features/exchange.md#entering-a-test).'
  zh:
    title: 互认省份没有消息
    effect: 已收到的信息仍然有效；新的检测、管控和解除收不到。
    advice: '`qianma exchange status` 给出最后联系的时间。请检查线路并联系对方；其间可导入对方的每日文件，或凭报告录入检测。'

- name: QianmaGatewayFails
  when: max by (carrier) (qianma_display_webhook_failing) > 0
  for: 5m
  summary: the gateway takes no messages from {{ $labels.carrier }}
  en:
    title: The gateway takes no messages
    effect: The [webhook's gateway](operate/webhook.md) takes no messages. They wait, and are dropped after a day.
    advice: '`qianma logs --grep gateway` has the gateway''s answer. Call its operator.'
  zh:
    title: 短信网关不接收消息
    effect: 消息在排队，一天后丢弃。
    advice: 用 `qianma logs --grep gateway` 查看网关的答复，并联系其运营方。

- name: QianmaJobFails
  when: max by (carrier, process, name) (qianma_display_job_stuck == 1 or qianma_display_job_failing == 1 or increase(qianma_display_job_failures_total{cause="panic"}[20m]) > 0)
  for: 15m
  caused_by: {QianmaDiskFull: [], QianmaMiddleStoresDown: [], QianmaSubsystemDown: [], QianmaNoLeader: [carrier]}
  summary: the background job {{ $labels.name }} of {{ $labels.process }} keeps failing, panics or does not end
  en:
    title: A background job keeps failing
    effect: A [background job](reference/jobs.md) of a display keeps failing, panics, or runs on past its deadline. Codes are shown; its figures, tasks and offline restriction lists grow old.
    advice: '`qianma logs --grep job` has the error, or the stack of a panic, which you should report. A job that does not end keeps a processor busy until `qianma restart` of that process.'
  zh:
    title: 后台任务出错或卡住
    effect: 亮码不受影响；统计、待办和当日名单不再更新。
    advice: 用 `qianma logs --grep job` 查看错误；有调用栈的，报给开发者。卡住的，用 `qianma restart` 重启该进程。

- name: QianmaServerErrors
  when: sum by (carrier, process) (rate(qianma_http_requests_total{status=~"5.."}[1m])) / sum by (carrier, process) (rate(qianma_http_requests_total[1m])) > 0.05
  for: 5m
  caused_by: {QianmaDiskFull: [carrier], QianmaMiddleStoresDown: [], QianmaSubsystemDown: [], QianmaNoLeader: [carrier], QianmaOverloaded: [carrier], QianmaCodesFail: [carrier], QianmaUploadsFail: [carrier], QianmaDrill: []}
  summary: '{{ $labels.process }} fails {{ $value | humanizePercentage }} of its requests'
  en:
    title: Requests fail
    effect: More than one request in twenty is answered with 5xx. Clients retry at other processes.
    advice: '`qianma status` shows what the process lacks, and its log has each failure by its request id.'
  zh:
    title: 请求失败增多
    effect: 超过二十分之一的请求以 5xx 结束。客户端会改问其他进程。
    advice: '`qianma status` 会显示进程缺少什么；日志里按请求编号记有每次失败。'

- name: QianmaPassesRefused
  when: sum by (carrier, code) (rate(qianma_access_refused_total{mode="enforce"}[1m])) > 1
  for: 15m
  summary: '{{ $labels.carrier }} refuses {{ $value | humanize }} passes a second as {{ $labels.code }}'
  en:
    title: Many passes are refused
    effect: More than one access token a second is refused. Devices may have lost their grant, or somebody is guessing tokens.
    advice: The label `code` gives the reason, and `qianma access show` the mode and the issuers. Check the clocks, and whether a key was rotated without `qianma apply`.
  zh:
    title: 大量登录凭证被拒
    effect: 每秒超过一次。可能是设备的授权失效了，也可能有人在试探。
    advice: '`code` 说明原因。用 `qianma access show` 查看模式和签发方；检查时钟，以及换密钥后是否漏了 `qianma apply`。'

- name: QianmaBreakerOpen
  when: max by (process, peer) (qianma_breaker_state) > 0
  for: 10m
  caused_by: {QianmaDiskFull: [], QianmaCarrierDown: [], QianmaMiddleStoresDown: [], QianmaSubsystemDown: [], QianmaNoLeader: [], QianmaHostDown: [], QianmaOverloaded: [], QianmaPartition: [], QianmaProcessDown: [], QianmaDrain: [], QianmaDrill: []}
  summary: '{{ $labels.process }} has stopped calling {{ $labels.peer }}'
  en:
    title: A circuit breaker is open
    effect: A process has stopped calling a peer and uses its fallback.
    advice: '`qianma status --detail` lists the breakers and their fallbacks. If the peer runs, check the network between the two.'
  zh:
    title: 进程之间调用熔断
    effect: 有进程暂停调用另一个进程，改用备用办法。
    advice: 对方还在运行的，检查两者之间的线路。`qianma status` 列有熔断和备用办法。

- name: QianmaNATSAway
  when: count by (carrier) (qianma_broker_connected == 0 or qianma_broker_streams_refused == 1)
  for: 5m
  caused_by: {QianmaHostDown: [carrier], QianmaDrain: [carrier], QianmaDrill: []}
  summary: '{{ $value }} processes of {{ $labels.carrier }} have no NATS'
  en:
    title: NATS is not reached
    effect: Processes do not reach NATS, or it refuses their streams. Facts are pulled, about a second later.
    advice: 'Start the backbones, or [your own servers](reference/own-servers.md). `qianma status` has the reason for a refusal: most often `max_file_store` is too small.'
  zh:
    title: 连不上 NATS
    effect: 记录改为拉取，约慢一秒。
    advice: 启动总线进程或自备的服务器。被拒绝的，`qianma status` 会给出原因，多半是 `max_file_store` 太小。

- name: QianmaEtcdAway
  when: count by (carrier) (qianma_registry_up == 0)
  for: 5m
  caused_by: {QianmaHostDown: [carrier], QianmaDrain: [carrier], QianmaDrill: []}
  summary: '{{ $value }} processes of {{ $labels.carrier }} have no etcd'
  en:
    title: etcd is not reached
    effect: Processes do not reach etcd. Addresses come from files, so a host that moves is found only after a restart.
    advice: Start the backbones, or [your own servers](reference/own-servers.md).
  zh:
    title: 连不上 etcd
    effect: 地址改从文件读取，换了地址的主机要重启后才能找到。
    advice: 启动总线进程或自备的服务器。

- name: QianmaProbeStale
  when: time() - qianma_probe_timestamp_seconds > 300
  for: 5m
  checked_by: [prometheus]
  summary: the last probe of {{ $labels.carrier }} is {{ $value | humanizeDuration }} old
  en:
    title: The probe has stopped
    effect: The probe has stopped running, so nothing measures the public addresses or the time from result to code.
    advice: Read `journalctl -u 'qianma-probe@*'` on the control machine, and check [the timer](operate/monitoring.md#run-the-probe).
  zh:
    title: 探测已停止
    effect: 公网地址和结果到码的用时无人测量。
    advice: 在控制机上查看 `journalctl -u 'qianma-probe@*'`。

- name: QianmaNoTargets
  when: absent(up{job="qianma"})
  for: 5m
  checked_by: [prometheus]
  summary: Prometheus watches no process of the province
  en:
    title: Prometheus watches nothing
    effect: Prometheus has no target in the job `qianma`, so no other alert can fire, and the heartbeat stops.
    advice: Check that Prometheus can read `targets.json`, and that the job has this name.
  zh:
    title: Prometheus 没有监控对象
    effect: 其他告警都不会触发。
    advice: 检查 Prometheus 能否读取 `targets.json`，任务名是否为 `qianma`。

- name: QianmaScrapesRare
  when: max(count_over_time(up{job="qianma"}[5m])) < 15
  for: 15m
  checked_by: [prometheus]
  summary: Prometheus scrapes too seldom for the alerts about codes and uploads
  en:
    title: Prometheus scrapes too seldom
    effect: The alerts about codes and uploads need several samples in 45 seconds, and cannot fire.
    advice: 'Set `scrape_interval: 15s` for the job `qianma`.'
  zh:
    title: Prometheus 采集太慢
    effect: 亮码和上传的告警无法触发。
    advice: '给任务 `qianma` 设置 `scrape_interval: 15s`。'

- name: QianmaBackupOld
  when: time() - qianma_backup_taken_timestamp_seconds > 3 * 3600
  for: 10m
  checked_by: [status]
  summary: the last backup of {{ $labels.province }} is {{ $value | humanizeDuration }} old
  en:
    title: The last backup is old
    effect: No backup has succeeded for three hours.
    advice: '`journalctl -u ''qianma-backup@*''` on the control machine says why.'
  zh:
    title: 备份已过时
    effect: 三小时没有成功的备份。
    advice: 在控制机上查看 `journalctl -u 'qianma-backup@*'`。

- name: QianmaBackupUnverified
  when: time() - qianma_backup_verified_timestamp_seconds > 50 * 3600
  for: 10m
  checked_by: [prometheus]
  summary: the newest backup of {{ $labels.province }} that is known to open is {{ $value | humanizeDuration }} old
  en:
    title: No recent backup is verified
    effect: No backup of the last 50 hours has been verified.
    advice: Run `qianma backup FOLDER --verify`, which says what is wrong. If a chunk is damaged, remove it and back up again.
  zh:
    title: 备份没有校验
    effect: 最近 50 小时的备份都没有校验过。
    advice: 运行 `qianma backup FOLDER --verify`，它会说明原因。

- name: QianmaBackupUnknown
  when: absent(qianma_backup_taken_timestamp_seconds) or absent(qianma_backup_verified_timestamp_seconds)
  for: 48h
  checked_by: [prometheus]
  summary: nothing tells of a backup that was taken and verified
  en:
    title: Backups are not monitored
    effect: For two days, Prometheus has had no metric about backups, or no metric about their verification.
    advice: Set up [the timers and their metrics](operate/backup.md#by-a-timer).
  zh:
    title: 备份无人监控
    effect: Prometheus 两天没有收到备份或校验的指标。
    advice: 按 `docs/operate/backup.md` 设置定时任务和指标。

# Tickets for the office.

- name: QianmaPositiveOverdue
  team: office
  when: max by (state) (qianma_display_positive_tubes_overdue) > 0
  for: 5m
  summary: '{{ $value }} positive tubes have been {{ $labels.state }} for over two hours'
  en:
    title: A positive is overdue
    effect: A [positive tube](office/positives.md) has waited over two hours for a call (`awaiting_call`) or for its owner to be found (`stray`). The owner of a stray may still be green.
    advice: '`qianma positives` names the oldest tube and its office. Call that office''s duty officer.'
  zh:
    title: 有阳性逾期未处置
    effect: 超过两小时仍未电话通知，或仍未查明归属。归属不明的阳性人员可能仍是绿码。
    advice: '`qianma positives` 给出最早的试管和负责单位。请联系该单位值班人员。'

- name: QianmaUnequalLevels
  team: office
  when: max by (carrier) (qianma_display_unequal_groups) > 0
  for: 15m
  summary: people of {{ $value }} places are under different levels, and nothing says why
  en:
    title: Like cases have different risk levels
    effect: People whom one office restricted on one day, for one reason and on the same evidence, have different risk levels.
    advice: '`GET /v1/reports/unequal` names the office, the evidence and one of the people. Either a risk level is wrong, or the evidence has to say why they differ.'
  zh:
    title: 同样情形，风险等级不同
    effect: 同一单位在同一天、以同一理由和依据管控的人，风险等级不一样。
    advice: '`GET /v1/reports/unequal` 会给出单位、依据和其中一人。请该单位更正等级，或在依据里说明区别。'

- name: QianmaSupplierSilent
  team: office
  when: max by (supplier) (qianma_display_supplier_silent) > 0
  for: 1m
  summary: the supplier {{ $labels.supplier }} is overdue
  en:
    title: A supplier is overdue
    effect: A [supplier's](office/lists.md#suppliers) delivery is overdue. Codes carry a note but keep their colours, so people on the missing list are still green.
    advice: '`qianma suppliers list` names its office, and any list that is not approved. Have such a list approved, or call the supplier. If the supplier had nobody to report, an officer runs `qianma suppliers nothing-new ID`.'
  zh:
    title: 供数单位逾期未报
    effect: 健康码会注明，颜色不变；本该列入名单的人仍是绿码。
    advice: '`qianma suppliers list` 给出接收单位和未批准的名单。请审批，或联系供数单位；确无新增的，运行 `qianma suppliers nothing-new ID`。'

- name: QianmaAreaEditionOld
  team: office
  when: max(qianma_display_area_edition_old) > 0
  for: 1m
  summary: the national edition of risk areas is over two days old
  en:
    title: The national edition of risk areas is two days old
    effect: The [national list](features/areas.md#the-national-list) of risk areas is over two days old. Phones say so, and after seven days it lapses. No colour changes.
    advice: Have an officer of the province send the newest list with `qianma upload areas FILE`, and have it approved.
  zh:
    title: 全国风险区名单两天没有更新
    effect: 外省的风险区可能已经过时；满七天后不再显示。颜色不变。
    advice: 请省级经办人运行 `qianma upload areas FILE` 上传最新一版，再由另一人批准。

- name: QianmaTripSourceSilent
  team: office
  when: max(qianma_places_sources_silent) > 0
  for: 15m
  summary: a source of trips has sent nothing for two days
  en:
    title: A source of trips is silent
    effect: A company has sent no trips for two days. Trip cards show the gap. No colour changes.
    advice: Run `qianma trips sources`, and call the company.
  zh:
    title: 行程数据两天未报
    effect: 行程卡会注明自哪天起没有数据。颜色不变。
    advice: 运行 `qianma trips sources`，联系该单位。
