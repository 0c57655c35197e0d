package io.ottla.broker.remote.copy;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.status.RemoteStatus;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Mark and sweep for the copies of one partition. A leader reuses only the objects of the committed copy and of its own
 * later attempts, so an object of this or an earlier leader that the committed copy does not name stays garbage. It
 * can therefore be deleted after a delay, whichever broker leads by then. Not thread-safe.
 */
final class CopySweep {
  /** The time between listings without a commit, which find the objects of late PUTs. */
  static final long PERIOD_MS = TimeUnit.DAYS.toMillis(1);
  private static final int MAX_MARKED = 2_000;
  private static final int DELETIONS_PER_STEP = 16;

  private final String directory;
  private final int leaderEpoch;
  private final CopyServices services;
  /** The garbage, oldest first. */
  private final SequencedMap<String, Mark> marked = new LinkedHashMap<>();
  /** The keys of the copies that were committed at or since the last listing. Their garbage is not an orphan. */
  private final Set<String> named = new HashSet<>();
  private long listingDueMs = Long.MIN_VALUE;
  private long delayMs;
  private List<String> adopted = List.of();
  private boolean overflowed;

  private record Mark(long foundMs, boolean orphan) {}

  CopySweep(String directory, int leaderEpoch, CopyServices services) {
    this.directory = directory;
    this.leaderEpoch = leaderEpoch;
    this.services = services;
  }

  /** @param live the keys of the committed copy */
  void onCommit(Set<String> live) {
    if (named.size() > live.size() + MAX_MARKED) { // the listings fail, and the set only serves a counter
      named.clear();
    }
    named.addAll(live);
    listingDueMs = Long.MIN_VALUE;
  }

  boolean isListingDue(CopyView view) {
    delayMs = view.deleteDelayMs();
    return services.clock().millis() >= listingDueMs || !view.adopted().equals(adopted)
        || (overflowed && marked.isEmpty());
  }

  /**
   * Marks the garbage, unless objects of the committed copy are missing.
   *
   * @param live the keys of the committed copy
   * @return the missing keys
   */
  Set<String> list(CopyView view, Set<String> live) {
    Set<String> missing = new HashSet<>(live);
    SequencedMap<String, Mark> found = new LinkedHashMap<>(marked);
    boolean full = false;
    for (String listed : Stream.concat(Stream.of(directory), view.adopted().stream()).toList()) {
      for (Bucket.Entry entry : services.objects().bucket().entries(listed, true)) {
        Name name = missing.remove(entry.key()) ? null : ObjectKeys.parse(entry.key());
        if (name != null && (!listed.equals(directory) || !isOfLaterWriter(name, view))) {
          full |= found.size() >= MAX_MARKED;
          if (!full) {
            found.putIfAbsent(entry.key(), new Mark(services.clock().millis(), listed.equals(directory)
                && !named.contains(entry.key()) && !entry.key().equals(ObjectKeys.downloadMarker(directory))));
          }
        }
      }
    }
    if (missing.isEmpty()) {
      marked.putAll(found);
      overflowed = full;
      if (!full) {
        named.retainAll(live);
      }
      adopted = view.adopted();
      listingDueMs = services.clock().millis() + PERIOD_MS;
    }
    return missing;
  }

  private boolean isOfLaterWriter(Name name, CopyView view) {
    return name.generation() == view.generation() ? name.leaderEpoch() > leaderEpoch
        : name.generation() > view.generation();
  }

  boolean isDeletionDue() {
    return !marked.isEmpty() && services.clock().millis() - marked.firstEntry().getValue().foundMs() >= delayMs;
  }

  void deleteSome() {
    for (int i = 0; i < DELETIONS_PER_STEP && isDeletionDue(); i++) {
      String key = marked.firstEntry().getKey();
      services.objects().bucket().delete(key);
      services.objects().manifests().forget(key);
      if (marked.pollFirstEntry().getValue().orphan()) {
        services.objects().status().add(RemoteStatus.Counter.ORPHANS, 1);
      }
      services.objects().status().add(RemoteStatus.Counter.DELETED_OBJECTS, 1);
    }
  }
}
