package io.ottla.common.security;

import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whom a quota is for: a user, a client id, both together, or an address. {@link #DEFAULT} in place of a name means all
 * that have no quota of their own.
 *
 * @param user name of a user, or null for whichever
 * @param clientId what clients call themselves, or null for whichever
 * @param ip address, or null for whichever
 */
public record QuotaEntity(@Nullable String user, @Nullable String clientId,
    @Nullable String ip) implements Comparable<QuotaEntity> {
  /** Stands for all names that have no quota of their own. */
  public static final String DEFAULT = "<default>";

  private static final Comparator<@Nullable String> ABSENT_FIRST = Comparator.nullsFirst(Comparator.naturalOrder());
  private static final Comparator<QuotaEntity> ORDER = Comparator.comparing(QuotaEntity::user, ABSENT_FIRST)
      .thenComparing(QuotaEntity::clientId, ABSENT_FIRST).thenComparing(QuotaEntity::ip, ABSENT_FIRST);

  /**
   * Returns a sentence that says why this entity matches no user and how to correct it, or empty if it can match one.
   */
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
