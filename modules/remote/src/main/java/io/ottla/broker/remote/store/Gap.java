package io.ottla.broker.remote.store;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive offsets of a manifest whose objects are missing or have the wrong size.
 *
 * @param key the first of those objects
 */
public record Gap(long baseOffset, long endOffset, String key) {
  /** Returns the gaps of a manifest in order, with a merge join of its objects and the listings. */
  public static List<Gap> findAll(Manifests manifests, Manifest manifest) {
    List<Gap> gaps = new ArrayList<>();
    Cursor listing = new Cursor(manifests.bucket());
    for (RemoteObject object : manifests.objects(manifest, 0)) {
      boolean hasLog = listing.sizeOf(object.key()) == object.size();
      if (hasLog && listing.sizeOf(object.metaKey()) >= 0) {
        continue;
      }
      if (!gaps.isEmpty() && gaps.getLast().endOffset() == object.baseOffset()) {
        Gap previous = gaps.removeLast();
        gaps.add(new Gap(previous.baseOffset(), object.endOffset(), previous.key()));
      } else {
        gaps.add(new Gap(Math.max(manifest.startOffset(), object.baseOffset()), object.endOffset(),
            hasLog ? object.metaKey() : object.key()));
      }
    }
    return gaps;
  }

  /** Looks up ascending keys with one listing of each directory. */
  private static final class Cursor {
    private final Bucket bucket;
    private Iterator<Bucket.Entry> entries = Collections.emptyIterator();
    private Bucket.@Nullable Entry current;
    private String previous = "";

    Cursor(Bucket bucket) {
      this.bucket = bucket;
    }

    /** Returns an object's size, or -1 if the object is missing. */
    long sizeOf(String key) {
      String directory = ObjectKeys.directoryOf(key);
      if (!directory.equals(ObjectKeys.directoryOf(previous)) || key.compareTo(previous) < 0) {
        entries = bucket.entries(directory, true).iterator();
        current = null;
      }
      previous = key;
      while ((current == null || current.isDirectory() || current.key().compareTo(key) < 0) && entries.hasNext()) {
        current = entries.next();
      }
      return current != null && current.key().equals(key) ? current.size() : -1;
    }
  }
}
