package io.ottla.broker.security;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of verified credentials by fingerprint, with arbitrary eviction. The bound is on estimated memory, because a
 * token can name hundreds of groups. Thread-safe; lookups take no lock.
 */
final class IdentityCache {
  private static final int BYTES_PER_ENTRY = 256;
  private static final int BYTES_PER_GROUP = 64;

  private final long maxBytes;
  private final Map<ByteBuffer, VerifiedIdentity> identities = new ConcurrentHashMap<>();
  private long bytes;

  IdentityCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Nullable
  VerifiedIdentity get(ByteBuffer fingerprint) {
    return identities.get(fingerprint);
  }

  synchronized void put(ByteBuffer fingerprint, VerifiedIdentity identity) {
    VerifiedIdentity replaced = identities.put(fingerprint, identity);
    bytes += size(identity) - (replaced == null ? 0 : size(replaced));
    Iterator<Map.Entry<ByteBuffer, VerifiedIdentity>> entries = identities.entrySet().iterator();
    while (bytes > maxBytes && entries.hasNext()) {
      Map.Entry<ByteBuffer, VerifiedIdentity> entry = entries.next();
      if (!entry.getKey().equals(fingerprint)) {
        bytes -= size(entry.getValue());
        entries.remove();
      }
    }
  }

  private static long size(VerifiedIdentity identity) {
    return BYTES_PER_ENTRY + identity.name().length()
        + identity.groups().stream().mapToLong(group -> BYTES_PER_GROUP + group.length()).sum();
  }
}
