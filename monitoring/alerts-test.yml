# promtool test rules monitoring/alerts-test.yml
# Each test has an unhealthy cluster ("ill"), for which the alert must fire, and a cluster that is healthy or only
# restarts a node ("well"), for which it must not fire.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: NoActiveController
    interval: 1m
    input_series:
      - {series: 'ottla_controller_active{cluster="ill",instance="1"}', values: '0x60'}
      - {series: 'ottla_controller_active{cluster="ill",instance="2"}', values: '0x60'}
      - {series: 'ottla_controller_active{cluster="well",instance="1"}', values: '1x60'}
      - {series: 'ottla_controller_active{cluster="well",instance="2"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="NoActiveController",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QuorumMarginGone
    interval: 1m
    input_series:
      - {series: 'ottla_raft_voters{cluster="ill",instance="1"}', values: '3x60'}
      - {series: 'ottla_raft_peer_voter{cluster="ill",instance="1",peer="2",directory="b"}', values: '1x60'}
      - {series: 'ottla_raft_peer_voter{cluster="ill",instance="1",peer="3",directory="c"}', values: '1x60'}
      - {series: 'ottla_raft_peer_ack_age_seconds{cluster="ill",instance="1",peer="2",directory="b"}', values: '0.1x60'}
      - {series: 'ottla_raft_peer_ack_age_seconds{cluster="ill",instance="1",peer="3",directory="c"}', values: '5+60x60'}
      - {series: 'ottla_raft_voters{cluster="well",instance="1"}', values: '3x60'}
      - {series: 'ottla_raft_peer_voter{cluster="well",instance="1",peer="2",directory="b"}', values: '1x60'}
      - {series: 'ottla_raft_peer_voter{cluster="well",instance="1",peer="3",directory="c"}', values: '1x60'}
      - {series: 'ottla_raft_peer_ack_age_seconds{cluster="well",instance="1",peer="2",directory="b"}', values: '0.1x60'}
      - {series: 'ottla_raft_peer_ack_age_seconds{cluster="well",instance="1",peer="3",directory="c"}', values: '0.2x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QuorumMarginGone",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QuorumMarginGone
    interval: 1m
    input_series:
      - {series: 'ottla_raft_voters{cluster="ill",instance="1"}', values: '1x60'}
      - {series: 'ottla_raft_peer_voter{cluster="ill",instance="1",peer="2",directory="b"}', values: '0x60'}
      - {series: 'ottla_raft_voters{cluster="well",instance="1"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QuorumMarginGone",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: OfflinePartitions
    interval: 1m
    input_series:
      - {series: 'ottla_controller_partitions{cluster="ill",instance="1",state="offline"}', values: '2x60'}
      - {series: 'ottla_controller_partitions{cluster="well",instance="1",state="offline"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="OfflinePartitions",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: UnderMinIsr
    interval: 1m
    input_series:
      - {series: 'ottla_controller_partitions{cluster="ill",instance="1",state="under_min_isr"}', values: '2x60'}
      - {series: 'ottla_controller_partitions{cluster="well",instance="1",state="under_min_isr"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="UnderMinIsr",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: UnderReplicated
    interval: 1m
    input_series:
      - {series: 'ottla_controller_partitions{cluster="ill",instance="1",state="under_replicated"}', values: '2x60'}
      - {series: 'ottla_controller_brokers{cluster="ill",instance="1",state="draining"}', values: '0x60'}
      - {series: 'ottla_controller_partitions{cluster="well",instance="1",state="under_replicated"}', values: '2x60'}
      - {series: 'ottla_controller_brokers{cluster="well",instance="1",state="draining"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="UnderReplicated",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: BrokerFenced
    interval: 1m
    input_series:
      - {series: 'ottla_controller_brokers{cluster="ill",instance="1",state="fenced"}', values: '1x60'}
      - {series: 'ottla_controller_brokers{cluster="well",instance="1",state="fenced"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="BrokerFenced",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: BrokerDegraded
    interval: 1m
    input_series:
      - {series: 'ottla_broker_degraded{cluster="ill",instance="1"}', values: '1x60'}
      - {series: 'ottla_broker_degraded{cluster="ill",instance="2"}', values: '0x60'}
      - {series: 'ottla_log_dirs_hung{cluster="ill",instance="2"}', values: '1x60'}
      - {series: 'ottla_broker_degraded{cluster="well",instance="1"}', values: '0x3 1x1 0x50'}
      - {series: 'ottla_log_dirs_hung{cluster="well",instance="1"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="BrokerDegraded",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 2}]
  - name: BalancePaused
    interval: 1m
    input_series:
      - {series: 'ottla_controller_balance_paused{cluster="ill",instance="1"}', values: '1x60'}
      - {series: 'ottla_controller_balance_paused{cluster="well",instance="1"}', values: '0x7 1x2 0x50'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="BalancePaused",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: UncleanElection
    interval: 1m
    input_series:
      - {series: 'ottla_controller_unclean_elections_total{cluster="ill",instance="1"}', values: '0x9 1x50'}
      - {series: 'ottla_controller_unclean_elections_total{cluster="well",instance="1"}', values: '1x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="UncleanElection",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: ReplicaAlarm
    interval: 1m
    input_series:
      - {series: 'ottla_replica_alarms_total{cluster="ill",instance="1",kind="follower_went_back"}', values: '0x9 1x50'}
      - {series: 'ottla_replica_alarms_total{cluster="well",instance="1",kind="follower_went_back"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="ReplicaAlarm",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: ReplicaDiverged
    interval: 1m
    input_series:
      - {series: 'ottla_replicas{cluster="ill",instance="1",state="diverged"}', values: '0x9 1x50'}
      - {series: 'ottla_replicas{cluster="well",instance="1",state="diverged"}', values: '0x14 1 0x45'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="ReplicaDiverged",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: IsrChurn
    interval: 1m
    input_series:
      - {series: 'ottla_isr_changes_total{cluster="ill",instance="1",kind="shrink"}', values: '0+6x60'}
      - {series: 'ottla_isr_changes_total{cluster="well",instance="1",kind="shrink"}', values: '0x20 100x40'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="IsrChurn",alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: ElectionStorm
    interval: 1m
    input_series:
      - {series: 'ottla_raft_elections_total{cluster="ill",instance="1",result="won"}', values: '0+1x60'}
      - {series: 'ottla_raft_elections_total{cluster="well",instance="1",result="won"}', values: '0x10 1x50'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="ElectionStorm",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: MetadataLag
    interval: 1m
    input_series:
      - {series: 'ottla_raft_commit_index{cluster="ill",instance="1"}', values: '9000+1x60'}
      - {series: 'ottla_metadata_applied_index{cluster="ill",instance="101"}', values: '4000x60'}
      - {series: 'ottla_raft_commit_index{cluster="well",instance="1"}', values: '9000+1x60'}
      - {series: 'ottla_metadata_applied_index{cluster="well",instance="101"}', values: '8990+1x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="MetadataLag",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: GroupLagGrows
    interval: 1m
    input_series:
      - {series: 'ottla_group_lag_records{cluster="ill",instance="1",group="g",topic="t"}', values: '0+100x60'}
      - {series: 'ottla_group_lag_records{cluster="well",instance="1",group="g",topic="t"}', values: '90000x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="GroupLagGrows",alertstate="firing"})
        eval_time: 45m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: RequestsFail
    interval: 1m
    input_series:
      - {series: 'http_server_requests_seconds_count{cluster="ill",instance="1",outcome="SERVER_ERROR"}', values: '0+5x60'}
      - {series: 'http_server_requests_seconds_count{cluster="ill",instance="1",outcome="SUCCESS"}', values: '0+100x60'}
      - {series: 'http_server_requests_seconds_count{cluster="well",instance="1",outcome="SERVER_ERROR"}', values: '0+1x60'}
      - {series: 'http_server_requests_seconds_count{cluster="well",instance="1",outcome="SUCCESS"}', values: '0+1000x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="RequestsFail",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: ProducersEvicted
    interval: 1m
    input_series:
      - {series: 'ottla_producer_evictions_total{cluster="ill",instance="1"}', values: '0x5 9000x55'}
      - {series: 'ottla_producer_evictions_total{cluster="well",instance="1"}', values: '9000x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="ProducersEvicted",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: ProducersDelayed
    interval: 1m
    input_series:
      - {series: 'ottla_producer_delays_total{cluster="ill",instance="1"}', values: '0+100x60'}
      - {series: 'ottla_producer_delays_total{cluster="well",instance="1"}', values: '0x11 50x49'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="ProducersDelayed",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: BrokerOverloaded
    interval: 1m
    input_series:
      - {series: 'ottla_errors_total{cluster="ill",instance="1",code="42902"}', values: '0+60x60'}
      - {series: 'ottla_errors_total{cluster="well",instance="1",code="42902"}', values: '0x9 100x50'}
      - {series: 'ottla_errors_total{cluster="well",instance="1",code="42901"}', values: '0+60x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="BrokerOverloaded",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: IdempotencyKeysRejected
    interval: 1m
    input_series:
      - {series: 'ottla_idempotency_rejections_total{cluster="ill",instance="1"}', values: '0x15 3x45'}
      - {series: 'ottla_idempotency_rejections_total{cluster="well",instance="1"}', values: '0 3x59'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="IdempotencyKeysRejected",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: AtomicWriteKeysRejected
    interval: 1m
    input_series:
      - {series: 'ottla_transaction_key_rejections_total{cluster="ill",instance="1"}', values: '0x15 3x45'}
      - {series: 'ottla_transaction_key_rejections_total{cluster="well",instance="1"}', values: '0 3x59'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="AtomicWriteKeysRejected",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: SlowWrites
    interval: 1m
    input_series:
      - {series: 'http_server_requests_seconds_bucket{cluster="ill",instance="1",method="POST",uri="/topics/{topic}",le="0.5"}', values: '0+100x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="ill",instance="1",method="POST",uri="/topics/{topic}",le="1.0"}', values: '0+110x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="ill",instance="1",method="POST",uri="/topics/{topic}",le="+Inf"}', values: '0+110x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="well",instance="1",method="POST",uri="/topics/{topic}",le="0.5"}', values: '0+100x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="well",instance="1",method="POST",uri="/topics/{topic}",le="1.0"}', values: '0+100x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="well",instance="1",method="POST",uri="/topics/{topic}",le="+Inf"}', values: '0+100x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="batches",instance="1",method="POST",uri="/v3/clusters/{cluster}/topics/{topic}/records:batch",le="0.5"}', values: '0+100x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="batches",instance="1",method="POST",uri="/v3/clusters/{cluster}/topics/{topic}/records:batch",le="1.0"}', values: '0+110x60'}
      - {series: 'http_server_requests_seconds_bucket{cluster="batches",instance="1",method="POST",uri="/v3/clusters/{cluster}/topics/{topic}/records:batch",le="+Inf"}', values: '0+110x60'}
      - {series: 'ottla_request_seconds_bucket{cluster="streams",instance="1",operation="produce",phase="remote",le="0.5"}', values: '0+100x60'}
      - {series: 'ottla_request_seconds_bucket{cluster="streams",instance="1",operation="produce",phase="remote",le="1.0"}', values: '0+110x60'}
      - {series: 'ottla_request_seconds_bucket{cluster="streams",instance="1",operation="produce",phase="remote",le="+Inf"}', values: '0+110x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="SlowWrites",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{cluster="ill"}', value: 1}
          - {labels: '{cluster="batches"}', value: 1}
          - {labels: '{cluster="streams"}', value: 1}
  - name: NodeRefused
    interval: 1m
    input_series:
      - {series: 'ottla_node_auth_refused_total{cluster="ill",instance="1",reason="no_credential"}', values: '0x9 1x50'}
      - {series: 'ottla_node_auth_refused_total{cluster="well",instance="1",reason="no_credential"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="NodeRefused",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: LoginsFail
    interval: 1m
    input_series:
      - {series: 'ottla_auth_total{cluster="ill",instance="1",mechanism="password",result="failure"}', values: '0+600x60'}
      - {series: 'ottla_auth_total{cluster="well",instance="1",mechanism="password",result="failure"}', values: '0+1x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="LoginsFail",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: CertificateExpires
    interval: 1m
    input_series:
      - {series: 'ottla_certificate_expiry_timestamp_seconds{cluster="ill",instance="1"}', values: '864000x60'}
      - {series: 'ottla_certificate_expiry_timestamp_seconds{cluster="well",instance="1"}', values: '2592000x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="CertificateExpires",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: NodeDown
    interval: 1m
    input_series:
      - {series: 'up{job="ottla",cluster="ill",instance="1"}', values: '0x60'}
      - {series: 'up{job="ottla",cluster="well",instance="1"}', values: '1x5 0x1 1x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="NodeDown",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: NodeRestarts
    interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="ottla",cluster="ill",instance="1"}', values: '0+100x60'}
      - {series: 'process_start_time_seconds{job="ottla",cluster="well",instance="1"}', values: '7x10 900x50'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="NodeRestarts",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: LogDirOffline
    interval: 1m
    input_series:
      - {series: 'ottla_log_dirs_offline{cluster="ill",instance="1"}', values: '1x60'}
      - {series: 'ottla_log_dirs_offline{cluster="well",instance="1"}', values: '0x60'}
      - {series: 'ottla_log_dir_bytes{cluster="well",instance="1",dir="/a",kind="total"}', values: '100x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="LogDirOffline",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: JournalCorrupt
    interval: 1m
    input_series:
      - {series: 'ottla_journal_corruptions_total{cluster="ill",instance="1",dir="/a"}', values: '1x60'}
      - {series: 'ottla_journal_corruptions_total{cluster="well",instance="1",dir="/a"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="JournalCorrupt",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: RecoveryUnfinished
    interval: 1m
    input_series:
      - {series: 'ottla_recovery_in_progress{cluster="ill",instance="1"}', values: '1x90'}
      - {series: 'ottla_recovery_in_progress{cluster="well",instance="1"}', values: '0x90'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="RecoveryUnfinished",alertstate="firing"})
        eval_time: 65m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: LogsKept
    interval: 1m
    input_series:
      - {series: 'ottla_log_kept_partitions{cluster="ill",instance="1"}', values: '3x90'}
      - {series: 'ottla_log_kept_partitions{cluster="well",instance="1"}', values: '0x90'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="LogsKept",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: MetadataImageOutdated
    interval: 1m
    input_series:
      - {series: 'ottla_metadata_image_outdated_seconds{cluster="ill",instance="1"}', values: '1000x90'}
      - {series: 'ottla_metadata_image_outdated_seconds{cluster="well",instance="1"}', values: '300x90'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="MetadataImageOutdated",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: DiskFull
    interval: 1m
    input_series:
      - {series: 'ottla_log_dir_bytes{cluster="ill",instance="1",dir="/a",kind="total"}', values: '100x60'}
      - {series: 'ottla_log_dir_bytes{cluster="ill",instance="1",dir="/a",kind="free"}', values: '4x60'}
      - {series: 'ottla_log_dir_bytes{cluster="well",instance="1",dir="/a",kind="total"}', values: '100x60'}
      - {series: 'ottla_log_dir_bytes{cluster="well",instance="1",dir="/a",kind="free"}', values: '20x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="DiskFull",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: DiskFills
    interval: 1m
    input_series:
      - {series: 'ottla_log_dir_bytes{cluster="ill",instance="1",dir="/a",kind="total"}', values: '100x60'}
      - {series: 'ottla_log_dir_bytes{cluster="ill",instance="1",dir="/a",kind="free"}', values: '90-1x60'}
      - {series: 'ottla_log_dir_bytes{cluster="well",instance="1",dir="/a",kind="total"}', values: '100x60'}
      - {series: 'ottla_log_dir_bytes{cluster="well",instance="1",dir="/a",kind="free"}', values: '40x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="DiskFills",alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: SlowDisk
    interval: 1m
    input_series:
      - {series: 'ottla_log_force_seconds_bucket{cluster="ill",instance="1",dir="/a",le="0.1"}', values: '0+100x60'}
      - {series: 'ottla_log_force_seconds_bucket{cluster="ill",instance="1",dir="/a",le="0.25"}', values: '0+110x60'}
      - {series: 'ottla_log_force_seconds_bucket{cluster="ill",instance="1",dir="/a",le="+Inf"}', values: '0+110x60'}
      - {series: 'ottla_log_force_seconds_bucket{cluster="well",instance="1",dir="/a",le="0.1"}', values: '0+100x60'}
      - {series: 'ottla_log_force_seconds_bucket{cluster="well",instance="1",dir="/a",le="0.25"}', values: '0+100x60'}
      - {series: 'ottla_log_force_seconds_bucket{cluster="well",instance="1",dir="/a",le="+Inf"}', values: '0+100x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="SlowDisk",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: FewFileDescriptors
    interval: 1m
    input_series:
      - {series: 'process_files_open_files{job="ottla",cluster="ill",instance="1"}', values: '90x60'}
      - {series: 'process_files_max_files{job="ottla",cluster="ill",instance="1"}', values: '100x60'}
      - {series: 'process_files_open_files{job="ottla",cluster="well",instance="1"}', values: '10x60'}
      - {series: 'process_files_max_files{job="ottla",cluster="well",instance="1"}', values: '100x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="FewFileDescriptors",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: ClockWrong
    interval: 1m
    input_series:
      - {series: 'ottla_clock_offset_seconds{cluster="ill",instance="1"}', values: '-3600x60'}
      - {series: 'ottla_clock_offset_seconds{cluster="well",instance="1"}', values: '0x5 60x3 0.1x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="ClockWrong",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: CompactionBehind
    interval: 1m
    input_series:
      - {series: 'ottla_log_cleaner_max_compaction_delay_seconds{cluster="ill",instance="1"}', values: '600+60x60'}
      - {series: 'ottla_log_cleaner_time_since_last_run_seconds{cluster="ill",instance="2"}', values: '3600+60x60'}
      - {series: 'ottla_log_cleaner_uncleanable_partitions{cluster="ill",instance="3"}', values: '1x60'}
      - {series: 'ottla_log_cleaner_max_compaction_delay_seconds{cluster="well",instance="1"}', values: '5x60'}
      - {series: 'ottla_log_cleaner_time_since_last_run_seconds{cluster="well",instance="1"}', values: '0+60x60'}
      - {series: 'ottla_log_cleaner_uncleanable_partitions{cluster="well",instance="1"}', values: '0x10 1x3 0x45'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="CompactionBehind",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{cluster="ill"}', value: 3}]
  - name: CompactionAwaitsReplica
    interval: 1m
    input_series:
      - {series: 'ottla_log_cleaner_partitions_awaiting_replicas{cluster="ill",instance="1"}', values: '2x70'}
      - {series: 'ottla_log_cleaner_partitions_awaiting_replicas{cluster="well",instance="1"}', values: '0x40 2x30'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="CompactionAwaitsReplica",alertstate="firing"})
        eval_time: 62m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QueueBacklogGrows
    interval: 1m
    input_series:
      - {series: 'ottla_queue_available_records{cluster="ill",instance="1",queue="jobs"}', values: '2000+100x60'}
      - {series: 'ottla_queue_available_records{cluster="well",instance="1",queue="draining"}', values: '90000-1000x60'}
      - {series: 'ottla_queue_available_records{cluster="well",instance="1",queue="small"}', values: '0+10x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QueueBacklogGrows",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QueueRecordsOld
    interval: 1m
    input_series:
      - {series: 'ottla_queue_oldest_age_seconds{cluster="ill",instance="1",queue="jobs"}', values: '0+60x60'}
      - {series: 'ottla_queue_oldest_age_seconds{cluster="well",instance="1",queue="jobs"}', values: '5x32 7200x3 5x25'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QueueRecordsOld",alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QueueDeadLetters
    interval: 1m
    input_series:
      - {series: 'ottla_queue_dead_records{cluster="ill",instance="1",queue="jobs"}', values: '7x15 9x45'}
      - {series: 'ottla_queue_dead_records{cluster="well",instance="1",queue="jobs"}', values: '7x15 stale'}
      - {series: 'ottla_queue_dead_records{cluster="well",instance="2",queue="jobs"}', values: '_x15 7x45'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QueueDeadLetters",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QueueDeadLettersStuck
    interval: 1m
    input_series:
      - {series: 'ottla_queue_pending_dead_letters{cluster="ill",instance="1",queue="jobs"}', values: '3x60'}
      - {series: 'ottla_queue_pending_dead_letters{cluster="well",instance="1",queue="jobs"}', values: '0x12 3x3 0x45'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QueueDeadLettersStuck",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QueueRecordsLost
    interval: 1m
    input_series:
      - {series: 'ottla_queue_lost_records_total{cluster="ill",instance="1"}', values: '0x5 40x55'}
      - {series: 'ottla_queue_lost_records_total{cluster="well",instance="1"}', values: '40x5 0x55'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QueueRecordsLost",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: HeapStateFull
    interval: 1m
    input_series:
      - {series: 'ottla_heap_share_used_bytes{cluster="ill",instance="1",share="queues"}', values: '40x60'}
      - {series: 'ottla_heap_share_used_bytes{cluster="ill",instance="1",share="producers"}', values: '40x60'}
      - {series: 'ottla_heap_state_limit_bytes{cluster="ill",instance="1"}', values: '100x60'}
      - {series: 'ottla_heap_share_used_bytes{cluster="well",instance="1",share="queues"}', values: '40x60'}
      - {series: 'ottla_heap_state_limit_bytes{cluster="well",instance="1"}', values: '100x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="HeapStateFull",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: QueueMemoryFull
    interval: 1m
    input_series:
      - {series: 'ottla_queue_memory_used_bytes{cluster="ill",instance="1"}', values: '95x60'}
      - {series: 'ottla_queue_memory_limit_bytes{cluster="ill",instance="1"}', values: '100x60'}
      - {series: 'ottla_queue_memory_largest_owner_bytes{cluster="ill",instance="2"}', values: '48x60'}
      - {series: 'ottla_queue_memory_limit_bytes{cluster="ill",instance="2"}', values: '100x60'}
      - {series: 'ottla_queue_memory_largest_owner_bytes{cluster="well",instance="1"}', values: '30x60'}
      - {series: 'ottla_queue_memory_used_bytes{cluster="well",instance="1"}', values: '50x60'}
      - {series: 'ottla_queue_memory_limit_bytes{cluster="well",instance="1"}', values: '100x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QueueMemoryFull",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{cluster="ill"}', value: 2}]
  - name: QueueBlocked
    interval: 1m
    input_series:
      - {series: 'ottla_queue_blocked{cluster="ill",instance="1",queue="hook"}', values: '0x2 1x58'}
      - {series: 'ottla_queue_blocked{cluster="well",instance="1",queue="hook"}', values: '0x8 1x2 0x50'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QueueBlocked",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: SubscriptionDisabled
    interval: 1m
    input_series:
      - {series: 'ottla_queue_disabled{cluster="ill",instance="1",queue="hook"}', values: '0x2 1x58'}
      - {series: 'ottla_queue_disabled{cluster="well",instance="1",queue="hook"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="SubscriptionDisabled",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: TransactionOpenLong
    interval: 1m
    input_series:
      - {series: 'ottla_transaction_oldest_open_age_seconds{cluster="ill",instance="1"}', values: '0+60x60'}
      - {series: 'ottla_transaction_oldest_open_age_seconds{cluster="well",instance="1"}', values: '1x6 61 121 181 1x50'}
      - {series: 'ottla_transaction_oldest_open_age_seconds{cluster="raised",instance="1"}', values: '2100+60x60'}
      - {series: 'ottla_transaction_max_timeout_seconds{cluster="raised",instance="1"}', values: '3600x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="TransactionOpenLong",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
      - expr: count by (cluster) (ALERTS{alertname="TransactionOpenLong",alertstate="firing"})
        eval_time: 17m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}, {labels: '{cluster="raised"}', value: 1}]
  - name: TransactionHanging
    interval: 1m
    input_series:
      # The partition gets a new leader after 19 minutes.
      - {series: 'ottla_transaction_oldest_open_age_seconds{cluster="ill",instance="1"}', values: '0+60x19 0x40'}
      - {series: 'ottla_transaction_oldest_open_age_seconds{cluster="ill",instance="2"}', values: '0x19 1200+60x40'}
      - {series: 'ottla_transaction_oldest_open_age_seconds{cluster="well",instance="1"}', values: '900x60'}
      - {series: 'ottla_transaction_oldest_open_age_seconds{cluster="raised",instance="1"}', values: '2280+60x60'}
      - {series: 'ottla_transaction_max_timeout_seconds{cluster="raised",instance="1"}', values: '3600x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="TransactionHanging",alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
      - expr: count by (cluster) (ALERTS{alertname="TransactionHanging",alertstate="firing"})
        eval_time: 29m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}, {labels: '{cluster="raised"}', value: 1}]
  - name: HangingTransactionEnded
    interval: 1m
    input_series:
      - {series: 'ottla_transactions_hanging_ended_total{cluster="ill",instance="1",result="aborted"}', values: '0x15 1x45'}
      - {series: 'ottla_transactions_hanging_ended_total{cluster="well",instance="1",result="aborted"}', values: '0 1x59'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="HangingTransactionEnded",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: UploadsOverdue
    interval: 1m
    input_series:
      - {series: 'ottla_remote_upload_overdue_seconds{cluster="ill",instance="1",kind="tiered"}', values: '0+60x60'}
      - {series: 'ottla_remote_upload_overdue_seconds{cluster="well",instance="1",kind="tiered"}', values: '30x10 400 460 0x48'}
      - {series: 'ottla_remote_upload_overdue_seconds{cluster="well",instance="1",kind="copy"}', values: '900x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="UploadsOverdue",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: CopyOverdue
    interval: 1m
    input_series:
      - {series: 'ottla_remote_upload_overdue_seconds{cluster="ill",instance="1",kind="copy"}', values: '0+60x60'}
      - {series: 'ottla_remote_upload_overdue_seconds{cluster="well",instance="1",kind="copy"}', values: '0x15 400+60x8 0x35'}
      - {series: 'ottla_remote_upload_overdue_seconds{cluster="well",instance="1",kind="tiered"}', values: '900x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="CopyOverdue",alertstate="firing"})
        eval_time: 23m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: RemoteObjectCorrupt
    interval: 1m
    input_series:
      - {series: 'ottla_remote_corrupt_objects_total{cluster="ill",instance="1"}', values: '0x15 1x45'}
      - {series: 'ottla_remote_corrupt_objects_total{cluster="well",instance="1"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="RemoteObjectCorrupt",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: RemoteDeletionsFailing
    interval: 1m
    input_series:
      - {series: 'ottla_remote_errors_total{cluster="ill",instance="1",operation="delete"}', values: '0x5 1x60 2x60 3x10'}
      - {series: 'ottla_remote_errors_total{cluster="well",instance="1",operation="delete"}', values: '0x5 1+1x20 21x110'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="RemoteDeletionsFailing",alertstate="firing"})
        eval_time: 130m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: CheckpointFailing
    interval: 1m
    input_series:
      - {series: 'ottla_remote_checkpoint_failing{cluster="ill",instance="1"}', values: '1x60'}
      - {series: 'ottla_remote_checkpoint_failing{cluster="well",instance="1"}', values: '0x10 1x4 0x45'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="CheckpointFailing",alertstate="firing"})
        eval_time: 14m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  - name: MirrorBehind
    interval: 1m
    input_series:
      - {series: 'ottla_mirror_lag_seconds{cluster="ill",instance="1",mirror="records"}', values: '0+60x60'}
      - {series: 'ottla_mirror_lag_seconds{cluster="ill",instance="2",mirror="records"}', values: '0x60'}
      - {series: 'ottla_mirror_lag_seconds{cluster="ill",instance="1",mirror="offsets"}', values: '0x60'}
      - {series: 'ottla_mirror_sync_age_seconds{cluster="ill",instance="1",mirror="offsets"}', values: '0+60x60'}
      - {series: 'ottla_mirror_lag_seconds{cluster="well",instance="1",mirror="a"}', values: '1x10 400 460 520 0x46'}
      - {series: 'ottla_mirror_sync_age_seconds{cluster="well",instance="1",mirror="a"}', values: '5x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="MirrorBehind",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{cluster="ill"}', value: 2}]
  - name: MirrorFailed
    interval: 1m
    input_series:
      - {series: 'ottla_mirror_failed_topics{cluster="ill",instance="1",mirror="a"}', values: '0x5 1x55'}
      - {series: 'ottla_mirror_failed_topics{cluster="ill",instance="2",mirror="a"}', values: '0x60'}
      - {series: 'ottla_mirror_failed_topics{cluster="well",instance="1",mirror="a"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="MirrorFailed",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{cluster="ill"}', value: 1}]
  # The healthy cluster has old losses, failed scrapes, and a change of the synchronizing broker.
  - name: MirrorRecordsLost
    interval: 1m
    input_series:
      - {series: 'ottla_mirror_skipped_offsets_total{cluster="ill",instance="1",mirror="skips"}', values: '0x25 9x35'}
      - {series: 'ottla_mirror_skipped_offsets_total{cluster="ill",instance="1",mirror="skips-at-start"}', values: '_x25 9x35'}
      - {series: 'ottla_mirror_stranded_offsets{cluster="ill",instance="1",mirror="strands"}', values: '4x25 9x35'}
      - {series: 'ottla_mirror_stranded_offsets{cluster="ill",instance="1",mirror="strands-at-start"}', values: '_x25 9x35'}
      - {series: 'ottla_mirror_skipped_offsets_total{cluster="well",instance="1",mirror="a"}', values: '9x18 stale _x2 9x38'}
      - {series: 'ottla_mirror_skipped_offsets_total{cluster="well",instance="2",mirror="a"}', values: '_x25 0x35'}
      - {series: 'ottla_mirror_stranded_offsets{cluster="well",instance="1",mirror="a"}', values: '9x18 0x41'}
      - {series: 'ottla_mirror_stranded_offsets{cluster="well",instance="2",mirror="a"}', values: '_x25 9x35'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="MirrorRecordsLost",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{cluster="ill"}', value: 4}]
      - expr: count by (cluster) (ALERTS{alertname="MirrorRecordsLost",alertstate="firing"})
        eval_time: 40m
        exp_samples: []
