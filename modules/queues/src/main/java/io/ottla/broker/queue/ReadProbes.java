package io.ottla.broker.queue;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.ProbeSequence;
import io.ottla.broker.queue.core.ProbeSequence.Result;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Executes a {@link ProbeSequence} in a task of its own, so that a slow bucket delays neither workers nor dead letters.
 */
final class ReadProbes implements Runnable {
  private final QueueStore store;
  private final QueueServices services;
  private final ProbeSequence sequence;

  ReadProbes(QueueStore store, QueueServices services, ProbeSequence sequence) {
    this.store = store;
    this.services = services;
    this.sequence = sequence;
  }

  @Override
  public void run() {
    try {
      try {
        for (Optional<Long> next = next(); next.isPresent(); next = next()) {
          long offset = next.get();
          Result result = probe(sequence.partition(), offset, letterOf(offset));
          store.change((_, _) -> sequence.onResult(offset, result));
        }
      } finally {
        store.change((state, now) -> state.unreadable().finish(sequence, now));
      }
    } catch (OttlaException e) {
      // The store is closed.
    }
  }

  private Optional<Long> next() {
    return QueueStore.uncommitted(store.run((_, _) -> Optional.ofNullable(sequence.next())));
  }

  private @Nullable LetterPosition letterOf(long offset) {
    return QueueStore.uncommitted(store.run((_, _) -> Optional.ofNullable(sequence.letterOf(offset)))).orElse(null);
  }

  /**
   * A record that is gone counts as readable, because the queue's next read settles it as lost.
   *
   * @param letter the letter that the queue reads instead if the record is gone, or null
   */
  private Result probe(int number, long offset, @Nullable LetterPosition letter) {
    try (HeldMemory held = services.openRead()) {
      TopicImage topic = services.topicOf(store.definition());
      if (Copies.areIn(number)) {
        CopySource copies = CopySource.of(store, services);
        if (copies == null) {
          return Result.READABLE;
        }
        topic = copies.topic();
      }
      ReadPosition position = new ReadPosition(Copies.topicPartition(number), new OffsetSpec.At(offset));
      TopicReadResult result = services.records().readNow(
          new TopicReadCommand(topic.name(), List.of(position), OffsetSpec.earliest(), 1, 1, 1, 1, topic.id()), held);
      if (result.records().isEmpty() && !result.unavailable().isEmpty()) {
        return Result.UNAVAILABLE;
      }
      boolean exists =
          result.records().stream().flatMap(part -> part.records().stream()).anyMatch(one -> one.offset() == offset);
      return exists || letter == null ? Result.READABLE
          : probe(Copies.partitionOf(letter.partition()), letter.offset(), null);
    } catch (OttlaException e) {
      return e.code() == ErrorCode.REMOTE_OBJECT_CORRUPT ? Result.CORRUPT : Result.UNAVAILABLE;
    }
  }
}
