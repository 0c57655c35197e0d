package io.ottla.broker.group;

import io.ottla.broker.group.GroupCoordinators.ReadAuthorizer;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Stores a consumer's owner in its member properties, where every broker and the group's coordinator can read it. */
public final class MemberOwner {
  private static final String PRINCIPAL = "principal";
  /** The owner's groups as a JSON array. */
  private static final String GROUPS = "principal.groups.json";
  /** The owner's groups, one per line. A member that was stored before release 0.2 has only this property. */
  private static final String LEGACY_GROUPS = "principal.groups";

  private MemberOwner() {
  }

  /** Returns a filter for the topics that a consumer's owner may read from any address. */
  public static ReadAuthorizer readAuthorizer(AclEnforcer enforcer) {
    return (image, consumer, topic) -> {
      Caller owner = enforcer.isEnabled() ? of(consumer) : null;
      return owner == null || enforcer.allow(image, owner, AclOperation.READ, ResourceType.TOPIC, topic);
    };
  }

  static MemberSettings set(MemberSettings settings, Caller owner) {
    List<String> groups = owner.groups().stream().sorted().toList();
    SortedMap<String, String> properties = new TreeMap<>(settings.properties());
    properties.put(PRINCIPAL, owner.principal());
    if (!groups.isEmpty()) {
      properties.put(GROUPS, new String(WireJson.write(groups), StandardCharsets.UTF_8));
    }
    return new MemberSettings(settings.autoCommit(), properties);
  }

  /** Returns the owner, or null if the consumer was created while authentication was disabled. */
  static @Nullable Caller of(MemberSettings settings) {
    String principal = settings.properties().get(PRINCIPAL);
    if (principal == null) {
      return null;
    }
    String json = settings.properties().get(GROUPS);
    return new Caller(principal,
        json == null ? legacyGroups(settings.properties().getOrDefault(LEGACY_GROUPS, "")) : groups(json), "");
  }

  private static Set<String> groups(String json) {
    try {
      return Set.copyOf(Arrays.asList(WireJson.read(json.getBytes(StandardCharsets.UTF_8), String[].class)));
    } catch (IOException e) {
      throw new IllegalStateException("the member property " + GROUPS + " is not a JSON array of strings", e);
    }
  }

  /**
   * Parses the owner's groups that are stored one per line. A line without the {@code Group:} prefix is the rest of a
   * group name that contained a line break, and must not count as a principal.
   */
  private static Set<String> legacyGroups(String lines) {
    return Arrays.stream(lines.split("\n")).filter(line -> line.startsWith("Group:")).collect(Collectors.toSet());
  }
}
