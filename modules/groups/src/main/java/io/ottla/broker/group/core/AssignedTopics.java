package io.ottla.broker.group.core;

import io.ottla.common.id.TopicIdPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The assignment history of an HTTP consumer: for each topic name, the last topic that the consumer was assigned under
 * that name, and whether it had a predecessor. A commit specifies its topic by name, so this history is what lets any
 * later coordinator recognize that the offset may come from a deleted topic.
 *
 * <p>The history is a property of the member. Each of its words has a hash of the name, {@code +} for a topic with a
 * predecessor or else {@code =}, and the topic id. The word {@code *} marks a history that has lost names, so that
 * every topic that is assigned later counts as having a predecessor.
 */
final class AssignedTopics {
  /** The number of deleted topics above which the history drops their names. */
  static final int MAX_DELETED = 500;

  private static final String PROPERTY = "assigned.topics";
  private static final String INCOMPLETE = "*";
  private static final int NAME_CHARACTERS = 8;
  private static final int ID_BYTES = 16;

  private record Entry(UUID id, boolean hasPredecessor) {}

  private final SortedMap<String, Entry> byName = new TreeMap<>();
  private boolean incomplete;

  private AssignedTopics() {
  }

  static AssignedTopics of(MemberState state) {
    AssignedTopics history = new AssignedTopics();
    for (String word : state.settings().properties().getOrDefault(PROPERTY, "").split(" ", -1)) {
      if (word.equals(INCOMPLETE)) {
        history.incomplete = true;
      } else if (!word.isEmpty()) {
        ByteBuffer id = ByteBuffer.wrap(Base64.getUrlDecoder().decode(word.substring(NAME_CHARACTERS + 1)));
        history.byName.put(word.substring(0, NAME_CHARACTERS),
            new Entry(new UUID(id.getLong(), id.getLong()), word.charAt(NAME_CHARACTERS) == '+'));
      }
    }
    return history;
  }

  /** Returns whether the member may have been assigned an earlier topic with this name. */
  boolean hasPredecessor(String name, UUID id) {
    Entry last = byName.get(hash(name));
    return last == null ? incomplete : last.hasPredecessor() || !last.id().equals(id);
  }

  /** Returns the member's next state with the topics of both states in its history. */
  static MemberState recorded(MemberState before, MemberState next, Topics topics) {
    if (next.owned().equals(before.owned())) {
      return next;
    }
    AssignedTopics history = of(next);
    // A member that an earlier release stored can own unrecorded topics, whose names are lost with their deletion.
    Set<UUID> unrecorded = topicIds(before);
    history.byName.values().forEach(entry -> unrecorded.remove(entry.id()));
    history.add(unrecorded, topics);
    history.incomplete |= unrecorded.stream().anyMatch(id -> topics.topic(id).isEmpty());
    history.add(topicIds(next), topics);
    Predicate<Entry> isDeleted = entry -> topics.topic(entry.id()).isEmpty();
    if (history.byName.values().stream().filter(isDeleted).count() > MAX_DELETED) {
      history.byName.values().removeIf(isDeleted);
      history.incomplete = true;
    }
    return next.with(next.settings().with(PROPERTY, history.text()));
  }

  /** Returns the settings without the history, which only the coordinator needs. */
  static MemberSettings without(MemberSettings settings) {
    SortedMap<String, String> properties = new TreeMap<>(settings.properties());
    properties.remove(PROPERTY);
    return new MemberSettings(settings.autoCommit(), properties);
  }

  /** Returns the size of the member's stored history in bytes. */
  static int bytes(MemberState state) {
    return state.settings().properties().getOrDefault(PROPERTY, "").length();
  }

  private void add(Set<UUID> ids, Topics topics) {
    ids.forEach(id -> topics.topic(id)
        .ifPresent(topic -> byName.put(hash(topic.name()), new Entry(id, hasPredecessor(topic.name(), id)))));
  }

  private String text() {
    StringJoiner words = new StringJoiner(" ");
    byName.forEach((name, entry) -> words.add(name + (entry.hasPredecessor() ? '+' : '=') + base64(entry.id())));
    return (incomplete ? words.add(INCOMPLETE) : words).toString();
  }

  private static Set<UUID> topicIds(MemberState state) {
    return state.owned().stream().map(TopicIdPartition::topicId).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns 48 bits of the name's digest. A collision can only make a topic count as having a predecessor. */
  private static String hash(String name) {
    return base64(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))).substring(0, NAME_CHARACTERS);
  }

  private static String base64(UUID id) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(
        ByteBuffer.allocate(ID_BYTES).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits())
            .array());
  }
}
