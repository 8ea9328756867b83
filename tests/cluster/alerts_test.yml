# A promtool test. A node is healthy for 20 minutes, and then triggers every alert.
rule_files: [../../docs/run/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - series: up{job="snowflk"}
        values: 1x20 0x20
      - series: snowflk_raft_has_leader
        values: 1x20 0x20
      - series: snowflk_raft_peer_up
        values: 1x20 0x20
      - series: snowflk_healthy
        values: 1x20 0x20
      - series: snowflk_raft_leader_changes_total
        values: 1x10 3x9 3+1x20
      - series: snowflk_raft_follower_lag_entries
        values: 500x20 50000x20
      - series: snowflk_raft_proposals_failed_total
        values: 0+1x20 20+100x20
      - series: snowflk_raft_proposals_total
        values: 0+1000x20 21000+1000x20
      - series: snowflk_disk_fsync_duration_seconds_bucket{le="0.128"}
        values: 0+9x20 180x20
      - series: snowflk_disk_fsync_duration_seconds_bucket{le="0.512"}
        values: 0+9x20 189+9x20
      - series: snowflk_disk_fsync_duration_seconds_bucket{le="+Inf"}
        values: 0+9x20 189+9x20
      - series: snowflk_disk_free_bytes
        values: 11x20 9x20
      - series: snowflk_disk_size_bytes
        values: 100x20 100x20
      - series: snowflk_disk_full
        values: 0x20 1x20
      - series: snowflk_bitcask_dead_bytes
        values: 3e9x20 5e9x20
      - series: snowflk_bitcask_live_bytes
        values: 1e9x20 1e9x20
      - series: snowflk_bitcask_repairs_total
        values: 0x20 1x20
      - series: snowflk_raft_states_differ
        values: 0x20 1x20
      - series: snowflk_resp_logins_refused_total
        values: 0+1x20 20+10x20
      - series: snowflk_tls_certificate_end_timestamp_seconds
        values: 2593500x20 2593500x20
      - series: snowflk_reload_failed
        values: 0x20 1x20
      - series: snowflk_protection_digest{cluster_id="7",instance="n1"}
        values: 5x20 5x20
      - series: snowflk_protection_digest{cluster_id="7",instance="n2"}
        values: 5x20 5x20
      - series: snowflk_protection_digest{cluster_id="7",instance="n3"}
        values: 5x20 9x20
    promql_expr_test:
      - expr: count_over_time(ALERTS[20m])
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="SnowflkNodeDown"}', value: 1 }
          - { labels: '{alertname="SnowflkNoLeader"}', value: 1 }
          - { labels: '{alertname="SnowflkPeerDown"}', value: 1 }
          - { labels: '{alertname="SnowflkUnhealthy"}', value: 1 }
          - { labels: '{alertname="SnowflkLeaderChanges"}', value: 1 }
          - { labels: '{alertname="SnowflkFollowerLags"}', value: 1 }
          - { labels: '{alertname="SnowflkProposalsFail"}', value: 1 }
          - { labels: '{alertname="SnowflkSlowDisk"}', value: 1 }
          - { labels: '{alertname="SnowflkDiskLow"}', value: 1 }
          - { labels: '{alertname="SnowflkDiskFull"}', value: 1 }
          - { labels: '{alertname="SnowflkDeadData"}', value: 1 }
          - { labels: '{alertname="SnowflkRepaired"}', value: 1 }
          - { labels: '{alertname="SnowflkStatesDiffer"}', value: 1 }
          - { labels: '{alertname="SnowflkLoginsRefused"}', value: 1 }
          - { labels: '{alertname="SnowflkCertificateEnds"}', value: 1 }
          - { labels: '{alertname="SnowflkReloadFailed"}', value: 1 }
          - { labels: '{alertname="SnowflkProtectionDiffers"}', value: 1 }
