package io.ottla.broker.remote.store;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.Page;
import io.ottla.broker.remote.format.PageEntry;
import io.ottla.broker.remote.format.RemoteFormatException;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes manifests and their pages, through an LRU cache of bounded size. The objects are immutable, so the
 * cache is never stale. Thread-safe. Methods block, and throw {@link BucketException}, also for corrupt content.
 */
public final class Manifests {
  public static final int PAGE_OBJECTS = 1_000;
  private static final Logger LOG = LoggerFactory.getLogger(Manifests.class);
  private static final int MAX_OBJECT_BYTES = 32 * 1024 * 1024;
  /** The heap of a parsed manifest, relative to its JSON. */
  private static final int HEAP_PER_BYTE = 2;
  private static final int MAX_CANDIDATES = 1_000;
  private static final int MAX_LISTINGS = 3;

  /** A manifest that is in the bucket. */
  public record Stored(String key, Manifest manifest) {
    /** Returns the metadata that commits this manifest. */
    public RemoteLog toLog(long generation) {
      return new RemoteLog(generation, key, manifest.startOffset(), manifest.endOffset(), manifest.lastEpoch(),
          manifest.bytes());
    }
  }

  private record Cached(Record value, long heapBytes) {}

  private final Bucket bucket;
  private final long cacheBytes;
  private final int pageObjects;
  private final LinkedHashMap<String, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);
  private long cachedBytes;

  public Manifests(Bucket bucket, long cacheBytes) {
    this(bucket, cacheBytes, PAGE_OBJECTS);
  }

  public Manifests(Bucket bucket, long cacheBytes, int pageObjects) {
    this.bucket = bucket;
    this.cacheBytes = cacheBytes;
    this.pageObjects = pageObjects;
  }

  public Bucket bucket() {
    return bucket;
  }

  public Manifest load(String key) {
    return load(key, Manifest.class);
  }

  /** Returns the objects of a page. This is the loader for the methods of {@link Manifest}. */
  public List<RemoteObject> page(PageEntry entry) {
    return decoding(entry.key(), () -> load(entry.key(), Page.class).objectsOf(entry));
  }

  /** Returns the object that contains the offset, or null if there is none. */
  public @Nullable RemoteObject objectAt(Manifest manifest, long offset) {
    return manifest.objectAt(offset, this::page);
  }

  /** Returns the objects that end after the offset, in order. Pages are loaded during the iteration. */
  public Iterable<RemoteObject> objects(Manifest manifest, long offset) {
    return manifest.objectsFrom(offset, Long.MIN_VALUE, this::page);
  }

  /** Downloads an object's {@code .meta}, which is not cached. */
  public ObjectMeta meta(RemoteObject object) {
    return decoding(object.metaKey(), () -> ObjectMeta.decode(bucket.read(object.metaKey(), MAX_OBJECT_BYTES), object));
  }

  /** Downloads the {@code .meta} of an object that no manifest names. */
  public ObjectMeta unlistedMeta(String metaKey) {
    return decoding(metaKey, () -> ObjectMeta.decode(bucket.read(metaKey, MAX_OBJECT_BYTES)));
  }

  /** Returns whether the bucket has responded, and the object is missing or corrupt. */
  public static boolean isLost(BucketException failure) {
    return failure.reason() == Reason.MISSING || failure.reason() == Reason.CORRUPT;
  }

  /** Returns the loaded value, or null if an object is missing or corrupt. */
  public static <T> @Nullable T unlessLost(Supplier<T> load) {
    try {
      return load.get();
    } catch (BucketException e) {
      if (!isLost(e)) {
        throw e;
      }
      return null;
    }
  }

  /** Returns the number for the manifest that replaces the one with this key. */
  public static long nextNumber(@Nullable String previousKey) {
    Name previous = previousKey == null ? null : ObjectKeys.parse(previousKey);
    return previous == null ? 0 : previous.number() + 1;
  }

  /** Stores a manifest under a new key. If it lists too many objects, the oldest ones first move to new pages. */
  public Stored write(String directory, int leaderEpoch, long number, long generation, Manifest manifest,
      LongSupplier random) {
    return write(directory, leaderEpoch, number, generation, manifest, random, _ -> {});
  }

  /** @param attempted receives each key before its PUT, so that the caller can delete the objects of a failure */
  public Stored write(String directory, int leaderEpoch, long number, long generation, Manifest manifest,
      LongSupplier random, Consumer<String> attempted) {
    Manifest paged = manifest;
    while (paged.objects().size() > pageObjects) {
      String key = ObjectKeys.page(directory, leaderEpoch, number, generation, random.getAsLong());
      attempted.accept(key);
      put(key, new Page(paged.objects().subList(0, pageObjects)));
      paged = paged.withPage(key, pageObjects);
    }
    String key = ObjectKeys.manifest(directory, leaderEpoch, number, generation, random.getAsLong());
    attempted.accept(key);
    put(key, paged);
    return new Stored(key, paged);
  }

  /**
   * Returns the manifest with the highest generation, leader epoch and number whose objects all exist, or null if the
   * directory has no eligible manifest. A running leader may replace the manifests meanwhile.
   *
   * @throws BucketException CORRUPT if there are eligible manifests, but none of them is complete
   */
  public @Nullable Stored findNewest(String directory, Predicate<Name> eligible) {
    return findNewest(directory, eligible, 0);
  }

  /** Ignores the objects below an offset, which the returned manifest omits although the stored one may list them. */
  public @Nullable Stored findNewest(String directory, Predicate<Name> eligible, long startOffset) {
    return findNewest(directory, eligible, startOffset, (_, _) -> {});
  }

  /** @param skipped receives the key of each incomplete manifest that is passed over, and its problem */
  public @Nullable Stored findNewest(String directory, Predicate<Name> eligible, long startOffset,
      BiConsumer<String, String> skipped) {
    NavigableSet<Name> tried = new TreeSet<>(Name.OLDEST_FIRST);
    String firstProblem = null;
    for (int listing = 0; listing < MAX_LISTINGS; listing++) {
      NavigableSet<Name> names = list(directory, eligible);
      if (names.isEmpty()) {
        return null;
      }
      for (Name name : names.descendingSet()) {
        if (tried.add(name)) {
          try {
            Manifest manifest = load(name.key()).startingAt(startOffset, this::page);
            verify(manifest);
            if (firstProblem != null) {
              LOG.warn("event=remote_manifest_skipped chosen={} reason=\"{}\"", name.key(), firstProblem);
            }
            return new Stored(name.key(), manifest);
          } catch (BucketException e) {
            if (!isLost(e)) {
              throw e;
            }
            skipped.accept(name.key(), String.valueOf(e.getMessage()));
            firstProblem = firstProblem == null ? e.getMessage() : firstProblem;
          }
        }
      }
    }
    throw new BucketException(Reason.CORRUPT, "No manifest in " + directory + " is complete. " + firstProblem);
  }

  private NavigableSet<Name> list(String directory, Predicate<Name> eligible) {
    NavigableSet<Name> names = new TreeSet<>(Name.OLDEST_FIRST);
    for (Bucket.Entry entry : bucket.entries(ObjectKeys.manifests(directory), true)) {
      Name name = ObjectKeys.parse(entry.key());
      if (name != null && eligible.test(name) && names.add(name) && names.size() > MAX_CANDIDATES) {
        names.removeFirst();
      }
    }
    return names;
  }

  /**
   * Checks that all objects of a manifest exist, with a merge join of the manifest and a listing.
   *
   * @throws BucketException MISSING or CORRUPT, with the key of the first such object
   */
  public void verify(Manifest manifest) {
    Iterator<Bucket.Entry> listing = Collections.emptyIterator();
    String previous = "";
    for (RemoteObject object : manifest.objectsFrom(0, Long.MIN_VALUE, this::uncachedPage)) {
      String directory = ObjectKeys.directoryOf(object.key());
      if (!directory.equals(ObjectKeys.directoryOf(previous)) || object.key().compareTo(previous) < 0) {
        listing = bucket.entries(directory, true).iterator();
      }
      if (skipTo(listing, object.key()).size() != object.size()) {
        throw new BucketException(Reason.CORRUPT,
            "The object " + object.key() + " does not have the expected size of " + object.size() + " bytes.");
      }
      previous = skipTo(listing, object.metaKey()).key();
    }
  }

  List<RemoteObject> uncachedPage(PageEntry entry) {
    forget(entry.key());
    return page(entry);
  }

  private static Bucket.Entry skipTo(Iterator<Bucket.Entry> listing, String key) {
    while (listing.hasNext()) {
      Bucket.Entry entry = listing.next();
      if (entry.key().equals(key)) {
        return entry;
      }
    }
    throw BucketException.missing(key);
  }

  private <T extends Record> T load(String key, Class<T> type) {
    Record cached = cached(key);
    if (type.isInstance(cached)) {
      return type.cast(cached);
    }
    byte[] stored = bucket.read(key, MAX_OBJECT_BYTES);
    T value = decoding(key, () -> ManifestJson.decode(stored, type));
    remember(key, value, stored.length);
    return value;
  }

  private void put(String key, Record value) {
    byte[] stored = ManifestJson.encode(value);
    bucket.put(key, Content.of(stored));
    remember(key, value, stored.length);
  }

  private static <T> T decoding(String key, Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (RemoteFormatException e) {
      throw new BucketException(Reason.CORRUPT, "The object " + key + " is corrupt: " + e.getMessage() + ".", e);
    }
  }

  private synchronized @Nullable Record cached(String key) {
    Cached entry = cache.get(key);
    return entry == null ? null : entry.value();
  }

  private synchronized void remember(String key, Record value, int storedBytes) {
    forget(key);
    Cached entry = new Cached(value, (long) HEAP_PER_BYTE * storedBytes);
    cache.put(key, entry);
    cachedBytes += entry.heapBytes();
    while (cachedBytes > cacheBytes) {
      forget(cache.firstEntry().getKey());
    }
  }

  /** Removes a manifest or a page from the cache. */
  public synchronized void forget(String key) {
    Cached entry = cache.remove(key);
    cachedBytes -= entry == null ? 0 : entry.heapBytes();
  }
}
