package io.ottla.common.security;

import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The clients to which a quota applies: a user, a client id, a combination of both, or an IP address. {@link #DEFAULT}
 * instead of a name matches all names that have no specific quota.
 *
 * @param user the user name, or null for any user
 * @param clientId the id that clients send, or null for any client id
 * @param ip the IP address, or null for any address
 */
public record QuotaEntity(@Nullable String user, @Nullable String clientId,
    @Nullable String ip) implements Comparable<QuotaEntity> {
  /** Matches all names that have no specific quota. */
  public static final String DEFAULT = "<default>";

  private static final Comparator<@Nullable String> ABSENT_FIRST = Comparator.nullsFirst(Comparator.naturalOrder());
  private static final Comparator<QuotaEntity> ORDER = Comparator.comparing(QuotaEntity::user, ABSENT_FIRST)
      .thenComparing(QuotaEntity::clientId, ABSENT_FIRST).thenComparing(QuotaEntity::ip, ABSENT_FIRST);

  /** Returns why this entity can match no user and how to correct it, or empty if it can match a user. */
  public Optional<String> mistake() {
    if (user == null) {
      return Optional.empty();
    }
    String subject = "The user name '" + user + "' of a quota ";
    if (user.startsWith("Group:") || user.equals("*") || user.equals(Principals.ALL)) {
      return Optional.of(subject + "matches no user. Name one user, or " + DEFAULT
          + " for each user without a quota of their own.");
    }
    return Principals.nameProblem(user).map(problem -> subject + problem + ".");
  }

  @Override
  public int compareTo(QuotaEntity other) {
    return ORDER.compare(this, other);
  }
}
