package io.ottla.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.terminal.Json;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Users, API keys, access control entries and quotas of a backup, as {@link io.ottla.cli.client.Credentials} has them.
 */
final class StoredCredentials {
  /** Their place in {@code cluster.json}. */
  static final String FIELD = "security";
  /** No request comes from there: an entry for it allows nobody anything. */
  private static final String NO_HOST = "0.0.0.0";

  /** Users come before what is theirs. */
  private enum Kind {
    USER("users", "users", "/name", "/name"),
    KEY("newKeys", "API keys", "/user", "/id"),
    ACL("newAcls", "access control entries", "/principal", ""),
    QUOTA("quotas", "quotas", "/entity/user", "/key /entity/user /entity/clientId /entity/ip");

    private final String field;
    private final String words;
    private final String owner;
    private final String identity;

    /**
     * @param owner where the user is named
     * @param identity where that is by which one is told from the others; the whole if empty
     */
    Kind(String field, String words, String owner, String identity) {
      this.field = field;
      this.words = words;
      this.owner = owner;
      this.identity = identity;
    }

    private String owner(JsonNode one) {
      return one.at(owner).asText().replaceFirst("^User:", "");
    }

    private String identity(JsonNode one) {
      return Arrays.stream(identity.split(" ")).map(one::at).filter(part -> !part.isNull())
          .map(part -> part.isTextual() ? part.asText() : part.toString()).collect(Collectors.joining(" of "));
    }
  }

  private StoredCredentials() {
  }

  /** How many of each there are. */
  static String count(JsonNode credentials) {
    return Arrays.stream(Kind.values()).map(kind -> credentials.path(kind.field).size() + " " + kind.words)
        .collect(Collectors.joining(", "));
  }

  /** The access control entries alone. */
  static ObjectNode rights(ObjectNode credentials) {
    return credentials.deepCopy().retain(Kind.ACL.field);
  }

  /** Names the users and API keys, since some may have been revoked after they were stored. */
  static List<String> logins(JsonNode credentials) {
    return Stream.of(Kind.USER, Kind.KEY).filter(kind -> !credentials.path(kind.field).isEmpty())
        .map(kind -> "these " + kind.words + " are valid again: " + StreamSupport
            .stream(credentials.path(kind.field).spliterator(), false).map(kind::identity)
            .collect(Collectors.joining(", ")))
        .toList();
  }

  /**
   * What a cluster lacks of the stored ones. A user that it has otherwise, or that was not stored, may be another
   * person, who gets nothing of the namesake's. What was denied stays denied to everybody, and what has entries keeps
   * some: without any it may be open to all.
   *
   * @param existing what the cluster has
   * @param kept told of what it has otherwise than it was stored, and keeps
   */
  static ObjectNode missing(JsonNode stored, JsonNode existing, Consumer<String> kept) {
    ObjectNode missing = Json.object();
    Set<String> namesakes = namesakes(stored, existing);
    Set<String> named = new HashSet<>();
    for (Kind kind : Kind.values()) {
      Map<String, String> known = new HashMap<>();
      existing.path(kind.field).forEach(one -> known.put(kind.identity(one), one.toString()));
      for (JsonNode one : stored.path(kind.field)) {
        if (one.toString().equals(known.get(kind.identity(one)))) {
          continue;
        }
        String owner = kind.owner(one);
        boolean others = namesakes.contains(owner) && !one.path("permission").asText().equals("DENY");
        if (others && named.add(owner)) {
          kept.accept("user " + owner + " is there already, and keeps its password, API keys and rights");
        }
        if (others && kind != Kind.ACL) {
          continue;
        }
        JsonNode wanted = others ? ((ObjectNode) one.deepCopy()).put("host", NO_HOST) : one;
        if (known.putIfAbsent(kind.identity(wanted), wanted.toString()) == null) {
          missing.withArrayProperty(kind.field).add(wanted);
        } else if (!others) {
          kept.accept(kind.words + ": " + kind.identity(one) + " is there already, and stays as it is");
        }
      }
    }
    return missing;
  }

  /** The cluster's users but those that are as they were stored. */
  private static Set<String> namesakes(JsonNode stored, JsonNode existing) {
    Set<JsonNode> same = new HashSet<>();
    stored.path(Kind.USER.field).forEach(same::add);
    Set<String> namesakes = new HashSet<>();
    existing.path(Kind.USER.field).forEach(user -> {
      if (!same.contains(user)) {
        namesakes.add(Kind.USER.identity(user));
      }
    });
    return namesakes;
  }
}
