package io.ottla.broker.queue;

import io.ottla.broker.queue.core.LetterLedger;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The topic that has a queue's redriven copies. It is the dead-letter topic of the last redrive. */
record CopySource(TopicImage topic, LetterVerifier verifier) {
  /** Returns null if the topic was deleted. */
  static @Nullable CopySource of(QueueStore store, QueueServices services) {
    UUID id = QueueStore.uncommitted(store.run((state, _) -> state.letters().examined().topicId()));
    LetterLedger.Restored restored = QueueStore.uncommitted(store.run((state, _) -> state.letters().restoredIn(id)));
    QueueDefinition queue = store.definition();
    return services.view().image().topic(id).map(
        topic -> new CopySource(topic,
            new LetterVerifier(services.signatures(), queue, services.topicOf(queue).name(), topic.name(), restored)))
        .orElse(null);
  }
}
