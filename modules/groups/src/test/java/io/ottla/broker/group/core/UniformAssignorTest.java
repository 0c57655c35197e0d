package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.TopicOrigin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class UniformAssignorTest {
  private static final Topic ORDERS = new Topic(new UUID(0, 1), "orders", 6, TopicOrigin.NO_PREDECESSOR);
  private static final Topic PAYMENTS = new Topic(new UUID(0, 2), "payments", 3, TopicOrigin.NO_PREDECESSOR);

  private static Map<TopicIdPartition, String> owners(SortedMap<String, SortedSet<TopicIdPartition>> assigned) {
    Map<TopicIdPartition, String> owners = new HashMap<>();
    assigned.forEach((member, partitions) -> partitions.forEach(partition -> owners.put(partition, member)));
    return owners;
  }

  private static int share(SortedMap<String, SortedSet<TopicIdPartition>> assigned, String member) {
    return Objects.requireNonNull(assigned.get(member)).size();
  }

  @Test
  void sharesAreEqual() {
    var assigned = UniformAssignor.assign(
        new TreeMap<>(
            Map.of("a", List.of(ORDERS, PAYMENTS), "b", List.of(ORDERS, PAYMENTS), "c", List.of(ORDERS, PAYMENTS))),
        Map.of());
    assertThat(assigned.values()).extracting(Collection::size).containsExactly(3, 3, 3);
  }

  @Test
  void aNewMemberTakesOnlyItsShare() {
    var before = owners(
        UniformAssignor.assign(new TreeMap<>(Map.of("a", List.of(ORDERS), "b", List.of(ORDERS))), Map.of()));
    var after = owners(UniformAssignor
        .assign(new TreeMap<>(Map.of("a", List.of(ORDERS), "b", List.of(ORDERS), "c", List.of(ORDERS))), before));
    assertThat(after.entrySet().stream().filter(entry -> !entry.getValue().equals(before.get(entry.getKey())))
        .map(Map.Entry::getValue)).containsExactly("c", "c");
  }

  /**
   * For any subscriptions, each partition has exactly one owner, which subscribes to its topic. Moving a single
   * partition cannot improve the balance, and a second assignment changes nothing.
   */
  @Test
  void assignmentsAreCompleteBalancedAndSticky() {
    Random random = new Random(7);
    for (int run = 0; run < 300; run++) {
      List<Topic> topics = new ArrayList<>();
      for (int id = 0; id < 1 + random.nextInt(5); id++) {
        topics.add(new Topic(new UUID(0, id), "t" + id, 1 + random.nextInt(9), TopicOrigin.NO_PREDECESSOR));
      }
      SortedMap<String, List<Topic>> subscriptions = new TreeMap<>();
      for (int member = 0; member < 1 + random.nextInt(6); member++) {
        subscriptions.put("m" + member, topics.stream().filter(_ -> random.nextInt(4) != 0).toList());
      }
      Map<TopicIdPartition, String> before = new HashMap<>();
      topics.forEach(topic -> before.put(new TopicIdPartition(topic.id(), 0), "m" + random.nextInt(8)));
      var assigned = UniformAssignor.assign(subscriptions, before);
      var owners = owners(assigned);
      for (Topic topic : topics) {
        List<String> able = subscriptions.entrySet().stream().filter(entry -> entry.getValue().contains(topic))
            .map(Map.Entry::getKey).toList();
        for (int number = 0; number < topic.partitions(); number++) {
          String owner = Objects.requireNonNullElse(owners.remove(new TopicIdPartition(topic.id(), number)), "none");
          if (able.isEmpty()) {
            assertThat(owner).isEqualTo("none");
          } else {
            assertThat(able).contains(owner);
            int least = able.stream().mapToInt(member -> share(assigned, member)).min().orElseThrow();
            assertThat(share(assigned, owner) - least).isLessThanOrEqualTo(1);
          }
        }
      }
      assertThat(owners).as("partitions that no topic has").isEmpty();
      assertThat(UniformAssignor.assign(subscriptions, owners(assigned))).isEqualTo(assigned);
    }
  }
}
