package io.ottla.common.memory;

import io.ottla.common.error.OttlaException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A single limit for all memory that clients can make a broker hold. The budget only counts bytes and allocates
 * nothing. This class is thread-safe.
 *
 * <p>Each {@link MemoryUse} has a guaranteed share and may also take whatever the others leave free. Reads therefore
 * cannot starve writes, and work for other brokers cannot starve work for clients. The last part of the available
 * memory is restricted to small reservations, so that large requests cannot block small ones.
 *
 * <p>After a write is rejected, large reservations of other uses leave enough memory free for its retry. Otherwise
 * reads, which can proceed with less memory, would always take the memory first.
 *
 * <p>The reads of one authenticated user hold at most half of the memory that reads can get. Only a single read that is
 * too large to ever fit into that share may exceed it. The writes of one user instead leave a fixed reserve to other
 * users, so that a broker with a single producer can use most of its memory.
 *
 * <p>If the heap consists of regions, a large array can take twice its size, because the rest of its last region stays
 * unused. A reservation that can contain such an array is therefore {@linkplain #charge charged} twice its size. Unless
 * stated otherwise, the amounts in this class are charges.
 */
@SuppressWarnings("EnumOrdinal") // The arrays have one counter for each use.
public final class MemoryBudget {
  /** The memory that a request in progress uses besides its data: its thread and the server's buffers and objects. */
  public static final int REQUEST_BYTES = 112 * 1024;
  /** Each use is guaranteed 1/SHARE of the limit. */
  private static final int SHARE = 16;
  /** Large reservations leave 1/FOR_SMALL of the limit free for small ones. */
  private static final int FOR_SMALL = 32;
  /** The writes of one user leave 1/FOR_OTHER_USERS of {@link #largestHolding} free. */
  private static final int FOR_OTHER_USERS = 8;
  /** Arrays of up to 1/UNPADDED of a region leave at most that part of a region unused, which the headroom covers. */
  private static final int UNPADDED = 8;
  /** Connections lower the size from which a request counts as too large by at most 1/FOR_CONNECTIONS of the limit. */
  private static final int FOR_CONNECTIONS = 8;
  /** Even a broker that is nearly idle has small requests, which hold up to 1/FOR_BACKGROUND of the limit. */
  private static final int FOR_BACKGROUND = 64;
  /** The maximum size of a small reservation. */
  static final long SMALL_BYTES = 256 * 1024;

  /** How long memory is kept free for a rejected request. Clients retry after one second, as Retry-After specifies. */
  static final long RETRY_RESERVE_NANOS = 3_000_000_000L;

  private final long limit;
  private final long maxUnpaddedBytes;
  private final List<LongSupplier> connections = new CopyOnWriteArrayList<>();
  private final LongSupplier nanoTime;
  private final long[] used = new long[MemoryUse.values().length];
  private final long[] refused = new long[MemoryUse.values().length];
  /** For each use, the size of its last rejected request, and the time until which that memory is kept free. */
  private final long[] retryReserve = new long[MemoryUse.values().length];
  private final long[] retryReserveUntil = new long[MemoryUse.values().length];
  /** The bytes that the reads and the writes of each user hold. A user without any has no entry. */
  private final Map<String, Long> readsByUser = new HashMap<>();
  private final Map<String, Long> writesByUser = new HashMap<>();
  private final SlowClients slowClients = new SlowClients(this);

  public MemoryBudget(long limit) {
    this(limit, 0);
  }

  /** Creates a budget for a heap with regions of {@code regionBytes}, or for a heap without regions if that is 0. */
  public MemoryBudget(long limit, long regionBytes) {
    this(limit, regionBytes, System::nanoTime);
  }

  MemoryBudget(long limit, long regionBytes, LongSupplier nanoTime) {
    this.limit = limit;
    this.maxUnpaddedBytes = regionBytes == 0 ? Long.MAX_VALUE : Math.max(SMALL_BYTES, regionBytes / UNPADDED);
    this.nanoTime = nanoTime;
  }

  /** Returns a budget without a limit, for tests and for processes without clients. */
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE / 2);
  }

  /** Opens an empty reservation, which the caller must close. */
  public HeldMemory open(MemoryUse use) {
    return new HeldMemory(this, use, 0);
  }

  /**
   * Opens the reservation of a stream of records, which the caller must close. Its pages leave memory free for other
   * requests, because a stream can wait for memory, and any number of streams can need a page at the same time.
   */
  public HeldMemory openStream() {
    return new HeldMemory(this, MemoryUse.READ, limit / SHARE);
  }

  public SlowClients slowClients() {
    return slowClients;
  }

  /** Returns the total size of the budget, in bytes. */
  public long limit() {
    return limit;
  }

  /** Returns the maximum charge of a single reservation. See {@link #dataFor}. */
  public long largestHolding() {
    return limit - (used.length - 1) * (limit / SHARE) - limit / FOR_SMALL;
  }

  /** Charges a listener's open connections to the budget. This never fails, so the listener must bound the amount. */
  public void reserveForConnections(LongSupplier bytes) {
    connections.add(bytes);
  }

  /** Returns the bytes that the open connections of all listeners hold. */
  public long connectionBytes() {
    long bytes = 0;
    for (int i = 0; i < connections.size(); i++) { // an iterator would allocate on the produce path
      bytes += connections.get(i).getAsLong();
    }
    return bytes;
  }

  public synchronized long used(MemoryUse use) {
    return used[use.ordinal()];
  }

  /** Returns how many times memory was denied to the given use. */
  public synchronized long refused(MemoryUse use) {
    return refused[use.ordinal()];
  }

  /** Returns how many times memory was denied to any use. */
  public synchronized long refused() {
    return Arrays.stream(refused).sum();
  }

  synchronized void countRefusal(MemoryUse use) {
    refused[use.ordinal()]++;
  }

  /** Returns the size to which a reservation that currently holds {@code held} bytes can grow. */
  synchronized long available(MemoryUse use, long held, boolean large) {
    long taken = connectionBytes() + used[use.ordinal()];
    for (int other = 0; other < used.length; other++) {
      if (other != use.ordinal()) {
        taken += Math.max(used[other], Math.max(limit / SHARE, large ? retryReserve(other) : 0));
      }
    }
    return Math.max(0, limit - taken - (large ? limit / FOR_SMALL : 0)) + held;
  }

  /** Returns the charge for a reservation that holds this many bytes of data. */
  long charge(long bytes) {
    return bytes > maxUnpaddedBytes ? 2 * bytes : bytes;
  }

  /** Returns the most data that a reservation can hold for this charge. */
  public long dataFor(long charge) {
    return Math.max(charge / 2, Math.min(charge, maxUnpaddedBytes));
  }

  /** Returns the size to which the user's share lets a read that currently holds {@code held} bytes grow. */
  synchronized long availableToReader(String user, long held, boolean large) {
    long share = largestHolding() / 2;
    return Math.max(held, share - (large ? share / FOR_SMALL : 0) - readsByUser.getOrDefault(user, 0L) + held);
  }

  /** Returns whether the user's share lets a reservation change from one size to another. */
  private boolean fitsUser(MemoryUse use, @Nullable String user, long from, long to) {
    if (user == null) {
      return true;
    }
    long inOtherRequests = byUser(use).getOrDefault(user, 0L) - from;
    if (use == MemoryUse.READ) {
      // A read cannot return less than one batch, so a very large batch would otherwise block its partition's readers.
      return to <= availableToReader(user, from, to > SMALL_BYTES) || inOtherRequests <= largestHolding() / 8;
    }
    // The reserve is for users that hold little. A write of the maximum size needs it too, and may have a second,
    // smaller reservation for its body.
    long reserve = largestHolding() / FOR_OTHER_USERS;
    return inOtherRequests <= Math.max(reserve, to) || to <= available(use, from, to > SMALL_BYTES) - reserve;
  }

  private Map<String, Long> byUser(MemoryUse use) {
    return use == MemoryUse.READ ? readsByUser : writesByUser;
  }

  /** Returns whether a user's writes hold so much memory that they must leave the reserve to other users. */
  public synchronized boolean isLargeWriter(@Nullable String user) {
    return user != null && writesByUser.getOrDefault(user, 0L) > largestHolding() / FOR_OTHER_USERS;
  }

  /** Adds a positive or negative amount to the bytes that a user holds. */
  synchronized void chargeUser(MemoryUse use, @Nullable String user, long bytes) {
    if (user != null && bytes != 0) {
      byUser(use).merge(user, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  private long retryReserve(int use) {
    return retryReserve[use] > 0 && nanoTime.getAsLong() - retryReserveUntil[use] < 0 ? retryReserve[use] : 0;
  }

  /**
   * Returns whether a reservation can change from one size to another. If it cannot, and the request cannot proceed
   * with less memory ({@link MemoryUse#indivisible}), the memory is kept free for a retry.
   */
  synchronized boolean fits(MemoryUse use, @Nullable String user, long from, long to) {
    if (to <= from || (to <= available(use, from, to > SMALL_BYTES) && fitsUser(use, user, from, to))) {
      return true;
    }
    countRefusal(use);
    if (use.indivisible) {
      retryReserve[use.ordinal()] = Math.min(to, largestHolding() / 4 * 3);
      retryReserveUntil[use.ordinal()] = nanoTime.getAsLong() + RETRY_RESERVE_NANOS;
    }
    return false;
  }

  /**
   * Returns the error for a reservation that was denied this size. A request that grows in small steps is denied before
   * it reaches {@link #largestHolding}, because connections and small requests always hold a part of that memory.
   */
  synchronized OttlaException rejection(MemoryUse use, long to) {
    long attainable = largestHolding() - Math.min(connectionBytes(), limit / FOR_CONNECTIONS) - limit / FOR_BACKGROUND;
    if (to <= attainable) {
      return HeldMemory.busy();
    }
    retryReserve[use.ordinal()] = 0; // a retry would fail too
    return new ExceedsBudgetException(dataFor(attainable));
  }

  /** Resizes a reservation. Returns false, leaving it unchanged, if there is not enough memory for an increase. */
  synchronized boolean change(MemoryUse use, @Nullable String user, long from, long to) {
    if (!fits(use, user, from, to)) {
      return false;
    }
    changeUnchecked(use, user, from, to);
    if (to > from && to >= retryReserve[use.ordinal()]) {
      retryReserve[use.ordinal()] = 0;
    }
    return true;
  }

  /** Resizes a reservation even if that exceeds the limit. */
  synchronized void changeUnchecked(MemoryUse use, @Nullable String user, long from, long to) {
    used[use.ordinal()] += to - from;
    chargeUser(use, user, to - from);
  }

  @Override
  public synchronized String toString() {
    return "MemoryBudget[" + Arrays.toString(used) + " of " + limit + "]";
  }
}
