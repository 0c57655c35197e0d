package io.ottla.broker.http.outbound;

import static io.ottla.broker.golden.SampleValues.PARTICIPANTS;
import static io.ottla.broker.golden.SampleValues.PARTITION;
import static io.ottla.broker.golden.SampleValues.PRODUCER;
import static io.ottla.broker.golden.SampleValues.TIME_MS;
import static io.ottla.broker.group.core.SampleSubscriptions.SUBSCRIPTIONS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.MemberClient;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.ShareMessages;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.core.Acquired;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.KeyBacklog;
import io.ottla.broker.queue.core.LateLetter;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.LeaseRange;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.LetterSigner;
import io.ottla.broker.queue.core.ListedRecord;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.PushFailure;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueuePartition;
import io.ottla.broker.queue.core.RangeSettlement;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.queue.core.ReplayWindow;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.queue.core.ShareAction;
import io.ottla.broker.queue.core.ShareSettlements;
import io.ottla.broker.transaction.BackupPoint;
import io.ottla.broker.transaction.LogEndCalls;
import io.ottla.broker.transaction.MarkerCalls;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.core.AtomicWrite;
import io.ottla.broker.transaction.core.CommitPause;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.broker.transaction.core.WriteStart;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.record.TransactionMarker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** The golden samples of the requests to the group, queue and transaction coordinators, each with a response. */
record CoordinatorSamples(CoordinatorExchanges exchanges) {
  private static final String GROUP = "billing";
  private static final String MEMBER = "member-1";
  private static final String USER = "User:alice";
  private static final String ID = "transfer-1";
  private static final TopicPartition ORDERS = new TopicPartition("orders", 3);
  private static final Position POSITION = new Position(41, 2);
  private static final MemberSettings SETTINGS = new MemberSettings(true, new TreeMap<>(Map.of("format", "json")));

  void check() {
    members();
    offsets();
    groups();
    queues();
    transactions();
  }

  private void members() {
    Assignment.Part part = new Assignment.Part(PARTITION, "orders", POSITION);
    Assignment assignment = new Assignment(7, true, List.of(part));
    Poll poll = new Poll(11, assignment);
    exchanges.group("create", new GroupCall.CreateMember(GROUP, MEMBER, SETTINGS), assignment);
    exchanges.group("delete", new GroupCall.DeleteMember(GROUP, MEMBER), true);
    for (int i = 0; i < SUBSCRIPTIONS.size(); i++) {
      exchanges.group("subscribe " + i, new GroupCall.Subscribe(GROUP, MEMBER, SUBSCRIPTIONS.get(i)), assignment);
    }
    exchanges.group("assignment", new GroupCall.AwaitAssignment(GROUP, MEMBER, 500),
        new Assignment(7, false, List.of(new Assignment.Part(PARTITION, "orders", null))));
    exchanges.group("poll", new GroupCall.BeginPoll(GROUP, MEMBER, 11, 12, 500, 10L), poll);
    exchanges.group("poll without receipt", new GroupCall.BeginPoll(GROUP, MEMBER, 11, GroupCall.NO_BROKER, 500, null),
        poll);
    exchanges.group("change", new GroupCall.AwaitChange(GROUP, MEMBER, 11, 7, 500), poll);
    exchanges.group("deliver",
        new GroupCall.Deliver(GROUP, MEMBER, 11, List.of(new GroupCall.Read(PARTITION, POSITION, new Position(50, 4)))),
        PARTICIPANTS.partitions());
    exchanges.group("confirm", new GroupCall.Confirm(GROUP, MEMBER, 11, true), true);
    exchanges.group("seek", new GroupCall.Seek(GROUP, MEMBER, List.of(new GroupCall.Target(ORDERS, POSITION))),
        assignment);
    exchanges.group("share subscribers", new GroupCall.ShareSubscribers(GROUP, "orders"),
        List.of(new ShareMessages.Subscriber(MEMBER, "app", "/127.0.0.1")));
    exchanges.group("rewind", new GroupCall.Rewind(GROUP, MEMBER), true);
    exchanges.group("rewind-partitions", new GroupCall.Rewind(GROUP, MEMBER, List.of(new TopicPartition("orders", 2))),
        true);
    exchanges.group("start",
        new GroupCall.StartAt(GROUP, MEMBER, List.of(new GroupCall.Start(part, new Position(50, 4)))), assignment);
  }

  private void offsets() {
    List<OffsetCommit> offsets = List.of(new OffsetCommit(ORDERS, POSITION, "metadata", true, OffsetCommit.NONE),
        new OffsetCommit(ORDERS, POSITION, ""));
    exchanges.group("commit", new GroupCall.Commit(GROUP, MEMBER, offsets), true);
    exchanges.group("commit-with-topic-id", new GroupCall.Commit(GROUP, MEMBER,
        List.of(new OffsetCommit(ORDERS, POSITION, "").inTopic(new UUID(1, 2)))), true);
    exchanges.group("commit-delivered", new GroupCall.CommitDelivered(GROUP, MEMBER), true);
    exchanges.group("commit-for-group", new GroupCall.CommitForGroup(GROUP, offsets, USER), true);
    exchanges.group("commit-for-group mirrored", new GroupCall.CommitForGroup(GROUP, offsets, null, true), true);
    exchanges.group("committed", new GroupCall.Committed(GROUP, true), offsets);
    exchanges.group("committed mirrored", new GroupCall.Committed(GROUP, false, true), offsets);
    exchanges.group("delete-offsets", new GroupCall.DeleteOffsets(GROUP, "orders"), true);
    exchanges.group("stage-offsets", new GroupCall.StageOffsets(GROUP, MEMBER, ID, PRODUCER, offsets, USER), true);
    exchanges.group("end-transaction", new GroupCall.EndTransaction(GROUP, PRODUCER.id(), 9, true), true);
  }

  private void groups() {
    var member = new GroupDescription.MemberDescription(MEMBER, 7, true, SETTINGS, SUBSCRIPTIONS.get(1),
        List.of(ORDERS), 250, new MemberClient("client-1", "/192.0.2.1", "instance-1", "rack-1"));
    var protocol = new GroupDescription.Protocol(GroupDescription.Phase.COMPLETING, "consumer", "range", true);
    exchanges.group("describe", new GroupCall.DescribeMember(GROUP, MEMBER), member);
    exchanges.group("describe-group", new GroupCall.DescribeGroup(GROUP),
        new GroupDescription(GROUP, GroupDescription.State.RECONCILING, List.of(member), protocol));
    exchanges.group("list-groups", new GroupCall.ListGroups(List.of(1, 2)),
        List.of(new GroupDescription.Summary(GROUP, GroupDescription.State.STABLE, true, protocol)));
    exchanges.group("delete-group", new GroupCall.DeleteGroup(GROUP), true);
  }

  private void queues() {
    QueueCall.Target queue = new QueueCall.Target("jobs", new UUID(3, 4), 5);
    Lease lease = new Lease(2, 3, 41, -77);
    Record full = new Record(41, TIME_MS, "key".getBytes(UTF_8), "value".getBytes(UTF_8),
        List.of(new Header("trace", new byte[] {1, -1}), new Header("null", null)));
    exchanges.queue("receive", new QueueCall.Receive(queue, -77, 10, 4_096, 30_000, 500, 101, List.of(75L, 76L)),
        new QueueCall.Received(List.of(new Message(lease, full, 4, TIME_MS + 1),
            new Message(lease, new Record(41, TIME_MS, null, null, List.of()), 5, TIME_MS + 2))));
    exchanges.queue("cancel", new QueueCall.Cancel(queue, List.of(75L, 76L)), true);
    exchanges.queue("settle",
        new QueueCall.Settle(queue, List.of(lease),
            new Settlement(Settlement.Action.RELEASE, Settlement.DEFAULT, "timeout")),
        new QueueCall.Settled(List.of(TIME_MS, QueuePartition.LOST), 0));
    exchanges.queue("release with age",
        new QueueCall.Settle(queue, List.of(lease), new Settlement(Settlement.Action.RELEASE, 500, "timeout")),
        new QueueCall.Settled(List.of(0L), 1_500));
    exchanges.queue("describe", new QueueCall.Describe(queue), new QueueCall.Status(new QueueCounts(1, 2, 3, 4, 5),
        List.of(6L, 7L), List.of(8), new PushFailure(TIME_MS, 503, "unavailable"), null, false, null, false, null,
        null));
    exchanges.queue("describe with losses", new QueueCall.Describe(queue),
        new QueueCall.Status(new QueueCounts(1, 2, 3, 4, 5, 6), List.of(6L, 7L), List.of(), null, "No leader.", false,
            null, false, null, null));
    exchanges.queue("positions",
        new QueueCall.Positions(queue,
            List.of(new QueueCall.TopicQueues(new UUID(1, 2), List.of(3, 5), List.of(queue)))),
        new QueueCall.Lowest(List.of(List.of(new QueueCall.Position("jobs", 41), new QueueCall.Position("jobs", -1)))));
    exchanges.queue("redrive", new QueueCall.Redrive(queue, 9, 100), new QueueCall.Redriven(98, 2, true, 0));
    checkpoints(queue);
    exchanges.queue("describe with discarded records", new QueueCall.Describe(queue), new QueueCall.Status(
        new QueueCounts(1, 2, 3, 4, 5, 6, 7, 8, 0), List.of(6L), List.of(), null, null, false, null, false,
        List.of(), null));
    exchanges.queue("list",
        new QueueCall.ListRecords(queue, List.of(ListedRecord.State.values()), 1, new QueueCall.RecordPosition(1, 2),
            3, 8),
        new QueueCall.Listed(List.of(new ListedRecord(1, 4, ListedRecord.State.RETRYING, 5, TIME_MS)),
            new QueueCall.RecordPosition(1, 6), List.of(7), 9));
    exchanges.queue("cancel a record",
        new QueueCall.ChangeRecord(queue, RecordAction.CANCEL, new QueueCall.RecordPosition(1, 2)),
        new RecordAction.Response(RecordAction.Result.DONE, 3));
    for (RecordAction.Result result : RecordAction.Result.values()) {
      exchanges.queue("make a record due with result " + result,
          new QueueCall.ChangeRecord(queue, RecordAction.DUE, new QueueCall.RecordPosition(1, 2)),
          new RecordAction.Response(result, 0));
    }
    shares(queue);
  }

  private void shares(QueueCall.Target queue) {
    LeaseRange leases = new LeaseRange(2, 3, 41, 45, 77);
    exchanges.queue("share",
        new QueueCall.Share(queue, 30_000,
            List.of(new ShareSettlements(
                Stream.of(ShareAction.values()).map(action -> new RangeSettlement(leases, action)).toList(), true)),
            new QueueCall.Acquire(78, List.of(3, 1), 10, 20, 4_096, 1, 500, 101, List.of(75L))),
        new QueueCall.Shared(List.of(true, false), List.of(new Acquired(3, 41, leases, 4)),
            List.of(new Message(new Lease(2, Copies.partitionOf(1), 41, 78), 3,
                new Record(42, TIME_MS, null, null, List.of()), 5, TIME_MS + 2))));
    exchanges.queue("share without acquiring",
        new QueueCall.Share(queue, 30_000,
            List.of(new ShareSettlements(List.of(new RangeSettlement(leases, ShareAction.CLOSE)), false)), null),
        new QueueCall.Shared(List.of(true), List.of(), List.of()));
  }

  private void checkpoints(QueueCall.Target queue) {
    exchanges.queue("redrive with removed letters", new QueueCall.Redrive(queue, 9, 100),
        new QueueCall.Redriven(98, 2, false, 3));
    exchanges.queue("receive of a copy", new QueueCall.Receive(queue, -77, 10, 4_096, 30_000, 500, 101, List.of()),
        new QueueCall.Received(List.of(new Message(new Lease(2, Copies.partitionOf(1), 41, -77), 3,
            new Record(-42, TIME_MS, null, null, List.of()), 5, TIME_MS + 2))));
    exchanges.queue("describe during a restore", new QueueCall.Describe(queue),
        new QueueCall.Status(QueueCounts.ZERO, List.of(0L), List.of(), null, null, true, null, false, null, null));
    exchanges.queue("describe throttled", new QueueCall.Describe(queue),
        new QueueCall.Status(QueueCounts.ZERO, List.of(0L), List.of(), null, null, false, TIME_MS, false, null, null));
    exchanges.queue("describe with a read error", new QueueCall.Describe(queue),
        new QueueCall.Status(QueueCounts.ZERO, List.of(0L), List.of(), null, null, false, null, false, null, "Gone."));
    exchanges.queue("describe held", new QueueCall.Describe(queue),
        new QueueCall.Status(QueueCounts.ZERO, List.of(0L), List.of(), null, null, false, null, true, null, null));
    exchanges.queue("describe with a key's backlog", new QueueCall.Describe(queue),
        new QueueCall.Status(new QueueCounts(1, 2, 3, 4, 5, 6, 7, 8, 9), List.of(0L), List.of(), null, null, false,
            null, false, List.of(new KeyBacklog(1, 41, 9)), null));
    Checkpoint checkpoint = new Checkpoint(List.of(6L, 7L),
        List.of(new Checkpoint.Unsettled(1, 2, TIME_MS, new LetterPosition(3, 4))),
        new Checkpoint.Letters(List.of(8L), List.of(new ReplayWindow(new UUID(1, 2), 9, -10)),
            List.of(new LetterSigner(new UUID(1, 2), "key", List.of(11L), List.of(12L, 13L))), List.of(14L),
            List.of()));
    exchanges.queue("backup", new QueueCall.Backup(queue, new Checkpoint.Cursor(2, 3, 41, false)),
        new Checkpoint.Page(checkpoint, new Checkpoint.Cursor(2, 4, 42, false), 15));
    exchanges.queue("backup backwards", new QueueCall.Backup(queue, new Checkpoint.Cursor(2, 3, 41, true)),
        new Checkpoint.Page(checkpoint, new Checkpoint.Cursor(2, 3, 12, true), 0));
    exchanges.queue("backlogs", new QueueCall.DescribeBacklogs(queue),
        new QueueCall.Backlogs(List.of(new QueueCall.Backlog(41, 7), new QueueCall.Backlog(3, -1))));
    exchanges.queue("restore", new QueueCall.Restore(queue, 9, checkpoint), 1);
    exchanges.queue("restore with a late letter",
        new QueueCall.Restore(queue, 9, new Checkpoint(List.of(), List.of(), new Checkpoint.Letters(List.of(),
            List.of(), List.of(), List.of(), List.of(new LateLetter(new UUID(1, 2), 33))))),
        0);
  }

  private void transactions() {
    Producer next = new Producer(PRODUCER.id(), (short) 301);
    var description = new TransactionDescription(ID, PRODUCER, TransactionState.ONGOING, 60_000, TIME_MS, PARTICIPANTS);
    exchanges.transaction("init", new TransactionCall.Init(ID, USER, 60_000, PRODUCER), next);
    exchanges.transaction("first init", new TransactionCall.Init(ID, USER, 60_000, null), PRODUCER);
    exchanges.transaction("join", new TransactionCall.Join(ID, PRODUCER, PARTICIPANTS, true), 9L);
    exchanges.transaction("verify", new TransactionCall.Join(ID, PRODUCER, PARTICIPANTS, false), 9L);
    exchanges.transaction("end", new TransactionCall.End(ID, PRODUCER, true, true), next);
    exchanges.transaction("begin-write",
        new TransactionCall.BeginWrite(ID, USER, new AtomicWrite(true, -21, 22, 23), 60_000, PARTICIPANTS),
        new WriteStart(PRODUCER, "result", 0));
    exchanges.transaction("begin-write with window",
        new TransactionCall.BeginWrite(ID, USER, new AtomicWrite(true, -21, 22, 23), 60_000, PARTICIPANTS),
        new WriteStart(PRODUCER, null, 61_000));
    exchanges.transaction("end-write", new TransactionCall.EndWrite(ID, PRODUCER, "result", true), true);
    exchanges.transaction("abort", new TransactionCall.Abort(ID), true);
    exchanges.transaction("describe", new TransactionCall.Describe(ID), description);
    exchanges.transaction("confirmed describe", new TransactionCall.Describe(ID, true), description);
    exchanges.transaction("confirmed list", new TransactionCall.ListAll(List.of(1, 2), true, true),
        new TransactionCall.Listing(List.of(description)));
    exchanges.transaction("list", new TransactionCall.ListAll(List.of(1, 2), true, false),
        new TransactionCall.Listing(List.of(description)));
    exchanges.transaction("find commits", new TransactionCall.FindCommits(List.of(1, 2), List.of(PRODUCER)),
        new TransactionCall.Commits(List.of(PRODUCER)));
    TransactionCall.Stamps stamps = new TransactionCall.Stamps(Map.of(1, new CommitPause.Stamp(4, 70)));
    exchanges.transaction("pause commits", new TransactionCall.PauseCommits(List.of(1), -5, 900), stamps);
    exchanges.transaction("resume commits", new TransactionCall.ResumeCommits(List.of(1), -5), stamps);
    exchanges.logEnds("with an open transaction", List.of(new LogEndCalls.Led(PARTITION, 4)), new LogEndCalls.Ends(
        List.of(new BackupPoint.LogEnd(2, 42, List.of(new BackupPoint.OpenTransaction(PRODUCER.id(), 40))))));
    exchanges.markers("with id", "billing", new TransactionMarker(PRODUCER.id(), PRODUCER.epoch(), 4, 9, false),
        List.of(PARTITION), new MarkerCalls.Written(List.of()));
    exchanges.markers("commit with id", "billing",
        new TransactionMarker(PRODUCER.id(), PRODUCER.epoch(), 4, 9, true),
        List.copyOf(PARTICIPANTS.partitions()), new MarkerCalls.Written(List.of(PARTITION)));
  }
}
