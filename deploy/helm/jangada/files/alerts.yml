# Alert rules for Prometheus. They apply to the jobs whose names contain "jangada".
# docs/server/monitoring.md has the meaning and the remedy of each alert.
groups:
  - name: jangada
    rules:
      - alert: JangadaMemberDown
        expr: |
          up{job=~".*jangada.*"} == 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          remedy: docs/server/monitoring.md#jangadamemberdown
      - alert: JangadaMajorityDown
        expr: |
          avg by (namespace, job) (up{job=~".*jangada.*"}) <= 0.5
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "At least half of the members of {{ $labels.job }} are down."
          remedy: docs/server/monitoring.md#jangadamajoritydown
      - alert: JangadaNoLeader
        expr: |
          etcd_server_has_leader{job=~".*jangada.*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no leader."
          remedy: docs/server/monitoring.md#jangadanoleader
      - alert: JangadaNodeFailed
        expr: |
          jangada_node_failed{job=~".*jangada.*"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has stopped because of a failure."
          remedy: docs/server/monitoring.md#jangadanodefailed
      - alert: JangadaFrequentElections
        expr: |
          increase(etcd_server_leader_changes_seen_total{job=~".*jangada.*"}[30m]) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen more than 5 new leaders in 30 minutes."
          remedy: docs/server/monitoring.md#jangadafrequentelections
      - alert: JangadaPeerUnreachable
        expr: |
          etcd_network_active_peers{job=~".*jangada.*"} == 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot connect to member {{ $labels.Remote }}."
          remedy: docs/server/monitoring.md#jangadapeerunreachable
      - alert: JangadaSlowNetwork
        expr: |
          histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*jangada.*"}[5m])) > 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} waits more than 200 ms for member {{ $labels.To }}."
          remedy: docs/server/monitoring.md#jangadaslownetwork
      - alert: JangadaMemberLags
        expr: |
          jangada_member_missing{job=~".*jangada.*"} > 10000
          or jangada_queue_unapplied{job=~".*jangada.*"} > 1000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The log or the store of a member lags, as {{ $labels.instance }} reports."
          remedy: docs/server/monitoring.md#jangadamemberlags
      - alert: JangadaSlowDisk
        expr: |
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*jangada.*"}[5m])) > 0.25
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Syncs of the log of {{ $labels.instance }} take more than 250 ms."
          remedy: docs/server/monitoring.md#jangadaslowdisk
      - alert: JangadaDiskHangs
        expr: |
          jangada_disk_stalled_seconds{job=~".*jangada.*"} > 10
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} does not respond."
          remedy: docs/server/monitoring.md#jangadadiskhangs
      - alert: JangadaSnapshotOverdue
        expr: |
          jangada_snapshot_overdue{job=~".*jangada.*"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot take a snapshot, so its log grows."
          remedy: docs/server/monitoring.md#jangadasnapshotoverdue
      - alert: JangadaStoreNearlyFull
        expr: |
          etcd_mvcc_db_total_size_in_bytes{job=~".*jangada.*"} / etcd_server_quota_backend_bytes > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The store of {{ $labels.instance }} has more than 80 % of its limit."
          remedy: docs/server/monitoring.md#jangadastorenearlyfull
      - alert: JangadaIndexNearlyFull
        expr: |
          jangada_index_live_bytes{job=~".*jangada.*"} / jangada_index_memory_limit_bytes > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The live data of {{ $labels.instance }} takes more than 80 % of the memory of its index."
          remedy: docs/server/monitoring.md#jangadaindexnearlyfull
      - alert: JangadaNoSpace
        expr: |
          jangada_alarm{job=~".*jangada.*", type="nospace"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} rejects puts for lack of space."
          remedy: docs/server/monitoring.md#jangadanospace
      - alert: JangadaNoLeases
        expr: |
          jangada_lease_wait_seconds{job=~".*jangada.*"} > 60
        labels:
          severity: critical
        annotations:
          summary: "After a restore or recovery, {{ $labels.instance }} grants no leases for more than a minute."
          remedy: docs/server/monitoring.md#jangadanoleases
      - alert: JangadaCorrupt
        expr: |
          jangada_alarm{job=~".*jangada.*", type="corrupt"} == 1
        labels:
          severity: critical
        annotations:
          summary: "A member of {{ $labels.job }} has other data than the majority."
          remedy: docs/server/monitoring.md#jangadacorrupt
      - alert: JangadaFailingCalls
        expr: |
          sum by (namespace, job, instance) (rate(grpc_server_handled_total{job=~".*jangada.*", grpc_service="etcdserverpb.KV", grpc_method=~"Range|Put|DeleteRange|Txn", grpc_code=~"Unknown|DeadlineExceeded|Internal|Unavailable|DataLoss"}[5m]))
          / sum by (namespace, job, instance) (rate(grpc_server_handled_total{job=~".*jangada.*", grpc_service="etcdserverpb.KV", grpc_method=~"Range|Put|DeleteRange|Txn"}[5m])) > 0.02
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "More than 2 % of the calls to {{ $labels.instance }} fail."
          remedy: docs/server/monitoring.md#jangadafailingcalls
      - alert: JangadaSlowCalls
        expr: |
          histogram_quantile(0.99, sum by (namespace, job, instance, le) (rate(grpc_server_handling_seconds_bucket{job=~".*jangada.*", grpc_service="etcdserverpb.KV", grpc_method=~"Range|Put|DeleteRange|Txn"}[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Calls to {{ $labels.instance }} take more than 500 ms."
          remedy: docs/server/monitoring.md#jangadaslowcalls
      - alert: JangadaOverloaded
        expr: |
          rate(jangada_limit_refusals_total{job=~".*jangada.*", limit!="disk_space"}[5m]) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects clients at the limit {{ $labels.limit }}."
          remedy: docs/server/monitoring.md#jangadaoverloaded
      - alert: JangadaFewFileDescriptors
        expr: |
          process_open_fds{job=~".*jangada.*"} / process_max_fds > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its file descriptors."
          remedy: docs/server/monitoring.md#jangadafewfiledescriptors
      - alert: JangadaCertificateExpires
        expr: |
          jangada_certificate_expiry_seconds{job=~".*jangada.*"} - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a certificate for {{ $labels.connections }} that expires within two weeks."
          remedy: docs/server/monitoring.md#jangadacertificateexpires
      - alert: JangadaSettingsDiffer
        expr: |
          jangada_different_settings{job=~".*jangada.*"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports that the members differ in settings that they must share."
          remedy: docs/server/monitoring.md#jangadasettingsdiffer
      - alert: JangadaBackupLate
        expr: |
          jangada_backup_lag_seconds{job=~".*jangada.*"} > 6 * jangada_backup_interval_seconds
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has changes that are not in the archive for {{ $value | humanizeDuration }}."
          remedy: docs/server/monitoring.md#jangadabackuplate
      - alert: JangadaBackupFailing
        expr: |
          jangada_backup_failing{job=~".*jangada.*"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use the archive."
          remedy: docs/server/monitoring.md#jangadabackupfailing
      - alert: JangadaBackupGap
        expr: |
          increase(jangada_backup_gaps_total{job=~".*jangada.*"}[1h]) > 0
          or (jangada_backup_gaps_total{job=~".*jangada.*"} > 0 and time() - process_start_time_seconds < 3600)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen a gap, a loss or a clock jump: some past moments cannot be restored."
          remedy: docs/server/monitoring.md#jangadabackupgap
