package io.ottla.common.memory;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * One limit for all memory that clients can make a broker hold. Every use may take what the others leave, but for a
 * share that stays free for each of them: so reads never starve writes, nor work for other brokers that for clients.
 * The last part of what a use may take is for small holdings, so that large requests leave room for small ones. When a
 * write was refused, large holdings of other uses leave room for it until its client has come back: reads, which are
 * content with less, would otherwise always be quicker. Counts bytes, allocates nothing. Any thread.
 */
@SuppressWarnings("EnumOrdinal") // a counter for each use
public final class MemoryBudget {
  /**
   * What a request takes while it is served, beside what it brings and asks for: its thread, the server's buffers and
   * objects.
   */
  public static final int REQUEST_BYTES = 112 * 1024;
  /** A share that others cannot take, as a part of the limit. */
  private static final int SHARE = 16;
  /** What large holdings leave to small ones, as a part of the limit. */
  private static final int FOR_SMALL = 32;
  /** A holding up to this size is small. */
  static final long SMALL_BYTES = 256 * 1024;

  /** For so long others leave room for what was refused. Clients come back after a second, as Retry-After says. */
  static final long OWED_NANOS = 3_000_000_000L;

  private final long limit;
  private final List<LongSupplier> connections = new CopyOnWriteArrayList<>();
  private final LongSupplier nanoTime;
  private final long[] used = new long[MemoryUse.values().length];
  private final long[] refused = new long[MemoryUse.values().length];
  /** What each use was refused last, and until when others leave room for it. */
  private final long[] owed = new long[MemoryUse.values().length];
  private final long[] owedUntil = new long[MemoryUse.values().length];

  /** @param limit bytes for everything together */
  public MemoryBudget(long limit) {
    this(limit, System::nanoTime);
  }

  MemoryBudget(long limit, LongSupplier nanoTime) {
    this.limit = limit;
    this.nanoTime = nanoTime;
  }

  /** For processes without clients, and for tests. */
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE / 2);
  }

  /** Begins to hold something, at first nothing. To be closed. */
  public HeldMemory open(MemoryUse use) {
    return new HeldMemory(this, use);
  }

  /** Bytes for everything together. */
  public long limit() {
    return limit;
  }

  /** The most that one holding can ever reach. */
  public long largestHolding() {
    return limit - (used.length - 1) * (limit / SHARE) - limit / FOR_SMALL;
  }

  /** Reserves memory for a listener's open connections. The budget cannot reject it; the listener must bound it. */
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

  /** Bytes held at the moment. */
  public synchronized long used(MemoryUse use) {
    return used[use.ordinal()];
  }

  /** How often there was no room. */
  public synchronized long refused(MemoryUse use) {
    return refused[use.ordinal()];
  }

  /** How far a holding can grow from here. */
  synchronized long room(MemoryUse use, long held, boolean large) {
    long taken = connectionBytes() + used[use.ordinal()];
    for (int other = 0; other < used.length; other++) {
      if (other != use.ordinal()) {
        taken += Math.max(used[other], Math.max(limit / SHARE, large ? owed(other) : 0));
      }
    }
    return Math.max(0, limit - taken - (large ? limit / FOR_SMALL : 0)) + held;
  }

  private long owed(int use) {
    return owed[use] > 0 && nanoTime.getAsLong() - owedUntil[use] < 0 ? owed[use] : 0;
  }

  /** Whether a holding can change so; if not, others leave room for it from now on. */
  synchronized boolean fits(MemoryUse use, long from, long to) {
    if (to <= from || to <= room(use, from, to > SMALL_BYTES)) {
      return true;
    }
    refused[use.ordinal()]++;
    if (use.indivisible) {
      owed[use.ordinal()] = Math.min(to, largestHolding() / 4 * 3);
      owedUntil[use.ordinal()] = nanoTime.getAsLong() + OWED_NANOS;
    }
    return false;
  }

  /** Changes how much is held; false, and nothing changed, when there is no room for more. */
  synchronized boolean change(MemoryUse use, long from, long to) {
    if (!fits(use, from, to)) {
      return false;
    }
    used[use.ordinal()] += to - from;
    if (to > from && to >= owed[use.ordinal()]) {
      owed[use.ordinal()] = 0;
    }
    return true;
  }

  /** Takes it, room or not. */
  synchronized void force(MemoryUse use, long from, long to) {
    used[use.ordinal()] += to - from;
  }

  @Override
  public synchronized String toString() {
    return "MemoryBudget[" + Arrays.toString(used) + " of " + limit + "]";
  }
}
