package io.ottla.broker.group;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a member was created with.
 *
 * @param autoCommit whether a poll commits what the one before it delivered
 * @param properties what those who answer the member's calls want to find again on any broker, such as its format; of
 *     no meaning here
 */
public record MemberSettings(boolean autoCommit, SortedMap<String, String> properties) {
  /** The property with the session timeout that the member requested. */
  public static final String SESSION_TIMEOUT_MS = "session.timeout.ms";

  public MemberSettings {
    properties = Collections.unmodifiableSortedMap(new TreeMap<>(properties));
  }

  long weight() {
    return properties.entrySet().stream()
        .mapToLong(entry -> 150 + 2L * (entry.getKey().length() + entry.getValue().length())).sum();
  }
}
