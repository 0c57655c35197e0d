package io.ottla.broker.security;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.security.Caller;
import io.ottla.common.security.access.Audit;
import io.ottla.common.wire.admin.AdminRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs a change and writes it to the audit log. A change whose outcome is unknown is logged too, because it may have
 * taken effect.
 */
public final class AuditedChanges {
  private AuditedChanges() {
  }

  public static <A> A run(Caller caller, AdminRequest<?> request, Supplier<A> change) {
    return run(caller, Audit.describe(request), change);
  }

  /** Runs a group request, and audits it if it is an administrative change. Consumers' own requests are not audited. */
  public static <A> A run(Caller caller, GroupCall<?> call, Supplier<A> change) {
    return switch (call) {
      case GroupCall.DeleteGroup delete -> run(caller, List.of("delete group " + delete.group()), change);
      case GroupCall.DeleteOffsets delete ->
          run(caller, List.of("delete the offsets of group " + delete.group() + " in topic " + delete.topic()), change);
      case GroupCall.CommitForGroup commit ->
          run(caller, List.of("set the offsets of group " + commit.group() + ": " + describe(commit.offsets())),
              change);
      case GroupCall.StageOffsets stage when stage.member() == null ->
          stage(caller, stage.group(), stage.offsets(), change);
      default -> change.get();
    };
  }

  /** Runs the commit of a Kafka client that is not a group member. Its audit entry is rate-limited. */
  public static <A> A commit(Caller caller, String group, List<OffsetCommit> offsets, Supplier<A> change) {
    return run(change, isCertain -> Audit.offsetsCommitted(caller, group, describe(offsets), isCertain));
  }

  /** Stages offsets without a member. The outcome is logged as unknown, because it depends on the transaction. */
  public static <A> A stage(Caller caller, String group, List<OffsetCommit> offsets, Supplier<A> change) {
    return run(change, _ -> Audit.offsetsCommitted(caller, group, describe(offsets), false));
  }

  private static String describe(List<OffsetCommit> offsets) {
    return offsets.stream()
        .map(one -> one.partition().topic() + "-" + one.partition().partition() + "=" + one.position().offset())
        .collect(Collectors.joining(", "));
  }

  public static <A> A run(Caller caller, List<String> descriptions, Supplier<A> change) {
    return run(change, isCertain -> descriptions.forEach(
        isCertain ? one -> Audit.changed(caller, one) : one -> Audit.mayHaveChanged(caller, one)));
  }

  /** @param log writes the entry; its argument is false if the outcome is unknown */
  private static <A> A run(Supplier<A> change, Consumer<Boolean> log) {
    A result;
    try {
      result = change.get();
    } catch (OttlaException e) {
      if (e.code().outcome() == Outcome.UNKNOWN) {
        log.accept(false);
      }
      throw e;
    }
    log.accept(true);
    return result;
  }
}
