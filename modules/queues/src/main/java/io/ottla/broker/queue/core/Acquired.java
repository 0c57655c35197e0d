package io.ottla.broker.queue.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive leased records with the same delivery count.
 *
 * @param partition the partition that the consumer sees, which differs from the leases' for a redriven copy
 * @param first the first offset that the consumer sees
 */
public record Acquired(int partition, long first, LeaseRange leases, int deliveryCount) {
  public static Acquired of(Message message) {
    return new Acquired(message.partition(), message.record().offset(), LeaseRange.of(message.lease()),
        message.deliveryCount());
  }

  /** Merges the leases of one holder's originals into ranges. */
  public static List<Acquired> ranges(List<Message> messages) {
    List<Acquired> ranges = new ArrayList<>();
    for (int from = 0, to; from < messages.size(); from = to) {
      to = from + 1;
      while (to < messages.size() && follows(messages.get(to - 1), messages.get(to))) {
        to++;
      }
      Acquired start = of(messages.get(from));
      ranges.add(start.slice(start.first, start.first + (to - from - 1)));
    }
    return ranges;
  }

  private static boolean follows(Message previous, Message next) {
    return next.lease().partition() == previous.lease().partition()
        && next.lease().offset() == previous.lease().offset() + 1 && next.deliveryCount() == previous.deliveryCount();
  }

  public long last() {
    return first + leases.count() - 1;
  }

  /** Returns the range between two offsets that the consumer sees, both inclusive. */
  public Acquired slice(long from, long to) {
    long shift = leases.first() - first;
    return new Acquired(partition, from, leases.slice(from + shift, to + shift), deliveryCount);
  }

  /** Returns whether both ranges refer to the same stored record wherever they overlap. */
  boolean hasSourceOf(Acquired other) {
    return leases.partition() == other.leases.partition()
        && leases.first() - first == other.leases.first() - other.first;
  }
}
