package io.ottla.broker.group.core;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a member was created with.
 *
 * @param autoCommit whether each poll commits the records that the previous poll delivered
 * @param properties settings that any broker needs to serve the member's requests, such as its record format. The
 *     coordinator stores them, and interprets only the session timeout, the principal, the filter and its own
 *     {@link SubscriptionBaseline}, {@link AssignedTopics} and {@link StalePositions}
 */
public record MemberSettings(boolean autoCommit, SortedMap<String, String> properties) {
  /** The property with the session timeout that the member requested. */
  public static final String SESSION_TIMEOUT_MS = "session.timeout.ms";

  /** The property with the address from which an HTTP consumer was created. */
  private static final String HOST = "client.host";

  /** The property with the filter of a group's tail. */
  private static final String FILTER = "filter";

  public MemberSettings {
    properties = Collections.unmodifiableSortedMap(new TreeMap<>(properties));
  }

  /** Returns the principal that created the member, or null if authentication is disabled. */
  @Nullable
  String user() {
    return properties.get("principal");
  }

  /** Returns these settings with the address of the client that creates the member. */
  public MemberSettings withHost(String host) {
    return with(HOST, host);
  }

  /** Returns these settings for a member that skips the records that do not match a filter. */
  public MemberSettings withFilter(String filter) {
    return with(FILTER, filter);
  }

  /** Returns the member's filter, or an empty string if it consumes every record. */
  String filter() {
    return properties.getOrDefault(FILTER, "");
  }

  MemberSettings with(String property, String value) {
    SortedMap<String, String> changed = new TreeMap<>(properties);
    changed.put(property, value);
    return new MemberSettings(autoCommit, changed);
  }

  /** Returns the address from which the member was created, or null if a broker of an earlier release created it. */
  @Nullable
  String host() {
    return properties.get(HOST);
  }

  long weight() {
    return properties.entrySet().stream()
        .mapToLong(entry -> 150 + 2L * (entry.getKey().length() + entry.getValue().length())).sum();
  }
}
