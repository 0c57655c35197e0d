package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.GroupDescription.Phase;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The fields that {@link GroupRecordFormat} stores for Kafka clients.
 *
 * <pre>
 *  group    is classic, epoch, phase (0 preparing, 1 completing, 2 stable), is assigned, protocol type, protocol name,
 *           leader
 *  member   client id, host, optional instance id, optional rack, rebalance timeout, previous epoch, regex, assignor,
 *           partitions being revoked, optional classic
 *  classic  session timeout, list of: assignor name and metadata, assignment, must rejoin
 *  epochs   list of: assignment epoch, partitions
 * </pre>
 */
final class KafkaRecordFormat {
  private static final List<Phase> PHASES = List.of(Phase.PREPARING, Phase.COMPLETING, Phase.STABLE);

  private KafkaRecordFormat() {
  }

  static RecordWriter write(RecordWriter out, KafkaGroupState group) {
    return out.flag(group.classic()).number(group.epoch()).number(PHASES.indexOf(group.phase())).flag(group.assigned())
        .text(group.protocolType()).text(group.protocolName()).text(group.leader());
  }

  static KafkaGroupState readGroup(RecordReader in) {
    return new KafkaGroupState(in.flag(), in.integer(), phase(in.natural()), in.flag(), in.text(), in.text(),
        in.text());
  }

  private static Phase phase(int number) {
    if (number >= PHASES.size()) {
      throw new RecordReader.MalformedStateException("unknown rebalance phase " + number);
    }
    return PHASES.get(number);
  }

  static void write(RecordWriter out, KafkaMember member) {
    MemberClient client = member.client();
    out.text(client.clientId()).text(client.host()).optionalText(client.instanceId()).optionalText(client.rack())
        .number(member.rebalanceTimeoutMs()).number(member.previousEpoch()).text(member.regex())
        .text(member.assignor()).partitions(member.revoking());
    KafkaMember.Classic classic = member.classic();
    out.flag(classic != null);
    if (classic != null) {
      out.number(classic.sessionTimeoutMs())
          .list(classic.protocols(), protocol -> out.text(protocol.name()).opaque(protocol.metadata()))
          .opaque(classic.assignment()).flag(classic.mustRejoin());
    }
  }

  static KafkaMember readMember(RecordReader in) {
    return new KafkaMember(new MemberClient(in.text(), in.text(), in.optionalText(), in.optionalText()), in.integer(),
        in.integer(), in.text(), in.text(), in.partitions(), in.flag() ? readClassic(in) : null);
  }

  private static KafkaMember.Classic readClassic(RecordReader in) {
    return new KafkaMember.Classic(in.integer(), in.list(() -> new Protocol(in.text(), in.opaque())), in.opaque(),
        in.flag());
  }

  static void writeEpochs(RecordWriter out, SortedMap<TopicIdPartition, Integer> epochs) {
    SortedMap<Integer, SortedSet<TopicIdPartition>> byEpoch = new TreeMap<>();
    epochs.forEach((partition, epoch) -> byEpoch.computeIfAbsent(epoch, _ -> new TreeSet<>()).add(partition));
    out.list(byEpoch.entrySet(), one -> out.number(one.getKey()).partitions(one.getValue()));
  }

  static SortedMap<TopicIdPartition, Integer> readEpochs(RecordReader in) {
    SortedMap<TopicIdPartition, Integer> epochs = new TreeMap<>();
    in.list(() -> Map.entry(in.integer(), in.partitions()))
        .forEach(one -> one.getValue().forEach(partition -> epochs.put(partition, one.getKey())));
    return epochs;
  }
}
