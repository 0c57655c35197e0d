package io.ottla.broker.queue;

import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.LetterLedger;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.LetterSigner;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One request that reads a page of a queue's {@link Checkpoint} or restores one. Methods block. */
final class Checkpoints {
  private final QueueStore store;
  private final QueueServices services;
  private final QueueDefinition queue;
  private final TopicImage topic;
  private final @Nullable TopicImage letters;
  private final Map<UUID, Map<Integer, PartitionOffsets>> ranges = new HashMap<>();

  Checkpoints(QueueStore store, QueueServices services) {
    this.store = store;
    this.services = services;
    this.queue = store.definition();
    this.topic = services.topicOf(queue);
    String name = queue.settings().deadLetterTopic();
    this.letters = name == null ? null : services.view().image().topic(name).orElse(null);
  }

  private Checkpoint.@Nullable LetterTopic letterTopic() {
    return letters == null ? null : new Checkpoint.LetterTopic(letters.name(), letters.id());
  }

  Checkpoint.Page read(Checkpoint.@Nullable Cursor from) {
    return store
        .await(store.run((state, _) -> from != null && from.generation() != state.definition().generation()
            ? Optional.<Checkpoint.Page>empty()
            : Optional.of(Checkpoint.read(state, topic.partitions().size(), letterTopic(), from))))
        .orElseThrow(() -> ErrorCode.ILLEGAL_GROUP_STATE.exception("The " + queue.kind().label() + " " + queue.name()
            + " was repositioned after the first page was read. Start again with the first page."));
  }

  /** Returns the number of the page's leading unsettled records that the queue has accepted. */
  int restore(QueueCall.Restore call) {
    Checkpoint page = call.checkpoint();
    validate(page);
    // The last page allocates the state of every partition, and cannot be accepted in part.
    if (page.nextOffsets() != null
        && QueueStore.uncommitted(store.run((state, _) -> state.isRestoring() && state.isOwnerExhausted()))) {
      throw ErrorCode.BUSY.exception("The owner of " + queue.name() + " has used its share of the coordinator's memory "
          + "for queues. Retry when its other queues have fewer unsettled records, or give the brokers a larger heap.");
    }
    // The client was authorized for the copies in one topic, so their offsets must not apply to another.
    if (letters != null && !QueueStore
        .uncommitted(store.run((state, _) -> !state.isRestoring() || state.letters().takeCopiesFrom(letters.id())))) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The dead-letter topic of " + queue.name()
          + " has changed since its copies were restored. Delete the " + queue.kind().label()
          + ", and restore it again.");
    }
    return store.await(store.run((state, now) -> {
      if (!state.isRestoring()) {
        return isRetry(state, call) ? Optional.of(page.unsettled().size()) : Optional.<Integer>empty();
      }
      int accepted = page.addUnsettledTo(state, now);
      if (page.nextOffsets() != null && accepted == page.unsettled().size()) {
        page.complete(state, letterTopic(), call.requestId());
      }
      return Optional.of(accepted);
    })).orElseThrow(() -> ErrorCode.ILLEGAL_GROUP_STATE.exception("The " + queue.kind().label() + " " + queue.name()
        + " is not being restored. Delete it, and create it with the start position 'restore'."));
  }

  private static boolean isRetry(QueueState state, QueueCall.Restore call) {
    LetterLedger.Restored restored = state.letters().restored();
    return restored != null && restored.requestId() == call.requestId();
  }

  /** An offset beyond the end of a log would apply to records that are produced later. */
  private void validate(Checkpoint page) {
    for (Checkpoint.Unsettled record : page.unsettled()) {
      boolean copy = Copies.areIn(record.partition());
      require(record.offset() < end(copy ? letters : topic, Copies.topicPartition(record.partition())),
          copy ? "copies" : "unsettled");
      LetterPosition letter = record.letter();
      require(letter == null || letter.offset() < end(letters, letter.partition()), "copy");
    }
    requireWithin(Objects.requireNonNullElse(page.nextOffsets(), List.of()), topic, "next_offsets");
    Checkpoint.Letters given = page.letters();
    if (given != null) {
      require(letters != null && given.windows().size() <= letters.partitions().size(), "dead_letters");
      requireWithin(given.endOffsets(), letters, "end_offsets");
      requireWithin(given.redriveOffsets(), letters, "redrive_offsets");
      for (LetterSigner signer : given.signers()) {
        requireWithin(signer.endOffsets(), letters, "signers");
        require(signer.shifts().size() <= topic.partitions().size(), "shifts");
      }
    }
  }

  /** Returns the high watermark of a partition, or -1 if it does not exist. */
  private long end(@Nullable TopicImage of, int partition) {
    if (of == null || of.partition(partition).isEmpty()) {
      return -1;
    }
    return ranges.computeIfAbsent(of.id(), _ -> new HashMap<>(services.ranges(of)))
        .computeIfAbsent(partition, _ -> services.records().offsets(of.name(), partition)).highWatermark();
  }

  private void requireWithin(List<Long> offsets, @Nullable TopicImage of, String field) {
    require(of != null && offsets.size() <= of.partitions().size() && IntStream.range(0, offsets.size())
        .allMatch(partition -> offsets.get(partition) == 0 || offsets.get(partition) <= end(of, partition)), field);
  }

  private static void require(boolean holds, String field) {
    if (!holds) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'" + field + "' refers to a topic, a partition or an offset that "
          + "does not exist. Restore the queue's topic and its dead-letter topic first.");
    }
  }
}
