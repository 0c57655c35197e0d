package io.ottla.broker.group.core;

import io.ottla.broker.group.core.Topics.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The partitions that a subscription covered when it was made. The metadata does not record when a partition was
 * created, so this snapshot is what lets any later coordinator recognize newer partitions.
 *
 * <p>The snapshot is a property of the member. It starts with a hash of the subscription, because an earlier release
 * can have stored another subscription without replacing the snapshot. For each topic, its id in base64 and its
 * partition count follow.
 */
final class SubscriptionBaseline {
  private static final String PROPERTY = "subscription.baseline";
  private static final int ID_BYTES = 16;
  private static final int ID_CHARACTERS = 22;

  private SubscriptionBaseline() {
  }

  /**
   * Returns the member's state with the current partition count of each subscribed topic added, including topics that
   * the member is not yet authorized to read.
   */
  static MemberState taken(MemberState state, Topics topics) {
    SortedMap<String, String> properties = new TreeMap<>(without(state.settings()).properties());
    if (!(state.subscription() instanceof Subscription.None)) {
      StringBuilder text = new StringBuilder(hash(state.subscription()));
      for (Topic topic : covered(state.subscription(), topics, topics.allNames())) {
        byte[] id = ByteBuffer.allocate(ID_BYTES).putLong(topic.id().getMostSignificantBits())
            .putLong(topic.id().getLeastSignificantBits()).array();
        text.append(' ').append(Base64.getUrlEncoder().withoutPadding().encodeToString(id)).append(topic.partitions());
      }
      properties.put(PROPERTY, text.toString());
    }
    return new MemberState(state.epoch(), state.metadataIndex(), state.fenced(),
        new MemberSettings(state.settings().autoCommit(), properties), state.subscription(), state.owned(),
        state.seeks());
  }

  /** Returns each topic's partition count at subscription time; empty if an older coordinator did not store them. */
  static Optional<Map<UUID, Integer>> of(MemberState state) {
    List<String> words = List.of(state.settings().properties().getOrDefault(PROPERTY, "").split(" ", -1));
    if (!words.getFirst().equals(hash(state.subscription()))) {
      return Optional.empty();
    }
    Map<UUID, Integer> counts = new HashMap<>();
    for (String word : words.subList(1, words.size())) {
      ByteBuffer id = ByteBuffer.wrap(Base64.getUrlDecoder().decode(word.substring(0, ID_CHARACTERS)));
      counts.put(new UUID(id.getLong(), id.getLong()), Integer.parseInt(word.substring(ID_CHARACTERS)));
    }
    return Optional.of(counts);
  }

  /** Returns the settings without the partition counts at subscription time, which only the coordinator needs. */
  static MemberSettings without(MemberSettings settings) {
    SortedMap<String, String> properties = new TreeMap<>(settings.properties());
    properties.remove(PROPERTY);
    return new MemberSettings(settings.autoCommit(), properties);
  }

  private static List<Topic> covered(Subscription subscription, Topics topics, Iterable<String> candidates) {
    List<String> names = new ArrayList<>();
    switch (subscription) {
      case Subscription.Names(SortedSet<String> named) -> names.addAll(named);
      case Subscription.Partitions(SortedSet<TopicPartition> chosen) ->
          chosen.stream().map(TopicPartition::topic).distinct().forEach(names::add);
      case Subscription.Pattern(String text) -> {
        TopicPattern pattern = TopicPattern.of(text);
        for (String name : candidates) {
          if (pattern.matches(name)) {
            names.add(name);
          }
        }
      }
      case Subscription.None _ -> {
        // covers nothing
      }
    }
    return names.stream().flatMap(name -> topics.topic(name).stream()).toList();
  }

  /** Returns a hash that is stable across JVMs, because Java specifies the hash codes of strings and lists. */
  private static String hash(Subscription subscription) {
    List<String> parts = switch (subscription) {
      case Subscription.Names(SortedSet<String> names) -> List.copyOf(names);
      case Subscription.Partitions(SortedSet<TopicPartition> chosen) ->
          chosen.stream().map(one -> one.topic() + "/" + one.partition()).toList();
      case Subscription.Pattern(String pattern) -> List.of("/", pattern);
      case Subscription.None _ -> List.of("/");
    };
    return Integer.toHexString(parts.hashCode());
  }
}
