package io.ottla.broker.queue;

import io.ottla.broker.queue.core.LetterLedger;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.LetterSigner;
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Record;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a queue has written a record of its dead-letter topic, now or before a restore. It does not detect
 * replays. Thread-safe.
 */
final class LetterVerifier {
  private final SignatureScheme scheme;
  private final QueueDefinition queue;
  private final String topic;
  private final String letterTopic;
  private final LetterLedger.Restored restored;
  private final Map<String, SignatureScheme.Verifier> parsedKeys = new ConcurrentHashMap<>();

  /**
   * @param topic the name of the queue's topic
   * @param letterTopic the name of the dead-letter topic
   */
  LetterVerifier(SignatureScheme scheme, QueueDefinition queue, String topic, String letterTopic,
      LetterLedger.Restored restored) {
    this.scheme = scheme;
    this.queue = queue;
    this.topic = topic;
    this.letterTopic = letterTopic;
    this.restored = restored;
  }

  LetterLedger.Restored restored() {
    return restored;
  }

  /** Returns the signature of a record, or null unless it is a valid one of this queue. */
  @Nullable
  LetterSignature verify(int partition, Record record) {
    LetterSignature signature = DeadLetter.names(record, queue.name(), topic) ? LetterSignature.of(record) : null;
    if (signature == null) {
      return null;
    }
    String key = publicKey(signature.queueId(), new LetterPosition(partition, record.offset()));
    return key != null
        && signature.isValid(parsedKeys.computeIfAbsent(key, scheme::verifier), letterTopic, partition, record)
            ? signature : null;
  }

  private @Nullable String publicKey(UUID queueId, LetterPosition letter) {
    if (queueId.equals(queue.queueId())) {
      DeadLetterSecret own = queue.deadLetterSecret();
      return own == null ? null : own.publicKey();
    }
    LetterSigner signer = signer(queueId);
    return signer != null && signer.covers(letter) ? signer.publicKey() : null;
  }

  @Nullable
  LetterSigner signer(UUID queueId) {
    return restored.signers().stream().filter(signer -> signer.queueId().equals(queueId)).findFirst().orElse(null);
  }

  /**
   * Returns whether the record at the position of a redriven copy may be delivered. After an unclean election, that
   * position can have another record. A restore vouches for its copies, because it keeps only the latest keys.
   */
  boolean isCopy(int partition, Record record) {
    if (restored.contains(new LetterPosition(partition, record.offset()))) {
      return DeadLetter.names(record, queue.name(), topic) && LetterSignature.of(record) != null
          && DeadLetter.origin(record) != null;
    }
    return verify(partition, record) != null;
  }
}
