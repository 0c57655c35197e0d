package io.ottla.broker.group;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.common.security.Caller;
import io.ottla.common.security.access.Audit;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs changes to groups and offsets through {@link AuditedChanges}, and words their audit entries. */
final class AuditedGroupChanges {
  private AuditedGroupChanges() {
  }

  /** Runs a group request, and audits it if it is an administrative change. Consumers' own requests are not audited. */
  static <A> A run(Caller caller, GroupCall<?> call, Supplier<A> change) {
    return switch (call) {
      case GroupCall.DeleteGroup delete ->
          AuditedChanges.run(caller, List.of("delete group " + delete.group()), change);
      case GroupCall.DeleteOffsets delete ->
          AuditedChanges.run(caller,
              List.of("delete the offsets of group " + delete.group() + " in topic " + delete.topic()), change);
      case GroupCall.CommitForGroup commit ->
          AuditedChanges.run(caller,
              List.of("set the offsets of group " + commit.group() + ": " + describe(commit.offsets())),
              change);
      case GroupCall.StageOffsets stage when stage.member() == null ->
          stage(caller, stage.group(), stage.offsets(), change);
      default -> change.get();
    };
  }

  /** Runs the commit of a Kafka client that is not a group member. Its audit entry is rate-limited. */
  static <A> A commit(Caller caller, String group, List<OffsetCommit> offsets, Supplier<A> change) {
    return AuditedChanges.run(change, isCertain -> Audit.offsetsCommitted(caller, group, describe(offsets), isCertain));
  }

  /** Stages offsets without a member. The outcome is logged as unknown, because it depends on the transaction. */
  static <A> A stage(Caller caller, String group, List<OffsetCommit> offsets, Supplier<A> change) {
    return AuditedChanges.run(change, _ -> Audit.offsetsCommitted(caller, group, describe(offsets), false));
  }

  private static String describe(List<OffsetCommit> offsets) {
    return offsets.stream()
        .map(one -> one.partition().topic() + "-" + one.partition().partition() + "=" + one.position().offset())
        .collect(Collectors.joining(", "));
  }
}
