package io.ottla.broker.http.api.v3.request;

import io.ottla.broker.http.api.FieldFault;
import io.ottla.common.wire.ElectLeadersRequest;
import io.ottla.common.wire.ReassignPartitionsRequest.Target;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

// @formatter:off: one component after the other, each with its annotations
/** Which brokers hold partitions, and which of them lead. Whether a change is possible is for the controller to say. */
public final class PartitionRequests {
  private static final String NOT_WHOLE = "An element of 'reassignments' needs 'topic_name', 'partition_id' and "
      + "'replicas', which is null to cancel.";

  private PartitionRequests() {
  }

  /** Other brokers for one partition. */
  @Schema(name = "ReassignPartitionRequest")
  public record Reassign(
      @NotNull(message = "'replicas' is missing; DELETE this path to cancel a reassignment.")
      @Schema(description = "Broker ids, the preferred leader first.")
      List<@NotNull(message = FieldFault.NO_BROKER_ID) Integer> replicas) {}

  /** Other brokers for many partitions. */
  @Schema(name = "ReassignPartitionsRequest")
  public record ReassignMany(
      @NotEmpty(message = "'reassignments' is missing or empty: there is nothing to move.", payload = Incomplete.class)
      List<@NotNull(message = "An element of 'reassignments' must be an object.") @Valid Reassignment> reassignments) {}

  /** One of many partitions. */
  @Schema(name = "PartitionReassignment")
  public record Reassignment(
      @NotNull(message = NOT_WHOLE) String topicName,
      @NotNull(message = NOT_WHOLE) Integer partitionId,
      @NotNull(message = NOT_WHOLE)
      @ArraySchema(schema = @Schema(implementation = Integer.class), arraySchema = @Schema(types = {"array", "null"},
          description = "Broker ids, the preferred leader first; null stops a move."))
      Optional<List<@NotNull(message = FieldFault.NO_BROKER_ID) Integer>> replicas) {

    /** What the controller is asked for. */
    public Target toCommand() {
      return new Target(topicName, partitionId, replicas.orElse(null));
    }
  }

  /** The end of the records to delete. */
  @Schema(name = "DeleteRecordsRequest")
  public record DeleteRecords(
      @NotNull(message = "'before_offset' is missing.")
      @Min(value = -1, message = "'before_offset' must be an offset, or -1 for all records.")
      @Schema(description = "The first offset to keep; -1 deletes all that is committed.") Long beforeOffset) {}

  /** An election. */
  @Schema(name = "ElectLeadersRequest")
  public record Elect(
      @Pattern(regexp = "(?i)PREFERRED|UNCLEAN", message = "'election_type' must be PREFERRED or UNCLEAN.")
      @Schema(allowableValues = {"PREFERRED", "UNCLEAN"}, defaultValue = "PREFERRED",
          description = "PREFERRED has the first replica lead where it is in sync; nothing can be lost. UNCLEAN "
              + "elects any "
              + "replica where there is no leader and nobody who is known to hold everything can lead: acknowledged "
              + "records "
              + "may be lost, which is counted and logged.")
      @Nullable String electionType) {

    /** What is to be elected; without a body, preferred leaders. */
    public static ElectLeadersRequest.Type typeOf(@Nullable Elect request) {
      return request == null || request.electionType == null
          ? ElectLeadersRequest.Type.PREFERRED
          : ElectLeadersRequest.Type.valueOf(request.electionType.toUpperCase(Locale.ROOT));
    }
  }
}
