package io.ottla.broker.group.core;

import io.ottla.common.error.ErrorCode;
import java.util.List;

/**
 * The rule that all members of a group have the same filter, or none. A filtered member commits the group's offsets
 * past the records that do not match, so a member with another filter would never receive those records.
 */
final class MemberFilters {
  private MemberFilters() {
  }

  /** Throws if the entries add a member whose filter differs from that of the group's members. */
  static void requireSame(Group group, List<? extends GroupEntry> entries) {
    for (GroupEntry entry : entries) {
      if (entry instanceof GroupEntry.OfMember(String _, String id, MemberState joining) && joining != null
          && !group.members().isEmpty() && !group.members().containsKey(id)) {
        String current = group.members().firstEntry().getValue().state().settings().filter();
        if (!current.equals(joining.settings().filter())) {
          ErrorCode code =
              joining.kafka() == null ? ErrorCode.ILLEGAL_GROUP_STATE : ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
          throw code.exception("The group has members " + (current.isEmpty() ? "without a" : "with a different")
              + " filter. All members need the same filter, because a filtered tail moves the whole group past the "
              + "records that do not match. Use another group, or retry after the other members have left.");
        }
      }
    }
  }
}
