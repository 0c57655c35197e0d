package io.ottla.broker.group;

import io.ottla.broker.group.ConsumerPoll.TopicRecords;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.tail.TailEvents;
import io.ottla.broker.records.tail.TailFilter;
import io.ottla.broker.records.tail.TailOptions;
import io.ottla.broker.records.tail.TailOutput;
import io.ottla.broker.records.tail.TailSession;
import io.ottla.broker.records.tail.Tails;
import io.ottla.broker.records.tail.TopicTail;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The poll loop of a group's tail. The connection is an ordinary member of the consumer group, on whose behalf the
 * broker polls. Each poll confirms the previous one, which commits its records if auto commit is enabled. Not
 * thread-safe.
 */
public final class GroupTail {
  private static final Logger LOG = LoggerFactory.getLogger(GroupTail.class);
  /** A page is committed only as a whole, so it is smaller than that of other tails. */
  private static final int PAGE_BYTES = 256 * 1024;
  private static final int PAGE_RECORDS = 1_000;
  /** The size of a record event besides its key and value, by which a low quota also limits a page's record count. */
  private static final int EVENT_BYTES = 128;
  private static final long JOIN_MS = 500;
  private static final long HEARTBEAT_MS = 1_000;
  /** The poll timeout with {@code follow=false}, after which the tail checks whether it has reached its ends. */
  private static final int FINITE_POLL_MS = 100;
  private static final long UNKNOWN_END = Long.MAX_VALUE;
  private static final Set<ErrorCode> FINAL_ERRORS = Set.of(ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.ILLEGAL_GROUP_STATE,
      ErrorCode.UNDECODABLE_RECORD, ErrorCode.OFFSET_TRIMMED);

  private final GroupFacade facade;
  private final TailSession session;
  private final GroupGateway groups;
  private final RecordGateway records;
  private final OffsetReset reset;
  private final String group;
  private final String member = "tail-" + UUID.randomUUID();
  private final ConsumerSettings settings;
  /** With {@code follow=false}, the end of each partition that existed when the tail started. */
  private final Map<TopicIdPartition, Long> ends = new HashMap<>();
  private final WrittenOffsets written = new WrittenOffsets();
  private long recordsLeft;
  private boolean reachedEnds;

  /** Consecutive records of one partition in a page. */
  private record EncodedPart(TopicIdPartition id, PartitionRecords stored, TailEvents.Records events) {
    int count() {
      return events.encodable();
    }

    long offset(int index) {
      return stored.records().offset(index);
    }
  }

  /**
   * @param format the record format, which is stored with the member
   * @param offsetReset where to start in a partition in which the group has no offset
   */
  public GroupTail(GroupFacade facade, TailSession session, String group, String format, String offsetReset,
      boolean autoCommit) {
    this.facade = facade;
    this.session = session;
    this.groups = facade.forTail(session.access());
    this.records = session.access().records();
    this.reset = new OffsetReset(groups, records, System::currentTimeMillis);
    this.group = group;
    this.settings = new ConsumerSettings(format, offsetReset, OffsetReset.EARLIEST, 1, Integer.MAX_VALUE,
        FINITE_POLL_MS, 0, autoCommit, member, session.options().isolation());
    this.recordsLeft = session.options().maxRecords();
  }

  /**
   * Joins the group and fixes the start positions, so that the tail receives every record that is produced later.
   *
   * @param filter the text of the tail's filter, or an empty string
   */
  public void join(String filter) {
    session.requireServing();
    holdIdleMemory();
    for (TopicImage topic : session.options().follow() ? List.<TopicImage>of() : session.topics()) {
      IntStream.range(0, topic.partitions().size())
          .forEach(partition -> ends.put(new TopicIdPartition(topic.id(), partition), UNKNOWN_END));
    }
    findEnds();
    try {
      groups.call(new GroupCall.CreateMember(group, member,
          filter.isEmpty() ? settings.toStored() : settings.toStored().withFilter(filter)));
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.MEMBER_EXISTS) { // the name is random, so an earlier attempt has created the member
        throw e;
      }
    }
    try {
      Assignment assignment = groups.call(new GroupCall.Subscribe(group, member,
          new Subscription.Names(new TreeSet<>(session.topics().stream().map(TopicImage::name).toList()))));
      if (!assignment.complete()) {
        assignment = groups.call(new GroupCall.AwaitAssignment(group, member, JOIN_MS));
      }
      var _ = reset.begin(group, member, settings, assignment);
    } catch (RuntimeException e) {
      leave();
      throw e;
    }
  }

  /**
   * Starts to stream the events on another thread, which leaves the group when the tail ends.
   *
   * @param filter null to send every record
   */
  public void start(TailOutput output, @Nullable TailFilter filter) {
    session.start(Tails.Kind.GROUP, output, () -> run(output, filter), this::leave);
  }

  private void run(TailOutput output, @Nullable TailFilter filter) {
    output.member(member);
    session.flush();
    while (recordsLeft > 0 && !reachedEnds) {
      session.refresh();
      session.keepAlive();
      if (session.isCongested()) {
        withHeartbeats(session::awaitClient);
      }
      try {
        findEnds();
        boolean found = poll(output, filter);
        holdIdleMemory();
        session.succeeded();
        if (!found && !reachedEnds && !ends.isEmpty()) {
          session.pause(FINITE_POLL_MS); // records beyond the ends make a poll return immediately
        }
      } catch (OttlaException e) {
        if (FINAL_ERRORS.contains(e.code())) {
          throw e;
        }
        holdIdleMemory();
        session.retryAfter(e);
      }
    }
    commit();
    output.end();
  }

  /** Polls once, writes the records to the client, and returns whether it has sent or scanned any. */
  private boolean poll(TailOutput output, @Nullable TailFilter filter) {
    long burstBytes = session.access().burstBytes();
    long maxRecords = Math.min(filter == null ? recordsLeft : Long.MAX_VALUE,
        Math.clamp(burstBytes / EVENT_BYTES, 1, PAGE_RECORDS));
    int timeoutMs = session.options().follow() ? (int) session.untilKeepAliveMs() : FINITE_POLL_MS;
    try (ConsumerPoll poll = new ConsumerPoll(groups, records.readingFrom(session.options().replica()), reset,
        session::nowMs, new ConsumerPoll.Request(group,
            member, settings, (int) Math.min(PAGE_BYTES, burstBytes), (int) maxRecords, timeoutMs, null,
            this::check))) {
      poll.limitHeap(TopicTail.PAGE_HEAP_BYTES);
      try {
        poll.read(session.memory());
      } finally {
        poll.resets().stream().filter(moved -> moved.to() > moved.from()).forEach(moved -> output.gap(
            new TailEvents.Gap(moved.part().topic(), moved.part().id().partition(), moved.from(), moved.to()), null));
      }
      if (!session.options().follow()) {
        poll.endAt(this::end);
        reachedEnds = poll.assignment().complete() && poll.assignment().parts().stream().allMatch(this::isAtEnd);
      }
      boolean scanned = filter != null && poll.count() > 0;
      if (filter != null) {
        try (TailFilter.Page tested = filter.page(recordsLeft, session.memory())) {
          poll.select(tested);
        }
      }
      List<EncodedPart> page = deliver(poll, output);
      boolean found = !page.isEmpty() || scanned;
      if (found) { // a scan also waits for the quota
        withHeartbeats(() -> send(page));
        if (session.isCongested()) {
          return true; // without a confirmation, nothing is committed, and the next poll returns the same records
        }
      }
      session.flush();
      recordsLeft -= count(page);
      poll.confirmAndWait();
      page.stream().filter(part -> part.count() > 0)
          .forEach(part -> written.confirm(part.id(), part.offset(part.count() - 1)));
      return found;
    } finally {
      output.endPage();
    }
  }

  /** Encodes the poll's records, and returns those that the coordinator lets the tail send. */
  private static List<EncodedPart> deliver(ConsumerPoll poll, TailOutput output) {
    List<EncodedPart> page = encode(poll.deliverable(), output);
    int count = count(page);
    if (count == 0 && !page.isEmpty()) {
      throw page.getFirst().events().problem();
    }
    if (poll.deliver(count)) {
      return page;
    }
    output.repeatPage();
    return encode(poll.deliverable(), output);
  }

  private static int count(List<EncodedPart> page) {
    return page.stream().mapToInt(EncodedPart::count).sum();
  }

  /** Writes the records of a page that the client has not received yet, or stops early if the tail drops the page. */
  private void send(List<EncodedPart> page) {
    session.awaitQuota();
    Map<TopicIdPartition, WrittenOffsets.Range> ranges = new HashMap<>();
    for (EncodedPart part : page) {
      WrittenOffsets.Range range = ranges.computeIfAbsent(part.id(), id -> written.begin(id, part.offset(0)));
      for (int index = 0; index < part.count(); index++) {
        if (range.add(part.offset(index))) {
          part.events().send(index, null);
          if (dropsPage()) {
            return;
          }
        }
      }
    }
    session.flush();
    var _ = dropsPage();
  }

  /**
   * Returns whether the tail drops its page because the connection is congested. A tail with a record limit waits
   * instead: its next poll could return other records, and it would end without confirming the written ones.
   */
  private boolean dropsPage() {
    if (session.options().maxRecords() != TailOptions.UNLIMITED) {
      session.awaitClient();
    }
    return session.isCongested();
  }

  /**
   * Runs a write, which a slow client or a quota can stretch beyond the group's session timeout. Without heartbeats,
   * the coordinator would fence the member and deliver the same page again.
   */
  private void withHeartbeats(Runnable write) {
    CompletableFuture<Object> ended = new CompletableFuture<>();
    NodeThreads.startVirtual("ottla-tail-heartbeat", () -> sendHeartbeatsUntil(ended));
    try {
      write.run();
    } finally {
      ended.complete(true);
    }
  }

  /** Runs on its own thread, and therefore uses only the group gateway. */
  private void sendHeartbeatsUntil(CompletableFuture<Object> ended) {
    while (!Futures.await(ended, HEARTBEAT_MS)) {
      try {
        groups.call(new GroupCall.DescribeMember(group, member));
      } catch (RuntimeException e) {
        // The next poll reports a persistent error.
        LOG.debug("event=tail_heartbeat_failed type={}", e.getClass().getName());
      }
    }
  }

  /** Throws if the tail must end. A poll runs this check every second. */
  private boolean check() {
    session.check();
    return true;
  }

  /** Encodes the records up to the first one that the client's format cannot represent, or that exceeds the page. */
  private static List<EncodedPart> encode(List<TopicRecords> topics, TailEvents events) {
    List<EncodedPart> page = new ArrayList<>();
    for (TopicRecords topic : topics) {
      for (PartitionRecords part : topic.parts()) {
        if (!part.records().isEmpty()) {
          page.add(new EncodedPart(new TopicIdPartition(topic.topicId(), part.partition()), part,
              events.encode(topic.topic(), part)));
          if (page.getLast().count() < part.records().size()) {
            return page;
          }
        }
      }
    }
    return page;
  }

  /** Queries the ends that are still unknown, because their partitions had no leader. */
  private void findEnds() {
    for (TopicImage topic : session.topics()) {
      List<Integer> unknown = ends.keySet().stream()
          .filter(id -> id.topicId().equals(topic.id()) && end(id) == UNKNOWN_END).map(TopicIdPartition::partition)
          .toList();
      if (!unknown.isEmpty()) {
        records.ranges(topic.name(), unknown, session.memory())
            .forEach((partition, range) -> ends.put(new TopicIdPartition(topic.id(), partition),
                range.end(settings.isolation())));
      }
    }
  }

  private long end(TopicIdPartition partition) {
    return ends.getOrDefault(partition, 0L);
  }

  private boolean isAtEnd(Assignment.Part part) {
    Position position = part.position();
    return position != null && position.offset() >= end(part.id());
  }

  private void holdIdleMemory() {
    session.holdIdleMemory(session.topics().stream().mapToInt(topic -> topic.partitions().size()).sum());
  }

  private void commit() {
    if (settings.autoCommit()) {
      groups.call(new GroupCall.CommitDelivered(group, member));
    }
  }

  /** Leaves the group. With auto commit, the coordinator then commits the confirmed records. */
  private void leave() {
    try {
      facade.removeTailMember(group, member);
    } catch (OttlaException e) {
      LOG.debug("event=tail_leave_failed code={}", e.code()); // the member's session will expire
    }
  }
}
