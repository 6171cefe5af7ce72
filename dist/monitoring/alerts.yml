# Alert rules for Prometheus. They expect that all processes of one cluster are scraped by the job "flare" (docs/install.md says how).
# Each names the command that tells more.
groups:
  - name: flare
    rules:
      - alert: FlareDown
        expr: up{job="flare"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          command: journalctl -u flare
      - alert: FlareRestarts
        expr: changes(process_start_time_seconds{job="flare"}[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has started {{ $value }} times in 30 minutes"
          command: journalctl -u flare
      - alert: FlareNoLeader
        expr: flare_raft_leader_known == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader of the metadata: it takes no writes"
          command: flare raft status
      - alert: FlareNoSession
        expr: flare_session_live == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost its session: it takes no writes"
          command: flare status
      - alert: FlareNodeUnusable
        expr: max by (node) (flare_node_usable) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "data node {{ $labels.node }} takes no new copies: it is away, full, draining or lost"
          command: flare node list
      - alert: FlareDiskFailed
        expr: flare_disk_state{state!="ok"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the disk of data node {{ $labels.uuid }} on {{ $labels.instance }} is {{ $labels.state }}"
          command: flare doctor
      - alert: FlareSpaceShort
        expr: min(flare_space_usable_free_bytes / flare_space_usable_total_bytes) < 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the space is free"
          command: flare space
      - alert: FlareMetadataDiskShort
        expr: flare_metadata_disk_short > 0
        labels: {severity: critical}
        annotations:
          summary: "the metadata's disk on {{ $labels.instance }} is full: nothing new is taken there"
          command: flare doctor
      - alert: FlareKeyOnlyInMemory
        expr: flare_encryption_keys_memory_only > 0
        labels: {severity: critical}
        annotations:
          summary: "the encryption key of {{ $labels.instance }} is only in memory: do not restart it"
          command: flare doctor
      - alert: FlareMetadataFilesLost
        expr: flare_metadata_files_lost > 0
        labels: {severity: critical}
        annotations:
          summary: "the metadata directory of {{ $labels.instance }} is incomplete and writes are refused: do not restart it"
          command: flare status
      - alert: FlareRequiredFiles
        expr: flare_required_files_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a file that {{ $labels.instance }} needs for its next start is missing, invalid or changed"
          command: flare doctor
      - alert: FlareSnapshotFails
        expr: flare_snapshot_failures > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't write snapshots of its metadata: the log grows"
          command: flare doctor
      - alert: FlareRepairStuck
        expr: max(flare_repair_queue) > 0 and max(flare_repair_queue) >= max(flare_repair_queue offset 30m) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} chunks lack copies, and they do not get fewer"
          command: flare repair status
      - alert: FlareWorkerAlarm
        expr: max by (worker) (flare_repair_alarm) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the background work {{ $labels.worker }} asks for an operator"
          command: flare status
      - alert: FlareScrubOverdue
        expr: time() - max(flare_scrub_last_pass_end) > 8 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the copies were last checked {{ $value | humanizeDuration }} ago"
          command: flare scrub status
      - alert: FlareDamagedCopies
        expr: sum by (kind) (increase(flare_scrub_found_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "scrubbing found {{ $labels.kind }} copies: a disk loses data"
          command: flare scrub status
      - alert: FlareCertificateExpires
        expr: flare_tls_certificate_not_after - time() < 7 * 86400 or flare_nodes_tls_certificate_not_after - time() < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: "a certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          command: flare status
      - alert: FlareCertificateStale
        expr: flare_tls_certificate_stale == 1 or flare_nodes_tls_certificate_stale == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't use its new certificate files, and goes on with the old ones"
          command: flare status
      - alert: FlareOpenFiles
        expr: process_files_open_files{job="flare"} / process_files_max_files{job="flare"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its files open"
          command: flare doctor
      - alert: FlareErrors
        expr: >-
          sum by (operation) (rate(flare_requests_total{status=~"5.."}[5m]))
          / sum by (operation) (rate(flare_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.operation }} fail"
          command: flare doctor
      - alert: FlareSlow
        # Requests whose time does not depend on an object's size.
        expr: >-
          histogram_quantile(0.95, sum by (operation, le)
          (rate(flare_request_seconds_bucket{operation=~"HeadObject|DeleteObject|ListObjectsV2"}[10m]))) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "one in twenty {{ $labels.operation }} takes over {{ $value | humanizeDuration }}"
          command: flare doctor
