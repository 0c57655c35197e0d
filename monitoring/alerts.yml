# Prometheus alerting rules. Severity `page` needs immediate attention; `warn` needs attention within a day.
# The alert table in docs/guides/monitoring.md is generated from this file, and links are relative to that page.
# The `for` durations are longer than the restart of a single node.
groups:
  - name: cluster
    rules:
      - alert: NoActiveController
        expr: sum by (cluster) (ottla_controller_active) != 1 or absent(ottla_controller_active)
        for: 30s
        labels: {severity: page}
        annotations:
          summary: The cluster has no active controller, so topics, settings and leaders cannot change. After `broker.session.timeout.ms`, the polls of consumer groups, reads from `latest` and writes with `acks=1` or `acks=0` also fail. Writes with `acks=all` and reads of existing records continue while a partition's in-sync replicas are running.
          remedy: Run `ottla quorum status` and start the controllers that are down. A majority must be running. If a controller reports corrupt files, see [Recovery](recovery.md).
      - alert: QuorumMarginGone
        expr: >-
          sum by (cluster, instance) (
            (ottla_raft_peer_ack_age_seconds < bool 2) * on (cluster, instance, peer, directory) ottla_raft_peer_voter
          ) < on (cluster, instance) floor(ottla_raft_voters / 2) + 1
          and on (cluster, instance) ottla_raft_voters > 2
          or count by (cluster, instance) (ottla_raft_peer_voter == 0)
          and on (cluster, instance) ottla_raft_voters < 3
        for: 2m
        labels: {severity: page}
        annotations:
          summary: If one more controller fails, the quorum loses its majority and the cluster has no active controller.
          remedy: Run `ottla quorum status` to find the unresponsive controller. Start it or [replace it](recovery.md#repairing-a-controller). If the quorum has observers and fewer than three voters, run `ottla quorum add-voter`.
      - alert: OfflinePartitions
        expr: max by (cluster) (ottla_controller_partitions{state="offline"}) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: Some partitions have no leader. Clients can neither produce to them nor consume from them.
          remedy: Run `ottla status` and start the brokers that are down. If the brokers are permanently lost, see [Recovery](recovery.md#offline-partitions).
      - alert: UnderMinIsr
        expr: max by (cluster) (ottla_controller_partitions{state="under_min_isr"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: Some partitions reject writes because fewer than `min.insync.replicas` replicas are in sync.
          remedy: Run `ottla status` and start the brokers that are down.
      - alert: UnderReplicated
        expr: >-
          max by (cluster) (ottla_controller_partitions{state="under_replicated"}) > 0
          unless on (cluster) max by (cluster) (ottla_controller_brokers{state="draining"}) > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: Some partitions have replicas that are out of sync.
          remedy: Check whether a broker is down or slow. The panel "Follower lag" shows which leaders have lagging followers. Check the disks and network of those followers.
      - alert: BrokerFenced
        expr: max by (cluster) (ottla_controller_brokers{state="fenced"}) > 0
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: A broker is fenced because the controllers do not receive its heartbeats.
          remedy: Run `ottla status` to find the broker. If it is permanently lost, run `ottla brokers decommission`.
      - alert: BrokerDegraded
        expr: ottla_broker_degraded > 0 or ottla_log_dirs_hung > 0
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: A broker is much slower than the others, or one of its disks hangs. Its partitions may have one copy fewer in sync.
          remedy: Run `ottla status` to see the cause, and [repair the disk, the network or the machine](degraded-brokers.md#finding-the-cause).
      - alert: BalancePaused
        expr: max by (cluster) (ottla_controller_balance_paused) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: More than 40% of the brokers are fenced, so the controller neither replaces lost replicas nor balances load.
          remedy: Run `ottla status`, and look for a common cause such as a failed zone or network. See [Too many fenced brokers](maintenance.md#too-many-fenced-brokers).
      - alert: UncleanElection
        expr: sum by (cluster) (increase(ottla_controller_unclean_elections_total[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: An unclean election chose a leader that may lack acknowledged records.
          remedy: An operator requested the election, or the topic's settings allow it. Search the active controller's log for `event=unclean_election` to find the partitions, and notify the owners of their consumers.
      - alert: ReplicaAlarm
        expr: sum by (cluster, instance, kind) (increase(ottla_replica_alarms_total[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: A replica has lost committed records.
          remedy: Preserve the disk. Search the broker's log for `event=alarm` to find the cause. Compare the replicas with `ottla partitions describe TOPIC --digests`.
      - alert: ReplicaDiverged
        expr: sum by (cluster, instance) (ottla_replicas{state="diverged"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A replica has committed records that its leader lacks, and has stopped replicating.
          remedy: Run `ottla status` to find the partitions. Reassign them without this broker, and then with it. The broker keeps each old log as a `.stray` directory.
      - alert: IsrChurn
        expr: sum by (cluster, instance) (rate(ottla_isr_changes_total{kind="shrink"}[10m])) > 0.05
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: Replicas repeatedly drop out of the ISR.
          remedy: Check the followers' fsync latency, JVM pauses and network.
      - alert: ElectionStorm
        expr: sum by (cluster) (increase(ottla_raft_elections_total{result=~"won|lost"}[10m])) > 6
        labels: {severity: warn}
        annotations:
          summary: The controllers repeatedly elect a new leader.
          remedy: The controllers' disks or CPUs are too slow for the election timeout. Check their fsync latency and CPU limits.
      - alert: MetadataLag
        # Uses the controllers' commit index, because a broker that cannot reach them underestimates its own lag.
        expr: max by (cluster) (ottla_raft_commit_index) - on (cluster) group_right () ottla_metadata_applied_index > 1000
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: A broker's metadata (topics, settings and leaders) is out of date.
          remedy: The broker is slow or cannot reach the controllers. Check its log.
      - alert: GroupLagGrows
        expr: deriv(sum by (cluster, group, topic) (ottla_group_lag_records)[15m:1m]) > 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: A consumer group's lag is growing because the group consumes more slowly than producers write.
          remedy: Run `ottla groups describe GROUP`. Add consumers, up to the number of partitions, or find out why the consumers are slow.

  - name: requests
    rules:
      - alert: RequestsFail
        expr: >-
          sum by (cluster) (rate(http_server_requests_seconds_count{outcome="SERVER_ERROR"}[5m]))
          / sum by (cluster) (rate(http_server_requests_seconds_count[5m])) > 0.01
        for: 5m
        labels: {severity: page}
        annotations:
          summary: More than 1% of requests fail with a server error.
          remedy: Check the panel "Errors by code" and look up the [error codes](../reference/rest-api.md#errors-and-retries).
      - alert: ProducersEvicted
        expr: increase(ottla_producer_evictions_total[15m]) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A broker moves the state of idle producers to disk, because its memory for [producer state](sizing.md#per-broker-limits) is nearly full. Their retries are still detected.
          remedy: Reuse producers instead of creating one for each record, lower `producer.id.expiration.ms`, or give all brokers a larger heap.
      - alert: ProducersDelayed
        expr: rate(ottla_producer_delays_total[5m]) > 0
        for: 6m
        labels: {severity: page}
        annotations:
          summary: New Kafka producers cannot write to a broker, because active producers fill its memory for [producer state](sizing.md#per-broker-limits).
          remedy: Stop the application that creates many producers, or give all brokers a larger heap.
      - alert: BrokerOverloaded
        expr: sum by (cluster, instance) (rate(ottla_errors_total{code="42902"}[5m])) > 0.1
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: A broker is overloaded and rejects requests with status 429 (error code 42902).
          remedy: Throttle the busiest producers with quotas, or add brokers and reassign partitions to them.
      - alert: IdempotencyKeysRejected
        expr: sum by (cluster, instance) (increase(ottla_idempotency_rejections_total[10m])) > 0
        labels: {severity: warn}
        annotations:
          summary: A broker has no memory for new [idempotency keys](../reference/safe-retries.md#key-retention) or producer sessions, and rejects them.
          remedy: Give all brokers a larger heap, send more records per request, or lower `idempotency.min.window.ms`. If `ottla_idempotency_sessions` is high, make clients reuse their `Producer-Id`.
      - alert: AtomicWriteKeysRejected
        expr: sum by (cluster, instance) (increase(ottla_transaction_key_rejections_total[10m])) > 0
        labels: {severity: warn}
        annotations:
          summary: A broker has no memory for the idempotency keys of new atomic writes, and rejects them with status 429 (error code 42903).
          remedy: Give all brokers a larger heap, add brokers, or lower `idempotency.min.window.ms`.
      - alert: SlowWrites
        expr: >-
          histogram_quantile(0.99, sum by (cluster, le) (
            rate(http_server_requests_seconds_bucket{method="POST",uri=~"/topics/.*|/v3/.*/records:batch"}[5m]))) > 0.5
          or histogram_quantile(0.99, sum by (cluster, le) (
            rate(ottla_request_seconds_bucket{operation="produce",phase="remote"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: The p99 produce latency is above 500 ms.
          remedy: Find the slow phase in the panel "Request latency by phase". `remote` indicates slow fsyncs or lagging followers, `local` the leader's disk, and `queue` a wait for earlier batches of the partition.

      - alert: NodeRefused
        expr: sum by (cluster, instance, reason) (increase(ottla_node_auth_refused_total[10m])) > 0
        labels: {severity: warn}
        annotations:
          summary: The internal listener rejected a request that failed node authentication.
          remedy: Look for a node with an outdated secret or for an unauthorized caller. See [Security](../reference/security.md#authentication-failures).
      - alert: LoginsFail
        expr: sum by (cluster) (rate(ottla_auth_total{result="failure"}[5m])) > 5
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: Many authentication attempts fail with a wrong password or API key.
          remedy: Look for a client with an outdated password or for password guessing. See [Security](../reference/security.md#clients).
      - alert: CertificateExpires
        expr: ottla_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warn}
        annotations:
          summary: A node's certificate expires within two weeks.
          remedy: Renew the certificate files. See [TLS](../reference/security.md#tls).

  - name: nodes
    rules:
      - alert: NodeDown
        expr: up{job="ottla"} == 0
        for: 3m
        labels: {severity: warn}
        annotations:
          summary: A node does not respond on its management port.
          remedy: Start the node. Check its log to find out why it exited.
      - alert: NodeRestarts
        expr: changes(process_start_time_seconds{job="ottla"}[15m]) > 3
        labels: {severity: warn}
        annotations:
          summary: A node restarts repeatedly.
          remedy: Check the last lines of the node's log before each restart.
      - alert: LogDirOffline
        expr: ottla_log_dirs_offline > 0 or ottla_log_dir_bytes{kind="total"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A log directory is offline. Its partitions are available only from replicas on other brokers.
          remedy: Search the broker's log for `event=alarm kind=LOG_DIRECTORY_OFFLINE` to find the directory. Replace the disk and restart the broker.
      - alert: JournalCorrupt
        expr: ottla_journal_corruptions_total > 0 unless ottla_journal_corruptions_total offset 1h > 0
        labels: {severity: page}
        annotations:
          summary: A broker found its journal corrupt at startup and may have lost acknowledged records.
          remedy: Check the disk, and search the broker's log for `event=alarm kind=JOURNAL_CORRUPT`. The broker catches up from the leaders. A partition without another complete replica needs an unclean election.
      - alert: RecoveryUnfinished
        expr: max by (cluster) (ottla_recovery_in_progress) > 0
        for: 1h
        labels: {severity: warn}
        annotations:
          summary: A quorum recovery is unfinished, so subscriptions, retention, compaction and balancing are paused and disk usage grows.
          remedy: Check `ottla quorum status` and the retention settings, and run `ottla quorum recover --finish`.
      - alert: LogsKept
        expr: sum by (cluster, instance) (ottla_log_kept_partitions) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A broker keeps logs that the metadata of a quorum recovery does not account for. Clients cannot read their records.
          remedy: Search the broker's log for `event=log_kept`. Delete the `.kept.stray` directories once you no longer need the records.
      - alert: MetadataImageOutdated
        expr: ottla_metadata_image_outdated_seconds > 900
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A broker has not updated its copy of the metadata for 15 minutes. A quorum recovery from that copy would lose more changes.
          remedy: Check the free disk space, and search the broker's log for `event=metadata_image_not_written`.
      - alert: DiskFull
        expr: min by (cluster, instance, dir) (ottla_log_dir_bytes{kind="free"} / ignoring (kind) ottla_log_dir_bytes{kind="total"}) < 0.05 or ottla_log_dirs_full > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A log directory has less than 5% free space, or cannot be written. Its partitions reject writes unless enough other in-sync replicas have space.
          remedy: Reduce `retention.ms` or `retention.bytes` of the largest topics, or reassign partitions to other brokers. If a queue holds records back, also reduce `retention.queue.grace.ms`.
      - alert: DiskFills
        expr: >-
          ottla_log_dir_bytes{kind="free"} / ignoring (kind) ottla_log_dir_bytes{kind="total"} < 0.15
          or predict_linear(ottla_log_dir_bytes{kind="free"}[2h], 4 * 3600) < 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: A log directory has less than 15% free space, or is predicted to be full within four hours.
          remedy: Reduce `retention.ms` or `retention.bytes` of the largest topics, or reassign partitions to other brokers. If a queue holds records back, also reduce `retention.queue.grace.ms`.
      - alert: SlowDisk
        expr: >-
          histogram_quantile(0.99, sum by (cluster, instance, le) (
            rate(ottla_log_force_seconds_bucket[5m]) or rate(ottla_raft_force_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: The p99 fsync latency is above 100 ms.
          remedy: Check whether another process is using the disk or the disk is failing. A slow disk can cause the active controller to lose its leadership.
      - alert: FewFileDescriptors
        expr: process_files_open_files{job="ottla"} / process_files_max_files{job="ottla"} > 0.8
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A node uses more than 80% of its file descriptor limit.
          remedy: Raise the open file limit. Each connection needs one descriptor, and each open log segment needs three.
      - alert: ClockWrong
        expr: abs(ottla_clock_offset_seconds) > 10
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A broker's system clock differs from the clocks of most other brokers, or has jumped back. Record timestamps do not follow that clock.
          remedy: Correct the clock of the broker's host, and check that time synchronization works (`timedatectl`, `chronyc tracking`). After a correction backwards, the alert ends within an hour.
      - alert: CompactionBehind
        expr: ottla_log_cleaner_max_compaction_delay_seconds > 600 or ottla_log_cleaner_time_since_last_run_seconds > 3600 or ottla_log_cleaner_uncleanable_partitions > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: A broker's compaction passes fail, take more than an hour, or miss `max.compaction.lag.ms` by more than ten minutes. Compacted topics grow, and deleted values stay readable.
          remedy: Free disk space if the log has `event=cleaning_put_off`. Otherwise, see [Compaction](sizing.md#compaction).
      - alert: CompactionAwaitsReplica
        expr: ottla_log_cleaner_partitions_awaiting_replicas > 0
        for: 1h
        labels: {severity: warn}
        annotations:
          summary: A leader keeps expired tombstones or transaction markers, because an assigned replica does not have them yet.
          remedy: Restore the broker of the under-replicated partitions, or decommission it.

  - name: queues
    rules:
      - alert: QueueBacklogGrows
        expr: >-
          max by (cluster, queue) (ottla_queue_available_records) > 1000
          and deriv(max by (cluster, queue) (ottla_queue_available_records)[15m:1m]) > 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: A queue or subscription has more than 1,000 available records, and their number is growing.
          remedy: Add workers, or raise `max_in_flight`. See [Queue problems](troubleshooting.md#queue-and-subscription-problems).
      - alert: QueueRecordsOld
        expr: max by (cluster, queue) (ottla_queue_oldest_age_seconds) > 900
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: The oldest unsettled record of a queue or subscription has been due for more than 15 minutes.
          remedy: Check that the workers are running, or that the subscription is active. See [Queue problems](troubleshooting.md#queue-and-subscription-problems).
      - alert: QueueDeadLetters
        # The total moves between brokers with the queue's coordinator, so each broker's series is compared with itself.
        expr: max by (cluster, queue) (delta(ottla_queue_dead_records[15m])) > 0
        labels: {severity: warn}
        annotations:
          summary: A queue or subscription has given up on records, because a worker rejected them or their last delivery failed.
          remedy: Read the reasons in the [dead letters](../reference/queues.md#dead-letters), fix the cause, and redrive the records.
      - alert: QueueDeadLettersStuck
        expr: max by (cluster, queue) (ottla_queue_pending_dead_letters) > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: A broker cannot write to a dead-letter topic. The dead records count toward `max_in_flight`, so deliveries eventually stop.
          remedy: Search the brokers' logs for `event=dead_letter_not_written`. Re-create or repair the dead-letter topic.
      - alert: QueueRecordsLost
        expr: sum by (cluster, instance) (increase(ottla_queue_lost_records_total[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: Records were deleted from their topic before a queue or subscription settled them.
          remedy: Find the queue with `ottla queues list` or `ottla_queue_records_lost`. Raise its topic's `retention.queue.grace.ms` or `retention.bytes`, and add workers. If a share consumer has created the queue, make retention wait with `ottla queues alter`, or delete the queue if it is unused. A new queue on a compacted topic also counts the topic's earlier gaps.
      - alert: HeapStateFull
        expr: sum by (cluster, instance) (ottla_heap_share_used_bytes) / on (cluster, instance) ottla_heap_state_limit_bytes > 0.75
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: A broker's state uses more than 75% of the total in the [heap plan](sizing.md#heap-plan). The rest may be reserved for other kinds of state, so the broker may reject growth.
          remedy: Find the largest shares in `ottla_heap_share_used_bytes`. Delete state that is not needed, or give all brokers a larger heap.
      - alert: QueueMemoryFull
        expr: >-
          ottla_queue_memory_used_bytes / ottla_queue_memory_limit_bytes > 0.9
          or ottla_queue_memory_largest_owner_bytes / ottla_queue_memory_limit_bytes > 0.45
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: The unsettled records of a broker's queues, or of one owner's, use more than 90% of their [memory limit](../reference/queues.md#limits). At the limit, queues stop reading new records.
          remedy: Look for many delayed records or retries in the panel "Leased and delayed records". Repair failing receivers, or give all brokers a larger heap.
      - alert: QueueBlocked
        expr: max by (cluster, queue) (ottla_queue_blocked) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A subscription posts no records, or a queue copies no dead letters, because its owner is not authorized. Or a quorum recovery holds a queue.
          remedy: Read `blocked_reason` in the description. Restore the permissions, or give the queue [another owner](../reference/security.md#owners). Delete or seek a [held queue](quorum-recovery.md#held-queues).
      - alert: SubscriptionDisabled
        expr: max by (cluster, queue) (ottla_queue_disabled) > 0
        labels: {severity: warn}
        annotations:
          summary: A push subscription is disabled because its receiver responded with status 410.
          remedy: Correct the URL or the receiver, and then [resume the subscription](../reference/webhooks.md#responses-and-retries). Delete the subscription if it is no longer needed.

  - name: transactions
    rules:
      - alert: TransactionOpenLong
        # Kafka's Java client has a default timeout of one minute. The threshold rises by as much as
        # transaction.max.timeout.ms exceeds its default of 15 minutes.
        expr: max by (cluster) (ottla_transaction_oldest_open_age_seconds) > 120 unless max by (cluster) (ottla_transaction_oldest_open_age_seconds) <= max by (cluster) (ottla_transaction_max_timeout_seconds) - 900 + 120
        for: 3m
        labels: {severity: warn}
        annotations:
          summary: A transaction has been open for more than two minutes, plus the time by which `transaction.max.timeout.ms` exceeds its default. Consumers of its partitions receive no later records until it ends.
          remedy: Run `ottla transactions list`. Restart the producer, or [abort the transaction](../reference/transactions.md#aborting-a-transaction).
      - alert: TransactionHanging
        # Two minutes above transaction.max.timeout.ms, and never below the threshold for its default of 15 minutes.
        expr: max by (cluster) (ottla_transaction_oldest_open_age_seconds) > 1020 unless max by (cluster) (ottla_transaction_oldest_open_age_seconds) <= max by (cluster) (ottla_transaction_max_timeout_seconds) + 120
        for: 3m
        labels: {severity: page}
        annotations:
          summary: A partition has a transaction that is older than `transaction.max.timeout.ms`, and neither its coordinator nor the partition's leader can end it.
          remedy: Restore the offline partitions, if there are any. Otherwise, see [Hanging transactions](../reference/transactions.md#hanging-transactions).
      - alert: HangingTransactionEnded
        expr: sum by (cluster, instance) (increase(ottla_transactions_hanging_ended_total[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: A leader has ended a [hanging transaction](../reference/transactions.md#hanging-transactions), whose outcome may differ in its other partitions.
          remedy: Search the broker's log for `event=hanging_transaction_ended`, and compare the logged offsets with the transaction's other partitions.

  # Only brokers with remote.storage.url have these metrics.
  - name: tiered-storage
    rules:
      - alert: UploadsOverdue
        expr: max by (cluster, instance) (ottla_remote_upload_overdue_seconds{kind="tiered"}) > 300
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Records of a tiered topic have waited for their upload more than five minutes longer than `remote.flush.ms`. A restore would lack them, and they cannot leave the broker's disk.
          remedy: Run `ottla storage status` to find the topic and the error. If there is no error, check the bandwidth to the bucket and `remote.log.manager.copy.max.bytes.per.second`.
      - alert: CopyOverdue
        expr: max by (cluster, instance) (ottla_remote_upload_overdue_seconds{kind="copy"}) > 300
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: The bucket's copy of a compacted topic is more than five minutes older than `remote.flush.ms` allows. A restore would return outdated values.
          remedy: Run `ottla storage status` to find the topic and the error. If there is no error, a copy takes too long, so raise `remote.flush.ms` or the bandwidth.
      - alert: RemoteObjectCorrupt
        expr: sum by (cluster, instance) (increase(ottla_remote_corrupt_objects_total[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: An object in the bucket is missing, corrupt or detached from its log. Consumers and restores cannot read its records.
          remedy: Find the object with `ottla storage status`, or search the broker's log for `event=remote_object_corrupt`. Restore it from the bucket's versions or a replica of the bucket, and check that no lifecycle rule deletes objects. If the log has `event=remote_records_detached` instead, see the troubleshooting table of the tiered storage guide.
      - alert: RemoteDeletionsFailing
        # A broker retries at least once an hour.
        expr: sum by (cluster, instance) (increase(ottla_remote_errors_total{operation="delete"}[70m])) > 0
        for: 2h
        labels: {severity: warn}
        annotations:
          summary: The broker cannot list or delete objects in the bucket. Expired and deleted records stay there.
          remedy: Run `ottla storage status` for the cause, and check the bucket's permissions. The broker retries within an hour.
      - alert: CheckpointFailing
        expr: max by (cluster) (ottla_remote_checkpoint_failing) > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: The cluster's checkpoints in the bucket fail or are incomplete. A restore would use outdated topics, users or offsets, and new tiered topics may not start to upload.
          remedy: Run `ottla storage status` for the cause. Check the bucket's credentials, and restore offline partitions of the internal topics.

  # Only brokers of a cluster with a mirror have these metrics.
  - name: mirrors
    rules:
      - alert: MirrorBehind
        expr: >-
          max by (cluster, mirror) (ottla_mirror_lag_seconds) > 300
          or max by (cluster, mirror) (ottla_mirror_sync_age_seconds) > 300
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A mirror's records, or its topics, settings and group offsets, are more than five minutes behind the source. A failover would lose the newer changes.
          remedy: Run `ottla mirrors describe MIRROR`, and add `--topic` for the errors of a topic's partitions. Resume the mirror if it is paused. If there is no error, check the bandwidth, and the source's quotas and open transactions. The first copy of a large topic also causes this alert.
      - alert: MirrorFailed
        expr: max by (cluster, mirror) (ottla_mirror_failed_topics) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A mirror no longer copies a topic, because the topic has diverged from the source, or was deleted or re-created there. The topic stays readable.
          remedy: Run `ottla mirrors describe MIRROR` for the topic and the reason. To keep its records and make it writable, run `ottla mirrors failover`. To start a new copy, delete the local topic. See [Mirrors](../reference/mirrors.md).
      - alert: MirrorRecordsLost
        # A broker can skip offsets before its first scrape, and increase() does not count a series' first value.
        # Stranded offsets remain until the mirror is deleted, so only their growth counts. Their gauge drops to 0 while
        # another broker takes over the synchronization, so it is compared with its earlier maximum.
        expr: >-
          sum by (cluster, mirror) (increase(ottla_mirror_skipped_offsets_total[10m])) > 0
          or sum by (cluster, mirror) (
            ottla_mirror_skipped_offsets_total unless last_over_time(ottla_mirror_skipped_offsets_total[1h] offset 10m)
          ) > 0
          or (
            max by (cluster, mirror) (ottla_mirror_stranded_offsets) > 0
            unless max by (cluster, mirror) (ottla_mirror_stranded_offsets)
            <= max by (cluster, mirror) (max_over_time(ottla_mirror_stranded_offsets[1h] offset 10m))
          )
        labels: {severity: page}
        annotations:
          summary: The source deleted records before a mirror copied them, or it has records that a promoted topic lacks.
          remedy: Run `ottla mirrors describe MIRROR`. If a topic has stranded offsets, stop the producers that still write to the source, and save the source's records from `promoted_offset` on. If `ottla_mirror_skipped_offsets_total` has risen, raise the source's retention, and notify the owners of the consumers.
