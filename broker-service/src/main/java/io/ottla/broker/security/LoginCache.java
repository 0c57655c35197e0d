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
final class LoginCache {
  private static final int BYTES_PER_ENTRY = 256;
  private static final int BYTES_PER_GROUP = 64;

  private final long maxBytes;
  private final Map<ByteBuffer, Login> logins = new ConcurrentHashMap<>();
  private long bytes;

  LoginCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Nullable
  Login get(ByteBuffer fingerprint) {
    return logins.get(fingerprint);
  }

  synchronized void put(ByteBuffer fingerprint, Login login) {
    Login replaced = logins.put(fingerprint, login);
    bytes += size(login) - (replaced == null ? 0 : size(replaced));
    Iterator<Map.Entry<ByteBuffer, Login>> entries = logins.entrySet().iterator();
    while (bytes > maxBytes && entries.hasNext()) {
      Map.Entry<ByteBuffer, Login> entry = entries.next();
      if (!entry.getKey().equals(fingerprint)) {
        bytes -= size(entry.getValue());
        entries.remove();
      }
    }
  }

  private static long size(Login login) {
    return BYTES_PER_ENTRY + login.name().length()
        + login.groups().stream().mapToLong(group -> BYTES_PER_GROUP + group.length()).sum();
  }
}
