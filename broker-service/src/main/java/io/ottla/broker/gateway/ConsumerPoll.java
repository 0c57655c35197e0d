package io.ottla.broker.gateway;

import io.ottla.broker.coordinator.GroupCall;
import io.ottla.broker.group.Assignment;
import io.ottla.broker.group.Assignment.Part;
import io.ottla.broker.group.Poll;
import io.ottla.broker.group.Position;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One poll of a consumer: reads the partitions that its group has given it until there is something, and settles with
 * the group's coordinator what the client gets. One thread, which may block; closed in any case, or the consumer could
 * not poll again for a while.
 *
 * <pre>
 *  read ──► deliver ──► the answer is written ──► confirm
 * </pre>
 */
public final class ConsumerPoll implements AutoCloseable {
  /** How often it looks whether the client still waits. */
  private static final long LOOK_MS = 1_000;
  /** After so many of these looks it asks the leaders anew: others may lead, and the old ones not say so. */
  private static final int LOOKS = 5;
  private static final long RETRY_MS = 50;
  /** How long it waits for the end of an earlier poll, which may have lost its client a moment ago. */
  private static final long TURN_MS = 4 * LOOK_MS;
  /** For all that is not waiting. */
  private static final long WORK_MS = 30_000;
  /**
   * Every reset is reported in a response header, and proxies limit headers to about 4 KiB. Further resets wait for the
   * next poll.
   */
  private static final int MAX_RESET_CHARACTERS = 2_000;

  private final GroupGateway groups;
  private final RecordGateway records;
  private final OffsetReset reset;
  private final MonotonicClock clock;
  private final Request request;
  private final long endMs;
  private final long id = UUID.randomUUID().getMostSignificantBits() & Long.MAX_VALUE;
  private @Nullable Poll poll;
  private Assignment assignment = new Assignment(0, false, List.of());
  private final SortedMap<TopicIdPartition, Place> places = new TreeMap<>();
  private List<TopicRecords> found = List.of();
  private final List<PositionReset> resets = new ArrayList<>();
  private boolean incomplete;
  private boolean checksReceipt;
  private @Nullable CompletableFuture<Poll> change;
  private @Nullable Poll unconfirmed;

  /**
   * What a client asks for.
   *
   * @param maxBytes bound on key and value bytes; at least one record is returned when there is one
   * @param maxRecords bound on the number of records
   * @param timeoutMs how long to wait for records
   * @param received the {@link #receiptId} of the last response that the client has, 0 for none, or null if it does not
   *     name one
   * @param connected whether the client still waits for the answer
   */
  public record Request(String group, String member, ConsumerSettings settings, int maxBytes, int maxRecords,
      int timeoutMs,
      @Nullable Long received, BooleanSupplier connected) {}

  /** Where it reads in a partition. */
  private static final class Place {
    private final Part part;
    private long next;
    private long reached;

    Place(Part part, Position position) {
      this.part = part;
      this.next = position.offset();
      this.reached = next;
    }
  }

  /** Begins when it reads. */
  public ConsumerPoll(GroupGateway groups, RecordGateway records, OffsetReset reset, MonotonicClock clock,
      Request request) {
    this.groups = groups;
    this.records = records;
    this.reset = reset;
    this.clock = clock;
    this.request = request;
    this.endMs = clock.millis() + request.timeoutMs();
  }

  // ---- reading

  /**
   * Reads, and waits for records.
   *
   * @param memory holds the records afterwards
   */
  public List<TopicRecords> read(HeldMemory memory) {
    long before = memory.bytes();
    begin();
    while (true) {
      if (look(memory)) {
        look(memory);
      }
      long leftMs = endMs - clock.millis();
      // a page ends when it is half full, as the next partition may have more than fits
      boolean enough = !found.isEmpty() && (count() >= request.maxRecords()
          || size(found) >= Math.min(request.settings().minBytes(), request.maxBytes() / 2));
      // After a reset the poll does not wait: a client that gave up waiting would never learn of the reset.
      if (enough || !resets.isEmpty() || leftMs <= 0 || records.pollsEnded()) {
        return found;
      }
      if (found.isEmpty()) {
        places.values().forEach(place -> place.next = place.reached);
      }
      memory.hold(before); // the server's buffers for the request stay; what was read does not
      awaitNews(leftMs);
    }
  }

  /** The consumer has worked through what it got before. */
  private void begin() {
    long turnMs = clock.millis() + TURN_MS;
    while (true) {
      requireClient(); // one that has gone may be working on what another poll gave it
      try {
        long withinMs = Math.max(0, endMs - clock.millis()) + WORK_MS;
        take(groups.call(new GroupCall.BeginPoll(request.group(), request.member(), id, groups.brokerEpoch(),
            withinMs, request.received())));
        return;
      } catch (OttlaException e) {
        if (e.code() != ErrorCode.CONCURRENT_POLL || clock.millis() >= turnMs) {
          throw e;
        }
        await(new CompletableFuture<>(), RETRY_MS);
      }
    }
  }

  private void take(Poll next) {
    poll = next;
    checksReceipt = next.checksReceipt();
    take(reset.begin(request.group(), request.member(), request.settings(), next.assignment()));
  }

  private void take(Assignment next) {
    assignment = next;
    places.clear();
    for (Part part : next.parts()) {
      Position position = part.position();
      if (position != null) {
        places.put(part.id(), new Place(part, position));
      }
    }
  }

  /** Whether nobody could say yet where to begin in some partitions. */
  private boolean lacksPositions() {
    return places.size() < assignment.parts().size();
  }

  /** Reads what there is. True when it is worth to look again at once: positions were not in their logs any more. */
  private boolean look(HeldMemory memory) {
    List<TopicRecords> all = new ArrayList<>();
    found = List.of();
    // what was found before is found again, or does not count
    places.values().forEach(place -> place.reached = place.next);
    incomplete = lacksPositions();
    long room = request.maxBytes();
    for (List<Place> topic : topics()) {
      if (room <= 0 || count(all) >= request.maxRecords()) {
        break;
      }
      try {
        TopicReadResult result = records.look(
            command(inTurn(topic), (int) room, request.maxRecords() - count(all), place -> place.next), memory);
        if (result.lost() != null && all.isEmpty()) {
          resetLost(topic, result.next());
          incomplete = true;
          return true;
        }
        if (result.lost() == null) {
          result.next().forEach(at -> reach(topic, at));
          List<TopicRecords> more = result.records().isEmpty()
              ? List.of()
              : List.of(new TopicRecords(topic.getFirst().part.topic(), result.topicId(), result.records()));
          all.addAll(more);
          room -= size(more);
          incomplete |= !result.unavailable().isEmpty();
        }
      } catch (OttlaException e) {
        if (e.code() == ErrorCode.NOT_AUTHORIZED || e.code() == ErrorCode.ILLEGAL_GROUP_STATE
            || (e.code() == ErrorCode.BUSY && all.isEmpty())) {
          throw e;
        }
        incomplete = true; // its leaders cannot be asked now, or it was deleted
      }
    }
    found = all;
    return false;
  }

  /** The partitions by topic; another topic comes first each time. */
  private List<List<Place>> topics() {
    SortedMap<String, List<Place>> byName = new TreeMap<>();
    places.values().forEach(place -> byName.computeIfAbsent(place.part.topic(), _ -> new ArrayList<>()).add(place));
    List<List<Place>> topics = new ArrayList<>(byName.values());
    Collections.rotate(topics, (int) (clock.millis() % Math.max(1, topics.size())));
    return topics;
  }

  /**
   * With a bound on records, each poll starts with a random partition, so that a backlog in one partition does not
   * starve the others.
   */
  private List<Place> inTurn(List<Place> topic) {
    List<Place> rotated = new ArrayList<>(topic);
    if (request.maxRecords() != Integer.MAX_VALUE) {
      Collections.rotate(rotated, (int) (id % topic.size()));
    }
    return rotated;
  }

  private static TopicReadCommand command(List<Place> topic, int maxBytes, int maxRecords, ToLongFunction<Place> from) {
    Part first = topic.getFirst().part;
    List<ReadPosition> positions = new ArrayList<>(topic.stream()
        .map(place -> new ReadPosition(place.part.id().partition(), new OffsetSpec.At(from.applyAsLong(place))))
        .toList());
    return new TopicReadCommand(first.topic(), positions, OffsetSpec.latest(), maxBytes, 1, maxRecords, 1,
        first.id().topicId());
  }

  private static void reach(List<Place> topic, ReadPosition at) {
    if (at.from() instanceof OffsetSpec.At(long offset)) {
      topic.stream().filter(place -> place.part.id().partition() == at.partition())
          .forEach(place -> place.reached = offset);
    }
  }

  /** Applies the consumer's reset policy to the partitions in which the read had to leave the requested offset. */
  private void resetLost(List<Place> topic, List<ReadPosition> next) {
    Set<ReadPosition> reached = new HashSet<>(next);
    int room = MAX_RESET_CHARACTERS - resets.stream().mapToInt(done -> done.text().length()).sum();
    List<PositionReset> planned = new ArrayList<>();
    for (Place place : topic) {
      if (room > 0 && !reached.contains(new ReadPosition(place.part.id().partition(), new OffsetSpec.At(place.next)))) {
        Optional<PositionReset> plan = reset.plan(request.settings(), place.part, place.next);
        plan.ifPresent(planned::add);
        room -= plan.map(one -> one.text().length()).orElse(0);
      }
    }
    if (!planned.isEmpty()) {
      requireClient();
      resets.addAll(planned); // first, because the outcome of the call may be unknown
      take(reset.apply(request.group(), request.member(), planned));
      // A concurrent seek or rebalance takes precedence over a reset.
      planned.stream().filter(one -> !isAt(one.part().id(), one.to())).forEach(resets::remove);
    }
  }

  private boolean isAt(TopicIdPartition partition, long offset) {
    Place place = places.get(partition);
    return place != null && place.next == offset;
  }

  private Poll current() {
    Poll begun = poll;
    if (begun == null) {
      throw new IllegalStateException("the poll has not begun");
    }
    return begun;
  }

  /** Until there may be more records, or the group shares its partitions anew. */
  private void awaitNews(long leftMs) {
    Poll begun = current();
    CompletableFuture<Poll> another = change == null
        ? groups.begin(new GroupCall.AwaitChange(request.group(), request.member(), begun.id(),
            assignment.epoch(), leftMs))
        : change;
    change = another;
    long endsMs = clock.millis() + leftMs;
    boolean quiet = true;
    while (quiet && clock.millis() < endsMs) {
      List<CompletableFuture<Object>> leaders = news(endsMs - clock.millis());
      CompletableFuture<Object> news = new CompletableFuture<>();
      leaders.forEach(leader -> leader.thenRun(() -> news.complete(true)));
      another.whenComplete((_, _) -> news.complete(true));
      for (int looks = 0; quiet && looks < LOOKS && clock.millis() < endsMs; looks++) {
        await(news, Math.min(endsMs - clock.millis(), incomplete ? RETRY_MS : LOOK_MS));
        requireClient();
        quiet = !news.isDone() && !incomplete;
      }
      leaders.forEach(leader -> leader.complete(true));
    }
    if (another.isDone()) {
      change = null;
      takeChange(another);
    } else if (lacksPositions()) {
      take(reset.begin(request.group(), request.member(), request.settings(), assignment));
    }
  }

  /** What the leaders of its partitions say when there is more. */
  private List<CompletableFuture<Object>> news(long maxWaitMs) {
    List<CompletableFuture<Object>> leaders = new ArrayList<>();
    for (List<Place> topic : topics()) {
      try {
        leaders.add(records.awaitNews(command(topic, 1, Integer.MAX_VALUE, place -> place.reached), maxWaitMs));
      } catch (OttlaException e) {
        incomplete = true; // deleted
      }
    }
    return leaders;
  }

  private void takeChange(CompletableFuture<Poll> answer) {
    try {
      Poll next = answer.get();
      if (next.assignment().epoch() != assignment.epoch()) {
        take(next);
      }
    } catch (InterruptedException e) {
      throw stopping();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof OttlaException refusal)) {
        throw new IllegalStateException("a coordinator failed in a way that it must not", e.getCause());
      }
      if (refusal.code() == ErrorCode.CONCURRENT_POLL) {
        begin(); // another coordinator, which does not know this poll
      } else if (refusal.code() == ErrorCode.UNKNOWN_MEMBER_ID) {
        throw refusal;
      } else {
        await(new CompletableFuture<>(), RETRY_MS);
      }
    }
  }

  private static void await(CompletableFuture<?> news, long maxWaitMs) {
    try {
      news.get(maxWaitMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      // The caller looks itself.
    } catch (InterruptedException e) {
      throw stopping();
    }
  }

  private static OttlaException stopping() {
    Thread.currentThread().interrupt();
    return new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE, "This broker is stopping.");
  }

  private void requireClient() {
    groups.pollCheck(request.group(), found.stream().map(TopicRecords::topic).toList()).run();
    if (!request.connected().getAsBoolean()) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "The client is gone.");
    }
  }

  private static long size(List<TopicRecords> topics) {
    long size = 0;
    for (TopicRecords topic : topics) {
      for (PartitionRecords part : topic.parts()) {
        size += part.records().payloadBytes() + part.records().size(); // a record without key and value counts as well
      }
    }
    return size;
  }

  // ---- answering

  /**
   * Settles what the client gets; to be called just before it is written. Then {@link #confirm} follows.
   *
   * @param shown how many of the records that were read, from the first on
   * @return false if it may have only those that {@link #given} returns: partitions have gone to others, or a new
   *     coordinator begins again
   */
  public boolean deliver(int shown) {
    requireClient();
    SortedMap<TopicIdPartition, Long> next = new TreeMap<>();
    places.forEach((id, place) -> next.put(id, place.reached));
    if (shown < count(found)) {
      int[] left = {shown};
      found = select(found, (id, all) -> {
        int kept = Math.min(left[0], all.size());
        left[0] -= kept;
        if (kept < all.size()) {
          next.merge(id, all.offset(kept), Math::min);
        }
        return kept;
      });
    }
    List<GroupCall.Read> read = new ArrayList<>();
    places.forEach((id, place) -> {
      Position from = place.part.position();
      long offset = next.getOrDefault(id, place.reached);
      if (from != null && from.offset() != offset) {
        read.add(new GroupCall.Read(id, from, new Position(offset, -1)));
      }
    });
    SortedSet<TopicIdPartition> allowed = end(read);
    requireClient(); // that may have taken long
    boolean whole = allowed.size() == read.size();
    if (!whole) {
      found = select(found, (id, all) -> allowed.contains(id) ? all.size() : 0);
    }
    return whole;
  }

  /**
   * The id by which the client's next poll can confirm this response; empty if the coordinator is too old to check it.
   */
  public OptionalLong receiptId() {
    return checksReceipt ? OptionalLong.of(id) : OptionalLong.empty();
  }

  /** Which assignment of partitions the consumer has. */
  public long epoch() {
    return assignment.epoch();
  }

  /** The positions that this poll has reset. The client must be informed of them, even if the poll fails afterwards. */
  public List<PositionReset> resets() {
    return List.copyOf(resets);
  }

  /** What the client may have. */
  public List<TopicRecords> given() {
    return found;
  }

  /** How many records that are. */
  public int count() {
    return count(found);
  }

  private static int count(List<TopicRecords> topics) {
    return topics.stream().flatMap(topic -> topic.parts().stream()).mapToInt(part -> part.records().size()).sum();
  }

  /** @param kept how many of a partition's first records stay */
  private static List<TopicRecords> select(List<TopicRecords> topics,
      BiFunction<TopicIdPartition, PackedRecords, Integer> kept) {
    return topics.stream().map(topic -> new TopicRecords(topic.topic(), topic.topicId(), topic.parts().stream()
        .map(part -> new PartitionRecords(part.partition(), part.records().subList(0,
            kept.apply(new TopicIdPartition(topic.topicId(), part.partition()), part.records()))))
        .toList())).toList();
  }

  private SortedSet<TopicIdPartition> end(List<GroupCall.Read> read) {
    Poll begun = current();
    poll = null;
    try {
      SortedSet<TopicIdPartition> allowed = groups
          .call(new GroupCall.Deliver(request.group(), request.member(), begun.id(), read));
      unconfirmed = allowed.isEmpty() ? null : begun;
      return allowed;
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.CONCURRENT_POLL) {
        return Collections.emptySortedSet(); // another coordinator, which will have the records read again
      }
      throw e;
    }
  }

  /** The answer has gone to the client: its next poll says that it has worked through it. */
  public void confirm() {
    confirm(true);
  }

  private void confirm(boolean received) {
    Poll told = unconfirmed;
    unconfirmed = null;
    if (told != null) {
      var _ = groups.begin(new GroupCall.Confirm(request.group(), request.member(), told.id(), received));
    }
  }

  /** Without a confirmation the next poll gets the same records. */
  @Override
  public void close() {
    confirm(false);
    Poll open = poll;
    if (open != null) {
      var _ = groups.begin(new GroupCall.Deliver(request.group(), request.member(), open.id(), List.of()));
    }
  }
}
