package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.ConnectionFence;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.GroupEntry.OfPending;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The participant side of the two-phase commit for a group's offsets. The threading and lifecycle rules of
 * {@link GroupCoordinator} apply.
 *
 * <p>The caller takes a {@link #watch}, verifies the transaction at its coordinator, and then calls
 * {@link GroupOffsets#stage} or {@link KafkaOffsets#stage}. The staged offsets are pending until the transaction
 * coordinator calls {@link #end}. That call either finds the offsets, or is seen by the watch, or follows a decision
 * that fails the verification, so no offset stays pending after its transaction. Only a replica that has missed a
 * tombstone can bring such an offset back, so the caller checks the {@link #overdue} ones with the transaction
 * coordinators.
 */
public final class TransactionalOffsets {
  /** The age from which a pending offset is reported as overdue. It affects only how soon a lost end is noticed. */
  private static final long OVERDUE_MS = 30_000;
  /** A partition that no topic has, so that a tombstone for it changes nothing. */
  private static final TopicIdPartition NO_PARTITION = new TopicIdPartition(new UUID(0, 0), 0);

  private final CoordinatorContext context;
  private EndWatch ends = EndWatch.start();

  /** A transaction that has pending offsets in a group. */
  public record Staged(String group, long producerId, long serial) {}

  TransactionalOffsets(CoordinatorContext context) {
    this.context = context;
  }

  /** Starts to watch for transaction ends. The result depends on no records, and needs no cleanup. */
  public CoordinatorResult<EndWatch> watch(String groupId) {
    return context.execute(() -> {
      CoordinatorContext.requireName(groupId);
      return ends;
    });
  }

  /**
   * Rejects offsets that may belong to an earlier transaction of the same producer epoch; see {@link ConnectionFence}.
   * The caller stages the offsets in the same operation.
   */
  public void checkOrigin(VerifiedTransaction transaction, RequestOrigin origin, List<OffsetCommit> offsets, Now now) {
    context.store().connections().check(transaction.producerId(), origin, Set.copyOf(offsets).hashCode(), now);
  }

  void requireOngoing(VerifiedTransaction transaction) {
    transaction.watch().requireOngoing(transaction.producerId(), transaction.serial(), ends);
  }

  /** Writes the offsets as pending. The caller has called {@link #requireOngoing} in the same operation. */
  void stage(VerifiedTransaction transaction, Collection<OfOffset> commits, @Nullable String user) {
    long order = context.nextEpoch();
    context.write(commits.stream().filter(commit -> !isStaged(transaction, commit))
        .map(commit -> new OfPending(commit.group(), transaction.producerId(),
            commit.partition(),
            new PendingOffset(transaction.serial(), order, Objects.requireNonNull(commit.offset()))))
        .toList(), user);
  }

  /** Returns whether this is a repeated request, which must not move the offset behind those that were staged since. */
  private boolean isStaged(VerifiedTransaction transaction, OfOffset commit) {
    Group group = context.store().group(commit.group());
    CommittedOffset next = Objects.requireNonNull(commit.offset());
    return group != null && group.pending().in(commit.partition()).stream()
        .filter(entry -> entry.producerId() == transaction.producerId()).map(OfPending::value)
        .anyMatch(staged -> staged.serial() == transaction.serial()
            && staged.offset().position().equals(next.position())
            && staged.offset().metadata().equals(next.metadata()));
  }

  /** Returns the transactions whose offsets have been pending for long, or were staged by a clock far ahead. */
  public Set<Staged> overdue(Now now) {
    Set<Staged> overdue = new LinkedHashSet<>();
    if (context.isServing()) {
      for (Group group : context.store().groups().values()) {
        for (OfPending entry : group.pending().all()) {
          if (Math.abs(now.epochMs() - entry.value().offset().committedAtMs()) > OVERDUE_MS) {
            overdue.add(new Staged(group.id(), entry.producerId(), entry.value().serial()));
          }
        }
      }
    }
    return overdue;
  }

  /**
   * Commits or drops the pending offsets of one transaction, and drops those of the producer's earlier transactions.
   * Idempotent. It succeeds for an unknown group, and memory limits do not apply.
   *
   * <p>An end always appends a record, whose commit proves that this coordinator was current. A replaced coordinator
   * can still have a valid lease, and must not acknowledge an end that the watches of its successor have not seen.
   */
  public CoordinatorResult<Boolean> end(String groupId, long producerId, long serial, boolean commit, Now now) {
    return context.execute(() -> {
      ends = ends.append(producerId, serial);
      if (!commit) { // a client can abort without a response to its offsets, which may then still be in flight
        context.store().connections().fenceAll(producerId, now);
      }
      if (context.store().unreadable().getOrDefault(groupId, Set.of()).stream()
          .anyMatch(entry -> entry instanceof OfPending pending && pending.producerId() == producerId)) {
        throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The coordinator cannot read the pending offsets of group '"
            + groupId + "'. If a newer version wrote them, upgrade the brokers; otherwise delete the group.");
      }
      Group group = context.store().groups().get(groupId);
      List<OfPending> ended = group == null ? List.of() : group.pending().all().stream()
          .filter(entry -> entry.producerId() == producerId && entry.value().serial() <= serial).toList();
      if (group == null || ended.isEmpty()) {
        confirmLeadership(groupId, producerId);
      } else {
        end(group, ended, serial, commit, now);
      }
      return true;
    });
  }

  /** Appends a record that changes nothing. Its commit proves that this coordinator was current. */
  void confirmLeadership(String groupId, long producerId) {
    context.writeOwn(List.of(new OfPending(groupId, producerId, NO_PARTITION, null)));
  }

  private void end(Group group, List<OfPending> ended, long serial, boolean commit, Now now) {
    List<OfPending> committed = ended.stream().filter(entry -> commit && entry.value().serial() == serial).toList();
    List<OfOffset> commits = committed.stream().map(entry -> asCommit(entry, now)).toList();
    List<GroupEntry> entries = new ArrayList<>(commits);
    group.members().forEach((id, member) -> {
      MemberState next = GroupOffsets.withoutSeeks(member.state(), commits);
      if (next.seeks().size() < member.state().seeks().size()) {
        entries.add(new OfMember(group.id(), id, next));
      }
    });
    // As in Kafka, the offset that was staged last wins, in whatever order the transactions commit.
    committed.forEach(entry -> group.pending().in(entry.partition()).stream()
        .filter(other -> other.value().order() < entry.value().order())
        .forEach(other -> entries.add(other.tombstone())));
    // These tombstones come last, so that a retry repeats everything if a suffix is lost.
    ended.forEach(entry -> entries.add(entry.tombstone()));
    context.writeOwn(entries);
    group.members().values().stream().filter(member -> member.state().kafka() == null).forEach(
        member -> committed.forEach(entry -> member.advanceTo(entry.partition(), entry.value().offset().position())));
  }

  private OfOffset asCommit(OfPending entry, Now now) {
    CommittedOffset staged = entry.value().offset();
    return new OfOffset(entry.group(), entry.partition(),
        new CommittedOffset(staged.position(), staged.metadata(), now.epochMs(), false, staged.metadataIndex()));
  }
}
