package io.ottla.broker.http.api.docs;

import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.parameters.HeaderParameter;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Adds the headers and errors of safe retries and conditional writes to the produce operations. The headers have no
 * prefilled values, because Swagger UI would send them with every example and the broker would reject the second one.
 */
final class GuardDocs {
  private static final Set<String> TO_TOPIC =
      Set.of("produce", "produceBody", "produceRecords", "produceBatch", "writeAtomically");
  private static final Set<String> TO_PARTITION = Set.of("produceToPartition", "produceBodyToPartition");

  private GuardDocs() {
  }

  /** Adds the request headers and the headers of successful responses, and returns the additional errors. */
  static List<ErrorResponse> addTo(Operation operation) {
    boolean toPartition = TO_PARTITION.contains(operation.getOperationId());
    if (!toPartition && !TO_TOPIC.contains(operation.getOperationId())) {
      return List.of();
    }
    operation.setParameters(new ArrayList<>(operation.getParameters()));
    text(operation, "Idempotency-Key", "Makes retries safe: an equal request with the same key writes nothing and "
        + "returns the original offsets. 1 to 255 visible ASCII characters. Enter `order-1042` and execute twice.");
    for (ApiResponse success : operation.getResponses().values()) {
      ResponseHeader.IDEMPOTENCY_REPLAYED.addTo(success);
      ResponseHeader.IDEMPOTENCY_WINDOW_MS.addTo(success);
      if (toPartition) {
        List.of(ResponseHeader.PRODUCER_EPOCH, ResponseHeader.PRODUCER_SEQ, ResponseHeader.ETAG)
            .forEach(header -> header.addTo(success));
      }
    }
    if (!toPartition) {
      return List.of(ErrorResponse.RETRY_CONFLICT, ErrorResponse.KEY_REUSED);
    }
    ApiResponse empty = operation.getResponses().get("204");
    if (empty != null) {
      empty.description(empty.getDescription() + " In a producer session: the request was written earlier, and its "
          + "offsets are no longer known.");
    }
    text(operation, "Producer-Id", "The name of a producer session, such as `till-7`. Requires `Producer-Epoch` and "
        + "`Producer-Seq`, and excludes `Idempotency-Key`.");
    number(operation, "Producer-Epoch", "The session's epoch, such as `0`. A higher epoch fences lower ones.");
    number(operation, "Producer-Seq", "Counts the session's requests to this partition, from `0` in each epoch.");
    number(operation, "Expected-Offset", "Writes the records only if the first one gets this offset.");
    text(operation, "If-Match", "Writes the records only if the partition still has this `ETag`, which "
        + "`GET /topics/{topic}/partitions/{partition}/offsets` returns.");
    text(operation, "If-None-Match", "`*` writes the records only if the partition has never had a record.");
    return List.of(ErrorResponse.RETRY_CONFLICT, ErrorResponse.KEY_REUSED, ErrorResponse.FENCED,
        ErrorResponse.CONDITION_FAILED);
  }

  private static void text(Operation operation, String name, String description) {
    operation.addParametersItem(
        new HeaderParameter().name(name).description(description).schema(new JsonSchema().types(Set.of("string"))));
  }

  private static void number(Operation operation, String name, String description) {
    operation.addParametersItem(new HeaderParameter().name(name).description(description)
        .schema(new JsonSchema().types(Set.of("integer")).format("int64").minimum(BigDecimal.ZERO)));
  }
}
