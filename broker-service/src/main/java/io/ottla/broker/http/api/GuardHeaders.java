package io.ottla.broker.http.api;

import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.produce.GuardReceipt;
import io.ottla.broker.records.produce.GuardRejection;
import io.ottla.broker.records.produce.KeyRejection;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP adapter for safe retries and conditional writes. It converts the request headers of one produce request to a
 * {@link ProduceGuard}, and the result to response headers.
 */
public final class GuardHeaders {
  private static final String KEY = "Idempotency-Key";
  public static final String REPLAYED = "Idempotency-Replayed";
  public static final String WINDOW = "Idempotency-Window-Ms";
  private static final String ID = "Producer-Id";
  private static final String EPOCH = "Producer-Epoch";
  private static final String SEQUENCE = "Producer-Seq";
  private static final String EXPECTED_OFFSET = "Expected-Offset";
  private static final String IF_MATCH = "If-Match";
  private static final String IF_NONE_MATCH = "If-None-Match";
  private static final int MAX_NAME_LENGTH = 255;
  /** The largest integer that JavaScript represents exactly. */
  private static final long MAX_COUNTER = (1L << 53) - 1;
  private static final int MAX_DIGITS = 18;
  private static final long MAX_OFFSET = 999_999_999_999_999_999L;
  private static final GuardHeaders NONE = new GuardHeaders(null, null, null, null, null);

  private final @Nullable Integer partition;
  private final @Nullable String key;
  private final ProduceGuard.@Nullable Session session;
  private final ProduceGuard.@Nullable Condition condition;
  /** The complete guard, which needs the body; null before {@link #withBody} and for a request without a guard. */
  private final @Nullable ProduceGuard guard;

  private GuardHeaders(@Nullable Integer partition, @Nullable String key, ProduceGuard.@Nullable Session session,
      ProduceGuard.@Nullable Condition condition, @Nullable ProduceGuard guard) {
    this.partition = partition;
    this.key = key;
    this.session = session;
    this.condition = condition;
    this.guard = guard;
  }

  /**
   * Parses the headers. Allocates nothing if the request has none of them.
   *
   * @param partition the partition in the path, or null
   * @throws OttlaException 400 if a header is malformed, or is not allowed on this path or with the other headers
   */
  public static GuardHeaders of(HttpServletRequest request, @Nullable Integer partition) {
    String key = single(request, KEY);
    ProduceGuard.Session session = session(request, partition);
    ProduceGuard.Condition condition = condition(request, partition);
    if (key != null && session != null) {
      throw invalid("A request cannot have both " + KEY + " and " + ID + ". Send only one of them.");
    }
    return key == null && session == null && condition == null
        ? NONE
        : new GuardHeaders(partition, key == null ? null : name(KEY, key), session, condition, null);
  }

  /**
   * Returns the idempotency key of an atomic write, or null.
   *
   * @throws OttlaException 400 if the key is malformed, or the request has a session or a condition
   */
  public static @Nullable String onlyKey(HttpServletRequest request) {
    for (String header : List.of(ID, EPOCH, SEQUENCE, EXPECTED_OFFSET, IF_MATCH, IF_NONE_MATCH)) {
      if (request.getHeader(header) != null) {
        throw invalid(
            "An atomic write does not support the header " + header + ". Use " + KEY + " or 'expected_offset'.");
      }
    }
    return of(request, null).key;
  }

  /** Returns a key with the request's fingerprint. Must be called before a parser can modify the body. */
  public static ProduceGuard.IdempotencyKey identity(String key, HttpServletRequest request, ProduceRoute route,
      @Nullable Integer partition, byte[] body) {
    return new ProduceGuard.IdempotencyKey(key, Fingerprint.of(request, route, partition, body));
  }

  public boolean isPresent() {
    return key != null || session != null || condition != null;
  }

  /** Returns whether the request has a session or a condition, so that it writes all of its records or none. */
  public boolean isAtomic() {
    return session != null || condition != null;
  }

  /** Returns the idempotency key after {@link #withBody}, or null if the request has none. */
  public ProduceGuard.@Nullable IdempotencyKey idempotencyKey() {
    return guard != null && guard.identity() instanceof ProduceGuard.IdempotencyKey identity ? identity : null;
  }

  /** Returns these headers with the request's fingerprint. Must be called before a parser can modify the body. */
  public GuardHeaders withBody(HttpServletRequest request, ProduceRoute route, byte[] body) {
    if (!isPresent()) {
      return this;
    }
    ProduceGuard.Identity identity = key != null ? identity(key, request, route, partition, body)
        : session != null ? session.withFingerprint(Fingerprint.of(request, route, partition, body)) : null;
    return new GuardHeaders(partition, key, session, condition, new ProduceGuard(identity, condition));
  }

  /** Produces the records under the request's guard, if it has one, and sets the response headers, also for errors. */
  public List<RecordResult> produce(RecordGateway records, ProduceCommand command, HeldMemory memory,
      HttpServletResponse response) {
    if (!isPresent()) {
      return records.produce(command, memory);
    }
    try {
      RecordResults results =
          RecordResults.of(records.produce(command.guardedBy(Objects.requireNonNull(guard)), memory));
      GuardReceipt receipt = results.receipt();
      if (receipt != null) {
        describe(results, receipt, response);
      }
      return results;
    } catch (OttlaException e) {
      describe(e, response);
      throw e;
    }
  }

  private void describe(RecordResults results, GuardReceipt receipt, HttpServletResponse response) {
    if (receipt.replayed()) {
      response.setHeader(REPLAYED, "true");
    }
    setWindow(receipt.windowMs(), response);
    int last = results.size() - 1;
    boolean written = last >= 0 && results.failure(last) == null;
    if (session != null && written) {
      response.setHeader(EPOCH, Long.toString(session.epoch()));
      response.setHeader(SEQUENCE, Long.toString(session.sequence()));
    }
    if (condition != null && written) {
      setTag(receipt.topicId(), results.offset(last) + 1, response);
    }
  }

  private void describe(OttlaException failure, HttpServletResponse response) {
    if (failure instanceof KeyRejection rejection) {
      setWindow(rejection.windowMs(), response);
    }
    if (failure.code() == ErrorCode.IDEMPOTENCY_KEY_IN_USE) {
      response.setHeader("Retry-After", "1");
    } else if (failure instanceof GuardRejection rejection) {
      if (failure.code() == ErrorCode.OFFSET_MISMATCH) {
        setTag(rejection.topicId(), rejection.current(), response);
      } else if (failure.code() == ErrorCode.SESSION_FENCED) {
        response.setHeader(EPOCH, Long.toString(rejection.current()));
      } else if (failure.code() == ErrorCode.SESSION_SEQUENCE_TOO_OLD) {
        response.setHeader(SEQUENCE, Long.toString(rejection.current()));
      } else {
        response.setHeader("Producer-Expected-Seq", Long.toString(rejection.current()));
        response.setHeader("Producer-Received-Seq", Long.toString(Objects.requireNonNull(session).sequence()));
      }
    }
  }

  private void setWindow(long windowMs, HttpServletResponse response) {
    if (key != null) {
      response.setHeader(WINDOW, Long.toString(windowMs));
    }
  }

  private void setTag(UUID topicId, long endOffset, HttpServletResponse response) {
    response.setHeader(EntityTag.HEADER, EntityTag.of(topicId, Objects.requireNonNull(partition), endOffset));
  }

  private static ProduceGuard.@Nullable Session session(HttpServletRequest request, @Nullable Integer partition) {
    String id = single(request, ID);
    String epoch = single(request, EPOCH);
    String sequence = single(request, SEQUENCE);
    if (id == null && epoch == null && sequence == null) {
      return null;
    }
    if (id == null || epoch == null || sequence == null) {
      throw invalid("A producer session needs all three headers: " + ID + ", " + EPOCH + " and " + SEQUENCE + ".");
    }
    requirePartition(partition, "A producer session");
    return new ProduceGuard.Session(name(ID, id), number(EPOCH, epoch, MAX_COUNTER),
        number(SEQUENCE, sequence, MAX_COUNTER));
  }

  private static ProduceGuard.@Nullable Condition condition(HttpServletRequest request, @Nullable Integer partition) {
    String offset = single(request, EXPECTED_OFFSET);
    String match = single(request, IF_MATCH);
    String noneMatch = single(request, IF_NONE_MATCH);
    if (offset == null && match == null && noneMatch == null) {
      return null;
    }
    int number = requirePartition(partition, "A conditional write");
    if ((offset == null ? 0 : 1) + (match == null ? 0 : 1) + (noneMatch == null ? 0 : 1) > 1) {
      throw invalid("A request can have only one of the headers " + EXPECTED_OFFSET + ", " + IF_MATCH + " and "
          + IF_NONE_MATCH + ".");
    }
    if (match != null) {
      ProduceGuard.Condition tagged = EntityTag.condition(match);
      if (tagged == null) {
        throw invalid("Header " + IF_MATCH + " must be one ETag of a partition, with its quotation marks: "
            + "\"<topic id>-<partition>-<end offset>\".");
      }
      return tagged;
    }
    if (noneMatch != null && !noneMatch.equals("*")) {
      throw invalid("Header " + IF_NONE_MATCH + " must be * in a produce request.");
    }
    return new ProduceGuard.Condition(offset == null ? 0 : number(EXPECTED_OFFSET, offset, MAX_OFFSET), null, number);
  }

  private static int requirePartition(@Nullable Integer partition, String feature) {
    if (partition == null) {
      throw invalid(feature + " needs the partition in the path. Send the request to "
          + "/topics/{topic}/partitions/{partition}, or to /records below that path.");
    }
    return partition;
  }

  private static @Nullable String single(HttpServletRequest request, String header) {
    if (request.getHeader(header) == null) {
      return null;
    }
    Enumeration<String> values = request.getHeaders(header);
    String value = values.nextElement();
    if (values.hasMoreElements()) {
      throw invalid("Header " + header + " occurs more than once.");
    }
    return value;
  }

  /** Returns an idempotency key or a producer id without the optional quotation marks. */
  private static String name(String header, String value) {
    boolean quoted = value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"");
    String name = quoted ? value.substring(1, value.length() - 1) : value;
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH || !consistsOf(name, '!', '~')) {
      throw invalid("Header " + header + " must have 1 to " + MAX_NAME_LENGTH
          + " visible ASCII characters and no spaces, for example a UUID.");
    }
    return name;
  }

  private static long number(String header, String value, long max) {
    if (value.isEmpty() || value.length() > MAX_DIGITS || !consistsOf(value, '0', '9') || Long.parseLong(value) > max) {
      throw invalid("Header " + header + " must be an integer from 0 to " + max + ".");
    }
    return Long.parseLong(value);
  }

  private static boolean consistsOf(String text, char first, char last) {
    return text.chars().allMatch(c -> c >= first && c <= last);
  }

  private static OttlaException invalid(String message) {
    return ErrorCode.INVALID_QUERY_PARAMETER.exception(message);
  }
}
