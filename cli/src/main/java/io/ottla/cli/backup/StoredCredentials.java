package io.ottla.cli.backup;

import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Helpers for a backup's users, API keys, SCRAM credentials, ACLs and quotas, in the JSON format of
 * {@link io.ottla.cli.client.Credentials}.
 */
final class StoredCredentials {
  /** The field of {@code cluster.json} that holds the users, API keys, ACLs and quotas. */
  static final String FIELD = "security";
  /** An address that no request comes from. An allow ACL for this host therefore grants no access. */
  private static final String NO_HOST = "0.0.0.0";

  /** The kinds of stored entries. Users come first, because the other kinds refer to users. */
  private enum Kind {
    USER("users", "users", "/name", "/name"),
    KEY("newKeys", "API keys", "/user", "/id"),
    ACL("newAcls", "access control entries", "/principal", ""),
    QUOTA("quotas", "quotas", "/entity/user", "/key /entity/user /entity/clientId /entity/ip"),
    SCRAM("newScramCredentials", "SCRAM credentials", "/user", "/mechanism /keyId /user");

    private final String field;
    private final String label;
    private final String owner;
    private final String identity;

    /**
     * @param owner the JSON pointer to the user that an entry belongs to
     * @param identity the space-separated JSON pointers to the fields that identify an entry; if empty, the whole entry
     *     is its identity
     */
    Kind(String field, String label, String owner, String identity) {
      this.field = field;
      this.label = label;
      this.owner = owner;
      this.identity = identity;
    }

    private String owner(JsonNode one) {
      return one.at(owner).asString().replaceFirst("^User:", "");
    }

    private String identity(JsonNode one) {
      return Arrays.stream(identity.split(" ")).map(one::at).filter(part -> !part.isNull() && !part.isMissingNode())
          .map(part -> part.isString() ? part.asString() : part.toString()).collect(Collectors.joining(" of "));
    }
  }

  private StoredCredentials() {
  }

  /** Returns a summary with the number of users, API keys, ACLs and quotas. */
  static String count(JsonNode credentials) {
    return Stream.of(Kind.USER, Kind.KEY, Kind.ACL, Kind.QUOTA)
        .map(kind -> credentials.path(kind.field).size() + " " + kind.label)
        .collect(Collectors.joining(", "));
  }

  static ObjectNode acls(ObjectNode credentials) {
    return credentials.deepCopy().retain(Kind.ACL.field);
  }

  /** Returns messages that list the restored users and credentials, which may have been revoked since the backup. */
  static List<String> describeRestored(JsonNode credentials) {
    List<String> messages = new ArrayList<>();
    for (Kind kind : List.of(Kind.USER, Kind.KEY, Kind.SCRAM)) {
      // The list of API keys also covers their SCRAM credentials.
      String names = credentials.path(kind.field).valueStream().filter(one -> !one.hasNonNull("keyId"))
          .map(kind::identity).collect(Collectors.joining(", "));
      if (!names.isEmpty()) {
        messages.add("these " + kind.label + " are valid again: " + names);
      }
    }
    return messages;
  }

  /**
   * Returns the entries of the backup that the cluster does not have.
   *
   * <p>An existing user that differs from the backup's user of the same name, or that is not in the backup, may be a
   * different person. Such a user receives none of the API keys, permissions or quotas stored for that name. Deny ACLs
   * are always restored. The user's allow ACLs are restored for a host that matches no client, because a resource
   * without any ACL may be accessible to all users.
   *
   * @param existing the entries that the cluster has
   * @param kept receives a message for each existing entry that differs from the backup and is left unchanged
   */
  static ObjectNode missing(JsonNode stored, JsonNode existing, Consumer<String> kept) {
    ObjectNode missing = Json.object();
    Set<String> conflictingUsers = conflictingUsers(stored, existing);
    Set<String> named = new HashSet<>();
    for (Kind kind : Kind.values()) {
      Map<String, String> known = new HashMap<>();
      existing.path(kind.field).forEach(one -> known.put(kind.identity(one), one.toString()));
      for (JsonNode one : stored.path(kind.field)) {
        if (one.toString().equals(known.get(kind.identity(one)))) {
          continue;
        }
        String owner = kind.owner(one);
        boolean conflicts = conflictingUsers.contains(owner) && !one.path("permission").asString().equals("DENY");
        if (conflicts && named.add(owner)) {
          kept.accept("user " + owner + " already exists and keeps its password, API keys and permissions");
        }
        if (conflicts && kind != Kind.ACL) {
          continue;
        }
        JsonNode wanted = conflicts ? one.asObject().deepCopy().put("host", NO_HOST) : one;
        if (known.putIfAbsent(kind.identity(wanted), wanted.toString()) == null) {
          missing.withArrayProperty(kind.field).add(wanted);
        } else if (!conflicts) {
          kept.accept(kind.label + ": " + kind.identity(one) + " already exists and is left unchanged");
        }
      }
    }
    return missing;
  }

  /**
   * Returns the names of the cluster's users that have no identical entry in the backup. The entries of all users
   * without a password look alike, so such a user also conflicts by having a SCRAM credential that the backup lacks.
   */
  private static Set<String> conflictingUsers(JsonNode stored, JsonNode existing) {
    Set<JsonNode> same = new HashSet<>();
    stored.path(Kind.USER.field).forEach(same::add);
    stored.path(Kind.SCRAM.field).forEach(same::add);
    Set<String> withOtherScram = existing.path(Kind.SCRAM.field).valueStream().filter(one -> !same.contains(one))
        .map(Kind.SCRAM::owner).collect(Collectors.toSet());
    Set<String> conflictingUsers = new HashSet<>();
    existing.path(Kind.USER.field).forEach(user -> {
      String name = Kind.USER.identity(user);
      if (!same.contains(user) || (user.path("verifier").asString().isEmpty() && withOtherScram.contains(name))) {
        conflictingUsers.add(name);
      }
    });
    return conflictingUsers;
  }
}
