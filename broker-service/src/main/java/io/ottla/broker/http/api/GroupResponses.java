package io.ottla.broker.http.api;

import io.ottla.broker.group.GroupDescription;
import io.ottla.broker.group.OffsetCommit;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;

/**
 * Charges what a coordinator returned to the request's memory, because the request holds it until a slow client has
 * read the response.
 */
public final class GroupResponses {
  private static final long ENTRY_BYTES = 150;

  private GroupResponses() {
  }

  /** Charges and returns offsets. */
  public static List<OffsetCommit> offsets(HttpServletRequest request, List<OffsetCommit> offsets) {
    ApiFilter.memory(request).addUpToAll(offsets.stream()
        .mapToLong(one -> 2 * ENTRY_BYTES + one.partition().topic().length() + 2L * one.metadata().length()).sum());
    return offsets;
  }

  /** Charges and returns a list of groups. */
  public static List<GroupDescription.Summary> groups(HttpServletRequest request,
      List<GroupDescription.Summary> groups) {
    ApiFilter.memory(request)
        .addUpToAll(groups.stream().mapToLong(one -> ENTRY_BYTES + 2L * one.group().length()).sum());
    return groups;
  }

  /** Charges and returns a group with its members. */
  public static GroupDescription group(HttpServletRequest request, GroupDescription group) {
    ApiFilter.memory(request)
        .addUpToAll(group.members().stream().mapToLong(member -> ENTRY_BYTES * (1L + member.assigned().size())).sum());
    return group;
  }
}
