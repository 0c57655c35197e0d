# Alerts for Prometheus. `page` wants a person at once, `warn` within the day. Each has its line in docs/guides/monitoring.md, made from this file.
# Times are longer than what a restart of one node takes.
groups:
  - name: cluster
    rules:
      - alert: NoActiveController
        expr: sum by (cluster) (ottla_controller_active) != 1 or absent(ottla_controller_active)
        for: 30s
        labels: {severity: page}
        annotations:
          summary: Topics, settings and leaders cannot change; records go on being written and read where leaders live.
          remedy: "`ottla quorum status`; start the controllers that are down, a majority must run. If one says that its files are damaged, see [recovery](recovery.md)."
      - alert: QuorumMarginGone
        expr: >-
          sum by (cluster, instance) (
            (ottla_raft_peer_ack_age_seconds < bool 2) * on (cluster, instance, peer, directory) ottla_raft_peer_voter
          ) < on (cluster, instance) floor(ottla_raft_voters / 2) + 1
          and on (cluster, instance) ottla_raft_voters > 2
        for: 2m
        labels: {severity: page}
        annotations:
          summary: If one more controller fails, there is no active one.
          remedy: "`ottla quorum status` names the one that does not answer; start it, or [replace it](recovery.md#repairing-a-controller)."
      - alert: OfflinePartitions
        expr: max by (cluster) (ottla_controller_partitions{state="offline"}) > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: Partitions have no leader; their records can be neither written nor read.
          remedy: "`ottla status` names the brokers that are down; start them. When they are gone for good, see [recovery](recovery.md#offline-partitions)."
      - alert: UnderMinIsr
        expr: max by (cluster) (ottla_controller_partitions{state="under_min_isr"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: Partitions refuse records, since too few replicas are in sync.
          remedy: "`ottla status` names the brokers that are down; start them."
      - alert: UnderReplicated
        expr: >-
          max by (cluster) (ottla_controller_partitions{state="under_replicated"}) > 0
          unless on (cluster) max by (cluster) (ottla_controller_brokers{state="draining"}) > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: Some replicas lack records that others have.
          remedy: A broker is down, or too slow. The panel "Followers behind" shows whose followers wait; look at the disk and the network of the others.
      - alert: BrokerFenced
        expr: max by (cluster) (ottla_controller_brokers{state="fenced"}) > 0
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: The controllers do not hear from a broker.
          remedy: "`ottla status` names it. When it is gone for good, `ottla brokers decommission`."
      - alert: UncleanElection
        expr: sum by (cluster) (increase(ottla_controller_unclean_elections_total[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: A leader was elected that may lack acknowledged records.
          remedy: Somebody asked for it. `event=unclean_election` in the log of the active controller names the partitions; tell those who read them.
      - alert: ReplicaAlarm
        expr: sum by (cluster, instance, kind) (increase(ottla_replica_alarms_total[10m])) > 0
        labels: {severity: page}
        annotations:
          summary: Committed records are gone from a replica.
          remedy: Keep the disk. `event=alarm` in the broker's log says what happened; `ottla partitions describe TOPIC --digests` compares the replicas.
      - alert: IsrChurn
        expr: sum by (cluster, instance) (rate(ottla_isr_changes_total{kind="shrink"}[10m])) > 0.05
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: Replicas fall out of sync again and again.
          remedy: Look at the time of forced writes, at pauses of the JVM, and at the network of the followers.
      - alert: ElectionStorm
        expr: sum by (cluster) (increase(ottla_raft_elections_total{result=~"won|lost"}[10m])) > 6
        labels: {severity: warn}
        annotations:
          summary: The controllers elect a leader again and again.
          remedy: Their disks or processors are too slow for the election timeout; look at forced writes and at CPU limits.
      - alert: MetadataLag
        # Not what the broker believes: it may be cut off from the controllers.
        expr: max by (cluster) (ottla_raft_commit_index) - on (cluster) group_right () ottla_metadata_applied_index > 1000
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: A broker does not know the newest topics, settings and leaders.
          remedy: It is slow, or cut off from the controllers; look into its log.
      - alert: GroupLagGrows
        expr: deriv(sum by (cluster, group, topic) (ottla_group_lag_records)[15m:1m]) > 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: A consumer group reads more slowly than others write.
          remedy: "`ottla groups describe GROUP`; start more consumers, as many as there are partitions, or find out why they are slow."

  - name: requests
    rules:
      - alert: RequestsFail
        expr: >-
          sum by (cluster) (rate(http_server_requests_seconds_count{outcome="SERVER_ERROR"}[5m]))
          / sum by (cluster) (rate(http_server_requests_seconds_count[5m])) > 0.01
        for: 5m
        labels: {severity: page}
        annotations:
          summary: More than one request in a hundred fails.
          remedy: The panel "Errors by code" says why; [the codes](../reference/rest-api.md#errors).
      - alert: BrokerOverloaded
        expr: sum by (cluster, instance) (rate(ottla_errors_total{code="42902"}[5m])) > 0.1
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: A broker is overloaded and rejects requests with status 429 (error code 42902).
          remedy: Throttle the busiest producers with quotas, or add brokers and reassign partitions to them.
      - alert: SlowWrites
        expr: >-
          histogram_quantile(0.99, sum by (cluster, le) (
            rate(http_server_requests_seconds_bucket{method="POST",uri=~"/topics/.*|/v3/.*/records:batch"}[5m]))) > 0.5
          or histogram_quantile(0.99, sum by (cluster, le) (
            rate(ottla_request_seconds_bucket{operation="produce",phase="remote"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: One write in a hundred takes more than half a second.
          remedy: The panel "Parts of a request" says where. `remote` is forced writes and followers that are behind, `local` the leader's disk, `queue` earlier batches of the partition.

      - alert: NodeRefused
        expr: sum by (cluster, instance, reason) (increase(ottla_node_auth_refused_total[10m])) > 0
        labels: {severity: warn}
        annotations:
          summary: Somebody calls the internal listener who has not the right secret.
          remedy: A node with an old secret, or a stranger; see [security](../reference/security.md).
      - alert: LoginsFail
        expr: sum by (cluster) (rate(ottla_auth_total{result="failure"}[5m])) > 5
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: Many logins have a wrong password or key.
          remedy: A program with an old password, or somebody who guesses; see [security](../reference/security.md#clients).
      - alert: CertificateExpires
        expr: ottla_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warn}
        annotations:
          summary: A certificate of a node ends within two weeks.
          remedy: Renew its files; see [TLS](../reference/security.md#tls).

  - name: nodes
    rules:
      - alert: NodeDown
        expr: up{job="ottla"} == 0
        for: 3m
        labels: {severity: warn}
        annotations:
          summary: A node does not answer on its management port.
          remedy: Start it; its log says why it ended.
      - alert: NodeRestarts
        expr: changes(process_start_time_seconds{job="ottla"}[15m]) > 3
        labels: {severity: warn}
        annotations:
          summary: A node ends again and again.
          remedy: The last lines of its log, before each start, say why.
      - alert: LogDirOffline
        expr: ottla_log_dirs_offline > 0 or ottla_log_dir_bytes{kind="total"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A log directory cannot be used; its replicas are elsewhere only.
          remedy: "`event=alarm kind=LOG_DIRECTORY_OFFLINE` in the broker's log names it; replace the disk, and start the broker again."
      - alert: JournalCorrupt
        expr: ottla_journal_corruptions_total > 0 unless ottla_journal_corruptions_total offset 1h > 0
        labels: {severity: page}
        annotations:
          summary: A broker found its journal corrupt at startup and may have lost acknowledged records.
          remedy: "Check the disk; `event=alarm kind=JOURNAL_CORRUPT` in the broker's log has the details. The broker catches up from the leaders. A partition without another complete replica needs an unclean election."
      - alert: DiskFull
        expr: min by (cluster, instance, dir) (ottla_log_dir_bytes{kind="free"} / ignoring (kind) ottla_log_dir_bytes{kind="total"}) < 0.05
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Soon there is no room for records; the partitions there refuse them then.
          remedy: Shorten `retention.ms` or `retention.bytes` of the largest topics, or move partitions to other brokers.
      - alert: DiskFills
        expr: >-
          ottla_log_dir_bytes{kind="free"} / ignoring (kind) ottla_log_dir_bytes{kind="total"} < 0.15
          or predict_linear(ottla_log_dir_bytes{kind="free"}[2h], 4 * 3600) < 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: A disk is nearly full, or will be within four hours.
          remedy: As for `DiskFull`.
      - alert: SlowDisk
        expr: >-
          histogram_quantile(0.99, sum by (cluster, instance, le) (
            rate(ottla_log_force_seconds_bucket[5m]) or rate(ottla_raft_force_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: Forced writes take more than a tenth of a second.
          remedy: Another program uses the disk, or it is about to fail. On controllers it endangers the leader.
      - alert: FewFileDescriptors
        expr: process_files_open_files{job="ottla"} / process_files_max_files{job="ottla"} > 0.8
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A node can hardly open more files or connections.
          remedy: Raise the limit of open files; each connection needs one descriptor, and each open log segment three.
      - alert: ClockWrong
        expr: abs(ottla_clock_offset_seconds) > 10
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A broker's clock does not agree with those of most others, whose time its records get.
          remedy: Set the clock of its host, and see that it is kept right (`timedatectl`, `chronyc tracking`).
