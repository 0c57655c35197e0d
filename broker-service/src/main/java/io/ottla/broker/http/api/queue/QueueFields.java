package io.ottla.broker.http.api.queue;

import io.ottla.broker.queue.QueueStart;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.formats.Timestamps;
import org.jspecify.annotations.Nullable;

/** Validates the fields of request bodies. A wrong type is a 400 error, and a missing or out-of-range value a 422. */
final class QueueFields {
  static final String START = "`earliest`, `latest`, milliseconds since 1970, or a time such as 2026-12-31T23:59:59Z.";
  static final String RESTORING = "True while nothing is delivered, because a restore is not complete.";
  static final String DEAD_LETTER_TOPIC = "An existing topic that receives a copy of each dead record. Without one, "
      + "dead records are only counted.";
  static final String DEAD_LETTER_ERROR = "Why dead letters are pending. Absent if no copy has failed.";
  static final String READ_ERROR = "Why a record cannot be read from tiered storage. Absent if no read has failed.";
  static final String OWNER = "The principal that last saved the settings, and whose permissions posting records and "
      + "copying dead letters require. Absent if there is none.";
  static final String REQUEST_OWNER = "Has no effect: the caller becomes the owner. A client can send a description's "
      + "value back.";
  static final String NEEDS_OWNER = "True if clients authenticate but there is no owner, so that no revocation stops "
      + "the work.";
  static final String BLOCKED_REASON = "Present while the owner is not authorized, or after a quorum recovery that "
      + "found no stored progress.";

  static final String ORDERING = "With `key`, the records of a key in a partition are leased one at a time, in offset "
      + "order.";
  static final String FILTER = "A query in the language of the record search. Records that do not match are settled "
      + "without a delivery. In a new or changed filter, text must be in double quotes.";

  private QueueFields() {
  }

  static <T> T required(String field, @Nullable T value) {
    if (value == null) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'" + field + "' is missing.");
    }
    return value;
  }

  static long number(String field, @Nullable Long value, long absent, long min, long max) {
    if (value != null && (value < min || value > max)) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'" + field + "' must be from " + min + " to " + max + ".");
    }
    return value == null ? absent : value;
  }

  static long leaseMs(@Nullable Long value, long absent) {
    return number("lease_ms", value, absent, QueueSettings.MIN_LEASE_MS, QueueSettings.MAX_LEASE_MS);
  }

  static boolean ordered(@Nullable String ordering) {
    if (ordering != null && !ordering.equals("none") && !ordering.equals("key")) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'ordering' must be none or key.");
    }
    return "key".equals(ordering);
  }

  static String ordering(QueueSettings settings) {
    return settings.ordered() ? "key" : "none";
  }

  /** Returns the filter to store, or null if the request has none. Throws if the filter is malformed. */
  static @Nullable String filter(@Nullable String query) {
    if (query == null || query.isBlank()) {
      return null;
    }
    var _ = RecordFilter.parseStrictly(query);
    return query;
  }

  /**
   * Rejects a request that would remove a delivery setting by omitting its field.
   *
   * @param hasRateLimit whether the request has the field, even if its value is null; likewise the other parameters
   */
  static void requireDeliverySettings(@Nullable QueueDefinition current, boolean hasOrdering, boolean hasFilter,
      boolean hasRateLimit) {
    if (current == null) {
      return;
    }
    if (!hasOrdering && current.settings().ordered()) {
      throw omitted(current, "ordering", "none");
    }
    if (!hasFilter && current.settings().filter() != null) {
      throw omitted(current, "filter", "null");
    }
    if (!hasRateLimit && current.webhook() != null && current.webhook().rateLimitPerSecond() != null) {
      throw omitted(current, "rate_limit_per_second", "null");
    }
  }

  private static OttlaException omitted(QueueDefinition queue, String field, String removal) {
    return ErrorCode.INCOMPLETE_REQUEST.exception("'" + field + "' is missing, but the " + queue.kind().label()
        + " has this setting. To keep it, specify its value. To remove it, specify " + removal + ".");
  }

  static QueueStart start(String field, @Nullable Object value) {
    if (value == null || value.equals("earliest")) {
      return QueueStart.EARLIEST;
    }
    if (value.equals("latest")) {
      return QueueStart.LATEST;
    }
    if (field.equals("start") && value.equals(QueueDefinition.RESTORE)) {
      return QueueStart.RESTORE;
    }
    if (!(value instanceof String || value instanceof Number)) {
      throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' must be a string or a number.");
    }
    try {
      return new QueueStart.AtTime(Timestamps.parse(value.toString()));
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INCOMPLETE_REQUEST
          .exception("'" + field + "' must be earliest, latest or a time: " + e.getMessage() + ".");
    }
  }

  /** Returns a stored start position as it appears in a description. */
  static Object start(QueueDefinition queue) {
    if (queue.start().equals(QueueDefinition.RESTORE)) {
      return "earliest"; // the restored topic starts there, and clients know only the released values
    }
    return Character.isDigit(queue.start().charAt(0)) ? Long.valueOf(queue.start()) : queue.start();
  }
}
