package io.ottla.broker.http.api.restore;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.restore.RestoreFacade;
import io.ottla.broker.restore.RestoredLog;
import io.ottla.broker.restore.SourceTopic;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.PositiveOrZero;
import jakarta.validation.constraints.Size;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Restores single topics from the bucket. {@code ottla restore} takes the requests' values from a checkpoint. */
@Tag(name = "Brokers")
@RestController
@RequestMapping(path = "/storage/restored-topics", produces = MediaTypes.JSON)
public final class RestoredTopicsController {
  private static final long MAX_NUMBER = 1L << 61;
  private static final int MAX_ORIGINS = 32;

  private final RestoreFacade restores;

  public RestoredTopicsController(RestoreFacade restores) {
    this.restores = restores;
  }

  @Operation(operationId = "restoreTopic", summary = "Restore a topic from the objects of another cluster",
      description = "The records keep their offsets. The request is idempotent, and changes no object of the source.")
  @ApiResponse(responseCode = "200", description = "The records that the topic has received, or would receive.")
  @ApiDoc(errors = ErrorResponse.CONFLICT, example = """
      {'topic_name':'restored-orders','replication_factor':1,'kind':'TIERED','configs':{},'next_producer_id':1000,
      'origins':[{'cluster_id':'lost','topic_id':'7d1c6c0e-3f5a-4b8e-9a42-0c6f1f6b2a11'}],
      'partitions':[{'generation':12,'start_offset':0,'end_offset':40}],'validate_only':true}""")
  @PostMapping
  RestoredTopic restore(RequestContext context, @Valid @RequestBody RestoreTopicRequest body) {
    List<RestoredLog> logs = restores.restore(context, body.toRequest());
    return new RestoredTopic(body.topicName(), IntStream.range(0, logs.size()).mapToObj(partition -> {
      RestoredLog log = logs.get(partition);
      return new RestoredPartition(partition, log.startOffset(), log.endOffset(), log.bytes(), log.oldestTimestamp(),
          log.loss(), log.transactional());
    }).toList());
  }

  @Operation(operationId = "describeTopicDownload", summary = "Get the progress of a compacted topic's restore")
  @ApiResponse(responseCode = "200", description = "The listed partitions reject produce requests and reads with 503.")
  @GetMapping("/{topic}")
  TopicDownload download(RequestContext context, @PathVariable String topic) {
    return new TopicDownload(topic, restores.downloading(context, topic));
  }

  record RestoreTopicRequest(@NotNull String topicName, @NotNull Integer replicationFactor,
      @NotNull RemoteTopic.Kind kind, @Nullable Map<String, @NotNull String> configs,
      @Schema(description = "The source topic, followed by the topics that it was restored from.") @NotNull @Size(
          min = 1, max = MAX_ORIGINS) List<@NotNull @Valid RestoreOrigin> origins,
      @Schema(
          description = "The source's remote logs at its checkpoint, in the order of the partitions.") @NotNull @Size(
              min = 1, max = RemoteTopic.MAX_PARTITIONS) List<@NotNull @Valid SourcePartition> partitions,
      @NotNull @PositiveOrZero @Max(MAX_NUMBER) Long nextProducerId,
      @Schema(description = "Only finds the records.", defaultValue = "false") @Nullable Boolean validateOnly) {

    RestoreFacade.Request toRequest() {
      SourceTopic source = new SourceTopic(kind,
          origins.stream().map(one -> new RemoteOrigin(one.clusterId(), one.topicId())).toList(), partitions.stream()
              .map(one -> new SourceTopic.Log(one.generation(), one.startOffset(), one.endOffset())).toList());
      return new RestoreFacade.Request(topicName, replicationFactor, configs == null ? Map.of() : configs, source,
          nextProducerId, Boolean.TRUE.equals(validateOnly));
    }
  }

  record RestoreOrigin(@NotNull @Pattern(regexp = "^(?!\\.\\.?$)[^/\\x00-\\x1f]{1,255}$") String clusterId,
      @NotNull UUID topicId) {}

  record SourcePartition(@NotNull @PositiveOrZero Long generation,
      @NotNull @PositiveOrZero @Max(MAX_NUMBER) Long startOffset, @NotNull @PositiveOrZero Long endOffset) {}

  @ApiDoc(example = """
      {'topic_name':'orders','partitions':[{'partition_id':0,'start_offset':0,'end_offset':40,'bytes':4096,
      'oldest_timestamp':1767225600000,'loss':null,'transactional':false}]}""")
  record RestoredTopic(String topicName, List<RestoredPartition> partitions) {}

  record RestoredPartition(int partitionId, long startOffset, long endOffset, long bytes,
      @Schema(description = "The largest timestamp of the first object.") @Nullable Long oldestTimestamp,
      @Schema(description = "Set if the bucket lacks records that the source had uploaded.") @Nullable String loss,
      @Schema(description = "Whether a tiered partition may have records of a transactional producer that had not "
          + "expired at the last upload.") boolean transactional) {}

  @ApiDoc(example = "{'topic_name':'orders','downloading_partitions':[2]}")
  record TopicDownload(String topicName, List<Integer> downloadingPartitions) {}
}
