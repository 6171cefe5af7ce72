# Checks that each alert fires when it should, and that none fires in a healthy cluster. Run: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster
    interval: 1m
    input_series:
      - {series: 'up{job="flare", instance="a"}', values: '1x180'}
      - {series: 'process_start_time_seconds{job="flare", instance="a"}', values: '5x180'}
      - {series: 'flare_raft_leader_known{instance="a"}', values: '1x180'}
      - {series: 'flare_session_live{instance="a"}', values: '1x180'}
      - {series: 'flare_node_usable{instance="a", node="1"}', values: '1x180'}
      - {series: 'flare_disk_state{instance="a", uuid="u", state="ok"}', values: '1x180'}
      # A server on a single disk.
      - {series: 'flare_survives_disks{instance="a"}', values: '0x180'}
      - {series: 'flare_survives_normal_disks{instance="a"}', values: '0x180'}
      - {series: 'flare_space_usable_free_bytes{instance="a"}', values: '500x180'}
      - {series: 'flare_space_usable_total_bytes{instance="a"}', values: '1000x180'}
      - {series: 'flare_metadata_disk_short{instance="a"}', values: '0x180'}
      - {series: 'flare_encryption_keys_memory_only{instance="a"}', values: '0x180'}
      - {series: 'flare_encryption_vault_failing{instance="a"}', values: '0x180'}
      - {series: 'flare_metadata_files_lost{instance="a"}', values: '0x180'}
      - {series: 'flare_required_files_problems{instance="a"}', values: '0x180'}
      - {series: 'flare_snapshot_failures{instance="a"}', values: '0x180'}
      # Healing is making progress.
      - {series: 'flare_repair_queue{instance="a"}', values: '1000-5x180'}
      - {series: 'flare_repair_alarm{instance="a", worker="heal"}', values: '0x180'}
      - {series: 'flare_scrub_last_pass_end{instance="a"}', values: '0x180'}
      - {series: 'flare_scrub_found_total{instance="a", kind="corrupt"}', values: '3x180'}
      - {series: 'flare_backup_age_seconds{instance="a"}', values: '7200x180'}
      - {series: 'flare_backup_interval_seconds{instance="a"}', values: '3600x180'}
      - {series: 'flare_backup_failed{instance="a"}', values: '0x160 1x19'}
      - {series: 'flare_backup_rehearsal{instance="a"}', values: '0x180'}
      - {series: 'flare_tls_certificate_not_after{instance="a"}', values: '9999999x180'}
      - {series: 'flare_nodes_tls_certificate_not_after{instance="a"}', values: '9999999x180'}
      - {series: 'flare_tls_certificate_stale{instance="a"}', values: '0x180'}
      - {series: 'flare_audit_failing{instance="a", destination="file"}', values: '0x180'}
      - {series: 'flare_audit_dropped_total{instance="a", destination="file"}', values: '3x180'}
      - {series: 'flare_events_lag_seconds{instance="a", bucket="b", target="t"}', values: '899x180'}
      - {series: 'flare_events_loss_unacknowledged{instance="a", bucket="b", target="t"}', values: '0x180'}
      - {series: 'flare_replication_lag_seconds{instance="a", bucket="b", target="t", destination="d"}', values: '899x180'}
      - {series: 'flare_replication_unavailable{instance="a", bucket="b", target="t", destination="d"}', values: '0x170 1x9'}
      - {series: 'flare_replication_failed_versions{instance="a", bucket="b", target="t", destination="d"}', values: '0x170 2x9'}
      - {series: 'flare_replication_lost_changes_total{instance="a", bucket="b", target="t", destination="d"}', values: '5x180'}
      - {series: 'flare_changes_bytes{instance="a"}', values: '500x180'}
      - {series: 'flare_changes_max_bytes{instance="a"}', values: '1000x180'}
      - {series: 'flare_changes_dropped_total{instance="a"}', values: '5x180'}
      - {series: 'process_files_open_files{job="flare", instance="a"}', values: '100x180'}
      - {series: 'process_files_max_files{job="flare", instance="a"}', values: '1000x180'}
      - {series: 'flare_requests_total{instance="a", operation="GetObject", status="200"}', values: '0+100x180'}
      - {series: 'flare_requests_total{instance="a", operation="GetObject", status="503"}', values: '0+1x180'}
      - {series: 'flare_request_seconds_bucket{instance="a", operation="HeadObject", le="0.1"}', values: '0+100x180'}
      - {series: 'flare_request_seconds_bucket{instance="a", operation="HeadObject", le="+Inf"}', values: '0+100x180'}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 3h, exp_samples: []}

  - name: every alert condition at once
    interval: 1m
    input_series:
      - {series: 'up{job="flare", instance="a"}', values: '0x180'}
      - {series: 'process_start_time_seconds{job="flare", instance="a"}', values: '0+60x180'}
      - {series: 'flare_raft_leader_known{instance="a"}', values: '0x180'}
      - {series: 'flare_session_live{instance="a"}', values: '0x180'}
      - {series: 'flare_node_usable{instance="a", node="1"}', values: '0x180'}
      - {series: 'flare_disk_state{instance="a", uuid="u", state="failed"}', values: '1x180'}
      - {series: 'flare_survives_disks{instance="a"}', values: '0x180'}
      - {series: 'flare_survives_normal_disks{instance="a"}', values: '2x180'}
      - {series: 'flare_space_usable_free_bytes{instance="a"}', values: '50x180'}
      - {series: 'flare_space_usable_total_bytes{instance="a"}', values: '1000x180'}
      - {series: 'flare_metadata_disk_short{instance="a"}', values: '1x180'}
      - {series: 'flare_encryption_keys_memory_only{instance="a"}', values: '1x180'}
      - {series: 'flare_encryption_vault_failing{instance="a"}', values: '1x180'}
      - {series: 'flare_metadata_files_lost{instance="a"}', values: '1x180'}
      - {series: 'flare_required_files_problems{instance="a"}', values: '1x180'}
      - {series: 'flare_snapshot_failures{instance="a"}', values: '1x180'}
      - {series: 'flare_repair_queue{instance="a"}', values: '1000x180'}
      - {series: 'flare_repair_alarm{instance="a", worker="heal"}', values: '1x180'}
      - {series: 'flare_scrub_last_pass_end{instance="a"}', values: '-2700000x180'}
      - {series: 'flare_scrub_found_total{instance="a", kind="corrupt"}', values: '3+1x180'}
      - {series: 'flare_backup_age_seconds{instance="a"}', values: '7201x180'}
      - {series: 'flare_backup_interval_seconds{instance="a"}', values: '3600x180'}
      - {series: 'flare_backup_failed{instance="a"}', values: '1x180'}
      - {series: 'flare_backup_rehearsal{instance="a"}', values: '0x180'}
      - {series: 'flare_tls_certificate_not_after{instance="a"}', values: '600000x180'}
      - {series: 'flare_tls_certificate_stale{instance="a"}', values: '1x180'}
      - {series: 'flare_audit_failing{instance="a", destination="file"}', values: '1x180'}
      - {series: 'flare_audit_dropped_total{instance="a", destination="file"}', values: '3+1x180'}
      - {series: 'flare_events_lag_seconds{instance="a", bucket="b", target="t"}', values: '900x180'}
      - {series: 'flare_events_discarded{instance="a"}', values: '0x170 5x9'}
      - {series: 'flare_events_loss_unacknowledged{instance="a", bucket="b", target="t"}', values: '1x180'}
      - {series: 'flare_replication_lag_seconds{instance="a", bucket="b", target="t", destination="d"}', values: '900x180'}
      - {series: 'flare_replication_unavailable{instance="a", bucket="b", target="t", destination="d"}', values: '1x180'}
      - {series: 'flare_replication_failed_versions{instance="a", bucket="b", target="t", destination="d"}', values: '2x180'}
      - {series: 'flare_replication_lost_changes_total{instance="a", bucket="b", target="t", destination="d"}', values: '0x170 5x9'}
      - {series: 'flare_changes_bytes{instance="a"}', values: '501x180'}
      - {series: 'flare_changes_max_bytes{instance="a"}', values: '1000x180'}
      - {series: 'flare_changes_dropped_total{instance="a"}', values: '0x170 5x9'}
      - {series: 'process_files_open_files{job="flare", instance="a"}', values: '900x180'}
      - {series: 'process_files_max_files{job="flare", instance="a"}', values: '1000x180'}
      - {series: 'flare_requests_total{instance="a", operation="GetObject", status="200"}', values: '0+90x180'}
      - {series: 'flare_requests_total{instance="a", operation="GetObject", status="503"}', values: '0+10x180'}
      - {series: 'flare_request_seconds_bucket{instance="a", operation="HeadObject", le="3"}', values: '0+10x180'}
      - {series: 'flare_request_seconds_bucket{instance="a", operation="HeadObject", le="10"}', values: '0+100x180'}
      - {series: 'flare_request_seconds_bucket{instance="a", operation="HeadObject", le="+Inf"}', values: '0+100x180'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="FlareDown"}', value: 1}
          - {labels: '{alertname="FlareRestarts"}', value: 1}
          - {labels: '{alertname="FlareNoLeader"}', value: 1}
          - {labels: '{alertname="FlareNoSession"}', value: 1}
          - {labels: '{alertname="FlareNodeUnusable"}', value: 1}
          - {labels: '{alertname="FlareDiskFailed"}', value: 1}
          - {labels: '{alertname="FlareNoFailureTolerated"}', value: 1}
          - {labels: '{alertname="FlareSpaceShort"}', value: 1}
          - {labels: '{alertname="FlareMetadataDiskShort"}', value: 1}
          - {labels: '{alertname="FlareKeyOnlyInMemory"}', value: 1}
          - {labels: '{alertname="FlareVaultFails"}', value: 1}
          - {labels: '{alertname="FlareMetadataFilesLost"}', value: 1}
          - {labels: '{alertname="FlareRequiredFiles"}', value: 1}
          - {labels: '{alertname="FlareSnapshotFails"}', value: 1}
          - {labels: '{alertname="FlareRepairStuck"}', value: 1}
          - {labels: '{alertname="FlareWorkerAlarm"}', value: 1}
          - {labels: '{alertname="FlareScrubOverdue"}', value: 1}
          - {labels: '{alertname="FlareDamagedCopies"}', value: 1}
          - {labels: '{alertname="FlareBackupOverdue"}', value: 1}
          - {labels: '{alertname="FlareBackupFailed"}', value: 1}
          - {labels: '{alertname="FlareCertificateExpires"}', value: 1}
          - {labels: '{alertname="FlareCertificateStale"}', value: 1}
          - {labels: '{alertname="FlareAuditFailing"}', value: 1}
          - {labels: '{alertname="FlareAuditLinesDropped"}', value: 1}
          - {labels: '{alertname="FlareEventsLagging"}', value: 1}
          - {labels: '{alertname="FlareEventsLost"}', value: 1}
          - {labels: '{alertname="FlareEventsDiscarded"}', value: 1}
          - {labels: '{alertname="FlareReplicationLagging"}', value: 1}
          - {labels: '{alertname="FlareReplicationUnavailable"}', value: 1}
          - {labels: '{alertname="FlareReplicationFailed"}', value: 1}
          - {labels: '{alertname="FlareReplicationChangesLost"}', value: 1}
          - {labels: '{alertname="FlareChangeLogFilling"}', value: 1}
          - {labels: '{alertname="FlareChangesDropped"}', value: 1}
          - {labels: '{alertname="FlareOpenFiles"}', value: 1}
          - {labels: '{alertname="FlareErrors"}', value: 1}
          - {labels: '{alertname="FlareSlow"}', value: 1}

  - name: a new leader neither resets an alert nor reports an old loss
    interval: 1m
    input_series:
      - {series: 'flare_replication_failed_versions{instance="a", bucket="b", target="t", destination="d"}', values: '5x19 stale'}
      - {series: 'flare_replication_failed_versions{instance="b", bucket="b", target="t", destination="d"}', values: '_x20 5x5'}
      - {series: 'flare_replication_lost_changes_total{instance="a", bucket="b", target="t", destination="d"}', values: '5x19 stale'}
      - {series: 'flare_replication_lost_changes_total{instance="b", bucket="b", target="t", destination="d"}', values: '_x20 5x5'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing", alertname=~"FlareReplication.*"})'
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="FlareReplicationFailed"}', value: 1}

  - name: an old backup without a schedule is not overdue
    interval: 1m
    input_series:
      - {series: 'flare_backup_age_seconds{instance="a"}', values: '999999x180'}
      - {series: 'flare_backup_interval_seconds{instance="a"}', values: '0x180'}
      - {series: 'flare_backup_failed{instance="a"}', values: '0x180'}
      - {series: 'flare_backup_rehearsal{instance="a"}', values: '0x180'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3h
        exp_samples: []

  - name: a first backup that is still running is not overdue
    interval: 1m
    input_series:
      - {series: 'flare_backup_age_seconds{instance="a"}', values: 'NaN+0x180'}
      - {series: 'flare_backup_interval_seconds{instance="a"}', values: '60x180'}
      - {series: 'flare_backup_failed{instance="a"}', values: '0x180'}
      - {series: 'flare_backup_rehearsal{instance="a"}', values: '0x180'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3h
        exp_samples: []

  - name: a restored store reports only that it is paused
    interval: 1m
    input_series:
      - {series: 'flare_backup_age_seconds{instance="a"}', values: '7201x180'}
      - {series: 'flare_backup_interval_seconds{instance="a"}', values: '3600x180'}
      - {series: 'flare_backup_failed{instance="a"}', values: '1x180'}
      - {series: 'flare_backup_rehearsal{instance="a"}', values: '1x180'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3h
        exp_samples: [{labels: '{alertname="FlareRestoreNotResumed"}', value: 1}]
