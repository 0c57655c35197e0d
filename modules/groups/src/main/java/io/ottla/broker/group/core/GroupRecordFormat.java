package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordReader.MalformedStateException;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupEntry.Emptied;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.GroupEntry.OfPending;
import io.ottla.common.id.TopicIdPartition;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of the records in the offsets topic. A key starts with a type byte. A value starts with a version
 * byte, which must be incremented when its fields change. The fields are encoded by {@link RecordWriter}.
 *
 * <pre>
 *  type        key                        value, version 1
 *  ----------  -------------------------  ------------------------------------------------------------------------
 *  1 emptied   group                      time
 *  2 member    group, member              epoch, metadata index, fenced, auto commit, properties, subscription,
 *                                         owned partitions, seeks
 *  3 offset    group, topic id, partition offset, leader epoch, time, is start, metadata index, metadata
 *  4 kafka     group                      see {@link KafkaRecordFormat}
 *  5 pending   group, producer id,        serial, order, and the fields of an offset
 *              topic id, partition
 *
 *  properties   list of: name, value
 *  subscription 0 | 1, list of names | 2, pattern | 3, list of: topic name, partition
 *  partitions   list of: topic id, list of: the number of partitions skipped before each owned one
 *  seeks        list of: topic id, partition, offset, leader epoch
 * </pre>
 *
 * <p>A Kafka client's member record has version 2, in which the fields of {@link KafkaRecordFormat} follow the seeks.
 * If the member has assignment epochs, they come last, and the record has version 3. An abandoned offset has
 * version 2, which ends with the time of the abandonment. A mirrored offset has version 3, which has the fields of
 * version 2.
 */
final class GroupRecordFormat {
  private static final int EMPTIED = 1;
  private static final int MEMBER = 2;
  private static final int OFFSET = 3;
  private static final int KAFKA_GROUP = 4;
  private static final int PENDING = 5;
  private static final int VERSION = 1;
  private static final int KAFKA_MEMBER_VERSION = 2;
  private static final int ASSIGNMENT_EPOCHS_VERSION = 3;
  private static final int ABANDONED_OFFSET_VERSION = 2;
  private static final int MIRRORED_OFFSET_VERSION = 3;

  private GroupRecordFormat() {
  }

  static StateRecord write(GroupEntry entry) {
    return switch (entry) {
      case Emptied(String group, @Nullable Long atMs) -> new StateRecord(new RecordWriter(EMPTIED).text(group).bytes(),
          atMs == null ? null : new RecordWriter(VERSION).number(atMs).bytes());
      case OfMember(String group, String member, @Nullable MemberState state) -> new StateRecord(
          new RecordWriter(MEMBER).text(group).text(member).bytes(), state == null ? null : member(state));
      case OfOffset(String group, TopicIdPartition partition, @Nullable CommittedOffset offset) -> new StateRecord(
          new RecordWriter(OFFSET).text(group).id(partition.topicId()).number(partition.partition()).bytes(),
          offset == null ? null : offset(new RecordWriter(versionOf(offset)), offset));
      case OfPending(String group, long producerId, TopicIdPartition partition, @Nullable PendingOffset pending) ->
          new StateRecord(new RecordWriter(PENDING).text(group).number(producerId).id(partition.topicId())
              .number(partition.partition()).bytes(),
              pending == null ? null
                  : offset(new RecordWriter(VERSION).number(pending.serial()).number(pending.order()),
                      pending.offset()));
      case GroupEntry.OfKafkaGroup(String group, @Nullable KafkaGroupState state) -> new StateRecord(
          new RecordWriter(KAFKA_GROUP).text(group).bytes(),
          state == null ? null : KafkaRecordFormat.write(new RecordWriter(VERSION), state).bytes());
    };
  }

  static GroupEntry read(StateRecord record) {
    RecordReader key = new RecordReader(record.key());
    byte[] bytes = record.value();
    RecordReader value = bytes == null ? null : new RecordReader(bytes);
    int type = key.type();
    int version = value == null ? VERSION : value.type();
    if (version < VERSION || version > newestVersion(type)) {
      throw new MalformedStateException("unknown record version " + version);
    }
    GroupEntry entry = switch (type) {
      case EMPTIED -> new Emptied(key.text(), value == null ? null : value.number());
      case MEMBER -> new OfMember(key.text(), key.text(), value == null ? null : member(value, version));
      case KAFKA_GROUP ->
          new GroupEntry.OfKafkaGroup(key.text(), value == null ? null : KafkaRecordFormat.readGroup(value));
      case OFFSET -> new OfOffset(key.text(), new TopicIdPartition(key.id(), key.natural()),
          value == null ? null : offset(value, version));
      case PENDING -> new OfPending(key.text(), key.number(), new TopicIdPartition(key.id(), key.natural()),
          value == null ? null : new PendingOffset(value.number(), value.number(), offset(value, version)));
      default -> throw new MalformedStateException("unknown record type " + type);
    };
    key.end();
    if (value != null) {
      value.end();
    }
    return entry;
  }

  private static int newestVersion(int type) {
    return switch (type) {
      case MEMBER -> ASSIGNMENT_EPOCHS_VERSION;
      case OFFSET -> MIRRORED_OFFSET_VERSION;
      default -> VERSION;
    };
  }

  private static int versionOf(CommittedOffset offset) {
    return offset.isMirrored() ? MIRRORED_OFFSET_VERSION : offset.isAbandoned() ? ABANDONED_OFFSET_VERSION : VERSION;
  }

  private static byte[] offset(RecordWriter out, CommittedOffset offset) {
    out.number(offset.position().offset()).number(offset.position().leaderEpoch()).number(offset.committedAtMs())
        .flag(offset.isStart()).number(offset.metadataIndex()).text(offset.metadata());
    return (versionOf(offset) > VERSION ? out.number(offset.abandonedAtMs()) : out).bytes();
  }

  private static CommittedOffset offset(RecordReader in, int version) {
    Position position = new Position(in.number(), in.integer());
    long committedAtMs = in.number();
    boolean isStart = in.flag();
    long metadataIndex = in.number();
    return new CommittedOffset(position, in.text(), committedAtMs, isStart, metadataIndex,
        version > VERSION ? in.number() : CommittedOffset.IN_USE, version == MIRRORED_OFFSET_VERSION);
  }

  private static byte[] member(MemberState state) {
    KafkaMember kafka = state.kafka();
    int version = kafka == null ? VERSION
        : kafka.assignmentEpochs().isEmpty() ? KAFKA_MEMBER_VERSION : ASSIGNMENT_EPOCHS_VERSION;
    RecordWriter out = new RecordWriter(version).number(state.epoch()).number(state.metadataIndex())
        .flag(state.fenced()).flag(state.settings().autoCommit());
    out.list(state.settings().properties().entrySet(), entry -> out.text(entry.getKey()).text(entry.getValue()));
    switch (state.subscription()) {
      case Subscription.None _ -> out.number(0);
      case Subscription.Names(SortedSet<String> names) -> out.number(1).list(names, out::text);
      case Subscription.Pattern(String pattern) -> out.number(2).text(pattern);
      case Subscription.Partitions(SortedSet<TopicPartition> partitions) -> out.number(3).list(partitions,
          partition -> out.text(partition.topic()).number(partition.partition()));
    }
    out.partitions(state.owned()).list(state.seeks().entrySet(),
        seek -> out.id(seek.getKey().topicId()).number(seek.getKey().partition()).number(seek.getValue().offset())
            .number(seek.getValue().leaderEpoch()));
    if (kafka != null) {
      KafkaRecordFormat.write(out, kafka);
      if (version == ASSIGNMENT_EPOCHS_VERSION) {
        KafkaRecordFormat.writeEpochs(out, kafka.assignmentEpochs());
      }
    }
    return out.bytes();
  }

  private static MemberState member(RecordReader in, int version) {
    long epoch = in.number();
    long metadataIndex = in.number();
    boolean fenced = in.flag();
    boolean autoCommit = in.flag();
    SortedMap<String, String> properties = new TreeMap<>();
    in.list(() -> properties.put(in.text(), in.text()));
    Subscription subscription = subscription(in);
    SortedSet<TopicIdPartition> owned = in.partitions();
    SortedMap<TopicIdPartition, Position> seeks = new TreeMap<>();
    in.list(() -> seeks.put(new TopicIdPartition(in.id(), in.natural()), new Position(in.number(), in.integer())));
    KafkaMember kafka = version == VERSION ? null : KafkaRecordFormat.readMember(in);
    if (kafka != null && version == ASSIGNMENT_EPOCHS_VERSION) {
      kafka = kafka.withAssignmentEpochs(KafkaRecordFormat.readEpochs(in));
    }
    return new MemberState(epoch, metadataIndex, fenced, new MemberSettings(autoCommit, properties), subscription,
        owned, seeks, kafka);
  }

  private static Subscription subscription(RecordReader in) {
    int kind = in.integer();
    return switch (kind) {
      case 0 -> new Subscription.None();
      case 1 -> new Subscription.Names(new TreeSet<>(in.list(in::text)));
      case 2 -> new Subscription.Pattern(in.text());
      case 3 -> new Subscription.Partitions(new TreeSet<>(in.list(() -> new TopicPartition(in.text(), in.integer()))));
      default -> throw new MalformedStateException("unknown subscription type " + kind);
    };
  }
}
