package io.ottla.broker.group;

import io.ottla.broker.coordinator.StateStore;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Step;
import io.ottla.broker.group.GroupCall.Confirm;
import io.ottla.broker.group.GroupCall.OfMember;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Delays a member's requests until the {@link Confirm} which reports that its last poll response was sent. The client
 * already has that response, so either the confirmation is in flight or the broker that served the poll has failed. In
 * the second case, the wait times out and the next poll delivers the same records again.
 *
 * <p>A member's requests share one deadline and are woken together, so they run in the order of their arrival. Only
 * operations of the store may call this class, except for {@link #nextDeadlineMs}.
 */
final class PollConfirmations {
  /** How long a member's next request waits for the confirmation. */
  static final long WAIT_MS = 500;
  /** A confirmation that has not arrived after this time is considered lost. */
  private static final long EXPIRY_MS = 60_000;

  private final StateStore<?> store;
  /** The members whose last poll response has no confirmation yet. */
  private final Map<MemberName, Delivered> unconfirmed = new LinkedHashMap<>();
  /** The members that have a waiting request, each with the time at which the wait ends. */
  private final Map<MemberName, Long> deadlines = new ConcurrentHashMap<>();

  private record MemberName(String group, String member) {}

  private record Delivered(long poll, long atMs) {}

  PollConfirmations(StateStore<?> store) {
    this.store = store;
  }

  void onDelivered(String group, String member, long poll, Now now) {
    unconfirmed.put(new MemberName(group, member), new Delivered(poll, now.monotonicMs()));
  }

  /** Ends the member's wait, unless this is a late confirmation of an earlier poll. */
  void onConfirmed(String group, String member, long poll) {
    MemberName name = new MemberName(group, member);
    Delivered last = unconfirmed.get(name);
    if (last != null && last.poll() == poll) {
      release(name);
    }
  }

  /** Returns how a request must wait, or null if it can run now. */
  <A> Step.@Nullable Wait<A> waitOf(GroupCall<?> call, Now now) {
    String name = switch (call) {
      case OfMember<?> of -> of.member();
      case GroupCall.StageOffsets of -> of.member();
      default -> null;
    };
    MemberName member = name == null ? null : new MemberName(call.group(), name);
    if (member == null || !unconfirmed.containsKey(member)) {
      return null;
    }
    deadlines.putIfAbsent(member, now.monotonicMs() + WAIT_MS);
    return new Step.Wait<>(Set.of(member), Long.MAX_VALUE);
  }

  /** Ends the waits that have timed out, and forgets the confirmations that are lost. */
  void expire(Now now) {
    long nowMs = now.monotonicMs();
    unconfirmed.entrySet().stream()
        .filter(one -> nowMs >= deadlines.getOrDefault(one.getKey(), one.getValue().atMs() + EXPIRY_MS))
        .map(Map.Entry::getKey).toList().forEach(this::release);
  }

  /** Returns when {@link #expire} must run next to end a wait on time. Never blocks. */
  long nextDeadlineMs() {
    return deadlines.values().stream().reduce(Long.MAX_VALUE, Math::min);
  }

  private void release(MemberName member) {
    unconfirmed.remove(member);
    deadlines.remove(member);
    store.wake(member);
  }
}
