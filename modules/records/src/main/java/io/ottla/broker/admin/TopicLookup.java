package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicName;
import io.ottla.common.security.AclOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up many topics at once, with a separate result for each. Known topics are read from this broker's metadata. A
 * topic is reported as unknown only after the broker has caught up with the controllers.
 */
public final class TopicLookup {
  private static final int MAX_CREATIONS = 10;

  private final AuthorizedAdmin cluster;

  /** The result for one topic. */
  public sealed interface Result {}

  public record Found(TopicImage topic) implements Result {}

  /**
   * A failed lookup by name or by id.
   *
   * @param error LEADER_NOT_AVAILABLE if this broker cannot determine whether the topic exists
   */
  public record Failed(@Nullable String name, @Nullable UUID id, ErrorCode error) implements Result {}

  public TopicLookup(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** Returns the topics that the caller may describe. */
  public List<Result> all() {
    return from("").toList();
  }

  /** Returns the topics that the caller may describe in the order of their names, starting at the given name. */
  public Stream<Result> from(String firstName) {
    return cluster.image().topics().stream()
        .filter(topic -> topic.name().compareTo(firstName) >= 0 && cluster.allows(AclOperation.DESCRIBE, topic.name()))
        .map(Found::new);
  }

  /** Returns the results for the names, followed by the results for the ids. */
  public List<Result> find(Collection<String> names, Collection<UUID> ids) {
    List<Result> results = new ArrayList<>(names.size() + ids.size());
    names.forEach(name -> results.add(byName(name)));
    ids.forEach(id -> results.add(byId(id)));
    if (results.stream().anyMatch(TopicLookup::isUnknown)) {
      boolean current = cluster.catchUp();
      results
          .replaceAll(result -> result instanceof Failed failed && isUnknown(failed) ? again(failed, current) : result);
    }
    return results;
  }

  /**
   * Returns the results after creating the unknown topics to which automatic creation applies. One call creates only a
   * few topics. The others get LEADER_NOT_AVAILABLE, so the client retries.
   */
  public List<Result> createUnknown(List<Result> results, AutoTopicCreation creation) {
    List<Result> after = new ArrayList<>(results.size());
    int left = MAX_CREATIONS;
    for (Result result : results) {
      String name = result instanceof Failed failed && isUnknown(failed) ? failed.name() : null;
      if (name == null || !creation.appliesTo(cluster.image(), name)) {
        after.add(result);
      } else if (left == 0) {
        after.add(new Failed(name, null, ErrorCode.LEADER_NOT_AVAILABLE));
      } else {
        try {
          after.add(new Found(creation.create(cluster, name)));
          left--;
        } catch (OttlaException e) {
          after.add(new Failed(name, null, e.code()));
          left = switch (e.code()) {
            case NOT_AUTHORIZED -> left; // the controller received no request
            case LEADER_NOT_AVAILABLE -> 0; // the next creation would probably time out too
            default -> left - 1;
          };
        }
      }
    }
    return after;
  }

  private Result again(Failed unknown, boolean current) {
    String name = unknown.name();
    Result result = name == null ? byId(Objects.requireNonNull(unknown.id())) : byName(name);
    return current || !isUnknown(result) ? result : new Failed(name, unknown.id(), ErrorCode.LEADER_NOT_AVAILABLE);
  }

  private static boolean isUnknown(Result result) {
    return result instanceof Failed failed
        && (failed.error() == ErrorCode.UNKNOWN_TOPIC || failed.error() == ErrorCode.UNKNOWN_TOPIC_ID);
  }

  private Result byName(String name) {
    try {
      return new Found(cluster.topic(name));
    } catch (OttlaException e) {
      boolean invalid = e.code() == ErrorCode.UNKNOWN_TOPIC && TopicName.problem(name).isPresent();
      return new Failed(name, null, invalid ? ErrorCode.INVALID_TOPIC_NAME : topicError(e));
    }
  }

  private Result byId(UUID id) {
    try {
      return new Found(cluster.topic(id));
    } catch (OttlaException e) {
      return new Failed(null, id, topicError(e));
    }
  }

  /** Rethrows a failure that is not about the topic, because clients treat a topic with an error as missing. */
  private static ErrorCode topicError(OttlaException failure) {
    return switch (failure.code()) {
      case UNKNOWN_TOPIC, UNKNOWN_TOPIC_ID, NOT_AUTHORIZED -> failure.code();
      default -> throw failure;
    };
  }
}
