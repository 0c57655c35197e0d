package io.ottla.broker.group;

import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.partition.Isolation;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of a consumer. They are stored with the group member, so that every broker can read them.
 *
 * @param format the embedded format of the consumer's records; opaque to this package
 * @param offsetReset where the consumer starts if it has no valid offset: {@code earliest}, {@code latest},
 *     {@code none}, or {@code by_duration:} followed by a duration
 * @param trimmedReset the policy that applies instead if the consumer's offset is below the log start offset
 * @param minBytes a poll returns as soon as this many bytes are available
 * @param maxRecords the maximum number of records that a poll returns
 * @param timeoutMs the default timeout of a poll
 * @param sessionMs the consumer's session timeout, or 0 for the cluster's default
 * @param creation a unique value by which a retried create request recognizes the consumer that it has created
 */
public record ConsumerSettings(String format, String offsetReset, String trimmedReset, int minBytes, int maxRecords,
    int timeoutMs, int sessionMs, boolean autoCommit, String creation, Isolation isolation) {
  private static final String FORMAT = "format";
  private static final String OFFSET_RESET = "auto.offset.reset";
  private static final String TRIMMED_RESET = "trimmed.offset.reset";
  private static final String MIN_BYTES = "fetch.min.bytes";
  private static final String MAX_RECORDS = "max.poll.records";
  private static final String TIMEOUT_MS = "consumer.request.timeout.ms";
  private static final String ISOLATION = "isolation.level";
  private static final String CREATION = "creation";

  public static ConsumerSettings of(MemberSettings stored) {
    Map<String, String> properties = stored.properties();
    String offsetReset = properties.getOrDefault(OFFSET_RESET, "latest");
    return new ConsumerSettings(properties.getOrDefault(FORMAT, ""), offsetReset,
        properties.getOrDefault(TRIMMED_RESET, offsetReset), number(properties, MIN_BYTES, 1),
        number(properties, MAX_RECORDS, Integer.MAX_VALUE), number(properties, TIMEOUT_MS, 1_000),
        number(properties, MemberSettings.SESSION_TIMEOUT_MS, 0), stored.autoCommit(),
        properties.getOrDefault(CREATION, ""),
        Isolation.valueOf(properties.getOrDefault(ISOLATION, Isolation.READ_COMMITTED.name())));
  }

  private static int number(Map<String, String> properties, String name, int absent) {
    String value = properties.get(name);
    return value == null ? absent : Integer.parseInt(value);
  }

  /** Returns a copy with a different {@code minBytes} and {@code timeoutMs}. */
  public ConsumerSettings waiting(int forBytes, int atMostMs) {
    return new ConsumerSettings(format, offsetReset, trimmedReset, forBytes, maxRecords, atMostMs, sessionMs,
        autoCommit, creation, isolation);
  }

  public MemberSettings toStored() {
    SortedMap<String, String> properties = new TreeMap<>(Map.of(FORMAT, format, OFFSET_RESET, offsetReset, MIN_BYTES,
        Integer.toString(minBytes), TIMEOUT_MS, Integer.toString(timeoutMs), CREATION, creation));
    if (!trimmedReset.equals(offsetReset)) {
      properties.put(TRIMMED_RESET, trimmedReset);
    }
    if (maxRecords != Integer.MAX_VALUE) {
      properties.put(MAX_RECORDS, Integer.toString(maxRecords));
    }
    if (sessionMs != 0) {
      properties.put(MemberSettings.SESSION_TIMEOUT_MS, Integer.toString(sessionMs));
    }
    if (isolation != Isolation.READ_COMMITTED) {
      properties.put(ISOLATION, isolation.name());
    }
    return new MemberSettings(autoCommit, properties);
  }
}
