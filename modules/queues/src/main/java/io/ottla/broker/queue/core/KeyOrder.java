package io.ottla.broker.queue.core;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO lock for each key of an ordered queue. The unsettled records of a key form a line, and all but the first are
 * blocked. A line spans the partitions and the redriven {@link Copies}, so a key has one lease in the whole queue. All
 * lines are ranges of one sorted set, and nothing here is stored except the keys' hashes. Not thread-safe.
 *
 * <p>The records of a partition are in offset order, and those of different partitions in the order of their admission.
 * A leased record is always first, so a redriven record waits for the end of a later record's lease.
 *
 * <p>A key is unknown after a restore and after the queue becomes ordered, until the record is read again. Such a
 * record can belong to any line, so it holds back its partition, and while it is leased, the whole queue.
 */
public final class KeyOrder {
  /** The hash of a record without a key, which is in no line. */
  static final long NO_KEY = 0;
  public static final long UNKNOWN = -1;
  /** The estimated heap size of a {@link Node} with its node in a sorted set. */
  static final int NODE_BYTES = 80;
  private static final long FNV_OFFSET_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final QueueState queue;
  private final NavigableSet<Node> lines = new TreeSet<>(KeyOrder::compareInLines);
  private final NavigableSet<Node> unknown =
      new TreeSet<>(Comparator.<Node>comparingInt(node -> node.partition).thenComparingLong(node -> node.entry.offset));
  private boolean enabled;
  private int keys;
  private int unknownLeases;
  private long admissions;
  /** The number of records that have become first. A change of the previous record's state does not count. */
  private int unblocked;
  private @Nullable Node lastUnblocked;

  /** The position of an entry in its line. Exactly the entries of an ordered queue have one. */
  static final class Node {
    final Entry entry;
    final long key;
    int partition;
    /** Orders a line across partitions. Within a partition, it never decreases with the offset. */
    private long admission;
    private boolean first;
    private boolean blocked;

    Node(Entry entry, long key) {
      this.entry = entry;
      this.key = key;
    }

    boolean isBlocked() {
      return blocked;
    }
  }

  KeyOrder(QueueState queue, boolean enabled) {
    this.queue = queue;
    this.enabled = enabled;
  }

  /** Returns the 64-bit FNV-1a hash of a key. It is stored, so it must not change. A collision only delays a record. */
  public static long hash(byte @Nullable [] key) {
    if (key == null) {
      return NO_KEY;
    }
    long hash = FNV_OFFSET_BASIS;
    for (byte one : key) {
      hash = (hash ^ (one & 0xff)) * FNV_PRIME;
    }
    return hash == NO_KEY || hash == UNKNOWN ? 1 : hash;
  }

  private static int compareInLines(Node a, Node b) {
    if (a.key != b.key) {
      return Long.compare(a.key, b.key);
    }
    if (a.first != b.first) {
      return a.first ? -1 : 1;
    }
    if (a.admission != b.admission) {
      return Long.compare(a.admission, b.admission);
    }
    return a.partition != b.partition ? Integer.compare(a.partition, b.partition)
        : Long.compare(a.entry.offset, b.entry.offset);
  }

  // ---- queries

  boolean isEnabled() {
    return enabled;
  }

  /** Returns the number of keys that have unsettled records. */
  int keys() {
    return keys;
  }

  /** Returns whether unknown keys keep all records of a partition from being leased. */
  boolean holdsBack(int partition) {
    return !unknown.isEmpty()
        && queue.rules().waitsForUnknownKeys(firstUnknown(partition, 0) != null, unknownLeases > 0);
  }

  /** Returns a partition's first entry from an offset on whose key must be read, or null. */
  @Nullable
  Entry firstUnknown(int partition, long from) {
    if (unknown.isEmpty()) {
      return null;
    }
    Node probe = new Node(new Entry(from), UNKNOWN);
    probe.partition = partition;
    Node node = unknown.ceiling(probe);
    return node == null || node.partition != partition ? null : node.entry;
  }

  /** Returns the entry that precedes a blocked one in its line. */
  Entry previous(Entry blocked) {
    return Objects.requireNonNull(lines.lower(Objects.requireNonNull(blocked.node))).entry;
  }

  /** Returns whether a record may have become deliverable since the last call. */
  boolean takeUnblocked() {
    boolean result = unblocked > 0;
    unblocked = 0;
    lastUnblocked = null;
    return result;
  }

  // ---- changes of entries that are in no index

  /** Places a newly admitted entry at the end of its line. */
  void placeLast(Entry entry, int partition, long key) {
    place(entry, partition, key, ++admissions);
  }

  /** Places an entry below its partition's next offset. Redriven copies precede the records of the topic. */
  void placeAfter(@Nullable Entry lower, Entry entry, int partition, long key) {
    place(entry, partition, key,
        lower != null && lower.node != null ? lower.node.admission : Copies.areIn(partition) ? -1 : 0);
  }

  /** Replaces the key of an entry of an ordered queue. */
  void setKey(Entry entry, long key) {
    Node node = Objects.requireNonNull(entry.node);
    place(entry, node.partition, key, node.admission);
  }

  private void place(Entry entry, int partition, long key, long admission) {
    entry.node = null;
    if (enabled) {
      Node node = new Node(entry, key);
      node.partition = partition;
      node.admission = admission;
      entry.node = node;
    }
  }

  /** Starts or ends the order. Stored keys stay valid, so no page is written. */
  void setEnabled(boolean ordered, Collection<QueuePartition> partitions) {
    if (enabled != ordered) {
      enabled = ordered;
      for (QueuePartition partition : partitions) {
        for (Entry entry : List.copyOf(partition.entriesFrom(0))) {
          partition.remove(entry);
          placeAfter(null, entry, partition.number(), UNKNOWN);
          partition.add(entry);
        }
      }
    }
  }

  // ---- the lines

  /** Adds an entry to its line, before its partition indexes it. */
  void add(Entry entry) {
    Node node = entry.node;
    if (node == null || node.key == NO_KEY || !queue.rules().holdsKey(entry)) {
      return;
    }
    if (node.key == UNKNOWN) {
      unknown.add(node);
      unknownLeases += entry.state == Entry.State.LEASED ? 1 : 0;
      return;
    }
    node.first = queue.rules().precedesEarlierRecords(entry);
    lines.add(node);
    node.blocked = inLineOf(node, lines.lower(node)) != null;
    if (!node.blocked) {
      Node next = inLineOf(node, lines.higher(node));
      if (next == null) {
        keys++;
      } else {
        setBlocked(next, true);
        if (next == lastUnblocked) {
          unblocked--;
          lastUnblocked = null;
        }
      }
    }
  }

  /** Follows the lease of an entry that is not blocked. The entry stays first, so the sorted set stays valid. */
  void onLeased(Entry entry) {
    Node node = entry.node;
    if (node != null) {
      node.first = queue.rules().precedesEarlierRecords(entry);
      unknownLeases += node.key == UNKNOWN ? 1 : 0;
    }
  }

  /** Removes an entry from its line, after its partition has removed it from the indexes. */
  void remove(Entry entry) {
    Node node = entry.node;
    if (node == null || node.key == NO_KEY) {
      return;
    }
    if (node.key == UNKNOWN) {
      if (unknown.remove(node)) {
        unknownLeases -= entry.state == Entry.State.LEASED ? 1 : 0;
        unblocked++;
      }
    } else if (lines.remove(node) && !node.blocked) {
      Node next = inLineOf(node, lines.higher(node));
      if (next == null) {
        keys--;
      } else {
        setBlocked(next, false);
        unblocked++;
        lastUnblocked = next;
      }
    }
    node.blocked = false;
  }

  private static @Nullable Node inLineOf(Node node, @Nullable Node neighbour) {
    return neighbour != null && neighbour.key == node.key ? neighbour : null;
  }

  private void setBlocked(Node node, boolean blocked) {
    node.blocked = blocked;
    queue.partition(node.partition).onBlockedChanged(node.entry);
  }
}
