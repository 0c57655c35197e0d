package io.ottla.broker.remote.store;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.PageEntry;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.UnlistedObjects.Found;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Rebuilds the lost parts of a partition's manifest in memory. A manifest must be contiguous, so a range without an
 * intact object gets a <em>placeholder</em>: the entry of an object that does not exist.
 */
public final class ManifestRepair {
  private final Manifests manifests;
  private final UnlistedObjects unlisted;
  private final String directory;
  private final boolean copy;
  private final long generation;

  /**
   * Creates the repair of one partition.
   *
   * @param directories the partition's directory, followed by those of the partitions that it was restored from
   * @param generation the generation of the last known commit
   */
  public ManifestRepair(Manifests manifests, List<String> directories, RemoteTopic.Kind kind, long generation) {
    this.manifests = manifests;
    this.unlisted = new UnlistedObjects(manifests, directories);
    this.directory = directories.getFirst();
    this.copy = kind == RemoteTopic.Kind.COPY;
    this.generation = generation;
  }

  /** Returns whether a key is that of a placeholder. No uploaded object has generation 0. */
  public static boolean isPlaceholder(String key) {
    ObjectKeys.Name name = ObjectKeys.parse(key);
    return name != null && name.generation() == 0;
  }

  /** Returns a manifest from an offset on. The result itself lists all objects from the first lost page on. */
  public Manifest withoutLostPages(Manifest manifest, long startOffset) {
    if (startOffset >= manifest.endOffset()) {
      return Manifest.empty(startOffset);
    }
    long start = Math.max(startOffset, manifest.startOffset());
    List<PageEntry> pages = new ArrayList<>();
    List<RemoteObject> objects = new ArrayList<>();
    for (PageEntry page : manifest.pages().stream().filter(one -> one.endOffset() > start).toList()) {
      List<RemoteObject> listed = Manifests.unlessLost(() -> manifests.uncachedPage(page));
      if (listed != null && objects.isEmpty()) {
        pages.add(page);
      } else {
        objects.addAll(listed == null ? rebuild(page, manifest.epochOf(page.endOffset() - 1)) : listed);
      }
    }
    objects.addAll(manifest.objects());
    long base = pages.isEmpty() ? objects.getFirst().baseOffset() : pages.getFirst().baseOffset();
    return new Manifest(base, manifest.endOffset(), manifest.epochs(), pages, objects).startingAt(start,
        manifests::page);
  }

  private List<RemoteObject> rebuild(PageEntry page, int lastEpoch) {
    List<RemoteObject> objects = contiguous(page.baseOffset(),
        copy ? unlisted.ofCopy(page.baseOffset(), page.endOffset(), generation)
            : unlisted.ofLog(page.baseOffset(), page.endOffset()));
    long end = objects.isEmpty() ? page.baseOffset() : objects.getLast().endOffset();
    if (end < page.endOffset()) {
      objects.add(placeholder(end, page.endOffset(), page.maxTimestamp(), lastEpoch));
    }
    return objects;
  }

  /**
   * Appends the objects that only a lost manifest has named. A tiered log takes none beyond the committed end, because
   * a deposed leader may have written them. A copy takes all of them, because each commit replaces its last object.
   */
  public Manifest extend(Manifest manifest, long committedEnd) {
    long from = manifest.endOffset();
    long minBase = manifest.startOffset() == from ? 0 : from; // a log can start inside its first object
    List<Found> found =
        (copy ? unlisted.ofCopy(minBase, Long.MAX_VALUE, generation) : unlisted.ofLog(minBase, committedEnd)).stream()
            .filter(one -> one.object().endOffset() > from).toList();
    if (found.isEmpty()) {
      return manifest;
    }
    List<EpochEntry> epochs = new ArrayList<>(manifest.epochs());
    for (EpochEntry entry : found.stream().flatMap(one -> one.epochs().stream()).toList()) {
      if (epochs.isEmpty()) {
        epochs.add(new EpochEntry(entry.epoch(), Math.min(from, entry.startOffset())));
      } else if (entry.epoch() > epochs.getLast().epoch()) {
        epochs.add(entry);
      }
    }
    return new Manifest(manifest.startOffset(), found.getLast().object().endOffset(), epochs, manifest.pages(),
        Stream.concat(manifest.objects().stream(), contiguous(from, found).stream()).toList());
  }

  /** A placeholder has the timestamp of its successor, so that retention does not hide the loss early. */
  private List<RemoteObject> contiguous(long from, List<Found> found) {
    List<RemoteObject> objects = new ArrayList<>();
    long end = from;
    for (Found one : found) {
      RemoteObject object = one.object();
      if (object.baseOffset() > end) {
        objects.add(placeholder(/* base= */ end, /* end= */ object.baseOffset(), object.maxTimestamp(),
            one.epochs().getFirst().epoch()));
      }
      objects.add(object);
      end = object.endOffset();
    }
    return objects;
  }

  private RemoteObject placeholder(long base, long end, long maxTimestamp, int lastEpoch) {
    return new RemoteObject(ObjectKeys.log(directory, base, 0, 0, 0), base, end, 1, maxTimestamp, lastEpoch, false);
  }
}
