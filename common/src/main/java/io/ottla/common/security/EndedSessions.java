package io.ottla.common.security;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The "not before" marks that revoke console sessions. A session records the metadata index at its sign-in, and has
 * ended if that index is below its user's mark or below the mark for all users. Indexes need no synchronized clocks.
 *
 * @param forAll the mark for all users, which replaces the oldest marks of single users when there are too many
 * @param byUser the marks above {@code forAll}, by {@link #keyOf}
 */
public record EndedSessions(long forAll, TreePMap<String, Long> byUser) {
  public static final EndedSessions NONE = new EndedSessions(0, TreePMap.empty());

  /** Returns the key of a user's mark. It is a hash, because the name in an access token can have any length. */
  public static String keyOf(String user) {
    return ApiKey.hashOf(user);
  }

  public boolean includes(String userKey, long signInIndex) {
    return signInIndex < byUser.getOrDefault(userKey, forAll);
  }

  /** Returns these marks with a higher one for a user, or for all users if the key is null. */
  public EndedSessions with(@Nullable String userKey, long notBefore) {
    if (userKey != null) {
      return includes(userKey, notBefore - 1) ? this : new EndedSessions(forAll, byUser.plus(userKey, notBefore));
    }
    return new EndedSessions(Math.max(forAll, notBefore), byUser.minusAll(
        byUser.entrySet().stream().filter(mark -> mark.getValue() <= notBefore).map(Map.Entry::getKey).toList()));
  }
}
