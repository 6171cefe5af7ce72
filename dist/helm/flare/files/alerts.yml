# Alert rules for Prometheus. The job "flare" must scrape all processes of one cluster (see docs/monitoring.md).
# The "command" annotation of each alert names the command that shows details.
groups:
  - name: flare
    rules:
      - alert: FlareDown
        expr: up{job="flare"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          command: journalctl -u flare
      - alert: FlareRestarts
        expr: changes(process_start_time_seconds{job="flare"}[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes"
          command: journalctl -u flare
      - alert: FlareNoLeader
        expr: flare_raft_leader_known == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no Raft leader and cannot accept writes"
          command: flare raft status
      - alert: FlareNoSession
        expr: flare_session_live == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost its session and cannot accept writes"
          command: flare status
      - alert: FlareNodeUnusable
        expr: max by (node) (flare_node_usable) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Data node {{ $labels.node }} accepts no new copies because it is unreachable, full, draining or lost"
          command: flare node list
      - alert: FlareDiskFailed
        expr: flare_disk_state{state!="ok"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk {{ or $labels.path $labels.uuid }} on {{ $labels.instance }} is {{ $labels.state }}"
          command: flare doctor
      - alert: FlareNoFailureTolerated
        # Does not fire for a store that never tolerates a failure, such as a server on a single disk.
        expr: max(flare_survives_disks) == 0 and max(flare_survives_normal_disks) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The store survives no further disk failure"
          command: flare status
      - alert: FlareSpaceShort
        expr: min(flare_space_usable_free_bytes / flare_space_usable_total_bytes or flare_class_usable_free_bytes / flare_class_usable_total_bytes) < 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the usable space is free"
          command: flare space
      - alert: FlareHistoryFilling
        expr: max(flare_history_limit_ratio) >= 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The history of a bucket has reached {{ $value | humanizePercentage }} of its limit"
          command: flare history status
      - alert: FlareMetadataDiskShort
        expr: flare_metadata_disk_short > 0
        labels: {severity: critical}
        annotations:
          summary: "The metadata disk of {{ $labels.instance }} is nearly full, so the process rejects new writes"
          command: flare doctor
      - alert: FlareKeyOnlyInMemory
        expr: flare_encryption_keys_memory_only > 0
        labels: {severity: critical}
        annotations:
          summary: "The encryption key of {{ $labels.instance }} exists only in memory. Do not restart the process."
          command: flare doctor
      - alert: FlareVaultFails
        expr: flare_encryption_vault_failing > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use Vault. Encrypted objects are locked, or will be after a restart."
          command: flare status
      - alert: FlareMetadataFilesLost
        expr: flare_metadata_files_lost > 0
        labels: {severity: critical}
        annotations:
          summary: "The metadata directory of {{ $labels.instance }} is incomplete and writes fail. Do not restart the process."
          command: flare status
      - alert: FlareRequiredFiles
        expr: flare_required_files_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A file that {{ $labels.instance }} needs for its next start is missing, invalid or changed"
          command: flare doctor
      - alert: FlareSnapshotFails
        expr: flare_snapshot_failures > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write metadata snapshots, so its Raft log keeps growing"
          command: flare doctor
      - alert: FlareRepairStuck
        expr: max(flare_repair_queue) > 0 and max(flare_repair_queue) >= max(flare_repair_queue offset 30m) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} chunks are under-replicated, and the number is not decreasing"
          command: flare repair status
      - alert: FlareWorkerAlarm
        expr: max by (worker) (flare_repair_alarm) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Background worker {{ $labels.worker }} has raised an alarm and needs attention"
          command: flare status
      - alert: FlareScrubOverdue
        expr: time() - max(flare_scrub_last_pass_end) > 31 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The last scrub pass finished {{ $value | humanizeDuration }} ago"
          command: flare scrub status
      - alert: FlareDamagedCopies
        expr: sum by (kind) (increase(flare_scrub_found_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Scrubbing found {{ $labels.kind }} copies. A disk may be failing."
          command: flare scrub status
      - alert: FlareBackupOverdue
        # The age is NaN until the first backup has finished. FlareBackupFailed covers a first backup that fails.
        expr: max(flare_backup_age_seconds) > 2 * (max(flare_backup_interval_seconds) > 0) unless max(flare_backup_rehearsal) == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The last good backup of the store is {{ $value | humanizeDuration }} old"
          command: flare backup status
      - alert: FlareBackupFailed
        # Waits long enough for a retry to succeed.
        expr: max(flare_backup_failed) == 1 unless max(flare_backup_rehearsal) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The last scheduled backup of the store has failed"
          command: flare backup status
      - alert: FlareRestoreNotResumed
        expr: max(flare_backup_rehearsal) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The store was restored, and its events, replication, lifecycle rules and backups are still paused"
          command: flare backup status
      - alert: FlareCertificateExpires
        expr: flare_tls_certificate_not_after - time() < 7 * 86400 or flare_nodes_tls_certificate_not_after - time() < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          command: flare status
      - alert: FlareCertificateStale
        expr: flare_tls_certificate_stale == 1 or flare_nodes_tls_certificate_stale == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot load its new certificate files and is still using the old certificate"
          command: flare status
      - alert: FlareAuditFailing
        expr: flare_audit_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log to the destination {{ $labels.destination }}"
          command: journalctl -u flare --grep 'audit log'
      - alert: FlareAuditLinesDropped
        expr: increase(flare_audit_dropped_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has dropped audit lines for the destination {{ $labels.destination }}"
          command: journalctl -u flare --grep 'audit log'
      # Only the Raft leader exports the metrics of events and replication.
      # Omitting the instance keeps an alert the same after an election.
      - alert: FlareEventsLagging
        expr: max by (bucket, target) (flare_events_lag_seconds) >= 900
        labels: {severity: warning}
        annotations:
          summary: "Notifications from {{ $labels.bucket }} to {{ $labels.target }} are {{ $value | humanizeDuration }} behind"
          command: flare events status
      - alert: FlareEventsLost
        expr: max by (bucket, target) (flare_events_loss_unacknowledged) > 0
        labels: {severity: critical}
        annotations:
          summary: "Notifications from {{ $labels.bucket }} to {{ $labels.target }} were lost, because the change log was full"
          command: flare events status
      # The gauge is 0 on followers, so increase() would report an old total after an election.
      - alert: FlareEventsDiscarded
        expr: max(flare_events_discarded) > max(max_over_time(flare_events_discarded[1h] offset 15m))
        labels: {severity: warning}
        annotations:
          summary: "Waiting notifications may have been discarded, because their rules were removed or narrowed"
          command: journalctl -u flare --grep 'Discarded up to'
      - alert: FlareReplicationLagging
        expr: max by (bucket, target, destination) (flare_replication_lag_seconds) >= 900
        labels: {severity: warning}
        annotations:
          summary: "Replication from {{ $labels.bucket }} to {{ $labels.target }}/{{ $labels.destination }} is {{ $value | humanizeDuration }} behind"
          command: flare replication status
      - alert: FlareReplicationUnavailable
        expr: max by (bucket, target, destination) (flare_replication_unavailable) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Replication from {{ $labels.bucket }} to {{ $labels.target }}/{{ $labels.destination }} cannot write to its destination"
          command: flare replication status
      - alert: FlareReplicationFailed
        expr: max by (bucket, target, destination) (flare_replication_failed_versions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} versions could not be replicated from {{ $labels.bucket }} to {{ $labels.target }}/{{ $labels.destination }}"
          command: flare replication status
      - alert: FlareReplicationChangesLost
        expr: increase((max by (bucket, target, destination) (flare_replication_lost_changes_total))[1h:1m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Replication from {{ $labels.bucket }} to {{ $labels.target }}/{{ $labels.destination }} lost changes, and is incomplete until its scan has finished"
          command: flare replication status
      - alert: FlareChangeLogFilling
        expr: max(flare_changes_bytes / flare_changes_max_bytes) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The change logs use {{ $value | humanizePercentage }} of flare.changes.max-bytes"
          command: flare doctor
      - alert: FlareChangesDropped
        expr: sum(increase(flare_changes_dropped_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: "The change logs were full, and dropped changes that a target or a feed still needed"
          command: flare doctor
      - alert: FlareOpenFiles
        expr: process_files_open_files{job="flare"} / process_files_max_files{job="flare"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is using {{ $value | humanizePercentage }} of its open file limit"
          command: flare doctor
      - alert: FlareErrors
        expr: >-
          sum by (operation) (rate(flare_requests_total{status=~"5.."}[5m]))
          / sum by (operation) (rate(flare_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.operation }} requests are failing"
          command: flare doctor
      - alert: FlareSlow
        # Covers only operations whose latency does not depend on the object size.
        expr: >-
          histogram_quantile(0.95, sum by (operation, le)
          (rate(flare_request_seconds_bucket{operation=~"HeadObject|DeleteObject|ListObjectsV2"}[10m]))) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The 95th percentile latency of {{ $labels.operation }} is {{ $value | humanizeDuration }}"
          command: flare doctor
