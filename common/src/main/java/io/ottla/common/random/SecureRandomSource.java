package io.ottla.common.random;

import java.security.SecureRandom;

/** The production {@link RandomSource}, backed by {@link SecureRandom}. This class is thread-safe. */
public final class SecureRandomSource implements RandomSource {
  private final SecureRandom random = new SecureRandom();

  @Override
  public int nextInt(int bound) {
    return random.nextInt(bound);
  }

  @Override
  public long nextLong() {
    return random.nextLong();
  }
}
