package io.ottla.broker.group.core;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A memory budget for the state of all groups that one broker coordinates. Thread-safe.
 *
 * <p>The limit is for a broker that leads every partition of the offsets topic. A broker that leads only some of the
 * partitions gets that fraction of the limit, so it can take over the groups of all other brokers. Only growth is
 * rejected: stored state is always loaded, and can always shrink.
 */
public final class GroupMemory {
  /** Offsets and consumers have separate limits, so that existing groups can still consume when no more offsets fit. */
  public enum Kind {
    /** Commits and start positions, with their metadata. */
    OFFSETS,
    /** Consumers, with their subscriptions and assignments. */
    CONSUMERS
  }

  /** The user charged if authentication is disabled, and for offsets loaded from the log, which stores no users. */
  private static final String NO_USER = "";

  /** The shares of the heap plan. They are charged with the state that is in memory. */
  private final HeapAccount offsets;
  private final HeapAccount consumers;
  /** The state that counts toward the limits. Unlike the shares, it has unloaded partitions and no share sessions. */
  private final HeapAccount storedOffsets = HeapAccount.unlimited();
  private final HeapAccount storedConsumers = HeapAccount.unlimited();
  private int led = 1;
  private int partitions = 1;

  private record Charge(Kind kind, String user) {}

  public GroupMemory(HeapAccount offsets, HeapAccount consumers) {
    this.offsets = offsets;
    this.consumers = consumers;
  }

  /** Creates a budget outside the heap plan, with this limit in bytes for each {@link Kind}. */
  public GroupMemory(long fullLimit) {
    this(HeapAccount.fixed(fullLimit), HeapAccount.fixed(fullLimit));
  }

  public static GroupMemory unlimited() {
    return new GroupMemory(HeapAccount.unlimited(), HeapAccount.unlimited());
  }

  /** Scales the limit to the share of the offsets topic that this broker leads: {@code count} of {@code of}. */
  public synchronized void lead(int count, int of) {
    led = count;
    partitions = of;
  }

  /** Returns the lower of the two kinds' limits, which differ only while other shares fill the heap. */
  public synchronized long limit() {
    return Math.min(limit(Kind.OFFSETS), limit(Kind.CONSUMERS));
  }

  private long limit(Kind kind) {
    return Math.min(heap(kind).maximum() / partitions * led, heap(kind).limit());
  }

  private HeapAccount heap(Kind kind) {
    return kind == Kind.OFFSETS ? offsets : consumers;
  }

  private HeapAccount stored(Kind kind) {
    return kind == Kind.OFFSETS ? storedOffsets : storedConsumers;
  }

  /** Returns the estimated size of the state, including partitions that are not in memory at the moment. */
  public synchronized long used(Kind kind) {
    return stored(kind).used();
  }

  /** Queries the heap's bound for loaded state, which counts offsets and consumers together. */
  public boolean canKeepLoaded(long moreBytes) {
    return offsets.canKeepLoaded(moreBytes);
  }

  /** Opens the account of one partition of the offsets topic. */
  public Account open() {
    return new Account();
  }

  /** The part of the budget that one partition of the offsets topic uses. */
  public final class Account {
    private final Map<Charge, Long> charges = new HashMap<>();
    private long bytes;
    private boolean loaded = true;
    private boolean closed;

    private Account() {
    }

    /** Returns the estimated size of the partition's state. */
    public long bytes() {
      synchronized (GroupMemory.this) {
        return bytes;
      }
    }

    /** Charges bytes without a check, or releases them if negative. */
    void add(Kind kind, @Nullable String user, long more) {
      synchronized (GroupMemory.this) {
        if (!closed && more != 0) {
          Charge charge = new Charge(kind, user == null ? NO_USER : user);
          charges.merge(charge, more, GroupMemory::sumOrNull);
          stored(kind).add(charge.user(), more);
          bytes += more;
          heap(kind).add(loaded ? more : 0);
        }
      }
    }

    /**
     * Charges bytes if they fit both the limit and the per-user limit, which is half of it.
     *
     * @param adopted existing bytes that the change transfers to this user
     * @param from the user that is currently charged for the adopted bytes
     * @throws OttlaException BUSY if the bytes do not fit
     */
    void reserve(Kind kind, @Nullable String user, long more, long adopted, @Nullable String from) {
      synchronized (GroupMemory.this) {
        String remedy = kind == Kind.OFFSETS
            ? "Delete groups or offsets that are not needed, commit shorter metadata, or give the brokers a larger "
                + "heap."
            : "Delete consumers that are not needed, subscribe to fewer topics, or give the brokers a larger heap.";
        String what = kind == Kind.OFFSETS ? "offsets" : "consumers";
        long limit = limit(kind);
        // Share sessions use the same heap share as consumers, and are charged only to the heap account.
        boolean shareFull = more > 0 && !heap(kind).fits(more);
        if (shareFull || used(kind) + more > limit) {
          throw new OttlaException(ErrorCode.BUSY,
              "The group's coordinator has no memory left for " + what
                  + ": the request needs " + more + " bytes, and "
                  + (used(kind) + more > limit ? used(kind) + " of " + limit
                      : heap(kind).used() + " of " + heap(kind).limit())
                  + " are in use. " + remedy);
        }
        if (user != null) {
          // State without a user may have been this user's before a failover, so it is deducted before the limit is
          // halved.
          long withoutUser = stored(kind).usedBy(NO_USER) - (from == null ? adopted : 0);
          long half = (limit - withoutUser) / 2;
          long own = stored(kind).usedBy(user) + (user.equals(from) ? 0 : adopted);
          if (own + more > half) {
            throw new OttlaException(ErrorCode.BUSY,
                "One user may take at most half of a coordinator's memory for " + what + ": the request needs " + more
                    + " bytes, and " + user + " uses " + own + " of " + half + ". " + remedy);
          }
        }
        add(kind, user, more);
      }
    }

    /** Records that the state was evicted from memory. It still counts toward the limits. */
    public void unload() {
      synchronized (GroupMemory.this) {
        if (loaded) {
          charges.forEach((charge, charged) -> heap(charge.kind()).add(-charged));
        }
        loaded = false;
      }
    }

    /** Releases everything. Later charges are ignored. */
    public void close() {
      synchronized (GroupMemory.this) {
        Map.copyOf(charges).forEach((charge, charged) -> add(charge.kind(), charge.user(), -charged));
        closed = true;
      }
    }
  }

  private static @Nullable Long sumOrNull(Long one, Long other) {
    long sum = one + other;
    return sum == 0 ? null : sum;
  }
}
