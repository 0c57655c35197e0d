package io.ottla.broker.http.api.docs;

import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.parameters.HeaderParameter;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Adds the headers and errors of safe retries and conditional writes to the produce operations. The headers have no
 * prefilled values, because Swagger UI would send them with every example and the broker would reject the second one.
 */
public final class GuardDocs {
  private static final Set<String> TO_TOPIC =
      Set.of("produce", "produceBody", "produceRecords", "produceBatch", "writeAtomically");
  private static final Set<String> TO_PARTITION = Set.of("produceToPartition", "produceBodyToPartition");
  private static final RequestHeader KEY = new RequestHeader("Idempotency-Key", false,
      "Makes retries safe: an equal request with the same key writes nothing and returns the original offsets. 1 to "
          + "255 visible ASCII characters. Enter `order-1042` and execute twice.");
  private static final List<RequestHeader> ALL = List.of(KEY,
      new RequestHeader("Producer-Id", false, "The name of a producer session, such as `till-7`. Requires "
          + "`Producer-Epoch` and `Producer-Seq`, and excludes `Idempotency-Key`."),
      new RequestHeader("Producer-Epoch", true, "The session's epoch, such as `0`. A higher epoch fences lower ones."),
      new RequestHeader("Producer-Seq", true,
          "Counts the session's requests to this partition, from `0` in each epoch."),
      new RequestHeader("Expected-Offset", true, "Writes the records only if the first one gets this offset."),
      new RequestHeader("If-Match", false, "Writes the records only if the partition still has this `ETag`, which "
          + "`GET /topics/{topic}/partitions/{partition}/offsets` returns."),
      new RequestHeader("If-None-Match", false,
          "`*` writes the records only if the partition has never had a record."));

  private record RequestHeader(String name, boolean number, String description) {
    Parameter toParameter() {
      return new HeaderParameter().name(name).description(description)
          .schema(number ? new JsonSchema().types(Set.of("integer")).format("int64").minimum(BigDecimal.ZERO)
              : new JsonSchema().types(Set.of("string")));
    }
  }

  private GuardDocs() {
  }

  /** Returns the names of the request headers that this class adds to an operation. */
  public static List<String> requestHeaders(String operationId) {
    return headersOf(operationId).stream().map(RequestHeader::name).toList();
  }

  public static List<String> allRequestHeaders() {
    return ALL.stream().map(RequestHeader::name).toList();
  }

  private static List<RequestHeader> headersOf(String operationId) {
    return TO_PARTITION.contains(operationId) ? ALL : TO_TOPIC.contains(operationId) ? List.of(KEY) : List.of();
  }

  /** Adds the request headers and the headers of successful responses, and returns the additional errors. */
  static List<ErrorResponse> addTo(Operation operation) {
    List<RequestHeader> headers = headersOf(operation.getOperationId());
    if (headers.isEmpty()) {
      return List.of();
    }
    boolean toPartition = TO_PARTITION.contains(operation.getOperationId());
    List<Parameter> parameters = new ArrayList<>(operation.getParameters());
    parameters.addAll(position(parameters), headers.stream().map(RequestHeader::toParameter).toList());
    operation.setParameters(parameters);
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
    return List.of(ErrorResponse.RETRY_CONFLICT, ErrorResponse.KEY_REUSED, ErrorResponse.FENCED,
        ErrorResponse.CONDITION_FAILED);
  }

  /** The headers follow the operation's own headers, so that later query parameters do not shift them. */
  private static int position(List<Parameter> parameters) {
    int last = parameters.stream().map(Parameter::getIn).toList().lastIndexOf("header");
    return last < 0 ? parameters.size() : last + 1;
  }
}
