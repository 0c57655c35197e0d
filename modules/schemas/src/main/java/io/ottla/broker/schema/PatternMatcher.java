package io.ottla.broker.schema;

import io.ottla.common.memory.HeldMemory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Evaluates the patterns of schemas outside a validation, with one work limit for all of them. Not thread-safe. */
public final class PatternMatcher {
  private static final long MAX_CACHED_BYTES = 4 * 1024 * 1024;
  private static final int BYTES_PER_STEP = 64;

  private final Budget budget = new Budget(HeldMemory.unlimited());
  private final Map<String, Optional<SchemaPattern>> cache = new HashMap<>();
  private long cachedBytes;

  public PatternMatcher() {
    budget.startValue(Integer.MAX_VALUE);
  }

  /** Estimates the heap size of a compiled pattern. Returns 0 if the pattern cannot be compiled. */
  public static long sizeInBytes(String pattern) {
    try {
      return new PatternParser(pattern).parse().sizeInBytes();
    } catch (UnusableInputException e) {
      return 0;
    }
  }

  /** Returns whether a pattern matches a part of a text, or nothing if the pattern is unsupported or too expensive. */
  public Optional<Boolean> matches(String pattern, String text) {
    if (cachedBytes > MAX_CACHED_BYTES) {
      cache.clear();
      cachedBytes = 0;
    }
    try {
      return cache.computeIfAbsent(pattern, this::compile).map(compiled -> compiled.matches(text, budget));
    } catch (UnusableInputException e) {
      return Optional.empty();
    }
  }

  private Optional<SchemaPattern> compile(String pattern) {
    try {
      budget.spend(pattern.length());
      PatternParser.Result parsed = new PatternParser(pattern).parse();
      budget.spend(parsed.sizeInBytes() / BYTES_PER_STEP);
      cachedBytes += parsed.sizeInBytes();
      return Optional.of(new SchemaPattern(parsed.tree()));
    } catch (UnusableInputException e) {
      return Optional.empty();
    }
  }
}
