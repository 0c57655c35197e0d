package io.ottla.broker.remote.upload;

import java.util.NavigableMap;
import java.util.TreeMap;

/** Measures how long the oldest stable record has waited for its upload, from samples of the stable end. */
final class UploadLag {
  private static final int MAX_SAMPLES = 16;

  /** For each sampled stable end, the time at which it was first seen. */
  private final NavigableMap<Long, Long> seenMs = new TreeMap<>();

  /** Adds a sample, and returns the waiting time, or -1 if all stable records are uploaded. */
  synchronized long observe(long uploadedEnd, long stableEnd, long nowMs) {
    seenMs.headMap(uploadedEnd, true).clear();
    if (stableEnd <= uploadedEnd) {
      return -1;
    }
    if (seenMs.isEmpty() || stableEnd > seenMs.lastKey()) {
      // Extending the last sample can only overestimate the time.
      seenMs.put(stableEnd, seenMs.size() < MAX_SAMPLES ? nowMs : seenMs.pollLastEntry().getValue());
    }
    return nowMs - seenMs.firstEntry().getValue();
  }

  synchronized void clear() {
    seenMs.clear();
  }
}
