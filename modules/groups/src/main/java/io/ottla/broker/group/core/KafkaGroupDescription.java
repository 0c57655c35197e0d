package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The description of a group with the details that only Kafka's admin requests report.
 *
 * @param epoch the generation of a classic group, or the highest member epoch of a consumer group
 */
public record KafkaGroupDescription(GroupDescription.Summary summary, int epoch, List<Participant> members) {
  /**
   * One member. An HTTP consumer is included only while it takes part in the assignment, and has epoch 0.
   *
   * @param regex empty if the member has none
   * @param assigned empty in a classic group, as is the target
   * @param metadata the input for the assignor of a stable classic group; otherwise empty, as is the assignment
   */
  public record Participant(String id, MemberClient client, boolean classic, int epoch, SortedSet<String> topics,
      String regex, List<TopicShare> assigned, List<TopicShare> target, Opaque metadata, Opaque assignment) {}

  /** Some partitions of one topic. */
  public record TopicShare(UUID id, String topic, List<Integer> partitions) {}

  static KafkaGroupDescription of(Group group, GroupDescription.Summary summary, Topics topics) {
    List<Participant> members = new ArrayList<>();
    Map<String, SortedSet<TopicIdPartition>> targets =
        group.isClassic() || !group.isActive() ? Map.of() : group.targets(topics);
    group.members().forEach((id, member) -> {
      if (member.state().isActive()) {
        members.add(participant(group, id, member, targets.getOrDefault(id, Collections.emptySortedSet()), topics));
      }
    });
    return new KafkaGroupDescription(summary, group.kafkaEpoch(), members);
  }

  private static Participant participant(Group group, String id, Member member, SortedSet<TopicIdPartition> target,
      Topics topics) {
    MemberState state = member.state();
    KafkaMember kafka = state.kafka();
    MemberClient client = kafka == null ? new MemberClient(id, "", null, null) : kafka.client();
    SortedSet<String> names = new TreeSet<>();
    if (state.subscription() instanceof Subscription.Names(SortedSet<String> named)) {
      // A Kafka client can subscribe to any text, including one that is too long for a response.
      names.addAll(named.stream().filter(name -> TopicName.problem(name).isEmpty()).toList());
    }
    if (group.isClassic()) {
      boolean stable = group.requireKafka().phase() == GroupDescription.Phase.STABLE;
      KafkaMember.Classic classic = state.requireClassic();
      return new Participant(id, client, true, group.kafkaEpoch(), names, "", List.of(), List.of(),
          stable ? classic.metadata(group.requireKafka().protocolName()) : Opaque.EMPTY,
          stable ? classic.assignment() : Opaque.EMPTY);
    }
    String regex = state.subscription() instanceof Subscription.Pattern(String pattern) ? pattern : state.regex();
    return new Participant(id, client, state.isClassic(), kafka == null ? 0 : group.epochOf(member), names, regex,
        shares(state.assigned(), topics), shares(target, topics), Opaque.EMPTY, Opaque.EMPTY);
  }

  private static List<TopicShare> shares(SortedSet<TopicIdPartition> partitions, Topics topics) {
    SortedMap<UUID, List<Integer>> byTopic = new TreeMap<>();
    partitions.forEach(one -> byTopic.computeIfAbsent(one.topicId(), _ -> new ArrayList<>()).add(one.partition()));
    return byTopic.entrySet().stream().flatMap(one -> topics.topic(one.getKey()).stream()
        .map(topic -> new TopicShare(topic.id(), topic.name(), one.getValue()))).toList();
  }
}
