package io.ottla.broker.http.api.group;

import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.group.core.TopicPattern;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicName;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** Detects subscriptions with which a consumer would receive no records. */
final class SubscriptionCheck {
  private SubscriptionCheck() {
  }

  static void requireLegalNames(Subscription subscription) {
    switch (subscription) {
      case Subscription.Names(SortedSet<String> names) -> names.forEach(name -> requireLegal(name,
          " List each topic as a separate element of 'topics', or use 'topic_pattern' for a regular expression."));
      case Subscription.Partitions(SortedSet<TopicPartition> partitions) ->
          partitions.forEach(partition -> requireLegal(partition.topic(), ""));
      case Subscription.Pattern _,Subscription.None _ -> {
        // no topic names to check
      }
    }
  }

  private static void requireLegal(String name, String advice) {
    TopicName.problem(name).ifPresent(problem -> {
      throw new OttlaException(ErrorCode.INVALID_TOPIC_NAME,
          "No topic can have the name " + UnknownNames.quoted(List.of(name)) + ". " + problem + advice);
    });
  }

  /**
   * Returns a warning if any part of a subscription matches no existing topic or partition.
   *
   * @param image the metadata image, filtered to the topics that the client may describe
   */
  static Optional<String> warning(Subscription subscription, MetadataImage image) {
    return switch (subscription) {
      case Subscription.Names(SortedSet<String> names) -> names.isEmpty()
          ? Optional.of("The subscription names no topic.")
          : missing("topics", names.stream().filter(name -> image.topic(name).isEmpty()).toList());
      case Subscription.Partitions(SortedSet<TopicPartition> partitions) -> partitions.isEmpty()
          ? Optional.of("The assignment names no partition.")
          : missing("partitions", partitions.stream()
              .filter(one -> image.topic(one.topic()).flatMap(topic -> topic.partition(one.partition())).isEmpty())
              .map(TopicPartition::toString).toList());
      case Subscription.Pattern(String pattern) -> matchesAny(TopicPattern.of(pattern), image)
          ? Optional.empty()
          : Optional.of("No topic matches 'topic_pattern' yet. It is a regular expression for the whole name.");
      case Subscription.None _ -> Optional.empty();
    };
  }

  private static boolean matchesAny(TopicPattern pattern, MetadataImage image) {
    return image.topics().stream().anyMatch(topic -> !image.isInternal(topic) && pattern.matches(topic.name()));
  }

  private static Optional<String> missing(String kind, List<String> names) {
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of("These " + kind + " do not exist yet: " + UnknownNames.quoted(names) + ".");
  }
}
