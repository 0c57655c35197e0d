package io.ottla.broker.http.api.group.v3;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.Incomplete;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

// @formatter:off: one component after the other, each with its annotations
/** Request bodies for consumer groups. */
final class GroupRequests {
  private static final String INCOMPLETE = "Each element of 'offsets' needs 'topic_name', 'partition_id' and 'offset'.";

  private GroupRequests() {
  }

  @Schema(name = "SetConsumerGroupOffsetsRequest")
  record SetOffsets(
      @NotEmpty(message = "'offsets' is missing or empty.", payload = Incomplete.class)
      List<@NotNull(message = "Each element of 'offsets' must be an object.") @Valid Offset> offsets) {}

  @Schema(name = "ConsumerGroupOffset")
  record Offset(
      @NotNull(message = INCOMPLETE) String topicName,
      @NotNull(message = INCOMPLETE) Integer partitionId,
      @NotNull(message = INCOMPLETE) @Min(value = 0, message = "'offset' must not be negative.")
      @Schema(description = "The offset of the next record to consume.") Long offset,
      @Schema(description = "Any text of up to 4,096 characters.") @Nullable String commitMetadata,
      @Schema(description = "True stores a start position instead of a commit.") @Nullable Boolean isStart) {

    OffsetCommit toCommit() {
      return new OffsetCommit(new TopicPartition(topicName, partitionId), new Position(offset, -1),
          Objects.requireNonNullElse(commitMetadata, ""), Boolean.TRUE.equals(isStart));
    }
  }
}
