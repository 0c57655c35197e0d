package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.SecurityImage;

/**
 * Limits the total length of the text in users, API keys, ACLs and quotas, because every node keeps all of it in memory
 * and in its snapshots.
 */
final class SecuritySize {
  /** Enough for 10,000 each of users, API keys, ACLs and quotas, with names of ordinary length. */
  static final long MAX_CHARACTERS = 4_000_000;

  private SecuritySize() {
  }

  /** Rejects a change that adds text beyond the limit. A cluster that is already above the limit can still shrink. */
  static void check(SecurityImage before, SecurityImage after) {
    long size = characters(after);
    if (size > MAX_CHARACTERS && size > characters(before)) {
      throw new OttlaException(ErrorCode.INVALID_CONFIG,
          "The names, descriptions and SCRAM salts of all users, API keys, ACLs and quotas would have " + size
              + " characters, and the limit is " + MAX_CHARACTERS + ". Delete entries, or use prefixed ACLs.");
    }
  }

  private static long characters(SecurityImage image) {
    return image.users().keySet().stream().mapToLong(String::length).sum()
        + image.keys().values().stream().mapToLong(key -> key.user().length() + (long) key.description().length()).sum()
        + image.acls().stream().mapToLong(acl -> acl.name().length() + (long) acl.principal().length()).sum()
        + image.quotas().keySet().stream().mapToLong(entity -> String.valueOf(entity.user()).length()).sum()
        + image.scram().credentials().values().stream()
            .mapToLong(one -> one.user().length() + (long) one.salt().length())
            .sum();
  }
}
