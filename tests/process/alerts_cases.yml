# Cases for `promtool test rules`: what the rules of deploy/alerts.yml say about given series. test_alerts.py runs them.
rule_files: [../../deploy/alerts.yml]
evaluation_interval: 15s

tests:
  - name: a cluster at work, whose nodes are scraped at different moments, raises no alert; then n1 and n2 are gone
    interval: 15s
    input_series:
      - { series: 'up{job="troupe",instance="n1"}', values: "1x39 0x40" }
      - { series: 'up{job="troupe",instance="n2"}', values: "1x39 0x40" }
      - { series: 'up{job="troupe",instance="n3"}', values: "1x80" }
      - { series: 'troupe_raft_has_leader{job="troupe",instance="n1"}', values: "1x39 stale" }
      - { series: 'troupe_raft_has_leader{job="troupe",instance="n2"}', values: "1x39 stale" }
      - { series: 'troupe_raft_has_leader{job="troupe",instance="n3"}', values: "1x39 0x40" }
      - { series: 'troupe_raft_commit_index{job="troupe",instance="n1"}', values: "150000+150000x39 stale" }
      - { series: 'troupe_raft_applied_index{job="troupe",instance="n3"}', values: "0+150000x39 5850000x40" }
    alert_rule_test:
      - { eval_time: 9m, alertname: TroupeNodeDown }
      - { eval_time: 9m, alertname: TroupeNoLeader }
      - { eval_time: 9m, alertname: TroupeNodeWithoutLeader }
      - { eval_time: 9m, alertname: TroupeNodeBehind }
      - eval_time: 15m
        alertname: TroupeNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: troupe }
            exp_annotations:
              summary: troupe has no leader
              description: >-
                Writes and linearizable reads fail with 503 on every node; stale reads work where a node answers. Start
                the missing nodes: a leader needs a majority of the voters.
              runbook: docs/operate/troubleshooting.md#there-is-no-leader
      - { eval_time: 15m, alertname: TroupeNodeWithoutLeader }

  - name: n2 applies nothing, and n3 knows no leader
    interval: 15s
    input_series:
      - { series: 'troupe_raft_has_leader{job="troupe",instance="n1"}', values: "1x40" }
      - { series: 'troupe_raft_has_leader{job="troupe",instance="n2"}', values: "1x40" }
      - { series: 'troupe_raft_has_leader{job="troupe",instance="n3"}', values: "0x40" }
      - { series: 'troupe_raft_commit_index{job="troupe",instance="n1"}', values: "100+10x40" }
      - { series: 'troupe_raft_applied_index{job="troupe",instance="n1"}', values: "100+10x40" }
      - { series: 'troupe_raft_applied_index{job="troupe",instance="n2"}', values: "100x40" }
      - { series: 'troupe_raft_applied_index{job="troupe",instance="n3"}', values: "0x40" }
    alert_rule_test:
      - { eval_time: 9m, alertname: TroupeNoLeader }
      - eval_time: 9m
        alertname: TroupeNodeWithoutLeader
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n3 }
            exp_annotations:
              summary: n3 has no leader, but other nodes of troupe have one
              description: >-
                Clients of this node get 503, except for stale reads. It cannot reach the other nodes, or waits to be
                added as a member.
              runbook: docs/operate/troubleshooting.md#one-node-is-cut-off
      - eval_time: 9m
        alertname: TroupeNodeBehind
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n2 }
            exp_annotations:
              summary: n2 is more than a minute behind the log of troupe
              description: >-
                Its stale reads are old, and its linearizable reads wait or fail. It may be loading a snapshot. Until it
                has caught up, do not count on it when another node fails.
              runbook: docs/operate/troubleshooting.md#a-follower-lags

  - name: n1 is nearly full, the disk of n2 cannot take another snapshot and syncs slowly, and a joining node knows no disk
    interval: 1m
    input_series:
      - { series: 'troupe_disk_free_bytes{job="troupe",instance="n1"}', values: "4294967296x30" }
      - { series: 'troupe_disk_size_bytes{job="troupe",instance="n1"}', values: "107374182400x30" }
      - { series: 'troupe_memory_logical_bytes{job="troupe",instance="n1"}', values: "2147483648x30" }
      - { series: 'troupe_disk_free_bytes{job="troupe",instance="n2"}', values: "1073741824x30" }
      - { series: 'troupe_disk_size_bytes{job="troupe",instance="n2"}', values: "10737418240x30" }
      - { series: 'troupe_memory_logical_bytes{job="troupe",instance="n2"}', values: "2147483648x30" }
      - { series: 'troupe_disk_free_bytes{job="troupe",instance="n3"}', values: "53687091200x30" }
      - { series: 'troupe_disk_size_bytes{job="troupe",instance="n3"}', values: "107374182400x30" }
      - { series: 'troupe_memory_logical_bytes{job="troupe",instance="n3"}', values: "2147483648x30" }
      - { series: 'troupe_disk_free_bytes{job="troupe",instance="n4"}', values: "0x30" }
      - { series: 'troupe_disk_size_bytes{job="troupe",instance="n4"}', values: "0x30" }
      - { series: 'troupe_memory_logical_bytes{job="troupe",instance="n4"}', values: "0x30" }
      - { series: 'troupe_log_sync_duration_seconds_bucket{job="troupe",instance="n1",le="0.004"}', values: "0+100x30" }
      - { series: 'troupe_log_sync_duration_seconds_bucket{job="troupe",instance="n1",le="1.024"}', values: "0+100x30" }
      - { series: 'troupe_log_sync_duration_seconds_bucket{job="troupe",instance="n1",le="+Inf"}', values: "0+100x30" }
      - { series: 'troupe_log_sync_duration_seconds_bucket{job="troupe",instance="n2",le="0.512"}', values: "0+50x30" }
      - { series: 'troupe_log_sync_duration_seconds_bucket{job="troupe",instance="n2",le="1.024"}', values: "0+100x30" }
      - { series: 'troupe_log_sync_duration_seconds_bucket{job="troupe",instance="n2",le="+Inf"}', values: "0+100x30" }
    alert_rule_test:
      - { eval_time: 5m, alertname: TroupeDiskNearlyFull }
      - eval_time: 20m
        alertname: TroupeDiskNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n1 }
            exp_annotations:
              summary: The disk of n1 (troupe) has only 4GiB left
              description: &nearly_full >-
                Clients notice nothing yet. When the next snapshot or log segment does not fit, the node counts as full,
                and writes may be refused. Add space or delete keys, and look for other files on the same disk.
              runbook: docs/operate/troubleshooting.md#the-disk-fills-up
          - exp_labels: { severity: warning, job: troupe, instance: n2 }
            exp_annotations:
              summary: The disk of n2 (troupe) has only 1GiB left
              description: *nearly_full
              runbook: docs/operate/troubleshooting.md#the-disk-fills-up
      - eval_time: 20m
        alertname: TroupeSlowSyncs
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n2 }
            exp_annotations:
              summary: The 99th percentile of log syncs on n2 (troupe) is 1.014s
              description: >-
                Writes wait for the disks of a majority, so one slow disk costs little, and two of three slow down every
                write. The disk may be shared, worn out or throttled; good ones sync within 10 ms.
              runbook: docs/operate/troubleshooting.md#a-disk-is-slow-or-hangs

  - name: the disk of n1 hangs, and that of n2 is slow
    interval: 15s
    input_series:
      - { series: 'troupe_log_stalled_seconds{job="troupe",instance="n1"}', values: "0+15x40" }
      - { series: 'troupe_log_stalled_seconds{job="troupe",instance="n2"}', values: "0 3 0 5 1x40" }
    alert_rule_test:
      - { eval_time: 0m, alertname: TroupeDiskHangs }
      - eval_time: 1m
        alertname: TroupeDiskHangs
        exp_alerts:
          - exp_labels: { severity: critical, job: troupe, instance: n1 }
            exp_annotations:
              summary: The disk of n1 (troupe) has stored nothing for 1m 0s
              description: >-
                Log entries wait for it, and the node answers neither writes nor linearizable reads. The cluster
                works while the disks of a majority do. Look at the disk, its controller or its network; stopping the
                node loses nothing.
              runbook: docs/operate/troubleshooting.md#a-disk-is-slow-or-hangs

  - name: the leader moves to and fro, and does not hear n3, which answers Prometheus until it is gone
    interval: 1m
    input_series:
      - { series: 'up{job="troupe",instance="n1"}', values: "1x40" }
      - { series: 'up{job="troupe",instance="n3"}', values: "1x20 0x20" }
      - { series: 'troupe_raft_leader_changes_total{job="troupe",instance="n1"}', values: "3x5 4 5 6x10 7x30" }
      - { series: 'troupe_raft_leader_changes_total{job="troupe",instance="n3"}', values: "3x40" }
      - { series: 'troupe_raft_follower_last_contact_seconds{job="troupe",instance="n1",member="n2"}', values: "0x40" }
      - { series: 'troupe_raft_follower_last_contact_seconds{job="troupe",instance="n1",member="n3"}', values: "0+60x40" }
    alert_rule_test:
      - { eval_time: 15m, alertname: TroupeFrequentLeaderChanges }
      - eval_time: 19m
        alertname: TroupeFrequentLeaderChanges
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe }
            exp_annotations:
              summary: troupe changed its leader 4 times within 15 minutes
              description: >-
                Writes wait or fail for a moment at each change. Look for slow disks, lost packets, and machines without
                CPU time or memory.
              runbook: docs/operate/troubleshooting.md#the-leader-changes-often
      - eval_time: 10m
        alertname: TroupeMemberNotHeard
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, member: n3 }
            exp_annotations:
              summary: The leader of troupe has had no contact with n3 for 10m 0s
              description: >-
                All nodes answer Prometheus, so the network between the nodes may be interrupted, or the node waits to be
                replaced. The cluster tolerates one failure less until the leader reaches it.
              runbook: docs/operate/troubleshooting.md#one-node-is-cut-off
      - { eval_time: 30m, alertname: TroupeMemberNotHeard }

  - name: the HTTPS certificate of n1 expires in less than 21 days
    interval: 15s
    input_series:
      - { series: 'troupe_http_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n1"}', values: "86400x40" }
      - { series: 'troupe_http_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n2"}', values: "1900800x40" }
    alert_rule_test:
      - eval_time: 0m
        alertname: TroupeHttpsCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n1 }
            exp_annotations:
              summary: The HTTPS certificate of n1 (troupe) expires in 1d 0h 0m 0s
              description: After that clients refuse the node, and it does not start again. Replace the files; no restart is needed.
              runbook: docs/operate/security.md#renewing-certificates

  - name: the certificate of the client port of n1 expires in less than 21 days
    interval: 15s
    input_series:
      - { series: 'troupe_client_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n1"}', values: "86400x40" }
      - { series: 'troupe_client_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n2"}', values: "1900800x40" }
    alert_rule_test:
      - eval_time: 0m
        alertname: TroupeClientPortCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n1 }
            exp_annotations:
              summary: The certificate of the client port of n1 (troupe) expires in 1d 0h 0m 0s
              description: After that C++ clients refuse the node, and it does not start again. Replace the files; no restart is needed.
              runbook: docs/operate/security.md#renewing-certificates

  - name: the certificate of the etcd port of n1 expires in less than 21 days
    interval: 15s
    input_series:
      - { series: 'troupe_etcd_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n1"}', values: "86400x40" }
      - { series: 'troupe_etcd_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n2"}', values: "1900800x40" }
    alert_rule_test:
      - eval_time: 0m
        alertname: TroupeEtcdPortCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n1 }
            exp_annotations:
              summary: The certificate of the etcd port of n1 (troupe) expires in 1d 0h 0m 0s
              description: After that etcd's clients refuse the node, and it does not start again. Replace the files; no restart is needed.
              runbook: docs/operate/security.md#renewing-certificates

  - name: one of two CAs of the clients expires in less than 21 days
    interval: 15s
    input_series:
      - { series: 'troupe_ca_expiry_timestamp_seconds{job="troupe",instance="n1",setting="client_tls.ca",subject="CN=old"}', values: "864000x40" }
      - { series: 'troupe_ca_expiry_timestamp_seconds{job="troupe",instance="n1",setting="client_tls.ca",subject="CN=new"}', values: "1900800x40" }
    alert_rule_test:
      - eval_time: 0m
        alertname: TroupeCaExpires
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n1, setting: client_tls.ca, subject: CN=old }
            exp_annotations:
              summary: A CA in client_tls.ca of n1 (troupe) expires in 10d 0h 0m 0s
              description: >-
                After that all certificates that rely on CN=old are refused. Change the CA, or remove it from the file if it
                is unused; no restart is needed.
              runbook: docs/operate/security.md#changing-the-ca

  - name: the last token of an administrator of one cluster expires in less than 21 days
    interval: 15s
    input_series:
      - { series: 'troupe_admin_token_expiry_timestamp_seconds{job="troupe",instance="n1"}', values: "86400x40" }
      - { series: 'troupe_admin_token_expiry_timestamp_seconds{job="troupe",instance="n2"}', values: "86400x40" }
      - { series: 'troupe_admin_token_expiry_timestamp_seconds{job="later",instance="n1"}', values: "1900800x40" }
      - { series: 'troupe_admin_token_expiry_timestamp_seconds{job="open",instance="n1"}', values: "Inf" }
    alert_rule_test:
      - eval_time: 0m
        alertname: TroupeAdminTokenExpires
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe }
            exp_annotations:
              summary: The last token of an administrator of troupe expires in 1d 0h 0m 0s
              description: >-
                The user, whom the log names, has no password and cannot log in afterwards. Set a password, create a token, or
                remove the user.
              runbook: docs/operate/security.md#when-an-administrators-token-expires

  - name: a tenth of the gRPC calls fail
    interval: 15s
    input_series:
      - { series: 'troupe_grpc_requests_total{job="troupe",instance="n1",code="ok"}', values: "0+90x60" }
      - { series: 'troupe_grpc_requests_total{job="troupe",instance="n1",code="server_error"}', values: "0+10x60" }
    alert_rule_test:
      - eval_time: 10m
        alertname: TroupeEtcdErrors
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe }
            exp_annotations:
              summary: 10% of the gRPC calls to troupe fail
              description: etcd's clients get UNAVAILABLE or DEADLINE_EXCEEDED. Their logs name the reason.
              runbook: docs/operate/troubleshooting.md#503-and-504-the-cluster-cannot-serve-a-request

  - name: the certificate of n2 expires in less than 21 days
    interval: 15s
    input_series:
      - { series: 'troupe_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n1"}', values: "1900800x40" }
      - { series: 'troupe_tls_certificate_expiry_timestamp_seconds{job="troupe",instance="n2"}', values: "1728000x40" }
    alert_rule_test:
      - eval_time: 0m
        alertname: TroupeCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n2 }
            exp_annotations:
              summary: The certificate of n2 (troupe) expires in 20d 0h 0m 0s
              description: >-
                After that the node cannot connect to others, and does not start again. Replace the certificate or, if
                that is what expires, its CA; no restart is needed.
              runbook: docs/operate/security.md#renewing-certificates

  - name: the parts of n1's memory grow from 60 to 70 % of its limit; n2 stays below, and n3 has no limit
    interval: 15s
    input_series:
      - { series: 'troupe_memory_resident_bytes{job="troupe",instance="n1",part="data"}', values: "300x60" }
      - { series: 'troupe_memory_resident_bytes{job="troupe",instance="n1",part="text_index"}', values: "300x19 400x40" }
      - { series: 'troupe_memory_limit_bytes{job="troupe",instance="n1"}', values: "1000x60" }
      - { series: 'troupe_memory_resident_bytes{job="troupe",instance="n2",part="data"}', values: "1280x60" }
      - { series: 'troupe_memory_limit_bytes{job="troupe",instance="n2"}', values: "2000x60" }
      - { series: 'troupe_memory_resident_bytes{job="troupe",instance="n3",part="data"}', values: "700x60" }
      - { series: 'troupe_memory_limit_bytes{job="troupe",instance="n3"}', values: "0x60" }
    alert_rule_test:
      - { eval_time: 9m, alertname: TroupeMemoryNearLimit }
      - eval_time: 11m
        alertname: TroupeMemoryNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n1 }
            exp_annotations:
              summary: n1 (troupe) uses 70% of its memory limit
              description: >-
                From 76 % on, writes with a put are refused. `troupe status` says what takes the memory. Delete keys, keep a
                prefix out of the index, or add memory.
              runbook: docs/operate/troubleshooting.md#memory-fills-up

  - name: n2 is without its indexes for five minutes
    interval: 15s
    input_series:
      - { series: 'troupe_search_index_missing{job="troupe",instance="n1"}', values: "0x60" }
      - { series: 'troupe_search_index_missing{job="troupe",instance="n2"}', values: "0x19 1x19 0x20" }
    alert_rule_test:
      - { eval_time: 4m, alertname: TroupeIndexMissing }
      - eval_time: 5m
        alertname: TroupeIndexMissing
        exp_alerts:
          - exp_labels: { severity: critical, job: troupe, instance: n2 }
            exp_annotations:
              summary: The search indexes of n2 (troupe) do not fit its memory limit
              description: The node serves keys, and answers searches with 503. Delete keys, index less, or add memory.
              runbook: docs/operate/troubleshooting.md#the-indexes-do-not-fit
      - { eval_time: 10m, alertname: TroupeIndexMissing }

  - name: one cluster has no continuous backup, and that of another stops after ten minutes
    interval: 1m
    input_series:
      - { series: 'troupe_backup_enabled{job="troupe-plain",instance="n1"}', values: "0x40" }
      - { series: 'troupe_backup_restorable_timestamp_seconds{job="troupe-plain",instance="n1"}', values: "0x40" }
      - { series: 'troupe_backup_enabled{job="troupe",instance="n1"}', values: "1x40" }
      - { series: 'troupe_backup_restorable_timestamp_seconds{job="troupe",instance="n1"}', values: "0+60x10 600x30" }
    alert_rule_test:
      - { eval_time: 24m, alertname: TroupeBackupBehind }
      - eval_time: 35m
        alertname: TroupeBackupBehind
        exp_alerts: &backup_behind
          - exp_labels: { severity: critical, job: troupe }
            exp_annotations:
              summary: The recent writes of troupe cannot be restored
              description: >-
                The continuous backup has stored nothing for a quarter of an hour, or has no full backup yet. troupe status
                shows the cause.
              runbook: docs/operate/backups.md#when-the-target-fails

  - name: the archive is dated a day ahead
    interval: 1m
    input_series:
      - { series: 'troupe_backup_enabled{job="troupe",instance="n1"}', values: "1x10" }
      - { series: 'troupe_backup_restorable_timestamp_seconds{job="troupe",instance="n1"}', values: "86400x10" }
    alert_rule_test:
      - { eval_time: 10m, alertname: TroupeBackupBehind, exp_alerts: *backup_behind }

  - name: audit lines are lost
    interval: 1m
    input_series:
      - { series: 'troupe_lost_audit_lines_total{job="troupe",instance="n1"}', values: "0x10 7x10" }
    alert_rule_test:
      - { eval_time: 9m, alertname: TroupeAuditLinesLost }
      - eval_time: 15m
        alertname: TroupeAuditLinesLost
        exp_alerts:
          - exp_labels: { severity: warning, job: troupe, instance: n1 }
            exp_annotations:
              summary: n1 (troupe) could not write audit lines
              description: Clients notice nothing. Check the reader of its standard error, or the disk of its log file.
              runbook: docs/operate/monitoring.md#the-log
