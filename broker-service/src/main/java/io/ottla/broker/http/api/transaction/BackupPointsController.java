package io.ottla.broker.http.api.transaction;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.transaction.BackupPoint;
import io.ottla.broker.transaction.BackupPointFacade;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.UUID;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The route with which a backup copies each transaction completely or not at all. */
@RestController
@RequestMapping(produces = MediaTypes.JSON)
@Tag(name = "Transactions")
public final class BackupPointsController {
  private static final String OPEN = "A backup omits each producer's records from its `first_offset` on.";

  private final BackupPointFacade points;

  BackupPointsController(BackupPointFacade points) {
    this.points = points;
  }

  @ApiDoc(example = """
      {'topics':[{'topic':'orders','topic_id':'0b9f6d1e-3c4a-4f0e-9d57-2a8c1e7b5f30','partitions':[{'partition':0,
      'high_watermark':42,'open_transactions':[{'producer_id':2001,'first_offset':40}]}]}],
      'groups':[{'group':'billing','offsets':[{'topic_name':'orders','partition_id':0,'offset':38,
      'commit_metadata':'','is_start':false}]}]}""")
  record BackupPointView(List<BackupPointTopic> topics, List<BackupPointGroup> groups) {}

  record BackupPointTopic(String topic, UUID topicId, List<BackupPointPartition> partitions) {}

  record BackupPointPartition(int partition, long highWatermark,
      @Schema(description = OPEN) List<BackupPointTransaction> openTransactions) {
    static BackupPointPartition of(BackupPoint.LogEnd end) {
      return new BackupPointPartition(end.partition(), end.highWatermark(),
          end.open().stream().map(one -> new BackupPointTransaction(one.producerId(), one.firstOffset())).toList());
    }
  }

  record BackupPointTransaction(long producerId, long firstOffset) {}

  record BackupPointGroup(String group, List<BackupPointOffset> offsets) {
    static BackupPointGroup of(BackupPoint.Group group) {
      return new BackupPointGroup(group.name(), group.offsets().stream().map(one -> new BackupPointOffset(
          one.partition().topic(), one.partition().partition(), one.position().offset(), one.metadata(), one.start()))
          .toList());
    }
  }

  record BackupPointOffset(String topicName, int partitionId, long offset, String commitMetadata, boolean isStart) {}

  @Operation(operationId = "takeBackupPoint", summary = "Get consistent end offsets and group offsets for a backup",
      description = "Each transaction is completely before the point, with its group offsets, or completely after it. "
          + "The request delays the commits of transactions for up to a second. The response omits the topics and "
          + "groups that the client may not describe.")
  @ApiDoc(errors = ErrorResponse.CONFLICT)
  @PostMapping("/backup-points")
  BackupPointView take(RequestContext context, HttpServletRequest request) {
    BackupPoint point = points.take(context, ApiFilter.memory(request));
    return new BackupPointView(
        point.topics().stream().map(topic -> new BackupPointTopic(topic.name(), topic.id(),
            topic.partitions().stream().map(BackupPointPartition::of).toList())).toList(),
        point.groups().stream().map(BackupPointGroup::of).toList());
  }
}
