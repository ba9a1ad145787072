# Alerting rules for Prometheus. docs/operate/monitoring.md, "Alerts and dashboard", says how to use this file.
#
# A scrape job is one cluster, and its name begins with "troupe". Thresholds are suggestions: change them in your copy.
groups:
  - name: troupe
    rules:
      - alert: TroupeNodeDown
        expr: up{job=~"troupe.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} does not answer"
          description: >-
            Clients use the other nodes. The cluster works as long as a majority of its voters does, and tolerates one
            failure less until this node is back. A node also counts as down if it refuses the scraper's host name (421).
          runbook: docs/operate/troubleshooting.md#a-node-is-down-or-keeps-restarting

      - alert: TroupeNoLeader
        expr: max by (job) (troupe_raft_has_leader) == 0 or sum by (job) (up{job=~"troupe.*"}) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has no leader"
          description: >-
            Writes and linearizable reads fail with 503 on every node; stale reads work where a node answers. Start the
            missing nodes: a leader needs a majority of the voters.
          runbook: docs/operate/troubleshooting.md#there-is-no-leader

      - alert: TroupeNodeWithoutLeader
        expr: troupe_raft_has_leader == 0 and on (job) max by (job) (troupe_raft_has_leader) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no leader, but other nodes of {{ $labels.job }} have one"
          description: >-
            Clients of this node get 503, except for stale reads. It cannot reach the other nodes, or waits to be added
            as a member.
          runbook: docs/operate/troubleshooting.md#one-node-is-cut-off

      - alert: TroupeFrequentLeaderChanges
        expr: round(max by (job) (increase(troupe_raft_leader_changes_total[15m]))) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} changed its leader {{ $value }} times within 15 minutes"
          description: >-
            Writes wait or fail for a moment at each change. Look for slow disks, lost packets, and machines without
            CPU time or memory.
          runbook: docs/operate/troubleshooting.md#the-leader-changes-often

      # A node that does not answer the scraper either is reported by TroupeNodeDown.
      - alert: TroupeMemberNotHeard
        expr: >-
          max by (job, member) (troupe_raft_follower_last_contact_seconds) > 10
          unless on (job) min by (job) (up{job=~"troupe.*"}) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The leader of {{ $labels.job }} has had no contact with {{ $labels.member }} for {{ $value | humanizeDuration }}"
          description: >-
            All nodes answer Prometheus, so the network between the nodes may be interrupted, or the node waits to be
            replaced. The cluster tolerates one failure less until the leader reaches it.
          runbook: docs/operate/troubleshooting.md#one-node-is-cut-off

      # Compared with the past, because nodes are not scraped at the same moment.
      - alert: TroupeNodeBehind
        expr: >-
          troupe_raft_applied_index < on (job) group_left () max by (job) (troupe_raft_commit_index offset 1m)
          and troupe_raft_has_leader == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is more than a minute behind the log of {{ $labels.job }}"
          description: >-
            Its stale reads are old, and its linearizable reads wait or fail. It may be loading a snapshot. Until it has
            caught up, do not count on it when another node fails.
          runbook: docs/operate/troubleshooting.md#a-follower-lags

      - alert: TroupeNodeRestarts
        expr: changes(process_start_time_seconds{job=~"troupe.*"}[1h]) > 2
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} restarted {{ $value }} times within an hour"
          description: >-
            Requests in flight at a restart have no answer. The last lines of the node's log and its exit code say why it
            stopped; without such lines it was killed, perhaps for lack of memory.
          runbook: docs/operate/troubleshooting.md#a-node-is-down-or-keeps-restarting

      # A snapshot takes about as much space as the data.
      - alert: TroupeDiskNearlyFull
        expr: troupe_disk_free_bytes < 0.05 * troupe_disk_size_bytes or troupe_disk_free_bytes < troupe_memory_logical_bytes
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} ({{ $labels.job }}) has only {{ $value | humanize1024 }}B left"
          description: >-
            Clients notice nothing yet. When the next snapshot or log segment does not fit, the node counts as full, and
            writes may be refused. Add space or delete keys, and look for other files on the same disk.
          runbook: docs/operate/troubleshooting.md#the-disk-fills-up

      # 21 days, as long before as the log warns. Without [tls] there is no such metric.
      - alert: TroupeCertificateEnds
        expr: troupe_tls_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} ({{ $labels.job }}) expires in {{ $value | humanizeDuration }}"
          description: >-
            After that the node cannot connect to others, and does not start again. Replace the certificate or, if that is
            what expires, its CA; no restart is needed.
          runbook: docs/operate/security.md#renewing-certificates

      # Without [http.tls] there is no such metric.
      - alert: TroupeHttpsCertificateEnds
        expr: troupe_http_tls_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The HTTPS certificate of {{ $labels.instance }} ({{ $labels.job }}) expires in {{ $value | humanizeDuration }}"
          description: After that clients refuse the node, and it does not start again. Replace the files; no restart is needed.
          runbook: docs/operate/security.md#renewing-certificates

      # Without [client_tls] there is no such metric.
      - alert: TroupeClientPortCertificateEnds
        expr: troupe_client_tls_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of the client port of {{ $labels.instance }} ({{ $labels.job }}) expires in {{ $value | humanizeDuration }}"
          description: After that C++ clients refuse the node, and it does not start again. Replace the files; no restart is needed.
          runbook: docs/operate/security.md#renewing-certificates

      # Without [etcd.tls] there is no such metric.
      - alert: TroupeEtcdPortCertificateEnds
        expr: troupe_etcd_tls_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of the etcd port of {{ $labels.instance }} ({{ $labels.job }}) expires in {{ $value | humanizeDuration }}"
          description: After that etcd's clients refuse the node, and it does not start again. Replace the files; no restart is needed.
          runbook: docs/operate/security.md#renewing-certificates

      # One series for each CA in the files of TLS ports and of the embedding endpoint.
      - alert: TroupeCaExpires
        expr: troupe_ca_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: "A CA in {{ $labels.setting }} of {{ $labels.instance }} ({{ $labels.job }}) expires in {{ $value | humanizeDuration }}"
          description: >-
            After that all certificates that rely on {{ $labels.subject }} are refused. Change the CA, or remove it from the
            file if it is unused; no restart is needed.
          runbook: docs/operate/security.md#changing-the-ca

      # +Inf while there is no such token.
      - alert: TroupeAdminTokenExpires
        expr: min by (job) (troupe_admin_token_expiry_timestamp_seconds) - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The last token of an administrator of {{ $labels.job }} expires in {{ $value | humanizeDuration }}"
          description: >-
            The user, whom the log names, has no password and cannot log in afterwards. Set a password, create a token, or
            remove the user.
          runbook: docs/operate/security.md#when-an-administrators-token-expires

      - alert: TroupeDiskFull
        expr: troupe_disk_full == 1
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} ({{ $labels.job }}) is full"
          description: >-
            If the leader is full and no other node has space, writes that may grow the data get 503 (disk-full). Add
            space or delete keys; the node recovers by itself. Do not delete files in its data directory.
          runbook: docs/operate/troubleshooting.md#the-disk-fills-up

      - alert: TroupeDamagedValues
        expr: troupe_values_reads_total{result="failed"} > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} ({{ $labels.job }}) cannot read values on its disk"
          description: The node cannot repair them. Check the disk, and replace the node.
          runbook: docs/operate/values-on-disk.md#damaged-values

      - alert: TroupeDamagedFiles
        expr: increase(troupe_damaged_files_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} ({{ $labels.job }}) found a damaged {{ $labels.kind }} file"
          description: The node replaces the file from its memory, and its log names it. Check the disk.
          runbook: docs/operate/recovery.md#damaged-files

      - alert: TroupeAuditLinesLost
        expr: increase(troupe_lost_audit_lines_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} ({{ $labels.job }}) could not write audit lines"
          description: Clients notice nothing. Check the reader of its standard error, or the disk of its log file.
          runbook: docs/operate/monitoring.md#the-log

      - alert: TroupeReplicaDiffers
        expr: troupe_replica_differs == 1
        labels: { severity: critical }
        annotations:
          summary: "The data of {{ $labels.instance }} ({{ $labels.job }}) differs from that of other nodes"
          description: >-
            If a majority agrees against it, the node has stopped serving and has to be replaced. Otherwise it still
            serves. troupe verify shows the result of each node.
          runbook: docs/operate/recovery.md#a-node-whose-data-differs

      # Raise the 900 seconds if log_every is longer than a few minutes.
      - alert: TroupeBackupBehind
        expr: >-
          abs(time() - max by (job) (troupe_backup_restorable_timestamp_seconds)) > 900
          and max by (job) (troupe_backup_enabled) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The recent writes of {{ $labels.job }} cannot be restored"
          description: >-
            The continuous backup has stored nothing for a quarter of an hour, or has no full backup yet. troupe status
            shows the cause.
          runbook: docs/operate/backups.md#when-the-target-fails

      - alert: TroupeBackupFailing
        expr: max by (job) (troupe_backup_failing) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Uploads of the backup of {{ $labels.job }} keep failing"
          description: >-
            If only full backups or removals fail, every moment can still be restored, but the archive
            keeps growing. troupe status shows the cause.
          runbook: docs/operate/backups.md#when-the-target-fails

      # Syncs are counted when they complete, so TroupeSlowSyncs does not see this.
      - alert: TroupeDiskHangs
        expr: troupe_log_stalled_seconds > 10
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} ({{ $labels.job }}) has stored nothing for {{ $value | humanizeDuration }}"
          description: >-
            Log entries wait for it, and the node answers neither writes nor linearizable reads. The cluster works
            while the disks of a majority do. Look at the disk, its controller or its network; stopping the node loses
            nothing.
          runbook: docs/operate/troubleshooting.md#a-disk-is-slow-or-hangs

      - alert: TroupeSlowSyncs
        expr: >-
          histogram_quantile(0.99,
          sum by (job, instance, le) (rate(troupe_log_sync_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The 99th percentile of log syncs on {{ $labels.instance }} ({{ $labels.job }}) is {{ $value | humanizeDuration }}"
          description: >-
            Writes wait for the disks of a majority, so one slow disk costs little, and two of three slow down every
            write. The disk may be shared, worn out or throttled; good ones sync within 10 ms.
          runbook: docs/operate/troubleshooting.md#a-disk-is-slow-or-hangs

      - alert: TroupeMemoryNearQuota
        expr: max by (job) (troupe_memory_logical_bytes) / min by (job) (troupe_memory_quota_bytes) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} uses {{ $value | humanizePercentage }} of its memory quota"
          description: >-
            From 90 % on, reads at old revisions and older cursors get 410. At 100 % writes with a put are refused. Delete
            keys, or raise the quota on every node.
          runbook: docs/operate/troubleshooting.md#memory-fills-up

      - alert: TroupeMemoryQuotaReached
        expr: max by (job) (troupe_memory_alarm) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has reached its memory quota, or a node its memory limit"
          description: >-
            Writes with a put get 507 (memory-full). Reads and deletes continue. The alarm clears by itself when deletes have
            made room.
          runbook: docs/operate/troubleshooting.md#memory-fills-up

      - alert: TroupeMemoryNearLimit
        expr: sum by (job, instance) (troupe_memory_resident_bytes) / max by (job, instance) (troupe_memory_limit_bytes > 0) >= 0.7
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} ({{ $labels.job }}) uses {{ $value | humanizePercentage }} of its memory limit"
          description: >-
            From 76 % on, writes with a put are refused. `troupe status` says what takes the memory. Delete keys, keep a
            prefix out of the index, or add memory.
          runbook: docs/operate/troubleshooting.md#memory-fills-up

      - alert: TroupeIndexMissing
        expr: troupe_search_index_missing == 1
        labels: { severity: critical }
        annotations:
          summary: "The search indexes of {{ $labels.instance }} ({{ $labels.job }}) do not fit its memory limit"
          description: The node serves keys, and answers searches with 503. Delete keys, index less, or add memory.
          runbook: docs/operate/troubleshooting.md#the-indexes-do-not-fit

      - alert: TroupeErrors
        expr: >-
          sum by (job) (rate(troupe_http_requests_total{code="5xx",route!~"health|metrics"}[5m]))
          / sum by (job) (rate(troupe_http_requests_total{route!~"health|metrics"}[5m])) > 0.01
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.job }} fail"
          description: >-
            Clients get answers with status 5xx. The "type" in their bodies names the reason: no leader, overload, a full
            disk or the memory quota. After 503 nothing was applied; after 504 a write may have been applied.
          runbook: docs/operate/troubleshooting.md#503-and-504-the-cluster-cannot-serve-a-request

      # Without an `etcd` address there is no such metric.
      - alert: TroupeEtcdErrors
        expr: >-
          sum by (job) (rate(troupe_grpc_requests_total{code="server_error"}[5m]))
          / sum by (job) (rate(troupe_grpc_requests_total[5m])) > 0.01
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the gRPC calls to {{ $labels.job }} fail"
          description: etcd's clients get UNAVAILABLE or DEADLINE_EXCEEDED. Their logs name the reason.
          runbook: docs/operate/troubleshooting.md#503-and-504-the-cluster-cannot-serve-a-request

      - alert: TroupeOverloaded
        expr: >-
          rate(troupe_http_requests_overloaded_total[5m]) > 0 or rate(troupe_http_connections_refused_total[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} refuses requests or connections"
          description: >-
            Clients get 503 (overloaded) before anything was applied, and may try again later. Too many requests or
            connections are open at once.
          runbook: docs/operate/troubleshooting.md#a-node-is-overloaded

      - alert: TroupeSlowRequests
        expr: >-
          histogram_quantile(0.99,
          sum by (job, method, le) (rate(troupe_http_request_duration_seconds_bucket{route="kv"}[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The 99th percentile of {{ $labels.method }} requests for a key in {{ $labels.job }} is {{ $value | humanizeDuration }}"
          description: >-
            Clients wait. Usually a disk syncs slowly, or a machine lacks CPU time. Writes with ?embed=sync count as
            well, and wait for their vector. The nodes log slow requests.
          runbook: docs/operate/troubleshooting.md#requests-are-slow

      - alert: TroupeIndexBehind
        expr: troupe_search_indexed_revision < troupe_revision offset 1m
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The text index of {{ $labels.instance }} ({{ $labels.job }}) is more than a minute behind"
          description: >-
            Searches on this node wait or fail, or miss new values if the client accepts old results. After a start the
            indexes are built first. Reads and writes are not affected.
          runbook: docs/operate/troubleshooting.md#the-text-index-is-behind

      - alert: TroupeVectorsBehind
        expr: max by (job) (troupe_search_vector_revision) < max by (job) (troupe_revision offset 10m)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Values in {{ $labels.job }} have waited for their vectors for more than 10 minutes"
          description: >-
            Semantic search misses new values; full-text search finds them. The embedding endpoint may be slow or down,
            the model may have changed, or the memory quota is reached.
          runbook: docs/operate/troubleshooting.md#semantic-search-misses-values

      - alert: TroupeEmbeddingFails
        expr: max by (job) (troupe_embedding_failed) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} values in {{ $labels.job }} could not be embedded"
          description: >-
            Semantic search does not find these values; full-text search does. The leader's log says why.
            `troupe embeddings retry` tries them again.
          runbook: docs/operate/troubleshooting.md#semantic-search-misses-values

      - alert: TroupeSessionsNearLimit
        expr: max by (job) (troupe_sessions / troupe_sessions_max) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has {{ $value | humanizePercentage }} of the sessions that can be open"
          description: >-
            At the limit each new session evicts the one that was unused for longest. Its client must open another one, and
            cannot tell whether its last writes were applied. Let clients share connections, and close them.
          runbook: docs/operate/troubleshooting.md#too-many-sessions-or-idempotency-keys

      - alert: TroupeIdempotencyKeysNearLimit
        expr: max by (job) (troupe_idempotency_keys / troupe_idempotency_keys_max) > 0.8
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} remembers {{ $value | humanizePercentage }} of the idempotency keys that it can"
          description: >-
            At the limit, writes with a new Idempotency-Key get 503 (idempotency-full); writes without one are accepted.
            Each key is remembered for ten minutes.
          runbook: docs/operate/troubleshooting.md#too-many-sessions-or-idempotency-keys

      - alert: TroupeVersionsDiffer
        expr: count by (job) (count by (job, version) (troupe_build_info)) > 1
        for: 1d
        labels: { severity: info }
        annotations:
          summary: "The nodes of {{ $labels.job }} have run different versions for a day"
          description: Clients notice nothing, but an upgrade is unfinished. `troupe upgrade` names the version of each node.
          runbook: docs/operate/upgrade.md#an-upgrade-is-unfinished

      # The number is the newest feature level of this version.
      - alert: TroupeFeatureLevelHeld
        expr: max by (job) (troupe_feature_level) < 31
        for: 3d
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.job }} has been at feature level {{ $value }} for three days"
          description: >-
            Clients cannot use what a newer level adds. The level is held, or a member does not support the next one:
            `troupe upgrade` says which, and `troupe upgrade --release` lets the level rise.
          runbook: docs/operate/upgrade.md#an-upgrade-is-unfinished
