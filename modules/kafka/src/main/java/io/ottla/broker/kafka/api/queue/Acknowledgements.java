package io.ottla.broker.kafka.api.queue;

import io.ottla.broker.queue.core.Acknowledgement;
import io.ottla.broker.queue.core.ShareAction;
import io.ottla.broker.queue.core.ShareSession;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates the acknowledgement batches of one request, and merges the offsets that have the same type. */
final class Acknowledgements {
  /** The actions by their acknowledge type. */
  private static final List<ShareAction> TYPES =
      List.of(ShareAction.GAP, ShareAction.ACCEPT, ShareAction.RELEASE, ShareAction.REJECT, ShareAction.RENEW);
  /** Far more than a session can hold, so that late acknowledgements still get their usual error. */
  private static final int MAX_TYPES = 8 * ShareSession.MAX_RECORDS;

  private final boolean renews;
  private final Set<TopicIdPartition> partitions = new LinkedHashSet<>();
  private final Map<TopicIdPartition, List<Acknowledgement>> valid = new LinkedHashMap<>();
  private final Map<TopicIdPartition, String> invalid = new LinkedHashMap<>();
  private long typeCount;

  /** @param renews whether the request has the flag that permits the type RENEW */
  Acknowledgements(boolean renews) {
    this.renews = renews;
  }

  /** @param types one type for all offsets, or one for each */
  void add(TopicIdPartition partition, long first, long last, List<Byte> types) {
    partitions.add(partition);
    if (invalid.containsKey(partition)) {
      return;
    }
    List<Acknowledgement> ranges = valid.computeIfAbsent(partition, _ -> new ArrayList<>());
    String problem = problem(ranges.isEmpty() ? -1 : ranges.getLast().last(), first, last, types);
    if (problem != null) {
      valid.remove(partition);
      invalid.put(partition, "The acknowledgement of offsets " + first + " to " + last + " " + problem + ".");
      return;
    }
    typeCount += types.size();
    for (int i = 0; i < types.size(); i++) {
      ShareAction action = TYPES.get(types.get(i));
      boolean continues =
          !ranges.isEmpty() && ranges.getLast().action() == action && ranges.getLast().last() == first + i - 1;
      ranges.add(new Acknowledgement(continues ? ranges.removeLast().first() : first + i,
          types.size() == 1 ? last : first + i, action));
    }
  }

  private @Nullable String problem(long previous, long first, long last, List<Byte> types) {
    if (first <= previous || last < first) {
      return "is not in ascending order, or overlaps another one";
    }
    if (types.isEmpty() || (types.size() > 1 && types.size() - 1 != last - first)) {
      return "needs one type, or one type for each offset";
    }
    if (typeCount + types.size() > MAX_TYPES) {
      return "exceeds the limit of " + MAX_TYPES + " types in a request";
    }
    int known = renews ? TYPES.size() : TYPES.size() - 1;
    return types.stream().allMatch(type -> type >= 0 && type < known) ? null
        : "has a type that is not from 0 to " + (known - 1);
  }

  /** Returns all partitions that have acknowledgements. */
  Set<TopicIdPartition> partitions() {
    return partitions;
  }

  Map<TopicIdPartition, List<Acknowledgement>> valid() {
    return valid;
  }

  /** Returns why a partition's acknowledgements are invalid, or null. */
  @Nullable
  String problemOf(TopicIdPartition partition) {
    return invalid.get(partition);
  }
}
