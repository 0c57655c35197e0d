package io.ottla.broker.records.produce;

import io.ottla.common.record.WriteGuard;
import io.ottla.common.security.Caller;
import io.ottla.formats.security.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * Creates the deduplication markers of one request. The hashes are stored in logs and determine partitions, so they
 * must never change.
 *
 * @param digest the first 128 bits of the SHA-256 hash of the user and the key or producer id
 */
public record RequestMarker(ProduceGuard guard, UUID digest, int user, long timeMs) {
  /** @param callers the client of the request, or none for a request of the broker itself */
  public static RequestMarker of(ProduceGuard guard, List<Caller> callers, long timeMs) {
    String principal = callers.isEmpty() ? Caller.ANONYMOUS : callers.getFirst().principal();
    UUID digest = switch (guard.identity()) {
      case null -> UUID.randomUUID();
      case ProduceGuard.IdempotencyKey key -> digest("key", principal, key.key());
      case ProduceGuard.Session session -> digest("session", principal, session.id());
    };
    return new RequestMarker(guard, digest, (int) digest("user", principal, "").getMostSignificantBits(), timeMs);
  }

  private static UUID digest(String kind, String principal, String name) {
    String text = kind + ":" + principal.length() + ":" + principal + name;
    ByteBuffer hash = ByteBuffer.wrap(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    return new UUID(hash.getLong(), hash.getLong());
  }

  /** Returns the partition of the records that have neither a key nor a partition. */
  int partitionAmong(int partitions) {
    return Math.floorMod(digest.getLeastSignificantBits(), partitions);
  }

  /** Returns the marker of the batch that starts with this ordinal. */
  WriteGuard at(int firstOrdinal, int partitionCount) {
    return switch (guard.identity()) {
      case null -> new WriteGuard.Key(digest, timeMs, user, 0, firstOrdinal, partitionCount, true);
      case ProduceGuard.IdempotencyKey key ->
          new WriteGuard.Key(digest, timeMs, user, key.fingerprint(), firstOrdinal, partitionCount, false);
      case ProduceGuard.Session session ->
          new WriteGuard.Session(digest, timeMs, session.epoch(), session.sequence(), session.checksum());
    };
  }
}
