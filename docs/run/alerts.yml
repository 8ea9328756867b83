# Alert rules for Prometheus. The job must be named snowflk.
# docs/OPERATIONS.md says what to do for each alert.
groups:
  - name: snowflk
    rules:
      - alert: SnowflkNodeDown
        expr: up{job="snowflk"} == 0
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "Prometheus cannot reach the node." }
      - alert: SnowflkNoLeader
        expr: snowflk_raft_has_leader == 0
        for: 15s
        labels: { severity: critical }
        annotations: { summary: "The node has no leader and cannot serve commands." }
      - alert: SnowflkPeerDown
        expr: snowflk_raft_peer_up == 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "The node is disconnected from a peer." }
      - alert: SnowflkUnhealthy
        expr: snowflk_healthy == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "The node is hung or has withdrawn from the cluster." }
      - alert: SnowflkLeaderChanges
        expr: increase(snowflk_raft_leader_changes_total[15m]) > 4
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "The leader changes often." }
      - alert: SnowflkFollowerLags
        expr: snowflk_raft_follower_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "A member is far behind the leader." }
      - alert: SnowflkProposalsFail
        expr: rate(snowflk_raft_proposals_failed_total[5m]) >
          0.01 * rate(snowflk_raft_proposals_total[5m])
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "More than 1% of writes fail." }
      - alert: SnowflkSlowDisk
        expr: histogram_quantile(0.99, rate(snowflk_disk_fsync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "The p99 fsync latency exceeds 250 ms." }
      - alert: SnowflkDiskLow
        expr: snowflk_disk_free_bytes < 0.1 * snowflk_disk_size_bytes
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Less than 10% of the disk is free." }
      - alert: SnowflkDiskFull
        expr: snowflk_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "The disk is full." }
      - alert: SnowflkDeadData
        expr: snowflk_bitcask_dead_bytes > 3 * snowflk_bitcask_live_bytes + 2^30
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "Merges are not reclaiming dead data fast enough." }
      - alert: SnowflkRepaired
        expr: increase(snowflk_bitcask_repairs_total[1h]) > 0
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "The node has repaired corrupt data." }
      - alert: SnowflkStatesDiffer
        expr: snowflk_raft_states_differ == 1
        for: 15s
        labels: { severity: critical }
        annotations: { summary: "Replica states have diverged." }
      - alert: SnowflkLoginsRefused
        expr: increase(snowflk_resp_logins_refused_total[5m]) > 20
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Many logins are failing." }
      - alert: SnowflkCertificateEnds
        expr: snowflk_tls_certificate_end_timestamp_seconds - time() < 30 * 86400
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "The certificate or its CA expires within 30 days." }
      - alert: SnowflkReloadFailed
        expr: snowflk_reload_failed == 1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Reload failed: the users file or a certificate is invalid." }
      - alert: SnowflkProtectionDiffers
        expr: >
          snowflk_protection_digest != on (cluster_id) group_left
          quantile by (cluster_id) (0.5, snowflk_protection_digest)
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "Users or TLS modes differ between members." }
