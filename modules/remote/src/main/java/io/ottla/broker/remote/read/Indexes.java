package io.ottla.broker.remote.read;

import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.PageEntry;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests;
import java.util.List;
import java.util.function.Supplier;

/**
 * The heap cache for manifests, their pages and the {@code .meta} of objects. Methods throw like {@link Downloads#get}
 * instead of waiting. Thread-safe.
 */
final class Indexes implements AutoCloseable {
  private static final int THREADS = 32;
  /** The estimated heap of an object's entry, or of an entry of this cache, with its key. */
  private static final int ENTRY_BYTES = 400;

  private record Objects(List<RemoteObject> list) {}

  private final Manifests manifests;
  private final Downloads<Object, Object> cache;

  Indexes(Manifests manifests, ReadLimits limits, DownloadScheduler scheduler, DownloadFailure.Reporter reporter) {
    this.manifests = manifests;
    this.cache = new Downloads<>(new Downloads.Shape<>("ottla-remote-index", THREADS, limits.heapBytes(),
        (int) (limits.heapBytes() / ENTRY_BYTES), Indexes::heapBytes, _ -> {}, _ -> false), scheduler,
        limits.retryMs(), reporter);
  }

  private static long heapBytes(Object value) {
    return ENTRY_BYTES + switch (value) {
      case Manifest manifest -> (long) ENTRY_BYTES * (manifest.objects().size() + manifest.pages().size());
      case Objects page -> (long) ENTRY_BYTES * page.list().size();
      default -> ((ObjectMeta) value).heapBytes();
    };
  }

  Manifest manifest(String key) {
    return (Manifest) cache.get(key, 0, () -> manifests.load(key));
  }

  List<RemoteObject> page(PageEntry entry) {
    return ((Objects) cache.get(entry, 0, () -> new Objects(manifests.page(entry)))).list();
  }

  ObjectMeta meta(RemoteObject object) {
    return (ObjectMeta) cache.get(object.metaKey(), 0, () -> manifests.meta(object));
  }

  /** Starts the download of a {@code .meta}, and returns a supplier that blocks until it has the result. */
  Supplier<ObjectMeta> requestMeta(RemoteObject object) {
    cache.prefetch(object.metaKey(), 0, () -> manifests.meta(object));
    return () -> {
      cache.settled(object.metaKey()).join();
      return cache.peek(object.metaKey()) instanceof ObjectMeta meta ? meta : manifests.meta(object);
    };
  }

  @Override
  public void close() {
    cache.close();
  }
}
