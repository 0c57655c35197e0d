package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.RecordWriter;
import java.util.UUID;

/**
 * A ring buffer of the member ids that clients are about to join with. It stores hashes and has a fixed size. A classic
 * client whose id was overwritten gets UNKNOWN_MEMBER_ID and requests another id. A share consumer counts as new.
 */
final class IssuedMemberIds {
  private final long[] hashes = new long[512];
  private int next;

  void add(String group, String memberId) {
    hashes[next] = hash(group, memberId);
    next = (next + 1) % hashes.length;
  }

  /** Removes an id, and returns whether it was present. */
  boolean take(String group, String memberId) {
    long hash = hash(group, memberId);
    for (int i = 0; i < hashes.length; i++) {
      if (hashes[i] == hash) {
        hashes[i] = 0;
        return true;
      }
    }
    return false;
  }

  /** Never returns 0, which marks a free slot. */
  private static long hash(String group, String memberId) {
    return UUID.nameUUIDFromBytes(new RecordWriter(0).text(group).text(memberId).bytes()).getMostSignificantBits() | 1;
  }
}
