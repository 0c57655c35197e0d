package io.ottla.broker.group;

import org.jspecify.annotations.Nullable;

/** Estimates the heap bytes that group state retains, including object headers, map entries and derived state. */
final class HeapCost {
  private static final int GROUP = 600;
  private static final int OFFSET = 170;
  private static final int MEMBER = 1_000;
  /** The heap bytes per assigned partition: its ownership, target assignment, position and last delivery entries. */
  private static final int OWNED_PARTITION = 500;
  private static final int SEEK = 200;
  private static final long STRING = 48;

  private HeapCost() {
  }

  /** Returns the cost of a group without members and offsets. */
  static long ofGroup(String id) {
    return GROUP + ofText(id);
  }

  static long ofOffset(@Nullable CommittedOffset offset) {
    return offset == null ? 0 : OFFSET + ofText(offset.metadata());
  }

  /** Returns the cost of a member. It includes the cost of the group, which may exist only for this member. */
  static long ofMember(String group, String member, @Nullable MemberState state) {
    return state == null
        ? 0
        : ofGroup(group) + MEMBER + 2 * ofText(member) + state.settings().weight() + state.subscription().weight()
            + (long) OWNED_PARTITION * state.owned().size() + (long) SEEK * state.seeks().size();
  }

  /** Returns the cost of the partitions and positions saved for a fenced member, or 0 if there are none. */
  static long ofSuspended(@Nullable Member member) {
    MemberSessions.Expired expired = member == null ? null : member.suspended();
    return expired == null ? 0 : (long) OWNED_PARTITION * expired.owned().size();
  }

  /** Returns the cost of a string. The JVM uses one byte per character if all characters are in Latin-1. */
  private static long ofText(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return STRING + 2L * text.length();
      }
    }
    return STRING + text.length();
  }
}
