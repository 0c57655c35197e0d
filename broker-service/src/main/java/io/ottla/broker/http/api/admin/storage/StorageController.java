package io.ottla.broker.http.api.admin.storage;

import io.ottla.broker.admin.storage.StorageAdmin;
import io.ottla.broker.admin.storage.StorageOverview;
import io.ottla.broker.checkpoint.AdoptionAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.remote.RemoteImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.wire.replica.StorageMessages.LeaderStatus;
import io.ottla.common.wire.replica.StorageMessages.StatusResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Reports the state of tiered storage, uploads on request, and adopts the objects of a lost cluster. */
@Tag(name = "Brokers")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/storage", produces = MediaTypes.JSON)
public final class StorageController {
  private static final long MAX_TIMEOUT_MS = 3_600_000;

  private final AdoptionAdmin adoptions;

  public StorageController(AdoptionAdmin adoptions) {
    this.adoptions = adoptions;
  }

  @Operation(operationId = "describeStorage", summary = "Get the state of tiered storage", description = """
      Every broker tests the bucket and reports the partitions that it leads. The response omits the topics that the \
      client may not describe.""")
  @ApiResponse(responseCode = "200", description = "The state, also if the cluster has no bucket or the bucket fails.")
  @ApiDoc(errors = ErrorResponse.CONFLICT)
  @GetMapping
  StorageResource describe(StorageAdmin storage, Resources at,
      @Parameter(description = "Reports only this topic, with its partitions.") @RequestParam(
          required = false) @Nullable String topic) {
    StorageOverview report = storage.status(topic);
    RemoteImage remote = report.remote();
    return new StorageResource("KafkaStorage", at.metadata("/storage", "/storage"), at.clusterId(), report.isEnabled(),
        report.problems(), report.checkpointAgeMs(), report.positionsAgeMs(), report.positionsHeldBy(),
        remote.deletions().size(),
        remote.sourceClusters().stream().map(id -> new StorageSource(id, remote.isAdopted(id))).toList(),
        report.brokers().stream().map(StorageController::broker).toList(),
        report.topics().stream().map(one -> topic(one, topic != null)).toList());
  }

  @Operation(operationId = "syncStorage", summary = "Upload all stable records and a checkpoint", description = """
      Waits until the bucket has the stable records of every tiered topic, a current copy of every compacted topic \
      with `remote.backup.enable`, and then a checkpoint. Otherwise, returns 503 with the causes. The request can be \
      repeated.""")
  @ApiResponse(responseCode = "204", description = "A restore would recover these topics as of the request.")
  @PostMapping("/sync")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void sync(StorageAdmin storage,
      @Parameter(description = "How long to wait for the uploads, at most one hour.") @RequestParam(name = "timeout_ms",
          defaultValue = "60000") long timeoutMs) {
    if (timeoutMs < 1 || timeoutMs > MAX_TIMEOUT_MS) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("timeout_ms must be from 1 to " + MAX_TIMEOUT_MS + ".");
    }
    storage.sync(Duration.ofMillis(timeoutMs));
  }

  @Operation(operationId = "adoptStorage", summary = "Take over the objects of the cluster that was restored",
      description = """
          Confirms that the source cluster is gone. Retention and deletion then apply to the objects of its restored \
          topics, which cannot be undone. A source that runs again uploads and deletes nothing. Returns 400 if no \
          topic was restored from this cluster, and 409 if the source has a newer checkpoint than the restored one, \
          or another cluster has adopted it.""")
  @ApiResponse(responseCode = "204", description = "The source cluster is adopted.")
  @ApiDoc(errors = ErrorResponse.CONFLICT)
  @PostMapping("/sources/{source}/adopt")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void adopt(RequestContext context, @Parameter(description = "The source cluster's id.") @PathVariable String source,
      @Parameter(description = "Adopts the objects although another cluster may still use them.") @RequestParam(
          defaultValue = "false") boolean force) {
    adoptions.adopt(context, source, force);
  }

  @ApiDoc(example = """
      {'kind':'KafkaStorage','metadata':{'self':'/storage','resource_name':'/storage'},'cluster_id':'c1',
      'is_enabled':true,'problems':[],'checkpoint_age_ms':12000,'pending_deletions':0,'sources':[],
      'positions_age_ms':72000,'positions_held_by':'orders-0',
      'brokers':[{'broker_id':101,'bucket_state':'OK','errors':[]}],'topics':[{'topic_name':'orders','mode':'TIERED',
      'state':'ACTIVE','local_bytes':1048576,'remote_bytes':73400320,'upload_lag_ms':4000,'last_error':null,
      'partitions':null}]}""")
  record StorageResource(String kind, Metadata metadata, String clusterId,
      @Schema(description = "Whether a broker has `remote.storage.url`.") boolean isEnabled,
      @Schema(description = "Differences between the brokers' values of that setting.") List<String> problems,
      @Schema(description = "Null if no checkpoint is known.") @Nullable Long checkpointAgeMs,
      @Schema(description = "The age of the group offsets and queue positions that a restore would use. Null if it is "
          + "unknown.") @Nullable Long positionsAgeMs,
      @Schema(description = """
          A partition whose upload newer positions await. Null if there is none, or if the client may not describe \
          its topic.""") @Nullable String positionsHeldBy,
      @Schema(description = "The deleted or disabled topics that still have objects.") int pendingDeletions,
      @Schema(description = "The clusters from which topics were restored.") List<StorageSource> sources,
      List<StorageBroker> brokers, List<StorageTopic> topics) {}

  record StorageSource(String clusterId, boolean isAdopted) {}

  record StorageBroker(int brokerId, @Schema(description = """
      `OK`, `NOT_CONFIGURED`, `NO_BUCKET`, `DENIED` (wrong credentials), `UNAVAILABLE`, or `UNKNOWN` if the broker \
      is fenced or has not responded.""") String bucketState,
      @Schema(description = "The errors of the bucket, reads, deletions and checkpoints.") List<String> errors) {}

  record StorageTopic(String topicName,
      @Schema(description = "`TIERED`, `COPY`, or `LOCAL` if the bucket has none of its records.") String mode,
      @Schema(description = "The state of the first partition that is not `ACTIVE`, or `ACTIVE`.") String state,
      @Schema(description = "The size of the leaders' logs, or null if one is unknown.") @Nullable Long localBytes,
      long remoteBytes,
      @Schema(description = "The highest lag of a partition, or null if one is unknown.") @Nullable Long uploadLagMs,
      @Nullable String lastError,
      @Schema(description = "Null unless the request names the topic.") @Nullable List<StoragePartition> partitions) {}

  record StoragePartition(int partitionId, @Nullable Integer leaderId, @Schema(description = """
      `ACTIVE`, `SUSPENDED` (`remote.log.copy.disable`), `UNVERIFIED` (after a quorum recovery), `DOWNLOADING` \
      (after a restore) or `NO_LEADER`.""") String state,
      @Nullable Long remoteStartOffset, @Nullable Long remoteEndOffset, long remoteBytes,
      @Schema(description = "Null, like the next fields, if no leader has responded.") @Nullable Long localStartOffset,
      @Nullable Long lastStableOffset, @Nullable Long localBytes,
      @Schema(description = "How long the oldest stable record has awaited its upload.") @Nullable Long uploadLagMs,
      @Schema(description = "The error of the last upload, if it has failed.") @Nullable String lastError) {}

  private static StorageBroker broker(StorageOverview.Broker broker) {
    StatusResponse status = broker.status();
    return status == null
        ? new StorageBroker(broker.id(), "UNKNOWN", List.of())
        : new StorageBroker(broker.id(), status.bucket().name(), status.errors());
  }

  private static StorageTopic topic(StorageOverview.Topic topic, boolean withPartitions) {
    List<StorageOverview.Partition> all = topic.partitions();
    List<LeaderStatus> leaders = all.stream().flatMap(one -> Stream.ofNullable(one.local())).toList();
    boolean complete = leaders.size() == all.size();
    return new StorageTopic(topic.name(), topic.kind() == null ? "LOCAL" : topic.kind().name(),
        all.stream().map(StorageOverview.Partition::state).filter(state -> state != StorageOverview.State.ACTIVE)
            .findFirst().orElse(StorageOverview.State.ACTIVE).name(),
        complete ? leaders.stream().mapToLong(LeaderStatus::localBytes).sum() : null,
        all.stream().flatMap(one -> Stream.ofNullable(one.remote())).mapToLong(RemoteLog::bytes).sum(),
        complete ? leaders.stream().mapToLong(LeaderStatus::lagMs).max().orElse(0) : null,
        leaders.stream().flatMap(one -> Stream.ofNullable(one.error())).findFirst().orElse(null),
        withPartitions ? all.stream().map(StorageController::partition).toList() : null);
  }

  private static StoragePartition partition(StorageOverview.Partition partition) {
    Optional<RemoteLog> remote = Optional.ofNullable(partition.remote());
    Optional<LeaderStatus> local = Optional.ofNullable(partition.local());
    return new StoragePartition(partition.id(), partition.leader() < 0 ? null : partition.leader(),
        partition.state().name(), remote.map(RemoteLog::startOffset).orElse(null),
        remote.map(RemoteLog::endOffset).orElse(null), remote.map(RemoteLog::bytes).orElse(0L),
        local.map(LeaderStatus::localStartOffset).orElse(null), local.map(LeaderStatus::stableOffset).orElse(null),
        local.map(LeaderStatus::localBytes).orElse(null), local.map(LeaderStatus::lagMs).orElse(null),
        local.map(LeaderStatus::error).orElse(null));
  }
}
